package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path"
	"regexp"
	"strconv"
	"strings"
)

// minWords is the number of words that a string needs to count as a message.
const minWords = 4

// item is a message or a comment.
type item struct {
	file string
	line int
	text string
	code []string // the one or two lines of code that the text belongs to
}

// texts holds the items from which samples are drawn.
type texts struct{ messages, comments []item }

// addDir adds the items in the Go files below dir.
func (t *texts) addDir(root fs.FS, dir string) error {
	return fs.WalkDir(root, path.Clean(dir), func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && (d.Name() == "testdata" || d.Name() == "node_modules"):
			return fs.SkipDir
		case d.IsDir() || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go"):
			return nil
		}

		source, err := fs.ReadFile(root, name)
		if err != nil {
			return err
		}
		return t.addFile(name, string(source))
	})
}

func (t *texts) addFile(name, source string) error {
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, name, source, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil || ast.IsGenerated(file) {
		return err
	}
	lines := strings.Split(source, "\n")
	at := func(p token.Pos) token.Position { return fset.PositionFor(p, false) }

	joined := map[ast.Expr]bool{} // the operands of concatenations that were already visited
	ast.Inspect(file, func(n ast.Node) bool {
		if _, ok := n.(*ast.Field); ok {
			return false // The only strings in a field are struct tags.
		}
		if e, ok := n.(ast.Expr); ok && !joined[e] {
			if text := join(e, joined); countWords(text) >= minWords {
				line := at(e.Pos()).Line
				t.messages = append(t.messages, item{name, line, text, code(lines[max(line-2, 0):line])})
			}
		}
		return true
	})

	for _, group := range file.Comments {
		text := group.Text() // Text omits directives such as //go:build.
		if text == "" {
			continue
		}

		start := at(group.Pos())
		context := code([]string{lines[start.Line-1][:start.Column-1]})
		if len(context) == 0 { // The comment has its own lines, so it describes the code that follows.
			context = code(lines[at(group.End()).Line:])
		}
		t.comments = append(t.comments, item{name, start.Line, text, context})
	}
	return nil
}

// join returns the text of a string literal or a concatenation, and marks its operands as joined. An operand that is
// not a literal appears as "{…}".
func join(e ast.Expr, joined map[ast.Expr]bool) string {
	joined[e] = true
	switch e := e.(type) {
	case *ast.BasicLit:
		if text, err := strconv.Unquote(e.Value); err == nil {
			return text
		}
	case *ast.ParenExpr:
		return join(e.X, joined)
	case *ast.BinaryExpr:
		if e.Op == token.ADD {
			return join(e.X, joined) + join(e.Y, joined)
		}
	}
	return "{…}"
}

// word matches a word with its punctuation. It does not match format verbs, flags, paths or markup.
var word = regexp.MustCompile(`^[("']?\pL[\pL'-]*[)"'.,:;?!]*$`)

func countWords(text string) int {
	n := 0
	for field := range strings.FieldsSeq(text) {
		if word.MatchString(field) {
			n++
		}
	}
	return n
}

// code returns the first two lines that are neither blank nor comments, without their indentation.
func code(lines []string) []string {
	var found []string
	for _, line := range lines {
		line = strings.TrimSpace(line)
		if line == "" || strings.HasPrefix(line, "//") {
			continue
		}

		found = append(found, line)
		if len(found) == 2 {
			break
		}
	}
	return found
}

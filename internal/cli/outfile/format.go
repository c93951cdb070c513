package outfile

import (
	"bytes"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"eddy/internal/base/lazy"
	"eddy/internal/base/textfile"
)

// A Format is a kind of output. It decides which existing files the output may replace.
//
// A log may contain any text and have any name, so the rule lists what may be replaced, and everything else is kept:
//
//   - an empty file, unless its name ends in .log;
//   - an earlier output. A CSV file or a database is replaced only by one of its kind, because it is also an input;
//   - a file with the format's extension, unless it begins like a log or a history.
type Format struct {
	name       string                     // with its article, for an error
	extensions string                     // separated by spaces
	isEarlier  func(head []byte) bool     // recognises the files that only this format may replace; may be nil
	isStrict   bool                       // the format does not replace the outputs of other formats
	files      func(path string) []string // see [Format.WithFiles]
}

// The formats of Eddy's outputs.
var (
	HTML      = Format{name: "a page", extensions: ".html .htm"}
	SVG       = Format{name: "a chart", extensions: ".svg"}
	JSON      = Format{name: "a JSON file", extensions: ".json"}
	Markdown  = Format{name: "a Markdown file", extensions: ".md .markdown"}
	Benchstat = Format{name: "a file for benchstat"}
	CSV       = Format{name: "a CSV file", extensions: ".csv", isEarlier: isTable}
	Site      = Format{name: "a part of a site", extensions: ".html .js .css", isEarlier: isModule}
)

// Only returns a format that replaces nothing but an empty file, and a file whose first bytes isEarlier accepts. The
// name includes its article.
func Only(name string, isEarlier func(head []byte) bool) Format {
	return Format{name: name, isEarlier: isEarlier, isStrict: true}
}

// WithFiles returns the format for a flag whose value is not simply the name of one file. files returns the paths to
// which a value makes the command write.
func (f Format) WithFiles(files func(value string) []string) Format {
	f.files = files
	return f
}

// headBytes is how much of an existing file is examined.
const headBytes = 64 << 10

// mayReplace applies the rule of [Format] to the regular file at path.
func (f Format) mayReplace(path string) (bool, error) {
	file, err := os.Open(path)
	if err != nil {
		return false, err
	}
	defer file.Close()
	head, err := io.ReadAll(io.LimitReader(file, headBytes))
	if err != nil {
		return false, err
	}

	extension := strings.ToLower(filepath.Ext(path))
	switch {
	case len(head) == 0:
		return extension != ".log", nil
	case f.isEarlier != nil && f.isEarlier(head):
		return true, nil
	case f.isStrict:
		return false, nil
	}

	text, _ := io.ReadAll(textfile.NewReader(bytes.NewReader(head))) // The source is in memory.
	switch {
	case view().Match(text):
		return true, nil
	case isLogOrHistory(text):
		return false, nil
	}
	return indentedJSON().Match(text) || slices.Contains(strings.Fields(f.extensions), extension), nil
}

// view matches the outputs that no command reads, apart from those of [EncodeJSON].
var view = lazy.Regexp(strings.Join([]string{
	`\A<!doctype html>`,
	`\A<svg `,
	`\A\{"displayTimeUnit":`, // Perfetto
	`\A\{"resourceSpans":`,   // OpenTelemetry
	`\A((doubt:|#) .*\n)*Unit \S+ better=higher\n`, // benchstat
	`\A((.+\n)+\n)*\| .* \|\n\| (:--|--:) `,        // Markdown, with a table
	"\\A((.+\n)+\n)*`{3,}sh\n.* bench ",            // Markdown, without one
}, "|"))

// indentedJSON matches the output of [EncodeJSON].
var indentedJSON = lazy.Regexp(`\A(\{\n  "|\[\n  \{\n|\[\]\n\z|null\n\z)`)

// table matches the CSV files of a benchmark, of its seeds and of hunts.
var table = lazy.Regexp(`\A(# eddy bench |(.*,)?seed,messages_per_op,|service,bug,search,)`)

func isTable(head []byte) bool { return table().Match(head) }

func isModule(head []byte) bool { return bytes.HasPrefix(head, []byte("\x00asm")) }

// record matches text that has the form of a log or a history, apart from the JSON that [hasRecordKeys] examines.
var record = lazy.Regexp(strings.Join([]string{
	`\x00`,                                                         // a compressed or binary file
	`\A\s*[\[(]?\s*(#[\w./-]+\s*)?\{\s*:`,                          // EDN
	`\A.*\s:(invoke|ok|fail|info)\s+:`,                             // Jepsen's history.txt
	`\A\[?(\d{4}[-/]\d\d[-/]\d\d[ T])?\d\d:\d\d:\d\d`,              // a line that begins with a time
	`\A(\[?(TRACE|DEBUG|INFO|WARN|WARNING|ERROR)\b|(time|level)=)`, // or with a level, or in logfmt
	`(?m:^\{.*\}\r?\n\{)`,                                          // JSON lines
}, "|"))

// isLogOrHistory reports whether the beginning of a file is recognisably a log or a history.
func isLogOrHistory(text []byte) bool { return record().Match(text) || hasRecordKeys(text) }

// hasRecordKeys reports whether text begins with a JSON object, or an array of objects, that is an operation, a message
// or a log line. Eddy's outputs have none of these keys at that level.
func hasRecordKeys(text []byte) bool {
	in := json.NewDecoder(bytes.NewReader(bytes.TrimLeft(text, "[ \t\r\n")))
	if token, _ := in.Token(); token != json.Delim('{') {
		return false
	}

	for in.More() {
		key, _ := in.Token()
		switch key {
		case "f", "process", "src", "level", "msg", "event":
			return true
		}
		if in.Decode(new(json.RawMessage)) != nil {
			break
		}
	}
	return false
}

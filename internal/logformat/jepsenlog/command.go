package jepsenlog

import (
	"io"
	"path/filepath"
	"strings"

	"eddy/internal/base/lazy"
	"eddy/internal/base/textfile"
)

// Jepsen logs its arguments as a command for a shell. It puts an argument into double quotes if that is empty or has
// one of the characters in needsQuotes, and then puts a backslash before each of those in needsEscape.
const (
	needsEscape = "\\$`\""
	needsQuotes = needsEscape + " \t\n\v\f\r(){}[]*?<>&;"
)

// commandStart matches the text before the first argument.
var commandStart = lazy.Regexp(`Command line:\r?\n[ \t]*(lein run )?`)

// Arguments returns the arguments with which the test in dir was started, or nil if its log does not have them.
func Arguments(dir string) []string {
	file, err := textfile.OpenBinary(filepath.Join(dir, File))
	if err != nil {
		return nil
	}
	defer file.Close()

	head, _ := io.ReadAll(io.LimitReader(file, headBytes)) // The arguments may be complete despite an error.
	start := commandStart().FindIndex(head)
	if start == nil {
		return nil
	}
	return splitArguments(string(head[start[1]:]))
}

// splitArguments returns the arguments in the first line of text. That line continues after a quoted line break.
func splitArguments(text string) (args []string) {
	for {
		text = strings.TrimLeft(text, " \t\r")
		if text == "" || text[0] == '\n' {
			return args
		}

		var arg string
		arg, text = cutArgument(text)
		args = append(args, arg)
	}
}

// quotedArgument matches an argument in quotes, and escaped matches an escaped character within one.
var (
	quotedArgument = lazy.Regexp(`(?s)^"((?:[^"\\]|\\.)*)"(?:\s|$)`)
	escaped        = lazy.Regexp(`(?s)\\(.)`)
)

// cutArgument returns the argument at the start of text, and the text after it.
func cutArgument(text string) (arg, rest string) {
	if found := quotedArgument().FindStringSubmatch(text); found != nil {
		content := found[1]
		return escaped().ReplaceAllString(content, "$1"), text[len(content)+len(`""`):]
	}

	end := strings.IndexAny(text, " \t\r\n")
	if end < 0 {
		return text, ""
	}
	return text[:end], text[end:]
}

// CommandMessage returns the message with which Jepsen logs the given arguments.
func CommandMessage(args []string) string {
	words := make([]string, len(args))
	for i, arg := range args {
		words[i] = quote(arg)
	}
	return "Command line:\nlein run " + strings.Join(words, " ")
}

func quote(arg string) string {
	if arg != "" && !strings.ContainsAny(arg, needsQuotes) {
		return arg
	}

	quoted := []byte{'"'}
	for _, c := range []byte(arg) {
		if strings.IndexByte(needsEscape, c) >= 0 {
			quoted = append(quoted, '\\')
		}
		quoted = append(quoted, c)
	}
	return string(append(quoted, '"'))
}

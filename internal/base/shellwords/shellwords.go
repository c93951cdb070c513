// Package shellwords splits a command line into words. It is apart from package shell, so that the packages that only
// print commands need no library for it.
package shellwords

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/mattn/go-shellwords"
)

// operators holds the characters with which a shell would run more than one program, or redirect one.
const operators = ";&|<>()`\n"

// OperatorError is the error for a line that only a shell can run.
type OperatorError struct {
	Operator string // such as &&
}

func (e *OperatorError) Error() string {
	return fmt.Sprintf("%q is an operator of the shell, but no shell reads this line", e.Operator)
}

// Split splits a line into words, and removes their quotes as a shell does. It expands nothing. If the line has an
// unquoted operator, the error is an [*OperatorError].
func Split(line string) ([]string, error) {
	line = withPlainEscapes(strings.Trim(line, "\n"))
	if operator := firstOperator(line); operator != "" {
		return nil, &OperatorError{operator}
	}

	words, err := shellwords.Parse(line)
	if err != nil {
		return nil, errors.New("a quote is not closed, or the line ends with a backslash")
	}
	return words, nil
}

// withPlainEscapes rewrites the backslashes that the library reads differently from a shell. The library removes every
// backslash within double quotes, and turns \t and \n into control characters.
func withPlainEscapes(line string) string {
	quotings := regexp.MustCompile(`(?s)'[^']*'|"(?:[^"\\]|\\.)*"|\\.`)
	escapes := regexp.MustCompile(`(?s)\\.`)

	return quotings.ReplaceAllStringFunc(line, func(quoting string) string {
		switch {
		case quoting == `\t`, quoting == `\n`:
			return quoting[1:]
		case quoting[0] == '"':
			return escapes.ReplaceAllStringFunc(quoting, withinDoubleQuotes)
		}
		return quoting
	})
}

// withinDoubleQuotes doubles the backslash of an escape, unless a shell would remove it within double quotes.
func withinDoubleQuotes(escape string) string {
	if strings.ContainsAny(escape[1:], "$`\"\\\n") {
		return escape
	}
	return `\` + escape
}

// firstOperator returns the first unquoted operator of a line, or "". The library silently stops at some operators and
// takes others for text, so it gets a copy in which all are semicolons.
func firstOperator(line string) string {
	isOperator := func(c rune) bool { return strings.ContainsRune(operators, c) }
	probe := strings.Map(func(c rune) rune {
		if isOperator(c) {
			return ';'
		}
		return c
	}, line)

	parser := shellwords.NewParser()
	if _, err := parser.Parse(probe); err != nil || parser.Position < 0 {
		return ""
	}

	rest := string([]rune(line)[parser.Position:])
	return strings.TrimSuffix(rest, strings.TrimLeftFunc(rest, isOperator))
}

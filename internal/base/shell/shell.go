// Package shell quotes the arguments of commands that users may paste into a shell.
package shell

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Join quotes each argument if necessary, and joins them with spaces.
func Join(args []string) string {
	words := make([]string, len(args))
	for i, arg := range args {
		words[i] = Quote(arg)
	}
	return strings.Join(words, " ")
}

// Quote returns arg as one word of a command, in quotes if it needs them.
func Quote(arg string) string {
	if strings.ContainsFunc(arg, unprintable) {
		return escaped(arg)
	}

	isSpecial := func(c rune) bool { return !plain(c) }
	if arg == "" || arg[0] == '=' || strings.ContainsFunc(arg, isSpecial) { // In zsh, =name is a path.
		return "'" + strings.ReplaceAll(arg, "'", `'\''`) + "'"
	}
	return arg
}

// plain reports whether c can appear in a shell word without quoting.
func plain(c rune) bool {
	isLetter := ('A' <= c && c <= 'Z') || ('a' <= c && c <= 'z')
	isDigit := '0' <= c && c <= '9'
	return isLetter || isDigit || strings.ContainsRune("_@%+=:,./-", c)
}

// unprintable reports whether c would be altered when it is printed in a report or on a terminal.
func unprintable(c rune) bool { return !unicode.IsPrint(c) || c == utf8.RuneError }

// escaped quotes an argument as $'...', with octal escapes for its unprintable bytes. Bash, zsh and POSIX.1-2024 shells
// support this syntax.
func escaped(arg string) string {
	text := []byte("$'")
	for len(arg) > 0 {
		c, size := utf8.DecodeRuneInString(arg)
		if unprintable(c) || c == '\'' || c == '\\' {
			for _, b := range []byte(arg[:size]) {
				text = fmt.Appendf(text, `\%03o`, b)
			}
		} else {
			text = append(text, arg[:size]...)
		}
		arg = arg[size:]
	}
	return string(append(text, '\''))
}

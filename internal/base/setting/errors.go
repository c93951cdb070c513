package setting

import (
	"errors"
	"fmt"
	"strings"
)

// Errorf is [fmt.Errorf] for a format that has the names of settings in braces: "{interval} %v with {strategy} flood".
func Errorf(format string, args ...any) error {
	return &namedError{fmt.Errorf(prefixed(format, ""), args...), fmt.Errorf(prefixed(format, "--"), args...)}
}

// namedError names the settings without dashes.
type namedError struct {
	error
	flags error // the same with dashes
}

func (e *namedError) Unwrap() error { return e.error }

// prefixed replaces the braces around the names of settings with a prefix.
func prefixed(text, prefix string) string {
	var b strings.Builder
	for {
		before, rest, opened := strings.Cut(text, "{")
		b.WriteString(before)
		if !opened {
			return b.String()
		}

		name, after, closed := strings.Cut(rest, "}")
		if closed && name != "" && strings.Trim(name, "abcdefghijklmnopqrstuvwxyz-") == "" {
			b.WriteString(prefix + name)
			text = after
			continue
		}
		b.WriteByte('{')
		text = rest
	}
}

// Flags returns an error with the text of err, in which the errors of this package name the settings as flags. A
// command calls it where it shows an error.
func Flags(err error) error {
	if err == nil {
		return nil
	}
	return errors.New(flagText(err))
}

func flagText(err error) string {
	var wrapped []error
	switch e := err.(type) {
	case *namedError:
		return flagText(e.flags)
	case interface{ Unwrap() error }:
		wrapped = []error{e.Unwrap()}
	case interface{ Unwrap() []error }:
		wrapped = e.Unwrap()
	}

	done := ""
	text := err.Error()
	for _, each := range wrapped {
		if each == nil {
			continue
		}
		if before, after, found := strings.Cut(text, each.Error()); found {
			done += before + flagText(each)
			text = after
		}
	}
	return done + text
}

// Reject returns the error for an invalid value of an option. allowed is a format of [Errorf].
func Reject(name string, value any, allowed string, args ...any) error {
	text := fmt.Sprint(value)
	if text == "" {
		text = `""`
	}
	return Errorf("{"+name+"} %s: expected "+allowed, append([]any{text}, args...)...)
}

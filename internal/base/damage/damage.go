// Package damage lets a decoder stop at the first sign of a corrupt file without checking an error after every step.
// The decoder's functions panic with an [Errorf], and their caller defers [Return].
package damage

import "fmt"

type found struct{ error }

// Errorf describes what is wrong, for a panic.
func Errorf(format string, args ...any) any { return found{fmt.Errorf(format, args...)} }

// Return sets err to the error of a panic with an [Errorf]. Other panics go on.
func Return(err *error) {
	switch value := recover().(type) {
	case nil:
	case found:
		*err = value.error
	default:
		panic(value)
	}
}

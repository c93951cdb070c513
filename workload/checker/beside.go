package checker

import (
	"fmt"

	"eddy/internal/base/panicsite"
)

// Beside runs f in a new goroutine and returns a function that waits for its result. If f panics, the returned function
// panics too, so that a bug in a checker is reported as an error of the check instead of crashing the program.
func Beside[T any](f func() T) (result func() T) {
	type outcome struct {
		value  T
		broken string // value and location of f's panic, if any
	}
	done := make(chan outcome, 1)

	go func() {
		var o outcome
		defer func() {
			if value := recover(); value != nil {
				o.broken = fmt.Sprint(value, panicsite.Here())
			}
			done <- o
		}()
		o.value = f()
	}()

	return func() T {
		o := <-done
		if o.broken != "" {
			panic(o.broken)
		}
		return o.value
	}
}

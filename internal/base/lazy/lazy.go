// Package lazy initialises package-level values on first use. This keeps the command's startup fast, which matters
// because a cluster starts the command once for each node.
package lazy

import "regexp"

// Of returns a function that returns the value of build, from any goroutine. It calls build when it is first called. If
// several goroutines need the value at that moment, each may build it.
func Of[T any](build func() T) func() T {
	built := make(chan T, 1)
	return func() (value T) {
		select {
		case value = <-built:
		default:
			value = build()
		}
		select {
		case built <- value:
		default:
		}
		return value
	}
}

// Regexp returns a regular expression as [Of] does.
func Regexp(expression string) func() *regexp.Regexp {
	return Of(func() *regexp.Regexp { return regexp.MustCompile(expression) })
}

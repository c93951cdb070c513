// Package zerolog stands in for a logging library.
package zerolog

import "io"

type ConsoleWriter struct{ Out io.Writer }

func (ConsoleWriter) Write([]byte) (int, error) { return 0, nil }

func NewConsoleWriter(...func(*ConsoleWriter)) (w ConsoleWriter) { return w }

func New(io.Writer) {}

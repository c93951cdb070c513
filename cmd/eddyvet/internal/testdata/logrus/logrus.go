// Package logrus stands in for a logging library.
package logrus

import "io"

type Logger struct{ Out io.Writer }

func SetOutput(io.Writer) {}

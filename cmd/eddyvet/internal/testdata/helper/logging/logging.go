// Package logging sets up loggers, and does not know whether its program is a node.
package logging

import (
	"io"
	"log"
	"os"
)

type Config struct{ Log, Report io.Writer }

var Console io.Writer = os.Stdout

func Screen() io.Writer { return os.Stdout }

func ToStdout() { log.SetOutput(os.Stdout) }

func Unused() { log.SetOutput(os.Stdout) }

func To(report, logs io.Writer) { log.SetOutput(logs) }

func With(c Config) { log.SetOutput(c.Log) }

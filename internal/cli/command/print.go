package command

import (
	"fmt"
	"io"
	"os"

	"eddy/internal/cli/outfile"
)

// A Result is the output of a command that can be printed as text or as JSON.
type Result interface {
	WriteText(io.Writer) error
}

// Print writes a result as JSON if asJSON is set, and otherwise as text.
func Print(to io.Writer, asJSON bool, result Result) error {
	if asJSON {
		return outfile.EncodeJSON(to, result)
	}
	return result.WriteText(to)
}

// LogToStderr prints a line on standard error.
func LogToStderr(text string) { fmt.Fprintln(os.Stderr, text) }

package stdlog

import (
	"fmt"
	"io"
	"slices"

	"eddy/internal/base/panicsite"
	"eddy/internal/logformat/logline"
)

// An Announcement tells the user about the lines that simulated nodes take. It cannot wait for the report, because a
// node that logs an error and calls os.Exit terminates the simulator too.
type Announcement struct {
	To     io.Writer // must not use package log
	Advice string    // a sentence that says how to see all lines
	Quiet  bool      // print nothing until a node logs an error
}

// Announce prints a note when a simulated node first logs a line. It also prints the first error from each of the first
// few calls in the source that log one. These limits hold for the whole process, however often Announce is called. The
// zero Announcement prints nothing.
func Announce(a Announcement) {
	withTable(func(t *table) { t.announcer.Announcement = a })
}

const (
	shownErrorsMax = 5   // number of errors that are printed
	shownRunesMax  = 300 // length to which they are truncated
)

// announcer remembers what it has printed.
type announcer struct {
	Announcement
	noted   bool
	errorAt []string // the source positions of the errors that it has printed
}

// announce is called with each line that a node has taken.
func (a *announcer) announce(line Line) {
	isError := line.Level == logline.Error
	if a.To == nil || (a.Quiet && !isError) {
		return
	}

	if !a.noted {
		a.noted = true
		fmt.Fprintf(a.To, "note: The nodes' log lines are not shown, except for their first errors. %s\n", a.Advice)
	}

	if isError && len(a.errorAt) < shownErrorsMax && !slices.Contains(a.errorAt, line.At) {
		a.errorAt = append(a.errorAt, line.At)
		fmt.Fprintf(a.To, "note: A node logged %.*q at %s.\n", shownRunesMax, line.Text, panicsite.Short(line.At))
	}
}

// Package stdlog gives the lines of package log, and so those of slog's default logger, to the node that writes them.
// A simulated node takes its lines with a [Sink]. Simulations run in parallel, so the package finds that node by the
// calling goroutine. A traced node that has a process of its own stamps the remaining lines with a [Stamper].
//
// The package does not see a logger or an output that the program has created itself, and no Sink sees the goroutines
// that a node starts. All nodes share the prefix and the flags of package log, so a prefix cannot identify a node.
package stdlog

import (
	"io"
	"log"
	"os"

	"eddy/internal/actorkit/goroutine"
	"eddy/internal/actorkit/hosted"
)

// A Sink logs a line, and reports whether a node has written it. It runs under the lock of package log, so it must not
// wait for code that may log. If it returns from a fatal line, the process exits.
type Sink func(Line) bool

// table is the state of the package.
type table struct {
	sinks     map[goroutine.Key]Sink
	liveNodes int     // number of live nodes that are running
	stamper   Stamper // nil if lines stay plain
	announcer announcer
}

// shared passes the table from one goroutine to the next. An actor or a [goroutine.Local] would need new channels, and
// those cannot be used outside the bubble of package synctest in which they happen to be made.
var shared = make(chan *table, 1)

func init() { shared <- &table{sinks: make(map[goroutine.Key]Sink)} }

// withTable calls f with the table. The simulator of a hosted program never pauses a goroutine that holds the table, so
// no other one has to wait for it.
func withTable(f func(*table)) {
	hosted.Unobserved(func() {
		t := <-shared
		f(t)
		shared <- t
	})
}

// Capture redirects package log for the rest of the process, unless the program has done so. The lines that no sink
// takes still go to standard error.
func Capture() {
	if log.Writer() == os.Stderr {
		log.SetOutput(writer{os.Stderr})
	}
}

// Swap sets the sink of the calling goroutine, and returns the previous one. The goroutine must restore that before it
// exits.
func Swap(sink Sink) (previous Sink) {
	key := goroutine.Current()
	t := <-shared
	previous = t.sinks[key]
	if sink == nil {
		delete(t.sinks, key)
	} else {
		t.sinks[key] = sink
	}
	shared <- t
	return previous
}

// writer is the output of package log.
type writer struct{ stderr io.Writer }

// Write passes a line to the sink of its goroutine, or else writes it in one piece before it returns. The asynchronous
// log of a node would lose the last lines of a process that exits or is killed.
func (w writer) Write(p []byte) (int, error) {
	var sink Sink
	output := p
	hosted.Unobserved(func() { // A trace must not change the run of a simulated program.
		t := <-shared
		sink = t.sinks[goroutine.Current()]
		stamper := t.stamper
		shared <- t

		if sink == nil && stamper != nil {
			output = stamper.apply(p)
		}
		if hosted.Active {
			hosted.ReportStamp(len(output) - len(p))
		}
	})

	if sink != nil {
		line := lineOf(string(p))
		if sink(line) {
			withTable(func(t *table) { t.announcer.announce(line) })
			return len(p), nil
		}
	}

	if _, err := w.stderr.Write(output); err != nil {
		return 0, err
	}
	return len(p), nil
}

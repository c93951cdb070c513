package wasi

// This file lets the simulator observe a Go program that it has built: the actors of a program that is built on Eddy
// (see package hosted), and the goroutines of any program at the end of a run.

import (
	"bytes"
	"strings"

	"eddy/internal/actorkit/goroutine"
	"eddy/internal/actorkit/hosted"
	"eddy/internal/engine/points"
	"eddy/internal/logformat/logline"
)

// inspector is a descriptor on which a goroutine of package hosted waits. It becomes readable only when all other
// goroutines are blocked: for [hosted.QueryNow], and after every inspectEvery steps, to collect garbage.
type inspector struct {
	file  *openFile // nil if the program has not opened it
	steps int       // number of steps since it was last readable
	ready bool
}

const inspectEvery = 16

func (c call) openInspector() {
	c.instance.inspector.file = &openFile{flags: flagNonblock}
	c.put32(c.arg(0), c.files.add(c.instance.inspector.file))
}

func (c call) readInspector() {
	if !c.instance.inspector.ready {
		panic(errAgain)
	}
	c.instance.inspector.ready = false
	c.put32(c.arg(3), 1)
}

// wakeInspector is called when the guest is about to block. It reports whether the inspector runs instead.
func (g *instance) wakeInspector() bool {
	i := &g.inspector
	i.steps++
	isDue := i.steps >= inspectEvery || g.query == hosted.QueryNow
	if i.file == nil || i.ready || !isDue {
		return false
	}

	i.steps = 0
	i.ready = true
	return true
}

func (c call) report() { c.instance.node.Report(bytes.Clone(c.read(c.arg(0), c.arg(1)))) }

// query stores the simulator's latest query, and its length.
func (c call) query() {
	c.put(c.arg(0), []byte(c.instance.query))
	c.put32(c.arg(1), uint32(len(c.instance.query)))
}

// Query passes the program a query for the states of its actors; see package hosted. It returns false if the program
// has crashed.
func (g *instance) Query(text string) bool {
	g.query = text[:min(len(text), hosted.QueryBytesMax)]
	if text != hosted.QueryNow || g.inspector.file == nil {
		return true
	}

	_, alive := g.Continue()
	return !alive && g.failure.Error() == "exit status 0"
}

// Waiting describes where the program's goroutines are blocked, with one line for each location. It terminates the
// program, and appends the full stacks to its log. Go's runtime prints them when poll_oneoff fails.
func (g *instance) Waiting() []string {
	if g.failure != nil || !g.polling || !g.program.CanPause() {
		return nil
	}

	g.dump = new(strings.Builder)
	g.Continue()
	_, dump, found := strings.Cut(g.dump.String(), "\ngoroutine ")
	if !found {
		return nil
	}

	dump = "goroutine " + dump
	g.node.Complain([]byte("\n" + logline.StacksHeading + "\n" + dump))
	return points.Waiting(goroutine.Parse(dump), g.program.source.Module)
}

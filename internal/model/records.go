package model

import (
	"path/filepath"
	"slices"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/trace"
)

// facts holds what one pass over the records has found.
type facts struct {
	nodes    map[string]bool
	learned  arrivals
	requests map[string]int             // by node, the number of clients' requests that it has recorded
	starts   map[string][]time.Duration // by node, the times at which it recorded init
	durable  bool                       // whether a node has a journal
	partial  *string                    // see [Run.Partial]; nil until it is needed
}

// Records is like [trace.Run.Records]. It also collects the facts for [Run.Values], which saves a pass over the logs.
func (m *Run) Records(each func(e *trace.Record) error) (trace.Tally, error) {
	if m.facts != nil {
		return m.Files.Records(each)
	}
	f := &facts{
		nodes: make(map[string]bool), learned: newArrivals(len(m.Files.Logs)), requests: make(map[string]int),
		starts: make(map[string][]time.Duration),
	}
	tally, err := m.Files.Records(func(e *trace.Record) error {
		f.add(e, m.Files.Untraced())
		return each(e)
	})
	if err == nil {
		m.facts = f
	}
	return tally, err
}

// add takes the next record. A fact of stdin is inferred from a message, and is kept only if there are no others.
func (f *facts) add(e *trace.Record, untraced bool) {
	if f.nodes[e.Node] = true; untraced || e.Actor != trace.Stdin {
		f.learned.add(e)
	}
	f.durable = f.durable || e.Actor == "journal"
	switch {
	case e.Actor != trace.Stdin || e.Kind != trace.Receive:
	case e.Type == "init":
		f.starts[e.Node] = append(f.starts[e.Node], e.At)
	case wire.IsClient(e.Src) && e.Type != "topology":
		f.requests[e.Node]++
	}
}

func (m *Run) readFacts() (f *facts, err error) {
	if m.facts == nil {
		_, err = m.Records(func(*trace.Record) error { return nil })
	}
	return m.facts, err
}

// Partial says why the nodes' records are incomplete, or returns "" if nothing shows that they are.
func (m *Run) Partial() (string, error) {
	f, err := m.readFacts()
	if err != nil || m.Files.Untraced() {
		return "", err
	}
	if f.partial == nil {
		logs, err := m.Files.Incomplete()
		if err != nil {
			return "", err
		}
		f.partial = new(string)
		if m.SaysSampled() || m.seemsSampled() {
			*f.partial = "the trace is sampled"
		} else if len(logs) > 0 {
			*f.partial = "records are missing from " + filepath.Base(logs[0])
		}
	}
	return *f.partial, nil
}

// SaysSampled reports whether the run's command line made the nodes trace only some of their messages.
func (m *Run) SaysSampled() bool {
	words := strings.Fields(strings.ReplaceAll(strings.Join(m.Manifest.Flags, " "), "=", " "))
	i := slices.Index(words, "--trace-sample")
	return i >= 0 && i+1 < len(words) && words[i+1] != "1"
}

// seemsSampled reports whether the nodes have recorded clearly fewer requests than they received. A sampled trace has
// at most half.
func (m *Run) seemsSampled() bool {
	recorded, delivered := 0, 0
	for _, count := range m.facts.requests {
		recorded += count
	}
	for _, q := range m.readJournal().clients.all {
		if m.facts.starts[q.Node] != nil && m.FateOf(q.Number).Delivered {
			delivered++
		}
	}
	return 4*recorded < 3*delivered
}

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
	causes   *Causes
	requests map[string]int             // by node, the number of clients' requests that it has recorded
	starts   map[string][]time.Duration // by node, the times at which it recorded init
	durable  bool                       // whether a node has a journal
	partial  *string                    // see [Run.Gaps]; nil until it is needed
}

// Visit is like [trace.Run.Visit]. It also collects the facts for [Run.Values] and [Run.Causes], which saves a pass
// over the logs.
func (m *Run) Visit(v trace.Visitor) (trace.Tally, error) {
	if m.facts != nil {
		return m.Files().Visit(v)
	}

	f := &facts{
		nodes:    make(map[string]bool),
		learned:  newArrivals(len(m.Files().Logs), m.only),
		causes:   newCauses(),
		requests: make(map[string]int),
		starts:   make(map[string][]time.Duration),
	}
	each := v.Record
	v.Record = func(e *trace.Record) error {
		f.add(e)
		// A fact of stdin is inferred from a message, and is kept only if there are no others.
		if !m.callsOnly && (m.Files().Untraced() || e.Actor != trace.Stdin) {
			f.learned.add(e)
		}
		if !m.callsOnly || e.Actor == RPC || e.Actor == trace.Stdout {
			f.causes.add(e)
		}

		if each == nil {
			return nil
		}
		return each(e)
	}

	tally, err := m.Files().Visit(v)
	if err == nil {
		f.learned.resolve(f.causes)
		m.facts = f
	}
	return tally, err
}

// Causes returns the chains of causes through the nodes' actors.
func (m *Run) Causes() (*Causes, error) {
	f, err := m.readFacts()
	if err != nil {
		return nil, err
	}
	return f.causes, nil
}

// CallsOnly returns a model of the same run whose [Run.Causes] are limited to the calls of the actor rpc, and which
// keeps no arrivals from the records for [Run.Values]. It saves the memory for all other messages between actors.
func (m *Run) CallsOnly() *Run { return &Run{shared: m.shared, callsOnly: true} }

// add updates the facts about a record's node.
func (f *facts) add(e *trace.Record) {
	f.nodes[e.Node] = true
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
		_, err = m.Visit(trace.Visitor{})
	}
	return m.facts, err
}

// Partial returns the reason why the nodes' records are incomplete, or "" if nothing shows that they are.
func (m *Run) Partial() (string, error) {
	gaps, err := m.Gaps()
	if gaps == "" && m.Manifest().Prefix {
		return "the trace covers only the start of its run", err
	}
	return gaps, err
}

// Gaps is like [Run.Partial], but considers only the time that the files cover.
func (m *Run) Gaps() (string, error) {
	f, err := m.readFacts()
	if err != nil || m.Files().Untraced() {
		return "", err
	}

	if f.partial == nil {
		logs, err := m.Files().Incomplete()
		if err != nil {
			return "", err
		}
		f.partial = new(string)
		if m.ReportsSampling() || m.seemsSampled() {
			*f.partial = "the trace is sampled"
		} else if len(logs) > 0 {
			*f.partial = "records are missing from " + filepath.Base(logs[0])
		}
	}
	return *f.partial, nil
}

// ReportsSampling reports whether the run's command line made the nodes trace only some of their messages.
func (m *Run) ReportsSampling() bool {
	flags := strings.Join(m.Manifest().Flags, " ")
	words := strings.Fields(strings.ReplaceAll(flags, "=", " "))
	i := slices.Index(words, "--trace-sample")
	return i >= 0 && i+1 < len(words) && words[i+1] != "1"
}

// seemsSampled reports whether the nodes have recorded clearly fewer requests than they received. A sampled trace has
// at most half.
func (m *Run) seemsSampled() bool {
	recorded := 0
	for _, count := range m.facts.requests {
		recorded += count
	}

	delivered := 0
	for _, q := range m.readJournal().clients.all {
		if m.facts.starts[q.Node] != nil && m.DeliveryOf(q.Number).Delivered {
			delivered++
		}
	}
	return 4*recorded < 3*delivered
}

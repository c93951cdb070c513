// Package effects describes what happened during each fault of a run: the operations that failed, the messages that
// were lost, and how long the nodes then took to catch up. These are observations, and not claims about causes.
package effects

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/faults"
	"eddy/internal/text/jsontext"
	"eddy/testbench/explain/internal/claim"
	"eddy/trace"
	"eddy/workload/history"
	"eddy/workload/report"
)

// faultsMax is the number of faults whose effects are counted. Each operation and message is compared with all of them.
const faultsMax = 64

// Counter counts the effects of the first faults of a run.
type Counter struct {
	Faults faults.List // all faults of the run

	of       []effect
	progress progress
}

type effect struct {
	*faults.Fault
	operations, failed int
	errors, functions  map[string]int  // failed operations, by the name of their error and of their function
	nodes              map[string]bool // where they failed
	first, last        time.Duration   // when the first and the last of them were invoked
	example            failure
	lost               map[string]int // messages, by link
}

// failure is a failed operation, whose request is looked up in the journal.
type failure struct {
	node               string
	invoked, completed time.Duration
	requests           []string // the IDs of the requests to its node at its time that have not succeeded
}

// sendDelayMax is the time within which a client is expected to send the request for an operation.
const sendDelayMax = 50 * time.Millisecond

// New reads the faults and the operations of a run. The history of a run without faults is not decoded, and a damaged
// one has no faults.
func New(r *trace.Run) *Counter {
	ops, _ := r.Faults()
	c := &Counter{Faults: ops.Faults()}
	for i := range c.Faults[:min(len(c.Faults), faultsMax)] {
		c.of = append(c.of, effect{Fault: &c.Faults[i], errors: make(map[string]int), functions: make(map[string]int),
			nodes: make(map[string]bool), lost: make(map[string]int)})
	}
	if len(c.of) == 0 {
		return c
	}
	c.progress = newProgress(r, c.Faults)
	recording, invoked := claim.Open(r), make(map[int]time.Duration)
	for i := range recording.History {
		switch op := &recording.History[i]; {
		case op.Process == history.Nemesis || op.F == "crash": // Kafka's clients crash on purpose.
		case op.Type == history.Invoke:
			invoked[op.Process] = op.Time
		default:
			c.addOperation(op, invoked[op.Process], recording.NodeOf)
			c.progress.addOperation(op)
		}
	}
	return c
}

func (c *Counter) addOperation(op *history.Op, invoked time.Duration, nodeOf func(int) string) {
	name := errorName(op)
	for i := range c.of {
		e := &c.of[i]
		if op.Time < e.From || invoked > e.Until {
			continue
		}
		// These two errors are ordinary results of a read or a cas.
		if e.operations++; op.Type == history.OK || name == "precondition-failed" || name == "key-does-not-exist" {
			continue
		}
		if e.failed++; e.failed == 1 {
			e.first = invoked
		}
		e.first, e.last = min(e.first, invoked), max(e.last, invoked)
		e.functions[report.Clip(op.F)]++
		if e.errors[name]++; nodeOf != nil {
			if e.nodes[nodeOf(op.Process)] = true; e.example.node == "" || e.example.invoked < e.From {
				e.example = failure{node: nodeOf(op.Process), invoked: invoked, completed: op.Time}
			}
		}
	}
}

// errorName returns the name of an operation's error, which is a string or the first element of a list.
func errorName(op *history.Op) string {
	first := []byte(op.Error)
	if parts := jsontext.In(first); parts.Next() {
		first = parts.Value
	}
	name, _ := jsontext.Text(first)
	return report.Clip(cmp.Or(name, "unknown"))
}

// lossKinds holds the kind of fault for each reason why a message is lost.
var lossKinds = map[string]string{trace.LostInPartition: faults.Partition, trace.LostWithNode: faults.Kill, trace.LostOnTheWay: "loss"}

// AddMessage processes a line of the network's journal.
func (c *Counter) AddMessage(m *trace.Message) {
	for i := range c.of {
		switch e := &c.of[i]; {
		case m.Kind == trace.MessageSent:
			e.example.addMessage(m)
		case m.Kind == trace.MessageLost && e.Kind == lossKinds[m.Why] && e.From <= m.At && m.At <= e.Until && e.Hinders(m.Src, m.Dest):
			e.lost["from "+m.Src+" to "+m.Dest]++
		}
	}
}

func (f *failure) addMessage(m *trace.Message) {
	switch {
	case m.At < f.invoked || m.At > f.completed:
	case m.Dest == f.node && wire.IsClient(m.Src) && m.At <= f.invoked+sendDelayMax:
		f.requests = append(f.requests, m.Name())
	case m.Src == f.node && wire.IsClient(m.Dest):
		if code := string(jsontext.Field(m.Body, "code")); code == "" || code == "20" || code == "22" {
			id := m.Dest + "/" + string(jsontext.Field(m.Body, "in_reply_to"))
			f.requests = slices.DeleteFunc(f.requests, func(other string) bool { return other == id })
		}
	}
}

// AddRecord processes a record. The records of each node must be in order.
func (c *Counter) AddRecord(record *trace.Record) {
	if len(c.of) > 0 {
		c.progress.addRecord(record)
	}
}

// Lines describes the effects of a fault, which must point into c.Faults. It returns nil if none were found.
func (c *Counter) Lines(f *faults.Fault) (lines []string) {
	i := slices.IndexFunc(c.of, func(e effect) bool { return e.Fault == f })
	if i < 0 || f.Idle || f.From == f.Until {
		return nil
	}
	e := &c.of[i]
	if e.failed > 0 {
		where := ""
		if len(e.nodes) > 0 {
			where = " on " + faults.Names(slices.SortedFunc(maps.Keys(e.nodes), trace.CompareNames))
		}
		when := "at " + report.Seconds(e.first)
		if e.last > e.first {
			when = "from " + report.Seconds(e.first) + " to " + report.Seconds(e.last)
		}
		example := ""
		if len(e.example.requests) > 0 {
			example = "; see --follow " + report.Clip(e.example.requests[0])
		}
		errors, _ := mostFrequent(e.errors, 3)
		functions, _ := mostFrequent(e.functions, 3)
		lines = append(lines,
			fmt.Sprintf("meanwhile, %s of %s failed%s: %s", report.Grouped(e.failed), report.Plural(e.operations, "operation", "operations"), where, errors),
			fmt.Sprintf("  %s, invoked %s%s", functions, when, example))
	}
	if links, total := mostFrequent(e.lost, 2); total > 0 {
		lines = append(lines, report.Plural(total, "message was", "messages were")+" lost: "+links)
	}
	if text := c.progress.after(f); text != "" {
		lines = append(lines, text)
	}
	return lines
}

// mostFrequent lists the names with the highest counts and sums up the others, as in "5 read, 3 add, and 2 more".
func mostFrequent(counts map[string]int, limit int) (text string, total int) {
	var parts []string
	rest := 0
	for _, name := range slices.SortedFunc(maps.Keys(counts), func(a, b string) int { return cmp.Or(counts[b]-counts[a], cmp.Compare(a, b)) }) {
		if total += counts[name]; len(parts) < limit {
			parts = append(parts, report.Grouped(counts[name])+" "+name)
		} else {
			rest += counts[name]
		}
	}
	if rest > 0 {
		parts = append(parts, "and "+report.Grouped(rest)+" more")
	}
	return strings.Join(parts, ", "), total
}

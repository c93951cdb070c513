// Package effects describes what happened during each fault of a run: the operations that failed, the messages that
// were lost, and how long the nodes then took to catch up. These are observations, and not claims about causes.
package effects

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/internal/faults"
	"eddy/internal/text/jsontext"
	"eddy/testbench/explain/internal/claim"
	"eddy/trace"
	"eddy/workload/history"
	"eddy/workload/report"
)

// faultsMax is the number of faults whose effects are counted. Each operation and fact is compared with all of them.
const faultsMax = 64

// Counter counts the effects of the first faults of a run.
type Counter struct {
	Faults faults.List // all faults of the run

	of     []effect
	issued map[string]time.Duration // when each value was given to a node
	sums   map[string]int64         // each node's latest sum
}

type effect struct {
	*faults.Fault
	operations, failed int
	errors             map[string]int  // failed operations, by the name of their error
	nodes              map[string]bool // where they failed
	first, last        time.Duration   // when the first and the last of them failed
	lost               int
	added              int64         // the sum of the adds that were acknowledged before the fault ended
	caughtUp           time.Duration // the last time at which a node received something from before the end
}

// New reads the faults and the operations of a run. The history of a run without faults is not decoded, and a damaged
// one has no faults.
func New(r *trace.Run) *Counter {
	ops, _ := r.Faults()
	c := &Counter{Faults: ops.Faults(), issued: make(map[string]time.Duration), sums: make(map[string]int64)}
	for i := range c.Faults[:min(len(c.Faults), faultsMax)] {
		c.of = append(c.of, effect{Fault: &c.Faults[i], errors: make(map[string]int), nodes: make(map[string]bool)})
	}
	if len(c.of) == 0 {
		return c
	}
	recording, invoked := claim.Open(r), make(map[int]time.Duration)
	for i := range recording.History {
		switch op := &recording.History[i]; {
		case op.Process == history.Nemesis || op.F == "crash": // Kafka's clients crash on purpose.
		case op.Type != history.Invoke:
			c.addOperation(op, invoked[op.Process], recording.NodeOf)
		default:
			if invoked[op.Process] = op.Time; len(r.Values) > 0 && op.Value != nil {
				c.issued[string(op.Value)] = op.Time
			}
		}
	}
	return c
}

func (c *Counter) addOperation(op *history.Op, invoked time.Duration, nodeOf func(int) string) {
	name := errorName(op)
	if delta, err := strconv.ParseInt(string(op.Value), 10, 32); err == nil && op.F == "add" && op.Type == history.OK {
		if delta < 0 {
			c.sums = nil // A sum that can fall does not show which adds it includes.
		}
		for i := range c.of {
			if op.Time <= c.of[i].Until {
				c.of[i].added += delta
			}
		}
	}
	for i := range c.of {
		e := &c.of[i]
		if op.Time < e.From || invoked > e.Until {
			continue
		}
		// These two errors are ordinary results of a read or a cas.
		if e.operations++; op.Type == history.OK || name == "precondition-failed" || name == "key-does-not-exist" {
			continue
		}
		e.failed, e.first, e.last = e.failed+1, cmp.Or(e.first, op.Time), op.Time
		if e.errors[name]++; nodeOf != nil {
			e.nodes[nodeOf(op.Process)] = true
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

// AddMessage processes a line of the network's journal.
func (c *Counter) AddMessage(m *trace.Message) {
	if m.Kind != trace.MessageLost {
		return
	}
	kinds := map[string]string{trace.LostInPartition: faults.Partition, trace.LostWithNode: faults.Kill, trace.LostOnTheWay: "loss"}
	for i := range c.of {
		if e := &c.of[i]; e.Kind == kinds[m.Why] && e.From <= m.At && m.At <= e.Until && e.Hinders(m.Src, m.Dest) {
			e.lost++
		}
	}
}

// AddRecord processes a record. The records of each node must be in order.
func (c *Counter) AddRecord(record *trace.Record) {
	if record.Kind != trace.State || len(c.of) == 0 {
		return
	}
	var isOld func(e *effect) bool // reports whether the node has now received something from before a fault's end
	if value, learned := record.Learned(); learned {
		issued, known := c.issued[value]
		isOld = func(e *effect) bool { return known && issued <= e.Until }
	} else if sum, err := strconv.ParseInt(string(record.Value), 10, 64); err == nil && record.About == "sum" && c.sums != nil {
		before := c.sums[record.Node]
		c.sums[record.Node] = sum
		isOld = func(e *effect) bool { return before < e.added && e.added <= sum }
	} else {
		return
	}
	// What a node learns after a kill says nothing about the faults that had ended before that kill.
	for i := len(c.of) - 1; i >= 0; i-- {
		e := &c.of[i]
		if e.Until < record.At && isOld(e) {
			e.caughtUp = max(e.caughtUp, record.At)
		}
		if e.Kind == faults.Kill && e.From <= record.At && e.Touches(record.Node) {
			was, killed := isOld, e.From
			isOld = func(e *effect) bool { return e.Until >= killed && was(e) }
		}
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
		var errors []string
		names := slices.SortedFunc(maps.Keys(e.errors), func(a, b string) int { return cmp.Or(e.errors[b]-e.errors[a], cmp.Compare(a, b)) })
		for _, name := range names[:min(len(names), 3)] {
			errors = append(errors, report.Grouped(e.errors[name])+" "+name)
		}
		where := ""
		if len(e.nodes) > 0 {
			where = " on " + faults.Names(slices.SortedFunc(maps.Keys(e.nodes), trace.CompareNames))
		}
		when := "at " + report.Seconds(e.first)
		if e.last > e.first {
			when = "from " + report.Seconds(e.first) + " to " + report.Seconds(e.last)
		}
		lines = append(lines, fmt.Sprintf("meanwhile, %s of %s failed%s, %s: %s", report.Grouped(e.failed),
			report.Plural(e.operations, "operation", "operations"), where, when, strings.Join(errors, ", ")))
	}
	var parts []string
	if e.lost > 0 {
		parts = append(parts, report.Plural(e.lost, "message was", "messages were")+" lost")
	}
	if e.caughtUp > 0 {
		what := "the last value from before its end arrived"
		if len(c.issued) == 0 {
			what = "the last node's sum reached " + report.Grouped(int(e.added)) + ", the total at its end,"
		}
		parts = append(parts, what+" "+report.Seconds(e.caughtUp-e.Until)+" later")
	}
	if len(parts) > 0 {
		lines = append(lines, strings.Join(parts, "; "))
	}
	return lines
}

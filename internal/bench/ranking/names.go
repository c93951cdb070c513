package ranking

import (
	"fmt"
	"slices"
	"strings"

	"eddy/internal/nodekit/overrides"
)

// This file formats the names of rows and metrics for reports.

// label returns all flags of a row.
func (s Sweep) label(r *Row) string {
	var parts []string
	for i, axis := range s.Axes {
		value := r.Values[i]
		switch {
		case value == NotApplicable:
		case axis.Flag == Configurations:
			parts = append(parts, value)
		default:
			parts = append(parts, axis.Flag+"="+value)
		}
	}
	return strings.Join(parts, " ")
}

// defaultName stands for a configuration without arguments.
const defaultName = "(default)"

// rowNames names rows by the flags in which they differ, so that a sentence need not repeat what they have in common.
type rowNames struct {
	of      Sweep
	differ  []int  // indices of the axes whose values differ
	pattern string // the actor pattern that these axes share, if any
}

func (s Sweep) namesIn(rows []int) rowNames {
	n := rowNames{of: s}
	var patterns []string
	for a, axis := range s.Axes {
		differs := func(i int) bool { return s.value(&s.Rows[i], a) != s.value(&s.Rows[rows[0]], a) }
		if slices.ContainsFunc(rows, differs) {
			n.differ = append(n.differ, a)
			patterns = append(patterns, axis.Flag[:max(0, strings.LastIndexByte(axis.Flag, ':'))])
		}
	}

	patterns = slices.Compact(patterns)
	if len(patterns) == 1 {
		n.pattern = patterns[0]
	}
	return n
}

// keyed returns a name such as "mailbox=16", for a note below the table, whose headings name the owners. Only if the
// nodes and the test have axes of the same name, it is like [rowNames.owned].
func (n rowNames) keyed(row int) string {
	for _, a := range n.differ {
		axis := n.of.Axes[a]
		isNamesake := func(b Axis) bool { return b.Flag == axis.Flag && !b.OfTest }
		if axis.OfTest && slices.ContainsFunc(n.of.Axes, isNamesake) {
			return n.owned(row)
		}
	}
	return n.flags(row, func(Axis) bool { return true })
}

// owned returns a name such as "interval=1s under the test's latency=50", for a headline.
func (n rowNames) owned(row int) string {
	ofNodes := n.flags(row, func(a Axis) bool { return !a.belongsToTest() })
	ofTest := n.flags(row, Axis.belongsToTest)
	switch {
	case ofTest == "":
		return ofNodes
	case ofNodes == "":
		return "the test's " + ofTest
	}
	return ofNodes + " under the test's " + ofTest
}

// flags returns a row's values on the axes that differ and for which keep returns true.
func (n rowNames) flags(row int, keep func(Axis) bool) string {
	var differing Sweep
	var r Row
	for _, a := range n.differ {
		if axis := n.of.Axes[a]; keep(axis) {
			differing.Axes = append(differing.Axes, Axis{Flag: strings.TrimPrefix(axis.Flag, n.pattern+":")})
			r.Values = append(r.Values, n.of.value(&n.of.Rows[row], a))
		}
	}
	return strings.Replace(differing.label(&r), defaultName, "the default", 1)
}

// withoutRepeats omits the rows that have the name of an earlier one, because the flags in which they differ were
// overridden. If that leaves nothing to compare, it returns all rows.
func (n rowNames) withoutRepeats(rows []int) (kept []int) {
	isTaken := make(map[string]bool)
	for _, i := range rows {
		name := n.owned(i)
		if !isTaken[name] {
			kept = append(kept, i)
		}
		isTaken[name] = true
	}

	if len(kept) < 2 {
		return rows
	}
	return kept
}

// full is like owned, but returns a name such as "mailbox=16 for gossip/link/*". It also says that a single flag is the
// nodes', if it could be the test's.
func (n rowNames) full(row int) string {
	name := n.owned(row)
	switch {
	case name != "" && len(n.differ) == 1 && n.of.Rows[row].hasNamesake(n.of.Axes[n.differ[0]]):
		return name + " for the nodes"
	case n.pattern == "" || name == "":
		return name
	case n.pattern == overrides.Everything:
		return name + " for all actors"
	default:
		return name + " for " + n.pattern
	}
}

// wording gives each metric the noun that is used in sentences, and its column heading, which includes the unit. A
// metric that has no entry falls back to its name.
var wording = [metricCount]struct{ noun, heading string }{
	MessagesPerOp:      {"number of messages per op", "msgs/op"},
	MedianMs:           {"median latency", "median\nlatency ms"},
	MaxMs:              {"maximum latency", "max\nlatency ms"},
	RequestMedianMs:    {"median request latency", "median\nrequest ms"},
	RequestP99Ms:       {"p99 request latency", "p99\nrequest ms"},
	PerSecond:          {"throughput", "ops/s"},
	CPUPerThousand:     {"CPU time", "CPU ms\nper op"},
	PeakMiB:            {"memory", "memory\nMiB"},
	ExcessP95Ms:        {"p95 excess latency", "p95\nexcess ms"},
	ExcessMedianMs:     {"median excess latency", "median\nexcess ms"},
	ExcessMaxMs:        {"maximum excess latency", "max\nexcess ms"},
	DeepestMailbox:     {"deepest mailbox", "most msgs\nqueued"},
	RejectedMessages:   {"rejected or dropped messages", "rejected or\ndropped msgs"},
	HandlerUs:          {"CPU time per message", "CPU µs\nper msg"},
	bytesPerOp:         {"bytes per op", "bytes/op"},
	failedRequests:     {"failed requests", "failed\nrequests %"},
	unserved:           {"requests that were not served", "not\nserved %"},
	overloadRejections: {"overload rejections", "overload\nrejections"},
	served:             {"requests served", "load\nserved %"},
	rateReached:        {"rate reached", "rate\nreached"},
	goodput:            {"goodput at twice the capacity", "ops/s at\n2× load"},

	stalenessMedianMs: {"median staleness", "median\nstale ms"},
	stalenessMaxMs:    {"maximum staleness", "max\nstale ms"},
}

func (f Metric) noun() string {
	if wording[f].noun == "" {
		return f.label()
	}
	return wording[f].noun
}

// subject returns the noun in the singular, as in "its … is".
func (f Metric) subject() string {
	switch f {
	case bytesPerOp, overloadRejections, RejectedMessages:
		return "number of " + f.noun()
	case failedRequests, unserved, served:
		return "share of " + f.noun()
	}
	return f.noun()
}

// predicates says what a configuration does, for the metrics whose nouns make clumsy subjects.
var predicates = [metricCount]string{
	MessagesPerOp:      "sends %s messages per op",
	bytesPerOp:         "sends %s bytes per op",
	PeakMiB:            "uses %s of memory",
	DeepestMailbox:     "queues up to %s messages",
	RejectedMessages:   "rejects or drops %s messages",
	overloadRejections: "has %s overload rejections",
	failedRequests:     "fails %s of the requests",
	unserved:           "fails to serve %s of the requests",
	served:             "serves %s of the requests",
	rateReached:        "reaches %s",
}

// predicate fills in the metric's entry in predicates.
func (f Metric) predicate(amount string) string {
	text := fmt.Sprintf(predicates[f], amount)
	if amount == "1" || amount == "<1" {
		return strings.NewReplacer("messages", "message", "bytes", "byte", "rejections", "rejection").Replace(text)
	}
	return text
}

// clause states a configuration's value of the metric, as in "it sends 2 messages per op" or "its throughput is 9
// ops/s".
func (f Metric) clause(amount string) string {
	if predicates[f] == "" {
		return "its " + f.subject() + " is " + amount
	}
	return "it " + f.predicate(amount)
}

// counts reports whether the metric is a number of messages.
func (f Metric) counts() bool {
	return f == DeepestMailbox || f == RejectedMessages || f == overloadRejections
}

// countsLosses reports whether the metric counts requests or messages that were lost.
func (f Metric) countsLosses() bool {
	return f == RejectedMessages || f == failedRequests || f == overloadRejections || f == unserved
}

func (f Metric) heading() string {
	if wording[f].heading == "" {
		return about[f].heading + f.unit()
	}
	return wording[f].heading
}

// format returns a value of the metric without its unit. Counts of messages are rounded to whole numbers.
func (f Metric) format(x float64) string {
	switch {
	case !f.counts():
		return number(x)
	case x > 0 && x < 1:
		return "<1"
	}
	return fmt.Sprintf("%.0f", x)
}

// amount returns a value of the metric with its unit.
func (f Metric) amount(x float64) string {
	switch f {
	case CPUPerThousand:
		return f.format(x) + " ms per op"
	case PerSecond, goodput, rateReached:
		return f.format(x) + " ops/s"
	}
	return f.format(x) + f.unit()
}

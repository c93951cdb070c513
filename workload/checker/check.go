package checker

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/base/panicsite"
	"eddy/internal/base/prose"
	"eddy/internal/workloadkit/conclusion"
	"eddy/workload/history"
)

// Options holds additional requirements for a run, and information about the run that is not in its history.
type Options struct {
	Availability      AvailabilityGoal
	ConsistencyModels []string  // models to check; used only by transactional workloads
	Net               *NetStats // nil if messages were not counted
	Problems          []Problem // protocol violations, any of which makes the run invalid

	// NodeOf returns the node of a client process. It is nil if that is not known.
	NodeOf func(process int) string

	// LostInPartition reports whether the partition that began at the time from had dropped a message from or to node
	// by the time until. If it is nil, no partition is known to have dropped one. The checker of the counters names
	// only such partitions as the cause of a stale read.
	LostInPartition func(node string, from, until time.Duration) bool

	// Strict makes a run invalid, also in [Results.Valid], for everything that Maelstrom does not check. Otherwise Valid
	// is Maelstrom's verdict, a broken promise of the workload counts only in [Results.Verdict], and other findings are
	// reported separately; see [StrictReporter].
	Strict bool

	// Lenient makes a broken promise that Maelstrom overlooks a finding too. Strict takes precedence.
	Lenient bool

	// Interrupted is set if the run was stopped early. Its metrics are computed, but it gets no verdict.
	Interrupted bool

	// Stopped is the reason why the test bench stopped the run, or "" if it did not. A stopped run is never valid.
	// Unfinished is set if the run was stopped before its operations were complete. An unfinished run is invalid only
	// if it has a violation that no later operation could have repaired.
	Stopped    string
	Unfinished bool

	// Latency is the mean time that a message between nodes takes, or 0 if that is not known. Only the broadcast and
	// g-set checkers use it, to compute how much longer values took to spread than partitions and network delay
	// required.
	Latency time.Duration

	// SearchBytes and SearchTime limit the search for a linearization of one key. If they are zero, the search may use
	// 1 GiB and unlimited time. Only lin-kv uses them.
	SearchBytes int
	SearchTime  time.Duration

	// KillsForget is non-nil if the nodes have no durable storage. A missing value then counts as forgotten rather than
	// lost if every node that acknowledged or returned it was killed afterwards. Like NodeOf, the function returns the
	// node of a client process. Only broadcast and g-set use it.
	KillsForget func(process int) string
	// MayOverload is set for a run that measures capacity. A request that an overloaded node rejects is then never an
	// error, not even in echo.
	MayOverload bool
}

// Checker checks the histories of a workload.
type Checker struct {
	Fs []string // names of the operations that clients perform
	// Admits, if not nil, reports whether an operation whose name is not in Fs belongs to this workload, based on its
	// value. It is needed for stored histories that use other operation names.
	Admits func(value []byte) bool
	Check  func(h history.History, pairs history.Pairing, options Options) (WorkloadResults, []Witness, error)
	Empty  func() WorkloadResults // returns a value to decode stored results into; if nil, they stay raw JSON
	// MayFail lists the operations in Fs that need not succeed even once for the run to be valid.
	MayFail []string
	// NamesKeys is set if operations act on keys, in which case a history may give the key in a separate field; see
	// [history.Op].
	NamesKeys bool
	// OwnFinals is set if Eddy adds a final phase that Maelstrom's version of the workload does not have. Its reads are
	// excluded from the statistics, and a node's failure in it is only a finding.
	OwnFinals bool
	// Lasting is set if the checker tests a safety property: an invalid history stays invalid when operations are
	// appended to it.
	Lasting bool
	// ChecksUnfinished is set if Check honours [Options.Unfinished], by reporting only lasting violations.
	ChecksUnfinished bool
	// Lists is set if Check supports [history.Op.List]. Otherwise, Check receives a history in which Value holds the
	// full value of every operation.
	Lists bool
}

// Results checks the history of a run. It returns an error if the history is inconsistent, and a [*ForeignError] if the
// history belongs to another workload.
func (c *Checker) Results(workload string, h history.History, options Options) (Results, error) {
	if err := c.expectFs(workload, h); err != nil {
		return Results{}, err
	}
	pairs, err := h.Pair()
	if err != nil {
		return Results{}, fmt.Errorf("the history is inconsistent: %w", oneLine(err))
	}

	// A problem such as an exit fails the run anyway, and may have caused what Maelstrom overlooks. That stays a
	// finding then, so that the headline and the cause are about the problem.
	options.Lenient = options.Lenient || len(options.Problems) > 0

	r := c.metrics(h, pairs, options)
	outcome, witnesses, err := c.runCheck(workload, h, pairs, options)
	if err != nil {
		return Results{}, err
	}
	r.Workload = outcome
	r.Witnesses = witnesses
	if s, ok := outcome.(StrictReporter); ok {
		r.StrictFindings = s.StrictFindings()
	}

	r.Valid = Merge(r.Stats.Valid, r.Availability.Valid, maelstromsVerdict(outcome), VerdictOf(len(r.Problems) == 0))
	r.MarkVacuous(h)
	if options.Stopped != "" {
		c.markStopped(&r, h, options)
	}
	if options.Interrupted {
		r.Valid = Unknown
		r.Interrupted = true
		r.Witnesses = nil
		r.Unjudged = "the run was interrupted, so it has no verdict"
	}
	return r, nil
}

// markStopped marks the results as those of a run that the test bench stopped. If the run was unfinished, it discards
// every verdict that later operations could have changed.
func (c *Checker) markStopped(r *Results, h history.History, options Options) {
	reason := options.Stopped
	if options.Unfinished {
		if w, ok := r.Workload.(symptomReporter); ok {
			reason = strings.Join(append([]string{reason}, w.Symptoms(h)...), ". ")
		}
		r.Stats.Valid = Unknown
		r.Availability.Valid = Unknown

		violationsLast := c.Lasting || c.ChecksUnfinished
		if r.Workload.Verdict() != Invalid || !violationsLast {
			r.Workload = &Unparsed{Valid: Unknown, JSON: json.RawMessage(`{"valid?":"unknown"}`)}
			r.Witnesses = nil
			r.StrictFindings = nil
		}
		r.Valid = Merge(maelstromsVerdict(r.Workload), VerdictOf(len(r.Problems) == 0))
	}

	r.Valid = Merge(r.Valid, Unknown)
	r.Stopped = true
	r.Unjudged = reason
}

// symptomReporter is implemented by the results of a workload that can describe signs of a mistake in an unfinished
// run. They do not decide its verdict, but they may be why the run did too much work. Each symptom is a sentence
// without its final full stop.
type symptomReporter interface {
	Symptoms(h history.History) []string
}

// metrics computes the metrics that all workloads share: statistics, availability, latencies, rejections and message
// counts.
func (c *Checker) metrics(h history.History, pairs history.Pairing, options Options) Results {
	r := Results{
		Latencies: latenciesOf(h, pairs),
		Problems:  options.Problems,
		Overloads: overloadsOf(h, options.NodeOf),
		MayFail:   c.MayFail,
	}

	if c.OwnFinals {
		h, _ = SplitFinals(h)
	}
	r.Stats = CheckStats(h, c.MayFail)
	r.Availability = checkAvailability(h, options.Availability)
	r.Net = checkNet(h, options.Net)
	return r
}

// runCheck calls Check and turns a panic or missing results into an error.
func (c *Checker) runCheck(
	workload string, h history.History, pairs history.Pairing, options Options,
) (outcome WorkloadResults, witnesses []Witness, err error) {
	defer func() {
		if value := recover(); value != nil {
			err = fmt.Errorf("the checker of workload %s panicked: %v%s", workload, value, panicsite.Here())
		}
	}()

	if !c.Lists {
		h = h.Whole()
	}
	outcome, witnesses, err = c.Check(h, pairs, options)
	if err == nil && outcome == nil {
		err = fmt.Errorf("the checker of workload %s returned neither results nor an error", workload)
	}
	return outcome, witnesses, oneLine(err)
}

// oneLine escapes the line breaks in an error that may quote a history, so that the history's text cannot start a line
// of the report.
func oneLine(err error) error {
	if err == nil || !strings.Contains(err.Error(), "\n") {
		return err
	}
	return escapedError{err}
}

type escapedError struct{ error }

func (e escapedError) Error() string { return strings.ReplaceAll(e.error.Error(), "\n", `\n`) }
func (e escapedError) Unwrap() error { return e.error }

// MarkVacuous marks the results as vacuous if the run proves nothing, because its clients invoked no operation or no
// final read succeeded. A valid verdict then becomes Unknown. [Checker.Decode] does not call MarkVacuous, so stored
// results keep their original verdict.
func (r *Results) MarkVacuous(h history.History) {
	r.Unjudged = vacuous(h)
	if r.Unjudged != "" {
		r.Valid = Merge(r.Valid, Unknown)
	}
}

// vacuous returns the reason why a history proves nothing, or "" if there is none.
func vacuous(h history.History) string {
	var invoked, finals, replied int
	for _, op := range h {
		switch {
		case op.Process == history.Nemesis:
		case op.Type == history.Invoke:
			if !op.Final {
				invoked++
			} else if isRead[op.F] {
				finals++
			}
		case op.Type == history.OK && op.Final && isRead[op.F]:
			replied++
		}
	}

	switch {
	case invoked == 0:
		return conclusion.Draw("no operation was invoked", conclusion.ProvesNothing)
	case finals > 0 && replied == 0:
		return conclusion.Draw("no final read succeeded", conclusion.FinalStateUnknown)
	}
	return ""
}

// isRead lists the operations that read the state of the cluster.
var isRead = map[string]bool{"read": true, "poll": true}

// Decode parses stored results, including their verdict. It accepts Eddy's results, and Maelstrom's results as returned
// by [history.ReadResults].
func (c *Checker) Decode(workload string, data json.RawMessage) (Results, error) {
	r := Results{Workload: &Unparsed{}, MayFail: c.MayFail}
	if c.Empty != nil {
		r.Workload = c.Empty()
	}

	if err := json.Unmarshal(data, &r); err != nil {
		return Results{}, fmt.Errorf("read the results of a %s run: %w", workload, err)
	}
	if r.Valid == NotJudged {
		return Results{}, fmt.Errorf("read the results of a %s run: missing field \"valid?\": "+
			"expected true, false or \"unknown\"", workload)
	}
	return r, nil
}

// expectFs returns an error if the history contains an operation that does not belong to this workload.
func (c *Checker) expectFs(workload string, h history.History) error {
	for _, op := range h {
		if op.Process != history.Nemesis && !c.owns(op.F, op.Value) {
			return &ForeignError{Workload: workload, Fs: c.Fs, F: op.F, Index: op.Index}
		}
		if op.Key != nil && !c.NamesKeys {
			return fmt.Errorf("operation %d has the key %.40s: expected no key, "+
				"because all %s clients share the same data; split the history by key",
				op.Index, op.Key, article(workload))
		}
	}
	return nil
}

// owns reports whether an operation with the given name and value belongs to this workload.
func (c *Checker) owns(f string, value []byte) bool {
	if slices.Contains(c.Fs, f) {
		return true
	}
	return c.Admits != nil && len(value) > 0 && c.Admits(value)
}

// ForeignError reports that a history contains an operation of another workload.
type ForeignError struct {
	Workload string
	Fs       []string // operations of the expected workload
	F        string   // name of the unexpected operation
	Index    int      // index of the unexpected operation in the history
	Likely   []string // workloads that define an operation named F
}

// Error names the operation and suggests other workloads.
func (e *ForeignError) Error() string {
	question := ""
	if len(e.Likely) > 0 {
		question = " is this " + article(prose.Or(e.Likely)) + " history?"
	}
	return fmt.Sprintf("the history contains the operation `%s` (operation %d):%s "+
		"expected %s history, in which clients only %s",
		strings.ReplaceAll(e.F, "\n", `\n`), e.Index, question, article(e.Workload), strings.Join(e.Fs, " and "))
}

// article prefixes name with the indefinite article "a" or "an".
func article(name string) string {
	if strings.ContainsAny(name[:1], "aeio") {
		return "an " + name
	}
	return "a " + name
}

// SplitFinals separates the operations of the final phase from the rest of the history.
func SplitFinals(h history.History) (rest, finals history.History) {
	first := slices.IndexFunc(h, func(op history.Op) bool { return op.Final })
	if first < 0 {
		return h, nil
	}
	if !slices.ContainsFunc(h[first:], func(op history.Op) bool { return !op.Final }) {
		return h[:first:first], h[first:]
	}

	rest = append(make(history.History, 0, len(h)), h[:first]...)
	for _, op := range h[first:] {
		if op.Final {
			finals = append(finals, op)
		} else {
			rest = append(rest, op)
		}
	}
	return rest, finals
}

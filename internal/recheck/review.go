package recheck

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"eddy/internal/cluster"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/cluster/partitions"
	"eddy/internal/logformat/jepsenlog"
	"eddy/internal/stored/jepsenstore"
	"eddy/internal/workloadkit/exits"
	"eddy/internal/workloadkit/faults"
	"eddy/testbench"
	"eddy/trace"
	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/history"
)

const (
	initTimeout = 10 * time.Second // how long Maelstrom waits for a reply to init
	logSkewMax  = time.Second      // how far a time in the log of a busy JVM may differ from the history's
)

// exceptionLinesMax is the number of lines of an exception that an error quotes.
const exceptionLinesMax = 20

// addMistakes adds the nodes' mistakes to a run, from the files of a test in Maelstrom's store. It returns the message
// counts, or nil if the journal is missing or incomplete.
func (r *Checker) addMistakes(run *testbench.Run) *checker.Net {
	run.Problems = r.test.InnerProblems()
	if run.Problems != nil {
		return nil
	}

	exit := r.test.Exit()
	v := r.newReview(run.History, exit)
	// Comparing the history with the log and the messages needs its times and the options. An exit needs neither.
	isComparable := r.hasOptions() && (r.HasJournal() || r.HistoryFile == "")
	var err error
	if isComparable && run.Interrupted {
		v.addMalformed(r.readHistory().malformed, r.Meta.NodeOf)
	}
	if isComparable {
		err = v.replay(r.readJournal(), run.Interrupted)
		r.addUntestedPartitions(run, v.partitions)
	}

	c := v.Cluster
	var signs *signsOfLife
	var unnamed []checker.Problem
	if exit != nil {
		signs = r.readSignsOfLife()
		v.Advance(signs.last(exit.Node))
		v.Exited(exit.Node, exit.Status, exit.Stderr)
	}
	switch {
	case run.Interrupted || !isComparable:
	case exit != nil: // Maelstrom names only one node that has exited, so others would seem to violate the protocol.
		unnamed = exits.Problems(signs.unnamed(c.Nodes, exit.Stderr))
	case err != nil:
		run.Warnings = append(run.Warnings, "The replies could not be checked: "+err.Error()+".")
	default:
		silent := c.AddSilences(false)
		run.Warnings = append(run.Warnings, c.Undecided(silent)...)
		run.Unanswered = c.Unanswered.Finding(silent)
		run.Hang.Nodes = c.Unanswered.Nodes()
		run.Hang.First = c.Unanswered.FirstTimeout()
	}

	run.Problems = append(c.Findings.Problems(false), unnamed...)
	run.Tolerated = c.Findings.Problems(true)
	run.Warnings = append(run.Warnings, c.Findings.Warnings()...)
	run.Errors = c.Inspector.Errors.Rows()
	if run.Interrupted || !r.HasJournal() || r.readJournal().Err != nil {
		return nil
	}
	return r.readJournal().Counts(run.History)
}

// addUntestedPartitions adds a warning to run if the options ask for partitions, and these have not tested the nodes.
func (r *Checker) addUntestedPartitions(run *testbench.Run, cuts partitions.Evidence) {
	if run.Interrupted || !slices.Contains(r.Options.Nemesis, nemesis.FaultPartition) {
		return
	}

	isPartition := func(f faults.Fault) bool { return f.Kind == faults.Partition && !f.Idle }
	journal := r.readJournal()
	mayHaveLost := cuts.Lost || journal.Err != nil || !journal.HasRequests()
	cuts.Lost = mayHaveLost && slices.ContainsFunc(run.History.Faults(), isPartition)
	if untested := cuts.Untested(); untested != "" {
		run.Ineffective = []string{untested}
		run.Warnings = append(run.Warnings, untested)
	}
}

// ReviewAbort reviews a test of Maelstrom that an exception has aborted, and adds the warnings about its nodes to out.
// If a node failed in the setup, the error says how. Otherwise, cause holds the first lines of the exception, after any
// mistake of a node.
func (r *Checker) ReviewAbort(out *testbench.Outcome, exception string) (cause string, err error) {
	exit := jepsenlog.ExitIn(exception, r.Dir)
	v := r.newReview(nil, exit)
	_ = v.replay(r.readJournal(), false) // The journal may be incomplete.
	if exit != nil {
		v.Advance(0)
		v.Exited(exit.Node, exit.Status, exit.Stderr)
	}

	out.Meta.Warnings = append(out.Meta.Warnings, v.Cluster.Findings.Warnings()...)
	if strings.Contains(exception, "Client read timeout") || strings.Contains(exception, "node did not respond") {
		v.SetupTimedOut()
	}
	if err := v.Cluster.Ending.Err(); err != nil {
		return "", err
	}

	if problems := v.Cluster.Findings.Problems(false); problems != nil {
		exception = problems[0].Node + " " + problems[0].Text + "\n" + exception
	}
	message, _, _ := strings.Cut(exception, "\n\tat ")
	lines := strings.Split(strings.TrimSpace(message), "\n")
	return strings.Join(lines[:min(len(lines), exceptionLinesMax)], "\n"), nil
}

// review passes the events of a test to the checks of package cluster, in order of time.
type review struct {
	*cluster.Review
	dir        string
	options    *testbench.Options
	history    history.History
	pending    []reviewEvent       // the faults and rejections that are still to come
	partitions partitions.Evidence // what the messages show about the partitions
}

type reviewEvent struct {
	at    time.Duration
	apply func()
}

// newReview begins the review of a test with the history h. exit may be nil.
func (r *Checker) newReview(h history.History, exit *jepsenlog.Exit) *review {
	o := &r.Options
	config := cluster.Config{
		Names:        o.Nodes(),
		Timeout:      o.RequestTimeout(),
		SetupTimeout: o.ClientTimeout,
		InitTimeout:  initTimeout,
		LateReplies:  slices.Contains(o.Nemesis, nemesis.FaultPause),
	}
	if exit != nil && !slices.Contains(config.Names, exit.Node) { // The options may be unknown.
		config.Names = append(config.Names, exit.Node)
	}

	processes := make(map[int]bool)
	for i := range h {
		if h[i].Process != history.Nemesis {
			processes[h[i].Process] = true
		}
	}

	v := &review{
		Review:     cluster.NewReview(config, len(processes)),
		dir:        r.Dir,
		options:    o,
		history:    h,
		partitions: partitions.Evidence{History: h, NodeOf: r.Meta.NodeOf, TimeLimit: o.TimeLimit},
	}
	v.LastStderr = func(node string) []string {
		lines, _ := jepsenlog.LastStderr(r.Dir, node) // A missing log has no lines.
		return lines
	}
	return v
}

// replay reviews the faults in the history, the lines that Maelstrom rejected, and the messages. After an error, only
// messages are missing from the review. The replies of an interrupted test are not checked, because some are missing.
func (v *review) replay(journal *jepsenstore.Journal, interrupted bool) error {
	v.addFaults()
	v.addRejections()
	slices.SortStableFunc(v.pending, func(a, b reviewEvent) int { return cmp.Compare(a.at, b.at) })
	if w, err := v.options.Workloads.Named(v.options.Workload); err == nil && !interrupted {
		v.Complete = func(request []byte, reply workload.Reply) workload.Completion {
			return complete(w, request, reply)
		}
	}

	err := journal.Each(v.addMessage)
	v.advance(math.MaxInt64)
	return err
}

func (v *review) addFaults() {
	for _, op := range v.history {
		if op.Process == history.Nemesis {
			apply := func() { v.Cluster.Silence.FaultChanged(op.F, op.Time) }
			v.pending = append(v.pending, reviewEvent{op.Time, apply})
		}
	}
}

func (v *review) addRejections() {
	start := jepsenlog.Start(v.dir)
	if start.IsZero() {
		start, _ = jepsenlog.Span(v.dir)
	}
	var end time.Duration
	if len(v.history) > 0 {
		end = v.history[len(v.history)-1].Time
	}

	for _, e := range jepsenlog.Rejections(v.dir) {
		if line, err := history.ReadResults(strings.NewReader(e.Message), jepsenlog.File); err == nil {
			e.Line = string(line)
		}
		at := e.At.Sub(start)
		over := len(v.history) > 0 && e.AfterInvocations && at > end-logSkewMax
		if over {
			at = end + logSkewMax // All requests have timed out by then.
		}
		v.pending = append(v.pending, reviewEvent{at, func() {
			v.Advance(e.At.Sub(start))
			v.Rejected(e, over)
		}})
	}
}

func (v *review) addMessage(e *jepsenstore.Event) {
	if e.Kind != trace.MessageSent {
		return
	}
	if len(v.history) > 0 { // Without a history, the journal's times cannot be related to those of the log.
		v.advance(e.At)
	}

	v.Sent(&e.Message)
	if partitions.CanCut(&e.Message) {
		v.partitions.Talked = true
		v.partitions.Lost = v.partitions.Lost || e.Unread
	}
}

// advance reviews the pending events up to a time.
func (v *review) advance(to time.Duration) {
	for len(v.pending) > 0 && v.pending[0].at <= to {
		v.Advance(v.pending[0].at)
		v.pending[0].apply()
		v.pending = v.pending[1:]
	}
	v.Advance(to)
}

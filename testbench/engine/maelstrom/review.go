package maelstrom

import (
	"cmp"
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"eddy/internal/faults"
	"eddy/internal/text/jepsenlog"
	"eddy/internal/text/textfile"
	"eddy/testbench"
	"eddy/testbench/cluster"
	"eddy/testbench/cluster/nemesis"
	"eddy/testbench/internal/partitions"
	"eddy/testbench/stored"
	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/history"
)

const (
	initTimeout = 10 * time.Second // how long Maelstrom waits for a reply to init
	logSkewMax  = time.Second      // how far a time in the log of a busy JVM may differ from the history's
)

// addMistakes adds the nodes' mistakes to a run, from the files of a test in Maelstrom's store. It returns the message
// counts, or nil if the journal is missing or incomplete.
func addMistakes(run *testbench.Run, o *testbench.Options, store string) *checker.Net {
	if run.Problems = innerProblems(store); run.Problems != nil {
		return nil
	}
	exit := jepsenlog.LoggedExit(store)
	r, counts, err := replay(o, store, run, exit)
	c := r.Cluster
	switch {
	case run.Interrupted:
	case exit != nil: // Maelstrom names only one node that has exited, so others would seem silent.
		run.Warnings = append(run.Warnings, otherExits(o, store, run.History, exit.Node)...)
	case err != nil:
		run.Warnings = append(run.Warnings, "The replies could not be checked: "+err.Error()+".")
	default:
		silent := c.AddSilences(false)
		run.Warnings = append(run.Warnings, c.Undecided(silent)...)
		run.Unanswered = c.Unanswered.Finding(silent)
		run.Hang.Nodes, run.Hang.First = c.Unanswered.Nodes(), c.Unanswered.FirstTimeout()
	}
	run.Problems, run.Warnings = c.Findings.Problems(false), append(run.Warnings, c.Findings.Warnings()...)
	run.Tolerated, run.Errors = c.Findings.Problems(true), c.Inspector.Errors.Rows()
	if run.Interrupted || err != nil {
		return nil
	}
	return counts.results(run.History)
}

// innerProblems returns the problems that the program has stored itself, if it is `eddy maelstrom`.
func innerProblems(store string) []checker.Problem {
	var results struct{ Problems []checker.Problem }
	text, _ := textfile.ReadFile(filepath.Join(store, stored.ResultsFile), textfile.ReportBytesMax)
	_ = json.Unmarshal(text, &results) // The real Maelstrom writes no such file.
	return results.Problems
}

// replay passes the events of a test to a review: the faults in its history, the lines that Maelstrom rejected, the
// messages, and an exit, which may be nil. After an error, only messages are missing from the review. It adds a warning
// to run if its partitions have not tested the nodes.
func replay(o *testbench.Options, store string, run *testbench.Run,
	exit *jepsenlog.Exit) (*cluster.Review, messageCounts, error) {
	type event struct {
		at    time.Duration
		apply func()
	}
	var r *cluster.Review
	var events []event
	var end time.Duration
	h, processes := run.History, make(map[int]bool)
	for _, op := range h {
		if end = op.Time; op.Process == history.Nemesis {
			events = append(events, event{op.Time, func() { r.Cluster.Silence.FaultChanged(op.F, op.Time) }})
		} else {
			processes[op.Process] = true
		}
	}
	rejections, start := jepsenlog.Rejections(store), jepsenlog.Start(store)
	if start.IsZero() {
		start, _ = jepsenlog.Span(store)
	}
	for _, e := range rejections {
		if line, err := history.ReadResults(strings.NewReader(e.Message), jepsenlog.File); err == nil {
			e.Line = string(line)
		}
		at := e.At.Sub(start)
		over := len(h) > 0 && e.AfterInvocations && at > end-logSkewMax
		if over {
			at = end + logSkewMax // All requests have timed out by then.
		}
		events = append(events, event{at, func() { r.Advance(e.At.Sub(start)); r.Rejected(e, over) }})
	}
	slices.SortStableFunc(events, func(a, b event) int { return cmp.Compare(a.at, b.at) })
	advance := func(to time.Duration) {
		for ; len(events) > 0 && events[0].at <= to; events = events[1:] {
			r.Advance(events[0].at)
			events[0].apply()
		}
		r.Advance(to)
	}
	config := cluster.Config{Names: o.Nodes(), Timeout: o.RequestTimeout(), SetupTimeout: o.ClientTimeout, InitTimeout: initTimeout,
		LateReplies: slices.Contains(o.Nemesis, nemesis.FaultPause)}
	if exit != nil && !slices.Contains(config.Names, exit.Node) { // The options of an imported run may be unknown.
		config.Names = append(config.Names, exit.Node)
	}
	r = cluster.NewReview(config, len(processes))
	r.LastStderr = func(node string) []string {
		lines, _ := jepsenlog.LastStderr(store, node) // A missing log has no lines.
		return lines
	}
	if w, err := o.Workloads.Named(o.Workload); err == nil && !run.Interrupted {
		r.Complete = func(request []byte, reply workload.Reply) workload.Completion { return complete(w, request, reply) }
	}
	var j journal
	cuts := partitions.Run{History: h, NodeOf: o.NodeOf(), TimeLimit: o.TimeLimit}
	err := j.eachSent(store, h, func(e *journalEvent) {
		if len(h) > 0 { // Without a history, the journal's times cannot be related to those of the log.
			advance(e.at)
		}
		r.Sent(&e.message)
		if partitions.CanCut(&e.message) {
			_, unread := j.unread[e.message.ID]
			cuts.Talked, cuts.Lost = true, cuts.Lost || unread
		}
	})
	partitioned := slices.ContainsFunc(h.Faults(), func(f faults.Fault) bool { return f.Kind == faults.Partition && !f.Idle })
	cuts.Lost = partitioned && (cuts.Lost || err != nil || len(j.requests) == 0)
	if !run.Interrupted && slices.Contains(o.Nemesis, nemesis.FaultPartition) {
		if untested := cuts.Untested(); untested != "" {
			run.Ineffective, run.Warnings = []string{untested}, append(run.Warnings, untested)
		}
	}
	advance(1<<63 - 1)
	if exit != nil {
		r.Advance(lastServed(h, exit.Node, o.NodeOf()))
		r.Exited(exit.Node, exit.Status, exit.Stderr)
	}
	return r, j.counts, err
}

// eachSent surveys the journal, and calls each for every message that was sent, with its time in the history.
func (j *journal) eachSent(store string, h history.History, each func(*journalEvent)) error {
	paths, err := journalFiles(store)
	if err = cmp.Or(err, eachEvent(paths, j.survey)); err != nil {
		return err
	}
	start := originOf(announcedStart(store), j.latestStart(h), jvmOrigin())
	return eachEvent(paths, func(e *journalEvent) error {
		if e.at -= start.journal; !e.received {
			each(e)
		}
		return nil
	})
}

func journalFiles(store string) ([]string, error) {
	return filepath.Glob(filepath.Join(store, "net-journal", "*.fressian"))
}

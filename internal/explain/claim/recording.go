package claim

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"eddy/internal/explain/payload"
	"eddy/internal/logformat/crash"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/exits"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// Recording is everything that is known about a run without repeating it.
type Recording struct {
	Run     *model.Run
	History history.History
	NodeOf  func(process int) string // nil if it is unknown
	Stops   []Stop
	Err     error // the first error from reading the journal; no claim passes the check after it

	traffic *traffic // computed on first use
}

// Open returns the recording of a stored run.
func Open(m *model.Run) *Recording {
	return &Recording{Run: m, History: m.History(), NodeOf: m.NodeOf(), Stops: stops(m.Problems(), m.Exits())}
}

// errEnough ends a pass over the messages.
var errEnough = errors.New("enough messages have been read")

// Messages returns the journal's events between from and until, inclusive. It stops at the point from which only a
// sample was recorded, and at an error, which it stores in r.Err. Each message is valid only until the next one.
func (r *Recording) Messages(from, until time.Duration) iter.Seq[*trace.Message] {
	return func(yield func(*trace.Message) bool) {
		err := r.Run.Files().EachMessage(func(m *trace.Message) error {
			if m.At > until || !r.Covers(m.At) {
				return errEnough
			}
			if max(m.At, 0) >= from && !yield(m) {
				return errEnough
			}
			return nil
		})
		if !errors.Is(err, errEnough) {
			r.Err = cmp.Or(r.Err, err)
		}
	}
}

// Covers reports whether the journal has every message up to a time. It must have been read that far. Without a
// journal, the messages come from the nodes' records, which must then be complete.
func (r *Recording) Covers(until time.Duration) bool {
	if r.Run.Files().Messages == "" {
		gaps, err := r.Run.Gaps()
		return err == nil && gaps == ""
	}
	return r.Run.Files().Sampled == 0 || until < r.Run.Files().Sampled
}

// Stop marks the moment from which a node's output is missing from the
// recording, either because the node exited or because the test bench ignores
// its output after a protocol violation. It lasts until the node restarts.
type Stop struct {
	Node      string
	At        time.Duration
	By        time.Duration // when the output had certainly ended
	Exited    bool
	Vague     bool   // At is only the earliest possible time
	Suspected bool   // no engine has seen the exit; it is inferred from the node's log
	Logged    string // the line of the node's own log that gives the reason for an exit, or else its last line
	Error     string // the uncaught error that the node's runtime has reported, if any
	Text      string // a description, as a sentence without the final full stop
	Brief     string // for an exit, Text without the reason
}

// Mutes reports whether the test bench ignores the output of a node after the given problem.
func Mutes(p checker.Problem) bool { return slices.Contains(muting, p.Kind) }

var muting = []string{"malformed line", "unknown address", "closed stdout", "second reply"}

// Stops returns the stops among the problems of a run, in chronological order.
func Stops(problems []checker.Problem) []Stop { return stops(problems, exits.List(problems, nil)) }

func stops(problems []checker.Problem, exited []exits.Exit) (all []Stop) {
	for _, p := range problems {
		if !Mutes(p) {
			continue
		}
		all = append(all, violationStop(p.Kind, p.Node, p.First))
		for i, at := range p.OthersFirst { // OthersFirst is empty in runs stored by earlier releases.
			all = append(all, violationStop(p.Kind, p.Others[i], at))
		}
	}
	for _, exit := range exited {
		all = append(all, StopOfExit(&exit))
	}

	slices.SortStableFunc(all, func(a, b Stop) int { return cmp.Compare(a.At, b.At) })
	return all
}

// quote quotes a line of a log. It uses backquotes for a line that has double quotes, so that JSON stays readable.
func quote(line string) string {
	if strings.Contains(line, `"`) {
		return fmt.Sprintf("%#q", line)
	}
	return fmt.Sprintf("%q", line)
}

func violationStop(kind, node string, at time.Duration) Stop {
	const text = "%s violated the protocol at %s (%s), and its output was ignored from then on"
	return Stop{Node: node, At: at, By: at, Text: fmt.Sprintf(text, node, report.Seconds(at), kind)}
}

// StopOfExit returns the stop that describes an exit.
func StopOfExit(exit *exits.Exit) Stop {
	s := Stop{Node: exit.Node, At: exit.At, By: exit.By, Exited: true, Vague: exit.Vague, Suspected: exit.Suspected}
	s.Logged = crash.Reason(exit.Stderr)
	s.Error = crash.Report(exit.Stderr)

	verb := "exited"
	reason := ""
	switch text, panicked := strings.CutPrefix(s.Error, "panic: "); {
	case panicked:
		verb = "panicked"
		reason = text
	case s.Error != "":
		verb = "crashed"
		reason = strings.TrimSuffix(s.Error, ".")
	case len(exit.Stderr) == 0:
	case s.Logged != strings.TrimSpace(exit.Stderr[len(exit.Stderr)-1]):
		reason = "the second to last line of its log was " + quote(s.Logged)
	default: // The line may have nothing to do with the exit.
		reason = "the last line of its log was " + quote(s.Logged)
	}

	when := "at"
	if exit.Vague {
		when = "some time after"
	}
	s.Brief = fmt.Sprintf("%s %s %s %s", exit.Node, verb, when, report.Seconds(exit.At))
	s.Text = s.Brief
	if reason != "" {
		s.Text += " (" + reason + ")"
	}
	return s
}

// Event returns the stop as an event.
func (s *Stop) Event() Event { return Event{Kind: Stopped, At: s.At, Src: s.Node} }

// StopOf returns the first stop of a node that is in effect at any time during
// the given period, or nil. An empty node matches all nodes.
func (r *Recording) StopOf(node string, from, until time.Duration) *Stop {
	for i := range r.Stops {
		s := &r.Stops[i]
		if matches(node, s.Node) && s.At <= until && len(r.Kills(s.Node, s.At, from)) == 0 {
			return s
		}
	}
	return nil
}

// ExitBefore returns the exit of a node that was no longer running at the given time, or nil. If the exit is
// [Stop.Vague], the node has only shown no sign of life since.
func (r *Recording) ExitBefore(node string, at time.Duration) *Stop {
	if s := r.StopOf(node, at, at); s != nil && s.Exited && s.At < at {
		return s
	}
	return nil
}

// Kills returns the kills of a node between from and until, inclusive. An empty
// node matches all nodes.
func (r *Recording) Kills(node string, from, until time.Duration) (all []Event) {
	for i := range r.History {
		op := &r.History[i]
		if op.Time < from || op.Time > until {
			continue
		}

		killed := op.Killed()
		slices.SortFunc(killed, trace.CompareNames)
		for _, name := range killed {
			if matches(node, name) {
				all = append(all, Event{Kind: Killed, At: op.Time, Src: name})
			}
		}
	}
	return all
}

// KillBetween proposes as the cause the last kill of a node between two events. Its text follows their description.
func (r *Recording) KillBetween(node string, from, until time.Duration) []Claim {
	kills := r.Kills(node, from, until)
	if len(kills) == 0 {
		return nil
	}

	kill := kills[len(kills)-1]
	text := fmt.Sprintf(" In between, %s was killed at %s.", node, report.Seconds(kill.At))
	return []Claim{{Mechanism: Kill, Fault: &kills[0], Events: []Event{kill}, Text: text}}
}

func matches(pattern, name string) bool { return pattern == "" || pattern == name }

// Read describes a successful read from a node, and whether its result included
// the value in question.
type Read struct {
	Began, Ended time.Duration
	Has          bool
	Final        bool
}

// Reads returns the successful reads from a node, in order of completion. has
// reports whether the completion at a given history index includes the value in
// question.
func (r *Recording) Reads(node string, has func(index int) bool) (all []Read) {
	pairs, err := r.History.Pair()
	if err != nil || r.NodeOf == nil {
		return nil
	}

	for i := range r.History {
		op := &r.History[i]
		if op.Type != history.OK || op.F != "read" || op.Process < 0 || r.NodeOf(op.Process) != node {
			continue
		}
		if begin, paired := pairs.Of(i); paired {
			all = append(all, Read{Began: r.History[begin].Time, Ended: op.Time, Has: has(i), Final: op.Final})
		}
	}
	return all
}

// SetReads is like [Recording.Reads], and checks whether each read includes the
// given element of a set.
func (r *Recording) SetReads(node, value string) []Read {
	return r.Reads(node, func(i int) bool { return payload.Lists(r.History[i].Whole(), []byte(value)) })
}

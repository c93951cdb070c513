package actorevents

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"time"

	"eddy/actor"
	"eddy/internal/base/lazy"
	"eddy/internal/base/panicsite"
	"eddy/internal/base/prose"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/workloadkit/faults"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// diskErrorDelayMax is how long after the end of a disk fault an actor may still receive the error of a write.
const diskErrorDelayMax = time.Second

// Panics returns a problem for each of the first few source positions at which actors panicked, starting with the
// earliest. It omits the panics of a node whose disk the run with the history h had broken: like an exit, a panic is a
// correct response to that.
//
// Every restart follows a panic on the same node, although not always one of the same actor. So a restart takes the
// place of the panic on a node of which no panic is known.
func (l *Log) Panics(h history.History) (all []checker.Problem) {
	hasPanicked := make(map[string]bool) // by node
	for _, t := range l.tallies {
		hasPanicked[t.node] = hasPanicked[t.node] || t.kind == actor.RecordPanic
	}
	tallies := slices.DeleteFunc(slices.Clone(l.tallies), func(t *tally) bool {
		showsPanic := t.kind == actor.RecordPanic || (t.kind == actor.RecordRestart && !hasPanicked[t.node])
		return !showsPanic
	})
	if len(tallies) == 0 {
		return nil
	}

	diskFaults := h.Faults().Where(func(f *faults.Fault) bool { return f.Kind == nemesis.FaultDisk })
	for _, t := range tallies {
		isOwnFault := func(when span) bool {
			causesErrors := func(f faults.Fault) bool { return f.Touches(t.node) && f.State(t.node) != nemesis.DiskSlow }
			return !slices.ContainsFunc(diskFaults.During(when.from-diskErrorDelayMax, when.to), causesErrors)
		}
		if i := slices.IndexFunc(t.times, isOwnFault); i >= 0 {
			all = append(all, t.problem(t.times[i].from))
		}
	}

	slices.SortStableFunc(all, func(a, b checker.Problem) int { return cmp.Compare(a.First, b.First) })
	seen := make(map[string]bool)
	return slices.DeleteFunc(all, func(p checker.Problem) bool {
		isOmitted := seen[p.About] || len(seen) >= positionsShown
		seen[p.About] = true
		return isOmitted
	})
}

// problem describes a panic of the tally's actor.
func (t *tally) problem(at time.Duration) checker.Problem {
	where := ""
	if t.position != "" {
		where = " at " + t.position
	}

	text := fmt.Sprintf("actor %s on %s panicked%s (%s).",
		prose.ShortName(t.path), t.node, where, report.ClipRunes(t.text, textRunesMax))
	if t.kind == actor.RecordRestart {
		text = fmt.Sprintf("actor %s on %s restarted after a panic that is missing from the node's log.",
			prose.ShortName(t.path), t.node)
	}
	return checker.Problem{Node: t.node, Kind: checker.Panic, Text: report.OneLine(text), First: at, About: t.position}
}

// panicText matches the runtime's description of a panic. It has the position if the line has no stack.
var panicText = lazy.Regexp(`(?s)^actor (.*?) panicked(?: at ([^\n]+?:\d+))?: (.*)`)

// panicMark is part of every line that reports a panic. Looking for it is much faster than parsing the line.
var panicMark = []byte(" panicked")

// parsePanic returns the panic that text describes, or nil. line is the line of a log that contains the text.
func parsePanic(text string, line []byte) *actor.PanicError {
	match := panicText().FindStringSubmatch(text)
	if match == nil {
		return nil
	}
	return &actor.PanicError{Path: match[1], Place: cmp.Or(panicsite.InLogLine(line), match[2]), Value: match[3]}
}

// printedPanic matches the line that a system without an observer prints for a panic. Unlike the text of the error,
// which a program may print too, it has the position. The line ends with the colon if the value is empty or begins
// with a line feed.
var printedPanic = lazy.Regexp(`^(.*?)actor (.*?) panicked at (.+?:\d+):(?: |$)(.*)`)

// panicInText takes a line of plain text from a node's log, and returns the panic that it shows, or nil.
//
// If other text precedes the runtime's words, the program has either omitted a line feed or quoted them. Such a panic
// is therefore returned only for the later line in which the runtime says that the actor restarts or stops.
func (l *Log) panicInText(node string, line []byte) *actor.PanicError {
	if earlier := l.unconfirmed[node]; earlier != nil {
		_, rest, _ := bytes.Cut(line, []byte("actor "+earlier.Path+" "))
		if bytes.HasPrefix(rest, []byte("restarts (")) || bytes.HasPrefix(rest, []byte("stops: ")) {
			delete(l.unconfirmed, node)
			return earlier
		}
	}
	if !bytes.Contains(line, panicMark) {
		return nil
	}

	match := printedPanic().FindSubmatch(line)
	if match == nil {
		return nil
	}
	panicked := &actor.PanicError{Path: string(match[2]), Place: string(match[3]), Value: string(match[4])}
	if len(match[1]) == 0 {
		return panicked
	}

	if l.unconfirmed == nil {
		l.unconfirmed = make(map[string]*actor.PanicError)
	}
	l.unconfirmed[node] = panicked
	return nil
}

// panicInRecord returns the panic that a line of a trace records, or nil. A program that uses actors without a node may
// report its panics only in this form.
func panicInRecord(line []byte) *actor.PanicError {
	isRecord := bytes.HasPrefix(line, []byte(`{"time":`)) || bytes.Contains(line, []byte(`"record":true`))
	if !isRecord || fieldText(line, "event") != string(actor.RecordPanic) || fieldText(line, "actor") == "" {
		return nil
	}
	return parsePanic(fieldText(line, "text"), line)
}

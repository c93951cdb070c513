// Package actorevents collects what the runtime knows for certain about the actors of a run: their panics, their
// restarts, the messages that their full mailboxes rejected, input that waited for them, and its other warnings. A
// report states these facts before anything that it infers.
//
// The simulator passes the events to a [Log] as they happen. For real processes, [Read] finds them in the nodes'
// logs, together with blocked handlers and the reports of the race detector. The package may import package trace and
// its dependencies.
package actorevents

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"eddy/actor"
	"eddy/internal/base/panicsite"
	"eddy/internal/base/prose"
	"eddy/workload/report"
)

// Log counts the events of a run for each actor. Its zero value is empty.
type Log struct {
	tallies []*tally // in the order of their first events
	index   map[key]*tally

	watchdog watchdog
	// unconfirmed holds, for each node, the latest panic that followed other text in its line; see [Log.panicInText].
	unconfirmed map[string]*actor.PanicError
}

type key struct {
	kind       actor.RecordKind
	node, path string
	position   string // source position of a panic
}

// tally counts the events of one kind at one actor.
type tally struct {
	key
	text    string        // value of the first panic, or the first result of [escalation] for a restart
	first   time.Duration // time of the first event; valid if timed is set
	timed   bool
	count   int
	mailbox int  // the part of count that the actor's latest mailbox rejected
	inexact bool // count is only a lower bound

	times []span // when the first panics or restarts happened, up to timesMax
}

// span is the time within which an event has happened.
type span struct{ from, to time.Duration }

// anyTime is the span of an event whose time is unknown.
var anyTime = span{0, math.MaxInt64}

func (t *tally) addTime(when span) {
	if len(t.times) < timesMax {
		t.times = append(t.times, when)
	}
}

// These constants limit the memory of a log and the length of its lines.
const (
	talliesMax     = 1 << 16
	timesMax       = 1000
	positionsShown = 5
	actorsShown    = 6
	textRunesMax   = 160
)

func (l *Log) tally(k key) *tally {
	t := l.index[k]
	if t != nil {
		return t
	}

	if l.index == nil {
		l.index = make(map[key]*tally)
	}
	t = &tally{key: k}
	if len(l.tallies) < talliesMax {
		l.index[k] = t
		l.tallies = append(l.tallies, t)
	}
	return t
}

func (l *Log) tallyAt(k key, when span) *tally {
	t := l.tally(k)
	if !t.timed && when != anyTime {
		t.first = when.from
		t.timed = true
	}
	return t
}

// Add adds a life cycle event of an actor. It ignores the kinds of events that are normal.
func (l *Log) Add(node string, at time.Duration, r *actor.Record) { l.add(node, span{at, at}, r) }

func (l *Log) add(node string, when span, r *actor.Record) {
	k := key{kind: r.Kind, node: node, path: r.Path}
	switch r.Kind {
	case actor.RecordPanic:
		if panicked, ok := errors.AsType[*actor.PanicError](r.Err); ok {
			k.position = panicsite.Short(panicked.Place)
			t := l.tallyAt(k, when)
			t.text = cmp.Or(t.text, fmt.Sprint(panicked.Value))
			t.count++
			t.addTime(when)
		}
	case actor.RecordRestart:
		t := l.tallyAt(k, when)
		t.count++
		t.addTime(when)
		if t.text == "" && r.Err != nil {
			t.text = escalation(r.Path, r.Err.Error())
		}
	case actor.RecordRejected:
		// A mailbox reports its 1st, 2nd, 4th rejection and so on, so only its counter has the exact number.
		t := l.tallyAt(k, when)
		if r.Count == 1 {
			t.mailbox = 0 // The actor has been spawned again.
		}
		t.count += max(0, r.Count-t.mailbox)
		t.mailbox = max(t.mailbox, r.Count)
		t.inexact = true
	}
}

// AddStats adds the counters of an actor that exists at the end of the run.
func (l *Log) AddStats(node string, s actor.Stats) {
	if s.Rejected == 0 {
		return
	}

	t := l.tally(key{kind: actor.RecordRejected, node: node, path: s.Path})
	earlier := t.count - t.mailbox // rejected by the mailboxes of actors that have terminated
	t.count = earlier + s.Rejected
	t.mailbox = s.Rejected
	t.inexact = earlier > 0
}

// addTotal adds a count from the metrics. It is a lower bound, because the nodes are killed within their last interval.
func (l *Log) addTotal(k key, total int64) {
	t := l.tally(k)
	if int(total) > t.count {
		t.count = int(total)
		t.inexact = true
	}
}

// Lines returns a sentence for each source position at which actors panicked, one for the restarts, and one for the
// rejected messages. It returns nil if none of these happened.
func (l *Log) Lines() (lines []string) {
	talliesOf := func(kind actor.RecordKind, position string) []*tally {
		isOther := func(t *tally) bool { return t.kind != kind || t.position != position }
		return slices.DeleteFunc(slices.Clone(l.tallies), isOther)
	}

	var positions []string
	for _, t := range l.tallies {
		if t.kind != actor.RecordPanic || slices.Contains(positions, t.position) {
			continue
		}
		positions = append(positions, t.position)
		if len(positions) > positionsShown {
			lines = append(lines, "Actors also panicked at other places; see the nodes' logs.")
			break
		}

		where := ""
		if t.position != "" {
			where = " at " + t.position
		}
		all := talliesOf(t.kind, t.position)
		lines = append(lines, fmt.Sprintf("%s%s (%s): %s.",
			total(all, "panic", "panics"), where, report.ClipRunes(t.text, textRunesMax), byActor(all)))
	}

	if all := talliesOf(actor.RecordRestart, ""); len(all) > 0 {
		lines = append(lines, fmt.Sprintf("%s, in which an actor loses its state: %s.%s",
			total(all, "restart", "restarts"), byActor(all), firstEscalation(all)))
	}
	if all := talliesOf(actor.RecordRejected, ""); len(all) > 0 {
		slices.SortStableFunc(all, func(a, b *tally) int { return cmp.Compare(b.count, a.count) })
		lines = append(lines, fmt.Sprintf("Full mailboxes rejected or dropped %s: %s.",
			total(all, "message", "messages"), byActor(all)))
	}

	for i, line := range lines {
		lines[i] = report.OneLine(line)
	}
	return lines
}

// firstEscalation returns sentences about the first of the actors that restarted because of a child, or "".
func firstEscalation(restarts []*tally) string {
	i := slices.IndexFunc(restarts, func(t *tally) bool { return t.text != "" })
	if i < 0 {
		return ""
	}

	t := restarts[i]
	return fmt.Sprintf(" On %s, %s restarted %s. The child's options actor.Restarts and actor.EndsAlone change that.",
		t.node, prose.ShortName(t.path), t.text)
}

// total returns the sum of the counts, with a noun.
func total(all []*tally, one, many string) string {
	sum := 0
	prefix := ""
	for _, t := range all {
		sum += t.count
		if t.inexact {
			prefix = "at least "
		}
	}
	return prefix + report.Plural(sum, one, many)
}

// byActor lists the first few actors with their counts. Actors with a similar path on many nodes would hide a single
// other one, such as their supervisor, so the first actor of each kind has priority.
func byActor(all []*tally) string {
	var firsts, others []*tally
	seen := make(map[string]bool)
	for _, t := range all {
		kind := strings.TrimRight(t.path, "0123456789")
		if seen[kind] {
			others = append(others, t)
		} else {
			seen[kind] = true
			firsts = append(firsts, t)
		}
	}

	var parts []string
	for _, t := range slices.Concat(firsts, others)[:min(len(all), actorsShown)] {
		part := fmt.Sprintf("%s in %s on %s", report.Grouped(t.count), prose.ShortName(t.path), t.node)
		switch {
		case t.timed && t.count == 1 && !t.inexact:
			part += " at " + report.Seconds(t.first)
		case t.timed:
			part += " from " + report.Seconds(t.first)
		}
		parts = append(parts, part)
	}

	if len(all) > actorsShown {
		parts = append(parts, "and the rest in "+report.Plural(len(all)-actorsShown, "other actor", "other actors"))
	}
	return strings.Join(parts, ", ")
}

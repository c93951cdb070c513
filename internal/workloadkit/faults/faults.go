// Package faults reads the faults of a run from the nemesis's entries in its history. It is the one place that knows
// the format of those entries, which is the same on every engine and in Maelstrom's own histories. Reports, listings,
// exports and charts all show the [List] that [Read] returns.
//
// A fault begins and ends when the operation that changes it completes. A killed node is therefore down until it has
// replied to init again. If that takes long, the start of its process is a further event.
//
// The package imports no other part of Eddy. [eddy/workload/history.History.Faults] connects it to histories.
package faults

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/internal/base/prose"
)

// Forever is the end of a fault that never ended.
const Forever = time.Duration(math.MaxInt64)

// These are the kinds of fault that need special treatment. The others have the name that --nemesis gives them.
const (
	Partition  = "partition"
	Kill       = "kill"
	Pause      = "pause"
	Retire     = "retire"
	Loss       = "loss"
	Duplicate  = "duplicate"
	skew       = "skew"
	disk       = "disk"
	membership = "membership"
)

// Fault is one fault, from its beginning to its end. Nodes that return at different times have separate faults.
type Fault struct {
	Kind        string
	From, Until time.Duration // Until is [Forever] if the fault never ended, and equals From if it has no duration
	// Nodes lists the affected nodes in natural order, and for a partition those that are cut off. It is empty if the
	// fault is idle or affects all messages.
	Nodes []string
	Idle  bool   // the fault affected nothing, such as a partition that cuts no link
	Text  string // describes the fault in one line; it may contain any text from the history
	End   string // describes the end, such as "healed"; empty if there is no event for it

	states  map[string]string // for a fault of nodes, what it did to each
	started time.Duration     // if End is ready, when the restart began
	links   *links            // for a partition
}

// Ended returns the time at which the fault was undone. For a kill, that is when the process started again, which may
// be long before the node is ready at Until.
func (f *Fault) Ended() time.Duration {
	if f.End == ready {
		return f.started
	}
	return f.Until
}

// Cuts reports whether the fault is a partition that drops the messages from src to dest.
func (f *Fault) Cuts(src, dest string) bool { return f.links != nil && f.links.cuts(src, dest) }

// Hinders reports whether the fault can delay or lose a message from src to dest, or its handling.
func (f *Fault) Hinders(src, dest string) bool {
	if f.links != nil {
		return f.Cuts(src, dest)
	}
	return f.Until > f.From && f.Kind != skew && f.Kind != Duplicate && (f.Touches(src) || f.Touches(dest))
}

// State returns what a fault of nodes has done to one of them, such as "full" for its disk.
func (f *Fault) State(node string) string { return f.states[node] }

// Touches reports whether the fault affects a node or any of its links.
func (f *Fault) Touches(node string) bool {
	if f.links != nil {
		return f.links.touches(node)
	}
	return !f.Idle && (len(f.Nodes) == 0 || slices.Contains(f.Nodes, node))
}

// String describes the fault with its times, as in "2.345 s n0 killed; 4.567 s restarted".
func (f *Fault) String() string {
	text := seconds(f.From) + " " + f.Text
	if f.End == ready {
		text += "; " + seconds(f.started) + " " + endings[Kill]
	}
	if f.End != "" {
		text += "; " + seconds(f.Until) + " " + f.End
	}
	return text
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.3f s", d.Seconds()) }

// MarshalJSON encodes the fault. The key until_ns is missing if it never ended.
func (f Fault) MarshalJSON() ([]byte, error) {
	var until *time.Duration
	if f.Until != Forever {
		until = &f.Until
	}
	return json.Marshal(struct {
		Kind  string         `json:"kind"`
		From  time.Duration  `json:"from_ns"`
		Until *time.Duration `json:"until_ns,omitempty"`
		Nodes []string       `json:"nodes,omitempty"`
		Idle  bool           `json:"idle,omitempty"`
		Text  string         `json:"text"`
	}{f.Kind, f.From, until, f.Nodes, f.Idle, f.Text})
}

// List holds faults in the order in which they began.
type List []Fault

// Where returns the faults for which keep is true.
func (l List) Where(keep func(f *Fault) bool) (some List) {
	for i := range l {
		if keep(&l[i]) {
			some = append(some, l[i])
		}
	}
	return some
}

// During returns the faults that overlap an interval, including its ends.
func (l List) During(from, until time.Duration) List {
	return l.Where(func(f *Fault) bool { return f.From <= until && from <= f.Until })
}

// Period is a time during which at least one fault was active.
type Period struct{ From, Until time.Duration }

// Periods merges the faults that overlap. It omits those that are idle or have no duration.
func (l List) Periods() (all []Period) {
	for _, f := range l {
		switch last := len(all) - 1; {
		case f.Idle || f.Until == f.From:
		case last >= 0 && f.From <= all[last].Until:
			all[last].Until = max(all[last].Until, f.Until)
		default:
			all = append(all, Period{f.From, f.Until})
		}
	}
	return all
}

// LinesInReport is the number of lines that a report or a summary gives to faults.
const LinesInReport = 8

// Lines describes the faults in at most limit lines. If there are more faults, the last line counts the rest by kind.
func (l List) Lines(limit int) (lines []string) {
	if len(l) <= limit {
		limit = len(l) + 1
	}

	rest := make(map[string]int)
	for i := range l {
		if i < limit-1 {
			lines = append(lines, l[i].String())
		} else {
			rest[l[i].Kind]++
		}
	}
	if len(rest) == 0 {
		return lines
	}

	var kinds []string
	for _, kind := range slices.Sorted(maps.Keys(rest)) {
		kinds = append(kinds, fmt.Sprintf("%s %d", kind, rest[kind]))
	}
	return append(lines, fmt.Sprintf("and %d more (%s): eddy trace --type fault lists all",
		len(l)-len(lines), clip(strings.Join(kinds, ", "))))
}

// Brief describes the faults in a part of one line. It names the first two, and counts the others.
func (l List) Brief() string {
	var all []string
	for i := range l {
		all = append(all, l[i].String())
	}

	all = slices.Compact(all)
	if len(all) > 2 {
		all = append(all[:2], fmt.Sprintf("%d more", len(all)-2))
	}
	return strings.Join(all, ", and ")
}

// Event is the beginning or the end of a fault, or the beginning of a slow restart.
type Event struct {
	At    time.Duration
	Ends  bool
	Text  string // such as "n0 killed", "n0 restarted" or "healed"
	Fault *Fault
}

// Events returns the beginnings and ends of the faults in order.
func (l List) Events() (events []Event) {
	for i := range l {
		f := &l[i]
		events = append(events, Event{At: f.From, Text: f.Text, Fault: f})
		if f.End == ready {
			events = append(events, Event{At: f.started, Text: Names(f.Nodes) + " " + endings[Kill], Fault: f})
		}

		if f.End != "" {
			events = append(events, Event{At: f.Until, Ends: true, Text: f.describeEnd(), Fault: f})
		}
	}

	slices.SortStableFunc(events, func(a, b Event) int { return cmp.Compare(a.At, b.At) })
	return events
}

// describeEnd returns the text of the event that ends the fault.
func (f *Fault) describeEnd() string {
	switch {
	case f.states != nil:
		return Names(f.Nodes) + " " + f.End
	case f.links != nil:
		return f.End + ": the partition from " + seconds(f.From) + " has ended"
	}
	return f.Kind + " " + f.End
}

// These constants keep a description on one line.
const (
	namesMax     = 12 // names and ranges of names
	textBytesMax = 80
)

// Names lists nodes that are in natural order, as in "n0, n3..n7". It only counts those that do not fit on a line.
func Names(nodes []string) string {
	var parts []string
	for i := 0; i < len(nodes); i++ {
		if len(parts) == namesMax {
			return fmt.Sprintf("%s and %d more", strings.Join(parts, ", "), len(nodes)-i)
		}

		last := i
		for last+1 < len(nodes) && follows(nodes[last], nodes[last+1]) {
			last++
		}

		parts = append(parts, clip(nodes[i]))
		if last >= i+2 {
			parts[len(parts)-1] += ".." + nodes[last]
			i = last
		}
	}
	return strings.Join(parts, ", ")
}

// follows reports whether b is the name of the node after a, such as n8 after n7.
func follows(a, b string) bool {
	number, err := strconv.Atoi(strings.TrimPrefix(a, "n"))
	return err == nil && b == "n"+strconv.Itoa(number+1)
}

// sortedNames returns the keys of a map in natural order, in which n2 precedes n10.
func sortedNames[V any](nodes map[string]V) []string {
	return slices.SortedFunc(maps.Keys(nodes), compareNames)
}

// compareNames compares the names of two nodes in natural order.
func compareNames(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) }

func clip(text string) string { return prose.Truncate(text, textBytesMax) }

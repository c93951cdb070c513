// Package position finds where a line of a log stands among the messages of its node, without a clock.
//
// Maelstrom's libraries log each message that they receive or send, and the network's journal has the same messages
// with their times. A line was therefore written after the last message that the log has repeated, and before the next
// one that the node sent. The next one that it received is no bound, because a message may wait in the node's input.
//
// The repetitions are matched to the journal by their fingerprints, and not just counted. A program may log only some
// messages or log one twice, and a node that is killed never reads those that were waiting.
package position

import (
	"cmp"
	"slices"
	"time"

	"eddy/trace/internal/plaintext"
)

// Crossing is a message that has entered or left a node.
type Crossing struct {
	At   time.Duration
	Rank int // its number among the node's messages of that instant, from 1
}

func compare(a, b Crossing) int { return cmp.Or(cmp.Compare(a.At, b.At), a.Rank-b.Rank) }

// Messages holds the messages of one node. The zero value is empty.
type Messages struct {
	lists [2]list // by direction
	last  Crossing
}

// list holds the messages of one direction, in the order of the journal. It takes 20 bytes for each.
type list struct {
	sums   []uint64
	times  []time.Duration
	ranks  []int32
	sorted []int32 // the indexes, ordered by their sums; nil until a search needs them
}

// Add appends the next message of the journal.
func (m *Messages) Add(r plaintext.Repeat, at time.Duration) {
	if at != m.last.At {
		m.last = Crossing{At: at}
	}
	m.last.Rank++

	l := &m.lists[r.Direction]
	l.sums = append(l.sums, r.Fingerprint.Sum)
	l.times = append(l.times, at)
	l.ranks = append(l.ranks, int32(m.last.Rank))
}

func (l *list) crossing(i int) Crossing { return Crossing{At: l.times[i], Rank: int(l.ranks[i])} }

// around returns the indexes of the nearest messages with a sum: the last one before an index, and the first one from
// there on. Each is -1 if there is none.
func (l *list) around(index int, sum uint64) (behind, ahead int) {
	if l.sorted == nil {
		l.sorted = make([]int32, len(l.sums))
		for i := range l.sorted {
			l.sorted[i] = int32(i)
		}
		slices.SortFunc(l.sorted, func(a, b int32) int { return cmp.Or(cmp.Compare(l.sums[a], l.sums[b]), int(a-b)) })
	}

	at, _ := slices.BinarySearchFunc(l.sorted, index, func(i int32, index int) int {
		return cmp.Or(cmp.Compare(l.sums[i], sum), int(i)-index)
	})
	matching := func(at int) int {
		if at < 0 || at == len(l.sorted) || l.sums[l.sorted[at]] != sum {
			return -1
		}
		return int(l.sorted[at])
	}
	return matching(at - 1), matching(at)
}

// Tracker follows one log through the messages of its node. The zero value is at the start of the log.
type Tracker struct {
	pending []plaintext.Repeat // repetitions that have not been matched yet
	next    [2]int             // by direction, the index of the message after the last one that has matched
	skipped [2]bool            // by direction, whether the log has left out a message
	beyond  bool               // the log continues after the end of the journal
}

// Add takes the next repetition in the log. It is matched only when a position is needed, which many logs never do.
func (t *Tracker) Add(r plaintext.Repeat) { t.pending = append(t.pending, r) }

// Bounds holds the messages between which a line was written.
type Bounds struct {
	After    Crossing // for a line before all messages, the time of the first one with the rank 0
	Before   Crossing // the next message that the node sent
	HasUpper bool     // Before is valid
}

// Bounds returns the position of a line that follows the repetitions so far, and reports whether it is known.
func (t *Tracker) Bounds(m *Messages) (b Bounds, known bool) {
	for _, r := range t.pending {
		t.match(r, &m.lists[r.Direction])
	}
	t.pending = t.pending[:0]

	received := &m.lists[plaintext.Received]
	sent := &m.lists[plaintext.Sent]
	if t.beyond || len(received.sums) == 0 {
		return b, false
	}

	b.After = Crossing{At: received.times[0]}
	for direction, next := range t.next {
		if next == 0 {
			continue
		}
		if c := m.lists[direction].crossing(next - 1); compare(c, b.After) > 0 {
			b.After = c
		}
	}

	if next := t.next[plaintext.Sent]; next < len(sent.sums) && !t.skipped[plaintext.Sent] {
		b.Before = sent.crossing(next)
		b.HasUpper = compare(b.Before, b.After) > 0
	}
	return b, true
}

// reorderedMax is the number of messages by which concurrent handlers may log one late.
const reorderedMax = 256

// match advances to the message that a repetition stands for. A repetition without a counterpart leaves the position
// unchanged, which is still a lower bound.
func (t *Tracker) match(r plaintext.Repeat, l *list) {
	next := t.next[r.Direction]
	if next < len(l.sums) && l.sums[next] == r.Fingerprint.Sum {
		t.next[r.Direction]++
		return
	}

	behind, ahead := l.around(next, r.Fingerprint.Sum)
	switch {
	case behind >= 0 && next-behind <= reorderedMax: // The message is logged late, or a second time.
	case ahead >= 0 && r.Fingerprint.HasID:
		t.next[r.Direction] = ahead + 1
		t.skipped[r.Direction] = true
	case next == len(l.sums):
		t.beyond = true
	}
}

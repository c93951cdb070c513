package trace

import (
	"bytes"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/logformat/logline"
	"eddy/internal/logformat/logtimes"
	"eddy/trace/internal/plaintext"
	"eddy/trace/internal/position"
)

// timeAssigner gives the lines of one log their times, and their ranks among the node's messages. It has four sources,
// any of which may be missing: the time in the line, the time that the test bench has noted, the messages that the log
// repeats, and the stamped lines. Only the simulator's notes are exact. With processes, the test bench reads the log
// and the output from separate pipes, so the last two sources correct its times.
type timeAssigner struct {
	path    string
	node    string
	times   *logtimes.Reader
	traced  bool          // the node has recorded its messages itself
	journal *crossings    // nil if the repeated messages are not used
	from    logline.Level // they are not used for the lines below this level

	stamps  stamps // nil until they are needed
	tracker position.Tracker
	stated  statedTime // the last time that a plain line has stated
	seen    [2]bool    // by direction, whether the log has repeated a message so far
	repeats *[2]bool   // by direction, whether the start of the log repeats messages; nil until it is needed
}

// statedTime is the time with which a plain line begins, on the clock of the run's records.
type statedTime struct {
	at    time.Duration
	known bool
}

// timeStatedIn returns the time of a line in a run that began at the given time, which is 0 if it is unknown.
func timeStatedIn(text []byte, began int64) statedTime {
	t, found := plaintext.TimeOf(text)
	if !found || began == 0 {
		return statedTime{}
	}

	// Nodes start before the run does. A time far from the run is not that of the line, or comes from another clock.
	const earliest, latest = -10 * time.Minute, 365 * 24 * time.Hour
	at := t.Sub(time.Unix(0, began))
	return statedTime{at: at, known: earliest <= at && at <= latest}
}

// fits reports whether the time is known, and agrees with the messages around a line as well as clocks can.
func (s statedTime) fits(b position.Bounds) bool {
	isLate := b.HasUpper && s.at > b.Before.At+shiftMax
	isEarly := b.After.Rank > 0 && s.at < b.After.At-shiftMax
	return s.known && !isLate && !isEarly
}

// shiftMax limits how far a line with a time is moved. A larger difference is no inaccuracy of a clock: a logger has
// buffered the line, or the log does not repeat every message.
const shiftMax = time.Second

// add takes a message that the log repeats.
func (p *timeAssigner) add(r plaintext.Repeat) {
	p.seen[r.Direction] = true
	if p.journal != nil {
		p.tracker.Add(r)
	}
}

// written returns what the test bench has noted about a line, on the clock of the run's records.
func (p *timeAssigner) written(e *Record) (when logtimes.Written, known bool) {
	when, known = p.times.Time(e.Log.Number)
	if p.traced && when.Ahead > 0 {
		when = logtimes.Written{At: when.At + when.Ahead, Rank: 1}
	}
	return when, known
}

// assignPlain sets the time and the rank of a line of plain text, in a run that began at the given time.
func (p *timeAssigner) assignPlain(e *Record, began int64) {
	written, known := p.written(e)
	e.At = written.At
	e.Log.Rank = written.Rank

	var stated statedTime
	if !known {
		stated = timeStatedIn(e.Log.Text, began)
		e.At = 0
		e.Log.Timing = logline.Untimed
	}
	if stated.known {
		e.At = stated.at
		e.Log.Timing = logline.Recorded
		p.stated = stated
	}
	if written.Rank > 0 || !e.Log.IsListed() {
		return
	}

	bounds, found := p.bounds(e)
	switch {
	case !found:
		p.moveBetweenStamps(e)
	case known:
		e.At = max(e.At, bounds.After.At)
		moveBetween(e, bounds)
	case stated.fits(bounds):
		moveBetween(e, bounds)
	case p.repeatsDirection(plaintext.Received): // Otherwise the line could seem to precede the request that caused it.
		e.At = bounds.After.At
		if p.stated.fits(bounds) { // The line does not precede an earlier one.
			e.At = max(e.At, p.stated.at)
		}
		e.Log.Timing = logline.Inferred
		moveBetween(e, bounds)
	}
}

// assignTimed sets the time and the rank of a line that states a time of its own. A stamp, and the log of a traced
// node, use the clock of the node's records, so such a line stays where it is.
func (p *timeAssigner) assignTimed(e *Record, isStamped bool) {
	stated := e.At
	written, known := p.written(e)
	isOfRuntime := p.traced && bytes.Contains(e.Raw, []byte(`,"event":`))
	isExact := isStamped || len(e.Cause) > 0 || isOfRuntime

	switch {
	case known && written.At == e.At:
		e.Log.Rank = written.Rank
	case isExact:
	case known && written.Rank > 0: // The node's own clock may be skewed.
		e.At = written.At
		e.Log.Rank = written.Rank
	case known && written.At > e.At:
		e.At += min(written.At-e.At, truncation(e.Time))
	}

	if !isExact && e.Log.Rank == 0 && e.Log.IsListed() {
		if bounds, found := p.bounds(e); found {
			moveBetween(e, bounds)
		} else {
			p.moveBetweenStamps(e)
		}
	}
	e.Time += int64(e.At - stated)
}

// truncation returns the unit to which a logger seems to have truncated a time, or 0.
func truncation(ns int64) time.Duration {
	for _, unit := range [...]time.Duration{time.Second, time.Millisecond} {
		if ns%int64(unit) == 0 {
			return unit
		}
	}
	return 0
}

// moveBetween moves a line between the messages that bound it, and sets its rank.
func moveBetween(e *Record, b position.Bounds) {
	switch {
	case e.At <= b.After.At && b.After.At-e.At <= shiftMax:
		e.At = b.After.At
		e.Log.Rank = b.After.Rank + 1
	case b.HasUpper && e.At >= b.Before.At && e.At-b.Before.At <= shiftMax:
		e.At = b.Before.At
		e.Log.Rank = b.Before.Rank
		if b.After.At == b.Before.At {
			e.Log.Rank = b.After.Rank + 1
		}
	default:
		e.Log.Rank = 1
	}
}

// moveBetweenStamps keeps a line between the stamped lines around it. A line without a time gets one only within a
// handler, because otherwise any number of messages may lie between the two.
func (p *timeAssigner) moveBetweenStamps(e *Record) {
	if p.journal == nil || !p.traced || e.Log.Level < p.from {
		return
	}
	if p.stamps == nil {
		p.stamps = p.journal.run.stampsOf(p.path)
	}

	before, after := p.stamps.around(e.Log.Number)
	switch {
	case e.Log.Timing == logline.Untimed:
		if before != nil && after != nil && before.handler != 0 && before.handler == after.handler {
			e.At = before.at
			e.Log.Timing = logline.Inferred
		}
	case before != nil && e.At < before.at && before.at-e.At <= shiftMax:
		e.At = before.at
	case after != nil && e.At > after.at && e.At-after.at <= shiftMax:
		e.At = after.at
	}
}

// bounds returns the messages between which the current line was written.
func (p *timeAssigner) bounds(e *Record) (b position.Bounds, found bool) {
	if p.journal == nil || e.Log.Level < p.from {
		return b, false
	}
	if !p.seen[plaintext.Sent] && !p.repeatsDirection(plaintext.Received) {
		return b, false
	}

	b, found = p.tracker.Bounds(p.journal.of(p.node))
	b.HasUpper = b.HasUpper && p.repeatsDirection(plaintext.Sent)
	return b, found
}

// repeatsDirection reports whether the log repeats the messages of a direction. It looks ahead, because a program may
// log a line before its first message.
func (p *timeAssigner) repeatsDirection(d plaintext.Direction) bool {
	if p.seen[d] {
		return true
	}
	if p.repeats == nil {
		p.repeats = p.journal.run.repeatedDirections(p.path)
	}
	return p.repeats[d]
}

// repeatLinesMax is the number of lines at the start of a log in which a message of each direction must be repeated.
const repeatLinesMax = 1000

// repeatedDirections returns, for each direction, whether the start of a log repeats such a message.
func (r *Run) repeatedDirections(path string) *[2]bool {
	reader := (&Run{}).newLogReader(path, newParser(), nil)
	repeats := &reader.assigner.seen
	_ = r.eachLogLine(path, func(line, following []byte, _ bool) error { // The caller reports an unreadable log.
		reader.read(line, following)
		if *repeats == [2]bool{true, true} || reader.number == repeatLinesMax {
			return errStop
		}
		return nil
	})
	return repeats
}

// crossings holds the messages of all nodes. It reads the network's journal when they are first needed.
type crossings struct {
	run    *Run
	byNode map[string]*position.Messages
}

// newCrossings returns nil if the run has no journal.
func (r *Run) newCrossings() *crossings {
	if r.Messages == "" {
		return nil
	}
	return &crossings{run: r}
}

func (c *crossings) of(node string) *position.Messages {
	if c.byNode == nil {
		c.read()
	}
	if c.byNode[node] == nil {
		c.byNode[node] = new(position.Messages)
	}
	return c.byNode[node]
}

// read ignores an error, which leaves the later lines without a position. The analyses of the messages report it.
func (c *crossings) read() {
	c.byNode = make(map[string]*position.Messages)
	inFlight := make(map[int64]plaintext.Fingerprint)
	var delivered []int64 // A copy of these messages may still arrive.

	_ = c.run.EachMessage(func(m *Message) error {
		switch m.Kind {
		case MessageSent:
			fingerprint := plaintext.FingerprintOf(m.Src, m.Dest, m.Body)
			if wire.IsNode(m.Dest) {
				inFlight[m.ID] = fingerprint
			}
			if wire.IsNode(m.Src) {
				c.of(m.Src).Add(plaintext.Repeat{Direction: plaintext.Sent, Fingerprint: fingerprint}, m.At)
			}

		case MessageReceived:
			fingerprint, known := inFlight[m.ID]
			if !known {
				return nil
			}
			c.of(m.Dest).Add(plaintext.Repeat{Direction: plaintext.Received, Fingerprint: fingerprint}, m.At)

			delivered = append(delivered, m.ID)
			if len(delivered) > deliveredMax {
				delete(inFlight, delivered[0])
				delivered = delivered[1:]
			}

		case MessageLost:
			delete(inFlight, m.ID)
		}
		return nil
	})
}

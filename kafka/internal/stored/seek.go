package stored

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"

	"go.uber.org/zap"

	"eddy/kafka/internal/mailbox"
	"eddy/kafka/internal/msglog"
	"eddy/kafka/internal/protocol"
)

// A node that is far behind the end of a log in lin-kv, for example after a restart, finds the last complete chunk by
// an exponential search. The chunks that it skips form a gap in its cache, and it reads them only for polls that need
// them.

// seekAfterChunks is the number of complete chunks that a node reads in order before it searches for the end. A write
// whose outcome is unknown can only be in the first of them.
const seekAfterChunks = 8

// endSearch is the state of a search for the last complete chunk.
type endSearch struct {
	complete int64  // the highest chunk that is known to be complete or dropped
	text     string // its text, if the search has read it
	open     int64  // the lowest chunk that was incomplete or missing; 0 if none was found yet
	step     int64  // the distance of the next read from complete, while open is 0
}

// seek reads the next chunk of a search, or continues the log from its result.
func (l *storedLog) seek(c *mailbox.Context, s endSearch) {
	if s.open == s.complete+1 {
		l.skipTo(c, s.complete, s.text)
		return
	}

	chunk := s.complete + s.step
	if s.open != 0 {
		chunk = (s.complete + s.open) / 2
	}
	l.readText(c, topicChunks, chunkKey(l.key, chunk), func(c *mailbox.Context, m storeReply) {
		lines, err := parseChunk(chunk, m.text)
		switch {
		case m.err != nil:
			l.passed = 0
			l.retry(c)
		case err != nil:
			l.reportInvalid(c, err)
		case m.text == tombstone || isComplete(lines):
			l.seek(c, endSearch{complete: chunk, text: m.text, open: s.open, step: 2 * s.step})
		default:
			l.seek(c, endSearch{complete: s.complete, text: s.text, open: chunk})
		}
	})
}

// isComplete reports whether the lines of a chunk include messages and the end line.
func isComplete(lines []chunkLine) bool { return len(lines) > 1 && lines[len(lines)-1].End != 0 }

// skipTo continues the log from a complete or dropped chunk. If the node needs the sequence numbers of the skipped
// messages, and the chunk's writer has not stored them, it continues to read the chunks in order.
func (l *storedLog) skipTo(c *mailbox.Context, chunk int64, text string) {
	k := l.chain
	if chunk > k.chunk && text != tombstone {
		lines, _ := parseChunk(chunk, text) // The search has checked it.
		var seen []seenSeqs
		if err := json.Unmarshal(lines[len(lines)-1].Seen, &seen); err != nil && k.needsSeen {
			return
		}
		k.markAllSeen(seen)

		to := chunkEnd{chunk, lines[0].At}
		k.gaps = append(k.gaps, gap{chunkEnd{k.chunk, k.next}, to})
		k.ends = append(k.ends, to)
		k.chunk = to.chunk
		k.next = to.next
		l.moveGapPolls()
	}

	l.passed = 0
	if text != "" {
		l.handleChunk(c, text)
	}
}

// gap is a range of complete chunks that are not in the cache.
type gap struct{ from, to chunkEnd }

// gapAt returns the index of the gap in which a poll from the given offset begins, or -1.
func (c *chain) gapAt(offset int64) int {
	offset = max(offset, c.log.Start())
	return slices.IndexFunc(c.gaps, func(g gap) bool { return g.from.next <= offset && offset < g.to.next })
}

// cachedUpTo returns the offset up to which a poll from the given offset may read the cache without skipping an entry.
func (c *chain) cachedUpTo(offset int64) int64 {
	for _, g := range c.gaps {
		if max(offset, c.log.Start()) < g.to.next {
			return g.from.next - 1
		}
	}
	return math.MaxInt64
}

// closeGaps removes a range of chunks from the gaps.
func (c *chain) closeGaps(closed gap) {
	var left []gap
	for _, g := range c.gaps {
		if g.to.chunk <= closed.from.chunk || closed.to.chunk <= g.from.chunk {
			left = append(left, g)
			continue
		}
		if g.from.chunk < closed.from.chunk {
			left = append(left, gap{g.from, closed.from})
		}
		if closed.to.chunk < g.to.chunk {
			left = append(left, gap{closed.to, g.to})
		}
	}
	c.gaps = left
}

// fillGap adds a skipped chunk to the cache, and calls found for each of its entries.
func (c *chain) fillGap(chunk int64, text string, found func(offset int64)) error {
	lines, err := parseChunk(chunk, text)
	if err != nil {
		return err
	}
	if !isComplete(lines) {
		return fmt.Errorf("chunk %d is incomplete, but later chunks exist: another program writes to lin-kv", chunk)
	}

	next := lines[0].At
	for _, line := range lines {
		for _, value := range line.Values {
			c.log.Put(msglog.MemoryEntry(next, value))
			found(next)
			next++
		}
	}
	c.closeGaps(gap{chunkEnd{chunk, lines[0].At}, chunkEnd{chunk + 1, next}})
	return nil
}

// dropBefore removes the entries and gaps that precede the start of the log, given the text of its start record.
// dropped is a chunk that has been replaced by a tombstone.
func (c *chain) dropBefore(text string, dropped int64) error {
	s, err := parseStart(text)
	if err != nil {
		return err
	}
	if s.Chunk <= dropped {
		return droppedTooEarly(dropped, s)
	}

	c.log.Drop(s.Offset, 0)
	c.closeGaps(gap{to: chunkEnd{s.Chunk, s.Offset}})
	return nil
}

// moveGapPolls moves the polls that begin in a gap to gapPolls.
func (l *storedLog) moveGapPolls() {
	l.polls = slices.DeleteFunc(l.polls, func(p pendingPoll) bool {
		inGap := l.chain.gapAt(p.from) >= 0
		if inGap {
			l.gapPolls = append(l.gapPolls, p)
		}
		return inGap
	})
}

// advanceGaps replies to the polls whose chunks have been read, and reads a chunk for the oldest of the others. That is
// the first chunk of its gap if the poll begins there, and otherwise the middle one, which halves the gap.
// [storedLog.advance] calls it again after each reply from lin-kv, until no poll is left.
func (l *storedLog) advanceGaps(c *mailbox.Context) {
	l.gapPolls = slices.DeleteFunc(l.gapPolls, func(p pendingPoll) bool {
		cached := l.chain.gapAt(p.from) < 0
		if cached {
			p.serve(l.chain)
		}
		return cached
	})
	if len(l.gapPolls) == 0 || l.inFlight[topicGaps] != nil {
		return
	}

	from := max(l.gapPolls[0].from, l.chain.log.Start())
	g := l.chain.gaps[l.chain.gapAt(from)]
	chunk := g.from.chunk
	if from > g.from.next {
		chunk = (g.from.chunk + g.to.chunk) / 2
	}

	l.readForGap(c, chunkKey(l.key, chunk), func(text string) error {
		if text != tombstone {
			return l.chain.fillGap(chunk, text, func(offset int64) { protocol.TraceEntry(c, l.key, offset) })
		}
		l.readForGap(c, startKey(l.key), func(text string) error { return l.chain.dropBefore(text, chunk) })
		return nil
	})
}

// readForGap passes a value from lin-kv to use. If either fails, the waiting polls get no entries.
func (l *storedLog) readForGap(c *mailbox.Context, key string, use func(text string) error) {
	l.readText(c, topicGaps, key, func(c *mailbox.Context, m storeReply) {
		if m.err == nil {
			err := use(m.text)
			if err == nil {
				return
			}
			l.node.Log().Error("invalid log data in lin-kv", zap.String("key", l.key), zap.Error(err))
		}

		for _, p := range l.gapPolls {
			p.reply(nil)
		}
		l.gapPolls = nil
		l.pause(c, topicGaps)
	})
}

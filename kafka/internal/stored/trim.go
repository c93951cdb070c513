package stored

import (
	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/kafka/internal/mailbox"
)

// With retention, the node that completes a chunk writes the log's new start to lin-kv, and then drops the earlier
// chunks. Other nodes notice a dropped chunk when they read it, and continue from the start.

// advanceTrim starts the next request to drop chunks, if one is needed.
func (l *storedLog) advanceTrim(c *mailbox.Context) {
	switch {
	case l.inFlight[topicTrim] != nil:
	case l.chain.start.Cleared < l.chain.start.Chunk && l.chain.start.writtenHere:
		l.dropChunk(c, l.chain.start.Cleared)
	case l.trimDue && !l.committedStale:
		l.advanceStart(c)
	}
}

// dropChunk replaces a chunk by a tombstone.
func (l *storedLog) dropChunk(c *mailbox.Context, chunk int64) {
	done := l.whenWritten(topicTrim, func(c *mailbox.Context, m storeReply) {
		if m.err != nil {
			l.pause(c, topicTrim)
			return
		}
		l.chain.start.Cleared = max(l.chain.start.Cleared, chunk+1)
	})
	node.Write(c, l.node.LinKV(), chunkKey(l.key, chunk), tombstone, l.options(c, topicTrim), done)
}

// advanceStart trims the cached log, and writes a new start record if that makes a chunk unnecessary.
func (l *storedLog) advanceStart(c *mailbox.Context) {
	next, later := l.chain.trim(l.config.Retention)
	if !later {
		l.trimDue = false
		return
	}

	done := l.whenWritten(topicTrim, func(c *mailbox.Context, m storeReply) {
		if m.err != nil {
			l.readStart(c) // another node may have written the start record, or the reply was lost
			return
		}
		l.trimDue = false
		if next.Chunk > l.chain.start.Chunk {
			l.chain.start = next
			l.chain.start.writtenHere = true
		}
	})
	old := l.chain.start.text
	node.CompareAndSet(c, l.node.LinKV(), startKey(l.key), old, next.text, old == "", l.options(c, topicTrim), done)
}

// readStart reads where the log starts, so that the trim can be retried from there.
func (l *storedLog) readStart(c *mailbox.Context) {
	l.readText(c, topicTrim, startKey(l.key), func(c *mailbox.Context, m storeReply) {
		if m.err != nil {
			l.pause(c, topicTrim)
			return
		}

		s, err := parseStart(m.text)
		if err != nil {
			l.node.Log().Error("cannot trim log", zap.String("key", l.key), zap.Error(err))
			l.trimDue = false
			return
		}
		l.chain.setStart(s)
	})
}

// skipDropped continues from the start of the log, because the current chunk has been dropped.
func (l *storedLog) skipDropped(c *mailbox.Context) {
	l.upToDate = false
	l.readText(c, topicChunks, startKey(l.key), func(c *mailbox.Context, m storeReply) {
		if m.err != nil {
			l.retry(c)
			return
		}

		s, err := parseStart(m.text)
		if err == nil {
			err = l.chain.skipToStart(s)
		}
		if err != nil {
			l.reportInvalid(c, err)
		}
	})
}

// failDropped fails the writes whose chunks were dropped or skipped, because their offsets are unknown.
func (l *storedLog) failDropped() {
	for i := 0; i < len(l.writes); {
		if !l.chain.has(l.writes[i].By, l.writes[i].Seq) {
			i++
			continue
		}
		l.replies[i](0, actor.ErrTimeout)
		l.removeWrite(i)
	}
}

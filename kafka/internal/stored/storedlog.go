package stored

import (
	"errors"
	"math"
	"slices"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/nodekit/limits"
	"eddy/kafka/internal/exchange"
	"eddy/kafka/internal/mailbox"
	"eddy/kafka/internal/msglog"
	"eddy/kafka/internal/protocol"
)

// pendingPoll is a poll that is waiting for the entries at or above an offset.
type pendingPoll struct {
	from  int64
	limit msglog.Budget
	reply func(page []byte)
}

// offsetReply is a callback that receives an offset or an error.
type offsetReply func(offset int64, err error)

// replyHandler handles a reply from lin-kv.
type replyHandler func(*mailbox.Context, storeReply)

// pendingCommit is a commit that is waiting for lin-kv.
type pendingCommit struct {
	offset int64
	reply  offsetReply
}

// storedLog is the log of one key in lin-kv. For each [topic] it has at most one request in flight, and work that
// arrives in the meantime is combined into the next one. After a failure it reads before it writes again, because a
// failed compare-and-set may have taken effect.
type storedLog struct {
	config      Config `eddy:"-"`
	node        *node.Node
	incarnation string // name of this node's incarnation
	key         string
	chain       *chain
	inFlight    [numTopics]replyHandler // by topic, the handler of the request in flight, or nil
	attempts    [numTopics]attempt      // by topic, the timing of that request
	timing      *timing                 `eddy:"-"`

	upToDate    bool             // the cached chunk matched lin-kv at the last request
	loaded      bool             // lin-kv has been read at least once
	refreshedAt time.Duration    // when the cache last matched lin-kv
	polls       []pendingPoll    // polls that are waiting for lin-kv
	writes      []exchange.Write // messages that are waiting to be appended
	replies     []offsetReply    // replies[i] is the callback for writes[i]

	commits  []pendingCommit // commits that are waiting for lin-kv
	lists    []offsetReply   // requests that are waiting for the next read of the committed offset
	justRead bool            // the last request for the committed offset was a read, so commits have the next turn

	passed   int           // number of consecutive complete chunks that were read, and that no poll needed
	gapPolls []pendingPoll // polls that are waiting for chunks that were skipped

	trimDue bool // this node has completed a chunk, so older ones may be dropped
	// committedStale reports that the cached committed offset predates the last completed chunk. It is set only if
	// retention is enabled.
	committedStale bool
}

// maxOwnOffsets limits the size of [chain.ownOffsets].
const maxOwnOffsets = 4096

// append appends a message, unless the log already has it.
func (l *storedLog) append(c *mailbox.Context, w exchange.Write, reply offsetReply) {
	appended := l.chain.has(w.By, w.Seq)
	offset, known := l.chain.ownOffsets[w.Seq]
	switch {
	case appended && known && w.By == l.incarnation:
		delete(l.chain.ownOffsets, w.Seq)
		reply(offset, nil)
	case appended:
		reply(0, actor.ErrTimeout) // the message was appended, but its offset is no longer known
	case len(l.writes) >= limits.KafkaPendingWrites.Get():
		reply(0, node.Errorf(maelstrom.TemporarilyUnavailable,
			"key %q: %d messages are already waiting for lin-kv", l.key, len(l.writes)))
	default:
		l.writes = append(l.writes, w)
		l.replies = append(l.replies, reply)
	}

	l.advance(c)
}

// fetch serves a poll from the cache if the cache is fresh enough, and otherwise after reading from lin-kv.
func (l *storedLog) fetch(c *mailbox.Context, r pendingPoll) {
	l.polls = append(l.polls, r)
	l.moveGapPolls()
	if l.loaded && l.upToDate && c.Elapsed()-l.refreshedAt < l.config.Refresh {
		l.replyToPolls()
	}
	l.advance(c)
}

// commit raises the committed offset in lin-kv to at least offset.
func (l *storedLog) commit(c *mailbox.Context, offset int64, reply offsetReply) {
	l.commits = append(l.commits, pendingCommit{offset, reply})
	l.advance(c)
}

// list requests the committed offset, which is -1 if there is none.
func (l *storedLog) list(c *mailbox.Context, reply offsetReply) {
	l.lists = append(l.lists, reply)
	l.advance(c)
}

// advance starts the next requests to lin-kv.
func (l *storedLog) advance(c *mailbox.Context) {
	l.advanceLog(c)
	l.advanceGaps(c)
	l.advanceCommitted(c)
	l.advanceTrim(c)
}

// topic identifies the part of a log that a request to lin-kv accesses.
type topic uint8

const (
	topicChunks    topic = iota // the log's chunks
	topicCommitted              // the committed offset
	topicTrim                   // where the log starts, and chunks to drop
	topicGaps                   // chunks that were skipped
	numTopics
)

// storeReply is lin-kv's reply to a request.
type storeReply struct {
	key    string // the log's key
	topic  topic
	text   string // the chunk or start record that was read
	offset int64  // the committed offset that was read; -1 for none
	err    error
}

// timerStoreRetry ends the pause after a failure.
type timerStoreRetry struct {
	key   string
	topic topic
}

func (storeReply) MessageType() string      { return "kafka.storeReply" }
func (timerStoreRetry) MessageType() string { return "kafka.timerStoreRetry" }

func (storeReply) ForBroker()      {}
func (timerStoreRetry) ForBroker() {}

// handleReply passes a reply from lin-kv to its registered handler, and starts the next requests.
func (l *storedLog) handleReply(c *mailbox.Context, m storeReply) {
	fn := l.inFlight[m.topic]
	l.inFlight[m.topic] = nil

	if c.Traced() && m.topic != topicTrim && node.HasCode(m.err, maelstrom.PreconditionFailed) {
		subject := "on the " + topicNames[m.topic] + " of key " + l.key
		c.Trace(actor.RecordRetry, actor.Fact{About: "conflict", Value: subject})
	}

	fn(c, m)
	l.advance(c)
}

// options returns the options for a request that is about to be sent.
func (l *storedLog) options(c *mailbox.Context, t topic) node.KVOptions {
	l.attempts[t] = l.timing.begin(c.Elapsed())
	return l.attempts[t].options()
}

// readText reads a string from lin-kv and passes it to fn. The string is empty if the key does not exist.
func (l *storedLog) readText(c *mailbox.Context, t topic, key string, fn replyHandler) {
	l.inFlight[t] = fn
	node.Read(c, l.node.LinKV(), key, l.options(c, t), func(a actor.Answer[string]) mailbox.Message {
		return storeReply{key: l.key, topic: t, text: a.Value, err: ignoreNotFound(a.Err)}
	})
}

// ignoreNotFound returns nil if err reports a missing key, and err otherwise.
func ignoreNotFound(err error) error {
	if node.HasCode(err, maelstrom.KeyDoesNotExist) {
		return nil
	}
	return err
}

// whenWritten registers fn to handle the reply to a write or compare-and-set. It returns a function that wraps the
// reply in a message.
func (l *storedLog) whenWritten(t topic, fn replyHandler) func(error) mailbox.Message {
	l.inFlight[t] = fn
	return func(err error) mailbox.Message { return storeReply{key: l.key, topic: t, err: err} }
}

// pause delays the next request after a failure.
func (l *storedLog) pause(c *mailbox.Context, t topic) {
	l.inFlight[t] = func(*mailbox.Context, storeReply) {}
	c.After(l.timing.pause(), timerStoreRetry{l.key, t})
}

// advanceLog starts the next request for the chunks, if one is needed.
func (l *storedLog) advanceLog(c *mailbox.Context) {
	switch {
	case l.inFlight[topicChunks] != nil:
	case len(l.polls) > 0, len(l.writes) > 0 && !l.upToDate:
		l.readChunk(c)
	case len(l.writes) > 0:
		l.writeChunk(c)
	}
}

// readChunk reads the current chunk.
func (l *storedLog) readChunk(c *mailbox.Context) {
	l.readText(c, topicChunks, chunkKey(l.key, l.chain.chunk), func(c *mailbox.Context, m storeReply) {
		switch {
		case errors.Is(m.err, actor.ErrFull): // lin-kv has not been asked, so the polls keep waiting.
			l.pause(c, topicChunks)
		case m.err != nil:
			l.retry(c)
		default:
			l.handleChunk(c, m.text)
		}
	})
}

// writeChunk appends as many of the waiting messages as fit to the current chunk.
func (l *storedLog) writeChunk(c *mailbox.Context) {
	key := chunkKey(l.key, l.chain.chunk)
	text, _ := l.chain.textWithWrites(l.writes, l.config.ChunkBytes)

	done := l.whenWritten(topicChunks, func(c *mailbox.Context, m storeReply) {
		l.upToDate = m.err == nil
		if !l.upToDate {
			return
		}
		chunk := l.chain.chunk
		l.handleChunk(c, text)
		if l.chain.chunk > chunk && l.config.Retention > 0 {
			l.trimDue = true
		}
	})

	options := l.options(c, topicChunks)
	if l.config.BlindAppend {
		node.Write(c, l.node.LinKV(), key, text, options, done)
		return
	}
	node.CompareAndSet(c, l.node.LinKV(), key, l.chain.text, text, l.chain.text == "", options, done)
}

// retry rereads the chunk after a pause. Waiting polls are served from the cache, because a poll may return stale data.
func (l *storedLog) retry(c *mailbox.Context) {
	l.upToDate = false
	l.replyToPolls()
	l.pause(c, topicChunks)
}

// reportInvalid logs that the data in lin-kv is invalid, and rereads the chunk after a pause.
func (l *storedLog) reportInvalid(c *mailbox.Context, err error) {
	l.node.Log().Error("invalid log data in lin-kv", zap.String("key", l.key), zap.Error(err))
	l.retry(c)
}

// handleChunk handles the text of a chunk that has been read or written.
func (l *storedLog) handleChunk(c *mailbox.Context, text string) {
	if text == tombstone {
		l.skipDropped(c)
		return
	}

	ended, err := l.chain.update(text, func(by string, seq, offset int64) {
		protocol.TraceEntry(c, l.key, offset)
		l.completeWrite(by, seq, offset)
	})
	if err != nil {
		l.reportInvalid(c, err)
		return
	}

	l.upToDate = !ended // the next chunk has not been read yet
	if ended && l.config.Retention > 0 {
		l.committedStale = true
	}
	if l.upToDate {
		l.passed = 0
		l.failDropped()
		l.loaded = true
		l.refreshedAt = c.Elapsed()
		l.replyToPolls()
		return
	}

	l.passed++
	l.polls = slices.DeleteFunc(l.polls, func(f pendingPoll) bool {
		enough := f.from < l.chain.next // many chunks may follow, so a partial reply is better than waiting
		if enough {
			f.serve(l.chain)
			if len(l.writes) == 0 {
				l.passed = 0
			}
		}
		return enough
	})

	if l.passed == seekAfterChunks {
		l.seek(c, endSearch{complete: l.chain.chunk - 1, step: 1})
	}
}

// completeWrite is called when a message appears in the log. It replies to the pending write of that message, if there
// is one.
func (l *storedLog) completeWrite(by string, seq, offset int64) {
	for i, w := range l.writes {
		if w.By == by && w.Seq == seq {
			l.replies[i](offset, nil)
			l.removeWrite(i)
			return
		}
	}

	if by == l.incarnation {
		l.chain.ownOffsets[seq] = offset
		delete(l.chain.ownOffsets, seq-maxOwnOffsets)
	}
}

// removeWrite removes the pending write with index i, together with its callback.
func (l *storedLog) removeWrite(i int) {
	l.writes = slices.Delete(l.writes, i, i+1)
	l.replies = slices.Delete(l.replies, i, i+1)
}

// serve replies to the poll with the cached entries.
func (p pendingPoll) serve(k *chain) {
	p.reply(msglog.EncodePage(k.log.Read(p.from, k.cachedUpTo(p.from), p.limit)))
}

func (l *storedLog) replyToPolls() {
	for _, f := range l.polls {
		f.serve(l.chain)
	}
	l.polls = nil
}

// advanceCommitted replies to the commits that are complete, and starts the next request for the committed offset, if
// one is needed.
func (l *storedLog) advanceCommitted(c *mailbox.Context) {
	target := int64(math.MinInt64)
	l.commits = slices.DeleteFunc(l.commits, func(m pendingCommit) bool {
		if m.offset <= l.chain.committed {
			m.reply(l.chain.committed, nil)
			return true
		}
		target = max(target, m.offset)
		return false
	})

	wantsRead := len(l.lists) > 0 || (l.committedStale && l.inFlight[topicChunks] == nil)
	switch {
	case l.inFlight[topicCommitted] != nil:
	case wantsRead && (len(l.commits) == 0 || !l.justRead):
		l.readCommitted(c)
	case len(l.commits) > 0:
		l.justRead = false
		node.CompareAndSet(c, l.node.LinKV(), committedKey(l.key), l.chain.committed, target, l.chain.committed < 0,
			l.options(c, topicCommitted),
			l.whenWritten(topicCommitted, func(c *mailbox.Context, m storeReply) {
				if m.err != nil {
					l.readCommitted(c)
					return
				}
				l.raiseCommitted(c, target)
			}))
	}
}

func (l *storedLog) raiseCommitted(c *mailbox.Context, offset int64) {
	if offset > l.chain.committed {
		l.chain.committed = offset
		protocol.TraceCommitted(c, l.key, offset)
	}
}

func (l *storedLog) readCommitted(c *mailbox.Context) {
	lists := l.lists // Later requests must see commits that this read may miss.
	l.lists = nil
	l.inFlight[topicCommitted] = func(c *mailbox.Context, m storeReply) { l.handleCommitted(c, m, lists) }

	options := l.options(c, topicCommitted)
	node.Read(c, l.node.LinKV(), committedKey(l.key), options, func(a actor.Answer[int64]) mailbox.Message {
		if a.Err != nil {
			a.Value = -1
		}
		return storeReply{key: l.key, topic: topicCommitted, offset: a.Value, err: ignoreNotFound(a.Err)}
	})
}

func (l *storedLog) handleCommitted(c *mailbox.Context, m storeReply, lists []offsetReply) {
	l.raiseCommitted(c, m.offset)
	for _, reply := range lists {
		reply(l.chain.committed, m.err)
	}

	l.justRead = true
	if m.err != nil {
		l.pause(c, topicCommitted)
		return
	}

	l.committedStale = false
	if l.config.Retention > 0 {
		l.chain.trim(l.config.Retention)
	}
}

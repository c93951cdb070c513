package kafka

import (
	"math"
	"slices"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor"
	"eddy/actor/node"
)

// reader is a poll that waits for the entries from an offset on.
type reader struct {
	from  int64
	limit budget
	reply func(page []byte)
}

type offsetReply func(offset int64, err error)

type onReply func(*actor.Context[message], storeReply)

type commitOffset struct {
	offset int64
	reply  offsetReply
}

// storedLog is the log of one key in lin-kv. For each [topic] it has at most one request in flight, and work that
// arrives in the meantime is combined into the next one. After a failure it reads before it writes again, because a
// failed compare-and-set may have taken effect.
type storedLog struct {
	config      Config `eddy:"-"`
	node        *node.Node
	incarnation string
	key         string
	chain       *chain
	inFlight    [topics]onReply // handles the reply to the request in flight; nil for none

	current bool // the cached chunk is what lin-kv had at the last request
	read    bool // lin-kv has been read at least once
	readAt  time.Duration
	readers []reader
	writes  []write
	replies []offsetReply // one for each write

	commits []commitOffset
	lists   []offsetReply

	trimDue bool // this node has completed a chunk, so older ones may be dropped
	stale   bool // with retention, a chunk has been completed since the committed offset was read
}

// storeOptions apply to every request to lin-kv. All attempts of a compare-and-set are the same message, so a later
// attempt may find the value that the first one set.
var storeOptions = node.KVOptions{Within: 1500 * time.Millisecond, Retry: node.Retry{First: 500 * time.Millisecond}}

const (
	// writesMax is the number of messages that may wait for lin-kv. Further ones are rejected.
	writesMax = 10_000
	// pauseAfterFailure prevents a failing lin-kv from being flooded.
	pauseAfterFailure = 100 * time.Millisecond
	// ownOffsetsMax bounds [chain.ownOffsets].
	ownOffsetsMax = 4096
)

// append appends a message, unless the log already has it.
func (l *storedLog) append(c *actor.Context[message], w write, reply offsetReply) {
	switch offset, known := l.chain.ownOffsets[w.seq]; {
	case l.chain.has(w.by, w.seq) && known && w.by == l.incarnation:
		delete(l.chain.ownOffsets, w.seq)
		reply(offset, nil)
	case l.chain.has(w.by, w.seq):
		reply(0, actor.ErrTimeout) // it has been appended, but its offset is no longer known
	case len(l.writes) >= writesMax:
		reply(0, node.Errorf(maelstrom.TemporarilyUnavailable, "key %q: %d messages are already waiting for lin-kv", l.key,
			len(l.writes)))
	default:
		l.writes, l.replies = append(l.writes, w), append(l.replies, reply)
	}
	l.advance(c)
}

func (l *storedLog) fetch(c *actor.Context[message], r reader) {
	l.readers = append(l.readers, r)
	if l.read && l.current && c.Elapsed()-l.readAt < l.config.Refresh {
		l.replyToReaders()
	}
	l.advance(c)
}

func (l *storedLog) commit(c *actor.Context[message], offset int64, reply offsetReply) {
	l.commits = append(l.commits, commitOffset{offset, reply})
	l.advance(c)
}

// list requests the committed offset, which is -1 if there is none.
func (l *storedLog) list(c *actor.Context[message], reply offsetReply) {
	l.lists = append(l.lists, reply)
	l.advance(c)
}

// advance starts the next requests to lin-kv.
func (l *storedLog) advance(c *actor.Context[message]) {
	l.advanceLog(c)
	l.advanceCommitted(c)
	l.advanceTrim(c)
}

// topic is what a request to lin-kv is about.
type topic uint8

const (
	topicChunks    topic = iota // the log's chunks
	topicCommitted              // the committed offset
	topicTrim                   // where the log starts, and chunks to drop
	topics
)

// storeReply is lin-kv's reply to a request.
type storeReply struct {
	key    string // the log's key
	about  topic
	text   string // the chunk or start that was read
	offset int64  // the committed offset that was read; -1 for none
	err    error
}

// timerStoreRetry ends the pause after a failure.
type timerStoreRetry struct {
	key   string
	about topic
}

func (storeReply) isMessage()      {}
func (timerStoreRetry) isMessage() {}

func (l *storedLog) conclude(c *actor.Context[message], m storeReply) {
	then := l.inFlight[m.about]
	l.inFlight[m.about] = nil
	then(c, m)
	l.advance(c)
}

// readText reads a string from lin-kv. It is empty if the key does not exist.
func (l *storedLog) readText(c *actor.Context[message], about topic, key string, then onReply) {
	l.inFlight[about] = then
	node.Read(c, l.node.LinKV(), key, storeOptions, func(a actor.Answer[string]) message {
		return storeReply{key: l.key, about: about, text: a.Value, err: unlessMissing(a.Err)}
	})
}

func unlessMissing(err error) error {
	if node.HasCode(err, maelstrom.KeyDoesNotExist) {
		return nil
	}
	return err
}

// whenWritten registers then for the reply to a write or a compare-and-set, and returns the function that wraps that
// reply in a message.
func (l *storedLog) whenWritten(about topic, then onReply) func(error) message {
	l.inFlight[about] = then
	return func(err error) message { return storeReply{key: l.key, about: about, err: err} }
}

// pause delays the next request after a failure.
func (l *storedLog) pause(c *actor.Context[message], about topic) {
	l.inFlight[about] = func(*actor.Context[message], storeReply) {}
	c.After(pauseAfterFailure, timerStoreRetry{l.key, about})
}

// advanceLog starts the next request for the chunks, if one is needed.
func (l *storedLog) advanceLog(c *actor.Context[message]) {
	key := chunkKey(l.key, l.chain.chunk)
	switch {
	case l.inFlight[topicChunks] != nil:
	case len(l.readers) > 0, len(l.writes) > 0 && !l.current:
		l.readText(c, topicChunks, key, func(c *actor.Context[message], m storeReply) {
			if m.err != nil {
				l.retry(c)
				return
			}
			l.learnChunk(c, m.text)
		})
	case len(l.writes) > 0:
		text, _ := l.chain.extended(l.writes, l.config.ChunkBytes)
		done := l.whenWritten(topicChunks, func(c *actor.Context[message], m storeReply) {
			if l.current = m.err == nil; l.current {
				chunk := l.chain.chunk
				l.learnChunk(c, text)
				l.trimDue = l.trimDue || l.chain.chunk > chunk && l.config.Retention > 0
			}
		})
		if l.config.Bug == BlindAppend {
			node.Write(c, l.node.LinKV(), key, text, storeOptions, done)
			return
		}
		node.CompareAndSet(c, l.node.LinKV(), key, l.chain.text, text, l.chain.text == "", storeOptions, done)
	}
}

// retry reads again after a pause. Polls get the cached entries, because they may be stale.
func (l *storedLog) retry(c *actor.Context[message]) {
	l.current = false
	l.replyToReaders()
	l.pause(c, topicChunks)
}

// fail logs that the data in lin-kv is invalid, and reads again after a pause.
func (l *storedLog) fail(c *actor.Context[message], err error) {
	l.node.Log().Error("key " + l.key + ": " + err.Error())
	l.retry(c)
}

// learnChunk handles the text of a chunk that has been read or written.
func (l *storedLog) learnChunk(c *actor.Context[message], text string) {
	if text == goneText {
		l.skipDropped(c)
		return
	}
	ended, err := l.chain.learn(text, l.found)
	if err != nil {
		l.fail(c, err)
		return
	}
	l.current = !ended // only lin-kv knows what the next chunk holds
	l.stale = l.stale || ended && l.config.Retention > 0
	if l.current {
		l.failDropped()
		l.read, l.readAt = true, c.Elapsed()
		l.replyToReaders()
		return
	}
	l.readers = slices.DeleteFunc(l.readers, func(f reader) bool {
		enough := f.from < l.chain.next // many chunks may follow, so a partial reply is better than waiting
		if enough {
			f.serve(l.chain)
		}
		return enough
	})
}

// found replies to the request, if any, that waits for a message which has appeared in the log.
func (l *storedLog) found(by string, seq, offset int64) {
	for i, w := range l.writes {
		if w.by == by && w.seq == seq {
			l.replies[i](offset, nil)
			l.writes, l.replies = slices.Delete(l.writes, i, i+1), slices.Delete(l.replies, i, i+1)
			return
		}
	}
	if by == l.incarnation {
		l.chain.ownOffsets[seq] = offset
		delete(l.chain.ownOffsets, seq-ownOffsetsMax)
	}
}

func (f reader) serve(k *chain) {
	f.reply(encodePage(k.log.read(f.from, math.MaxInt64, f.limit)))
}

func (l *storedLog) replyToReaders() {
	for _, f := range l.readers {
		f.serve(l.chain)
	}
	l.readers = nil
}

// advanceCommitted replies to the commits that are complete, and starts the next request for the committed offset, if
// one is needed.
func (l *storedLog) advanceCommitted(c *actor.Context[message]) {
	target := int64(math.MinInt64)
	l.commits = slices.DeleteFunc(l.commits, func(m commitOffset) bool {
		if m.offset <= l.chain.committed {
			m.reply(l.chain.committed, nil)
			return true
		}
		target = max(target, m.offset)
		return false
	})
	switch {
	case l.inFlight[topicCommitted] != nil:
	case len(l.lists) > 0, l.stale && l.inFlight[topicChunks] == nil:
		l.readCommitted(c)
	case len(l.commits) > 0:
		node.CompareAndSet(c, l.node.LinKV(), committedKey(l.key), l.chain.committed, target, l.chain.committed < 0,
			storeOptions,
			l.whenWritten(topicCommitted, func(c *actor.Context[message], m storeReply) {
				if m.err != nil {
					l.readCommitted(c)
					return
				}
				l.chain.committed = max(l.chain.committed, target)
			}))
	}
}

func (l *storedLog) readCommitted(c *actor.Context[message]) {
	l.inFlight[topicCommitted] = l.learnCommitted
	node.Read(c, l.node.LinKV(), committedKey(l.key), storeOptions, func(a actor.Answer[int64]) message {
		if a.Err != nil {
			a.Value = -1
		}
		return storeReply{key: l.key, about: topicCommitted, offset: a.Value, err: unlessMissing(a.Err)}
	})
}

func (l *storedLog) learnCommitted(c *actor.Context[message], m storeReply) {
	l.chain.committed = max(l.chain.committed, m.offset)
	for _, reply := range l.lists {
		reply(l.chain.committed, m.err)
	}
	l.lists = nil
	if m.err != nil {
		l.pause(c, topicCommitted)
		return
	}
	l.stale = false
	if l.config.Retention > 0 {
		l.chain.trim(l.config.Retention)
	}
}

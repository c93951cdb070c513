package kafka

import (
	"math"
	"slices"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor"
	"eddy/actor/node"
)

// reader waits for the entries from an offset on, as a poll shows them.
type reader struct {
	from   int64
	within budget
	reply  func(page []byte)
}

type offsetReply func(offset int64, err error)

type onReply func(*actor.Context[message], storeReply)

type commitOffset struct {
	offset int64
	reply  offsetReply
}

// storedLog is the log of one key in lin-kv. It has at most one request for the log in progress, one for
// the committed offset, and one to drop chunks (trim.go). What comes meanwhile goes together in the next. After a
// failure, even of a compare and set that may have taken place, it reads before it writes.
type storedLog struct {
	config      Config
	node        *node.Node
	incarnation string
	key         string
	chain       *chain
	then        [concerns]onReply // handles the reply to the request in progress; nil for none

	current bool // the text is what lin-kv had when last asked
	read    bool // lin-kv was asked at least once
	readAt  time.Duration
	readers []reader
	writes  []write
	replies []offsetReply // to the writes

	commits []commitOffset
	lists   []offsetReply

	trimDue bool // this node has ended a chunk, so there may be some to drop
	stale   bool // with retention: a chunk has ended since the committed offset was read
}

// storeOptions are those of every request to lin-kv. All tries of a compare and set are the same message, so a later
// try may find what the first one set.
var storeOptions = node.KVOptions{Within: 1500 * time.Millisecond, Retry: node.Retry{First: 500 * time.Millisecond}}

const (
	// writesMax is how many messages wait for lin-kv before more are refused.
	writesMax = 10_000
	// pauseAfterFailure keeps a service that refuses from being flooded.
	pauseAfterFailure = 100 * time.Millisecond
	// mineMax is for how many of its own messages a node remembers the offset that the owner assigned, until it asks
	// for them itself.
	mineMax = 4096
)

// append appends a message, unless the log has it.
func (l *storedLog) append(c *actor.Context[message], w write, reply offsetReply) {
	switch offset, known := l.chain.mine[w.seq]; {
	case l.chain.has(w.by, w.seq) && known && w.by == l.incarnation:
		delete(l.chain.mine, w.seq)
		reply(offset, nil)
	case l.chain.has(w.by, w.seq):
		reply(0, actor.ErrTimeout) // it is there, but its offset was sent to a node that is gone
	case len(l.writes) >= writesMax:
		reply(0, node.Errorf(maelstrom.TemporarilyUnavailable, "key %q: %d messages wait for lin-kv", l.key, len(l.writes)))
	default:
		l.writes, l.replies = append(l.writes, w), append(l.replies, reply)
	}
	l.advance(c)
}

func (l *storedLog) fetch(c *actor.Context[message], r reader) {
	l.readers = append(l.readers, r)
	if l.read && l.current && c.Elapsed()-l.readAt < l.config.Refresh {
		l.answerReaders()
	}
	l.advance(c)
}

func (l *storedLog) commit(c *actor.Context[message], offset int64, reply offsetReply) {
	l.commits = append(l.commits, commitOffset{offset, reply})
	l.advance(c)
}

// list asks for the committed offset: -1 for none.
func (l *storedLog) list(c *actor.Context[message], reply offsetReply) {
	l.lists = append(l.lists, reply)
	l.advance(c)
}

// advance begins the next requests to lin-kv.
func (l *storedLog) advance(c *actor.Context[message]) {
	l.advanceLog(c)
	l.advanceCommitted(c)
	l.advanceTrim(c)
}

// concern is what a storedLog asks lin-kv about. It has at most one request for each in progress.
type concern uint8

const (
	ofLog     concern = iota // its chunks
	ofCommits                // the committed offset
	ofTrim                   // where the log starts, and chunks to drop
	concerns
)

// storeReply is lin-kv's reply to a request.
type storeReply struct {
	key    string // of the log
	about  concern
	text   string // read from a chunk or a start
	offset int64  // read: the committed offset, -1 for none
	err    error
}

// timerStoreRetry ends the pause after a failure.
type timerStoreRetry struct {
	key   string
	about concern
}

func (storeReply) isMessage()      {}
func (timerStoreRetry) isMessage() {}

func (l *storedLog) conclude(c *actor.Context[message], m storeReply) {
	then := l.then[m.about]
	l.then[m.about] = nil
	then(c, m)
	l.advance(c)
}

// readText reads a text of lin-kv, which is empty if the key does not exist.
func (l *storedLog) readText(c *actor.Context[message], about concern, key string, then onReply) {
	l.then[about] = then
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

// whenWritten returns what makes a message of the reply to a write or a compare and set.
func (l *storedLog) whenWritten(about concern, then onReply) func(error) message {
	l.then[about] = then
	return func(err error) message { return storeReply{key: l.key, about: about, err: err} }
}

// pause keeps a failure from being followed by the next request at once.
func (l *storedLog) pause(c *actor.Context[message], about concern) {
	l.then[about] = func(*actor.Context[message], storeReply) {}
	c.After(pauseAfterFailure, timerStoreRetry{l.key, about})
}

// advanceLog begins the next request for the log, if there is a reason for one.
func (l *storedLog) advanceLog(c *actor.Context[message]) {
	key := chunkKey(l.key, l.chain.chunk)
	switch {
	case l.then[ofLog] != nil:
	case len(l.readers) > 0, len(l.writes) > 0 && !l.current:
		l.readText(c, ofLog, key, func(c *actor.Context[message], m storeReply) {
			if m.err != nil {
				l.retry(c)
				return
			}
			l.take(c, m.text)
		})
	case len(l.writes) > 0:
		text, _ := l.chain.extended(l.writes, l.config.ChunkBytes)
		done := l.whenWritten(ofLog, func(c *actor.Context[message], m storeReply) {
			if l.current = m.err == nil; l.current {
				chunk := l.chain.chunk
				l.take(c, text)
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

// retry reads again after a pause. Polls are answered with what is known: they need not be of the last moment.
func (l *storedLog) retry(c *actor.Context[message]) {
	l.current = false
	l.answerReaders()
	l.pause(c, ofLog)
}

// fail logs why what lin-kv has makes no sense, and reads again after a pause.
func (l *storedLog) fail(c *actor.Context[message], err error) {
	l.node.Log().Error("key " + l.key + ": " + err.Error())
	l.retry(c)
}

// take handles a chunk's text, which was read or written.
func (l *storedLog) take(c *actor.Context[message], text string) {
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
		l.refuseDropped()
		l.read, l.readAt = true, c.Elapsed()
		l.answerReaders()
		return
	}
	l.readers = slices.DeleteFunc(l.readers, func(f reader) bool {
		enough := f.from < l.chain.next // many chunks may follow, so a part will do
		if enough {
			f.answer(l.chain)
		}
		return enough
	})
}

// found answers the request that waits for a message that was found in the log.
func (l *storedLog) found(by string, seq, offset int64) {
	for i, w := range l.writes {
		if w.by == by && w.seq == seq {
			l.replies[i](offset, nil)
			l.writes, l.replies = slices.Delete(l.writes, i, i+1), slices.Delete(l.replies, i, i+1)
			return
		}
	}
	if by == l.incarnation {
		l.chain.mine[seq] = offset
		delete(l.chain.mine, seq-mineMax)
	}
}

func (f reader) answer(k *chain) {
	f.reply(encodePage(k.log.read(f.from, math.MaxInt64, f.within)))
}

func (l *storedLog) answerReaders() {
	for _, f := range l.readers {
		f.answer(l.chain)
	}
	l.readers = nil
}

// advanceCommitted answers the commits that are done and begins the next request for the committed offset, if there is
// a reason for one.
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
	case l.then[ofCommits] != nil:
	case len(l.lists) > 0, l.stale && l.then[ofLog] == nil:
		l.readCommitted(c)
	case len(l.commits) > 0:
		node.CompareAndSet(c, l.node.LinKV(), committedKey(l.key), l.chain.committed, target, l.chain.committed < 0, storeOptions,
			l.whenWritten(ofCommits, func(c *actor.Context[message], m storeReply) {
				if m.err != nil {
					l.readCommitted(c)
					return
				}
				l.chain.committed = max(l.chain.committed, target)
			}))
	}
}

func (l *storedLog) readCommitted(c *actor.Context[message]) {
	l.then[ofCommits] = l.takeCommitted
	node.Read(c, l.node.LinKV(), committedKey(l.key), storeOptions, func(a actor.Answer[int64]) message {
		if a.Err != nil {
			a.Value = -1
		}
		return storeReply{key: l.key, about: ofCommits, offset: a.Value, err: unlessMissing(a.Err)}
	})
}

func (l *storedLog) takeCommitted(c *actor.Context[message], m storeReply) {
	l.chain.committed = max(l.chain.committed, m.offset)
	for _, reply := range l.lists {
		reply(l.chain.committed, m.err)
	}
	l.lists = nil
	if m.err != nil {
		l.pause(c, ofCommits)
		return
	}
	l.stale = false
	if l.config.Retention > 0 {
		l.chain.trim(l.config.Retention)
	}
}

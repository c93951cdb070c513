package counter

import (
	"fmt"
	"math/big"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/servicekit/deadline"
	"eddy/internal/servicekit/ticks"
)

type (
	// storeMessage is a message for a storeCounter.
	storeMessage interface {
		applyToStore(*storeCounter, *actor.Context[storeMessage])
	}
	// storeRequest is a message that must wait until this node's shard has been loaded.
	storeRequest interface {
		storeMessage
		actor.Refusable
		deadline.Request
	}
	// ownLoaded is the store's reply to a read of this node's shard.
	ownLoaded actor.Answer[shard]
	// written is the store's reply to a compare-and-set.
	written struct{ err error }
	// timerRetryWrite retries a compare-and-set.
	timerRetryWrite struct{}
	// timerRetryRead retries the read that follows a failed compare-and-set.
	timerRetryRead struct{}
)

// storeCounter is the actor of a node that keeps its shard in seq-kv, under a key that no other node writes.
//
// Each write is a compare-and-set from the last value written, so a write that the network duplicates or delays has no
// effect. Only one write is in flight, and it is retried until its outcome is known, because a concurrent write that
// includes the same adds could count them twice. Adds that arrive in the meantime go into the next write.
//
// seq-kv never shows a node an old value of a key that only this node writes. But a write from an earlier incarnation
// may still be in flight when that incarnation is killed. Then a compare-and-set fails, and the node adopts the stored
// value.
type storeCounter struct {
	config Config `eddy:"-"`
	node   *node.Node
	saved  *saved[storeMessage] // used with Behind
	kv     node.KV
	key    string // the seq-kv key of this node's shard

	loaded         bool          // the shard has been read from seq-kv
	loading        bool          // the first read of the shard is in flight
	stored         shard         // the shard as last read or written
	inherited      shard         // with a journal, the part of it that earlier incarnations have added
	pending        shard         // adds that are not yet included in stored
	target         shard         // the value being written, if writing is true
	sent           shard         // the part of pending that is in target
	writing        bool          // a compare-and-set is in flight
	writeStartedAt time.Duration // when the last write started
	wrote          bool          // a write has completed

	inWrite []add          // with Through, adds to acknowledge when target is stored
	waiting []add          // with Through, adds for the next write
	held    []storeRequest // requests that arrived before the shard was loaded
	others  *peerShards    // cache of the other nodes' shards
	alarm   deadline.Alarm `eddy:"-"`

	history   history
	foreign   bool          // the journal is from another history, so the shard is never loaded
	drainEnds time.Duration // when an orderly stop gives up the requests that wait for seq-kv; 0 before the stop
}

func startStore(n *node.Node, config Config) error {
	s, err := openSaved[storeMessage](n, config)
	if err != nil {
		return err
	}
	to := spawn(n, config, s, newStoreCounter)
	node.Route[shardRequest](n, shardType, to)
	return nil
}

func newStoreCounter(
	c *actor.Context[storeMessage], n *node.Node, config Config, s *saved[storeMessage],
) actor.Actor[storeMessage] {
	l := &storeCounter{config: config, node: n, saved: s, kv: n.SeqKV(), key: shardKey(n.ID())}
	s.own(l.key)
	l.inherited = s.durable
	l.others = newPeerShards(l)
	if config.Write == Behind {
		actor.SpawnTicker[storeMessage](ticks.Fixed(c, "--interval"), "ticker", config.Interval, tick{}, c.Self())
	}
	return l
}

// shardKey returns the seq-kv key of a node's shard.
func shardKey(node string) string { return "eddy-counter-" + node }

// storeTimeout bounds a request to the store, including its retries.
const storeTimeout = 4 * time.Second

func (s *storeCounter) kvOptions() node.KVOptions {
	return node.KVOptions{
		Within: storeTimeout,
		Retry:  node.Retry{First: s.config.Retry, Factor: 2, Max: 2 * s.config.Retry, Jitter: 0.2},
	}
}

func (s *storeCounter) Receive(c *actor.Context[storeMessage], m storeMessage) {
	_, isPoll := m.(handOver)
	if request, ok := m.(storeRequest); ok && !isPoll && !s.loaded {
		s.hold(c, request)
		return
	}

	m.applyToStore(s, c)

	if len(s.held)+len(s.waiting)+len(s.inWrite)+len(s.others.pendingReads) == 0 {
		s.alarm.Stop()
	} else if deadline.IsDue(c, &s.alarm) {
		timerDeadline{}.applyToStore(s, c)
	}
}

func (m read) applyToStore(s *storeCounter, c *actor.Context[storeMessage]) { s.others.read(c, m) }

// applyToStore replies without the adds that are not stored yet, because they may still be lost.
func (m shardRequest) applyToStore(s *storeCounter, _ *actor.Context[storeMessage]) {
	m.Reply(shardBody{s.stored})
}

func (timerRetryWrite) applyToStore(s *storeCounter, c *actor.Context[storeMessage]) { s.sendWrite(c) }

func (timerRetryRead) applyToStore(s *storeCounter, c *actor.Context[storeMessage]) { s.readOwn(c) }

func (tick) applyToStore(s *storeCounter, c *actor.Context[storeMessage]) {
	if !s.loaded && !s.saved.durable.empty() {
		s.load(c) // an earlier incarnation may have left adds to write
	}
	s.write(c)
}

// hold keeps a request until this node's shard has been loaded. The first request starts the load, because the store
// may not be running when the node starts.
func (s *storeCounter) hold(c *actor.Context[storeMessage], m storeRequest) {
	if len(s.held) >= s.config.WaitingMax {
		m.Refuse(actor.ErrFull)
		return
	}
	s.held = append(s.held, m)
	s.expireAt(c, m.Deadline())
	s.load(c)
}

// readOwn requests this node's shard from seq-kv.
func (s *storeCounter) readOwn(c *actor.Context[storeMessage]) {
	node.Read(c, s.kv, s.key, s.kvOptions(), func(a actor.Answer[shard]) storeMessage { return ownLoaded(a) })
}

// applyToStore adopts the stored shard, at the start or after a compare-and-set has found an unexpected value.
func (a ownLoaded) applyToStore(s *storeCounter, c *actor.Context[storeMessage]) {
	if node.HasCode(a.Err, maelstrom.KeyDoesNotExist) {
		a = ownLoaded{}
	}

	switch {
	case !s.loaded:
		s.finishLoad(c, a)
	case a.Err != nil:
		c.After(s.config.Retry, timerRetryRead{})
	case a.Value.equal(s.target) && s.config.Bug != RetryAddsAgain:
		s.finishWrite(c)
	default: // an earlier incarnation wrote this value; reapply the pending adds to it
		s.adopt(c, a.Value, func(err error) {
			if err != nil {
				c.After(s.config.Retry, timerRetryRead{})
				return
			}
			s.writing = false
			s.waiting = append(s.inWrite, s.waiting...)
			s.inWrite = nil
			s.write(c)
		})
	}
}

// adopt makes a value from the store the base of the next write. A journal that is new or an older copy may be missing
// some of the value's adds. They are saved first, because new adds would otherwise be mistaken for them.
func (s *storeCounter) adopt(c *actor.Context[storeMessage], value shard, done func(error)) {
	if s.saved.journal != nil && !s.wrote && !s.inherited.covers(value) {
		s.saved.add(c, s.inherited.join(value).minus(s.inherited), func(err error) {
			if err != nil {
				done(err)
				return
			}
			s.inherited = s.inherited.join(value)
			s.adopt(c, value, done)
		})
		return
	}

	s.stored = value
	if s.saved.journal != nil {
		s.pending = s.saved.durable.minus(value)
	}
	traceSum(c, s.visibleSum)
	done(nil)
}

// finishLoad handles the requests that have waited for the shard. If the load has failed, the next request retries it.
func (s *storeCounter) finishLoad(c *actor.Context[storeMessage], a ownLoaded) {
	if a.Err != nil {
		s.rejectHeld(node.Errorf(maelstrom.TemporarilyUnavailable,
			"cannot read this node's shard from seq-kv: %v", a.Err))
		return
	}
	usable := s.checkHistory(a.Value)
	if !usable {
		return
	}

	s.adopt(c, a.Value, func(err error) {
		if err != nil {
			s.rejectHeld(err)
			return
		}

		held := s.held
		s.held = nil
		s.loading = false
		s.loaded = true
		for _, m := range held {
			m.applyToStore(s, c)
		}
	})
}

// rejectHeld fails the requests that were waiting for the shard to be loaded.
func (s *storeCounter) rejectHeld(err error) {
	held := s.held
	s.held = nil
	s.loading = false
	for _, m := range held {
		m.Refuse(err)
	}
}

func (m add) applyToStore(s *storeCounter, c *actor.Context[storeMessage]) {
	if !admit(s.config, m, s.total(s.pending.plus(s.saved.inFlight))) {
		return
	}

	switch {
	case m.Body.Delta == 0:
		m.Reply(node.None{})
	case s.config.Write == Behind:
		s.addBehind(c, m)
	default:
		s.addThrough(c, m)
	}
}

// addBehind acknowledges an add once it is saved on this node. A later tick writes it to seq-kv.
func (s *storeCounter) addBehind(c *actor.Context[storeMessage], m add) {
	if err := s.saveMarks(c); err != nil {
		m.Fail(err)
		return
	}

	s.saved.add(c, shard{}.withDelta(m.Body.Delta), func(err error) {
		if err != nil {
			m.Fail(err)
			return
		}
		s.pending = s.pending.withDelta(m.Body.Delta)
		traceSum(c, s.visibleSum)
		m.Reply(node.None{})
	})
}

// addThrough queues an add for the next write to seq-kv, whose completion acknowledges it.
func (s *storeCounter) addThrough(c *actor.Context[storeMessage], m add) {
	if len(s.waiting)+len(s.inWrite) >= s.config.WaitingMax {
		m.Fail(actor.ErrFull)
		return
	}

	s.pending = s.pending.withDelta(m.Body.Delta)
	if s.config.Bug == AckBeforeStore {
		m.Reply(node.None{})
	} else {
		s.waiting = append(s.waiting, m)
		s.expireAt(c, m.Deadline())
	}
	s.write(c)
}

// total returns the sum of the other nodes' shards, this node's stored shard, and pending.
func (s *storeCounter) total(pending shard) *big.Int {
	sum := s.others.sum()
	s.stored.addTo(sum)
	pending.addTo(sum)
	return sum
}

// visibleSum returns the sum that a read gets from the cache.
func (s *storeCounter) visibleSum() *big.Int {
	if s.config.Write == Behind {
		return s.total(s.pending)
	}
	return s.total(shard{})
}

// wroteWithin reports whether this node has started a write within the last maxAge. If so, values that it reads from
// the store now are at most maxAge old.
func (s *storeCounter) wroteWithin(now, maxAge time.Duration) bool {
	return (s.writing || s.wrote) && now-s.writeStartedAt <= maxAge
}

// write starts storing the pending adds unless a write is in flight, and reports whether it did.
func (s *storeCounter) write(c *actor.Context[storeMessage]) bool {
	if s.writing || !s.loaded || s.pending.empty() {
		return false
	}

	s.writing = true
	s.writeStartedAt = c.Elapsed()
	s.sent = s.pending
	s.target = s.stored.plus(s.pending)
	s.inWrite = s.waiting
	s.waiting = nil

	s.sendWrite(c)
	return true
}

// sendWrite sends the compare-and-set of the current write, once seq-kv has the mark of its adds.
func (s *storeCounter) sendWrite(c *actor.Context[storeMessage]) {
	writingMark := s.writeMark(c)
	if writingMark {
		return
	}
	node.CompareAndSet(c, s.kv, s.key, s.stored, s.target, true, s.kvOptions(),
		func(err error) storeMessage { return written{err} })
}

// applyToStore handles the outcome of a write. A retried compare-and-set can fail because its first attempt succeeded.
func (m written) applyToStore(s *storeCounter, c *actor.Context[storeMessage]) {
	switch {
	case m.err == nil:
		s.finishWrite(c)
	case node.HasCode(m.err, maelstrom.PreconditionFailed):
		s.readOwn(c)
	default:
		c.After(s.config.Retry, timerRetryWrite{})
	}
}

// finishWrite completes a successful write: it acknowledges the adds in the write and, with Through, starts the next
// write.
func (s *storeCounter) finishWrite(c *actor.Context[storeMessage]) {
	s.stored = s.target
	s.pending = s.pending.minus(s.sent)
	s.writing = false
	s.wrote = true
	if s.config.Write == Through {
		traceSum(c, s.visibleSum)
	}

	for _, m := range s.inWrite {
		m.Reply(node.None{})
	}
	s.inWrite = nil

	s.others.resume(c)
	if s.config.Write == Through {
		s.write(c)
	}
}

// View implements [actor.Viewer].
func (s *storeCounter) View() string {
	text := fmt.Sprintf("own shard %v stored, %v to be stored", s.stored, s.pending)
	if s.writing {
		text += ", being written"
	}
	for i, peer := range s.others.peers {
		text += fmt.Sprintf("\nshard of %s, as last read: %v", peer, s.others.shards[i])
	}
	return text
}

package counter

import (
	"fmt"
	"math/big"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor"
	"eddy/actor/node"
)

type (
	// storeMessage is a message for a storeCounter.
	storeMessage interface {
		handleStore(*storeCounter, *actor.Context[storeMessage])
	}
	// storeRequest is a message that must wait until this node's shard has been loaded.
	storeRequest interface {
		storeMessage
		actor.Refusable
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
// effect. Only one write is in flight, and it is retried until its outcome is known, because a concurrent larger one
// could be counted twice. Adds that arrive in the meantime go into the next write.
//
// seq-kv never shows a node an old value of a key that only this node writes. But a write from an earlier incarnation
// may still be in flight when that incarnation is killed. Then a compare-and-set fails, and the node adopts the stored
// value.
type storeCounter struct {
	config Config `eddy:"-"`
	node   *node.Node
	saved  *saved[storeMessage] // used with Behind
	kv     node.KV
	key    string

	loaded         bool  // stored has been read
	loading        bool  // stored is being read
	stored         shard // the shard as last read or written
	pending        shard // added since then
	target         shard // the value being written, if writing is true
	sent           shard // the part of pending that is in target
	writing        bool
	writeStartedAt time.Duration // when the last write started
	wrote          bool          // a write has completed

	inWrite []add          // with Through, adds to acknowledge when target is stored
	waiting []add          // with Through, adds for the next write
	held    []storeRequest // requests that arrived before the shard was loaded
	others  *peerShards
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
	l := &storeCounter{config: config, node: n, saved: s, kv: n.SeqKV(), key: keyOf(n.ID())}
	s.name = l.key
	l.others = newPeerShards(l)
	if config.Write == Behind {
		actor.SpawnTicker[storeMessage](c, "ticker", config.Interval, tick{}, c.Self())
	}
	return l
}

func keyOf(node string) string { return "eddy-counter-" + node }

// storeTimeout bounds a request to the store, including its retries. It is shorter than a client's timeout.
const storeTimeout = 4 * time.Second

func (l *storeCounter) options() node.KVOptions {
	return node.KVOptions{Within: storeTimeout, Retry: node.Retry{First: l.config.Retry, Factor: 2,
		Max: 2 * l.config.Retry, Jitter: 0.2}}
}

func (l *storeCounter) Receive(c *actor.Context[storeMessage], m storeMessage) {
	if request, is := m.(storeRequest); is && !l.loaded {
		l.hold(c, request)
		return
	}
	m.handleStore(l, c)
}

func (m read) handleStore(l *storeCounter, c *actor.Context[storeMessage]) { l.others.read(c, m) }

func (m shardRequest) handleStore(l *storeCounter, _ *actor.Context[storeMessage]) {
	m.Reply(shardBody{l.own()})
}

func (timerRetryWrite) handleStore(l *storeCounter, c *actor.Context[storeMessage]) { l.send(c) }

func (timerRetryRead) handleStore(l *storeCounter, c *actor.Context[storeMessage]) { l.read(c) }

func (tick) handleStore(l *storeCounter, c *actor.Context[storeMessage]) {
	if !l.loaded && !l.loading && !l.saved.durable.empty() {
		l.loading = true
		l.read(c) // an earlier incarnation may have left adds to write
	}
	l.write(c)
}

// hold keeps a request until this node's shard has been loaded. The first request starts the load, because the store
// may not be running when the node starts.
func (l *storeCounter) hold(c *actor.Context[storeMessage], m storeRequest) {
	if len(l.held) >= l.config.WaitingMax {
		m.Refuse(actor.ErrFull)
		return
	}
	l.held = append(l.held, m)
	if !l.loading {
		l.loading = true
		l.read(c)
	}
}

func (l *storeCounter) read(c *actor.Context[storeMessage]) {
	node.Read(c, l.kv, l.key, l.options(), func(a actor.Answer[shard]) storeMessage { return ownLoaded(a) })
}

// handleStore adopts the stored shard, at the start or after a compare-and-set has found an unexpected value.
func (a ownLoaded) handleStore(l *storeCounter, c *actor.Context[storeMessage]) {
	if node.HasCode(a.Err, maelstrom.KeyDoesNotExist) {
		a.Value, a.Err = shard{}, nil
	}
	switch {
	case !l.loaded:
		l.finishLoad(c, a)
	case a.Err != nil:
		c.After(l.config.Retry, timerRetryRead{})
	case a.Value.equals(l.target) && l.config.Bug != RetryAddsAgain:
		l.commit(c)
	default: // an earlier incarnation wrote it; the pending adds go on top
		if l.saved.journal != nil {
			l.pending = l.saved.durable.minus(a.Value) // the journal includes that incarnation's adds
		}
		l.stored, l.writing = a.Value, false
		l.waiting, l.inWrite = append(l.inWrite, l.waiting...), nil
		l.write(c)
	}
}

// finishLoad handles the requests that have waited for the shard. If the load has failed, the next request retries it.
func (l *storeCounter) finishLoad(c *actor.Context[storeMessage], a ownLoaded) {
	if a.Err != nil {
		l.rejectHeld(node.Errorf(maelstrom.TemporarilyUnavailable,
			"this node's shard cannot be read from seq-kv: %v", a.Err))
		return
	}
	ready := func() {
		l.loaded, l.stored = true, a.Value
		if l.saved.journal != nil {
			l.pending = l.saved.durable.minus(a.Value)
		}
		held := l.held
		l.held, l.loading = nil, false
		for _, m := range held {
			m.handleStore(l, c)
		}
	}
	if l.saved.journal == nil || l.saved.durable.covers(a.Value) {
		ready()
		return
	}
	// The store has adds from before the journal was created.
	l.saved.add(c, l.saved.durable.join(a.Value).minus(l.saved.durable), func(err error) {
		if err != nil {
			l.rejectHeld(err)
			return
		}
		ready()
	})
}

func (l *storeCounter) rejectHeld(err error) {
	held := l.held
	l.held, l.loading = nil, false
	for _, m := range held {
		m.Refuse(err)
	}
}

func (m add) handleStore(l *storeCounter, c *actor.Context[storeMessage]) {
	if !admit(l.config, m, l.total(l.pending.plus(l.saved.inFlight))) {
		return
	}
	switch {
	case m.Body.Delta == 0:
		m.Reply(node.None{})
		return
	case l.config.Write == Behind:
		l.saved.add(c, shard{}.with(m.Body.Delta), func(err error) {
			if err != nil {
				m.Fail(err)
				return
			}
			l.pending = l.pending.with(m.Body.Delta)
			m.Reply(node.None{})
		})
		return
	case len(l.waiting)+len(l.inWrite) >= l.config.WaitingMax:
		m.Fail(actor.ErrFull)
		return
	}
	l.pending = l.pending.with(m.Body.Delta)
	if l.config.Bug == AckBeforeStore {
		m.Reply(node.None{})
	} else {
		l.waiting = append(l.waiting, m)
	}
	l.write(c)
}

// own returns this node's shard as other nodes may see it. With Through that is only the stored part, because the rest
// may still be lost.
func (l *storeCounter) own() shard {
	if l.config.Write == Behind {
		return l.stored.plus(l.pending)
	}
	return l.stored
}

// total returns the sum of the other nodes' shards, this node's stored shard, and pending.
func (l *storeCounter) total(pending shard) *big.Int {
	sum := l.others.sum()
	l.stored.addTo(sum)
	pending.addTo(sum)
	return sum
}

// wroteWithin reports whether this node has started a write within the given time. If so, what it reads from the store
// now is at most that old.
func (l *storeCounter) wroteWithin(now, within time.Duration) bool {
	return (l.writing || l.wrote) && now-l.writeStartedAt <= within
}

// write starts storing the pending adds unless a write is in flight, and reports whether it did.
func (l *storeCounter) write(c *actor.Context[storeMessage]) bool {
	if l.writing || !l.loaded || l.pending.empty() {
		return false
	}
	l.writing, l.writeStartedAt, l.sent, l.target = true, c.Elapsed(), l.pending, l.stored.plus(l.pending)
	l.inWrite, l.waiting = l.waiting, nil
	l.send(c)
	return true
}

func (l *storeCounter) send(c *actor.Context[storeMessage]) {
	node.CompareAndSet(c, l.kv, l.key, l.stored, l.target, true, l.options(),
		func(err error) storeMessage { return written{err} })
}

// handleStore handles the outcome of a write. A compare-and-set that has failed may have found the value that its own
// first attempt set.
func (m written) handleStore(l *storeCounter, c *actor.Context[storeMessage]) {
	switch {
	case m.err == nil:
		l.commit(c)
	case node.HasCode(m.err, maelstrom.PreconditionFailed):
		l.read(c)
	default:
		c.After(l.config.Retry, timerRetryWrite{})
	}
}

func (l *storeCounter) commit(c *actor.Context[storeMessage]) {
	l.stored, l.pending, l.writing = l.target, l.pending.minus(l.sent), false
	l.wrote = true
	for _, m := range l.inWrite {
		m.Reply(node.None{})
	}
	l.inWrite = nil
	l.others.resume(c)
	if l.config.Write == Through {
		l.write(c)
	}
}

// View implements [actor.Viewer].
func (l *storeCounter) View() string {
	text := fmt.Sprintf("own shard %v stored, %v to be stored", l.stored, l.pending)
	if l.writing {
		text += ", being written"
	}
	return text
}

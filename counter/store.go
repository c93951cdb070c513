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
	// storeMessage is what a storeCounter can be sent. Each message handles itself, in the actor's goroutine.
	storeMessage interface {
		handleStore(*storeCounter, *actor.Context[storeMessage])
	}
	// storeRequest is a message that waits until the shard is known.
	storeRequest interface {
		storeMessage
		actor.Refusable
	}
	// loaded is the reply of the store with this node's shard.
	loaded actor.Answer[shard]
	// written is the reply of the store to a compare and set.
	written struct{ err error }
	// timerWrite repeats a compare and set.
	timerWrite struct{}
	// timerRead repeats the read after a compare and set that failed.
	timerRead struct{}
)

// storeCounter is the actor of a node that keeps its shard under a key of its own in seq-kv.
//
// No other node writes that key. Each write is a compare and set from the value written last, so a write that the
// network repeats or delivers late changes nothing. One write is under way at a time, and the same one until its
// outcome is known, since a larger one beside it could be counted twice. What is added meanwhile goes with the next.
//
// seq-kv never shows a node the past of a key that only this node writes. A write of an earlier incarnation may still
// be on its way when that incarnation is killed: then a compare and set fails, and the stored value is taken over.
type storeCounter struct {
	config Config
	node   *node.Node
	saved  *saved[storeMessage] // Behind
	kv     node.KV
	key    string

	known   bool  // stored has been read
	loading bool  // it is being read
	stored  shard // as last read or written
	pending shard // added since then
	target  shard // being written, while writing is true
	sent    shard // the part of pending that is in target
	writing bool
	begunAt time.Duration // when the last write began
	wrote   bool          // one has ended

	riding  []add          // Through: to be acknowledged when target is stored
	waiting []add          // Through: to go with the next write
	held    []storeRequest // requests that came before the shard was known
	others  *view
}

func startStore(n *node.Node, config Config) error {
	s, err := openSaved[storeMessage](n, config)
	if err != nil {
		return err
	}
	to := spawn(n, s, func(c *actor.Context[storeMessage], n *node.Node, s *saved[storeMessage]) actor.Actor[storeMessage] {
		return newStoreCounter(c, n, config, s)
	})
	node.Route[shardRequest](n, shardType, to)
	return nil
}

func newStoreCounter(c *actor.Context[storeMessage], n *node.Node, config Config, s *saved[storeMessage]) *storeCounter {
	l := &storeCounter{config: config, node: n, saved: s, kv: n.SeqKV(), key: keyOf(n.ID())}
	s.name = l.key
	l.others = newView(l)
	if config.Write == Behind {
		actor.SpawnTicker[storeMessage](c, "ticker", config.Interval, tick{}, c.Self())
	}
	return l
}

func keyOf(node string) string { return "eddy-counter-" + node }

// storeWithin is how long a request to the store may take with all its retries: less than a client waits.
const storeWithin = 4 * time.Second

func (l *storeCounter) options() node.KVOptions {
	return node.KVOptions{Within: storeWithin, Retry: node.Retry{First: l.config.Retry, Factor: 2, Max: 2 * l.config.Retry, Jitter: 0.2}}
}

func (l *storeCounter) Receive(c *actor.Context[storeMessage], m storeMessage) {
	if request, is := m.(storeRequest); is && !l.known {
		l.hold(c, request)
		return
	}
	m.handleStore(l, c)
}

func (m read) handleStore(l *storeCounter, c *actor.Context[storeMessage]) { l.others.read(c, m) }

func (m shardRequest) handleStore(l *storeCounter, _ *actor.Context[storeMessage]) {
	m.Reply(shardBody{l.own()})
}

func (timerWrite) handleStore(l *storeCounter, c *actor.Context[storeMessage]) { l.send(c) }

func (timerRead) handleStore(l *storeCounter, c *actor.Context[storeMessage]) { l.read(c) }

func (tick) handleStore(l *storeCounter, c *actor.Context[storeMessage]) {
	if !l.known && !l.loading && !l.saved.durable.empty() {
		l.loading = true
		l.read(c) // an earlier incarnation may have left something to write
	}
	l.write(c)
}

// hold keeps a request until the shard is known. The first request reads the store, since at the start of the node the
// store may not be running yet.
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
	node.Read(c, l.kv, l.key, l.options(), func(a actor.Answer[shard]) storeMessage { return loaded(a) })
}

// handleStore merges what the store holds: at the start, or after a compare and set that found something else.
func (a loaded) handleStore(l *storeCounter, c *actor.Context[storeMessage]) {
	if node.HasCode(a.Err, maelstrom.KeyDoesNotExist) {
		a.Value, a.Err = shard{}, nil
	}
	switch {
	case !l.known:
		l.begin(c, a)
	case a.Err != nil:
		c.After(l.config.Retry, timerRead{})
	case a.Value.equals(l.target) && l.config.Bug != RetryAddsAgain:
		l.commit(c)
	default: // written by an earlier incarnation; what is pending comes on top
		if l.saved.journal != nil {
			l.pending = l.saved.durable.minus(a.Value) // the journal has what that incarnation wrote, too
		}
		l.stored, l.writing = a.Value, false
		l.waiting, l.riding = append(l.riding, l.waiting...), nil
		l.write(c)
	}
}

// begin handles the requests that have waited for the shard. If it cannot be read, the next request tries again.
func (l *storeCounter) begin(c *actor.Context[storeMessage], a loaded) {
	if a.Err != nil {
		l.refuseHeld(node.Errorf(maelstrom.TemporarilyUnavailable, "this node's shard cannot be read from seq-kv: %v", a.Err))
		return
	}
	ready := func() {
		l.known, l.stored = true, a.Value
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
	// The store knows more than the journal, which is younger.
	l.saved.add(c, l.saved.durable.join(a.Value).minus(l.saved.durable), func(err error) {
		if err != nil {
			l.refuseHeld(err)
			return
		}
		ready()
	})
}

func (l *storeCounter) refuseHeld(err error) {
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
	case len(l.waiting)+len(l.riding) >= l.config.WaitingMax:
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

// own is this node's shard as others may see it: with Through what is stored, since the rest may yet be lost.
func (l *storeCounter) own() shard {
	if l.config.Write == Behind {
		return l.stored.plus(l.pending)
	}
	return l.stored
}

// total is the sum of what is known, and of what is pending beside what is stored.
func (l *storeCounter) total(pending shard) *big.Int {
	sum := l.others.sum()
	l.stored.addTo(sum)
	pending.addTo(sum)
	return sum
}

// present reports whether this node has begun to write within a time, so that what it reads from the store now is at
// most that old.
func (l *storeCounter) present(now, within time.Duration) bool {
	return (l.writing || l.wrote) && now-l.begunAt <= within
}

// write begins to store what is pending, unless something is being stored, and reports whether it did.
func (l *storeCounter) write(c *actor.Context[storeMessage]) bool {
	if l.writing || !l.known || l.pending.empty() {
		return false
	}
	l.writing, l.begunAt, l.sent, l.target = true, c.Elapsed(), l.pending, l.stored.plus(l.pending)
	l.riding, l.waiting = l.waiting, nil
	l.send(c)
	return true
}

func (l *storeCounter) send(c *actor.Context[storeMessage]) {
	node.CompareAndSet(c, l.kv, l.key, l.stored, l.target, true, l.options(), func(err error) storeMessage { return written{err} })
}

// handleStore handles the outcome of a write. A compare and set that found something else may have found what its own
// first try had set.
func (m written) handleStore(l *storeCounter, c *actor.Context[storeMessage]) {
	switch {
	case m.err == nil:
		l.commit(c)
	case node.HasCode(m.err, maelstrom.PreconditionFailed):
		l.read(c)
	default:
		c.After(l.config.Retry, timerWrite{})
	}
}

func (l *storeCounter) commit(c *actor.Context[storeMessage]) {
	l.stored, l.pending, l.writing = l.target, l.pending.minus(l.sent), false
	l.wrote = true
	for _, m := range l.riding {
		m.Reply(node.None{})
	}
	l.riding = nil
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

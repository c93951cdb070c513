package counter

import (
	"math/big"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor"
	"eddy/actor/node"
)

type shardBody struct {
	Shard shard `json:"shard" wire:"required"`
}

const shardType = "counter_shard"

type (
	// shardRequest asks a node for its own shard.
	shardRequest struct {
		node.Request[node.None, shardBody]
	}
	// freshened is the outcome of [node.Freshen].
	freshened struct {
		round int
		err   error
	}
	// shardFetched holds another node's shard, from the store or from the node itself.
	shardFetched struct {
		round, index int
		actor.Answer[shard]
	}
)

// peerShards caches the other nodes' shards for a storeCounter. It refreshes them in rounds, one at a time. A round
// serves the reads that arrived before it started, or at most MaxAge later.
//
// seq-kv may serve a read from an old state. Before it reads from the store, the node therefore makes a write that
// changes something, which brings it up to date (see Maelstrom's doc/services.md). That is a write of its own shard if
// one is pending or recent enough, and otherwise a write of a value that has never been written before.
type peerShards struct {
	counter   *storeCounter
	peers     []string
	shards    []shard         // the last known shards, in the order of peers
	skipUntil []time.Duration // with FromOwners, until when each peer is skipped

	freshAsOf time.Duration // when the last successful round started
	fetched   bool          // a round has succeeded
	readers   []reader      // reads that wait for a round, in order of arrival

	round       int // number of the current or last round
	active      bool
	startedAt   time.Duration
	awaitsWrite bool // the round waits for the storeCounter's own write
	outstanding int  // the number of replies that have not arrived
	failed      error
}

type reader struct {
	read
	arrived time.Duration
}

func newPeerShards(l *storeCounter) *peerShards {
	v := &peerShards{counter: l}
	for _, id := range l.node.IDs() {
		if id != l.node.ID() {
			v.peers = append(v.peers, id)
		}
	}
	v.shards, v.skipUntil = make([]shard, len(v.peers)), make([]time.Duration, len(v.peers))
	return v
}

func (v *peerShards) sum() *big.Int {
	sum := new(big.Int)
	for _, s := range v.shards {
		s.addTo(sum)
	}
	return sum
}

// read replies from the cache if that is fresh enough, and otherwise after the next round.
func (v *peerShards) read(c *actor.Context[storeMessage], m read) {
	now := c.Elapsed()
	switch {
	case len(v.peers) == 0 || v.fetched && v.counter.config.MaxAge > 0 && now-v.freshAsOf <= v.counter.config.MaxAge:
		v.reply(m)
	case len(v.readers) >= v.counter.config.WaitingMax:
		m.Fail(actor.ErrFull)
	default:
		v.readers = append(v.readers, reader{m, now})
		v.startRound(c)
	}
}

func (v *peerShards) reply(m read) {
	shown := shard{}
	if v.counter.config.Write == Behind {
		shown = v.counter.pending
	}
	replySum(m, v.counter.total(shown))
}

func (v *peerShards) startRound(c *actor.Context[storeMessage]) {
	if v.active {
		return
	}
	now := c.Elapsed()
	v.active, v.startedAt, v.failed, v.outstanding = true, now, nil, len(v.peers)
	v.round++
	number, l := v.round, v.counter
	switch {
	case l.config.Read == FromOwners:
		v.askOwners(c)
	case l.config.MaxAge > 0 && l.wroteWithin(now, l.config.MaxAge):
		v.startedAt = l.writeStartedAt
		if v.awaitsWrite = l.writing; !v.awaitsWrite {
			v.readStore(c)
		}
	case l.write(c):
		v.awaitsWrite = true
	default:
		node.Freshen(c, l.kv, l.options(), func(err error) storeMessage { return freshened{number, err} })
	}
}

// resume continues a round that has waited for the storeCounter's write.
func (v *peerShards) resume(c *actor.Context[storeMessage]) {
	if v.awaitsWrite {
		v.awaitsWrite = false
		v.readStore(c)
	}
}

func (m freshened) handleStore(l *storeCounter, c *actor.Context[storeMessage]) {
	switch v := l.others; {
	case m.round != v.round || !v.active:
	case m.err != nil:
		v.failed = m.err
		v.endRound(c)
	default:
		v.readStore(c)
	}
}

func (m shardFetched) handleStore(l *storeCounter, c *actor.Context[storeMessage]) {
	if v := l.others; m.round == v.round && v.active {
		v.record(c, m)
	}
}

func (v *peerShards) readStore(c *actor.Context[storeMessage]) {
	number := v.round
	for index, peer := range v.peers {
		node.Read(c, v.counter.kv, keyOf(peer), v.counter.options(), func(a actor.Answer[shard]) storeMessage {
			if node.HasCode(a.Err, maelstrom.KeyDoesNotExist) {
				a = actor.Answer[shard]{} // that node has no adds
			}
			return shardFetched{number, index, a}
		})
	}
}

// askOwners requests the shards from the nodes themselves. If a node does not reply in time, its last known shard is
// used and it is skipped for a while, so that a partition does not block reads.
func (v *peerShards) askOwners(c *actor.Context[storeMessage]) {
	number, config := v.round, v.counter.config
	for index, peer := range v.peers {
		if c.Elapsed() < v.skipUntil[index] {
			v.outstanding--
			continue
		}
		call := node.Call{Dest: peer, Type: shardType, Within: config.Patience,
			Retry: node.Retry{First: config.Retry, Factor: 2, Jitter: 0.2}}
		node.RPC(c, v.counter.node, call, func(a actor.Answer[shardBody]) storeMessage {
			return shardFetched{number, index, actor.Answer[shard]{Value: a.Value.Shard, Err: a.Err}}
		})
	}
	if v.outstanding == 0 {
		v.endRound(c)
	}
}

// A node that did not reply is skipped for skipFactor times [Config.Patience].
const skipFactor = 3

// record stores a fetched shard. It is at least as recent as the cached one, because it was requested later. It can
// still be smaller, if its node was killed before writing behind.
func (v *peerShards) record(c *actor.Context[storeMessage], m shardFetched) {
	switch {
	case m.Err == nil:
		v.shards[m.index] = m.Value
	case v.counter.config.Read == FromOwners:
		v.skipUntil[m.index] = c.Elapsed() + skipFactor*v.counter.config.Patience
	default:
		v.failed = m.Err
	}
	if v.outstanding--; v.outstanding == 0 {
		v.endRound(c)
	}
}

// endRound replies to the reads for which the round is fresh enough, and starts another round for the rest.
func (v *peerShards) endRound(c *actor.Context[storeMessage]) {
	v.active = false
	if v.failed == nil {
		v.freshAsOf, v.fetched = v.startedAt, true
	}
	served := 0
	for served < len(v.readers) && v.readers[served].arrived <= v.startedAt+v.counter.config.MaxAge {
		if m := v.readers[served].read; v.failed != nil {
			m.Fail(v.failed)
		} else {
			v.reply(m)
		}
		served++
	}
	v.readers = append(v.readers[:0], v.readers[served:]...)
	if len(v.readers) > 0 {
		v.startRound(c)
	}
}

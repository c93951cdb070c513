package counter

import (
	"errors"
	"math/big"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/actorkit/describe"
	"eddy/internal/nodekit/nodestate"
)

// shardBody is the reply to a shardRequest.
type shardBody struct {
	Shard shard `json:"shard" wire:"required"`
}

// shardType is the message type of a shardRequest.
const shardType = "counter_shard"

type (
	// shardRequest asks a node for its own shard.
	shardRequest struct {
		node.Request[node.None, shardBody]
	}
	// freshened is the result of [node.Freshen], the write that forces seq-kv to serve current values.
	freshened struct {
		round int
		err   error
	}
	// shardFetched holds another node's shard, from the store or from the node itself.
	shardFetched struct {
		round, index int // number of the round, and index of the peer
		peer         string
		actor.Answer[shard]
	}
	// timerRetryFetch retries the requests that the mailbox of the node's request table has rejected.
	timerRetryFetch struct{}
)

// peerShards caches the other nodes' shards for a storeCounter. It refreshes them in rounds, one at a time. A round
// serves all waiting reads that arrived no later than MaxAge after the round started.
//
// seq-kv may serve a read from an old state. Before it reads from the store, the node therefore writes a new value,
// which forces seq-kv to serve it the latest state (see Maelstrom's doc/services.md). A pending or recent write of the
// node's own shard serves this purpose; otherwise the node writes a unique value.
type peerShards struct {
	counter   *storeCounter
	peers     []string
	shards    []shard         // the last known shards, in the order of peers
	skipUntil []time.Duration // by peer, the time until which it is skipped; used with FromOwners

	freshAsOf    time.Duration // when the last successful round started
	fetched      bool          // a round has succeeded
	pendingReads []pendingRead // reads that wait for a round, in order of arrival

	round       int           // number of the current or last round
	active      bool          // a round is in progress
	startedAt   time.Duration // when the current or last round started
	awaitsWrite bool          // the round waits for the storeCounter's own write
	outstanding int           // the number of replies that have not arrived
	rejected    []int         // peers whose requests wait for timerRetryFetch; they count as outstanding
	absent      []int         // with FromOwners, the peers that are skipped or have not replied
	fallingBack bool          // the round is reading the shards of those peers from the store
	err         error         // the error of the current round, if any

	decisions *describe.Decisions `eddy:"-"`
}

// pendingRead is a client read that is waiting for a round.
type pendingRead struct {
	read
	arrived time.Duration
}

func newPeerShards(counter *storeCounter) *peerShards {
	p := &peerShards{counter: counter, decisions: nodestate.Decisions(counter.node)}
	for _, id := range counter.node.IDs() {
		if id != counter.node.ID() {
			p.peers = append(p.peers, id)
		}
	}
	p.shards = make([]shard, len(p.peers))
	p.skipUntil = make([]time.Duration, len(p.peers))
	return p
}

func (p *peerShards) sum() *big.Int {
	sum := new(big.Int)
	for _, s := range p.shards {
		s.addTo(sum)
	}
	return sum
}

// read replies from the cache if the cache is fresh enough, and otherwise after the next round.
func (p *peerShards) read(c *actor.Context[storeMessage], m read) {
	now := c.Elapsed()
	maxAge := p.counter.config.MaxAge
	isFresh := p.fetched && maxAge > 0 && now-p.freshAsOf <= maxAge

	switch {
	case len(p.peers) == 0 || isFresh:
		p.reply(m)
	case len(p.pendingReads) >= p.counter.config.WaitingMax:
		m.Fail(actor.ErrFull)
	default:
		p.pendingReads = append(p.pendingReads, pendingRead{m, now})
		p.counter.expireAt(c, m.Deadline())
		p.startRound(c)
	}
}

func (p *peerShards) reply(m read) { replySum(m, p.counter.visibleSum()) }

// startRound starts fetching the other nodes' shards, unless a round is already in progress.
func (p *peerShards) startRound(c *actor.Context[storeMessage]) {
	if p.active {
		return
	}

	p.round++
	p.active = true
	p.startedAt = c.Elapsed()
	p.outstanding = len(p.peers)
	p.absent = nil
	p.fallingBack = false
	p.err = nil

	if p.counter.config.Read == FromOwners {
		p.requestFromOwners(c)
	} else {
		p.readAfterWrite(c)
	}
}

// readAfterWrite reads from the store once a recent write has made it serve current values.
func (p *peerShards) readAfterWrite(c *actor.Context[storeMessage]) {
	counter := p.counter
	if counter.config.MaxAge > 0 && counter.wroteWithin(c.Elapsed(), counter.config.MaxAge) {
		p.startedAt = min(p.startedAt, counter.writeStartedAt)
		p.awaitsWrite = counter.writing
		if !p.awaitsWrite {
			p.readStore(c)
		}
		return
	}

	started := counter.write(c)
	if started {
		p.awaitsWrite = true
	} else {
		p.freshen(c)
	}
}

func (p *peerShards) freshen(c *actor.Context[storeMessage]) {
	round := p.round
	node.Freshen(c, p.counter.kv, p.counter.kvOptions(), func(err error) storeMessage { return freshened{round, err} })
}

// resume continues a round that has waited for the storeCounter's write.
func (p *peerShards) resume(c *actor.Context[storeMessage]) {
	if p.awaitsWrite {
		p.awaitsWrite = false
		p.readStore(c)
	}
}

func (m freshened) applyToStore(s *storeCounter, c *actor.Context[storeMessage]) {
	switch p := s.others; {
	case m.round != p.round || !p.active:
	case m.err != nil:
		p.err = m.err
		p.endRound(c)
	default:
		p.readStore(c)
	}
}

func (m shardFetched) applyToStore(s *storeCounter, c *actor.Context[storeMessage]) {
	if p := s.others; m.round == p.round && p.active {
		p.recordShard(c, m)
	}
}

// readStore requests every peer's shard from seq-kv or, during the fallback, those of the absent peers.
func (p *peerShards) readStore(c *actor.Context[storeMessage]) {
	if p.fallingBack {
		for _, index := range p.absent {
			p.fetch(c, index)
		}
		return
	}
	for index := range p.peers {
		p.fetch(c, index)
	}
}

// requestFromOwners requests the shards from the nodes themselves. If a node does not reply in time, its shard is read
// from the store, and it is skipped for a while, so that neither a partition nor its loss blocks reads or hides its
// adds.
func (p *peerShards) requestFromOwners(c *actor.Context[storeMessage]) {
	for index := range p.peers {
		if c.Elapsed() < p.skipUntil[index] {
			p.outstanding--
			p.absent = append(p.absent, index)
			continue
		}
		p.fetch(c, index)
	}
	p.advance(c)
}

// advance starts the fallback or ends the round, unless replies are outstanding.
func (p *peerShards) advance(c *actor.Context[storeMessage]) {
	switch {
	case p.outstanding > 0:
	case len(p.absent) > 0 && !p.fallingBack:
		p.fallingBack = true
		p.outstanding = len(p.absent)
		p.readAfterWrite(c)
	default:
		p.endRound(c)
	}
}

// fetch requests one peer's shard for the current round.
func (p *peerShards) fetch(c *actor.Context[storeMessage], index int) {
	round := p.round
	peer := p.peers[index]
	config := p.counter.config

	if config.Read == FromOwners && !p.fallingBack {
		call := node.Call{Dest: peer, Type: shardType, Within: config.Patience,
			Retry: node.Retry{First: config.Retry, Factor: 2, Jitter: 0.2}}
		node.RPC(c, p.counter.node, call, func(a actor.Answer[shardBody]) storeMessage {
			return shardFetched{round, index, peer, actor.Answer[shard]{Value: a.Value.Shard, Err: a.Err}}
		})
		return
	}

	node.Read(c, p.counter.kv, shardKey(peer), p.counter.kvOptions(), func(a actor.Answer[shard]) storeMessage {
		if node.HasCode(a.Err, maelstrom.KeyDoesNotExist) {
			a = actor.Answer[shard]{} // the peer has not stored any adds yet
		}
		return shardFetched{round, index, peer, a}
	})
}

// fetchRetryDelay is how long the request table gets to make space in its mailbox.
const fetchRetryDelay = time.Millisecond

// applyToStore retries as many rejected requests as are in flight, which estimates how many fit into the mailbox.
func (timerRetryFetch) applyToStore(s *storeCounter, c *actor.Context[storeMessage]) {
	p := s.others
	n := min(len(p.rejected), max(1, p.outstanding-len(p.rejected)))
	for _, index := range p.rejected[:n] {
		p.fetch(c, index)
	}

	p.rejected = p.rejected[n:]
	if len(p.rejected) > 0 {
		c.After(fetchRetryDelay, timerRetryFetch{})
	}
}

// A node that did not reply is skipped for skipFactor times [Config.Patience].
const skipFactor = 3

// recordShard stores a fetched shard. It replaces the cached one, because it was requested later.
func (p *peerShards) recordShard(c *actor.Context[storeMessage], m shardFetched) {
	if errors.Is(m.Err, actor.ErrFull) { // the request has not left this node, so it shows nothing about the peer
		p.rejected = append(p.rejected, m.index)
		if len(p.rejected) == 1 {
			c.After(fetchRetryDelay, timerRetryFetch{})
		}
		return
	}

	switch {
	case m.Err == nil:
		changed := c.Traced() && !p.shards[m.index].equal(m.Value)
		p.shards[m.index] = m.Value
		if changed {
			traceSum(c, p.counter.visibleSum)
		}
		if !p.fallingBack {
			p.decisions.Bypass(m.peer, false)
		}
	case p.counter.config.Read == FromOwners && !p.fallingBack:
		p.absent = append(p.absent, m.index)
		p.decisions.Bypass(m.peer, true)
		p.counter.node.Log().Warn("reads get the shard of a peer from seq-kv; if it is only slow, raise --patience",
			zap.String("peer", p.peers[m.index]), zap.Error(m.Err))
		p.skipUntil[m.index] = c.Elapsed() + skipFactor*p.counter.config.Patience
	default:
		p.err = m.Err
	}

	p.outstanding--
	p.advance(c)
}

// endRound replies to the reads for which the round is fresh enough, and starts another round for the rest.
func (p *peerShards) endRound(c *actor.Context[storeMessage]) {
	p.active = false
	if p.err == nil {
		p.freshAsOf = p.startedAt
		p.fetched = true
	}

	served := 0
	for served < len(p.pendingReads) && p.pendingReads[served].arrived <= p.startedAt+p.counter.config.MaxAge {
		if m := p.pendingReads[served].read; p.err != nil {
			m.Fail(p.err)
		} else {
			p.reply(m)
		}
		served++
	}
	p.pendingReads = append(p.pendingReads[:0], p.pendingReads[served:]...)

	if len(p.pendingReads) > 0 {
		p.startRound(c)
	}
}

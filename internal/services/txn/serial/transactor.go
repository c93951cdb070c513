package serial

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/internal/nodekit/peers"
	"eddy/internal/servicekit/deadline"
)

type (
	// message is a message for the transactor. Its handle method runs on the transactor's goroutine.
	message interface {
		handle(*transactor, *actor.Context[message])
	}

	// rootRead is lin-kv's reply to a read of the root.
	rootRead struct {
		id  string
		err error
	}
	// chunkRead is lww-kv's reply to a read of a chunk.
	chunkRead struct {
		id   string
		text wire.Raw
		err  error
	}
	// chunkWritten is lww-kv's reply to the write of a commit's chunk.
	chunkWritten struct{ err error }
	// rootMoved is lin-kv's reply to the compare-and-set of a commit.
	rootMoved struct{ err error }

	timerBackoff  struct{} // the next commit may begin
	timerDeadline struct{} // the deadline of a request may have passed
)

// step is the phase of the transactor's current round.
type step int

const (
	idle          step = iota // waiting for requests
	readingRoot               // waiting for the root
	readingChunks             // waiting for chunks that transactions need
	writingChunk              // waiting for the write of a commit's chunk
	movingRoot                // waiting for the compare-and-set of a commit
)

// transactor is the actor that executes the transactions of one node. It works in rounds, each of which serves all
// waiting requests. A round reads the root, reads the chunks that are not cached, executes the transactions, writes the
// new tree nodes as one chunk, and moves the root to that chunk with a compare-and-set. If another node has moved the
// root first, the next round retries.
//
// A read-only transaction gets its reply from a root that was read after it arrived. Other transactions take effect
// when the root moves.
type transactor struct {
	config Config
	node   *node.Node
	cache  *cache

	waiting requests
	step    step
	root    string  // ID of the root's chunk; empty if there is no tree yet
	reads   int     // number of chunk reads in flight
	loaded  int     // number of requests at the front of waiting whose chunks are cached
	commit  *commit // the commit in flight, or nil

	incarnation string // included in the IDs of this incarnation's chunks
	chunks      uint64 // number of chunks created by this incarnation

	alarm        deadline.Alarm `eddy:"-"`
	backoffUntil time.Duration  // earliest start of the next commit
	backoffTimer bool           // a timerBackoff is pending

	// latest and previous are chunk.commits as of this node's last commit, and as of the commit before that.
	latest, previous map[string]string
}

// commit is an attempt to move the root.
type commit struct {
	id       string
	base     string // the root that the transactions were executed on
	chunk    *chunk
	text     wire.Raw
	requests requests
	answers  []wire.Raw
}

func newTransactor(c *actor.Context[message], n *node.Node, config Config) actor.Actor[message] {
	return &transactor{
		config:      config,
		node:        n,
		cache:       newCache(config.CacheChunks),
		incarnation: strconv.FormatUint(c.Rand().Uint64()>>incarnationShift, 36),
	}
}

// incarnationShift leaves 40 random bits, enough to distinguish the few incarnations of one node.
const incarnationShift = 24

// rootKey is the key in lin-kv that holds the ID of the root.
const rootKey = "root"

// Receive handles one message, then begins a round if there is work.
func (t *transactor) Receive(c *actor.Context[message], m message) {
	m.handle(t, c)
	if deadline.IsDue(c, &t.alarm) {
		timerDeadline{}.handle(t, c)
	}
	if t.step == idle {
		t.begin(c)
	}
}

func (timerBackoff) handle(t *transactor, _ *actor.Context[message]) { t.backoffTimer = false }

func (timerDeadline) handle(t *transactor, c *actor.Context[message]) {
	due := t.alarm.Rang(c.Elapsed())
	next := t.expire(due)
	deadline.Set[message](c, &t.alarm, next, timerDeadline{})
}

func (m txnRequest) handle(t *transactor, c *actor.Context[message]) {
	parsed, err := parse(m.Body.Txn)
	switch {
	case err != nil:
		m.Fail(err)
		return
	case len(t.waiting) >= waitingMax:
		m.Fail(actor.ErrFull)
		return
	}

	r := &request{transaction: parsed, client: m}
	if t.config.Bug == StaleRead && parsed.reads() && t.root != "" && t.isCached(r) {
		r.reply(parsed.execute(t.draft()))
		return
	}

	t.waiting = append(t.waiting, r)
	deadline.Set[message](c, &t.alarm, m.Deadline(), timerDeadline{})
}

// begin starts a round if there is work to do. During a backoff, only reads or an unresolved commit start one.
func (t *transactor) begin(c *actor.Context[message]) {
	reads := func(r *request) bool { return r.reads() }
	switch backoff := t.backoffUntil - c.Elapsed(); {
	case len(t.waiting) == 0 && t.commit == nil:
	case backoff <= 0 || t.commit != nil || slices.ContainsFunc(t.waiting, reads):
		t.readRoot(c)
	case !t.backoffTimer:
		t.backoffTimer = true
		c.After(backoff, timerBackoff{})
	}
}

// readRoot begins a round by reading the root from lin-kv.
func (t *transactor) readRoot(c *actor.Context[message]) {
	t.step = readingRoot
	t.loaded = 0
	t.cache.evict()
	for _, r := range t.waiting {
		r.fresh = true
	}

	now := c.Elapsed()
	node.Read(c, t.node.LinKV(), rootKey, t.retries(), func(a actor.Answer[string]) message {
		return resultOf(rootRead{a.Value, a.Err}, a.Err, now)
	})
}

// expire fails the requests whose deadline has passed, and returns the earliest deadline of the others.
func (t *transactor) expire(now time.Duration) (next time.Duration) {
	next = deadline.Never
	expire := func(list requests, committing bool) {
		for _, r := range list {
			if r.client.Deadline() <= now {
				r.expire(committing)
			} else if !r.done {
				next = min(next, r.client.Deadline())
			}
		}
	}

	expire(t.waiting, false)
	for i, r := range t.waiting {
		if r.done && i < t.loaded {
			t.loaded = 0 // loaded counts from the front of waiting, which is about to change
		}
	}
	t.waiting = t.waiting.open()

	if t.commit != nil {
		expire(t.commit.requests, true)
	}
	return next
}

// retries returns the retry policy for requests to the stores. Retries are safe because writing a chunk and moving the
// root are both idempotent.
func (t *transactor) retries() node.KVOptions {
	return node.KVOptions{
		Within: max(storeTimeout, 2*t.config.Retry),
		Retry:  node.Retry{First: t.config.Retry, Factor: 2, Jitter: 0.2},
	}
}

func (m rootRead) handle(t *transactor, c *actor.Context[message]) {
	switch {
	case m.err == nil:
		t.root = m.id
	case node.HasCode(m.err, maelstrom.KeyDoesNotExist):
		t.root = ""
	default:
		t.step = idle // the next round retries, until the requests expire
		if t.commit != nil && len(t.commit.requests.open()) == 0 {
			t.commit = nil
		}
		return
	}

	t.step = readingChunks
	t.reads = 0
	t.load(c)
}

// load reads the required chunks that are not cached, and then executes the transactions. The next chunk on a path is
// known only once its parent is cached, so this can take one round trip for each level of the tree.
func (t *transactor) load(c *actor.Context[message]) {
	if t.root != "" && t.cache.get(t.root) == nil {
		t.readChunk(c, t.root)
		return
	}
	if t.commit != nil && !t.resolve(c) {
		return
	}

	if t.loaded == 0 {
		t.loaded = min(len(t.waiting), batchMax)
	}
	asked := map[string]bool{}
	root := t.tree()
	for _, r := range t.waiting[:t.loaded] {
		for _, m := range r.transaction {
			if _, missing := root.find(m.Name, t.cache.node); missing != "" && !asked[missing] {
				asked[missing] = true
				t.readChunk(c, missing)
			}
		}
	}

	if len(asked) == 0 {
		t.execute(c)
	}
}

// tree returns the tree at the current root, whose chunk must be cached.
func (t *transactor) tree() ref {
	if t.root == "" {
		return ref{}
	}
	return t.cache.get(t.root).root(t.root)
}

func (t *transactor) readChunk(c *actor.Context[message], id string) {
	t.reads++
	now := c.Elapsed()
	node.Read(c, t.node.LWWKV(), id, t.retries(), func(a actor.Answer[wire.Raw]) message {
		return resultOf(chunkRead{id, a.Value, a.Err}, a.Err, now)
	})
}

// handle caches a chunk, or retries the read. Every chunk of the tree was written before the root moved, so lww-kv has
// it, although it may not be visible on all replicas yet.
func (m chunkRead) handle(t *transactor, c *actor.Context[message]) {
	t.reads--
	if m.err != nil {
		if len(t.waiting) > 0 || t.commit != nil {
			t.readChunk(c, m.id)
		}
	} else {
		read, err := parseChunk(m.id, m.text)
		if err != nil {
			panic("serial: lww-kv contains an invalid chunk: " + err.Error())
		}
		t.cache.put(m.id, read)
	}

	switch {
	case t.reads > 0:
	case m.err != nil:
		t.step = idle
	default:
		t.load(c)
	}
}

// isCached reports whether all chunks that a transaction needs are cached.
func (t *transactor) isCached(r *request) bool {
	if t.root != "" && t.cache.get(t.root) == nil {
		return false
	}

	root := t.tree()
	for _, m := range r.transaction {
		if _, missing := root.find(m.Name, t.cache.node); missing != "" {
			return false
		}
	}
	return true
}

// execute replies to the read-only transactions. It then starts a commit of the others, including any that arrived in
// the meantime and need no further chunks.
func (t *transactor) execute(c *actor.Context[message]) {
	state := t.draft()
	var rest, batch requests
	writes := false
	for i, r := range t.waiting {
		switch {
		case r.fresh && i < t.loaded && r.reads():
			r.reply(r.execute(state))
		case len(batch) < batchMax && (i < t.loaded || t.isCached(r)):
			batch = append(batch, r)
			writes = writes || !r.reads()
		default:
			rest = append(rest, r)
		}
	}

	if !writes || c.Elapsed() < t.backoffUntil {
		t.waiting = t.waiting.open()
		t.step = idle
		return
	}

	t.waiting = rest
	t.loaded = 0
	t.beginCommit(c, state, batch)
}

// beginCommit starts the commit of a batch. While its chunk is too large for any node to read it back, the second half
// of the batch returns to the queue. A single transaction whose chunk is too large fails.
func (t *transactor) beginCommit(c *actor.Context[message], state overlay, batch requests) {
	t.commit = t.newCommit(state, batch)

	limit := peers.PayloadMax(t.node)
	for len(t.commit.text) > limit {
		if len(batch) == 1 {
			batch[0].client.Fail(peers.TooLong(len(t.commit.text), limit))
			t.abandonRound()
			return
		}

		half := len(batch) / 2
		t.waiting = slices.Concat(batch[half:], t.waiting)
		batch = batch[:half]
		t.commit = t.newCommit(t.draft(), batch)
	}

	t.writeChunk(c)
}

// abandonRound stops the current round, and discards its commit.
func (t *transactor) abandonRound() {
	t.commit = nil
	t.step = idle
}

// newCommit executes transactions sequentially and builds a chunk from their changes.
func (t *transactor) newCommit(state overlay, batch requests) *commit {
	t.chunks++
	id := fmt.Sprintf("%s-%s-%s", t.node.ID(), t.incarnation, strconv.FormatUint(t.chunks, 36))
	attempt := &commit{id: id, base: t.root, requests: batch}
	for _, r := range batch {
		attempt.answers = append(attempt.answers, r.execute(state))
	}

	commits := map[string]string{}
	if t.root != "" {
		maps.Copy(commits, t.cache.get(t.root).commits)
	}
	commits[t.node.ID()] = id

	tree := t.tree().with(state.changed, 0, t.config.ChunkBytes, t.cache.node)
	attempt.chunk, attempt.text = newChunk(tree, commits)
	return attempt
}

func (t *transactor) writeChunk(c *actor.Context[message]) {
	t.step = writingChunk
	now := c.Elapsed()
	node.Write(c, t.node.LWWKV(), t.commit.id, t.commit.text, t.retries(), func(err error) message {
		return resultOf(chunkWritten{err}, err, now)
	})
}

func (m chunkWritten) handle(t *transactor, c *actor.Context[message]) {
	switch {
	case m.err == nil:
		t.moveRoot(c)
	case len(t.commit.requests.open()) == 0:
		t.abandonRound()
	default:
		t.writeChunk(c)
	}
}

// moveRoot moves the root to the chunk of the commit, unless another node has moved it.
func (t *transactor) moveRoot(c *actor.Context[message]) {
	to := t.commit
	t.step = movingRoot
	now := c.Elapsed()
	moved := func(err error) message { return resultOf(rootMoved{err}, err, now) }
	switch {
	case t.config.Bug == BlindRoot:
		node.Write(c, t.node.LinKV(), rootKey, to.id, t.retries(), moved)
	case to.base == "":
		node.CompareAndSet(c, t.node.LinKV(), rootKey, nil, to.id, true, t.retries(), moved)
	default:
		node.CompareAndSet(c, t.node.LinKV(), rootKey, to.base, to.id, false, t.retries(), moved)
	}
}

// handle replies to the requests of the commit. After an error, the root may have moved anyway, because a retried
// compare-and-set fails on the value that the first attempt wrote. The next round finds out; see resolve.
func (m rootMoved) handle(t *transactor, c *actor.Context[message]) {
	t.step = idle
	if m.err == nil {
		t.committed(c)
		t.backOff(c)
	}
}

// resolve determines the outcome of a commit that got no definite reply, and reports whether the round may continue.
// The current root's chunk must be cached. The root never returns to an earlier value. So once it differs from the base
// of the commit, either the commit is in the root's history as this node's last one, or it never will be.
func (t *transactor) resolve(c *actor.Context[message]) bool {
	switch {
	case t.root != "" && t.cache.get(t.root).commits[t.node.ID()] == t.commit.id:
		t.committed(c)
	case t.root != t.commit.base:
		t.conflict(c)
	case len(t.commit.requests.open()) == 0:
		t.commit = nil
	default:
		t.moveRoot(c)
		return false
	}
	return true
}

// committed replies to the transactions of a successful commit.
func (t *transactor) committed(c *actor.Context[message]) {
	done := t.commit
	t.commit = nil
	t.latest = done.chunk.commits

	done.chunk.saved(done.id)
	if c.Traced() {
		c.Trace(actor.RecordState, actor.Fact{About: "commit", Value: done.id})
	}
	t.cache.put(done.id, done.chunk)
	if t.config.Bug == StaleRead {
		t.root = done.id
	}

	for i, r := range done.requests {
		r.reply(done.answers[i])
	}
}

// conflict puts the transactions of a commit back at the front of the queue, because another node committed first.
// Transactions that have no time left for another commit fail now, while it is certain that they did not take effect.
func (t *transactor) conflict(c *actor.Context[message]) {
	lost := t.commit
	t.commit = nil
	t.loaded = 0
	if c.Traced() {
		c.Trace(actor.RecordRetry, actor.Fact{About: "conflict", Value: lost.id + " with " + t.root})
	}

	again := lost.requests.open()
	for _, r := range again {
		r.fresh = true // the request arrived before the root was read
		r.conflicted = true
		if r.client.Deadline()-c.Elapsed() < commitLatencies*t.config.Raft.Latency {
			r.expire(false)
		}
	}
	t.waiting = append(again.open(), t.waiting...)
}

// backOff delays the next commit after a successful one, in proportion to the number of other nodes that have committed
// since this node's previous commit. This node already has the newest tree, so without the delay it would win every
// race and starve the others without noticing. Requests that arrive during the delay are committed together.
func (t *transactor) backOff(c *actor.Context[message]) {
	others := 0
	for _, id := range t.node.IDs() {
		if id != t.node.ID() && t.previous[id] != t.latest[id] {
			others++
		}
	}

	t.previous = t.latest
	if len(t.node.IDs()) > 1 {
		t.backoffUntil = c.Elapsed() + t.config.Pause*time.Duration(max(others, 1))
	}
}

// draft returns an overlay on the current tree. It can execute only transactions whose chunks are cached.
func (t *transactor) draft() overlay {
	root := t.tree()
	return over(func(key string) wire.Raw {
		list, missing := root.find(key, t.cache.node)
		if missing != "" {
			panic("serial: chunk " + missing + " is not cached")
		}
		return list
	})
}

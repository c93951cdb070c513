package lock

import (
	"fmt"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/internal/actorkit/describe"
	"eddy/internal/base/setting"
	"eddy/internal/services/kv"
)

// Config configures the lock service. Raft configures the replicated log that holds the locks.
type Config struct {
	Raft kv.Config
	// Bug enables a deliberate bug, to verify that tests detect it.
	Bug Bug
}

// Bug names a deliberate bug, which tests are expected to detect.
type Bug string

// The deliberate bugs.
const (
	ImpatientLease Bug = "impatient-lease" // a lease expires after half its time
	StaleSighting  Bug = "stale-sighting"  // an expired lease is taken over although it was renewed or replaced
	AnyToken       Bug = "any-token"       // any token releases a lock
	TokensRepeat   Bug = "tokens-repeat"   // all holders get the same token
)

const (
	ttlMsMax   = 3_600_000 // an hour
	driftShare = 10        // nodes wait 1/driftShare longer than the holder, to allow for clock drift
)

// Check returns an error if the configuration is invalid.
func (c Config) Check() error { return c.Settings().Complete(c.Raft.Check) }

// Unused returns an error if a field is set that has no effect on locks.
func (c Config) Unused() error {
	if c.Raft.Read == "" {
		return nil
	}
	return setting.Errorf("{read} has no effect on requests: every operation on a lock goes through the log")
}

// Settings describes the fields of c.Raft as settings, from which flags are derived.
func (c *Config) Settings() setting.List {
	return c.Raft.Settings().WithDefault("client-timeout", 5*time.Second)
}

func (c Config) filled() Config {
	c.Settings().Fill()
	return c
}

// Bodies of client requests and replies. A lock's name is a string, and a token is a positive integer.
type (
	acquireBody struct {
		ID    int64  `json:"msg_id"`
		Lock  string `json:"lock" wire:"required"`
		TTLMs int64  `json:"ttl_ms" wire:"required"`
	}
	acquiredBody struct {
		Token int64 `json:"token"`
	}
	tokenBody struct {
		ID    int64  `json:"msg_id"`
		Lock  string `json:"lock" wire:"required"`
		Token int64  `json:"token" wire:"required"`
	}
)

// message is a message for the locks actor. Its handle method runs on the actor's goroutine.
type (
	message interface {
		handle(*locks, *actor.Context[message])
	}

	acquireRequest struct {
		node.Request[acquireBody, acquiredBody]
	}
	renewRequest struct {
		node.Request[tokenBody, node.None]
	}
	releaseRequest struct {
		node.Request[tokenBody, node.None]
	}

	// done carries the encoded outcome of a request's command.
	done struct {
		request
		lock string
		text wire.Raw
		err  error
	}
	// request is a client request. Its respond method replies with a successful outcome, or returns the error to send
	// to the client.
	request interface {
		respond(outcome) error
		Fail(error)
		Deadline() time.Duration
	}
	// tokenRequest is a renewRequest or a releaseRequest.
	tokenRequest struct {
		node.Request[tokenBody, node.None]
	}
)

// Describe implements [describe.Message].
func (m done) Describe(d *describe.Description) {
	d.AddIf(m.err == nil, "result for lock {lock}: {result}", m.lock, m.text)
	d.AddIf(m.err != nil, "the command for lock {lock} failed with {error}", m.lock, m.err)
}

// Service returns the lock service.
func Service(config Config) node.Service {
	return func(n *node.Node) error {
		config := config.filled()
		config.Raft.Owner = "lock"
		log, err := kv.Replicate(n, config.Raft, table{config.Bug})
		if err != nil {
			return err
		}

		to := actor.Spawn(n, "locks", func(*actor.Context[message]) actor.Actor[message] {
			return &locks{log: log, config: config, held: map[string]sighting{}}
		}, actor.WhenFull(actor.Reject))
		node.Route[acquireRequest](n, "acquire", to)
		node.Route[renewRequest](n, "renew", to)
		node.Route[releaseRequest](n, "release", to)
		return nil
	}
}

// locks is the actor that turns client requests into commands for the replicated log.
type locks struct {
	log    kv.Log
	config Config
	held   map[string]sighting // for each lock, the lease that last blocked a request
}

// sighting records a lease and when this node first saw it.
type sighting struct {
	lease lease
	since time.Duration
}

// Receive handles a request, or the outcome of one.
func (l *locks) Receive(c *actor.Context[message], m message) { m.handle(l, c) }

func (m acquireRequest) handle(l *locks, c *actor.Context[message]) {
	if ttl := m.Body.TTLMs; ttl < 1 || ttl > ttlMsMax {
		m.Fail(node.Errorf(maelstrom.MalformedRequest, "ttl_ms is %d: expected 1 to %d", ttl, ttlMsMax))
		return
	}

	cmd := command{Op: acquire, Lock: m.Body.Lock, TTLMs: m.Body.TTLMs, Expired: l.expired(c, m.Body.Lock)}
	l.execute(c, m, transactionOf(m.Request, m.Body.ID), cmd)
}

func (m acquireRequest) respond(o outcome) error {
	if !o.Done {
		return node.Errorf(maelstrom.PreconditionFailed, "lock %q is held: %s", m.Body.Lock, o.Held)
	}
	m.Reply(acquiredBody{o.Token})
	return nil
}

func (m renewRequest) handle(l *locks, c *actor.Context[message]) {
	l.executeToken(c, tokenRequest(m), renew)
}
func (m releaseRequest) handle(l *locks, c *actor.Context[message]) {
	l.executeToken(c, tokenRequest(m), release)
}

func (l *locks) executeToken(c *actor.Context[message], m tokenRequest, op operation) {
	l.execute(c, m, transactionOf(m.Request, m.Body.ID), command{Op: op, Lock: m.Body.Lock, Token: m.Body.Token})
}

func (m tokenRequest) respond(o outcome) error {
	if !o.Done {
		return node.Errorf(maelstrom.PreconditionFailed,
			"token %d does not hold lock %q: %s", m.Body.Token, m.Body.Lock, o.Held)
	}
	m.Reply(node.None{})
	return nil
}

// transactionOf returns a transaction that identifies the client's request, if the client expects a reply.
func transactionOf[Q, A any](r node.Request[Q, A], id int64) (t kv.Transaction) {
	if r.WantsReply() {
		t.Client = r.From
		t.ID = id
	}
	return t
}

// execute submits the command for a request to the log.
func (l *locks) execute(c *actor.Context[message], r request, t kv.Transaction, cmd command) {
	t.Body = encode(cmd)
	kv.Execute(c, l.log.Until(r.Deadline()), t, l.config.Raft.ClientTimeout, func(text wire.Raw, err error) message {
		return done{r, cmd.Lock, text, err}
	})
}

func (m done) handle(l *locks, c *actor.Context[message]) {
	if m.err == nil {
		var o outcome
		decode(m.text, &o)
		l.note(c, m.lock, o)
		m.err = m.respond(o)
	}
	if m.err != nil {
		m.Fail(m.err)
	}
}

// note records the lease under which a lock is held, or forgets it if the outcome names none.
func (l *locks) note(c *actor.Context[message], lock string, o outcome) {
	switch {
	case o.Held == nil:
		delete(l.held, lock)
	case l.held[lock].lease != *o.Held:
		l.held[lock] = sighting{*o.Held, c.Elapsed()}
	}
}

// expired returns the lease on a lock if this node has seen it for longer than its time-to-live, or nil otherwise.
func (l *locks) expired(c *actor.Context[message], lock string) *lease {
	s, known := l.held[lock]
	ttl := time.Duration(s.lease.TTLMs) * time.Millisecond
	if l.config.Bug == ImpatientLease {
		ttl /= 2
	}

	if !known || c.Elapsed()-s.since < ttl+ttl/driftShare {
		return nil
	}
	return &s.lease
}

// String describes the holder of a lock, for use in error messages.
func (l *lease) String() string {
	if l == nil {
		return "the lock is free"
	}
	return fmt.Sprintf("token %d holds it, with a lease of %d ms", l.Token, l.TTLMs)
}

package contract

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"time"
	"weak"

	"eddy/actor"
)

// A program is not generated in advance. Each item carries a seed from which its handler draws what it does next, so
// that actors share no state, and the race detector sees only the ordering that the runtime itself provides.

const (
	maxDepth  = 4 // length of the longest chain of steps
	shortTime = 2 * time.Millisecond
	briefly   = shortTime / 100
)

// peer is an actor that can be addressed.
type peer struct {
	*spec
	ref actor.Ref[message]
}

// message is the message type of all actors. The zero message is a tick.
type message struct {
	run     *run
	item    *item
	reply   actor.Reply[uint64]
	outcome bool // the message is the outcome of the item, rather than the item itself
	answer  actor.Answer[uint64]
	state   *ballast // set in the message of a timer, so that a timer that is not released retains the incarnation
}

// Refuse implements [actor.Refusable].
func (m message) Refuse(cause error) {
	if m.item != nil {
		m.run.log(event{kind: refused, actor: m.item.to, item: m.item, err: cause})
	}
}

// foreignRequest stands for a request that the runtime has not made, such as a node's.
type foreignRequest struct{ message }

func (r foreignRequest) Fail(cause error) { r.Refuse(cause) }

// ballast stands for the memory of an incarnation. Every function that the incarnation gives to the runtime refers to
// it.
type ballast struct{ _ [64]byte }

// member is one incarnation of an actor.
type member struct {
	run         *run
	spec        *spec
	c           *actor.Context[message]
	incarnation int
	state       *ballast
	peers       []peer
	random      *rand.Rand // draws the actions of the constructor, Idle and Stopped
	idleActions int        // number of further calls of Idle that do something
	steps       int        // written by every step, so that the race detector notices overlapping steps

	timers    []pendingTimer
	watches   []pendingWatch
	deferred  []message        // requests to answer in a later step
	respawned map[string]*spec // for each name that has been reused, its latest child
}

type pendingTimer struct {
	item  *item
	timer actor.Timer
}

type pendingWatch struct {
	item   *item
	target actor.Ref[message]
}

// idler is a member with an Idle method.
type idler struct{ *member }

func (m idler) Idle() {
	m.step(event{kind: idled}, func() {
		if m.idleActions > 0 {
			m.idleActions--
			m.doer(m.random, maxDepth-2, m.peers, nil).actSome()
		}
	})
}

func (m *member) Stopped() {
	m.step(event{kind: stopped}, func() {
		if !m.spec.quiet && m.random.IntN(2) == 0 {
			m.doer(m.random, maxDepth-2, m.peers, nil).actSome()
		}
	})
}

func (m *member) cleanUp(number int) {
	m.step(event{kind: cleaned, value: uint64(number)}, func() {
		switch n := m.random.IntN(10); {
		case m.spec.quiet:
		case n == 0:
			panic("as planned")
		case n == 1 && m.run.world.survivesGoexit():
			runtime.Goexit()
		case n == 2:
			m.doer(m.random, maxDepth, m.peers, nil).setTimer(0)
		case n == 3:
			m.doer(m.random, maxDepth, m.peers, nil).startWork()
		}
	})
}

func (r *run) constructor(s *spec, peers []peer) actor.Constructor[message] {
	return func(c *actor.Context[message]) actor.Actor[message] {
		m := &member{run: r, spec: s, c: c, incarnation: c.Restarts(), state: new(ballast), idleActions: 2}
		m.peers = append(slices.Clip(peers), peer{s, c.Self()})
		m.random = rand.New(rand.NewPCG(s.seed, uint64(m.incarnation)))

		m.step(event{kind: constructed, state: weak.Make(m.state)}, func() {
			c.Rand().Uint64()
			c.Now()
			for i := range s.cleanups {
				c.Cleanup(func() { m.cleanUp(i) })
			}
			if s.flaky && m.incarnation < 6 {
				m.failLater()
			}
			if m.incarnation < 4 && m.random.IntN(2) == 0 { // The limit ends chains of restarts that cause each other.
				m.doer(m.random, s.depth+1, m.peers, nil).actSome()
			}
		})

		if m.incarnation >= 4 {
			m.idleActions = 0
		}
		if s.idler {
			return idler{m}
		}
		return m
	}
}

// step logs the beginning and the end of f, which the runtime has called in the actor's goroutine.
func (m *member) step(begin event, f func()) {
	m.steps++
	m.log(begin)

	ok := false
	defer func() { m.log(event{kind: left, item: begin.item, ok: ok}) }()
	f()
	ok = true
}

func (m *member) log(e event) {
	e.actor = m.spec
	e.incarnation = m.incarnation
	m.run.log(e)
}

func (m *member) Receive(_ *actor.Context[message], msg message) {
	it := msg.item
	if it == nil {
		return
	}

	begin := event{kind: handled, item: it}
	if msg.outcome {
		begin.kind = resolved
		begin.err = msg.answer.Err
		begin.value = msg.answer.Value
	}

	m.step(begin, func() {
		d := m.doer(rand.New(rand.NewPCG(it.seed, uint64(len(begin.kind)))), it.depth+1, it.peers, it)
		switch {
		case it.fails:
			panic("as planned")
		case it.holds != nil:
			m.run.world.hold(it.holds)
		case it.kind == watch && it.to != nil && d.random.IntN(2) == 0:
			d.respawn(it.to)
		case it.kind == timer && it.delay <= 0 && it.depth < maxDepth+3: // A job that is split into steps.
			d.setTimer(0)
		case !msg.outcome && (it.kind == ask || it.kind == call):
			d.serve(msg)
		case it.kind == hop:
			msg.item = it.request
			d.serve(msg)
		}
		d.actSome()
	})
}

// doer makes random calls from one place: a step of an actor, work that was started by Do, or a goroutine outside the
// actors.
type doer struct {
	run      *run
	member   *member // nil unless the place is a step
	mayBlock bool
	random   *rand.Rand
	depth    int
	peers    []peer
	cause    *item // the item whose handler this is, or nil
}

func (m *member) doer(random *rand.Rand, depth int, peers []peer, cause *item) *doer {
	return &doer{run: m.run, member: m, random: random, depth: depth, peers: peers, cause: cause}
}

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

func (d *doer) log(e event) {
	if d.member != nil {
		d.member.log(e)
	} else {
		d.run.log(e)
	}
}

// invoke completes an item, and logs that its call is about to be made.
func (d *doer) invoke(it item) *item {
	it.seed = d.random.Uint64()
	it.depth = max(it.depth, d.depth)
	it.peers = d.peers
	it.inWork = !d.mayBlock && d.member == nil
	if d.member != nil {
		it.from = d.member.spec
		it.incarnation = d.member.incarnation
	}

	d.log(event{kind: invoked, item: &it})
	return &it
}

// duration returns a delay or a timeout.
func (d *doer) duration() time.Duration {
	short := d.random.N(shortTime)
	return pick(d.random, short, short, short, short, 0, -1, math.MinInt64, forever, forever)
}

// target returns the receiver of a call. Occasionally it is the zero Ref.
func (d *doer) target() peer {
	switch n := d.random.IntN(40); {
	case n == 0:
		return peer{}
	case n < 12: // Prefer the newest actor, so that children are addressed too.
		return d.peers[len(d.peers)-1]
	}
	return pick(d.random, d.peers...)
}

// actSome performs a few random actions, unless the chain of steps is long enough.
func (d *doer) actSome() {
	if d.depth > maxDepth {
		return
	}
	for range d.random.IntN(4) {
		d.act()
	}
}

func (d *doer) act() {
	m := d.member
	n := d.random.IntN(100)

	switch {
	case m == nil:
		d.actOutside(n)
	case m.spec.isSink() && n < 36: // A sink must not send.
	case n < 18:
		d.send(d.target(), 0)
	case n < 30:
		d.ask(d.target(), 0)
	case n < 36:
		d.burst(d.target())
	case n < 43:
		d.spawnChild()
	case n < 50:
		d.startWork()
	case n < 62:
		d.setTimer(d.duration())
	case n < 67:
		d.cancelTimer()
	case n < 69:
		d.unwatch()
	case n < 77:
		d.watch(d.target(), anyTarget)
	case n < 82:
		d.replyToDeferred()
	case n < 88:
		d.useContext()
		d.run.world.stall(briefly)
		if d.run.history.hurried && n == 87 {
			d.run.world.stall(2 * shortTime)
		}
	case n < 91:
		if len(d.peers) > 0 {
			d.stop(d.peers[len(d.peers)-1])
		}
	case n < 93:
		it := d.invoke(item{kind: stop, to: m.spec})
		m.c.Stop()
		d.log(event{kind: returned, item: it, ok: true})
	case n < 99 || !d.run.world.survivesGoexit():
		panic("as planned")
	default:
		runtime.Goexit()
	}
}

// useContext makes the calls that have no effect on other actors.
func (d *doer) useContext() {
	c := d.member.c
	if c.Traced() {
		c.Trace(actor.RecordState, actor.Fact{About: actor.FactLearned, Value: c.Message().String()})
	}
	c.Source()
	c.Elapsed()
	c.System().Output([]byte(c.Path()))
	if _, err := actor.External(c, func() (int, error) { return 0, nil }); err != nil {
		panic(err)
	}
}

// actOutside performs one of the actions that need no Context.
func (d *doer) actOutside(n int) {
	switch to := d.target(); {
	case n < 50:
		d.send(to, 0)
	case n < 65:
		for range 3 + d.random.IntN(10) {
			d.send(to, maxDepth)
		}
	case n < 70 && d.mayBlock:
		d.await(to)
	case n < 90 && d.mayBlock:
		d.call(to, d.duration())
	case n < 92:
		d.stop(to)
	case n < 97 && d.mayBlock:
		d.spawn(d.run.sys, d.run.newSpec(d.random, nil, d.depth), spawn)
	}
}

// send sends a message. minDepth limits what its handler does.
func (d *doer) send(to peer, minDepth int) {
	how := d.random.IntN(6)
	waits := d.mayBlock && (how == 2 || how == 3) && (to.spec == nil || !to.staysDown())
	it := d.invoke(item{
		kind:     send,
		to:       to.spec,
		waits:    waits || (to.spec != nil && to.isSink()),
		blocks:   waits,
		depth:    minDepth,
		forwards: how == 4,
		tries:    how == 5,
	})

	msg := message{run: d.run, item: it}
	var delivery actor.Delivery
	request := pick[interface{ Fail(error) }](d.random, nil, foreignRequest{msg})
	switch {
	case it.forwards:
		delivery = to.ref.Forward(msg, request)
	case it.tries:
		delivery = to.ref.TryForward(msg, request)
	case waits && how == 2:
		delivery = to.ref.SendWait(msg)
	case waits:
		delivery = to.ref.SendFrom(msg, &actor.Source{ID: actor.MessageID{Of: "outside", N: 1}})
	default:
		delivery = to.ref.Send(msg)
	}
	d.log(event{kind: returned, item: it, delivery: delivery})
}

func (d *doer) ask(to peer, minDepth int) {
	m := d.member
	timeout := d.duration()
	if minDepth > 0 {
		timeout = forever
	}
	it := d.invoke(item{kind: ask, to: to.spec, delay: timeout, waits: to.spec != nil && to.isSink(), depth: minDepth})

	build := func(r actor.Reply[uint64]) message { return message{run: m.run, item: it, reply: r} }
	wrap := m.wrap(it)
	switch d.random.IntN(3) {
	case 0:
		actor.Ask(m.c, to.ref, timeout, build, wrap)
	case 1:
		actor.AskBy(actor.ToMessage(m.c, wrap), to.ref, timeout, build)
	default:
		actor.AskFor(m.c, to.ref, timeout, build, func(a actor.Answer[uint64]) { m.Receive(m.c, wrap(a)) })
	}
	d.log(event{kind: returned, item: it})
}

// wrap returns the function that turns the outcome of an item into a message.
func (m *member) wrap(it *item) func(actor.Answer[uint64]) message {
	return func(a actor.Answer[uint64]) message {
		return message{run: m.run, item: it, outcome: true, answer: a, state: m.state}
	}
}

// burst sends so many requests and messages that the replies overflow the sender's mailbox.
func (d *doer) burst(to peer) {
	for range 6 + d.random.IntN(8) {
		if d.random.IntN(4) == 0 {
			d.send(to, maxDepth)
		} else {
			d.ask(to, maxDepth)
		}
	}
}

// errTired is the cause with which the context of a call expires.
var errTired = errors.New("tired of waiting")

// call makes a blocking request. Only the last call of a program has no deadline.
func (d *doer) call(to peer, timeout time.Duration) {
	last := d.depth > maxDepth
	if !last {
		timeout = min(timeout, 3*shortTime)
	}
	it := d.invoke(item{kind: call, to: to.spec, delay: timeout, waits: to.spec != nil && to.isSink()})

	build := func(r actor.Reply[uint64]) message { return message{run: d.run, item: it, reply: r} }
	var a actor.Answer[uint64]
	withContext := d.random.IntN(2) == 0
	switch {
	case withContext && last:
		a.Value, a.Err = actor.CallContext(context.Background(), to.ref, build)
	case withContext && timeout > 0 && d.run.world.hasContexts():
		ctx, cancel := context.WithCancelCause(context.Background())
		d.run.world.after(timeout, func() { cancel(errTired) })
		a.Value, a.Err = actor.CallContext(ctx, to.ref, build)
		if a.Err == errTired {
			a.Err = actor.ErrTimeout
		}
	default:
		a.Value, a.Err = actor.Call(to.ref, timeout, build)
	}
	d.log(event{kind: returned, item: it, value: a.Value, err: a.Err})
}

// errDeclined is the error with which actors fail requests.
var errDeclined = errors.New("declined")

// serve decides what to do with a request.
func (d *doer) serve(request message) {
	m := d.member
	n := d.random.IntN(20)

	switch {
	case request.item.depth > maxDepth || n == 0: // Never reply.
	case n >= 15 && !m.spec.isSink():
		if n >= 18 { // Forwarding undoes this, so the history does not show it.
			request.reply.Keep(m.c)
		}
		d.forward(request)
	case n < 4:
		request.reply.Keep(m.c)
		d.log(event{kind: kept, item: request.item})
		fallthrough
	case n < 5:
		m.deferred = append(m.deferred, request)
	case n < 6 && !m.spec.isSink():
		d.delegate(request)
	case n < 7:
		d.reply(request)
		request.reply.Send(0)
		d.log(event{kind: repeated, item: request.item})
	case n < 10 && request.item.from != nil && !m.spec.isSink(): // A message and a reply must keep their order.
		for _, requester := range d.peers {
			if requester.spec == request.item.from {
				d.send(requester, maxDepth)
				d.reply(request)
				d.send(requester, maxDepth)
				return
			}
		}
		fallthrough
	default:
		d.reply(request)
	}
}

// forward passes a request on. If it has only tried a receiver that does not accept it, it draws another one.
func (d *doer) forward(request message) {
	to := d.target()
	tries := d.random.IntN(2) == 0
	it := d.invoke(item{
		kind:     hop,
		to:       to.spec,
		request:  request.item,
		waits:    to.spec != nil && to.isSink(),
		forwards: !tries,
		tries:    tries,
	})

	pass := to.ref.Forward
	if tries {
		pass = to.ref.TryForward
	}
	delivery := pass(message{run: d.run, item: it, reply: request.reply}, request.reply)
	d.log(event{kind: returned, item: it, delivery: delivery})

	if tries && delivery != actor.Accepted {
		d.forward(request)
	}
}

// reply completes a request with the request's seed, or with an error.
func (d *doer) reply(request message) {
	d.log(event{kind: replying, item: request.item})
	if request.item.seed%8 == 0 {
		request.reply.Fail(errDeclined)
	} else {
		request.reply.Send(request.item.seed)
	}
	d.log(event{kind: replied, item: request.item})
}

func (d *doer) replyToDeferred() {
	if m := d.member; len(m.deferred) > 0 {
		request := m.deferred[0]
		m.deferred = m.deferred[1:]
		d.reply(request)
	}
}

// delegate passes a Reply to a short-lived top-level actor, which replies after a while.
func (d *doer) delegate(request message) {
	r := d.run
	name := fmt.Sprintf("delegate-%x", d.random.Uint64())
	actor.Spawn(r.sys, name, func(c *actor.Context[struct{}]) actor.Actor[struct{}] {
		c.After(shortTime/4, struct{}{})
		return actor.Func[struct{}](func(c *actor.Context[struct{}], _ struct{}) {
			(&doer{run: r}).reply(request)
			c.Stop()
		})
	})
}

func (d *doer) setTimer(delay time.Duration) {
	it := item{kind: timer, delay: delay}
	if d.cause != nil && d.cause.kind == timer {
		it.after = d.cause
	}
	d.startTimer(it)
}

func (d *doer) startTimer(it item) {
	m := d.member
	t := d.invoke(it)
	handle := m.c.After(t.delay, m.wrap(t)(actor.Answer[uint64]{}))
	m.timers = append(m.timers, pendingTimer{t, handle})
	d.log(event{kind: returned, item: t})
}

func (d *doer) cancelTimer() {
	if m := d.member; len(m.timers) > 0 {
		t := pick(d.random, m.timers...)
		ok := t.timer.Cancel()
		d.log(event{kind: cancelled, item: t.item, ok: ok})
	}
}

// The last argument of [doer.watch] says whether the same step has spawned the target.
const (
	anyTarget   = false
	justSpawned = true
)

func (d *doer) watch(target peer, withSpawn bool) {
	m := d.member
	it := d.invoke(item{kind: watch, to: target.spec, withSpawn: withSpawn})

	wrap := m.wrap(it)
	m.watches = append(m.watches, pendingWatch{it, target.ref})
	actor.Watch(m.c, target.ref, func(e actor.Ended) message {
		a := actor.Answer[uint64]{Err: e.Err}
		if e.Path == target.ref.Path() {
			a.Value = it.seed
		}
		return wrap(a)
	})
	d.log(event{kind: returned, item: it})
}

// unwatch cancels the watches of one target, which may have fired already.
func (d *doer) unwatch() {
	m := d.member
	if len(m.watches) == 0 {
		d.watch(d.target(), anyTarget)
	}

	target := pick(d.random, m.watches...).target
	ok := actor.Unwatch(m.c, target)
	for _, w := range m.watches {
		if w.target == target {
			d.log(event{kind: cancelled, item: w.item, ok: ok})
		}
	}
}

// await waits for an actor to terminate, which it sometimes brings about.
func (d *doer) await(target peer) {
	if d.random.IntN(4) == 0 {
		d.stop(target)
	}
	it := d.invoke(item{kind: await, to: target.spec, delay: min(d.duration(), shortTime)})
	err := target.ref.Await(it.delay)
	d.log(event{kind: returned, item: it, err: err})
}

func (d *doer) stop(target peer) {
	it := d.invoke(item{kind: stop, to: target.spec})
	ok := target.ref.Stop()
	d.log(event{kind: returned, item: it, ok: ok})
}

// startWork calls Do a few times. The work returns its seed, panics, exits, or takes a while.
func (d *doer) startWork() {
	m := d.member
	r := d.run
	for range 1 + d.random.IntN(3) {
		it := d.invoke(item{kind: work})
		options := []actor.WorkOption{actor.Takes(min(d.duration(), shortTime))}
		if it.seed%8 == 3 && !r.world.workMaySend() {
			options = append(options, actor.Pure())
		}

		actor.Do(m.c, func(ctx context.Context) (uint64, error) {
			r.log(event{kind: working, item: it, ctx: ctx, ok: ctx.Err() != nil})
			defer r.log(event{kind: worked, item: it})

			random := rand.New(rand.NewPCG(it.seed, 0))
			if r.world.workMaySend() && it.depth < maxDepth {
				(&doer{run: r, random: random, depth: maxDepth, peers: it.peers}).act()
			}
			switch it.seed % 8 {
			case 0:
				panic("as planned")
			case 1:
				runtime.Goexit()
			case 2:
				r.world.stall(briefly)
			}
			return it.seed, nil
		}, m.wrap(it), options...)
		d.log(event{kind: returned, item: it})
	}
}

func (d *doer) spawnChild() {
	if d.depth < maxDepth {
		d.spawn(d.member.c, d.run.newSpec(d.random, d.member.spec, d.depth), spawn)
		if d.random.IntN(3) == 0 { // Race the child's termination with a watch.
			child := d.peers[len(d.peers)-1]
			d.stop(child)
			d.run.world.stall(briefly)
			d.watch(child, justSpawned)
		}
	}
}

// respawn reuses the name of an actor that has terminated. Only the actor's parent does so, unless it has given the name
// to another child meanwhile.
func (d *doer) respawn(old *spec) {
	m := d.member
	latest := m.respawned[old.name]
	if old.parent == m.spec && !d.run.history.hurried && (latest == nil || latest == old) {
		if m.respawned == nil {
			m.respawned = make(map[string]*spec)
		}

		s := d.run.newSpec(d.random, m.spec, maxDepth)
		m.respawned[old.name] = s
		s.name = old.name
		s.path = old.path
		d.spawn(m.c, s, respawn)
	}
}

func (d *doer) spawn(scope actor.Scope, s *spec, kind itemKind) {
	it := d.invoke(item{kind: kind, to: s})
	var err error
	func() {
		defer func() {
			if value := recover(); value != nil {
				err = fmt.Errorf("%v", value)
			}
		}()
		ref := actor.Spawn(scope, s.name, d.run.constructor(s, d.peers), s.options()...)
		d.peers = append(slices.Clip(d.peers), peer{s, ref})
	}()
	d.log(event{kind: returned, item: it, err: err})
}

// newSpec draws the settings of a new actor.
func (r *run) newSpec(random *rand.Rand, parent *spec, depth int) *spec {
	s := &spec{
		seed:     random.Uint64(),
		parent:   parent,
		depth:    depth,
		capacity: pick(random, 1, 1, 1, 2, 3, 8, 64, 0, -1),
		overflow: pick(random, actor.Reject, actor.Reject, actor.DropNewest, actor.DropOldest, actor.DropOldest,
			actor.Wait, actor.Grow, actor.Grow, actor.Grow),
		restarts:   pick(random, 0, 1, 2, 3, 20, 20, -1, math.MaxInt, math.MaxInt),
		window:     pick(random, time.Hour, time.Hour, forever, shortTime, shortTime/4, 0, -1),
		workers:    pick(random, 1, 1, 2, 0, -1, math.MaxInt),
		stopWithin: pick(random, time.Hour, forever),
		onDemand:   random.IntN(3) == 0,
		idler:      random.IntN(3) == 0,
		endsAlone:  parent == nil || random.IntN(2) == 0,
		cleanups:   pick(random, 0, 0, 1, 3),
		reverse:    random.IntN(3) == 0,
	}

	s.name = fmt.Sprintf("%x", s.seed>>16)
	s.path = s.name
	if parent != nil {
		s.path = parent.path + "/" + s.name
	}

	if random.IntN(5) == 0 {
		s.serviceTime = random.N(shortTime / 8)
	}
	if r.history.hurried {
		s.stopWithin = pick(random, time.Hour, shortTime, shortTime, shortTime, 0, -1, math.MinInt64)
		s.serviceTime = pick(random, 0, 0, s.serviceTime, shortTime/2, 2*shortTime)
	}

	// In real time, a busy machine could exceed the default.
	hasVirtualTime := r.history.sequential || r.history.punctual
	if hasVirtualTime && !r.history.hurried && s.seed%3 == 0 {
		s.inheritsStop = true
		s.stopWithin = actor.DefaultStopWithin
	}

	s.oneForAll = random.IntN(4) == 0
	switch n := random.IntN(20); {
	case n < 7:
		s.firstBackoff = pick(random, shortTime/8, shortTime/8, shortTime, 0, -1)
		s.maxBackoff = pick(random, shortTime/4, shortTime, 4*shortTime, 0, -1)
	case n == 7 && !s.isSink() && !s.oneForAll:
		s.firstBackoff = forever
		s.maxBackoff = forever
	}
	return s
}

func (s *spec) options() []actor.Option {
	options := []actor.Option{
		actor.Capacity(s.capacity), actor.WhenFull(s.overflow), actor.Restarts(s.restarts, s.window),
		actor.Workers(s.workers), actor.OwnGoroutine(),
	}
	if s.seed%4 == 0 {
		options[0] = actor.Fixed(options[0], "the checker relies on it")
	}

	if !s.inheritsStop {
		options = append(options, actor.StopWithin(s.stopWithin))
	}
	if s.serviceTime > 0 {
		options = append(options, actor.ServiceTime(s.serviceTime))
	}
	if s.firstBackoff != 0 || s.maxBackoff != 0 {
		options = append(options, actor.Backoff(s.firstBackoff, s.maxBackoff))
	}
	if s.onDemand {
		options = append(options, actor.OnDemand())
	}
	if s.oneForAll {
		options = append(options, actor.OneForAll())
	}
	if s.endsAlone {
		options = append(options, actor.EndsAlone())
	}
	if s.reverse {
		options = append(options, actor.StopInReverse())
	}
	return options
}

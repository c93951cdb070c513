package actor_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"runtime"
	"sync/atomic"
	"testing"
	"time"

	"eddy/actor"
)

// These tests check the guarantees in docs/actors.md against random programs, both live (under the race detector) and
// in the simulator. The actors send messages and requests, set timers, watch, spawn, panic, and stop each other and
// themselves. Every message and request has a number, under which the model records the result of the send and what
// actually happened to the message.

const (
	modelPlaces = 12 // number of actors that can address each other
	modelDepth  = 4  // maximum length of a chain of messages
)

// model is one random program and the record of its run.
type model struct {
	t      *testing.T
	sys    *actor.System
	places [modelPlaces]atomic.Pointer[actor.Ref[action]]
	fates  []fate
	asks   []atomic.Int32 // number of outcomes for each request
	ends   []atomic.Int32 // number of notifications for each watch
	next   atomic.Int64   // number of the last message
	asked  atomic.Int64   // number of the last request
	looked atomic.Int64   // number of the last watch
	names  atomic.Int64   // counter for the names of new actors
}

// fate records what happened to a message.
type fate struct {
	delivery         atomic.Int32 // the Delivery plus one; 0 until the send has returned
	handled, refused atomic.Int32
	panicked         atomic.Bool
}

// action is the message type of the model's actors. It specifies an operation and its target.
type action struct {
	m      *model
	number int64 // the message's number; 0 for a message from an actor to itself
	what   string
	to     int
	depth  int
	seed   uint64

	reply       actor.Reply[int64]
	ask         int64               // number of the request that this message is or replies to
	answer      actor.Answer[int64] // the outcome, if this message is a reply
	incarnation int                 // the incarnation that a timer, reply or watch notification is for
}

func (d action) Refuse(error) {
	if d.number > 0 {
		d.m.fates[d.number].refused.Add(1)
	}
}

// member is an actor of the model. The race detector checks that only the actor uses its fields.
type member struct {
	m           *model
	incarnation int
	handling    int
	ended       bool
	kept        []action // requests to answer later
}

func newMember(m *model) actor.Constructor[action] {
	return func(c *actor.Context[action]) actor.Actor[action] {
		return &member{m: m, incarnation: c.Restarts()}
	}
}

func (a *member) Stopped() { a.ended = true }

func (a *member) Receive(c *actor.Context[action], d action) {
	m := a.m
	if a.ended {
		m.t.Errorf("%s handles %q after its end", c.Path(), d.what)
	}
	if a.handling++; a.handling != 1 {
		m.t.Errorf("%s handles two messages at a time", c.Path())
	}
	defer func() { a.handling-- }()
	if d.number > 0 {
		m.fates[d.number].handled.Add(1)
	} else if d.what != "nothing" && d.incarnation != a.incarnation {
		m.t.Errorf("%s: %s of incarnation %d came to incarnation %d", c.Path(), d.what, d.incarnation, a.incarnation)
	}
	switch d.what {
	case "answer":
		m.answered(d)
		return
	case "ended":
		if n := m.ends[d.ask%int64(len(m.ends))].Add(1); n > 1 && m.looked.Load() < int64(len(m.ends)) {
			m.t.Errorf("watch %d was told %d ends", d.ask, n)
		}
		return
	}
	a.reply(d)
	if d.depth < modelDepth {
		a.act(c, d)
	}
}

// reply answers a request now, twice, later, or never.
func (a *member) reply(d action) {
	if d.ask == 0 {
		return
	}
	switch d.seed % 8 {
	case 0:
		a.kept = append(a.kept, d)
	case 1:
		d.reply.Send(d.number)
		d.reply.Send(d.number)
	case 2: // never
	default:
		d.reply.Send(d.number)
	}
	if len(a.kept) > 1 {
		a.kept[0].reply.Send(a.kept[0].number)
		a.kept = a.kept[1:]
	}
}

func (a *member) act(c *actor.Context[action], d action) {
	m, r := a.m, rand.New(rand.NewPCG(d.seed, 1))
	self := action{m: m, depth: d.depth + 1, incarnation: a.incarnation, seed: r.Uint64()}
	ref := m.place(d.to)
	switch d.what {
	case "tell":
		m.tell(ref, m.action(r, d.depth+1))
	case "ask":
		m.ask(c, ref, d.depth+1, r, a.incarnation)
	case "timer":
		self.what = "tell"
		timer := c.After(time.Duration(r.Int64N(int64(3*time.Millisecond))), self)
		if r.IntN(4) == 0 {
			timer.Cancel()
		}
	case "watch":
		self.what, self.depth, self.ask = "ended", modelDepth, m.looked.Add(1)
		gone := ref.IsZero() || ref.Send(action{m: m, what: "nothing"}) == actor.Stopped
		actor.Watch(c, ref, func(e actor.Ended) action {
			if gone && e.Err == nil {
				m.t.Errorf("%s: the end of an actor that was gone is told without ErrStopped", e.Path)
			}
			return self
		})
	case "spawn":
		m.spawn(c, d.to, r)
	case "stop":
		ref.Stop()
	case "leave":
		c.Stop()
	case "panic":
		if d.number > 0 {
			m.fates[d.number].panicked.Store(true)
		}
		panic("as told")
	}
}

func (m *model) place(i int) actor.Ref[action] {
	if ref := m.places[i].Load(); ref != nil {
		return *ref
	}
	return actor.Ref[action]{}
}

// spawn starts an actor with random options, and stores its Ref at the given index. Only a sink, which never sends,
// gets the policy Wait.
func (m *model) spawn(at actor.Scope, place int, r *rand.Rand) {
	construct := newMember(m)
	options := []actor.Option{
		actor.Capacity(1 + r.IntN(6)), actor.EndsAlone(), actor.Restarts(r.IntN(4), time.Minute), actor.StopWithin(time.Minute),
		actor.WhenFull([]actor.Overflow{actor.Reject, actor.DropNewest, actor.DropOldest}[r.IntN(3)]),
	}
	if r.IntN(3) == 0 {
		options = append(options, actor.OnDemand())
	}
	if r.IntN(3) == 0 {
		options = append(options, actor.OneForAll())
	}
	if r.IntN(5) == 0 {
		options = append(options, actor.WhenFull(actor.Wait))
		construct = func(*actor.Context[action]) actor.Actor[action] {
			return actor.Func[action](func(c *actor.Context[action], d action) {
				if d.number > 0 {
					m.fates[d.number].handled.Add(1)
				}
				if d.what == "leave" {
					c.Stop()
				}
			})
		}
	}
	ref := actor.Spawn(at, fmt.Sprint("a", m.names.Add(1)), construct, options...)
	m.places[place].Store(&ref)
}

var modelActions = []string{"tell", "tell", "tell", "ask", "ask", "timer", "watch", "spawn", "stop", "leave", "panic", "nothing"}

func (m *model) action(r *rand.Rand, depth int) action {
	return action{m: m, what: modelActions[r.IntN(len(modelActions))], to: r.IntN(modelPlaces), depth: depth, seed: r.Uint64()}
}

// number assigns a message its number. It returns false if the run has reached its limit of messages.
func (m *model) number(d *action) bool {
	if d.number = m.next.Add(1); d.number >= int64(len(m.fates)) {
		d.number = 0
		return false
	}
	return true
}

func (m *model) tell(to actor.Ref[action], d action) actor.Delivery {
	if !m.number(&d) {
		return actor.Stopped
	}
	delivery := to.Send(d)
	m.fates[d.number].delivery.Store(int32(delivery) + 1)
	return delivery
}

func (m *model) ask(c *actor.Context[action], to actor.Ref[action], depth int, r *rand.Rand, incarnation int) {
	d := m.action(r, depth)
	if !m.number(&d) {
		return
	}
	if d.ask = m.asked.Add(1); d.ask >= int64(len(m.asks)) {
		return
	}
	m.fates[d.number].delivery.Store(-1) // Ask does not return a Delivery.
	actor.Ask(c, to, time.Duration(1+r.IntN(4))*time.Millisecond,
		func(reply actor.Reply[int64]) action { d.reply = reply; return d },
		func(a actor.Answer[int64]) action {
			return action{m: m, what: "answer", ask: d.ask, to: int(d.number), answer: a, incarnation: incarnation, depth: modelDepth}
		})
}

// answered checks a request's outcome against what happened to the request.
func (m *model) answered(d action) {
	if n := m.asks[d.ask].Add(1); n > 1 {
		m.t.Errorf("request %d has %d answers", d.ask, n)
	}
	f := &m.fates[d.to]
	switch handled := f.handled.Load(); {
	case d.answer.Err == nil && handled != 1:
		m.t.Errorf("request %d has a reply and was handled %d times", d.ask, handled)
	case d.answer.Err == nil && d.answer.Value != int64(d.to):
		m.t.Errorf("request %d has the reply to message %d, not to %d", d.ask, d.answer.Value, d.to)
	case errors.Is(d.answer.Err, actor.ErrStopped) || errors.Is(d.answer.Err, actor.ErrFull):
		f.refused.Add(1)
	}
}

// check checks that what happened to each message agrees with the result of its send. It runs after the system has
// stopped, when nothing changes any more.
func (m *model) check() (told, handled int) {
	for number := int64(1); number < min(m.next.Load()+1, int64(len(m.fates))); number++ {
		f := &m.fates[number]
		h, r, delivery := f.handled.Load(), f.refused.Load(), f.delivery.Load()
		handled += int(h)
		told++
		if f.panicked.Load() { // A panic also rejects the message.
			if delivery > 0 && r != 1 {
				m.t.Errorf("message %d, over which an actor panicked, was refused %d times", number, r)
			}
			r = 0
		}
		switch {
		case h > 1:
			m.t.Errorf("message %d was handled %d times", number, h)
		case h+r > 1:
			m.t.Errorf("message %d was handled %d times and refused %d times", number, h, r)
		case delivery == int32(actor.Accepted)+1 && h+r == 0:
			m.t.Errorf("message %d was accepted, and lost in silence", number)
		case delivery > int32(actor.Accepted)+1 && h > 0:
			m.t.Errorf("message %d was answered %v and handled", number, actor.Delivery(delivery-1))
		case delivery == 0:
			m.t.Errorf("the send of message %d did not return", number)
		}
	}
	return told, handled
}

func newModel(t *testing.T, on actor.Executor, messages int, r *rand.Rand) *model {
	m := &model{t: t, sys: actor.NewSystem("model", on), fates: make([]fate, messages+1), asks: make([]atomic.Int32, messages+1), ends: make([]atomic.Int32, 4*messages)}
	for place := range modelPlaces {
		m.spawn(m.sys, place, r)
	}
	return m
}

// modelMessages returns the total number of messages in all programs for one executor.
func modelMessages() int {
	switch {
	case os.Getenv("EDDY_CHECK") != "":
		return 500_000
	case testing.Short():
		return 10_000
	}
	return 40_000
}

const messagesOfAProgram = 2000

func TestGuaranteesHoldForRandomProgramsLive(t *testing.T) {
	before := runtime.NumGoroutine()
	handled := 0
	for program := range modelMessages() / messagesOfAProgram {
		r := rand.New(rand.NewPCG(uint64(program), 2))
		m := newModel(t, actor.Live(), messagesOfAProgram, r)
		const senders = 3
		done := make(chan struct{})
		for range senders {
			mine := rand.New(rand.NewPCG(r.Uint64(), 3))
			go func() {
				defer func() { done <- struct{}{} }()
				for m.next.Load() < messagesOfAProgram {
					place := mine.IntN(modelPlaces)
					if mine.IntN(50) == 0 { // Keep some actors alive.
						m.spawn(m.sys, place, mine)
					}
					switch m.tell(m.place(place), m.action(mine, 0)) {
					case actor.Accepted:
					case actor.Stopped: // Otherwise the remaining messages have no receiver.
						m.spawn(m.sys, place, mine)
					default: // Otherwise the remaining messages are rejected before any actor gets to run.
						runtime.Gosched()
					}
				}
			}()
		}
		early := program%3 == 0 // Stop while the senders are still busy.
		if early {
			time.Sleep(time.Duration(r.Int64N(int64(2 * time.Millisecond))))
			if err := m.sys.Stop(time.Minute); err != nil {
				t.Errorf("program %d: stop: %v", program, err)
			}
		}
		for range senders {
			<-done
		}
		if !early {
			if err := m.sys.Stop(time.Minute); err != nil {
				t.Errorf("program %d: stop: %v", program, err)
			}
		}
		_, h := m.check()
		handled += h
		if t.Failed() {
			t.Fatalf("in program %d", program)
		}
	}
	if handled < modelMessages()/10 {
		t.Errorf("only %d of %d messages were handled: the programs are no test", handled, modelMessages())
	}
	for wait := 0; runtime.NumGoroutine() > before && wait < 3000; wait++ {
		time.Sleep(10 * time.Millisecond)
	}
	if after := runtime.NumGoroutine(); after > before {
		t.Errorf("%d goroutines are left of %d programs", after-before, modelMessages()/messagesOfAProgram)
	}
}

func TestGuaranteesHoldForRandomProgramsSimulated(t *testing.T) {
	handled := 0
	for program := range modelMessages() / messagesOfAProgram {
		r := rand.New(rand.NewPCG(uint64(program), 4))
		w := actor.NewSimulator(uint64(program))
		m := newModel(t, w, messagesOfAProgram, r)
		var send func()
		send = func() {
			if m.next.Load() >= messagesOfAProgram {
				return
			}
			place := r.IntN(modelPlaces)
			if r.IntN(50) == 0 {
				m.spawn(m.sys, place, r)
			}
			m.tell(m.place(place), m.action(r, 0))
			w.At(w.Elapsed()+time.Duration(r.Int64N(int64(50*time.Microsecond))), send)
		}
		w.At(0, send)
		if program%3 == 0 {
			w.Run(time.Duration(r.Int64N(int64(20 * time.Millisecond))))
		} else {
			w.Run(time.Second)
		}
		if err := m.sys.Stop(time.Minute); err != nil {
			t.Errorf("program %d: stop: %v", program, err)
		}
		w.Run(time.Second) // Let the senders finish.
		_, h := m.check()
		handled += h
		if t.Failed() {
			t.Fatalf("in program %d", program)
		}
	}
	if handled < modelMessages()/10 {
		t.Errorf("only %d of %d messages were handled: the programs are no test", handled, modelMessages())
	}
}

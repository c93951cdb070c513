package node_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zaptest/observer"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
)

const (
	// clientTimeout is how long Maelstrom's clients wait for a reply.
	clientTimeout = 5 * time.Second
	// latestReply is the last moment at which a reply still reaches its client in time.
	latestReply = clientTimeout - 100*ms
	// requestDeadline is the time after which a handler is terminated.
	requestDeadline = clientTimeout - 200*ms
)

// rig drives one node in virtual time: a simulated one, or a live one under package synctest.
type rig struct {
	t    *testing.T
	logs *observer.ObservedLogs

	isLive bool
	now    func() time.Duration
	run    func(time.Duration)
	feed   func(line string)
	after  func(time.Duration, func())
	stop   func() // begins an orderly stop
	exited chan struct{}

	storeDelay  time.Duration // how long lin-kv takes to reply
	storeFields string        // further fields of those replies, each after a comma

	mu        sync.Mutex
	exchanges []*exchange // by msg_id
}

// exchange is a request with its reply.
type exchange struct {
	typ           string
	sent, replied time.Duration
	replies       int
	replyType     string // empty without a reply
	code          int
	text          string
}

func (x *exchange) isServed() bool {
	return x.replyType == x.typ+"_ok" && x.replied-x.sent <= clientTimeout
}

// anyExchange is a condition that every exchange satisfies.
func anyExchange(*exchange) bool { return true }

// onBothNodes runs a test with a simulated and a live node. The test must call start. The short form, which the gate
// repeats under the race detector, has only the live node.
func onBothNodes(t *testing.T, test func(r *rig)) {
	debug.SetGCPercent(400) // These loads produce a lot of garbage.
	if !testing.Short() {
		t.Run("simulated", func(t *testing.T) { test(&rig{t: t}) })
	}
	t.Run("live", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) { test(&rig{t: t, isLive: true}) })
	})
}

func (r *rig) start(o node.Options, service func(n *node.Node)) {
	core, logs := observer.New(zap.WarnLevel)
	r.logs = logs
	o.Log = zap.New(core)
	serve := func(n *node.Node) error {
		service(n)
		return nil
	}

	if r.isLive {
		r.startLive(serve, o)
	} else {
		r.startSimulated(serve, o)
	}

	r.feed(`{"src":"c0","dest":"n0","body":{"type":"init","msg_id":-1,"node_id":"n0","node_ids":["n0","n1"]}}`)
	r.run(time.Second)
}

func (r *rig) startSimulated(service node.Service, o node.Options) {
	w := actor.NewSimulator(1)
	n := node.Simulate(w, "n0", service, func(l node.Line) { r.receive(l.Data) }, o)

	r.now = w.Elapsed
	r.run = w.Run
	r.feed = func(line string) { n.Feed([]byte(line)) }
	r.after = func(d time.Duration, f func()) { w.At(w.Elapsed()+d, f) }
	r.exited = make(chan struct{})
	r.stop = func() { n.Stop(func() { close(r.exited) }) }

	r.t.Cleanup(func() {
		n.Kill()
		w.Run(time.Minute)
	})
}

func (r *rig) startLive(service node.Service, o node.Options) {
	began := time.Now()
	lines := make(chan string, 1<<18)
	done := make(chan struct{})
	r.now = func() time.Duration { return time.Since(began) }
	r.run = func(d time.Duration) {
		synctest.Sleep(d)
	}
	r.feed = func(line string) { lines <- line }
	r.after = func(d time.Duration, f func()) { time.AfterFunc(d, f) }

	in, toNode := io.Pipe()
	fromNode, out := io.Pipe()
	stop := make(chan struct{})
	o.In = in
	o.Out = out
	o.Stop = stop
	r.stop = func() { close(stop) }
	r.exited = done

	go func() {
		for {
			select {
			case line := <-lines:
				_, _ = io.WriteString(toNode, line+"\n")
			case <-done:
				return
			}
		}
	}()
	go func() {
		for scanner := bufio.NewScanner(fromNode); scanner.Scan(); {
			r.receive(scanner.Bytes())
		}
	}()
	go func() {
		_ = node.Run(service, o) // Some tests leave actors that do not stop in time.
		_ = out.Close()
		close(done)
	}()

	r.t.Cleanup(func() {
		_ = toNode.Close()
		<-done
		time.Sleep(24 * time.Hour)
	})
}

// receive handles a line from the node.
func (r *rig) receive(line []byte) {
	var m struct {
		Dest string
		Body struct {
			Type, Text string
			Code       int
			ID         int `json:"msg_id"`
			InReplyTo  int `json:"in_reply_to"`
		}
	}
	if err := json.Unmarshal(line, &m); err != nil {
		r.t.Errorf("the node wrote %s, want a message: %v", line, err)
	}

	if m.Dest == "lin-kv" {
		const format = `{"src":"lin-kv","dest":"n0","body":{"type":"write_ok","in_reply_to":%d%s}}`
		reply := fmt.Sprintf(format, m.Body.ID, r.storeFields)
		r.after(r.storeDelay, func() { r.feed(reply) })
	} else if m.Body.InReplyTo >= 0 {
		r.mu.Lock()
		defer r.mu.Unlock()
		x := r.exchanges[m.Body.InReplyTo]
		x.replies++
		x.replied = r.now()
		x.replyType = m.Body.Type
		x.code = m.Body.Code
		x.text = m.Body.Text
	}
}

// request sends a request with the field n, which is also its msg_id. An empty src stands for a new client.
func (r *rig) request(src, typ string) {
	r.mu.Lock()
	id := len(r.exchanges)
	r.exchanges = append(r.exchanges, &exchange{typ: typ, sent: r.now()})
	r.mu.Unlock()

	if src == "" {
		src = fmt.Sprint("c", id+1)
	}
	r.feed(fmt.Sprintf(`{"src":%q,"dest":"n0","body":{"type":%q,"msg_id":%d,"n":%d}}`, src, typ, id, id))
}

// load sends requests of one type from new clients, at a steady rate.
func (r *rig) load(typ string, perSecond int, length time.Duration) {
	r.every(time.Second/time.Duration(perSecond), length, func() { r.request("", typ) })
}

func (r *rig) every(interval, length time.Duration, f func()) {
	for end := r.now() + length; r.now() < end; r.run(interval) {
		f()
	}
}

// where returns copies of the exchanges of one type that satisfy a condition.
func (r *rig) where(typ string, condition func(*exchange) bool) (found []exchange) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, x := range r.exchanges {
		if x.typ == typ && condition(x) {
			found = append(found, *x)
		}
	}
	return found
}

// expectAllServed lets the node finish, and checks that it has served each request of a type within a time.
func (r *rig) expectAllServed(typ string, timeout time.Duration) {
	r.t.Helper()
	r.run(clientTimeout + time.Second)

	all := r.where(typ, anyExchange)
	if len(all) == 0 {
		r.t.Errorf("no request of type %s was sent", typ)
	}
	bad := r.where(typ, func(x *exchange) bool { return !x.isServed() || x.replied-x.sent > timeout })
	if len(bad) > 0 {
		r.t.Errorf("%d of %d requests of type %s were not served within %v, first %+v",
			len(bad), len(all), typ, timeout, bad[0])
	}
}

// expectGoodput checks how many requests of a type were served per second during the last five seconds.
func (r *rig) expectGoodput(typ string, least float64) {
	r.t.Helper()
	const period = 5 * time.Second
	from := r.now() - period
	served := r.where(typ, func(x *exchange) bool { return x.isServed() && x.replied >= from })
	if got := float64(len(served)) / period.Seconds(); got < least {
		r.t.Errorf("%.1f requests of type %s are served per second, want at least %v", got, typ, least)
	}
}

// causes returns the distinct texts of the errors 11.
func (r *rig) causes(typ string) (texts []string) {
	for _, x := range r.where(typ, func(x *exchange) bool { return x.code == codeUnavailable }) {
		cause := strings.TrimPrefix(x.text, "the node is overloaded: ")
		texts = append(texts, strings.TrimSuffix(cause, "; retry later"))
	}
	slices.Sort(texts)
	return slices.Compact(texts)
}

// serialBody is the body of the requests of a rig.
type serialBody struct {
	N int `json:"n"`
}

// slow spawns an actor that takes a time for each of its messages, which are functions.
func (r *rig) slow(n *node.Node, name string, takes time.Duration, options ...actor.Option) actor.Ref[func()] {
	return actor.Spawn(n, name, func(*actor.Context[func()]) actor.Actor[func()] {
		return actor.Func[func()](func(_ *actor.Context[func()], f func()) {
			if r.isLive {
				time.Sleep(takes)
			}
			f()
		})
	}, append(options, actor.ServiceTime(takes))...)
}

// visit waits until an actor of rig.slow has handled a message.
func visit(t *task.Task, to actor.Ref[func()]) error {
	_, err := task.Call(t, to, func(reply actor.Reply[bool]) func() { return func() { reply.Send(true) } })
	return err
}

// handle declares a handler whose reply has no fields.
func handle(n *node.Node, typ string, f func(t *task.Task, n int) error) {
	task.Handle(n, typ, func(t *task.Task, body serialBody) (node.None, error) { return node.None{}, f(t, body.N) })
}

// routeToSlowActor routes a type to an actor that takes a time for each request, and passes its number to f.
func (r *rig) routeToSlowActor(n *node.Node, name string, takes time.Duration, f func(n int), types ...string) {
	type request = node.Request[serialBody, node.None]
	to := actor.Spawn(n, name, func(*actor.Context[request]) actor.Actor[request] {
		return actor.Func[request](func(_ *actor.Context[request], q request) {
			if r.isLive {
				time.Sleep(takes)
			}
			f(q.Body.N)
			q.Reply(node.None{})
		})
	}, actor.ServiceTime(takes), actor.Capacity(1024))
	for _, typ := range types {
		node.Handle(n, typ, to, func(q request) request { return q })
	}
}

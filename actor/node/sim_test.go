package node_test

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/nodetest"
)

// counting is a service whose nodes keep a sum in lin-kv. Each add retries a compare-and-set until it succeeds, and
// then notifies the peers, with retransmissions.
func counting(n *node.Node) error {
	type addBody struct {
		Delta int64 `json:"delta" wire:"required"`
	}
	type addRequest = node.Request[addBody, numberBody]
	type attempt struct {
		request addRequest
		from    int64
		err     error
	}

	to := actor.Spawn(n, "counter", func(*actor.Context[any]) actor.Actor[any] {
		read := func(c *actor.Context[any], r addRequest) {
			node.Read(c, n.LinKV(), "sum", node.KVOptions{Retry: node.DefaultRetry}, func(a actor.Answer[int64]) any {
				return attempt{r, a.Value, a.Err}
			})
		}
		notifyPeers := func(c *actor.Context[any], body addBody) {
			for _, peer := range n.IDs() {
				call := node.Call{Dest: peer, Type: "told", Fields: body, Retry: node.DefaultRetry, Within: time.Minute}
				node.RPC(c, n, call, func(actor.Answer[node.None]) any { return nil })
			}
		}

		return actor.Func[any](func(c *actor.Context[any], m any) {
			switch m := m.(type) {
			case addRequest:
				read(c, m)
			case attempt:
				if m.err != nil && code(m.err) != codeKeyMissing {
					m.request.Fail(m.err)
					return
				}

				sum := m.from + m.request.Body.Delta
				var o node.KVOptions
				node.CompareAndSet(c, n.LinKV(), "sum", m.from, sum, createIfMissing, o, func(err error) any {
					return func(c *actor.Context[any]) {
						if code(err) == codePreconditionFailed {
							// Another add won the race.
							c.After(time.Duration(c.Rand().IntN(1000))*time.Millisecond, m.request)
							return
						}
						if err != nil {
							m.request.Fail(err)
							return
						}
						m.request.Reply(numberBody{sum})
						notifyPeers(c, m.request.Body)
					}
				})
			case func(*actor.Context[any]):
				m(c)
			}
		})
	})
	node.Handle(n, "add", to, func(r addRequest) any { return r })

	receiver := actor.Spawn(n, "heard", func(*actor.Context[addRequest]) actor.Actor[addRequest] {
		sum := int64(0)
		return actor.Func[addRequest](func(_ *actor.Context[addRequest], r addRequest) {
			sum += r.Body.Delta
			r.Reply(numberBody{sum})
		})
	})
	node.Handle(n, "told", receiver, func(r addRequest) addRequest { return r })
	return nil
}

// countedAdds is the number of requests of countTogether. Their deltas are 0, 1, 2 and so on.
const countedAdds = 30

// countTogether runs three counting nodes on a network with latency. It returns a log of all messages with their times,
// and the replies.
func countTogether(t testing.TB, seed uint64) (journal []byte, replies []*nodetest.Message) {
	c := nodetest.Empty(t, seed, counting)
	c.IDs = []string{"n1", "n2", "n3"}
	c.Latency = func() time.Duration { return c.Simulator.Rand().N(50 * ms) }
	c.OnMessage = func(m *nodetest.Message) { journal = fmt.Appendf(journal, "%d %s\n", c.Simulator.Elapsed(), m.Data) }
	c.OnReply = func(_ int64, m *nodetest.Message) {
		c.OnMessage(m)
		replies = append(replies, m)
	}

	c.StartAll()
	for i := range countedAdds {
		c.Simulator.At(time.Duration(i)*100*ms, func() { c.Ask(c.IDs[i%3], fmt.Sprintf(`"type":"add","delta":%d`, i)) })
	}
	c.Run(time.Minute)
	return journal, replies
}

func TestSimulatedClusterIsDeterministic(t *testing.T) {
	runs := map[string]uint64{}
	for seed := range uint64(30) {
		first, _ := countTogether(t, seed)
		second, _ := countTogether(t, seed)
		if !bytes.Equal(first, second) {
			t.Fatalf("seed %d gives two different runs", seed)
		}
		if n := bytes.Count(first, []byte("\n")); n < 300 {
			t.Fatalf("seed %d: the cluster sent %d messages, want at least 300", seed, n)
		}
		if other, same := runs[string(first)]; same {
			t.Errorf("seeds %d and %d give the same run", seed, other)
		}
		runs[string(first)] = seed
	}
}

func TestClusterComputesCorrectSumForEverySeed(t *testing.T) {
	for seed := range uint64(30) {
		_, replies := countTogether(t, seed)
		var best int64
		succeededAdds := 0
		for _, m := range replies {
			if m.Type() == "add_ok" {
				succeededAdds++
				best = max(best, m.Int("n"))
			}
		}

		if succeededAdds != countedAdds {
			t.Errorf("seed %d: %d adds have succeeded, want %d", seed, succeededAdds, countedAdds)
		}
		if want := int64(countedAdds * (countedAdds - 1) / 2); best != want {
			t.Errorf("seed %d: the sum is %d, want %d", seed, best, want)
		}
	}
}

func TestFeedPreservesOrder(t *testing.T) {
	w, n := alone(1, echoService, node.Options{})
	const lines = 5000 // more than any mailbox holds
	for i := range lines {
		n.Feed([]byte(request(i, "number", fmt.Sprintf(`,"n":%d`, i))))
	}
	if len(n.output) != 0 {
		t.Error("Feed ran the node")
	}

	w.Run(0)
	for i, s := range n.output[1:] {
		if s.text("n") != fmt.Sprint(i) {
			t.Fatalf("got the reply %v, want the number %d", s, i)
		}
	}
	if len(n.output) != lines+1 {
		t.Errorf("got %d replies, want %d", len(n.output)-1, lines)
	}
}

func TestOutputMayFeedAnotherNodeDirectly(t *testing.T) {
	const maxHops = 100_000
	w := actor.NewSimulator(1)
	hops := 0
	relay := func(n *node.Node) error {
		to := actor.Spawn(n, "relay", func(*actor.Context[numberRequest]) actor.Actor[numberRequest] {
			return actor.Func[numberRequest](func(_ *actor.Context[numberRequest], r numberRequest) {
				hops++
				n.Send(n.IDs()[hops%2], "number", numberBody{r.Body.N + 1})
			})
		}, actor.Capacity(1))
		node.Handle(n, "number", to, func(r numberRequest) numberRequest { return r })
		return nil
	}

	nodes := map[string]*node.Simulated{}
	for _, name := range []string{"n1", "n2"} {
		nodes[name] = node.Simulate(w, name, relay, func(l node.Line) {
			if to := nodes[l.Dest]; to != nil && hops < maxHops {
				to.Feed(l.Data)
			}
		}, node.Options{})
		const initFormat = `{"src":"c0","dest":%q,"body":{"type":"init","node_id":%q,"node_ids":["n1","n2"]}}`
		nodes[name].Feed(fmt.Appendf(nil, initFormat, name, name))
	}

	nodes["n1"].Feed([]byte(`{"src":"c0","dest":"n1","body":{"type":"number","n":1}}`))
	w.Run(0)
	if hops != maxHops {
		t.Errorf("the message made %d hops, want %d", hops, maxHops)
	}
}

func TestSimulatedNodeEnforcesLineLimit(t *testing.T) {
	line := echo(2, `"`+strings.Repeat("x", 1000)+`"`)
	for _, ending := range []string{"", "\n"} {
		for limit, code := range map[int]string{len(line): "", len(line) - 1: "12"} {
			w, n := alone(1, echoService, node.Options{LineMax: limit})
			n.Feed([]byte(line + ending))
			w.Run(0)
			if a := replyTo(t, n.output, "c1", 2); a == nil || a.text("code") != code {
				t.Errorf("limit %d, a line of %d: got the reply %v, want the code %q", limit, len(line), a, code)
			}
		}
	}
}

func TestErrReportsWhySimulatedNodeExited(t *testing.T) {
	unable := errors.New("unable")
	w, failsInit := alone(1, func(*node.Node) error { return unable }, node.Options{})
	w.Run(time.Minute)
	failsInit.Feed([]byte(echo(2, `1`)))
	w.Run(time.Minute)

	if !errors.Is(failsInit.Err(), unable) {
		t.Errorf("Err is %v, want %v", failsInit.Err(), unable)
	}
	wantError(t, failsInit.output, "c0", 1, codeCrash)
	if len(failsInit.output) != 1 {
		t.Errorf("the node wrote %v, want only the error for init", failsInit.output)
	}

	w, fails := alone(1, echoService, node.Options{})
	for i := range 10 {
		fails.Feed([]byte(request(2+i, "panic", "")))
		w.Run(ms)
	}
	w.Run(time.Minute)

	var budget *actor.BudgetError
	if !errors.As(fails.Err(), &budget) {
		t.Errorf("Err is %v, want a *BudgetError", fails.Err())
	}
	if len(fails.output) != 5 {
		t.Errorf("the node wrote %v, want init_ok and the errors for 4 panics", fails.output)
	}

	fails.Kill()
	if !errors.As(fails.Err(), &budget) {
		t.Errorf("after a kill Err is %v, want a *BudgetError", fails.Err())
	}
}

func TestKillIsIdempotentFromAnyContext(t *testing.T) {
	log, seen := logged(zapcore.DebugLevel)
	w := actor.NewSimulator(1)
	var n *node.Simulated
	var lines, before int
	n = node.Simulate(w, "n1", slow, func(node.Line) {
		lines++
		if lines == 2 {
			n.Kill()
			before = seen.Len()
		}
	}, node.Options{Log: log})

	n.Feed([]byte(initLine))
	for i := range 5 {
		n.Feed([]byte(waitLine("c1", i+2, 100)))
	}
	w.Run(200 * ms)
	w.At(300*ms, n.Kill)
	w.Run(time.Hour)

	if lines != 2 {
		t.Errorf("the node wrote %d lines, want only the 2 before the kill", lines)
	}
	if seen.Len() != before {
		t.Errorf("the dead node logged %v, want nothing", seen.All()[before:])
	}
	if w.Step() {
		t.Error("an hour after the kill there is something to do")
	}
}

func TestSimulatedNodeLogsVirtualTime(t *testing.T) {
	log, seen := logged(zapcore.WarnLevel)
	w, n := alone(1, echoService, node.Options{Log: log})
	w.Run(time.Minute)
	n.Feed([]byte("no JSON"))
	w.Run(time.Minute)
	if want := time.Date(2025, 1, 1, 0, 1, 0, 0, time.UTC); seen.Len() != 1 || !seen.All()[0].Time.Equal(want) {
		t.Errorf("logged %v, expected one line at %v", seen.All(), want)
	}
}

// parsedMessage is a message whose envelope is already parsed, as in a simulated network.
type parsedMessage struct{ body string }

func (m parsedMessage) Parts() (src, dest string, body []byte) { return "c1", "n1", []byte(m.body) }

func (m parsedMessage) Line() []byte {
	return fmt.Appendf(nil, `{"id":1,"src":"c1","dest":"n1","body":%s}`, m.body)
}

func TestFeedMessageIsEquivalentToFeed(t *testing.T) {
	run := func(feed func(*node.Simulated, parsedMessage)) string {
		var out strings.Builder
		w := actor.NewSimulator(1)
		n := node.Simulate(w, "n1", echoService, func(l node.Line) { out.Write(l.Data) }, node.Options{LineMax: 1000})
		for _, body := range []string{
			`{"type":"echo","msg_id":1,"echo":"before init"}`,
			`{"type":"init","msg_id":2,"node_id":"n1","node_ids":["n1"]}`,
			`{"type":"init","msg_id":3,"node_id":"n1","node_ids":["n1"]}`,
			`{"type":"init","msg_id":4,"node_id":7,"node_ids":["n1"]}`,
			`{"type":"echo","msg_id":5,"echo":"` + "\xff" + `"}`,
			`{"type":7,"msg_id":6}`,
			`{"msg_id":7}`,
			`{"type":"unknown","msg_id":8}`,
			`{"type":"echo","msg_id":9,"echo":"` + strings.Repeat("x", 1000) + `"}`,
			`{"type":"echo","msg_id":10,"echo":[1,2]}`,
		} {
			feed(n, parsedMessage{body})
		}
		w.Run(time.Second)
		return out.String()
	}

	line := run(func(n *node.Simulated, m parsedMessage) { n.Feed(m.Line()) })
	parsed := run(func(n *node.Simulated, m parsedMessage) { n.FeedMessage(m) })

	if replies := strings.Count(line, "\n"); replies != 10 {
		t.Errorf("got %d replies, want 10:\n%s", replies, line)
	}
	if parsed != line {
		t.Errorf("a parsed message gives\n%s\nwant the same as for its line:\n%s", parsed, line)
	}
}

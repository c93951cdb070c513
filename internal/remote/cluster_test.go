//go:build check

package remote

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"go.uber.org/zap"

	"eddy/actor/node"
	"eddy/counter"
	"eddy/gossip"
	"eddy/internal/test/testscale"
	"eddy/remote/client"
	"eddy/workload"
)

// member is a node in a test's cluster, and its outcome.
type member struct {
	said   chan string
	cancel context.CancelFunc
	ended  chan error
	stats  NodeStats
}

// join serves a node until the test ends.
func join(t *testing.T, c *Conn, n Node) *member {
	t.Helper()
	m := &member{said: make(chan string, 100), ended: make(chan error, 1)}
	n.Log = func(text string) {
		select {
		case m.said <- text:
		default:
		}
	}
	ctx, cancel := context.WithCancel(context.Background())
	m.cancel = cancel
	go func() {
		var err error
		m.stats, err = c.RunNode(ctx, n)
		m.ended <- err
	}()
	t.Cleanup(func() { _, _ = m.end() })
	return m
}

// end stops a node and returns its statistics.
func (m *member) end() (NodeStats, error) {
	m.cancel()
	err := <-m.ended
	m.ended <- err
	return m.stats, err
}

// hears waits until the node logs a message that contains want.
func (m *member) hears(t *testing.T, want string) {
	t.Helper()
	for deadline := time.After(timeout); ; {
		select {
		case text := <-m.said:
			if strings.Contains(text, want) {
				return
			}
		case err := <-m.ended:
			m.ended <- err
			t.Fatalf("%q is not said, and the node has ended: %v", want, err)
		case <-deadline:
			t.Fatalf("%q is not said", want)
		}
	}
}

// ofActors returns a Run function for a service built on package node.
func ofActors(s node.Service) func(io.Reader, io.Writer) error {
	return func(in io.Reader, out io.Writer) error {
		return node.Run(s, node.Options{In: in, Out: out, Log: zap.NewNop()})
	}
}

// cluster3 starts three nodes of a service, each with its own connection, and waits until they are ready.
func cluster3(t *testing.T, a Access, name string, s func() node.Service) []*member {
	t.Helper()
	ids := []string{"n1", "n2", "n3"}
	var all []*member
	for _, id := range ids {
		c := must(Connect(a))(t)
		t.Cleanup(c.Close)
		all = append(all, join(t, c, Node{Cluster: name, ID: id, Nodes: ids, Setup: [][]byte{workload.InitRequest(id, ids, 1)}, Run: ofActors(s())}))
	}
	for _, m := range all {
		m.hears(t, "is ready")
	}
	return all
}

// scripted returns a Run function that calls f for each line of input.
func scripted(f func(line string, say func(string))) func(io.Reader, io.Writer) error {
	return func(in io.Reader, out io.Writer) error {
		lines := bufio.NewScanner(in)
		lines.Buffer(nil, 4<<20)
		for lines.Scan() {
			f(lines.Text(), func(text string) { _, _ = io.WriteString(out, text+"\n") })
		}
		return lines.Err()
	}
}

func broadcast() node.Service {
	return gossip.Broadcast(gossip.Config{Dissemination: gossip.Batch, Interval: 20 * time.Millisecond, Retry: 100 * time.Millisecond})
}

// eventually polls until the condition holds, or fails the test.
func eventually(t *testing.T, what string, is func() bool) {
	t.Helper()
	for until := time.Now().Add(timeout); !is(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(until) {
			t.Fatal("it is never so that " + what)
		}
	}
}

func TestABroadcastOverNATSReachesEveryNode(t *testing.T) {
	t.Parallel()
	s := serve(t)
	cluster3(t, Access{URL: s.URL()}, "demo", broadcast)
	demo := connect(t, s).Client("demo")
	for i, id := range []string{"n1", "n2", "n3"} {
		must(0, demo.Call(t.Context(), id, map[string]any{"type": "broadcast", "message": i}, nil))(t)
	}
	for _, id := range []string{"n1", "n2", "n3"} {
		eventually(t, id+" has all values", func() bool {
			var read struct{ Messages []int }
			must(0, demo.Call(t.Context(), id, map[string]any{"type": "read"}, &read))(t)
			return len(read.Messages) == 3
		})
	}
}

func TestAnyNATSClientSpeaksWithANode(t *testing.T) {
	t.Parallel()
	s := serve(t)
	cluster3(t, Access{URL: s.URL()}, "demo", broadcast)
	nc := must(client.Connect(s.URL()))(t) // its inboxes are not Eddy's
	t.Cleanup(nc.Close)
	for body, want := range map[string]string{
		`{"type":"read"}`: `{"type":"read_ok","messages":[]}`,
		"{\n \"msg_id\": \"mine\",\n \"type\": \"read\"\n}": `{"type":"read_ok","messages":[],"in_reply_to":"mine"}`,
		`{"type":"nonsense","msg_id":7}`:                    `{"type":"error","code":10,"text":"this node does not support messages of type \"nonsense\"","in_reply_to":7}`,
		`{"type":"read","Type":"init","MSG_ID":7}`:          `{"type":"read_ok","messages":[]}`,
		`{"type":"broadcast"}`:                              `{"type":"error","code":12,"text":"broadcast: field \"message\" is missing, expected a JSON value"}`,
	} {
		m := must(nc.Request("eddy.demo.n1", []byte(body), timeout))(t)
		if got := string(m.Data); got != want {
			t.Errorf("%s: %s, want %s", body, got, want)
		}
	}
	err := client.New(nc, "demo").Call(t.Context(), "n1", map[string]string{"type": "nonsense"}, nil)
	if coded := (*client.Error)(nil); !errors.As(err, &coded) || coded.Code != 10 {
		t.Errorf("got the error %v, want one with the code 10", err)
	}
	if err := client.New(nc, "demo").Call(t.Context(), "n9", map[string]string{"type": "read"}, nil); !errors.Is(err, client.ErrNoNode) {
		t.Errorf("got the error %v, want ErrNoNode", err)
	}
	if err := client.New(nc, "demo").Call(t.Context(), "n1.n2", map[string]string{"type": "read"}, nil); err == nil || !strings.Contains(err.Error(), "expected names") {
		t.Errorf("got the error %v, want one that says which names are expected", err)
	}
}

func TestMessagesOfOneNodeArriveInTheirOrder(t *testing.T) {
	t.Parallel()
	s := serve(t)
	const messages = 5000
	ids := []string{"n1", "n2", "n3"}
	arrived := make(chan string, 2*messages)
	var reached [3]atomic.Bool
	for n, id := range ids {
		join(t, connect(t, s), Node{Cluster: "demo", ID: id, Nodes: ids, Run: scripted(func(line string, say func(string)) {
			switch {
			case !strings.Contains(line, `"go"`):
				arrived <- line
			case !reached[n].Swap(true) && id != "n3":
				for i := range messages {
					say(fmt.Sprintf(`{"src":%q,"dest":"n3","body":{"type":"number","n":%d}}`, id, i))
				}
			}
		})})
	}
	demo := connect(t, s).Client("demo")
	for _, n := range []int{2, 0, 1} { // none of them replies
		eventually(t, ids[n]+" is there", func() bool {
			attempt, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
			defer cancel()
			_ = demo.Call(attempt, ids[n], map[string]string{"type": "go"}, nil)
			return reached[n].Load()
		})
	}
	next := map[string]int{}
	for next["n1"] < messages || next["n2"] < messages {
		var m struct {
			Src  string
			Body struct{ N int }
		}
		must(0, json.Unmarshal([]byte(receive(t, arrived)), &m))(t)
		if m.Body.N != next[m.Src] {
			t.Fatalf("number %d of %s comes where %d was next", m.Body.N, m.Src, next[m.Src])
		}
		next[m.Src]++
	}
}

func TestMessagesOverMaxPayloadArriveOrAreRefusedAtOnce(t *testing.T) {
	t.Parallel()
	const limit = 10_000
	access := Access{URL: foreign(t, server.Options{MaxPayload: limit})}
	ids, reached := []string{"n1", "n2"}, make(chan string, 100)
	for _, id := range ids {
		c := must(Connect(access))(t)
		t.Cleanup(c.Close)
		join(t, c, Node{Cluster: "demo", ID: id, Nodes: ids, Run: scripted(func(line string, say func(string)) {
			if id == "n2" {
				reached <- line
				return
			}
			var in struct{ Src string }
			_ = json.Unmarshal([]byte(line), &in)
			for _, length := range []int{limit - 100, limit, 500_000, 10} {
				say(fmt.Sprintf(`{"src":"n1","dest":"n2","body":{"type":"x","long":%q}}`, strings.Repeat("x", length)))
			}
			say(fmt.Sprintf(`{"src":"n1","dest":%q,"body":{"type":"x","in_reply_to":1,"long":%q}}`, in.Src, strings.Repeat("x", limit)))
		})})
	}
	c := must(Connect(access))(t)
	t.Cleanup(c.Close)
	eventually(t, "n2 is there", func() bool {
		attempt, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		defer cancel()
		_ = c.Client("demo").Call(attempt, "n2", map[string]string{"type": "hello"}, nil)
		return len(reached) > 0
	})
	var err error
	eventually(t, "n1 is there", func() bool {
		err = c.Client("demo").Call(t.Context(), "n1", map[string]string{"type": "read"}, nil)
		return !errors.Is(err, client.ErrNoNode)
	})
	if coded := (*client.Error)(nil); !errors.As(err, &coded) || coded.Code != 13 || !strings.Contains(coded.Text, "the reply has 10022 bytes, but the NATS server accepts 10000 (its max_payload)") {
		t.Errorf("got the error %v, want the code 13, with the size of the reply and the server's max_payload", err)
	}
	if err := c.Client("demo").Call(t.Context(), "n1", map[string]string{"type": strings.Repeat("x", limit)}, nil); err == nil || !strings.Contains(err.Error(), "the request has 10011 bytes") {
		t.Errorf("got the error %v, want one that says that the request has 10011 bytes", err)
	}
	for _, length := range []int{limit - 100, limit, 500_000, 10} {
		line := receive(t, reached)
		for strings.Contains(line, "hello") {
			line = receive(t, reached)
		}
		if strings.Count(line, "x") != length+1 {
			t.Errorf("a text of %d bytes arrives with %d", length, strings.Count(line, "x")-1)
		}
	}
}

func TestANodeEndsWhenTheServerClosesItsConnection(t *testing.T) {
	t.Parallel()
	c := connect(t, serve(t))
	m := join(t, c, Node{Cluster: "demo", ID: "n1", Nodes: []string{"n1"}, Setup: [][]byte{workload.InitRequest("n1", []string{"n1"}, 1)}, Run: ofActors(broadcast())})
	m.hears(t, "is ready")
	must(0, c.nc.Publish(strings.Repeat("x", 5000), nil))(t)
	err := receive(t, m.ended)
	if m.ended <- err; err == nil || !strings.Contains(err.Error(), "closed the connection") || !strings.Contains(strings.ToLower(err.Error()), "maximum control line") {
		t.Errorf("got the error %v, want one that says that the server closed the connection because of its maximum "+
			"control line", err)
	}
}

func TestHostileMessagesToANodeAreRefusedAndCounted(t *testing.T) {
	t.Parallel()
	s := serve(t)
	ids := []string{"n1", "n2"}
	reached := make(chan string, 100)
	m := join(t, connect(t, s), Node{Cluster: "demo", ID: "n1", Nodes: ids, Run: scripted(func(line string, say func(string)) {
		reached <- line
		var in struct {
			Src  string
			Body struct {
				MsgID int64 `json:"msg_id"`
			}
		}
		if json.Unmarshal([]byte(line), &in) == nil {
			say(fmt.Sprintf(`{"src":"n1","dest":%q,"body":{"type":"ok","in_reply_to":%d}}`, in.Src, in.Body.MsgID))
		}
	})})
	attacker := connect(t, s)
	demo := attacker.Client("demo")
	eventually(t, "n1 is there", func() bool { return demo.Call(t.Context(), "n1", map[string]string{"type": "hello"}, nil) == nil })
	receive(t, reached)
	victim := must(attacker.nc.SubscribeSync("eddy.demo.n2.*"))(t)
	hostile := 0
	for _, wrong := range []struct{ subject, reply, body string }{
		{"eddy.demo.n1", "", `{"type":"read"}`}, // replies to nobody
		// would make n1 send to n2 under its own name
		{"eddy.demo.n1", "eddy.demo.n2.n1", `{"type":"read"}`},
		{"eddy.demo.n1", "payroll.pay", `{"type":"read"}`},                           // or anywhere else
		{"eddy.demo.n1", "eddy.inbox.x", `{"type":"init","node_id":"n9"}`},           // would change the node's ID
		{"eddy.demo.n1", "eddy.inbox.x", `not JSON`},                                 //
		{"eddy.demo.n1", "eddy.inbox.x", `[1]`},                                      //
		{"eddy.demo.n1", "eddy.inbox.x", `{"type":7}`},                               //
		{"eddy.demo.n1", "eddy.inbox.x", `{"type":"a"}},{"x":{}`},                    // breaks out of the line
		{"eddy.demo.n1", "eddy.inbox.x", `{"type":"a"},"src":"n2","body":{}`},        // would forge its source
		{"eddy.demo.n1.n9", "", `{"type":"read"}`},                                   // no node of this cluster
		{"eddy.demo.n1.lin-kv", "", `{"type":"read_ok","in_reply_to":1,"value":1}`},  // a service
		{"eddy.demo.n1.c1", "", `{"type":"read"}`},                                   // a client
		{"eddy.demo.n1.n2", "", strings.Repeat(`[`, 20_000)},                         // too deep
		{"eddy.demo.n1.?", "eddy.inbox.x", `{"id":"n2","nodes":["n1","n2","evil"]}`}, // another cluster of the same name
	} {
		must(0, attacker.nc.PublishMsg(&nats.Msg{Subject: wrong.subject, Reply: wrong.reply, Data: []byte(wrong.body)}))(t)
		hostile++
	}
	if err := attacker.nc.Publish("eddy.demo.n1.n2", make([]byte, payloadMax+1)); !errors.Is(err, nats.ErrMaxPayload) {
		t.Errorf("an oversized message is sent: %v", err)
	}
	// A source within the body is a field of the body.
	must(0, attacker.nc.Publish("eddy.demo.n1.n2", []byte(`{"type":"x","src":"n9"}`)))(t)
	must(0, demo.Call(t.Context(), "n1", map[string]string{"type": "hello"}, nil))(t)
	if line := receive(t, reached); !strings.Contains(line, `"src":"n2","dest":"n1","body":{"type":"x","src":"n9"}`) {
		t.Errorf("got %q, want the message from n2 to n1, with its body unchanged", line)
	}
	if line := receive(t, reached); !strings.Contains(line, "hello") || len(reached) > 0 {
		t.Errorf("the node is reached by %s", line)
	}
	stats, err := m.end()
	if err != nil || stats.Refused != hostile {
		t.Errorf("%d of %d hostile messages are refused: %v", stats.Refused, hostile, err)
	}
	must(0, attacker.nc.Flush())(t)
	got, err := victim.NextMsg(100 * time.Millisecond)
	for err == nil && got.Subject == "eddy.demo.n2.?" { // n1's claims to its ID
		got, err = victim.NextMsg(100 * time.Millisecond)
	}
	if err == nil && !strings.Contains(string(got.Data), `"ok"`) || err == nil && got.Subject != "eddy.demo.n2.n1" {
		t.Errorf("n1 was made to write %s to %s", got.Data, got.Subject)
	}
}

func TestAServerKeepsNodesFromForgingTheirSource(t *testing.T) {
	t.Parallel()
	user := func(id string) *server.User {
		return &server.User{Username: id, Password: id, Permissions: &server.Permissions{
			Publish:   &server.SubjectPermission{Allow: []string{"eddy.demo.*." + id, "eddy.demo.*.?", "eddy.inbox.>"}},
			Subscribe: &server.SubjectPermission{Allow: []string{"eddy.demo." + id, "eddy.demo." + id + ".*", "eddy.inbox.>"}},
		}}
	}
	url := foreign(t, server.Options{Users: []*server.User{user("n1"), user("n2")}})
	as := func(id string) *Conn {
		c := must(Connect(Access{URL: url, User: id, Password: id}))(t)
		t.Cleanup(c.Close)
		return c
	}
	reached := make(chan string, 10_000) // more than are sent, or n1 would wait for ever
	one := as("n1")
	join(t, one, Node{Cluster: "demo", ID: "n1", Nodes: []string{"n1", "n2", "n3"}, Run: scripted(func(line string, _ func(string)) { reached <- line })})
	two := as("n2")
	eventually(t, "n1 hears n2", func() bool {
		must(0, two.nc.Publish("eddy.demo.n1.n3", []byte(`{"type":"forged"}`)))(t)
		must(0, two.nc.Publish("eddy.demo.n1.n2", []byte(`{"type":"right"}`)))(t)
		must(0, two.nc.Flush())(t)
		return len(reached) > 3
	})
	for len(reached) > 0 {
		if line := <-reached; !strings.Contains(line, "right") {
			t.Errorf("got %q, want the message with the right source", line)
		}
	}
}

func TestANodeThatDoesNotFitItsClusterIsRefused(t *testing.T) {
	t.Parallel()
	s := serve(t)
	c := connect(t, s)
	run := scripted(func(string, func(string)) {})
	there := join(t, connect(t, s), Node{Cluster: "demo", Service: "broadcast", ID: "n1", Nodes: []string{"n1", "n2"}, Run: run, Setup: nil})
	eventually(t, "n1 is there", func() bool {
		_, err := c.checkPeers(t.Context(), &Node{Cluster: "demo", ID: "n1", Nodes: []string{"n1"}}, 0)
		return err != nil
	})
	for want, n := range map[string]Node{
		"n1 of the cluster demo is already running":                           {Cluster: "demo", ID: "n1", Nodes: []string{"n1", "n2"}},
		"n1 of the cluster demo serves broadcast, but this node serves kafka": {Cluster: "demo", Service: "kafka", ID: "n2", Nodes: []string{"n1", "n2"}},
		"lists the nodes n1,n2, but this node lists n1,n2,n3":                 {Cluster: "demo", Service: "broadcast", ID: "n3", Nodes: []string{"n1", "n2", "n3"}},
		"is not one of the nodes n1,n2":                                       {Cluster: "demo", ID: "n3", Nodes: []string{"n1", "n2"}},
		`the list of nodes is missing`:                                        {Cluster: "demo", ID: "n3"},
		"the nodes n1,n1 contain n1 twice":                                    {Cluster: "demo", ID: "n1", Nodes: []string{"n1", "n1"}},
		`"c1" is not a valid node ID: IDs that begin with c`:                  {Cluster: "demo", ID: "c1", Nodes: []string{"c1"}},
		`"lin-kv" is not a valid node ID: it is the name of a service`:        {Cluster: "demo", ID: "lin-kv", Nodes: []string{"lin-kv"}},
		`"n.1" is not a valid node ID: expected up to 64 letters`:             {Cluster: "demo", ID: "n.1", Nodes: []string{"n.1"}},
		`"work" is not a valid cluster name, because Eddy uses it`:            {Cluster: "work", ID: "n1", Nodes: []string{"n1"}},
		`"demo.*" is not a valid cluster name: expected up to 64 letters, d`:  {Cluster: "demo.*", ID: "n1", Nodes: []string{"n1"}},
	} {
		n.Run, n.Log = run, func(string) {}
		if _, err := c.RunNode(t.Context(), n); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v; want %s", err, want)
		}
	}
	if _, err := there.end(); err != nil {
		t.Error(err)
	}
}

// Two nodes that start simultaneously both find no running node. One of them must give way.
func TestOnlyOneOfTwoNodesWithTheSameIDStarts(t *testing.T) {
	t.Parallel()
	s := serve(t)
	var rivals []*member
	for range 2 {
		n := Node{Cluster: "demo", ID: "n1", Nodes: []string{"n1"}, Run: scripted(func(string, func(string)) {})}
		rivals = append(rivals, join(t, connect(t, s), n))
	}
	var err error
	survivor := rivals[1]
	select {
	case err = <-rivals[0].ended:
		rivals[0].ended <- err
	case err = <-rivals[1].ended:
		rivals[1].ended <- err
		survivor = rivals[0]
	case <-time.After(timeout):
		t.Fatal("both run")
	}
	if err == nil || !strings.Contains(err.Error(), "another node n1 of the cluster demo started at the same time") && !strings.Contains(err.Error(), "is already running") {
		t.Errorf("got the error %v, want one that says that another n1 is starting or running", err)
	}
	if _, err := survivor.end(); err != nil {
		t.Errorf("the other one ends, too: %v", err)
	}
}

func TestNodeThatExitsOrPrintsNonsenseIsReported(t *testing.T) {
	t.Parallel()
	s := serve(t)
	m := join(t, connect(t, s), Node{Cluster: "demo", ID: "n1", Nodes: []string{"n1"}, Setup: [][]byte{[]byte(`{"type":"init","msg_id":1}`)},
		Run: func(in io.Reader, out io.Writer) error {
			for _, line := range []string{"oops", `{"src":"n7","dest":"n1","body":{"type":"x"}}`, `{"src":"n1","dest":"nowhere","body":{"type":"x"}}`,
				`{"src":"n1","dest":"cX-1","body":{"type":"x","in_reply_to":3}}`} {
				_, _ = io.WriteString(out, line+"\n")
			}
			return errors.New("broken")
		}})
	err := receive(t, m.ended)
	m.ended <- err
	if err == nil || !strings.Contains(err.Error(), "broken") || !strings.Contains(err.Error(), "node n1 has exited") {
		t.Errorf(`got the error %v, want one that says that n1 has exited, with the cause "broken"`, err)
	}
	if m.stats.Lost != 3 {
		t.Errorf("%d of 3 lines are lost", m.stats.Lost)
	}
	var said string
	for len(m.said) > 0 {
		said += <-m.said + "\n"
	}
	for _, want := range []string{"printed an invalid message", `the source "n7"`, `Dropped a message to "nowhere"`} {
		if !strings.Contains(said, want) {
			t.Errorf("%s is not said: %s", want, said)
		}
	}
}

// counterOnStore returns a counter that keeps its state in seq-kv.
func counterOnStore() node.Service {
	return counter.GCounter(counter.Config{Strategy: counter.Store, Write: counter.Through, Retry: 200 * time.Millisecond})
}

// The server goes away under load and comes back: after 30 s under EDDY_CHECK, after 0.3 s otherwise.
func TestNothingAcknowledgedIsLostWhileTheServerRestarts(t *testing.T) {
	t.Parallel()
	away, operations := 300*time.Millisecond, 80
	if testscale.IsLong() {
		away, operations = 30*time.Second, 300
	}
	dir := t.TempDir()
	address := lastingAddress()
	s := must(StartServer(ServerOptions{Listen: address, Data: dir}))(t)
	access := Access{URL: s.URL()}
	values := cluster3(t, access, "values", broadcast)
	cluster3(t, access, "sum", counterOnStore)
	conn := must(Connect(access))(t)
	t.Cleanup(conn.Close)
	sum, demo := conn.Client("sum"), conn.Client("values")
	ids := []string{"n1", "n2", "n3"}
	var acknowledged []int
	added, attempted := 0, 0
	for i := range operations {
		if i == 40 {
			s.Close()
			time.AfterFunc(away, func() {
				again, err := StartServer(ServerOptions{Listen: address, Data: dir})
				if err != nil {
					t.Error(err)
					return
				}
				t.Cleanup(again.Close)
			})
		}
		within := 300 * time.Millisecond
		if i < 40 { // the server is there
			within = timeout
		}
		attempt, cancel := context.WithTimeout(t.Context(), within)
		if demo.Call(attempt, ids[i%3], map[string]any{"type": "broadcast", "message": i}, nil) == nil {
			acknowledged = append(acknowledged, i)
		}
		attempted++
		if sum.Call(attempt, ids[i%3], map[string]any{"type": "add", "delta": 1}, nil) == nil {
			added++
		}
		cancel()
	}
	values[0].hears(t, "Lost the connection")
	values[0].hears(t, "Reconnected")
	if len(acknowledged) < 40 || added < 40 {
		t.Fatalf("%d values and %d adds are acknowledged", len(acknowledged), added)
	}
	for _, id := range ids {
		eventually(t, id+" has what was acknowledged", func() bool {
			attempt, cancel := context.WithTimeout(t.Context(), 2*time.Second)
			defer cancel()
			var read struct{ Messages []int }
			var total struct{ Value int }
			if demo.Call(attempt, id, map[string]string{"type": "read"}, &read) != nil || sum.Call(attempt, id, map[string]string{"type": "read"}, &total) != nil {
				return false
			}
			for _, value := range acknowledged {
				if !slices.Contains(read.Messages, value) {
					return false
				}
			}
			if total.Value > attempted {
				t.Fatalf("%s has a sum of %d after %d adds", id, total.Value, attempted)
			}
			return total.Value >= added
		})
	}
}

//go:build check

package remote

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"eddy/actor/node/wire"
	"eddy/remote/client"
)

// cable relays connections to a server. While it is paused, it accepts connections and passes nothing on.
type cable struct {
	url    string
	paused atomic.Bool
}

func newCable(t *testing.T, address string) *cable {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))(t)
	c := &cable{url: "nats://" + listener.Addr().String()}
	t.Cleanup(func() { c.paused.Store(false); _ = listener.Close() })
	relay := func(from, to net.Conn) {
		defer to.Close()
		for buffer := make([]byte, 64<<10); ; {
			n, err := from.Read(buffer)
			for err == nil && c.paused.Load() {
				time.Sleep(5 * time.Millisecond)
			}
			if _, failed := to.Write(buffer[:n]); err != nil || failed != nil {
				return
			}
		}
	}
	go func() {
		for near, err := listener.Accept(); err == nil; near, err = listener.Accept() {
			if far, err := net.Dial("tcp", address); err == nil {
				go relay(near, far)
				go relay(far, near)
			}
		}
	}()
	return c
}

// oldFields is the reply of a process that must yield.
const oldFields = `"type":"old"`

// joinAs runs the first of the given nodes, which replies to each request with the given fields. It returns once the
// node is ready, with the number of requests since then.
func joinAs(t *testing.T, url, fields string, nodes ...string) (*Conn, *member, *atomic.Int32) {
	c, requests := must(Connect(Access{URL: url}))(t), new(atomic.Int32)
	t.Cleanup(c.Close)
	if fields == oldFields {
		c.waits.objection = timeout // On a busy machine, the objection can take more than a second.
	}
	m := join(t, c, Node{Cluster: "demo", ID: nodes[0], Nodes: slices.Sorted(slices.Values(nodes)), Setup: [][]byte{[]byte(`{"type":"init"}`)},
		Run: scripted(func(line string, say func(string)) {
			in, _ := new(wire.Decoder).Decode([]byte(line))
			reply := `"type":"init_ok"`
			if in.Type != "init" {
				reply = fields
				requests.Add(1)
			}
			say(fmt.Sprintf(`{"src":%q,"dest":%q,"body":{%s,"in_reply_to":%d}}`, in.Dest, in.Src, reply, in.MsgID))
		})})
	m.hears(t, "is ready")
	return c, m, requests
}

func TestReplacedProcessYieldsBeforeItServes(t *testing.T) {
	t.Parallel()
	for name, reconnects := range map[string]bool{"same connection": false, "new connection": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := serve(t)
			link, demo := newCable(t, s.address), connect(t, s).Client("demo")
			// A client finds the token by itself only for the server's own address.
			withToken := strings.Replace(link.url, "//", "//"+tokenOf(t, s)+"@", 1)
			conn, old, served := joinAs(t, withToken, oldFields, "n1")
			if link.paused.Store(true); reconnects {
				must(0, conn.nc.ForceReconnect())(t)
			}
			_, replacement, _ := joinAs(t, s.URL(), `"type":"new"`, "n1")
			expectYield(t, demo, link, old, replacement, served)
		})
	}
}

// expectYield resumes the cable under a stream of requests, which only the replacement may receive.
func expectYield(t *testing.T, demo client.Cluster, link *cable, old, replacement *member, served *atomic.Int32) {
	eventually(t, "the old process exits", func() bool {
		var reply struct{ Type string }
		ctx, cancel := context.WithTimeout(t.Context(), timeout)
		defer cancel()
		if err := demo.Call(ctx, "n1", map[string]string{"type": "read"}, &reply); err != nil || reply.Type != "new" {
			t.Fatalf("got %q and %v, want a reply from the replacement", reply.Type, err)
		}
		link.paused.Store(false)
		return len(old.ended) > 0
	})
	if _, err := old.end(); err == nil || !strings.Contains(err.Error(), "may remain only on this node") || served.Load() > 0 {
		t.Errorf("the old process exits after %d requests with %v", served.Load(), err)
	}
	if _, err := replacement.end(); err != nil {
		t.Error(err)
	}
}

// The old machine has rebooted behind a partition. Its server has the name of the replacement's, so they never connect.
func TestProcessYieldsThroughAWitnessWhenItsRoutesReturn(t *testing.T) {
	t.Parallel()
	start := func(name, route string) *server.Server {
		o := server.Options{ServerName: name, Cluster: server.ClusterOpts{Name: "demo", Host: "127.0.0.1", Port: -1, PoolSize: -1}}
		if route != "" {
			o.Routes = server.RoutesFromStr(route)
		}
		return startForeign(t, o)
	}
	hub := start("n2", "")
	peer, _, _ := joinAs(t, foreignURL(t, hub), `"type":"peer"`, "n2", "n1")
	url := foreignURL(t, start("n1", "nats://"+hub.ClusterAddr().String()))
	direct := must(Connect(Access{URL: url}))(t)
	t.Cleanup(direct.Close)
	reaches := func(from *Conn, id string) {
		eventually(t, id+" is reachable", func() bool {
			ctx, cancel := context.WithTimeout(t.Context(), requestTimeout) // A new route may lose the reply.
			defer cancel()
			return from.Client("demo").Call(ctx, id, map[string]string{"type": "read"}, nil) == nil
		})
	}
	reaches(direct, "n2")
	_, replacement, _ := joinAs(t, url, `"type":"new"`, "n1", "n2")
	reaches(peer, "n1")
	link := newCable(t, hub.ClusterAddr().String())
	link.paused.Store(true)
	_, old, served := joinAs(t, foreignURL(t, start("n1", link.url)), oldFields, "n1", "n2")
	expectYield(t, peer.Client("demo"), link, old, replacement, served)
}

func TestServiceRequestWaitsUntilTheGateOpens(t *testing.T) {
	t.Parallel()
	start := time.Now()
	g, _ := returningGate(t)
	if admitted, waited := g.admits(), time.Since(start); waited < claimTimeout || !admitted && waited < requestTimeout {
		t.Errorf("admits returns %t after %v", admitted, waited)
	}
}

func TestLastRepliesWaitUntilTheGateOpens(t *testing.T) {
	t.Parallel()
	eventually(t, "the reply is sent", func() bool { // A slow machine may exceed closeTimeout.
		g, stop := returningGate(t)
		b := &bridge{gate: g}
		b.publish("eddy.inbox.client", []byte("{}"))
		b.leave(stop)
		return b.stats.Lost == 0
	})
}

// A gate that waits for round trips misses its own claims, and takes a distant server for a silent one.
func TestGateDoesNotWaitForADistantServer(t *testing.T) {
	t.Parallel()
	const roundTrip = 300 * time.Millisecond
	g := distantGate(t, roundTrip, "n1", "n2")
	eventually(t, "a tick ends before the server replies", func() bool {
		start := time.Now()
		g.heardAt, g.witnesses.cutOff = start.Add(-claimTimeout/2), true
		for range len(g.hellos) {
			<-g.hellos
		}
		g.tick()
		return time.Since(start) < roundTrip
	})
}

func TestGateLearnsALongRoundTripAndLogsWhyItIsClosed(t *testing.T) {
	t.Parallel()
	g, said := distantGate(t, claimTimeout*11/10, "n1"), make(chan string, 100)
	g.report = func(text string) { offer(said, text) }
	go g.run(t.Context().Done())
	t.Cleanup(func() { <-g.done })
	for _, want := range []string{"because it has not heard from its server", "passes its messages on again"} {
		if text := receive(t, said); !strings.Contains(text, want) {
			t.Fatalf("the gate logs %q, want %q", text, want)
		}
	}
	eventually(t, "the gate is open", g.admits)
}

func TestGateWaitsLongerAfterASilenceOrARivalThanAfterAReconnection(t *testing.T) {
	t.Parallel()
	g := distantGate(t, 0, "n1", "n2")
	g.hold, g.heardAt, g.witnesses.repliedAt = time.Hour, time.Now().Add(time.Hour), time.Now().Add(time.Hour)
	g.witnesses.cutOff = false
	expect := func(after string, long bool) {
		t.Helper()
		if open, wait := g.isOpen(), time.Until(g.opensAt); open || wait > g.hold/2 != long {
			t.Errorf("after %s, isOpen returns %t, and the gate opens in %v", after, open, wait)
		}
	}
	g.reconnects++
	expect("a reconnection", false)
	g.handleWitness(&nats.Msg{Data: hello{ID: "n2", Contested: true}.encode()})
	expect("the report of a rival", true)
	g.opensAt, g.heardAt = time.Time{}, time.Time{}
	g.reconnects++
	expect("a silence and a reconnection", true)
}

// distantGate returns the gate of the first node, whose peers are not running.
func distantGate(t *testing.T, roundTrip time.Duration, nodes ...string) *gate {
	nc := must(nats.Connect("127.0.0.1", nats.InProcessServer(distantServer(roundTrip)), nats.Timeout(timeout)))(t)
	t.Cleanup(nc.Close)
	g := newGate(&Conn{nc: nc, waits: defaultWaits}, Node{Cluster: "demo", ID: nodes[0], Nodes: nodes}, "12345678", 0, 0)
	must(0, g.subscribe())(t)
	return g
}

// returningGate runs the gate of a single node after a silence.
func returningGate(t *testing.T) (g *gate, stop func()) {
	g = distantGate(t, 0, "n1")
	g.heardAt = time.Time{}
	ctx, stop := context.WithCancel(t.Context())
	go g.run(ctx.Done())
	t.Cleanup(func() { <-g.done })
	return g, stop
}

// distantServer is a NATS server with a delay. It replies to pings, and returns n1's claims to the first subscription.
type distantServer time.Duration

func (s distantServer) InProcessConn() (net.Conn, error) {
	near, far := net.Pipe()
	send := func(text string) { time.AfterFunc(time.Duration(s), func() { fmt.Fprint(far, text, "\r\n") }) }
	send(`INFO {"max_payload":1000}`)
	go func() {
		for lines := bufio.NewScanner(far); lines.Scan(); {
			if lines.Text() == "PING" {
				send("PONG")
			} else if size, isClaim := strings.CutPrefix(lines.Text(), "PUB eddy.demo.n1.? "); isClaim && lines.Scan() {
				send("MSG eddy.demo.n1.? 1 " + size + "\r\n" + lines.Text())
			}
		}
	}()
	return near, nil
}

func TestEstablishedReplacementOutranksAllOtherProcesses(t *testing.T) {
	at := func(second int64, established bool) string {
		return claim{started: time.Unix(1e9+second, 0), established: established}.rank()
	}
	replacement, replaced, notEstablished, rebooted := at(2, true), at(1, true), at(1, false), at(3, false)
	if ranks := []string{replacement, replaced, notEstablished, rebooted}; !slices.IsSorted(ranks) {
		t.Errorf("the ranks %q are not in ascending order", ranks)
	}
}

func TestNodeWritesAndExitsWhileTheLibraryDials(t *testing.T) {
	t.Parallel()
	c := connect(t, serve(t))
	dialer := blockedDialer{make(chan struct{}, 1), t.Context()}
	c.nc.Opts.CustomDialer = dialer
	m := join(t, c, Node{Cluster: "demo", ID: "n1", Nodes: []string{"n1", "n2"}, Run: func(_ io.Reader, out io.Writer) error {
		_ = c.nc.ForceReconnect()
		<-dialer.entered
		for range 10 {
			fmt.Fprintf(out, `{"src":"n1","dest":"n2","body":{"type":"long","text":"%s"}}`+"\n", strings.Repeat("x", outgoingBytesMax/6))
		}
		return nil
	}})
	if m.ended <- receive(t, m.ended); m.stats.Lost == 0 {
		t.Error("no message is counted as lost")
	}
}

// blockedDialer keeps the library dialling until the test is over.
type blockedDialer struct {
	entered chan struct{}
	test    context.Context
}

func (d blockedDialer) Dial(string, string) (net.Conn, error) {
	offer(d.entered, struct{}{})
	<-d.test.Done()
	return nil, d.test.Err()
}

func TestErrorOverMaxPayloadKeepsItsCode(t *testing.T) {
	t.Parallel()
	url := foreign(t, server.Options{MaxPayload: 1000})
	c, _, _ := joinAs(t, url, `"type":"error","code":22,"text":"`+strings.Repeat("x", 1000)+`"`, "n1")
	err := c.Client("demo").Call(t.Context(), "n1", map[string]string{"type": "cas"}, nil)
	if coded, _ := errors.AsType[*client.Error](err); coded == nil || coded.Code != 22 {
		t.Errorf("got %v, want error 22", err)
	}
}

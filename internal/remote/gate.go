package remote

import (
	"fmt"
	"slices"
	"time"

	"github.com/nats-io/nats.go"
)

const (
	gateBatch = 256 // messages that pass the gate together
	hellosMax = 4096
	pingsKept = 8 // number of recent round trips from which the gate takes the shortest
)

// gate passes messages between a bridge and NATS for as long as this process has the node's ID; see claim. It has its
// own goroutine, because every method of the connection blocks while the library dials a silent server.
//
// A process can be replaced only while it is disconnected, silent or cut off from its peers. When it returns, the gate
// stays closed until a replacement has had the chance to object. All such waits grow with the round trip to the server.
//
// A process that has been replaced sends nothing more, not even errors, because its replacement receives the same
// requests and may execute them.
type gate struct {
	nc     *nats.Conn
	node   Node
	hold   time.Duration // see waits.objection
	report func(string)

	received    chan *nats.Msg     // from NATS
	hellos      chan *nats.Msg     // replies to claims, and copies of the hellos in received, which must not wait
	pongs       chan time.Duration // the round trips of pings
	reconnected chan nats.Status

	in, out  chan []*nats.Msg // to and from the bridge
	queries  chan chan bool   // requests for the result of isOpen
	payloads chan int         // the server's current max_payload
	failures chan error       // errors from publishing
	replaced chan struct{}    // closed when another process has won the ID
	done     chan struct{}    // closed when run has returned; the bridge may then use the remaining fields

	subscriptions     []*nats.Subscription
	inbound, outbound []*nats.Msg // messages that have been taken from their channel, but not passed on

	reconnects uint64          // the connection's count at the last check
	heardAt    time.Time       // when the last round trip to the server was completed
	opensAt    time.Time       // until when a replacement may still object
	holding    bool            // the user has been told that the gate is closed
	roundTrips []time.Duration // the latest ones, oldest first

	claim     claim
	witnesses witnesses
	sightings map[string]sighting // the claims that this process has witnessed, by node ID
}

// newGate returns the gate of a process that has just started, and has found the given number of running peers.
func newGate(c *Conn, n Node, incarnation string, running int, roundTrip time.Duration) *gate {
	now := time.Now()
	alone := running == 0 && len(n.Nodes) > 1
	w := witnesses{ids: witnessesOf(&n), inbox: c.nc.NewInbox(), cutOff: alone}
	if !alone {
		w.repliedAt = now
	}

	return &gate{
		nc:     c.nc,
		node:   n,
		hold:   c.waits.objection,
		report: c.report,

		reconnects: c.nc.Stats().Reconnects,
		heardAt:    now,
		roundTrips: []time.Duration{roundTrip},

		received:    make(chan *nats.Msg, receivedMax),
		hellos:      make(chan *nats.Msg, hellosMax),
		pongs:       make(chan time.Duration, pingsKept),
		reconnected: c.nc.StatusChanged(nats.CONNECTED),

		in:       make(chan []*nats.Msg),
		out:      make(chan []*nats.Msg),
		queries:  make(chan chan bool),
		payloads: make(chan int, 1),
		failures: make(chan error, gateBatch),
		replaced: make(chan struct{}),
		done:     make(chan struct{}),

		claim:     claim{incarnation: incarnation, started: now, established: !alone},
		witnesses: w,
		sightings: map[string]sighting{},
	}
}

// subscribe subscribes to the node's subjects, and publishes its first claim.
func (g *gate) subscribe() error {
	own := nodeSubject(g.node.Cluster, g.node.ID)
	routes := []struct {
		subject string
		to      chan *nats.Msg
	}{
		{g.node.helloSubject(g.node.ID), g.hellos},
		{g.witnesses.inbox, g.hellos},
		{own, g.received},
		{own + ".*", g.received},
	}

	for _, route := range routes {
		subscription, err := g.nc.ChanSubscribe(route.subject, route.to)
		if err != nil {
			g.unsubscribe()
			return err
		}
		g.subscriptions = append(g.subscriptions, subscription)
	}

	g.publishClaim("")
	_ = g.nc.FlushTimeout(requestTimeout) // clients may call as soon as the node is ready; fails if the server is gone
	return nil
}

func (g *gate) unsubscribe() {
	g.nc.RemoveStatusListener(g.reconnected)
	for _, s := range g.subscriptions {
		// Unlike Unsubscribe, Drain delivers the messages that are in flight. It fails if the server is gone.
		_ = s.Drain()
	}
	if g.nc.IsConnected() {
		_ = g.nc.FlushTimeout(time.Second)
	}
}

// run passes messages until stop is closed or the process is replaced, and then cancels the subscriptions.
func (g *gate) run(stop <-chan struct{}) {
	defer close(g.done)
	defer g.unsubscribe()
	ticker := time.NewTicker(claimInterval)
	defer ticker.Stop()

	for {
		open := len(g.inbound)+len(g.outbound) == 0 || g.flush()

		// A nil channel disables its case.
		received := g.received
		in := g.in
		out := g.out
		if len(g.inbound) > 0 {
			received = nil
		} else {
			in = nil
		}

		var opens <-chan time.Time
		if !open {
			in = nil
			out = nil
			if wait := time.Until(g.opensAt); wait > 0 {
				opens = time.After(wait)
			}
		}

		select {
		case m := <-received:
			g.inbound = []*nats.Msg{m}
			for range min(len(g.received), gateBatch-1) {
				g.inbound = append(g.inbound, <-g.received)
			}
		case in <- g.inbound:
			g.inbound = nil
		case g.outbound = <-out:
		case reply := <-g.queries:
			reply <- g.isOpen()
		case m := <-g.hellos:
			g.handleHello(m)
		case roundTrip := <-g.pongs:
			kept := g.roundTrips[max(len(g.roundTrips)+1-pingsKept, 0):]
			g.roundTrips = append(kept, roundTrip)
			g.noteRoundTrip()
		case <-g.reconnected:
			g.isOpen() // starts the wait for an objection
		case <-opens:
		case <-ticker.C:
			g.tick()
		case <-g.replaced:
			return
		case <-stop:
			return
		}
	}
}

// flush publishes the outbound messages if the gate is open, and reports whether it is.
func (g *gate) flush() bool {
	if !g.isOpen() {
		return false
	}
	for _, m := range g.outbound {
		if err := g.nc.PublishMsg(m); err != nil {
			offer(g.failures, err)
		}
	}

	g.outbound = nil
	return true
}

// isOpen reports whether the messages that have arrived so far may pass. It may wait for a round trip.
func (g *gate) isOpen() bool {
	if isClosed(g.replaced) || !g.nc.IsConnected() {
		return false
	}

	if g.isSilence(g.heardAt) {
		why := fmt.Sprintf("it has not heard from its server for %v", time.Since(g.heardAt).Round(claimTimeout/10))
		g.explain(why)
		if g.nc.FlushTimeout(requestTimeout) != nil {
			return false
		}
		g.heardAt = time.Now()
		g.awaitObjection(g.hold, why)
	}

	if count := g.nc.Stats().Reconnects; count != g.reconnects {
		g.reconnects = count
		g.witnesses.repliedAt = time.Time{} // a witness that has seen a rival then extends the wait
		g.awaitObjection(g.hold/briefDivisor, "it has reconnected")
	}

	now := time.Now()
	for range len(g.hellos) {
		g.handleHello(<-g.hellos)
	}
	if g.witnesses.cutOff && g.nc.ConnectedClusterName() != "" { // A single server has no routes.
		g.seekWitness()
	}

	open := !now.Before(g.opensAt) && !isClosed(g.replaced)
	if open && g.holding {
		g.holding = false
		g.report(fmt.Sprintf("Node %s passes its messages on again.", g.node.ID))
	}
	return open
}

// closeFor keeps the gate closed for at least the given time, plus the round trips of an objection.
func (g *gate) closeFor(hold time.Duration, why string) {
	if until := time.Now().Add(hold + witnessTrips*g.roundTrip()); until.After(g.opensAt) {
		g.opensAt = until
	}
	g.explain(why)
}

// explain logs why the gate is closed, unless it has not opened since the last explanation.
func (g *gate) explain(why string) {
	if !g.holding {
		g.holding = true
		g.report(fmt.Sprintf("Node %s holds back its messages in case it has been replaced, because %s.",
			g.node.ID, why))
	}
}

// roundTrip returns the shortest recent round trip to the server. Pings that a stall has delayed must not make the next
// stall look normal.
func (g *gate) roundTrip() time.Duration { return slices.Min(g.roundTrips) }

// isSilence reports whether a replacement may have started unnoticed if nothing has arrived since the given time.
func (g *gate) isSilence(since time.Time) bool {
	return time.Since(since) >= claimTimeout+g.roundTrip()
}

// admits is isOpen for other goroutines. While the server is connected, it waits up to requestTimeout for the gate to
// open.
func (g *gate) admits() bool {
	reply := make(chan bool, 1)
	start := time.Now()
	for g.nc.IsConnected() && time.Since(start) < requestTimeout {
		select {
		case g.queries <- reply:
			if <-reply {
				return true
			}
		case <-g.done:
			return false
		}
		time.Sleep(claimInterval / 10)
	}
	return false
}

// offer sends a value unless the channel is full.
func offer[T any](to chan<- T, value T) {
	select {
	case to <- value:
	default:
	}
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

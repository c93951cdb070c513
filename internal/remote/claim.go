package remote

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/nats-io/nats.go"
)

const (
	claimInterval = 250 * time.Millisecond
	// claimTimeout is how long a rival may take to object to a claim. It is also how long a process must be silent
	// before checkPeers lets another one start under its ID.
	claimTimeout    = time.Second
	sightingTimeout = 10 * time.Second // how long a witness remembers a claim
	witnessesMax    = 4
	// witnessTrips is the number of round trips to a server in an exchange through a witness. The other processes are
	// assumed to be no farther from their servers than this one.
	witnessTrips = 4
	// briefDivisor shortens the wait for an objection after a reconnection without a silence, as when a server
	// restarts. The rest of the wait is for a rival that has to recover from the same long outage.
	briefDivisor = 5
)

// claim decides which of two processes keeps a node's ID. Each publishes its rank, and the smaller rank wins.
//
// A process is established once it has reached its cluster and found the ID free. Of two established processes, the
// later one is the replacement, so it wins. A process that is not established may be a replaced machine that has
// rebooted behind a partition. It loses to every established one, and otherwise to an earlier one.
//
// A rank never increases, so two processes cannot both lose to each other.
type claim struct {
	incarnation string
	started     time.Time
	established bool
}

func (c claim) rank() string {
	if c.established {
		return fmt.Sprintf("-%016x%s", ^uint64(c.started.UnixNano()), c.incarnation) // "-" sorts before all digits
	}
	return fmt.Sprintf("%016x%s", c.started.UnixNano(), c.incarnation)
}

// owns reports whether a rank is, or has been, that of this process.
func (c claim) owns(rank string) bool { return incarnationOf(rank) == c.incarnation }

const incarnationLength = 8

func incarnationOf(rank string) string { return rank[max(len(rank)-incarnationLength, 0):] }

// witnesses are the peers to which a process also sends its claims. The NATS servers of a machine and of its
// replacement have the same name, so they connect to all servers except each other. Rivals can then meet only through a
// witness.
type witnesses struct {
	ids   []string
	inbox string // the subject for their replies

	reachedAt, repliedAt time.Time // the first reply and the latest one
	absent               int       // how many the server has reported as not connected since the last claim
	cutOff               bool      // it has reported all of them, and none has been found since
}

// witnessesOf returns the nodes that follow n in the list.
func witnessesOf(n *Node) []string {
	i := slices.Index(n.Nodes, n.ID)
	others := slices.Concat(n.Nodes[i+1:], n.Nodes[:i])
	return others[:min(len(others), witnessesMax)]
}

// sighting is a witness's record of the claims to one ID.
type sighting struct {
	rank    string    // the latest claim
	at      time.Time // when it arrived
	otherAt time.Time // when a claim of another process last arrived
}

// tick repeats the claim, which is lost while the servers cannot reach each other, and establishes it when it is due.
func (g *gate) tick() {
	open := g.isOpen()
	if isClosed(g.replaced) || !g.nc.IsConnected() {
		return
	}

	go func() { // Waiting here would make a distant server look silent.
		if roundTrip, err := ping(g.nc); err == nil {
			offer(g.pongs, roundTrip)
		}
	}()
	offer(g.payloads, int(g.nc.MaxPayload()))

	if open && g.hasOutlastedRivals() {
		g.claim.established = true
	}
	g.publishClaim("")
}

// hasOutlastedRivals reports whether the witnesses have been replying for long enough that a rival would have objected.
func (g *gate) hasOutlastedRivals() bool {
	w := &g.witnesses
	return !w.reachedAt.IsZero() && w.repliedAt.Sub(w.reachedAt) >= claimTimeout+witnessTrips*g.roundTrip()
}

// noteRoundTrip records a reply from the server. After a silence, only isOpen may do that.
func (g *gate) noteRoundTrip() {
	if !g.isSilence(g.heardAt) {
		g.heardAt = time.Now()
	}
}

// publishClaim sends the claim to any rival and to the witnesses. If beats is not empty, it objects to that rank.
// Errors are ignored, because the next tick repeats the exchange.
func (g *gate) publishClaim(beats string) {
	n := &g.node
	text := n.hello(hello{Rank: g.claim.rank(), Beats: beats})
	_ = g.nc.Publish(n.helloSubject(n.ID), text)

	g.witnesses.absent = 0
	for _, id := range g.witnesses.ids {
		_ = g.nc.PublishRequest(n.helloSubject(id), g.witnesses.inbox, text)
	}
}

// awaitObjection closes the gate for as long as a rival may take to reply to a new claim.
func (g *gate) awaitObjection(hold time.Duration, why string) {
	g.publishClaim("")
	g.closeFor(hold, why)
}

// seekWitness checks whether the routes to other servers are back, because NATS does not notify a client of that. While
// they are not, the client's own server replies immediately.
func (g *gate) seekWitness() {
	for _, id := range g.witnesses.ids {
		text := g.node.hello(hello{Rank: g.claim.rank()})
		m, err := g.nc.Request(g.node.helloSubject(id), text, claimTimeout+2*g.roundTrip())
		if errors.Is(err, nats.ErrNoResponders) {
			g.noteRoundTrip()
			continue
		}

		if err == nil {
			g.handleWitness(m)
		} else {
			g.awaitObjection(g.hold, id+" has not replied to its claim") // A slow witness may know of a rival.
		}
		g.witnesses.cutOff = false
		return
	}
}

// handleWitness handles the reply to a claim.
func (g *gate) handleWitness(m *nats.Msg) {
	w := &g.witnesses
	now := time.Now()

	var reply hello
	if json.Unmarshal(m.Data, &reply) != nil { // the server's report has no data
		w.absent++
		w.cutOff = w.cutOff || w.absent == len(w.ids)
		return
	}

	if reply.Contested && (w.cutOff || g.isSilence(w.repliedAt)) {
		g.awaitObjection(g.hold, reply.ID+" has seen another process with its ID")
	}

	w.reachedAt = cmp.Or(w.reachedAt, now)
	w.repliedAt = now
	w.cutOff = false
}

// handleHello replies to a peer's hello, or resolves a competing claim to this node's ID.
func (g *gate) handleHello(m *nats.Msg) {
	var peer hello
	switch {
	case isClosed(g.replaced):
	case m.Subject == g.witnesses.inbox:
		g.handleWitness(m)
	case json.Unmarshal(m.Data, &peer) != nil:
	case isInbox(m.Reply):
		g.replyToHello(m.Reply, peer)
	case peer.ID != g.node.ID || peer.Rank == "":
	case g.claim.owns(peer.Rank):
		g.noteRoundTrip()
	case peer.Rank > g.claim.rank():
		g.publishClaim(peer.Rank)
	case !peer.Relayed || g.claim.owns(peer.Beats):
		close(g.replaced)
	default:
		// The claim has a winning rank, but it came through a witness and does not object to this process. A slow
		// witness may have relayed it after its sender exited, so this process waits for an objection instead of
		// giving up the ID.
		g.closeFor(g.hold, "a peer has seen another process with its ID")
	}
}

// replyToHello introduces this node, and acts as the sender's witness.
func (g *gate) replyToHello(inbox string, peer hello) {
	n := &g.node
	seen := g.sightings[peer.ID]
	reply := func(contested bool) { _ = g.nc.Publish(inbox, n.hello(hello{Contested: contested})) }

	switch {
	case peer.Starting && time.Since(seen.at) < sightingTimeout:
		timeout := claimTimeout*3/4 + 2*g.roundTrip()
		go func() {
			_, err := g.nc.Request(n.helloSubject(peer.ID), n.hello(hello{}), timeout)
			reply(err == nil)
		}()
	case peer.Rank != "" && slices.Contains(n.Nodes, peer.ID):
		if incarnationOf(peer.Rank) != incarnationOf(seen.rank) {
			seen.otherAt = seen.at
		}
		g.sightings[peer.ID] = sighting{rank: peer.Rank, at: time.Now(), otherAt: seen.otherAt}

		contested := time.Since(seen.otherAt) < sightingTimeout
		reply(contested)
		if contested {
			peer.Relayed = true
			_ = g.nc.Publish(n.helloSubject(peer.ID), peer.encode())
		}
	default:
		reply(false)
	}
}

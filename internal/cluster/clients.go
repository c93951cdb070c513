package cluster

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/internal/cluster/network"
	"eddy/workload"
)

// clients holds the clients of a run (c0, c1 and so on), each of which is a
// network endpoint.
type clients struct {
	network *network.Network
	clock   network.Clock
	silence *SilenceDetector
	opened  int
	sent    int // number of requests that all clients have sent
	finals  int // number of clients opened before the final reads; 0 until those begin
	open    map[string]*Client
	nodes   map[string]*Node
	resets  bool // if set, a kill resets the node's connections instead of leaving its clients to time out

	doomed int // number of clients that are waiting for a reply from a killed node
}

// killed records that the pending requests to node will get no reply.
func (all *clients) killed(node string) {
	var waiting []*Client
	for _, cl := range all.open {
		if cl.waiting && cl.node == node {
			waiting = append(waiting, cl)
		}
	}

	slices.SortFunc(waiting, func(a, b *Client) int { return strings.Compare(a.id, b.id) })
	for _, cl := range waiting {
		cl.doom()
	}
}

// WaitingForKilled returns the number of clients that are waiting for a reply from a killed node.
func (all *clients) WaitingForKilled() int { return all.doomed }

// StartFinal begins the final reads. All clients opened after this call count
// as final readers.
func (all *clients) StartFinal() { all.finals = all.opened }

func (all *clients) Add() *Client {
	cl := &Client{of: all, id: "c" + strconv.Itoa(all.opened)}
	all.opened++
	all.open[cl.id] = cl
	all.network.Add(cl.id, cl.receive)
	all.network.Listen(cl.id, false)
	return cl
}

// had reports whether id belongs to a client of this run, whether open or
// closed.
func (all *clients) had(id string) bool {
	number, err := strconv.Atoi(strings.TrimPrefix(id, "c"))
	return err == nil && number >= 0 && number < all.opened && id == "c"+strconv.Itoa(number)
}

// readsFinally reports whether a client was opened for final reads.
func (all *clients) readsFinally(id string) bool {
	number, _ := strconv.Atoi(strings.TrimPrefix(id, "c"))
	return all.finals > 0 && number >= all.finals
}

// waiting returns the lowest-numbered client, other than except, that is
// waiting for node's reply to the request with the given msg_id. It returns nil
// if there is none.
func (all *clients) waiting(node string, id int64, except *Client) *Client {
	var found *Client
	for _, cl := range all.open {
		waits := cl != except && cl.waiting && cl.node == node && cl.lastID == id && slices.Contains(cl.open, id)
		if waits && (found == nil || cl.precedes(found)) {
			found = cl
		}
	}
	return found
}

// Client sends one request at a time and waits for the reply. It ignores replies to earlier requests. Between requests,
// messages stay in its queue.
type Client struct {
	of      *clients
	id      string
	lastID  int64   // msg_id of the last request
	request []byte  // body of the last request
	number  int     // position of the last request among those of all clients
	node    string  // the node that this client sends all its requests to
	replier string  // the sender of the last reply
	open    []int64 // msg_ids of unanswered requests, including those that timed out

	waiting  bool
	deadline time.Duration
	timer    bool // whether a call to expire is scheduled
	done     func(r workload.Reply, gotReply bool)

	doomed bool // whether the node was killed before it replied to the last request
}

// precedes reports whether cl has a lower number than other.
func (cl *Client) precedes(other *Client) bool {
	if len(cl.id) != len(other.id) {
		return len(cl.id) < len(other.id)
	}
	return cl.id < other.id
}

// NodeWasKilled reports whether the last request went to a node that was down, or that was killed before it replied.
func (cl *Client) NodeWasKilled() bool { return cl.doomed }

// Replier returns the node that sent the last reply. It is nil if there is none, or if a service sent it.
func (cl *Client) Replier() *Node { return cl.of.nodes[cl.replier] }

// WasReset reports whether the last request ended because the node's process was killed or was not running.
func (cl *Client) WasReset() bool { return cl.doomed && cl.of.resets }

// doom records that the current request will get no reply. If kills reset
// connections, the request fails only after the other events scheduled for this
// instant, because one of them may deliver a reply that the node has already
// sent.
func (cl *Client) doom() {
	if cl.doomed {
		return
	}
	cl.doomed = true
	cl.of.doomed++

	if id := cl.lastID; cl.of.resets {
		cl.of.clock.At(cl.of.clock.Now(), func() {
			if cl.waiting && cl.lastID == id {
				cl.finish(workload.Reply{}, false)
			}
		})
	}
}

// Close disconnects the client. A reply that arrives later is treated as a
// message to an unknown client.
func (cl *Client) Close() {
	cl.waiting = false
	cl.of.network.Remove(cl.id)
	delete(cl.of.open, cl.id)
}

// Request sends a request to a node. It calls done exactly once: with the
// reply, or with gotReply set to false if the request times out.
func (cl *Client) Request(
	node string, body func(msgID int64) []byte, timeout time.Duration, done func(r workload.Reply, gotReply bool),
) {
	cl.lastID++
	cl.of.sent++
	cl.number = cl.of.sent
	cl.open = append(cl.open, cl.lastID)
	cl.node = node

	cl.waiting = true
	cl.done = done
	cl.doomed = false
	if n := cl.of.nodes[node]; n != nil && n.State != NodeUp && cl.id != n.admitted {
		cl.doom()
	}

	cl.deadline = cl.of.clock.Now() + timeout
	cl.request = body(cl.lastID)
	if err := cl.of.network.Send(cl.id, node, cl.request); err != nil {
		panic("testbench: " + err.Error()) // nodes stay in the network for the whole run
	}
	cl.of.network.Listen(cl.id, true)

	if !cl.timer {
		cl.timer = true
		cl.of.clock.At(cl.deadline, cl.expire)
	}
}

func (cl *Client) receive(m *network.Message, _ time.Duration) {
	r := m.Reply
	if r == nil { // A service is replying to a request that a node sent with this client as its src.
		parsed := workload.ParseReply(m.Body)
		r = &parsed
	}

	if cl.waiting && r.Answers && r.InReplyTo == cl.lastID {
		cl.replier = m.Src
		cl.finish(*r, true)
	}
}

// expire times out the pending request at its deadline. At most one call is
// scheduled per client; if a newer request is pending by then, expire
// reschedules itself for that request's deadline.
func (cl *Client) expire() {
	cl.timer = false
	switch {
	case !cl.waiting:
	case cl.of.clock.Now() < cl.deadline:
		cl.timer = true
		cl.of.clock.At(cl.deadline, cl.expire)
	default:
		if n := cl.of.nodes[cl.node]; n != nil {
			cl.of.silence.confirm(n)
		}
		cl.finish(workload.Reply{}, false)
	}
}

func (cl *Client) finish(r workload.Reply, gotReply bool) {
	cl.waiting = false
	if cl.doomed {
		cl.of.doomed--
	}
	cl.of.network.Listen(cl.id, false)

	done := cl.done
	cl.done = nil
	done(r, gotReply)
}

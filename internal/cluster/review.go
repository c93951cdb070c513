package cluster

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/cluster/network"
	"eddy/internal/logformat/jepsenlog"
	"eddy/internal/nodekit/kvservice"
	"eddy/workload"
)

// A Review applies the cluster's checks to a run that Maelstrom has conducted, so that a mistake has the same finding
// on every engine. The caller reports the run's events in order of time.
type Review struct {
	Cluster *Cluster
	// Complete returns the completion that a reply gives the request with the given body. If it is nil, replies to
	// operations are not checked, which is necessary if messages may be missing.
	Complete func(request []byte, r workload.Reply) workload.Completion
	// LastStderr returns the last lines of a node's log, without blank ones. It may be nil.
	LastStderr func(node string) []string

	clock    reviewClock
	requests []reviewedRequest    // requests of the last client timeout, oldest first
	waiting  map[requestID][]byte // the bodies of those that have no reply yet
}

type reviewedRequest struct {
	client   Client // the client's state just after the request
	typ      string
	deadline time.Duration
}

// reviewClock shows the time of the event under review. None of the reviewed checks sets a timer.
type reviewClock struct {
	network.Clock
	now time.Duration
}

func (c *reviewClock) Now() time.Duration { return c.now }

// reviewPort is the port of a node under review, to which nothing is delivered.
type reviewPort struct {
	Port
	review *Review
	node   string
}

func (p reviewPort) LastStderr() []string {
	if p.review.LastStderr == nil {
		return nil
	}
	return p.review.LastStderr(p.node)
}

// NewReview begins the review of a run whose history has the given number of client processes. A run without any has
// not completed its setup.
func NewReview(config Config, processes int) *Review {
	r := &Review{waiting: make(map[requestID][]byte)}
	config.Clock = &r.clock
	config.End = func() {}
	r.Cluster = New(config)
	r.Cluster.Clients.opened = 2*len(config.Names) + processes // Each node has two clients for its setup.

	for _, id := range config.Names {
		n := &Node{ID: id, Port: reviewPort{review: r, node: id}, Ready: processes > 0, output: output{printed: true}}
		r.Cluster.Nodes = append(r.Cluster.Nodes, n)
		r.Cluster.ByID[id] = n
	}
	return r
}

// Advance sets the time of the next event, and times out the requests that have waited too long by then.
func (r *Review) Advance(to time.Duration) {
	c := r.Cluster
	for ; len(r.requests) > 0 && r.requests[0].deadline <= to; r.requests = r.requests[1:] {
		request := &r.requests[0]
		n := c.ByID[request.client.node]
		id := requestID{request.client.id, request.client.lastID}
		r.clock.now = request.deadline

		switch {
		case r.waiting[id] == nil:
		case c.Silence.active[nemesis.FaultKill] || c.Silence.active[nemesis.FaultPause]: // The node may be down.
			c.Silence.joined(n)
		default:
			c.Unanswered.TimedOut(n, &request.client, request.typ)
			c.Silence.TimedOut(n)
		}

		if cl := c.Clients.open[id.client]; cl.lastID == id.msgID {
			cl.waiting = false
		}
		delete(r.waiting, id)
	}
	r.clock.now = to
}

// Sent records a message.
func (r *Review) Sent(m *network.Message) {
	c := r.Cluster
	from := c.ByID[m.Src]
	to := c.ByID[m.Dest]
	if from != nil && to != nil && from.Ready {
		c.Inspector.checkType(from, m.Dest, m.Body)
		return
	}

	body := workload.ParseReply(m.Body)
	n := cmp.Or(from, to) // A node may fail to swap src and dest.
	switch {
	case n == nil && wire.IsClient(m.Dest): // A service replies to a forwarded request.
		r.credit(nil, m.Dest, &body)
	case n == nil:
	case isMisaddressedInitReply(n, m.Dest, &body):
		c.Inspector.checkInitReply(n, m.Dest, &body)
	case wire.IsClient(m.Dest):
		r.replied(n, m, body)
	case slices.Contains(kvservice.Names(), m.Dest):
		// Whether a request is supported does not depend on the service's state.
		if _, err := kvservice.New(m.Dest).Handle(m.Src, m.Body, rand.New(rand.NewPCG(0, 0))); err != nil {
			c.Inspector.unserved(m, err)
		}
	case !wire.IsClient(m.Src) || body.Answered != nil:
	case body.Type == "init":
		n.initClient = m.Src
	case body.Type == "topology":
		n.topologyClient = m.Src
		n.topologyPending = true
		r.requested(m, body)
	case r.isForwarded(m, body):
	default:
		cl := r.requested(m, body)
		r.waiting[requestID{cl.id, cl.lastID}] = m.Body
		r.requests = append(r.requests, reviewedRequest{*cl, body.Type, r.clock.now + c.Silence.Timeout})
	}
}

// isMisaddressedInitReply reports whether body is n's reply to a pending init, but has the wrong dest or in_reply_to.
func isMisaddressedInitReply(n *Node, dest string, body *workload.Reply) bool {
	pending := !n.Ready && n.initClient != ""
	return pending && body.Type == workload.InitReply.Type && (dest != n.initClient || body.InReplyTo != 1)
}

// isForwarded reports whether a node has sent a request in the name of a client. The client itself uses each msg_id
// once, in ascending order.
func (r *Review) isForwarded(m *network.Message, body workload.Reply) bool {
	cl := r.Cluster.Clients.open[m.Src]
	id, err := strconv.ParseInt(string(body.MsgID), 10, 64)
	return cl != nil && (err != nil || id <= cl.lastID)
}

// requested updates the client that has sent a request, and returns it.
func (r *Review) requested(m *network.Message, body workload.Reply) *Client {
	cl := cmp.Or(r.Cluster.Clients.open[m.Src], &Client{id: m.Src})
	r.Cluster.Clients.open[m.Src] = cl

	cl.lastID, _ = strconv.ParseInt(string(body.MsgID), 10, 64) // Maelstrom's clients always send an integer.
	cl.open = append(cl.open, cl.lastID)
	cl.node = m.Dest
	cl.request = m.Body
	cl.number = int(m.ID)
	cl.waiting = true
	return cl
}

// replied checks a message from n to a client.
func (r *Review) replied(n *Node, m *network.Message, body workload.Reply) {
	c := r.Cluster
	id := requestID{m.Dest, body.InReplyTo}

	var err error
	switch {
	case !n.Ready && id == requestID{n.initClient, 1}:
		err = c.Setup.checkSetup("init", n, body, true, workload.InitReply, "")
		n.Ready = err == nil
	case n.topologyPending && id == requestID{n.topologyClient, 1}:
		err = c.Setup.checkSetup("topology", n, body, true, workload.TopologyReply, "")
		n.topologyPending = false
	}
	if err != nil {
		c.Ending.abort(n, err.Error())
	}

	if r.Complete != nil {
		line := fmt.Appendf(nil, `{"src":%q,"dest":%q,"body":%s}`, m.Src, m.Dest, m.Body)
		c.Inspector.checkReply(n, m.Dest, line, &body)
		if request := r.waiting[id]; request != nil {
			c.Findings.AddReply(n, workload.ParseReply(request).Type, r.Complete(request, body))
		}
	}
	r.credit(n, m.Dest, &body)
}

// credit is like [Cluster.creditReply], and also keeps the request from timing out.
func (r *Review) credit(sender *Node, client string, body *workload.Reply) {
	r.Cluster.creditReply(sender, client, body)
	delete(r.waiting, requestID{client, body.InReplyTo})
}

// Rejected records a line after which Maelstrom ignored a node. If the operations are over, Maelstrom has closed all
// clients, and a reply to one of them is no mistake.
func (r *Review) Rejected(e jepsenlog.Rejection, over bool) {
	c := r.Cluster
	n := c.ByID[e.Node]
	if n == nil { // The options of an imported run may be unknown.
		return
	}

	line := []byte(e.Line)
	toClient := e.Field == "dest" && wire.IsClient(e.Address)
	f, repeated := repeatedSetup(n, line, e.Address, jsontext.Field(line, "body"))
	switch {
	case toClient && over: // Replies to the node's other requests may have followed.
		c.Silence.replied(n)
		maps.DeleteFunc(c.Unanswered.all, func(_ requestID, u unansweredRequest) bool { return u.node == n })
		return
	case toClient && repeated:
	case e.Field != "":
		f = c.Inspector.unknownAddress(n, line, &network.UnknownEndpointError{Field: e.Field, ID: e.Address})
		if e.Field == "dest" && (c.ByID[e.Address] != nil || slices.Contains(kvservice.Names(), e.Address)) {
			f.What = fmt.Sprintf("sent a message to %s before Maelstrom had started it", e.Address)
			f.Expected = expectedAfterStart
		}
	default:
		if _, err := network.ParseLine(line); err != nil && len(line) > 0 {
			e.Reason = err.Error()
		}
		f = malformedLine(line, jsontext.Abbreviate([]byte(e.Reason), findingLineBytesMax))
	}

	// A kill can cut a message short, or remove its destination.
	truncated := e.Field == "" && strings.HasPrefix(e.Line, "{")
	byKill := c.Silence.active[nemesis.FaultKill] && (c.ByID[e.Address] != nil || truncated)
	mayBeLate := toClient && c.Inspector.mayBeLate(e.Address) != ""
	f.Warning = byKill || mayBeLate
	c.Inspector.ignoreOutput(n, f)
}

// SetupTimedOut records a failure for each node that has not replied to init or topology, unless it has one already.
func (r *Review) SetupTimedOut() {
	c := r.Cluster
	for _, n := range c.Nodes {
		if n.blamed {
			continue
		}

		var err error
		if n.topologyPending && !n.exited {
			limit := c.Setup.timeout.String()
			err = c.Setup.checkSetup("topology", n, workload.Reply{}, false, workload.TopologyReply, limit)
		} else if n.initClient != "" && !n.Ready && !n.Mute() {
			limit := c.Setup.initTimeout.String()
			err = c.Setup.checkSetup("init", n, workload.Reply{}, false, workload.InitReply, limit)
			if !n.runsOnEddy() {
				err = fmt.Errorf("%w; if the node did print that, it must add a newline and flush stdout", err)
			}
		}
		if err != nil {
			c.Setup.abort(n, err)
		}
	}
}

// Exited records that a node has exited at an unknown time after the current one, unless its reply has already ended
// the setup.
func (r *Review) Exited(id, status string, lastStderr []string) {
	if c := r.Cluster; c.ByID[id] != nil && !c.ByID[id].blamed {
		c.Inspector.Exited(c.ByID[id], status, lastStderr)
		c.Findings.List[len(c.Findings.List)-1].afterFirst = true
	}
}

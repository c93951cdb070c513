package cluster

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/text/jepsenlog"
	"eddy/internal/text/jsontext"
	"eddy/testbench/cluster/nemesis"
	"eddy/testbench/cluster/network"
	"eddy/testbench/cluster/service"
	"eddy/workload"
)

// A Review applies the cluster's checks to a run that Maelstrom has conducted, so that a mistake has the same finding
// on every engine. The caller reports the run's events in order of time.
type Review struct {
	Cluster  *Cluster
	clock    reviewClock
	requests []reviewedRequest  // requests of the last client timeout, oldest first
	waiting  map[requestID]bool // those of them that have no reply yet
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

// NewReview begins the review of a run whose history has the given number of client processes. A run without any has
// not completed its setup.
func NewReview(config Config, processes int) *Review {
	r := &Review{waiting: make(map[requestID]bool)}
	config.Clock, config.End = &r.clock, func() {}
	r.Cluster = New(config)
	r.Cluster.Clients.opened = 2*len(config.Names) + processes // Each node has two clients for its setup.
	for _, id := range config.Names {
		n := &Node{ID: id, Ready: processes > 0, output: output{printed: true}}
		r.Cluster.Nodes, r.Cluster.ByID[id] = append(r.Cluster.Nodes, n), n
	}
	return r
}

// Advance sets the time of the next event, and times out the requests that have waited too long by then.
func (r *Review) Advance(to time.Duration) {
	for c := r.Cluster; len(r.requests) > 0 && r.requests[0].deadline <= to; r.requests = r.requests[1:] {
		request := &r.requests[0]
		n, id := c.ByID[request.client.node], requestID{request.client.id, request.client.lastID}
		r.clock.now = request.deadline
		switch {
		case !r.waiting[id]:
		case c.Silence.active[nemesis.FaultKill] || c.Silence.active[nemesis.FaultPause]: // The node may be down.
			c.Silence.joined(n)
		default:
			c.Unanswered.TimedOut(n, &request.client, request.typ)
			c.Silence.TimedOut(n)
		}
		delete(r.waiting, id)
	}
	r.clock.now = to
}

// Sent records a message from or to a client.
func (r *Review) Sent(m *network.Message) {
	c, body := r.Cluster, workload.ParseReply(m.Body)
	switch from, to := c.ByID[m.Src], c.ByID[m.Dest]; {
	case from != nil:
		from.Ready = from.Ready || m.Dest == from.initClient && body.InReplyTo == 1
		from.asksTopology = from.asksTopology && (m.Dest != from.topologyClient || body.InReplyTo != 1)
		c.Silence.replied(from)
		c.Unanswered.answered(&Client{id: m.Dest}, body.InReplyTo)
		delete(r.waiting, requestID{m.Dest, body.InReplyTo})
	case to == nil:
	case body.Type == "init":
		to.initClient = m.Src
	case body.Type == "topology":
		to.topologyClient, to.asksTopology = m.Src, true
	default:
		msgID, _ := strconv.ParseInt(string(body.MsgID), 10, 64) // Maelstrom's clients always send an integer.
		client := Client{id: m.Src, node: m.Dest, lastID: msgID, number: int(m.ID)}
		r.waiting[requestID{m.Src, msgID}] = true
		r.requests = append(r.requests, reviewedRequest{client, body.Type, r.clock.now + c.Silence.Timeout})
	}
}

// Rejected records a line after which Maelstrom ignored a node. If the operations are over, Maelstrom has closed all
// clients, and a reply to one of them is no mistake.
func (r *Review) Rejected(e jepsenlog.Rejection, over bool) {
	c, n, line := r.Cluster, r.Cluster.ByID[e.Node], []byte(e.Line)
	if n == nil { // The options of an imported run may be unknown.
		return
	}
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
		if e.Field == "dest" && (c.ByID[e.Address] != nil || slices.Contains(service.Names(), e.Address)) {
			f.What, f.Expected = fmt.Sprintf("sent a message to %s before Maelstrom had started it", e.Address), expectedAfterStart
		}
	default:
		if _, err := network.ParseLine(line); err != nil && len(line) > 0 {
			e.Reason = err.Error()
		}
		f = malformedLine(line, jsontext.Abbreviate([]byte(e.Reason), findingLineBytesMax))
	}
	// A kill can cut a message short, or remove its destination.
	byKill := c.Silence.active[nemesis.FaultKill] && (c.ByID[e.Address] != nil || e.Field == "" && strings.HasPrefix(e.Line, "{"))
	f.Warning = byKill || toClient && c.Inspector.mayBeLate(e.Address) != ""
	c.Inspector.ignoreOutput(n, f)
}

// SetupTimedOut records a failure for each node that has not replied to init or topology, unless it has one already.
func (r *Review) SetupTimedOut() {
	c := r.Cluster
	for _, n := range c.Nodes {
		var err error
		if n.asksTopology && !n.exited {
			err = c.Setup.checkSetup("topology", n, workload.Reply{}, false, workload.TopologyReply, c.Setup.timeout.String())
		} else if n.initClient != "" && !n.Ready && !n.Mute() {
			err = c.Setup.checkSetup("init", n, workload.Reply{}, false, workload.InitReply, c.Setup.initTimeout.String())
			err = fmt.Errorf("%w; write a newline after each message, and flush stdout", err)
		}
		if err != nil {
			c.Ending.abort(n, err.Error())
		}
	}
}

// Exited records that a node has exited at an unknown time after the current one.
func (r *Review) Exited(id, status string, lastStderr []string) {
	if c := r.Cluster; c.ByID[id] != nil {
		c.Inspector.Exited(c.ByID[id], status, lastStderr)
		c.Findings.List[len(c.Findings.List)-1].afterFirst = true
	}
}

package cluster

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/internal/cluster/nemesis"
	"eddy/workload"
)

// setup sends init and topology to all nodes when the run starts, and sets up the nodes that restart.
type setup struct {
	cluster     *Cluster
	names       []string // node names
	topology    string
	timeout     time.Duration // timeout for setup requests other than init
	initTimeout time.Duration
	unready     int // number of nodes that have not replied to the current request

	topologyBody func(msgID int64) []byte // returns the topology request; nil if the workload has none
}

// setupBatch is the number of setup requests that are sent before the nodes get
// a chance to handle them. Each request lists every node, so in a large
// cluster, having a request in flight to every node would exhaust memory.
const setupBatch = 256

// requestAll calls request with the index of each node, in batches that are all
// scheduled for the current instant.
func (s *setup) requestAll(request func(i int)) {
	s.unready = len(s.cluster.Nodes)
	next := 0

	var batch func()
	batch = func() {
		for last := min(next+setupBatch, len(s.cluster.Nodes)); next < last; next++ {
			request(next)
		}
		if next < len(s.cluster.Nodes) {
			s.cluster.clock.At(s.cluster.clock.Now(), batch)
		}
	}
	batch()
}

// SendInit sends init to every node, each from its own client, and calls next when all have replied.
func (s *setup) SendInit(next func()) {
	request := workload.InitRequests(s.names)
	s.requestAll(func(i int) {
		n := s.cluster.Nodes[i]
		cl := s.cluster.Clients.Add()
		n.initClient = cl.id
		n.initAt = s.cluster.clock.Now()

		body := func(msgID int64) []byte { return request(n.ID, msgID) }
		cl.Request(n.ID, body, s.initTimeout, func(r workload.Reply, gotReply bool) {
			cl.Close()
			if err := s.checkSetup("init", n, r, gotReply, workload.InitReply, s.initTimeout.String()); err != nil {
				s.abort(n, err)
				return
			}

			n.Ready = true
			n.initReply = r.Body()
			s.nodeReady(next)
		})
	})
}

// abort ends the run because of an error of [setup.checkSetup]. A node that has not replied may have logged why.
func (s *setup) abort(n *Node, err error) {
	what := err.Error()
	if lines := n.stderrIfSilent(); len(lines) > 0 {
		what += "; last lines on stderr:" + stderrIndent + strings.Join(lines, stderrIndent)
	}
	s.cluster.Ending.abort(n, what)
}

// nodeReady records that a node has replied to a setup request, and calls next
// once all nodes have.
func (s *setup) nodeReady(next func()) {
	s.unready--
	if s.unready == 0 && len(s.cluster.Ending.failures) == 0 {
		next()
	}
}

// SendTopology sends the topology to every node if wanted is true, and calls
// next when all have replied. As in Maelstrom, the clients for these requests
// exist either way, and stay open for the whole run.
func (s *setup) SendTopology(wanted bool, next func()) {
	var clients []*Client
	for range s.cluster.Nodes {
		clients = append(clients, s.cluster.Clients.Add())
	}
	if !wanted {
		next()
		return
	}

	topology, err := workload.Topology(s.topology, s.names)
	if err != nil {
		s.cluster.Ending.Fail(err)
		return
	}

	var request []byte // shared by all nodes, because every client uses the same first msg_id
	s.topologyBody = func(msgID int64) []byte {
		if request == nil {
			request = workload.TopologyRequest(topology, msgID)
		}
		return request
	}

	s.requestAll(func(i int) {
		n := s.cluster.Nodes[i]
		cl := clients[i]
		n.topologyClient = cl.id
		n.topologyPending = true

		cl.Request(n.ID, s.topologyBody, s.timeout, func(r workload.Reply, gotReply bool) {
			n.topologyPending = false
			if err := s.checkSetup("topology", n, r, gotReply, workload.TopologyReply, s.timeout.String()); err != nil {
				s.abort(n, err)
				return
			}
			s.nodeReady(next)
		})
	})
}

// These are the likely reasons why a node does not reply to its first requests.
const (
	adviceToFlush   = "; a program that buffers its output must flush stdout after each message"
	adviceToAddress = ", with the request's msg_id as in_reply_to and its src as dest"
)

// Silent returns the nodes that have not replied to init or topology since their last start.
func (s *setup) Silent() (ids []string) {
	for _, n := range s.cluster.Nodes {
		if n.setupSilent {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// Err returns the reason why the run could not be completed, with the requests that silent nodes are waiting for. bare
// is the same error without guesses at why they are silent, which would mislead if the engine knows where they wait.
func (s *setup) Err() (err, bare error) {
	err = s.cluster.Ending.Err()
	if err == nil {
		return nil, nil
	}

	silent := make(map[*Node]bool)
	for _, n := range s.cluster.Nodes {
		silent[n] = n.setupSilent
	}
	if awaited := s.cluster.UnansweredBetweenNodes(silent); awaited != "" {
		err = fmt.Errorf("%w\n%s", err, awaited)
	}

	withoutAdvice := strings.NewReplacer(adviceToFlush, "", adviceToAddress, "")
	return err, errors.New(withoutAdvice.Replace(err.Error()))
}

// checkSetup returns an error if a node's reply to a setup request is missing
// or wrong. The error text is a clause whose subject is the node.
func (s *setup) checkSetup(
	request string, n *Node, r workload.Reply, gotReply bool, want workload.Schema, limit string,
) error {
	expected := fmt.Sprintf("expected %s", want)
	n.setupSilent = !gotReply && !n.Mute() && n.output.unfinished == 0

	switch {
	case !gotReply && n.output.ignoring:
		return fmt.Errorf("sent no valid reply to %s: %s", request, s.cluster.Findings.last(n.ID))
	case !gotReply && n.output.unfinished > 0:
		return fmt.Errorf("did not reply to %s within %s: %s", request, limit, n.output.unfinishedText())
	case !gotReply && !n.output.printed && n.runsOnEddy():
		return fmt.Errorf("did not reply to %s within %s and printed nothing to stdout", request, limit)
	case !gotReply && !n.output.printed:
		return fmt.Errorf("did not reply to %s within %s and printed nothing to stdout: %s%s",
			request, limit, expected, adviceToFlush)
	case !gotReply && request == "init": // An init_ok with a wrong address would have ended the run.
		return fmt.Errorf("did not reply to init within %s: %s", limit, expected)
	case !gotReply:
		return fmt.Errorf("did not reply to %s within %s: %s%s", request, limit, expected, adviceToAddress)
	case r.Type == "error" && workload.ParseError(r).Name() == "crash": // The form of the reply is not the problem.
		return fmt.Errorf("replied to %s with %w", request, workload.ParseError(r))
	case r.Type == "error":
		return fmt.Errorf("replied to %s with %w: %s", request, workload.ParseError(r), expected)
	case request == "init" && r.Type != want.Type:
		return fmt.Errorf("replied to init with %s: %s", jsontext.Abbreviate(r.Body(), 200), expected)
	case request == "init": // Maelstrom checks only the type.
		return nil
	}

	if _, err := want.Take(r); err != nil {
		return fmt.Errorf("replied to %s with a %w", request, err)
	}
	return nil
}

// KindNoInit is the kind of problem in which a restarted node does not reply to init or topology.
const KindNoInit = "init"

// RestartKilled restarts all killed nodes together. It calls done with their new states when each has replied to init
// or timed out.
func (s *setup) RestartKilled(done func(map[string]json.RawMessage)) {
	states := make(map[string]json.RawMessage)
	open := 1
	finish := func() {
		open--
		if open == 0 {
			done(states)
		}
	}

	for _, n := range s.cluster.Nodes {
		if n.State == NodeKilled && !n.Retired {
			open++
			s.Restart(n, func(state json.RawMessage) {
				states[n.ID] = state
				finish()
			})
		}
	}
	finish()
}

// Restart restarts a killed node and sends it init before any other message. After a kill, the node is not sent the
// topology again, as in Maelstrom. After maintenance it is, as at every start of eddy serve --cluster. A node that does
// not reply to init becomes unreachable.
func (s *setup) Restart(n *Node, done func(state json.RawMessage)) {
	s.cluster.Silence.starting(n, true)
	n.Port.(nemesis.Killable).Start(func(err error) {
		if s.cluster.Ending.Over {
			return
		}
		if err != nil {
			s.cluster.Ending.Fail(err)
			return
		}

		cl := s.cluster.Clients.Add()
		s.cluster.restarted(n, cl.id)
		kills := n.kills
		body := func(msgID int64) []byte { return workload.InitRequest(n.ID, s.names, msgID) }
		cl.Request(n.ID, body, s.initTimeout, func(r workload.Reply, gotReply bool) {
			cl.Close()
			if n.kills > kills { // The node was killed again before it replied.
				done(stateKilled)
				return
			}

			s.cluster.Silence.starting(n, false)
			if err := s.checkSetup("init", n, r, gotReply, workload.InitReply, s.initTimeout.String()); err != nil {
				n.State = NodeKilled
				s.cluster.Network.Down(n.ID)
				s.cluster.Changes++
				s.cluster.Findings.Add(n, Finding{
					Kind:     KindNoInit,
					Expected: "a reply to init after every restart",
					What:     fmt.Sprintf("was restarted after a kill and %v", err),
					stderr:   n.stderrIfSilent(),
				})
				done(stateMute)
				return
			}

			s.cluster.joined(n)
			if n.Maintained && s.topologyBody != nil {
				s.resendTopology(n)
			}
			n.Maintained = false
			done(stateStarted)
		})
	})
}

// resendTopology sends the topology to a restarted node. As in a real cluster, other messages may arrive before it.
func (s *setup) resendTopology(n *Node) {
	cl := s.cluster.Clients.Add()
	changes := s.cluster.Changes
	cl.Request(n.ID, s.topologyBody, s.timeout, func(r workload.Reply, gotReply bool) {
		mayBeLost := !gotReply && (s.cluster.Changes > changes || s.cluster.Silence.lossy)
		disturbed := n.stopping || mayBeLost

		err := s.checkSetup("topology", n, r, gotReply, workload.TopologyReply, s.timeout.String())
		if err != nil && !disturbed {
			s.cluster.Findings.Add(n, Finding{
				Kind:     KindNoInit,
				Expected: "a reply to topology after maintenance",
				What:     fmt.Sprintf("was restarted and %v", err),
				stderr:   n.stderrIfSilent(),
			})
		}
	})
}

package cluster

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/internal/cluster/network"
)

// peerRequest is a message with a msg_id that a node has sent to another node, and that has had no reply yet.
type peerRequest struct {
	from, to *Node
	msgID    int64
	kind     string // the message's type, as JSON
	sent     time.Duration
}

// peerRequestsMax bounds the requests that are remembered for each node. Older ones are forgotten.
const peerRequestsMax = 32

// trackPeerRequest updates the requests between nodes for a message from n. msgID is nil if the message has none.
func (c *Cluster) trackPeerRequest(n *Node, m network.Parsed, msgID []byte) {
	peer := c.ByID[m.Dest]
	if peer == nil {
		return
	}
	if msgID == nil && len(peer.awaited) == 0 {
		return
	}

	if id, err := strconv.ParseInt(string(jsontext.Field(m.Body, "in_reply_to")), 10, 64); err == nil {
		peer.awaited = slices.DeleteFunc(peer.awaited, func(r peerRequest) bool { return r.to == n && r.msgID == id })
		return
	}

	id, err := strconv.ParseInt(string(msgID), 10, 64)
	if err != nil {
		return
	}
	r := peerRequest{from: n, to: peer, msgID: id, sent: c.clock.Now()}
	kind := jsontext.Field(m.Body, "type")
	if last := len(n.awaited) - 1; last >= 0 && n.awaited[last].kind == string(kind) {
		r.kind = n.awaited[last].kind // This saves an allocation.
	} else {
		r.kind = jsontext.Abbreviate(bytes.Clone(kind), 40)
	}

	if len(n.awaited) == peerRequestsMax {
		n.awaited = slices.Delete(n.awaited, 0, 1)
	}
	n.awaited = append(n.awaited, r)
}

// UnansweredBetweenNodes returns a sentence that describes the requests from or
// to the given nodes that have been pending for longer than the client timeout,
// or "" if there are none. It names the oldest request for each pair of nodes.
func (c *Cluster) UnansweredBetweenNodes(nodes map[*Node]bool) string {
	var oldest []peerRequest
	for _, n := range c.Nodes {
		named := make(map[*Node]bool)
		for _, r := range n.awaited {
			// A request that was sent during a fault may have been lost, and the reply to one may have been ignored.
			overdue := c.Silence.Calm(r.sent) && c.Silence.Overdue(r.sent) && !r.to.output.ignoring
			if overdue && (nodes[n] || nodes[r.to]) && !named[r.to] {
				named[r.to] = true
				oldest = append(oldest, r)
			}
		}
	}
	if len(oldest) == 0 {
		return ""
	}

	slices.SortStableFunc(oldest, func(a, b peerRequest) int { return cmp.Compare(a.sent, b.sent) })
	var parts []string
	for _, r := range oldest[:min(len(oldest), nodesNamedMax)] {
		parts = append(parts, fmt.Sprintf("%s from %s to %s (msg_id %d, at %.3f s)",
			cmp.Or(r.kind, "a message"), r.from.ID, r.to.ID, r.msgID, r.sent.Seconds()))
	}
	if more := len(oldest) - len(parts); more > 0 {
		parts = append(parts, fmt.Sprintf("and at least %d more", more))
	}
	return "These requests between nodes were never answered: " + strings.Join(parts, ", ") + "."
}

package remote

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"eddy/actor/node/wire"
	"eddy/internal/base/lazy"
	"eddy/internal/base/setting"
	"eddy/internal/nodekit/kvservice"
)

// Node is a member of a cluster that communicates over NATS. The node itself reads and writes lines in Maelstrom's
// protocol.
type Node struct {
	Cluster string
	Service string   // name of the service; must be the same on all nodes
	ID      string   // one of Nodes
	Nodes   []string // IDs of all nodes, in the same order on every node
	// Setup holds the bodies of the first requests, beginning with init. Each is sent after the reply to the one
	// before.
	Setup [][]byte
	// Run runs the node, and returns when its input is closed.
	Run func(in io.Reader, out io.Writer) error
	// StopsItself is set if Run also returns by itself, in a bounded time after the context of [Conn.RunNode] is done.
	// The node's input then stays open for its peers and the key-value services, so that it can hand over its data.
	StopsItself bool
	// Log receives messages for the user. It is called on the goroutine of [Conn.RunNode].
	Log func(string)
}

// NodeStats counts the messages of a node.
type NodeStats struct {
	Received, Sent int // messages from and to other nodes and clients
	Requests       int // requests to the key-value services
	Refused        int // invalid incoming messages
	Lost           int // outgoing messages that could not be sent
}

// nodeSubject returns a node's subject. Clients publish to eddy.CLUSTER.NODE, and nodes publish to
// eddy.CLUSTER.NODE.SENDER. The sender appears only in the subject, so that a server's permissions can restrict each
// node to its own name.
func nodeSubject(cluster, id string) string { return "eddy." + cluster + "." + id }

// helloSender replaces the sender in the subject of a [hello].
const helloSender = "?"

// nameForm matches valid names for clusters and nodes, which are used in subjects.
var nameForm = lazy.Regexp(`^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$`)

// reservedNames cannot name a cluster, because Eddy's own subjects use them.
var reservedNames = []string{"work", "result", "notice", "inbox", "bench"}

func checkCluster(name string) error {
	switch {
	case !nameForm().MatchString(name):
		return fmt.Errorf("%q is not a valid cluster name: expected up to 64 letters, digits, - and _", name)
	case slices.Contains(reservedNames, name):
		return fmt.Errorf("%q is not a valid cluster name, because Eddy uses it for its own subjects: choose another",
			name)
	}
	return nil
}

// Validate checks the cluster name and the node IDs.
func (n *Node) Validate() error {
	if err := checkCluster(n.Cluster); err != nil {
		return err
	}

	for i, id := range n.Nodes {
		switch {
		case !nameForm().MatchString(id):
			return fmt.Errorf("%q is not a valid node ID: expected up to 64 letters, digits, - and _", id)
		case wire.IsClient(id):
			return fmt.Errorf("%q is not a valid node ID: IDs that begin with c are reserved for clients", id)
		case kvservice.Is(id):
			return fmt.Errorf("%q is not a valid node ID: it is the name of a service", id)
		case slices.Contains(n.Nodes[:i], id):
			return fmt.Errorf("the nodes %s contain %s twice", strings.Join(n.Nodes, ","), id)
		}
	}

	if len(n.Nodes) == 0 {
		return fmt.Errorf("the list of nodes is missing: " +
			"list all of them, including this one, in the same order on every node")
	}
	if !slices.Contains(n.Nodes, n.ID) {
		return fmt.Errorf("node %q is not one of the nodes %s: "+
			"list all of them, including this one, in the same order on every node", n.ID, strings.Join(n.Nodes, ","))
	}
	return nil
}

// hello introduces a node to its cluster. If it has a reply subject, it asks the receiver to introduce itself too.
// If it has a rank, it is a claim to the ID.
type hello struct {
	ID      string   `json:"id"`
	Service string   `json:"service"`
	Nodes   []string `json:"nodes"`
	Rank    string   `json:"started,omitempty"`

	Beats     string `json:"beats,omitempty"`     // the rank to which the claim objects
	Relayed   bool   `json:"relayed,omitempty"`   // the claim comes through a witness
	Starting  bool   `json:"starting,omitempty"`  // the sender asks whether its ID is free
	Contested bool   `json:"contested,omitempty"` // in a reply: another process has or recently had the requester's ID
}

func (n *Node) helloSubject(id string) string { return nodeSubject(n.Cluster, id) + "." + helloSender }

// hello adds the node's description to h, and encodes it.
func (n *Node) hello(h hello) []byte {
	h.ID = n.ID
	h.Service = n.Service
	h.Nodes = n.Nodes
	return h.encode()
}

func (h hello) encode() []byte {
	text, _ := json.Marshal(h) // cannot fail
	return text
}

// checkPeers checks that this node is compatible with the cluster's running nodes, and returns their number.
func (c *Conn) checkPeers(ctx context.Context, n *Node, roundTrip time.Duration) (running int, err error) {
	for _, id := range n.Nodes {
		attempt, cancel := context.WithTimeout(ctx, c.waits.hello+witnessTrips*roundTrip)
		m, err := c.nc.RequestWithContext(attempt, n.helloSubject(id), n.hello(hello{Starting: true}))
		cancel()

		var peer hello
		switch {
		case err != nil || json.Unmarshal(m.Data, &peer) != nil: // it is not running
		case id == n.ID || peer.Contested:
			return 0, fmt.Errorf("node %s of the cluster %s is already running: choose another ID, or stop that node",
				n.ID, n.Cluster)
		case peer.Service != n.Service:
			return 0, setting.Errorf("node %s of the cluster %s serves %s, but this node serves %s: "+
				"choose another {cluster}", id, n.Cluster, peer.Service, n.Service)
		case !slices.Equal(peer.Nodes, n.Nodes):
			return 0, setting.Errorf("node %s of the cluster %s lists the nodes %s, but this node lists %s: "+
				"use the same {nodes} on every node",
				id, n.Cluster, strings.Join(peer.Nodes, ","), strings.Join(n.Nodes, ","))
		default:
			running++
		}
	}
	return running, nil
}

// checkHello counts a hello from a node that does not fit the cluster. The gate has already handled it.
func (b *bridge) checkHello(m *nats.Msg) {
	var peer hello
	if json.Unmarshal(m.Data, &peer) != nil || peer.Service != b.Service || !slices.Equal(peer.Nodes, b.Nodes) {
		b.reject(&nats.Msg{Subject: m.Subject}, 0, "its sender runs a different service or lists different nodes")
	}
}

// Package client sends requests in Maelstrom's protocol to the nodes of a cluster that runs over NATS (eddy serve
// --cluster). [Connect] connects to the NATS server, [New] returns a [Cluster], and [Cluster.Call] sends a request and
// waits for the reply:
//
//	conn, err := client.Connect("nats://127.0.0.1:4222")
//	demo := client.New(conn, "demo")
//	var read struct{ Messages []int }
//	err = demo.Call(ctx, "n1", map[string]any{"type": "read"}, &read)
//
// Programs in other languages need only a NATS client: they send the body of a request to the subject eddy.demo.n1, and
// receive the body of the reply.
package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"github.com/nats-io/nats.go"

	"eddy/internal/remote/localtoken"
)

// Connect is like [nats.Connect], but also finds the token of an embedded server that the same user has started on this
// machine, even after that server restarts. It sends the token to no other server. It does not look for a token if the
// URL or the options provide credentials or a custom dialer.
func Connect(url string, options ...nats.Option) (*nats.Conn, error) {
	return nats.Connect(url, append(slices.Clip(options), localtoken.Find)...)
}

// Cluster is a client of one cluster. It is safe for concurrent use.
type Cluster struct {
	conn *nats.Conn
	name string
}

// New returns a client for the named cluster. The caller remains responsible for closing conn.
func New(conn *nats.Conn, name string) Cluster { return Cluster{conn, name} }

// Error is an error reply from a node. It has a code and a text, as described in Maelstrom's doc/protocol.md.
type Error = maelstrom.RPCError

// ErrNoNode is returned when no node with the given ID is connected. The request was not delivered.
var ErrNoNode = errors.New("the node is not connected")

// Call sends a request to a node and decodes the body of the reply into reply, unless reply is nil. The body must
// encode as a JSON object with a "type" field; it does not need a msg_id.
//
// The error is an [*Error] if the node replied with an error. It wraps [ErrNoNode] if the node is not connected, and
// [context.DeadlineExceeded] if the deadline passed, in which case the request may or may not have taken effect.
func (c Cluster) Call(ctx context.Context, node string, body, reply any) error {
	if name := c.name + node; strings.ContainsAny(name, ".*> \t\r\n") || c.name == "" || node == "" {
		return fmt.Errorf("node %q of the cluster %q: expected names of letters, digits, - and _", node, c.name)
	}
	text, err := json.Marshal(body)
	if err != nil {
		return fmt.Errorf("encode the request: %w", err)
	}

	m, err := c.conn.RequestWithContext(ctx, "eddy."+c.name+"."+node, text)
	switch {
	case errors.Is(err, nats.ErrNoResponders):
		return fmt.Errorf("node %s of the cluster %s: %w", node, c.name, ErrNoNode)
	case errors.Is(err, nats.ErrMaxPayload):
		return fmt.Errorf("the request has %d bytes, but the NATS server accepts %d: raise its max_payload (%w)",
			len(text), c.conn.MaxPayload(), err)
	case err != nil:
		return fmt.Errorf("node %s of the cluster %s: %w", node, c.name, err)
	}
	return decodeReply(node, m.Data, reply)
}

// decodeReply decodes the body of a node's reply into reply, unless reply is nil. If the body is an error, it returns
// that as an [*Error].
func decodeReply(node string, body []byte, reply any) error {
	var kind struct {
		Type string
		Error
	}
	if err := json.Unmarshal(body, &kind); err != nil {
		return fmt.Errorf("the reply from %s is not JSON: %w", node, err)
	}
	if kind.Type == "error" {
		return &kind.Error
	}

	if reply == nil {
		return nil
	}
	if err := json.Unmarshal(body, reply); err != nil {
		return fmt.Errorf("cannot decode the reply from %s: %w", node, err)
	}
	return nil
}

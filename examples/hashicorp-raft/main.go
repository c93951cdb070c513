// Command hashicorp-raft is a key-value server on hashicorp/raft with a client, as a node of Eddy's simulator: it turns
// the requests of the workload lin-kv into calls of the client.
package main

import (
	"context"
	"encoding/json"
	"log"
	"os"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

// callTime is the timeout for a call. Clients of lin-kv time out after one second.
const callTime = 800 * time.Millisecond

func main() {
	n := maelstrom.NewNode()
	os.Stdout = os.Stderr // stdout is reserved for messages, but servers may print to it
	var kv *client
	n.Handle("init", func(maelstrom.Message) (err error) {
		kv, err = start(n.ID(), n.NodeIDs())
		return err
	})
	for _, kind := range []string{"read", "write", "cas"} {
		n.Handle(kind, func(m maelstrom.Message) error {
			var r struct{ Key, Value, From, To json.RawMessage }
			if err := json.Unmarshal(m.Body, &r); err != nil {
				return err
			}
			ctx, cancel := context.WithTimeout(context.Background(), callTime)
			defer cancel()
			reply, err := map[string]any{"type": kind + "_ok"}, error(nil)
			switch kind {
			case "read":
				reply["value"], err = kv.read(ctx, string(r.Key))
			case "write":
				err = kv.write(ctx, string(r.Key), r.Value)
			case "cas":
				err = kv.swap(ctx, string(r.Key), r.From, r.To)
			}
			if err != nil {
				return err // an error without a code means that the outcome is unknown
			}
			return n.Reply(m, reply)
		})
	}
	if err := n.Run(); err != nil {
		log.Fatal(err)
	}
}

// These are the errors that a client may return. Each has one of Maelstrom's codes.
var (
	errMissing   = maelstrom.NewRPCError(maelstrom.KeyDoesNotExist, "there is no such key")
	errOther     = maelstrom.NewRPCError(maelstrom.PreconditionFailed, "the key has a different value")
	errUnchanged = maelstrom.NewRPCError(maelstrom.TemporarilyUnavailable, "nothing has changed")
)

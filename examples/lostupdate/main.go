// Lostupdate is a faulty solution of challenge 4, a counter, on Maelstrom's library. It does not import Eddy. This command
// finds its bug:
//
//	eddy glomers --bin 4=./examples/lostupdate
//
// See examples/counter for a correct solution.
package main

import (
	"context"
	"encoding/json"
	"log"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

func main() {
	n := maelstrom.NewNode()
	kv := maelstrom.NewSeqKV(n)
	readSum := func() (int, error) {
		sum, err := kv.ReadInt(context.Background(), "sum")
		if maelstrom.ErrorCode(err) == maelstrom.KeyDoesNotExist {
			return 0, nil
		}
		return sum, err
	}
	n.Handle("add", func(m maelstrom.Message) error {
		var body struct{ Delta int }
		if err := json.Unmarshal(m.Body, &body); err != nil {
			return err
		}
		sum, err := readSum()
		if err != nil {
			return err
		}
		// The bug: sum may be out of date, so this write can erase other adds. It needs a compare-and-set.
		if err := kv.Write(context.Background(), "sum", sum+body.Delta); err != nil {
			return err
		}
		return n.Reply(m, map[string]any{"type": "add_ok"})
	})
	n.Handle("read", func(m maelstrom.Message) error {
		sum, err := readSum()
		if err != nil {
			return err
		}
		return n.Reply(m, map[string]any{"type": "read_ok", "value": sum})
	})
	if err := n.Run(); err != nil {
		log.Fatal(err)
	}
}

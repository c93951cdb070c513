// Command mistakes is a node with one mistake that people make with goroutines. The first argument names it. Each shows only if
// one goroutine gets in the way of another: between two locks, two requests to a store, or two statements.
package main

import (
	"encoding/json"
	"log"
	"os"
	"sync"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

// node has what most mistakes need.
type node struct {
	*maelstrom.Node
	store *maelstrom.KV // lin-kv
	mutex sync.Mutex
}

// mistakes are the handlers of a node, by the name of its mistake.
var mistakes = map[string]func(n *node){}

// locked runs f under the lock. Two calls are not one.
func (n *node) locked(f func()) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	f()
}

// fields are the bodies of all requests.
type fields struct {
	Type    string
	Message int
	Delta   int
	Key     any
	Value   int
	From    int
	To      int
	Msg     int
	Offsets map[string]int
	Keys    []string
	Values  []int
	Batch   int
	Txn     [][3]any
}

// on answers requests of a type with a body, to which it adds the type.
func (n *node) on(typ string, answer func(from string, b fields) (map[string]any, error)) {
	n.Handle(typ, func(m maelstrom.Message) error {
		var b fields
		if err := json.Unmarshal(m.Body, &b); err != nil {
			return err
		}
		reply, err := answer(m.Src, b)
		if err != nil {
			return err
		}
		if reply == nil {
			reply = map[string]any{}
		}
		reply["type"] = typ + "_ok"
		return n.Reply(m, reply)
	})
}

func main() {
	n := &node{Node: maelstrom.NewNode()}
	n.store = maelstrom.NewLinKV(n.Node)
	mistakes[os.Args[1]](n)
	if err := n.Run(); err != nil {
		log.Fatal(err)
	}
}

package main

import (
	"fmt"
	"slices"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

// transactions answers the requests of the workload txn-list-append on one node.
func (n *node) transactions(do func(op, key string, value any) any) {
	n.on("txn", func(_ string, b fields) (map[string]any, error) {
		for i, op := range b.Txn {
			b.Txn[i][2] = do(op[0].(string), fmt.Sprint(op[1]), op[2])
		}
		return map[string]any{"txn": b.Txn}, nil
	})
}

func init() {
	// The list is read under a lock, and the longer one written under another.
	mistakes["txn-two-locks"] = func(n *node) {
		lists := make(map[string][]any)
		n.transactions(func(op, key string, value any) any {
			var list []any
			n.locked(func() { list = slices.Clone(lists[key]) })
			if op == "r" {
				return list
			}
			n.locked(func() { lists[key] = append(list, value) })
			return value
		})
	}
	// Each operation has the lock, not the transaction.
	mistakes["txn-lock-for-each"] = func(n *node) {
		lists := make(map[string][]any)
		n.transactions(func(op, key string, value any) (result any) {
			n.locked(func() {
				if op == "append" {
					lists[key] = append(lists[key], value)
					result = value
				} else {
					result = slices.Clone(lists[key])
				}
			})
			return result
		})
	}
	registers := func(n *node, read func(key string) (int, bool), write, swap func(key string, v int)) {
		n.on("read", func(_ string, b fields) (map[string]any, error) {
			v, there := read(fmt.Sprint(b.Key))
			if !there {
				return nil, maelstrom.NewRPCError(maelstrom.KeyDoesNotExist, "no such key")
			}
			return map[string]any{"value": v}, nil
		})
		n.on("write", func(_ string, b fields) (map[string]any, error) { write(fmt.Sprint(b.Key), b.Value); return nil, nil })
		n.on("cas", func(_ string, b fields) (map[string]any, error) {
			switch v, there := read(fmt.Sprint(b.Key)); {
			case !there:
				return nil, maelstrom.NewRPCError(maelstrom.KeyDoesNotExist, "no such key")
			case v != b.From:
				return nil, maelstrom.NewRPCError(maelstrom.PreconditionFailed, "another value")
			}
			swap(fmt.Sprint(b.Key), b.To)
			return nil, nil
		})
	}
	// A node compares the value in the store, and then writes another.
	mistakes["register-compare-then-swap"] = func(n *node) {
		read := func(key string) (int, bool) { v, err := n.store.ReadInt(background, key); return v, err == nil }
		write := func(key string, v int) { _ = n.store.Write(background, key, v) }
		registers(n, read, write, write)
	}
	// A write is acknowledged when a goroutine will do it, not when it is done.
	mistakes["register-early-reply"] = func(n *node) {
		values, writes := make(map[string]int), make(chan func(), 100)
		go func() {
			for write := range writes {
				n.locked(write)
			}
		}()
		read := func(key string) (v int, there bool) { n.locked(func() { v, there = values[key] }); return v, there }
		write := func(key string, v int) { writes <- func() { values[key] = v } }
		registers(n, read, write, write)
	}
}

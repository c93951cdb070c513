package main

import (
	"fmt"
	"time"
)

// id answers requests for an id.
func (n *node) id(next func() any) {
	n.on("generate", func(string, fields) (map[string]any, error) {
		return map[string]any{"id": fmt.Sprint(n.ID(), "-", next())}, nil
	})
}

func init() {
	// The number is read under a lock, and counted up under another.
	mistakes["ids-two-locks"] = func(n *node) {
		last := 0
		n.id(func() any {
			var mine int
			n.locked(func() { mine = last })
			n.locked(func() { last++ })
			return mine
		})
	}
	// Ids of the same millisecond get a number, which two goroutines take at once.
	mistakes["ids-clock"] = func(n *node) {
		var last, number int64
		n.id(func() any {
			now := time.Now().UnixMilli()
			if now == last {
				number++
			} else {
				number = 0
				last = now
			}
			return fmt.Sprint(now, "-", number)
		})
	}
	// Nodes reserve ids in a store, which they read and then write.
	mistakes["ids-reserved"] = func(n *node) {
		n.on("generate", func(string, fields) (map[string]any, error) {
			first, _ := n.store.ReadInt(background, "next")
			return map[string]any{"id": first}, n.store.Write(background, "next", first+1)
		})
	}
	// The first two requests find no counter yet. Each makes one, and the second counter starts again.
	mistakes["ids-lazy"] = func(n *node) {
		var last *int
		n.id(func() (mine any) {
			if last == nil {
				fresh := new(int)
				n.locked(func() { last = fresh })
			}
			n.locked(func() { *last++; mine = *last })
			return mine
		})
	}
}

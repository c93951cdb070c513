package main

import (
	"context"
	"time"
)

var background = context.Background()

func init() {
	// Two nodes read the sum, and each writes its own.
	mistakes["counter-shared-sum"] = func(n *node) {
		n.on("add", func(_ string, b fields) (map[string]any, error) {
			sum, _ := n.store.ReadInt(background, "sum")
			return nil, n.store.Write(background, "sum", sum+b.Delta)
		})
		n.on("read", func(string, fields) (map[string]any, error) {
			sum, _ := n.store.ReadInt(background, "sum")
			return map[string]any{"value": sum}, nil
		})
	}
	// The sum is read under a lock and written under a lock, but not the same time.
	mistakes["counter-two-locks"] = func(n *node) {
		sum := 0
		get := func() (v int) { n.locked(func() { v = sum }); return v }
		set := func(v int) { n.locked(func() { sum = v }) }
		n.on("add", func(_ string, b fields) (map[string]any, error) { set(get() + b.Delta); return nil, nil })
		n.on("read", func(string, fields) (map[string]any, error) { return map[string]any{"value": get()}, nil })
	}
	// A goroutine writes what has gathered, and then forgets what has gathered since, too.
	mistakes["counter-flush"] = func(n *node) {
		pending := 0
		flush := func() {
			var d int
			n.locked(func() { d = pending })
			for d > 0 {
				sum, _ := n.store.ReadInt(background, "sum")
				if n.store.CompareAndSwap(background, "sum", sum, sum+d, true) == nil {
					n.locked(func() { pending = 0 })
					return
				}
			}
		}
		go func() {
			for ; ; time.Sleep(20 * time.Millisecond) {
				if n.ID() != "" {
					flush()
				}
			}
		}()
		n.on("add", func(_ string, b fields) (map[string]any, error) {
			n.locked(func() { pending += b.Delta })
			return nil, nil
		})
		n.on("read", func(string, fields) (map[string]any, error) {
			sum, _ := n.store.ReadInt(background, "sum")
			return map[string]any{"value": sum}, nil
		})
	}
	// A node sends an addition again while its acknowledgement is on the way. The first node adds it twice.
	mistakes["counter-retry"] = func(n *node) {
		sum := 0
		n.on("more", func(_ string, b fields) (map[string]any, error) { n.locked(func() { sum += b.Delta }); return nil, nil })
		n.on("sum", func(string, fields) (v map[string]any, _ error) {
			n.locked(func() { v = map[string]any{"value": sum} })
			return v, nil
		})
		n.on("add", func(_ string, b fields) (map[string]any, error) {
			for {
				ctx, cancel := context.WithTimeout(background, 5*time.Millisecond)
				_, err := n.SyncRPC(ctx, n.NodeIDs()[0], map[string]any{"type": "more", "delta": b.Delta})
				cancel()
				if err == nil {
					return nil, nil
				}
			}
		})
		n.on("read", func(string, fields) (map[string]any, error) {
			m, err := n.SyncRPC(background, n.NodeIDs()[0], map[string]any{"type": "sum"})
			if err != nil {
				return nil, err
			}
			return map[string]any{"value": parsed(m).Value}, nil
		})
	}
}

package main

import "maps"

// logs answers the requests of the workload kafka.
func (n *node) logs(send func(key string, msg int) (offset int, err error), poll func(key string, from int) (all [][2]int)) {
	n.on("send", func(_ string, b fields) (map[string]any, error) {
		offset, err := send(b.Key.(string), b.Msg)
		return map[string]any{"offset": offset}, err
	})
	n.on("poll", func(_ string, b fields) (map[string]any, error) {
		all := make(map[string][][2]int)
		for key, from := range b.Offsets {
			all[key] = append([][2]int{}, poll(key, from)...)
		}
		return map[string]any{"msgs": all}, nil
	})
	committed := make(map[string]int)
	n.on("commit_offsets", func(_ string, b fields) (map[string]any, error) {
		n.locked(func() {
			for key, offset := range b.Offsets {
				committed[key] = max(committed[key], offset)
			}
		})
		return nil, nil
	})
	n.on("list_committed_offsets", func(string, fields) (reply map[string]any, _ error) {
		n.locked(func() { reply = map[string]any{"offsets": maps.Clone(committed)} })
		return reply, nil
	})
}

func init() {
	type log = map[int]int // messages by offset
	from := func(l log, first, next int) (all [][2]int) {
		for offset := first; offset < next; offset++ {
			if msg, there := l[offset]; there {
				all = append(all, [2]int{offset, msg})
			}
		}
		return all
	}
	// Two messages get the offset after the last one.
	mistakes["log-two-locks"] = func(n *node) {
		logs := make(map[string]log)
		n.logs(func(key string, msg int) (offset int, err error) {
			n.locked(func() { offset = len(logs[key]) })
			n.locked(func() {
				if logs[key] == nil {
					logs[key] = make(log)
				}
				logs[key][offset] = msg
			})
			return offset, nil
		}, func(key string, first int) (all [][2]int) {
			n.locked(func() { all = from(logs[key], first, len(logs[key])) })
			return all
		})
	}
	// A message gets its offset before it is in the log. A reader that comes in between never sees it.
	mistakes["log-gap"] = func(n *node) {
		logs, next := make(map[string]log), make(map[string]int)
		n.logs(func(key string, msg int) (offset int, err error) {
			n.locked(func() { offset = next[key]; next[key]++ })
			n.locked(func() {
				if logs[key] == nil {
					logs[key] = make(log)
				}
				logs[key][offset] = msg
			})
			return offset, nil
		}, func(key string, first int) (all [][2]int) {
			n.locked(func() { all = from(logs[key], first, next[key]) })
			return all
		})
	}
	// The nodes count offsets in a store, which they read and then write.
	mistakes["log-shared-offset"] = func(n *node) {
		n.logs(func(key string, msg int) (int, error) {
			offset, _ := n.store.ReadInt(background, key)
			if err := n.store.Write(background, key+"/"+string(rune('a'+offset)), msg); err != nil {
				return 0, err
			}
			return offset, n.store.Write(background, key, offset+1)
		}, func(key string, first int) (all [][2]int) {
			next, _ := n.store.ReadInt(background, key)
			for offset := first; offset < next; offset++ {
				if msg, err := n.store.ReadInt(background, key+"/"+string(rune('a'+offset))); err == nil {
					all = append(all, [2]int{offset, msg})
				}
			}
			return all
		})
	}
}

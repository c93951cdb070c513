package stores

import (
	"math/big"
	"slices"
	"time"

	"eddy/internal/explain/payload"
)

// Replaced returns the value that the key had before the access, or "" if it had none.
func (a *Access) Replaced() string {
	if a.Held == nil {
		return ""
	}
	return a.Held.Value
}

// nodeHistory holds the recent inputs from which a node may compute a write, oldest first.
type nodeHistory struct {
	adds  []*add
	reads map[key][]*reading
}

// reading is a read that returned an amount.
type reading struct {
	value  string
	amount *big.Int
	at     time.Duration
	used   bool // whether a write has been attributed to it
}

// hasRead reports whether the node has read the given amount from the accessed key since a time.
func (h *nodeHistory) hasRead(a *Access, amount *big.Int, since time.Duration) bool {
	return slices.ContainsFunc(h.reads[key{a.Store, a.Key}], func(r *reading) bool {
		return r.at >= since && r.amount.Cmp(amount) == 0
	})
}

// unusedRead returns the node's latest read of the given amount from the accessed key, or nil. It skips the reads to
// which a write has been attributed.
func (h *nodeHistory) unusedRead(a *Access, amount *big.Int) *reading {
	for _, r := range slices.Backward(h.reads[key{a.Store, a.Key}]) {
		if !r.used && r.amount.Cmp(amount) == 0 {
			return r
		}
	}
	return nil
}

// unwritten returns an add of the given size that has no write yet, and was open during the whole of a period, or nil.
func (h *nodeHistory) unwritten(delta *big.Int, from, until time.Duration) *add {
	for _, a := range h.adds {
		if !a.written && a.delta.Cmp(delta) == 0 && a.open(from) && a.open(until) {
			return a
		}
	}
	return nil
}

// histories follows the inputs of all nodes during a replay.
type histories struct {
	coming []*add // the adds that were sent after the last access
	nodes  map[string]*nodeHistory
}

func newHistories(adds []*add) *histories {
	return &histories{coming: adds, nodes: make(map[string]*nodeHistory)}
}

func (h *histories) of(node string) *nodeHistory {
	if h.nodes[node] == nil {
		h.nodes[node] = &nodeHistory{reads: make(map[key][]*reading)}
	}
	return h.nodes[node]
}

// at records everything up to and including an access, and returns the history of its node.
func (h *histories) at(a *Access) *nodeHistory {
	for ; len(h.coming) > 0 && h.coming[0].at <= a.At; h.coming = h.coming[1:] {
		node := h.of(h.coming[0].node)
		node.adds = appendRecent(node.adds, h.coming[0])
	}

	node := h.of(a.Node)
	if a.Type == "read" {
		if amount, ok := payload.Amount(a.Value); ok {
			at := key{a.Store, a.Key}
			node.reads[at] = appendRecent(node.reads[at], &reading{value: a.Value, amount: amount, at: a.At})
		}
	}
	return node
}

// appendRecent appends an element to a list, and forgets all but the last few.
func appendRecent[T any](list []T, element T) []T {
	return append(list[max(0, len(list)-versionsMax):], element)
}

package set

import (
	"encoding/json"
	"slices"
	"time"

	"eddy/workload/checker"
	"eddy/workload/history"
)

// If nodes store nothing, a value disappears when every node that had it has been killed. A node had a value if it
// acknowledged it or returned it in a read. So a missing value is forgotten, not lost, if each such node was killed
// after the invocation of its last operation with the value.

// holder is a node that had a value.
type holder struct {
	node string
	last time.Duration // time at which the node's last operation with the value was invoked
}

// forgive reclassifies a lost value as forgotten if the kills of the nodes that had it explain the loss.
func (f *setFold) forgive(addF string, h history.History, nodeOf func(process int) string, s *Results) {
	if nodeOf == nil || s.LostCount == 0 {
		return
	}

	holders := f.holders(addF, h, nodeOf, s)
	killed := lastKills(h)
	s.Forgotten = []json.RawMessage{}
	lost := []json.RawMessage{}
	var lostMs []int64
	for i := range s.Elements {
		e := &s.Elements[i]
		if e.Outcome != LostElement {
			continue
		}
		survives := slices.ContainsFunc(holders[e.id], func(x holder) bool {
			at, wasKilled := killed[x.node]
			return !wasKilled || at < x.last
		})
		if !survives && len(holders[e.id]) > 0 {
			e.Outcome = ForgottenElement
			s.Forgotten = append(s.Forgotten, e.Value)
		} else {
			lost = append(lost, e.Value)
			lostMs = append(lostMs, e.LatencyMs)
		}
	}

	s.LostLatencies = checker.QuantilesOf(lostMs)
	s.Lost = lost
	s.LostCount = len(lost)
	s.ForgottenCount = len(s.Forgotten)
	s.setVerdict()
}

// holders returns the nodes that had each lost value.
func (f *setFold) holders(
	addF string, h history.History, nodeOf func(process int) string, s *Results,
) map[int32][]holder {
	holders := make(map[int32][]holder)
	for _, e := range s.Elements {
		if e.Outcome == LostElement {
			holders[e.id] = nil
		}
	}

	// An operation proves only that the node had the value at some time after the invocation: the node may be killed
	// while its reply is in transit.
	invoked := make(map[int]time.Duration)
	prove := func(raw json.RawMessage, op history.Op) {
		id := f.values.ID(raw)
		known, isLost := holders[id]
		if !isLost {
			return
		}
		node := nodeOf(op.Process)
		if i := slices.IndexFunc(known, func(x holder) bool { return x.node == node }); i >= 0 {
			known[i].last = invoked[op.Process]
			return
		}
		holders[id] = append(known, holder{node, invoked[op.Process]})
	}

	for i, op := range h {
		switch {
		case op.Type == history.Invoke:
			invoked[op.Process] = op.Time
		case op.Process == history.Nemesis || op.Type != history.OK:
		case op.F == addF:
			prove(op.Value, op)
		case op.F == "read" && !f.lists.followed(int32(i), op.List):
			history.EachElement(op.Whole(), func(raw json.RawMessage) bool {
				prove(raw, op)
				return true
			})
		}
	}
	return holders
}

// lastKills returns the time of the last kill of each node.
func lastKills(h history.History) map[string]time.Duration {
	killed := make(map[string]time.Duration)
	for _, op := range h {
		for _, node := range op.Killed() {
			killed[node] = op.Time
		}
	}
	return killed
}

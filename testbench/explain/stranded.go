package explain

import (
	"fmt"
	"math/big"
	"slices"
	"time"

	"eddy/actor/node/wire"
	"eddy/testbench/explain/internal/claim"
	"eddy/testbench/explain/stores"
	"eddy/trace"
	"eddy/workload/history"
	"eddy/workload/report"
)

// stranding describes the adds that a node acknowledged after it last passed anything on to a store or another node.
type stranding struct {
	node     string
	since    time.Duration  // when it last passed anything on
	rejected *stores.Access // the first cas that was rejected after its last write, or nil
	adds     int
	first    time.Duration // when the first add was acknowledged
	sum      big.Int
}

// strandedAdds proposes the adds that never left their node, in a run that uses a store. No other node can have counted
// them. The reader may have counted its own, so those are included only if that makes the sum right.
func (d *diagnosis) strandedAdds() []claim.Claim {
	if d.Run == nil || d.NodeOf == nil || d.witness.Known == nil {
		return nil
	}
	all, err := d.strandings()
	if err != nil {
		d.warn(err)
		return nil
	}
	reader := d.NodeOf(d.witness.Known.Process)
	if c := d.strandedClaim(all); c != nil && d.Symptom.Sum.Fit(c.Effect) == claim.Exactly {
		return d.leadingToSymptom(*c)
	}
	if c := d.strandedClaim(slices.DeleteFunc(all, func(s *stranding) bool { return s.node == reader })); c != nil {
		// If most of the difference has another cause, the last few adds are probably stranded because of it too.
		sum := d.Symptom.Sum
		if twice := new(big.Int).Lsh(c.Effect.Change, 1); twice.CmpAbs(new(big.Int).Sub(sum.Got, sum.Acknowledged)) >= 0 {
			return d.leadingToSymptom(*c)
		}
	}
	return nil
}

// isolatedReader proposes that nothing could tell the node with the wrong sum about the adds of the other nodes.
func (d *diagnosis) isolatedReader() []claim.Claim {
	sum := d.Symptom.Sum
	if d.Run == nil || d.NodeOf == nil || d.witness.Known == nil || sum.Got.Cmp(sum.Acknowledged) > 0 && !sum.Offsets {
		return nil
	}
	reader := d.NodeOf(d.witness.Known.Process)
	var informed, othersSent, othersWrote bool
	err := d.Run.EachMessage(func(m *trace.Message) error {
		if m.Kind == trace.MessageSent && m.Src != m.Dest && wire.IsNode(m.Src) && wire.IsNode(m.Dest) {
			informed, othersSent = informed || m.Dest == reader, true
		}
		return nil
	})
	if err != nil || informed {
		return nil
	}
	err = stores.Replay(d.Run, func(a *stores.Access) {
		othersWrote = othersWrote || a.Wrote && a.Node != reader
		informed = informed || a.Node == reader && a.Held != nil && a.Held.Node != reader
	})
	if err != nil || informed || !othersSent && !othersWrote {
		return nil
	}
	text := fmt.Sprintf("no other node ever sent %s a message", reader)
	if othersWrote {
		text += fmt.Sprintf(", and %s never accessed a key that held another node's value", reader)
	}
	return d.leadingToSymptom(claim.Claim{Mechanism: claim.Isolation, Text: text, Omission: &claim.Action{Until: claim.Forever}})
}

// strandings returns the nodes that have stranded adds, in the order of the first such add.
func (d *diagnosis) strandings() (all []*stranding, err error) {
	nodes := make(map[string]*stranding)
	of := func(node string) *stranding {
		if nodes[node] == nil {
			nodes[node] = &stranding{node: node, since: -1}
		}
		return nodes[node]
	}
	err = stores.ReplayUntil(d.Run, d.Symptom.At, func(a *stores.Access) {
		switch s := of(a.Node); {
		case a.Wrote && a.Value != a.From:
			s.since, s.rejected = a.At, nil
		case a.Type == "cas" && a.Failed && a.Value != a.From && s.rejected == nil:
			s.rejected = a
		}
	})
	if err != nil || len(nodes) == 0 {
		return nil, err
	}
	err = d.Run.EachMessage(func(m *trace.Message) error {
		if m.Kind == trace.MessageSent && m.At <= d.Symptom.At && m.Src != m.Dest && wire.IsNode(m.Src) && wire.IsNode(m.Dest) {
			of(m.Src).since = max(of(m.Src).since, m.At)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	pairs, err := d.History.Pair()
	if err != nil {
		return nil, err
	}
	for i, op := range d.History {
		begin, paired := pairs.Of(i)
		delta, isNumber := integer(op.Value)
		if op.F != "add" || op.Type != history.OK || !paired || !isNumber || delta.Sign() == 0 || op.Time > d.Symptom.At {
			continue
		}
		if s := of(d.NodeOf(op.Process)); d.History[begin].Time > s.since {
			if s.adds++; s.adds == 1 {
				s.first, all = op.Time, append(all, s)
			}
			s.sum.Add(&s.sum, delta)
		}
	}
	return all, nil
}

// strandedClaim describes the stranded adds of some nodes. It returns nil if there are none, or if a kill or a crash
// may have kept a node from passing them on.
func (d *diagnosis) strandedClaim(all []*stranding) *claim.Claim {
	if len(all) == 0 {
		return nil
	}
	change, others := new(big.Int), []string{}
	for _, s := range all {
		if d.StopOf(s.node, s.first, d.Symptom.At) != nil || len(d.Kills(s.node, s.first, d.Symptom.At)) > 0 {
			return nil
		}
		change.Sub(change, &s.sum)
		others = append(others, fmt.Sprintf("%s (adds of %s from %s on)", s.node, &s.sum, report.Seconds(s.first)))
	}
	s := all[0]
	text := fmt.Sprintf("%s acknowledged adds of %s in total from %s on, but neither changed a store nor sent a message to another node from then until that read",
		s.node, &s.sum, report.Seconds(s.first))
	if len(all) > 1 {
		text += ". The same holds for " + listed(others[1:])
	}
	if a := s.rejected; a != nil {
		text += fmt.Sprintf(". %s rejected a cas of key %s from %s to %s by %s at %s", a.Store, report.Clip(a.Key),
			report.Clip(a.From), report.Clip(a.Value), a.Node, report.Seconds(a.At))
	}
	return &claim.Claim{Mechanism: claim.NotSent, Text: text, Events: []claim.Event{d.answered(s.node, s.first)},
		Effect: claim.OnSum(change), Omission: &claim.Action{Node: s.node, From: s.first, Until: claim.Forever}}
}

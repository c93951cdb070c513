package model

import (
	"slices"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/workloadkit/faults"
	"eddy/trace"
)

// impact records the links and the nodes whose messages each fault has affected.
type impact struct {
	all  faults.List
	hits []map[link]time.Duration // for each fault, the time of the first hit on each link; see hit

	next int   // the first fault that has not been near yet
	near []int // the faults within margin of the current line of the journal
}

type link struct{ src, dest string }

// margin is how far a loss may lie outside the fault that caused it. Maelstrom does not record when it drops a message,
// and its nemesis records a change only after it has made it.
const margin = time.Second

func newImpact(all faults.List) impact {
	return impact{all: all, hits: make([]map[link]time.Duration, len(all))}
}

func (h *impact) advance(now time.Duration) {
	for ; h.next < len(h.all) && h.all[h.next].From-margin <= now; h.next++ {
		h.near = append(h.near, h.next)
	}
	h.near = slices.DeleteFunc(h.near, func(i int) bool { return h.all[i].Until < now-margin })
}

// distance returns how far a time lies outside a fault.
func distance(f *faults.Fault, at time.Duration) time.Duration {
	switch {
	case at < f.From:
		return f.From - at
	case at > f.Until:
		return at - f.Until
	}
	return 0
}

// hit records that a fault has affected a message. A link with only one end stands for all links of that node.
func (h *impact) hit(fault int, m *trace.Message) {
	if h.hits[fault] == nil {
		h.hits[fault] = make(map[link]time.Duration)
	}
	for _, l := range [...]link{{m.Src, m.Dest}, {src: m.Src}, {src: m.Dest}} {
		if _, known := h.hits[fault][l]; !known {
			h.hits[fault][l] = m.At
		}
	}
}

// sent records a message to a paused node, or one that was sent during a fault which delays all messages.
func (h *impact) sent(m *trace.Message) {
	if wire.IsClient(m.Src) || wire.IsClient(m.Dest) {
		return
	}

	for _, i := range h.near {
		f := &h.all[i]
		delaysAll := len(f.Nodes) == 0 && f.Kind != faults.Loss && f.Hinders(m.Src, m.Dest)
		pausesDest := f.Kind == faults.Pause && f.Touches(m.Dest)
		if distance(f, m.At) == 0 && (delaysAll || pausesDest) {
			h.hit(i, m)
		}
	}
}

// repeated records the delivery of a second copy.
func (h *impact) repeated(m *trace.Message) {
	for _, i := range h.near {
		if h.all[i].Kind == faults.Duplicate {
			h.hit(i, m)
		}
	}
}

// lost records a loss, and returns the nearest fault that explains it, or -1.
func (h *impact) lost(m *trace.Message) int {
	best := -1
	for _, i := range h.near {
		f := &h.all[i]
		if !explainsLoss(f, m) {
			continue
		}
		if best < 0 || distance(f, m.At) < distance(&h.all[best], m.At) {
			best = i
		}
	}

	if best >= 0 {
		h.hit(best, m)
	}
	return best
}

// explainsLoss reports whether a fault may have lost a message, given the reason in the journal.
func explainsLoss(f *faults.Fault, m *trace.Message) bool {
	switch m.Why {
	case trace.LostInPartition:
		return f.Cuts(m.Src, m.Dest)
	case trace.LostWithNode:
		return isKill(f) && f.Touches(m.Dest)
	case trace.LostOnTheWay:
		// A loss outside a fault and outside the action lose is due to --p-loss.
		losesFromSrc := f.Kind == "lose" && f.Touches(m.Src)
		return (f.Kind == faults.Loss || losesFromSrc) && distance(f, m.At) == 0
	}
	return false
}

func isKill(f *faults.Fault) bool { return f.Kind == faults.Kill || f.Kind == faults.Retire }

// hasHit reports whether a fault had hit a link by some time. Hits before the period of interest count, because a
// sender that got no reply may have stopped trying. If the fault names nodes, or if the journal cannot show its hits,
// it is enough that a hit is possible.
func (m *Run) hasHit(fault int, l link, until time.Duration, possible bool) bool {
	f := &m.Faults()[fault]
	first, hit := m.readJournal().impact.hits[fault][l]
	if hit && first <= until {
		return true
	}
	return possible && (namesNodes(f) || !m.showsHits(f))
}

func namesNodes(f *faults.Fault) bool { return len(f.Nodes) > 0 && f.Kind != faults.Partition }

// showsHits reports whether the journal has every message that a fault may have affected. It does not have the packets
// that open a connection.
func (m *Run) showsHits(f *faults.Fault) bool {
	j := m.readJournal()
	if m.Files().Messages == "" || j.err != nil || j.packets {
		return false
	}
	return m.Files().Sampled == 0 || f.Until < m.Files().Sampled
}

// Affected reports whether the fault with an index had affected a node by some time.
func (m *Run) Affected(fault int, node string, until time.Duration) bool {
	return m.hasHit(fault, link{src: node}, until, m.Faults()[fault].Touches(node))
}

// During returns the faults that overlap a period, including its ends, and whose index keep accepts.
func (m *Run) During(from, until time.Duration, keep func(fault int) bool) (some faults.List) {
	for i, f := range m.Faults() {
		if f.From <= until && from <= f.Until && keep(i) {
			some = append(some, f)
		}
	}
	return some
}

// Affecting returns the faults that affected a node during a period.
func (m *Run) Affecting(node string, from, until time.Duration) faults.List {
	return m.During(from, until, func(i int) bool { return m.Affected(i, node, until) })
}

// Hindering returns the faults that lost or delayed the messages from src to dest during a period, or that kept one of
// the two from working.
func (m *Run) Hindering(src, dest string, from, until time.Duration) faults.List {
	return m.During(from, until, func(i int) bool {
		return m.Faults()[i].Hinders(src, dest) && m.hasHit(i, link{src, dest}, until, true)
	})
}

// Harmless reports whether the fault with an index is known to have affected no node and no message.
func (m *Run) Harmless(fault int) bool {
	f := &m.Faults()[fault]
	if f.Idle || namesNodes(f) {
		return f.Idle
	}
	return f.Until > f.From && m.showsHits(f) && len(m.readJournal().impact.hits[fault]) == 0
}

// LostInPartition returns a value for [eddy/workload/checker.Options.LostInPartition]. It calls open when it is
// first needed.
func LostInPartition(open func() *Run) func(node string, from, until time.Duration) bool {
	var m *Run
	return func(node string, from, until time.Duration) bool {
		if m == nil {
			m = open()
		}
		isThatPartition := func(f faults.Fault) bool { return f.Kind == faults.Partition && f.From == from }
		return m.Files().Messages != "" && slices.ContainsFunc(m.Affecting(node, from, until), isThatPartition)
	}
}

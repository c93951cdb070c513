package gossip

import (
	"strings"
	"time"

	"eddy/internal/base/setting"
)

// The test adds this file to package gossip. Each of its strategies is push-pull with one flaw, and makes the claim
// that the flaw breaks. The strategy weak-control has no flaw, and makes all claims.
func init() {
	for _, weak := range []struct {
		flaw, flags, topology string
		claim                 setting.Faults
	}{
		{"control", "data", "mesh", setting.NetworkFaults | setting.DiskLoss | setting.NodeLoss},
		{"gives-up", "", "mesh", setting.NetworkFaults},
		{"never-rests", "", "mesh", setting.NetworkFaults},
		{"no-handshake", "", "mesh", setting.DiskLoss},
		{"no-relay", "", "mesh", setting.LeafLoss},
		{"needs-hub", "", "star", setting.NodeLoss},
		{"no-handshake-after-kill", "data", "mesh", 0},
	} {
		strategyTable = append(strategyTable, row{
			Strategy: setting.Strategy{
				Name: "weak-" + weak.flaw, Summary: weak.flaw, Survives: weak.claim,
				Flags: "topology interval retry retry-max batch-bytes " + weak.flags,
			},
			defaults: Config{Topology: weak.topology, Interval: pushPullInterval},
			create:   func(s *store) strategy { return &flawed{pushPull: newPushPull(s).(*pushPull), flaw: weak.flaw} },
			routes:   routePushPull,
		})
	}
}

type flawed struct {
	*pushPull
	flaw    string
	changed time.Duration // when the set last grew
}

func (f *flawed) has(flaw string) bool { return strings.Contains(f.flaw, flaw) }

func (f *flawed) handshake(topology bool) {
	if !f.has("no-handshake") {
		f.pushPull.handshake(topology)
	}
}

func (f *flawed) spread() {
	f.changed = f.store.c.Elapsed()
	f.pushPull.spread()
}

func (f *flawed) receive(m message) {
	received, fromPeer := m.(pushPullMessage)
	switch {
	case !fromPeer && f.has("gives-up") && f.store.c.Elapsed() > f.changed+30*time.Second: // Challenge 3c cannot show this.
		f.due = nil
		f.pushPull.receive(m)
	case !fromPeer && f.has("never-rests"):
		f.pushPull.receive(m)
		f.store.node.Send(f.neighbours[0], pushPullType, pushPullBody{})
		f.pushPull.spread()
	case !fromPeer:
		f.pushPull.receive(m)
	case f.has("never-rests") && received.Body.Sender == 0:
	case f.exchanger.receive(m) && !f.has("no-relay"):
		f.spread()
	}
}

package nemesis

import (
	"slices"
	"time"
)

// A power cut does the most harm while a node syncs, because everything that it has changed since its previous sync can
// then be lost. Syncs are short, so a kill at a random time would rarely hit one. Most kills therefore wait for one.

// syncing is the port of a simulated node, which can report its syncs.
type syncing interface {
	// Syncs reports whether the node has ever synced a file.
	Syncs() bool
	// DuringSync calls do once: in the middle of the node's next sync but skip, or after the timeout.
	DuringSync(skip int, timeout time.Duration, do func())
}

const (
	unaimedOneIn = 4 // one kill in this many does not wait
	aimSkipsMax  = 3 // an update often takes several syncs, and each of them should be hit
	aimTimeout   = 250 * time.Millisecond
)

// syncingPorts returns the ports of those nodes that have synced a file.
func syncingPorts(c Cluster, nodes []string) (ports []syncing) {
	for _, node := range nodes {
		if port, ok := c.Port(node).(syncing); ok && port.Syncs() {
			ports = append(ports, port)
		}
	}
	return ports
}

// aimAtSync calls inject during a sync of one of the nodes, or immediately.
func aimAtSync(c Cluster, nodes []string, inject func()) {
	ports := syncingPorts(c, nodes)
	if len(ports) == 0 || c.Rand().IntN(unaimedOneIn) == 0 {
		inject()
		return
	}
	one(c.Rand(), ports).DuringSync(c.Rand().IntN(aimSkipsMax+1), aimTimeout, inject)
}

// Aim calls inject at the best moment for an operation that [Nemesis.Take] has just returned, which is now for most.
// If it waits, it postpones the next operation of that fault by the same time. now returns the current time.
func (n *Nemesis) Aim(op Op, now func() time.Duration, inject func()) {
	i := slices.IndexFunc(n.faults, func(f schedule) bool {
		t, ok := f.Injector.(*toggle)
		return ok && t.aim != nil && t.begins == op.F
	})
	if i < 0 {
		inject()
		return
	}
	began := now()
	n.faults[i].Injector.(*toggle).aim(op.Value, func() {
		n.faults[i].next += now() - began
		inject()
	})
}

package nemesis

import (
	"slices"
	"time"
)

// A power cut does the most harm while a node is syncing, because everything
// that it has changed since its previous sync can then be lost. Syncs are
// short, so a kill at a random time would rarely hit one. Most kills therefore
// wait for a sync.

// syncing is the port of a simulated node, which can report its syncs.
type syncing interface {
	// Syncs reports whether the node has ever synced a file.
	Syncs() bool
	// DuringSync skips the given number of syncs and calls do in the middle of
	// the next one, or after the timeout if that comes first. It calls do only
	// once.
	DuringSync(skip int, timeout time.Duration, do func())
}

const (
	unaimedOneIn = 4 // one in this many kills does not wait for a sync
	aimSkipsMax  = 3 // maximum number of syncs to skip; an update often takes several, and any may be hit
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

	port := one(c.Rand(), ports)
	skip := c.Rand().IntN(aimSkipsMax + 1)
	port.DuringSync(skip, aimTimeout, inject)
}

// Aim calls inject at the most harmful moment for an operation that
// [Nemesis.Take] has just returned. For most operations it does so immediately.
// If it waits, it postpones the fault's next operation by the same amount. now
// returns the current time.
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

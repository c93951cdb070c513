package action

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"eddy/testbench/cluster"
	"eddy/testbench/cluster/nemesis"
)

// Expand replaces each roll with the actions that it consists of. The cluster is idle for the roll's duration before
// each restart and after the last one.
func Expand(actions []Action) (all []Action) {
	for _, a := range actions {
		if a.Do != DoRoll {
			all = append(all, a)
			continue
		}
		all = append(all, Action{At: a.At, Do: DoIdle, For: time.Duration(len(a.Nodes)+1) * a.For})
		for i, node := range a.Nodes {
			all = append(all, Action{At: a.At + time.Duration(i+1)*a.For, Do: DoReboot, Nodes: []string{node}})
		}
	}
	return all
}

// checkBackups returns an error if an action restores a node that has no backup by then.
func checkBackups(all []Action) error {
	for _, a := range all {
		for _, node := range a.Nodes {
			backsUp := func(b Action) bool { return b.Do == DoBackup && b.At < a.At && slices.Contains(b.Nodes, node) }
			if a.Do == DoRestore && !slices.ContainsFunc(all, backsUp) {
				return fmt.Errorf("action %q: %s has no backup; add an earlier action, such as \"%v backup %[2]s\"", a, node, a.At/2)
			}
		}
	}
	return nil
}

// changeDisks applies change to the disks of the action's nodes, and records their new state. An error ends the run.
func (m *Hands) changeDisks(a Action, state string, change func(nemesis.Restorable) error) (reason string) {
	return m.change(a.Do, a.Nodes, "its nodes were retired", func(id string) json.RawMessage {
		n := m.Cluster.ByID[id]
		port, supported := n.Port.(nemesis.Restorable)
		if !supported {
			m.Cluster.Ending.Fail(fmt.Errorf("action %q: only the simulator can copy and replace disks", a))
		}
		if !supported || n.Retired {
			return nil
		}
		if err := change(port); err != nil {
			m.Cluster.Ending.Fail(fmt.Errorf("%s %s: %w", a.Do, id, err))
		}
		return fmt.Appendf(nil, "%q", state)
	})
}

func (m *Hands) backUp(a Action) (reason string) {
	return m.changeDisks(a, "copied", nemesis.Restorable.BackUp)
}

// reboot kills and restarts those of the action's nodes that are running. For replace and restore, it changes the disks
// in between, including those of nodes that were already down and stay down.
func (m *Hands) reboot(a Action) (reason string) {
	running := slices.DeleteFunc(slices.Clone(a.Nodes), func(id string) bool { return m.Cluster.ByID[id].State == cluster.NodeKilled })
	reason = m.change("kill", running, noneRunning, m.Cluster.Kill)
	if a.Do != DoReboot && !m.Cluster.Network.Spares() { // A node that is spared the kill still uses its disk.
		reason = m.changeDisks(a, a.Do+"d", func(p nemesis.Restorable) error { return p.ReplaceDisk(a.Do == DoRestore) })
	}
	m.restart(running)
	return reason
}

package action

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"eddy/internal/cluster"
	"eddy/internal/cluster/nemesis"
)

// Expand replaces each roll with the actions that it consists of. The cluster is idle for the roll's duration before
// each stop and after the last one.
func Expand(actions []Action) (all []Action) {
	for _, a := range actions {
		if a.Do != DoRoll {
			all = append(all, a)
			continue
		}

		all = append(all, Action{At: a.At, Do: DoIdle, For: time.Duration(len(a.Nodes)+1) * a.For})
		for i, node := range a.Nodes {
			at := a.At + time.Duration(i+1)*a.For
			nodes := []string{node}
			all = append(all, Action{At: at, Do: DoStop, Nodes: nodes}, Action{At: at, Do: DoRestart, Nodes: nodes})
		}
	}
	return all
}

// checkBackups returns an error if an action restores a node from a backup that it does not have by then.
func checkBackups(all []Action) error {
	for _, a := range all {
		if a.Do != DoRestore {
			continue
		}

		for _, node := range a.Nodes {
			backups := slices.DeleteFunc(slices.Clone(all), func(b Action) bool {
				return b.Do != DoBackup || b.At >= a.At || !slices.Contains(b.Nodes, node)
			})
			switch {
			case len(backups) > 0 && len(backups) < int(a.Number):
				return fmt.Errorf("action %q: %s has no backup with that number; expected at most %d",
					a, node, len(backups))
			case len(backups) == 0:
				return fmt.Errorf("action %q: %s has no backup to restore; "+
					"add an earlier action, such as \"%v backup %[2]s\"", a, node, a.At/2)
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

// afterStops makes an action wait until none of its nodes is stopping, as an operator would.
func afterStops(inject func(*Hands, Action) string) func(*Hands, Action) string {
	return func(m *Hands, a Action) string {
		m.Cluster.AfterStops(a.Nodes, func() {
			if reason := inject(m, a); reason != "" {
				m.Reject(a, reason)
			}
		})
		return ""
	}
}

// stop begins the orderly stop of the action's nodes. The history shows each exit as a kill.
func (m *Hands) stop(a Action) (reason string) {
	reason = noneRunning
	for _, id := range a.Nodes {
		recordExit := func(state json.RawMessage) { m.record("kill", map[string]json.RawMessage{id: state}) }
		if m.Cluster.Stop(id, recordExit) {
			reason = ""
		}
	}
	return reason
}

// maintain marks nodes as maintained, and returns those that are running.
func (m *Hands) maintain(nodes []string) (running []string) {
	for _, id := range nodes {
		m.Cluster.ByID[id].Maintained = true
	}
	isDown := func(id string) bool { return m.Cluster.ByID[id].State == cluster.NodeKilled }
	return slices.DeleteFunc(slices.Clone(nodes), isDown)
}

// reboot kills and restarts those of the action's nodes that are running.
func (m *Hands) reboot(a Action) (reason string) {
	running := m.maintain(a.Nodes)
	reason = m.change("kill", running, noneRunning, m.Cluster.Kill)
	m.Cluster.AfterStops(running, func() { m.restart(running) })
	return reason
}

// replace stops the action's nodes. When all have exited, it replaces or restores their disks, and restarts those that
// were running.
func (m *Hands) replace(a Action) (reason string) {
	if m.Cluster.Network.Spares() { // A node that is spared the stop still uses its disk.
		return noneRunning
	}

	running := m.maintain(a.Nodes)
	m.stop(a)
	return afterStops(func(m *Hands, a Action) string {
		// Another action or the nemesis may have restarted a node while the others were stopping.
		m.change("kill", m.maintain(a.Nodes), "", m.Cluster.Kill)
		defer m.restart(running)
		return m.changeDisks(a, a.Do+"d", func(p nemesis.Restorable) error {
			if archive, keeps := p.(interface{ Restore(which int) error }); keeps && a.Number > 1 {
				return archive.Restore(int(a.Number))
			}
			return p.ReplaceDisk(a.Do == DoRestore)
		})
	})(m, a)
}

package testbench

import (
	"slices"
	"time"

	"eddy/internal/base/saturate"
	"eddy/internal/base/setting"
	"eddy/internal/cluster"
	"eddy/internal/cluster/action"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/workloadkit/faults"
	"eddy/workload"
)

// maintenance schedules the faults of [nemesis.Maintenance].
//
// A correct service may lose data that only one node has. The main phase is therefore suspended for a maintenance
// window: operations stop, all other faults end, and the cluster is idle for [Options.Recovery] before each node is
// taken down. Operations resume as soon as the node is back. Windows do not count towards the time limit.
type maintenance struct {
	repeated []string // the run's maintenance faults other than retire
	retires  bool     // whether a node is still to be retired
	hands    action.Hands
	backups  map[string]int // number of backups that each node has
	done     []string       // the faults that have been performed

	due     time.Duration // when the next window opens, or when the current one did
	steps   []func()      // remaining steps of that window; empty if there are no more windows
	waiting time.Duration // no step is taken before this time
}

// maintenanceCause is the value with which the history's operations for maintenance are invoked.
const maintenanceCause = faults.Maintenance

// maintenanceNodesMin is the size of the smallest cluster in which a majority survives the loss of a node.
const maintenanceNodesMin = 3

// maintenanceFaults returns the maintenance faults of the run.
func (o *Options) maintenanceFaults() []string {
	return slices.DeleteFunc(nemesis.Maintenance(), func(f string) bool { return !o.hasFault(f) })
}

// addMaintenance prepares the run's maintenance faults. It returns an error if the engine does not support them.
func (c *Runner) addMaintenance() error {
	faults := c.options.maintenanceFaults()
	if _, supported := c.cluster.Nodes[0].Port.(nemesis.Restorable); !supported && len(faults) > 0 {
		return setting.Errorf("{nemesis} %s: this engine does not support this fault; use eddy sim", faults[0])
	}

	c.maintenance = maintenance{
		repeated: without(faults, []string{nemesis.FaultRetire}),
		retires:  c.options.hasFault(nemesis.FaultRetire),
		hands:    action.Hands{Cluster: c.cluster, Record: c.entries.recordNemesis, Cause: maintenanceCause},
		backups:  map[string]int{},
	}
	return nil
}

// planMaintenance chooses the time and the work of the next window. Even a short run has a first one.
func (c *Runner) planMaintenance(first bool) {
	m := &c.maintenance
	rng := c.random.faults
	now := c.clock.Now()

	// A service may need all nodes for its writes, so a node is retired only after the last operation. Without final
	// reads, though, only further operations can show what has survived.
	last := c.main.cutoff
	if m.retires && c.workload.Final == nil {
		last -= c.options.TimeLimit / 4
	}

	m.due = last
	if len(m.repeated) > 0 {
		interval := c.options.NemesisInterval
		if first {
			interval = min(interval, (last-now)/2)
		}
		m.due = min(last, saturate.Add(now+1, workload.Stagger(rng, interval)))
	}

	switch {
	case m.due < last:
		c.planWindow(m.repeated[rng.IntN(len(m.repeated))])
	case m.retires:
		m.retires = false
		m.repeated = nil
		c.planWindow(nemesis.FaultRetire)
	}
}

// planWindow lists the steps of a window for the given fault.
func (c *Runner) planWindow(fault string) {
	m := &c.maintenance
	rng := c.random.faults
	nodes := slices.Clone(c.options.Nodes())
	rng.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })

	work := []action.Action{{Do: fault}}
	switch fault {
	case nemesis.FaultRoll:
		work = []action.Action{{Do: action.DoStop}, {Do: action.DoRestart}}
	case nemesis.FaultRestore:
		work[0].Number = float64(c.planBackup(nodes[0]))
	}
	if fault != nemesis.FaultRoll {
		nodes = nodes[:1]
	}
	replacesDisk := fault == nemesis.FaultReplace || fault == nemesis.FaultRestore
	if replacesDisk && rng.IntN(2) == 0 { // The machine has failed.
		work = []action.Action{{Do: action.DoKill}, work[0], {Do: action.DoRestart}}
	}

	for _, op := range c.nemesis.Final() {
		m.steps = append(m.steps, func() { c.injectFault(op) })
	}

	settle := func() {
		m.waiting = saturate.Add(c.clock.Now(), c.options.Recovery)
		c.traffic.suspended = true
	}
	for _, node := range nodes {
		m.steps = append(m.steps, settle, func() {
			m.done = append(m.done, fault)
			for _, a := range work {
				a.Nodes = []string{node}
				c.perform(&m.hands, a)
			}
		})
	}

	m.steps = append(m.steps, func() { c.closeWindow(fault) })
	c.clock.At(m.due, c.step)
}

// planBackup draws the backup from which a node is restored in the next window, where 1 is the latest. In half of the
// cases it schedules a new backup. An older one may be a copy of a disk that has been replaced or restored since.
func (c *Runner) planBackup(node string) (which int) {
	m := &c.maintenance
	rng := c.random.faults
	if m.backups[node] > 0 && rng.IntN(2) == 0 {
		return 1 + rng.IntN(m.backups[node])
	}

	m.backups[node] = min(m.backups[node]+1, nemesis.BackupsMax)
	c.clock.At(c.clock.Now()+workload.Stagger(rng, (m.due-c.clock.Now())/2), func() {
		if err := c.cluster.ByID[node].Port.(nemesis.Restorable).BackUp(); err != nil {
			c.cluster.Ending.Fail(err)
		}
	})
	return 1
}

// stepMaintenance takes the next step of an open window if it can, and reports whether it did.
func (c *Runner) stepMaintenance(now time.Duration) (more bool) {
	m := &c.maintenance
	switch {
	case !c.threads.allFree():
	case now < m.waiting:
		c.wakeAt(m.waiting)
	case c.cluster.Stopping(), c.cluster.Any(func(n *cluster.Node) bool { return n.Text() == cluster.NodeStarting }):
		c.wakeAt(now + requestRetry)
	default:
		step := m.steps[0]
		m.steps = m.steps[1:]
		step()
		return true
	}
	return false
}

// closeWindow resumes the main phase.
func (c *Runner) closeWindow(fault string) {
	took := c.clock.Now() - c.maintenance.due
	c.main.cutoff = saturate.Add(c.main.cutoff, took)
	c.workers.cutoff = saturate.Add(c.workers.cutoff, took)
	c.rate.suspended += took
	c.nemesis.Postpone(took)

	c.main.next = -1
	c.traffic.suspended = false
	if fault == nemesis.FaultRetire {
		c.main.faults = c.main.cutoff // The cluster may have no redundancy left.
	}
	c.planMaintenance(false)
}

package testbench

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"eddy/internal/cluster"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/cluster/network"
	"eddy/workload"
)

// An engine's nodes implement these optional interfaces to support the corresponding faults of package nemesis.
type (
	Killable   = nemesis.Killable
	Pausable   = nemesis.Pausable
	Skewable   = nemesis.Skewable
	DiskFaulty = nemesis.DiskFaulty
)

func (c *Runner) addFaults() error {
	if c.options.Ordered() {
		return nil // In an ordered run, faults are chosen as steps.
	}

	for _, f := range c.options.Faults.All() {
		if !c.options.hasFault(f.Name) {
			continue
		}
		injector, err := f.New(faultTarget{c})
		if err != nil {
			return err
		}
		c.nemesis.Add(injector, *f.Duration)
	}
	return c.addMaintenance()
}

func (c *Runner) injectFault(op nemesis.Op) {
	c.threads.acquire(c.threads.nemesis())
	if c.options.Independent() { // The times of faults must not depend on what the nodes do.
		c.applyFault(op)
		return
	}
	c.nemesis.Aim(op, c.clock.Now, func() { c.applyFault(op) })
}

// applyFault performs a nemesis operation and then releases the nemesis thread.
func (c *Runner) applyFault(op nemesis.Op) {
	c.entries.recordNemesis(op.F, op.Value)
	c.clock.At(c.clock.Now(), func() {
		if c.phase == phaseOver {
			return
		}
		c.nemesis.Apply(op, func(value json.RawMessage) {
			if c.phase == phaseOver {
				return
			}

			c.entries.recordNemesis(op.F, value)
			c.threads.release(c.threads.nemesis())
			c.step()
		})
	})
}

// faultTarget adapts a Runner to the interface that the injectors in package nemesis use.
type faultTarget struct{ run *Runner }

var _ nemesis.Cluster = faultTarget{}

func (t faultTarget) Network() *network.Network         { return t.run.network }
func (t faultTarget) Nodes() []string                   { return t.run.options.Nodes() }
func (t faultTarget) Rand() *rand.Rand                  { return t.run.random.faults }
func (t faultTarget) Port(node string) any              { return t.run.cluster.ByID[node].Port }
func (t faultTarget) Kill(node string) json.RawMessage  { return t.run.cluster.Kill(node) }
func (t faultTarget) Pause(node string) json.RawMessage { return t.run.cluster.Pause(node) }
func (t faultTarget) Skew(node string, ahead time.Duration) json.RawMessage {
	return t.run.cluster.Skew(node, ahead)
}
func (t faultTarget) BreakDisk(node, fault string, slowdown int) json.RawMessage {
	return t.run.cluster.BreakDisk(node, fault, slowdown)
}

func (t faultTarget) Restart(done func(map[string]json.RawMessage)) {
	t.run.cluster.Setup.RestartKilled(done)
}
func (t faultTarget) Resume(done func(map[string]json.RawMessage)) {
	done(cluster.ChangeEach(t.Nodes(), t.run.cluster.Resume))
}

func (t faultTarget) SetClocks(done func(map[string]json.RawMessage)) {
	wrong := slices.DeleteFunc(t.Nodes(), func(node string) bool { return t.run.cluster.ByID[node].Ahead == 0 })
	done(cluster.ChangeEach(wrong, func(node string) json.RawMessage { return t.Skew(node, 0) }))
}

func (t faultTarget) RepairDisks(done func(map[string]json.RawMessage)) {
	states, killed := t.run.cluster.RepairDisks(t.Nodes())
	if len(killed) == 0 {
		done(states)
		return
	}
	t.Restart(func(started map[string]json.RawMessage) {
		maps.Copy(states, started)
		done(states)
	})
}

func (t faultTarget) AfterClientTimeout(done func()) {
	t.run.clock.At(t.run.clock.Now()+t.run.cluster.Silence.Timeout, func() {
		if t.run.phase != phaseOver {
			done()
		}
	})
}

// membershipTimeout is how long the nemesis waits for the reply to a membership change.
const membershipTimeout = time.Second

func (t faultTarget) Request(node, request, about string, done func(reply string)) {
	cl := t.run.cluster.Clients.Add()
	body := func(msgID int64) []byte {
		return fmt.Appendf(nil, `{"type":%q,"node":%q,"msg_id":%d}`, request, about, msgID)
	}

	cl.Request(node, body, membershipTimeout, func(r workload.Reply, gotReply bool) {
		if gotReply {
			cl.Close() // After a timeout the client stays open, because a late reply would otherwise be a violation.
		}
		switch {
		case !gotReply:
			done(nemesis.NoReply)
		case r.Type == "error":
			done(workload.ParseError(r).Name())
		default:
			done(r.Type)
		}
	})
}

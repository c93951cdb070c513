package reproduce

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/cli/program"
	"eddy/internal/engine/guest"
	"eddy/internal/engine/programs"
	"eddy/internal/nodekit/replay"
	"eddy/internal/stored/model"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/history"
)

// programStates implements eddy trace --state for a simulation of programs.
func programStates(s sim.Simulation, dir string, q stateQuestion, nodes []string) (all clusterStates, err error) {
	paths := programs.Paths(s.Options.Bin)
	for _, id := range nodes {
		i := slices.Index(s.Options.Nodes(), id) % len(paths)
		if why := s.Programs.(programs.Programs).NoActors(i); why != "" {
			return nil, fmt.Errorf("--state cannot inspect %s: %s", paths[i], why)
		}
	}

	if q.message != "" && s.Options.Trace.Mode != node.TraceFull {
		return nil, fmt.Errorf("--at %s: only a traced program gives its messages IDs: "+
			"specify a time, or simulate it with --trace full", q.message)
	}
	if q.message != "" {
		step, err := inspectStep(s, dir, q)
		return clusterStates{step}, err
	}

	if err := checkProgram(s, dir); err != nil {
		return nil, err
	}
	return inspectPrograms(s, q.at, nodes)
}

// inspectPrograms returns the states of nodes at a time. Inspecting a program terminates it, so each call needs a run
// of its own.
func inspectPrograms(s sim.Simulation, at time.Duration, nodes []string) (all clusterStates, err error) {
	config := s.Config(nil)
	guests := make(map[string]*guest.Guest)
	onStart(&config, func(id string, g *guest.Guest) { guests[id] = g })
	session, err := sim.Begin(s.Options, config)
	if err != nil {
		return nil, err
	}
	defer session.Close()

	var states nodeStates
	states.advance(session, at)
	for _, id := range nodes {
		states.Node = id
		states.Actors = nil
		hasReported := guests[id].Inspect("", func(reported []actor.State) { states.Actors = reported })
		if !hasReported {
			return nil, fmt.Errorf("%s could not report its states at %.3f s, "+
				"perhaps because it was paused while it wrote a map: choose another time", id, states.At.Seconds())
		}
		all = append(all, states)
	}
	return all, nil
}

// checkProgram repeats a run, and returns an error if it differs from the stored one.
func checkProgram(s sim.Simulation, dir string) error {
	out := sim.Run(s.Options, s.Config(nil))
	if out.Err != nil {
		return out.Err
	}

	if err := program.CheckSame(dir, out.History); !errors.Is(err, program.ErrOtherRun) {
		return err
	}
	return errChanged(s, dir)
}

func errChanged(s sim.Simulation, dir string) error {
	return fmt.Errorf("%s no longer gives the run in %s, because the program or Eddy has changed: simulate it again",
		s.Options.Bin, dir)
}

// inspectStep repeats a run up to a message, and returns the states around its handler. Reporting them changes the
// program's heap, and with it the rest of the run, so only the history before the message is compared.
func inspectStep(s sim.Simulation, dir string, q stateQuestion) (step nodeStates, err error) {
	step = nodeStates{Node: q.node, Message: q.message}
	var reports [][]actor.State // the states before and after the handler
	findHandler := func(id string, lines []byte) {
		if id == q.node && len(reports) > 0 && step.Handler == "" {
			step.Handler, step.Type, _ = replay.Handler(lines, q.message)
		}
	}

	config := s.Config(sim.LogsTo(findHandler, zapcore.FatalLevel))
	comparer := &historyComparer{rest: model.Open(dir).History()}
	config.Recorder = comparer
	onStart(&config, func(id string, g *guest.Guest) {
		if id != q.node {
			return
		}
		g.Inspect(q.message, func(states []actor.State) {
			comparer.rest = nil
			reports = append(reports, states)
			if len(reports) == 2 {
				step.At = g.Simulator.Elapsed()
				step.Before = reports[0]
				step.Actors = reports[1]
			}
		})
	})

	session, err := sim.Begin(s.Options, config)
	if err != nil {
		return step, err
	}
	defer session.Close()

	isComplete := func() bool { return step.Handler != "" && len(reports) >= 2 }
	for !comparer.differs && !isComplete() && session.Step() {
	}

	switch {
	case comparer.differs:
		err = errChanged(s, dir)
	case step.Handler == "":
		err = errNotHandled(q)
	}
	return step, err
}

// historyComparer compares the entries of a history with those of a stored one, while they are made.
type historyComparer struct {
	testbench.Discard
	rest    history.History
	differs bool
}

// Op compares the next entry of the history.
func (c *historyComparer) Op(op history.Op) {
	if len(c.rest) == 0 {
		return
	}

	stored := c.rest[0]
	c.rest = c.rest[1:]
	isSame := op.Time == stored.Time && op.Type == stored.Type && op.Process == stored.Process && op.F == stored.F
	if !isSame {
		c.differs = true
	}
}

// onStart makes a run of programs call started with each new incarnation of a node.
func onStart(config *sim.Config, started func(id string, g *guest.Guest)) {
	start := config.Start
	config.Start = func(w *actor.Simulator, id string, out func([]byte)) sim.Process {
		process := start(w, id, out)
		started(id, process.(*guest.Guest))
		return process
	}
}

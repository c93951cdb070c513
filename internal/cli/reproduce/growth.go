package reproduce

// This file implements eddy trace --growth. It counts plain values regardless of their length, and extrapolates from
// the first 100 entries of a list or map. It ignores fields beyond 8 nesting levels or the first 64 KiB of a state's
// JSON, and covers only the last incarnation of a restarted process.

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"time"

	"eddy/actor"
	"eddy/internal/actorkit/inspect"
	"eddy/internal/cli/command"
	"eddy/internal/nodekit/replay"
	"eddy/internal/stored"
	"eddy/testbench/engine/sim"
	"eddy/trace"
	"eddy/workload/history"
	"eddy/workload/report"
)

// growthSamples is the number of points in time at which eddy trace --growth measures the actors' states.
const growthSamples = 6

// stateGrowth is the size of each actor's state over a run, as --json prints it.
type stateGrowth struct {
	Node   string          `json:"node"`
	At     []time.Duration `json:"at_ns"`
	Actors []actorGrowth   `json:"actors"` // sorted by growth, largest first
}

// actorGrowth is the size of one actor's state over a run.
type actorGrowth struct {
	Path  string `json:"actor"`
	Sizes []int  `json:"values"`          // one size for each sample time; 0 if the actor did not exist
	Field string `json:"field,omitempty"` // the field that has grown most
}

// runGrowth implements eddy trace --state NODE --growth.
func (c *Query) runGrowth(to io.Writer, dir string, simulated bool) error {
	sample := c.replayedSamples
	if simulated {
		sample = c.simulatedSamples
	}
	times, states, err := sample(dir)
	if err != nil {
		return err
	}

	result := stateGrowth{Node: c.Nodes, At: times, Actors: c.growthOf(states, len(times))}
	return command.Print(to, c.JSON, &result)
}

// growthOf measures the selected actors in the given number of samples, and sorts them by their growth, largest first.
func (c *Query) growthOf(states [][]actor.State, samples int) []actorGrowth {
	fieldsOf := make(map[string][][]byte) // each actor's fields at each sample time
	for i, actors := range states {
		for _, a := range actors {
			if c.Actor != "" && !trace.MatchesActor(c.Actor, a.Path) {
				continue
			}
			if fieldsOf[a.Path] == nil {
				fieldsOf[a.Path] = make([][]byte, samples)
			}
			fieldsOf[a.Path][i] = a.Fields
		}
	}

	rows := []actorGrowth{} // JSON needs a list, even if it is empty.
	for path, fields := range fieldsOf {
		row := actorGrowth{Path: path}
		for _, each := range fields {
			row.Sizes = append(row.Sizes, inspect.Size(each))
		}
		if first := slices.IndexFunc(fields, func(f []byte) bool { return f != nil }); first >= 0 {
			row.Field = inspect.Growing(fields[first], fields[len(fields)-1])
		}
		rows = append(rows, row)
	}

	growth := func(a actorGrowth) int { return a.Sizes[samples-1] - a.Sizes[0] }
	slices.SortFunc(rows, func(a, b actorGrowth) int {
		return cmp.Or(cmp.Compare(growth(b), growth(a)), cmp.Compare(a.Path, b.Path))
	})
	return rows
}

// sampleTimes returns evenly spaced times within a period of the run in dir. It omits the start of the period, when a
// node has no actors yet. If the run ends with a recovery phase, in which little changes, only the last sample is taken
// after the client load has stopped.
func sampleTimes(dir string, from, to time.Duration) (times []time.Duration) {
	until := to
	parts := time.Duration(growthSamples)

	// The error is ignored because a directory that holds only recordings has no history.
	h, _, _ := history.ReadFileSharing(filepath.Join(dir, stored.HistoryFile))
	if final := slices.IndexFunc(h, func(op history.Op) bool { return op.Final }); final > 0 {
		loadEnd := h[final-1].Time
		if from < loadEnd && loadEnd < to {
			until = loadEnd
			parts--
		}
	}

	for i := range time.Duration(growthSamples - 1) {
		times = append(times, from+(until-from)*(i+1)/parts)
	}
	return append(times, to)
}

// replayedSamples returns the states of the node's last incarnation at several times.
func (c *Query) replayedSamples(dir string) (times []time.Duration, states [][]actor.State, err error) {
	run, err := openRecorded(dir)
	if err != nil {
		return nil, nil, err
	}
	rec, err := run.at(c.Nodes, endOfRun)
	if err != nil {
		return nil, nil, err
	}
	replayer, err := run.runner(c.Bin, false)
	if err != nil {
		return nil, nil, err
	}

	whole, err := replayer.Replay(rec, replay.Request{})
	if err != nil {
		return nil, nil, err
	}
	if whole.Difference != "" {
		return nil, nil, fmt.Errorf("the replay of %s differs from its recording, so its states are unknown: %s. %s",
			c.Nodes, whole.Difference, run.advice())
	}

	var request replay.Request
	times = sampleTimes(dir, whole.Began.Sub(run.started), whole.Reached.Sub(run.started))
	for _, at := range times {
		request.StatesAt = append(request.StatesAt, run.started.Add(at))
	}

	sampled, err := replayer.Replay(rec, request)
	if err == nil && len(sampled.States) != len(times) {
		err = errors.New("the replay did not return the states")
	}
	return times, sampled.States, err
}

// simulatedSamples returns the states of the node at several times of a simulated run.
func (c *Query) simulatedSamples(dir string) (times []time.Duration, states [][]actor.State, err error) {
	// This finds the end of the run, and checks the node's name and that the seed still gives the stored run.
	end, err := simulatedStates(c.Program, dir, c.Bin, stateQuestion{node: c.Nodes, at: endOfRun}, []string{c.Nodes})
	if err != nil {
		return nil, nil, err
	}
	s, err := c.Program.StoredSimulationOf(dir, c.Bin)
	if err != nil {
		return nil, nil, err
	}

	times = sampleTimes(dir, 0, end[0].At)
	if s.Programs != nil {
		for _, at := range times {
			all, err := inspectPrograms(s, at, []string{c.Nodes})
			if err != nil {
				return nil, nil, err
			}
			states = append(states, all[0].Actors)
		}
		return times, states, nil
	}

	session, err := sim.Begin(s.Options, s.Config(nil))
	if err != nil {
		return nil, nil, err
	}
	defer session.Close()

	for _, at := range times {
		session.To(at)
		states = append(states, session.States(slices.Index(s.Options.Nodes(), c.Nodes)))
	}
	return times, states, nil
}

// WriteText prints a row for each actor and a column for each time.
func (g *stateGrowth) WriteText(to io.Writer) error {
	table := [][]string{{"actor"}}
	for _, at := range g.At {
		table[0] = append(table[0], report.Seconds(at))
	}
	table[0] = append(table[0], "fastest-growing field")

	for _, a := range g.Actors {
		row := []string{report.OneLine(a.Path)}
		for _, size := range a.Sizes {
			row = append(row, report.Grouped(size))
		}
		table = append(table, append(row, cmp.Or(report.OneLine(a.Field), "-")))
	}

	text := "Number of values in each actor's state on " + report.OneLine(g.Node) + "\n\n"
	for _, line := range report.Aligned(table) {
		text += "  " + line + "\n"
	}
	_, err := io.WriteString(to, text)
	return err
}

package reproduce

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/cli/cmdline"
	"eddy/cli/internal/command"
	"eddy/cli/internal/rundir"
	"eddy/cli/program"
	"eddy/internal/actorkit/inspect"
	"eddy/internal/actorkit/replay"
	"eddy/internal/faults"
	"eddy/internal/text/suggest"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/testbench/stored"
	"eddy/trace"
	"eddy/workload/report"
)

// A Query holds the flags of eddy trace --state.
type Query struct {
	Program *program.Program
	Nodes   string // the names of the nodes, separated by commas
	At      string // a time or a message ID; empty for the end of the run
	Actor   string // a pattern for the paths of actors; may be empty
	Bin     string // the program to run instead of the stored one; may be empty
	Growth  bool   // print the sizes of the states over the whole run
	JSON    bool
}

// stateQuestion is the parsed form of a [Query]. It selects the states of a node's actors either at a given time, or
// before and after a given message.
type stateQuestion struct {
	node    string
	at      time.Duration
	message string // the ID of the message; empty if the query is for the time at
}

// useItsVersion is the remedy for a simulated run that this program cannot reproduce.
const useItsVersion = "To reproduce the run, use the version of the program that made it, with the same command and without --bin"

// endOfRun is a time that is later than any step of a run.
const endOfRun = 1_000_000 * time.Hour

// nodeStates is the result of a [stateQuestion], in the form that --json prints.
type nodeStates struct {
	Node    string        `json:"node"`
	At      time.Duration `json:"at_ns"`
	Message string        `json:"message,omitempty"`
	Type    string        `json:"type,omitempty"`  // the type of the message
	Handler string        `json:"actor,omitempty"` // the actor that handled the message
	Note    string        `json:"note,omitempty"`
	Before  []actor.State `json:"before,omitempty"` // the states before the message, if the query names one
	Actors  []actor.State `json:"actors"`
	Faults  faults.List   `json:"faults,omitempty"`  // the faults that affect the node at that time
	Warning string        `json:"warning,omitempty"` // why the run may have had other states

	digest    uint64   // identifies the simulated run that gave the states; 0 for a replay
	caveats   []string // warnings about the choice of the recording
	advice    string   // see determinismAdvice
	allFields bool     // the text includes the fields of actors that have a view
	last      bool     // no other node follows in the text
}

// Print prints the states that the query selects from the run in dir.
func (c *Query) Print(to io.Writer, dir string) error {
	q := stateQuestion{node: c.Nodes, at: endOfRun}
	if strings.ContainsAny(c.At, "/:") {
		q.message, q.node = c.At, receiverOf(dir, c.Nodes, c.At)
	} else if c.At != "" {
		var err error
		if q.at, err = command.ParseRunTime(c.At); err != nil {
			return fmt.Errorf("--at %s: expected a time, such as 4.2s, or a message ID, such as n4/17", c.At)
		}
	}
	var all clusterStates
	made, _, err := stored.ReadManifest(dir)
	o, _, _ := cmdline.Parse(c.Program.Workloads, made.Again) // A real run has no such arguments.
	switch {
	case err != nil:
	case len(made.Again) > 0 && o.Bin == "" && c.Bin != "":
		return fmt.Errorf("--bin selects the program that replays a recording, but %s is a simulated run. %s", dir, useItsVersion)
	case c.Growth:
		return c.runGrowth(to, dir, len(made.Again) > 0)
	case c.isDeterministic(dir, &o, len(made.Again) > 0):
		all, err = c.selectedStates(dir, q, len(made.Again) > 0)
	default:
		all, err = confirmedStates(func() (clusterStates, error) { return c.selectedStates(dir, q, len(made.Again) > 0) })
	}
	if err != nil {
		return err
	}
	// The states do not depend on the history, so they are shown even if it is missing.
	run := rundir.Model(dir)
	for i := range all {
		states := &all[i]
		command.Warn(states.caveats)
		states.allFields, states.last = c.Actor != "", i == len(all)-1
		states.Faults = run.Affecting(states.Node, states.At, states.At)
	}
	if len(all) == 1 {
		err = command.Print(to, c.JSON, &all[0])
	} else {
		err = command.Print(to, c.JSON, all)
	}
	if i := slices.IndexFunc(all, func(s nodeStates) bool { return s.Warning != "" }); i >= 0 {
		command.Warn([]string{"These states may differ from those of the run. " + all[i].advice})
	}
	return err
}

// isDeterministic reports whether the nodes of a run are known to have the same states whenever it is reproduced.
func (c *Query) isDeterministic(dir string, o *testbench.Options, simulated bool) bool {
	if simulated { // The simulator controls the clock, the random numbers and the maps of a program of --bin.
		return o.Bin != "" || isBuiltin(c.Program, o.Workload)
	}
	run, err := openRecorded(dir)
	return err == nil && run.isOfThisProgram() && isBuiltin(c.Program, run.workload())
}

// selectedStates simulates or replays the run, and returns the states of the nodes and actors that the flags select.
func (c *Query) selectedStates(dir string, q stateQuestion, simulated bool) (all clusterStates, err error) {
	nodes := strings.Split(q.node, ",")
	if simulated {
		all, err = simulatedStates(c.Program, dir, c.Bin, q, nodes)
	} else {
		all = make(clusterStates, len(nodes))
		for i := 0; i < len(nodes) && err == nil; i++ {
			q.node = nodes[i]
			all[i], err = replayedStates(dir, c.Bin, q)
		}
	}
	for i := 0; i < len(all) && err == nil; i++ {
		err = all[i].keep(c.Actor)
	}
	return all, err
}

// clusterStates holds the states of several nodes at one time.
type clusterStates []nodeStates

func (all clusterStates) WriteText(to io.Writer) (err error) {
	for i := 0; i < len(all) && err == nil; i++ {
		err = all[i].WriteText(to)
	}
	return err
}

// receiverOf looks up a message in the sender's log and returns its destination. If the log does not show that sender
// sent the message, receiverOf returns sender.
func receiverOf(dir, sender, id string) (receiver string) {
	receiver = sender
	_ = eachLineOf(filepath.Join(dir, stored.LogDir, filepath.Base(sender)+".log"), func(line []byte) {
		var record struct{ Level, Event, ID, Dest string }
		if bytes.Contains(line, []byte(id)) && json.Unmarshal(line, &record) == nil && record.ID == id &&
			record.Level == "" && record.Event == string(actor.RecordSend) {
			receiver = record.Dest
		}
	})
	return receiver
}

func errNotHandled(q stateQuestion) error {
	return fmt.Errorf("--at %s: no actor of %s has handled a message with this ID; eddy trace --node %[2]s lists the records of a traced run", q.message, q.node)
}

// ReplayedActors replays a node of the recorded run in dir, and returns the states of its actors at the given time.
// Unless bin is empty, that program replays the recording instead of the recorded one.
func ReplayedActors(dir, bin, node string, at time.Duration) ([]actor.State, error) {
	states, err := replayedStates(dir, bin, stateQuestion{node: node, at: at})
	return states.Actors, err
}

func replayedStates(dir, bin string, q stateQuestion) (states nodeStates, err error) {
	run, err := openRecorded(dir)
	if err != nil {
		return states, err
	}
	candidates, err := run.of(q.node)
	if err != nil {
		return states, err
	}
	request := replay.Request{Message: q.message}
	if q.message == "" {
		rec, _ := run.at(q.node, q.at)
		if !run.whole && len(candidates) > 1 {
			states.caveats = []string{fmt.Sprintf("%s has %d recordings of %s, which may come from different runs. Times count from the "+
				"first recording in the directory, and this state is from %s. To choose another recording, specify its file or its run.",
				dir, len(candidates), report.OneLine(q.node), report.OneLine(filepath.Base(rec.File)))}
		}
		candidates, request.StatesAt = append(candidates[:0], rec), []time.Time{run.started.Add(q.at)}
	}
	replayer, err := run.runner(bin, false)
	if err != nil {
		return states, err
	}
	for _, rec := range candidates {
		r, err := replayer.Replay(rec, request)
		reached := r.Reached.Sub(run.started)
		switch {
		case r.OtherBuild:
			return states, fmt.Errorf("%s: %s. Repeat the run with this build", rec.File, r.Error)
		case err != nil:
			return states, err
		case r.Difference != "":
			return states, fmt.Errorf("the replay of %s differs from its recording at %.3f s, so later states are unknown: %s. %s", q.node, reached.Seconds(), r.Difference, run.advice())
		case r.Step != nil:
			return nodeStates{Node: q.node, At: reached, Message: q.message, Type: r.Step.Message, Handler: r.Step.Path, Before: r.States[0], Actors: r.States[1], advice: run.advice()}, nil
		case q.message == "":
			states.Node, states.At, states.Actors, states.advice = q.node, q.at, r.States[0], run.advice()
			if r.Finished {
				states.At, states.Note = reached, "its recording ends here"
			}
			if r.Ended != "" {
				states.Note += ", because " + r.Ended
			}
			return states, nil
		}
	}
	return states, errNotHandled(q)
}

func simulatedStates(p *program.Program, dir, bin string, q stateQuestion, nodes []string) (all clusterStates, err error) {
	if q.at < 0 {
		return nil, fmt.Errorf("--at %v: a simulated run begins at 0s", q.at)
	}
	s, err := p.StoredSimulationOf(dir, bin)
	if err != nil {
		return nil, err
	}
	for _, node := range nodes {
		if !slices.Contains(s.Options.Nodes(), node) {
			return nil, fmt.Errorf("%s has no node %q%s", dir, node, suggest.Among(node, s.Options.Nodes()))
		}
	}
	if s.Programs != nil {
		return programStates(s, dir, q, nodes)
	}
	states := nodeStates{Node: q.node, Message: q.message, advice: determinismAdvice(s.Options.Workload, "")}
	steps := 0
	if q.message != "" {
		if steps, err = stepsToMessage(s, &states); err != nil {
			return nil, err
		} else if states.Handler == "" {
			out := s.Run() // The stored run may have had the message, if it differs from this one.
			return nil, cmp.Or(out.Err, withRemedy(s, checkReproduced(s, dir, &out.Run)), errNotHandled(q))
		}
	}
	session, err := sim.Begin(s.Options, s.Config(nil))
	if err != nil {
		return nil, err
	}
	defer session.Close()
	if q.message != "" {
		for range steps - 1 {
			session.Step()
		}
		states.Before = session.States(slices.Index(s.Options.Nodes(), q.node))
		session.Step()
		states.At = session.Now()
	} else if states.At = q.at; !session.To(q.at) {
		states.At, states.Note = session.Now(), "the run ends here"
	}
	for _, node := range nodes {
		states.Node, states.Actors = node, session.States(slices.Index(s.Options.Nodes(), node))
		all = append(all, states)
	}
	// The states belong to the stored run only if the seed still reproduces that run.
	for session.Step() {
	}
	run, err := session.Run()
	if err != nil {
		return nil, err
	}
	for i := range all {
		all[i].digest = run.Digest
	}
	return all, withRemedy(s, checkReproduced(s, dir, &run))
}

// stepsToMessage returns the number of steps up to and including the one that handles states.Message. It also sets
// states.Handler and states.Type.
func stepsToMessage(s sim.Simulation, states *nodeStates) (steps int, err error) {
	found := false
	s.Actors.Trace = node.TraceOptions{Mode: node.TraceFull, BodyMax: 1}
	session, err := sim.Begin(s.Options, s.Config(sim.LogsTo(func(id string, lines []byte) {
		if id == states.Node && !found {
			states.Handler, states.Type, found = replay.Handler(lines, states.Message)
		}
	}, zapcore.FatalLevel)))
	if err != nil {
		return 0, err
	}
	defer session.Close()
	for !found && session.Step() {
		steps++
	}
	return steps, nil
}

// keep removes the actors whose paths do not match pattern. If the query names a message, an empty pattern selects the
// actor that handled it.
func (s *nodeStates) keep(pattern string) error {
	var paths []string
	for _, a := range s.Actors {
		paths = append(paths, a.Path)
	}
	other := func(a actor.State) bool {
		if pattern == "" {
			return s.Handler != "" && a.Path != s.Handler
		}
		return !trace.MatchesActor(pattern, a.Path)
	}
	s.Before, s.Actors = slices.DeleteFunc(s.Before, other), append([]actor.State{}, slices.DeleteFunc(s.Actors, other)...)
	if pattern != "" && len(paths) > 0 && len(s.Actors) == 0 {
		return fmt.Errorf("--actor %s matches none of the actors of %s at that moment: %s", pattern, s.Node, strings.Join(paths, ", "))
	}
	return nil
}

// WriteText prints each actor with its view or its fields, or with both after --actor. If the query names a message,
// it prints only the fields that the message changed.
func (s *nodeStates) WriteText(to io.Writer) error {
	var text strings.Builder
	line := func(format string, args ...any) {
		text.WriteString(report.OneLine(fmt.Sprintf(format, args...)) + "\n")
	}
	switch {
	case s.Message != "":
		line("%s at %.3f s: %s handles %s %s", s.Node, s.At.Seconds(), s.Handler, s.Type, s.Message)
	case s.Note != "":
		line("%s at %.3f s (%s)", s.Node, s.At.Seconds(), s.Note)
	default:
		line("%s at %.3f s", s.Node, s.At.Seconds())
	}
	if len(s.Faults) > 0 {
		line("during %s", s.Faults.Brief())
	}
	if s.Warning != "" {
		line("%s", s.Warning)
	}
	if len(s.Actors) == 0 {
		line("It has no actors at that moment.")
	}
	var others []actor.State
	for _, a := range s.Actors {
		if a.View == "" || s.allFields || s.Message != "" {
			others = append(others, a)
			continue
		}
		path := a.Path
		for text := range strings.SplitSeq(strings.TrimSpace(a.View), "\n") {
			line("%-18s %s", path, text)
			path = ""
		}
	}
	if len(others) < len(s.Actors) && s.last {
		line("These are the actors' views. --actor PATTERN adds their fields.")
	}
	for _, a := range others {
		line("")
		line("%s", a.Path)
		after := stateRows(a)
		if s.Message == "" {
			writeRows(line, after)
			continue
		}
		var before []inspect.Row
		if i := slices.IndexFunc(s.Before, func(b actor.State) bool { return b.Path == a.Path }); i >= 0 {
			before = stateRows(s.Before[i])
		}
		changes := inspect.Changes(before, after)
		if writeRows(line, changes); len(changes) == 0 {
			line("  no visible field has changed")
		}
	}
	if !s.last {
		line("")
	}
	_, err := io.WriteString(to, text.String())
	return err
}

func stateRows(a actor.State) (rows []inspect.Row) {
	if a.View != "" {
		rows = append(rows, inspect.Row{Name: "(view)", Value: strings.ReplaceAll(strings.TrimSpace(a.View), "\n", "; ")})
	}
	return append(rows, inspect.Rows(a.Fields)...)
}

// nameWidthMax bounds the column of field names. A longer name pushes its own value to the right.
const nameWidthMax = 24

// writeRows prints fields. Consecutive fields of a nested struct are indented below its path.
func writeRows(line func(string, ...any), rows []inspect.Row) {
	width, group := 0, ""
	for _, r := range rows {
		width = min(max(width, len(r.Name)), nameWidthMax)
	}
	for _, r := range rows {
		if r.Parent == "" {
			line("  %-*s  %s", width+2, r.Name, r.Value)
		} else {
			if r.Parent != group {
				line("  %s", r.Parent)
			}
			line("    %-*s  %s", width, r.Name, r.Value)
		}
		group = r.Parent
	}
}

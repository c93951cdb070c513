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
	"eddy/internal/actorkit/inspect"
	"eddy/internal/base/prose"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/command"
	"eddy/internal/cli/program"
	"eddy/internal/nodekit/replay"
	"eddy/internal/stored"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/faults"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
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
const useItsVersion = "To reproduce the run, use the version of the program that made it, " +
	"with the same command and without --bin"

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
	Warning string        `json:"warning,omitempty"` // why the states may differ from those of the run

	digest    uint64   // identifies the simulated run that gave the states; 0 for a replay
	caveats   []string // warnings about the choice of the recording
	advice    string   // see determinismAdvice
	allFields bool     // the text includes the fields of actors that have a view
	last      bool     // no other node follows in the text
}

// Print prints the states that the query selects from the run in dir.
func (c *Query) Print(to io.Writer, dir string) error {
	q, err := c.question(dir)
	if err != nil {
		return err
	}
	run := model.Open(dir)
	if _, err := run.HasManifest(); err != nil {
		return err
	}
	made := run.Manifest()
	again := c.Program.Services.Translate(made.Again)
	o, _, _ := cmdline.Parse(c.Program.Workloads, again) // A real run has no such arguments.
	simulated := len(made.Again) > 0

	var all clusterStates
	switch {
	case simulated && o.Bin == "" && c.Bin != "":
		return fmt.Errorf("--bin selects the program that replays a recording, but %s is a simulated run. %s",
			dir, useItsVersion)
	case c.Growth:
		return c.runGrowth(to, dir, simulated)
	case c.isDeterministic(dir, &o, simulated):
		all, err = c.selectedStates(dir, q, simulated)
	default:
		all, err = confirmedStates(func() (clusterStates, error) { return c.selectedStates(dir, q, simulated) })
	}
	if err != nil {
		return err
	}
	return c.printStates(to, dir, all)
}

// question parses the value of --at.
func (c *Query) question(dir string) (stateQuestion, error) {
	q := stateQuestion{node: c.Nodes, at: endOfRun}
	switch {
	case strings.ContainsAny(c.At, "/:"):
		q.message = c.At
		q.node = receiverOf(dir, c.Nodes, c.At)
	case c.At != "":
		at, err := command.ParseRunTime(c.At)
		if err != nil {
			return q, fmt.Errorf("--at %s: expected a time, such as 4.2s, or a message ID, such as n4/17", c.At)
		}
		q.at = at
	}
	return q, nil
}

// printStates prints states with the faults that affect their nodes, and with any warnings.
func (c *Query) printStates(to io.Writer, dir string, all clusterStates) error {
	// The states do not depend on the history, so they are shown even if it is missing.
	run := model.Open(dir)
	for i := range all {
		states := &all[i]
		command.Warn(states.caveats)
		states.allFields = c.Actor != ""
		states.last = i == len(all)-1
		states.Faults = run.Affecting(states.Node, states.At, states.At)
	}

	var result command.Result = all
	if len(all) == 1 {
		result = &all[0]
	}
	err := command.Print(to, c.JSON, result)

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

// WriteText prints the states of each node.
func (all clusterStates) WriteText(to io.Writer) error {
	for i := range all {
		if err := all[i].WriteText(to); err != nil {
			return err
		}
	}
	return nil
}

// receiverOf looks up a message in the sender's log and returns its destination. If the log does not show that sender
// sent the message, receiverOf returns sender.
func receiverOf(dir, sender, id string) (receiver string) {
	receiver = sender
	log := filepath.Join(dir, stored.LogDir, filepath.Base(sender)+".log")
	_ = eachLineOf(log, func(line []byte) {
		var record struct{ Level, Event, ID, Dest string }
		if !bytes.Contains(line, []byte(id)) || json.Unmarshal(line, &record) != nil {
			return
		}

		isSend := record.Level == "" && record.Event == string(actor.RecordSend)
		if isSend && record.ID == id {
			receiver = record.Dest
		}
	})
	return receiver
}

func errNotHandled(q stateQuestion) error {
	return fmt.Errorf("--at %s: no actor of %s has handled a message with this ID; "+
		"eddy trace --node %[2]s lists the records of a traced run", q.message, q.node)
}

// ReplayedActors replays a node of the recorded run in dir, and returns the states of its actors at the given time.
// Unless bin is empty, that program replays the recording instead of the recorded one.
func ReplayedActors(dir, bin, node string, at time.Duration) ([]actor.State, error) {
	states, err := replayedStates(dir, bin, stateQuestion{node: node, at: at})
	return states.Actors, err
}

// replayedStates replays the recordings of one node, and returns the states that q selects.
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
			caveat := fmt.Sprintf("%s has %d recordings of %s, which may come from different runs. "+
				"Times count from the first recording in the directory, and this state is from %s. "+
				"To choose another recording, specify its file or its run.",
				dir, len(candidates), report.OneLine(q.node), report.OneLine(filepath.Base(rec.File)))
			states.caveats = []string{caveat}
		}
		candidates = append(candidates[:0], rec)
		request.StatesAt = []time.Time{run.started.Add(q.at)}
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
			return states, fmt.Errorf("the replay of %s differs from its recording at %.3f s, "+
				"so later states are unknown: %s. %s", q.node, reached.Seconds(), r.Difference, run.advice())
		case r.Step != nil:
			return nodeStates{
				Node:    q.node,
				At:      reached,
				Message: q.message,
				Type:    r.Step.Message,
				Handler: r.Step.Path,
				Before:  r.States[0],
				Actors:  r.States[1],
				advice:  run.advice(),
			}, nil
		case q.message == "":
			states.Node = q.node
			states.At = q.at
			states.Actors = r.States[0]
			states.advice = run.advice()
			if r.Finished {
				states.At = reached
				states.Note = "its recording ends here"
			}
			if r.Ended != "" {
				states.Note += ", because " + r.Ended
			}
			return states, nil
		}
	}
	return states, errNotHandled(q)
}

// simulatedStates simulates the run in dir again, and returns the states of nodes that q selects.
func simulatedStates(p *program.Program, dir, bin string, q stateQuestion, nodes []string) (clusterStates, error) {
	if q.at < 0 {
		return nil, fmt.Errorf("--at %v: a simulated run begins at 0s", q.at)
	}

	s, err := p.StoredSimulationOf(dir, bin)
	if err != nil {
		return nil, err
	}
	for _, node := range nodes {
		if !slices.Contains(s.Options.Nodes(), node) {
			return nil, fmt.Errorf("%s has no node %q%s", dir, node, prose.Suggest(node, s.Options.Nodes()))
		}
	}

	if s.Programs != nil {
		return programStates(s, dir, q, nodes)
	}
	return actorStates(s, dir, q, nodes)
}

// actorStates is like [simulatedStates] for nodes whose actors are simulated in this process.
func actorStates(s sim.Simulation, dir string, q stateQuestion, nodes []string) (all clusterStates, err error) {
	states := nodeStates{Node: q.node, Message: q.message, advice: determinismAdvice(s.Options.Workload, "")}
	steps := 0
	if q.message != "" {
		steps, err = stepsToMessage(s, &states)
		if err != nil {
			return nil, err
		}
		if states.Handler == "" {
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
	} else {
		states.advance(session, q.at)
	}
	for _, node := range nodes {
		states.Node = node
		states.Actors = session.States(slices.Index(s.Options.Nodes(), node))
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

// advance runs a session up to the given time, or to its end if that is earlier, and notes the time that it reached.
func (s *nodeStates) advance(session *sim.Session, at time.Duration) {
	s.At = at
	if !session.To(at) {
		s.At = session.Now()
		s.Note = "the run ends here"
	}
}

// stepsToMessage returns the number of steps up to and including the one that handles states.Message. It also sets
// states.Handler and states.Type.
func stepsToMessage(s sim.Simulation, states *nodeStates) (steps int, err error) {
	found := false
	findHandler := func(id string, lines []byte) {
		if id == states.Node && !found {
			states.Handler, states.Type, found = replay.Handler(lines, states.Message)
		}
	}

	s.Actors.Trace = node.TraceOptions{Mode: node.TraceFull, BodyMax: 1}
	session, err := sim.Begin(s.Options, s.Config(sim.LogsTo(findHandler, zapcore.FatalLevel)))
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

	isOther := func(a actor.State) bool {
		if pattern == "" {
			return s.Handler != "" && a.Path != s.Handler
		}
		return !trace.MatchesActor(pattern, a.Path)
	}
	s.Before = slices.DeleteFunc(s.Before, isOther)
	s.Actors = append([]actor.State{}, slices.DeleteFunc(s.Actors, isOther)...) // JSON needs a list, even if empty.

	if pattern != "" && len(paths) > 0 && len(s.Actors) == 0 {
		return fmt.Errorf("--actor %s matches none of the actors of %s at that moment: %s",
			pattern, s.Node, strings.Join(paths, ", "))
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

	s.writeHeading(line)
	for _, a := range s.writeViews(line) {
		s.writeFields(line, a)
	}
	if !s.last {
		line("")
	}

	_, err := io.WriteString(to, text.String())
	return err
}

// linePrinter prints one formatted line.
type linePrinter func(format string, args ...any)

// writeHeading prints the node and the time, followed by the faults and warnings that apply.
func (s *nodeStates) writeHeading(line linePrinter) {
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
}

// writeViews prints the actors that are shown by their views, and returns the others.
func (s *nodeStates) writeViews(line linePrinter) (others []actor.State) {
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
	return others
}

// writeFields prints the fields of an actor. If the query names a message, it prints only those that have changed.
func (s *nodeStates) writeFields(line linePrinter, a actor.State) {
	line("")
	line("%s", a.Path)
	after := stateRows(a)
	if s.Message == "" {
		writeRows(line, after)
		return
	}

	var before []inspect.Row
	if i := slices.IndexFunc(s.Before, func(b actor.State) bool { return b.Path == a.Path }); i >= 0 {
		before = stateRows(s.Before[i])
	}

	changes := inspect.Changes(before, after)
	writeRows(line, changes)
	if len(changes) == 0 {
		line("  no visible field has changed")
	}
}

// stateRows returns a row for an actor's view, if it has one, and for each of its fields.
func stateRows(a actor.State) (rows []inspect.Row) {
	if a.View != "" {
		view := strings.ReplaceAll(strings.TrimSpace(a.View), "\n", "; ")
		rows = append(rows, inspect.Row{Name: "(view)", Value: view})
	}
	return append(rows, inspect.Rows(a.Fields)...)
}

// nameWidthMax bounds the column of field names. A longer name pushes its own value to the right.
const nameWidthMax = 24

// writeRows prints fields. Consecutive fields of a nested struct are indented below its path.
func writeRows(line linePrinter, rows []inspect.Row) {
	width := 0
	for _, r := range rows {
		width = min(max(width, len(r.Name)), nameWidthMax)
	}

	group := ""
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

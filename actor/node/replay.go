package node

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node/internal/tracing"
	"eddy/internal/actorkit/goroutine"
	"eddy/internal/actorkit/recording"
	"eddy/internal/nodekit/replay"
)

// serveReplay decodes a replay request from value, executes it, and writes the result. The value comes from the
// environment variable [replay.Variable].
func serveReplay(value string, service Service) error {
	var request replay.Request
	if err := json.Unmarshal([]byte(value), &request); err != nil {
		return fmt.Errorf("node: %s is malformed: %w", replay.Variable, err)
	}

	result, err := runReplay(request, service)
	if err != nil { // The command that has started this process reads the outcome from the result's file.
		result.Error = err.Error()
		result.OtherBuild = errors.Is(err, actor.ErrOtherBuild)
	}

	text, err := json.Marshal(result)
	if err != nil {
		return err
	}
	return os.WriteFile(request.Result, text, 0o600)
}

// runReplay runs the kind of replay that request selects.
func runReplay(request replay.Request, service Service) (replay.Result, error) {
	switch {
	case request.Message != "":
		return replayAround(request, service)
	case request.Trace != "":
		return replayTraced(request, service)
	}

	r, err := newReplayedNode(request, service, TraceOptions{}, keepIDs)
	if err != nil {
		return replay.Result{}, err
	}

	if !request.Hold.IsZero() {
		more := r.runTo(request.Hold.Add(-1))
		if more {
			r.awaitDebugger()
		}
	}

	for _, at := range request.StatesAt {
		r.runTo(at)
		r.result.States = append(r.result.States, r.states())
	}
	if len(request.StatesAt) == 0 {
		r.run(func(actor.Step) bool { return true })
	}
	return r.result, r.err
}

// replayTraced replays a whole recording, and writes a full trace to the file request.Trace.
func replayTraced(request replay.Request, service Service) (replay.Result, error) {
	file, err := os.OpenFile(request.Trace, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return replay.Result{}, err
	}
	defer file.Close()

	out := bufio.NewWriter(file)
	write := func(lines []byte) { _, _ = out.Write(lines) } // Flush returns the error.
	r, err := newReplayedNode(request, service, TraceOptions{Mode: TraceFull, To: write}, renumberIDs)
	if err != nil {
		return replay.Result{}, err
	}

	r.run(func(actor.Step) bool { return true })
	return r.result, errors.Join(r.err, out.Flush())
}

// replayAround returns the actors' states before and after the step that handles the requested message. It replays the
// recording twice: once to find that step in the trace, and once to stop just before it.
func replayAround(request replay.Request, service Service) (replay.Result, error) {
	var step actor.Step
	found := false
	search := func(lines []byte) {
		if !found {
			step.Path, step.Message, found = replay.Handler(lines, request.Message)
		}
	}

	first, err := newReplayedNode(request, service, TraceOptions{Mode: TraceFull, To: search}, keepIDs)
	if err != nil {
		return replay.Result{}, err
	}
	first.run(func(actor.Step) bool { return !found })
	if !found {
		return first.result, first.err
	}

	r, err := newReplayedNode(request, service, TraceOptions{}, keepIDs)
	if err != nil {
		return replay.Result{}, err
	}
	// The first replay has stopped just after the step that handles the message.
	for _, steps := range []int{first.result.Steps - 1, first.result.Steps} {
		r.run(func(actor.Step) bool { return r.result.Steps < steps })
		r.result.States = append(r.result.States, r.states())
	}
	r.result.Step = &step
	return r.result, r.err
}

// replayedNode is a node that is being replayed.
type replayedNode struct {
	file   string // the path of the recording
	replay *actor.Replay
	sys    *actor.System // nil before the first step
	result replay.Result
	err    error
	hung   bool // a handler has not returned, so the actors' state must not be accessed
}

// The values of the argument renumber of [newReplayedNode].
const (
	renumberIDs = true
	keepIDs     = false
)

// newReplayedNode opens a recording. If renumber is set, the trace ignores the ids that the recorded messages carry.
func newReplayedNode(
	request replay.Request, service Service, trace TraceOptions, renumber bool,
) (*replayedNode, error) {
	file, err := os.Open(request.File)
	if err != nil {
		return nil, err
	}
	defer file.Close()

	r := &replayedNode{file: request.File}
	program := func(on actor.Executor) func([]byte) {
		var note recordingNote
		_ = json.Unmarshal(r.replay.Note(), &note) // Without a note, all options have their defaults.

		tracer := newTracer(trace, note.Actors)
		if tracer != nil {
			tracer.DeriveIDs(renumber)
		}
		r.sys = actor.NewSystem("node", on, actor.WithObserver(nil),
			overridesOption(note.Actors, nil, forServiceSystem), tracer.SystemOption())

		n := newNode(r.sys, zap.NewNop(), tracer, note.LineMax)
		n.output = replayedOutput{tracer.NewOutput(), r.replay.Elapsed}
		n.now = r.replay.Elapsed
		n.recorded = true
		if note.Disk {
			n.disk = recordedDisk{scope: r.sys, name: note.DiskName}
		}

		in := newIngress(n, nil, service, &Reader{}, note.ClientTimeout)
		return in.handleInput
	}

	r.replay, err = actor.NewReplay(file, program, actor.ReplayOptions{OtherBuild: request.OtherBuild})
	if err != nil {
		return nil, err
	}
	r.result.Began = r.replay.Began()
	r.result.Reached = r.result.Began
	return r, nil
}

// replayedOutput replaces standard output in a replay. The replay has already compared each line with the recording.
type replayedOutput struct {
	sends *tracing.Output
	now   func() time.Duration
}

func (o replayedOutput) Send(line Line) actor.Delivery {
	o.sends.RecordSend(line.Dest, line.Data, line.departure, o.now)
	o.sends.Flush()
	return actor.Accepted
}

// states returns the states of the node's actors, or nil if they are not available.
func (r *replayedNode) states() []actor.State {
	if r.sys == nil || r.hung {
		return nil
	}
	return r.sys.States()
}

// runTo replays all steps up to the given time, and reports whether any steps remain.
func (r *replayedNode) runTo(at time.Time) (more bool) {
	return r.run(func(next actor.Step) bool { return !r.result.Began.Add(next.At).After(at) })
}

// hangTimeout is how long a replay waits for a handler, in addition to twice the time that the handler can have taken
// in the recording.
var hangTimeout = 5 * time.Second

// run executes steps while cond returns true, and reports whether any steps remain. A handler that blocked the recorded
// node blocks the replay too, so the steps are guarded.
func (r *replayedNode) run(cond func(next actor.Step) bool) bool {
	if r.hung {
		return false
	}

	slowStep := -1            // the last step that has been looked up in the recording
	var returned bool         // that step ended in the recording
	var longest time.Duration // how long it can have taken there
	isHung := func(p replayProgress, stall goroutine.Stall) bool {
		if stall.Elapsed >= hangTimeout && slowStep != p.result.Steps {
			slowStep = p.result.Steps
			returned, longest = recordedStep(r.file, slowStep, p.next.At)
		}
		return stall.Elapsed >= hangTimeout+2*longest
	}

	var more bool
	guard := goroutine.NewGuard[replayProgress]()
	last, _, hung := guard.Run(func() { more = r.runSteps(guard, cond) }, isHung)
	if hung {
		r.reportHang(last, returned)
		return false
	}
	return more
}

// reportHang ends the replay at a step whose handler does not return. returned is whether it did in the recording.
func (r *replayedNode) reportHang(last replayProgress, returned bool) {
	// The blocked goroutine has read other fields, which must not change.
	r.hung = true
	r.result = last.result
	r.result.Reached = r.result.Began.Add(last.next.At)

	what := fmt.Sprintf("actor %s does not return from %s", last.next.Path, last.next.Message)
	if returned {
		const format = "%s, although it did in the recording (%s=off waits for it without a limit)"
		r.result.Difference = fmt.Sprintf(format, what, goroutine.WatchdogVariable)
	} else {
		r.err = fmt.Errorf("%s, in the recording as in the replay, so later steps cannot be replayed", what)
	}
}

// recordedStep reports whether a step of a recording ended, and if so the longest time that it can have taken before a
// later step began. The step is the first one with the given time that follows the given number of steps.
func recordedStep(path string, skipped int, at time.Duration) (ended bool, longest time.Duration) {
	file, err := os.Open(path)
	if err != nil {
		return true, 0
	}
	defer file.Close()
	reader, err := recording.NewReader(file)
	if err != nil {
		return true, 0
	}

	for found := false; ; skipped-- {
		step, _ := reader.Next()
		switch {
		case step == nil:
			return true, longest
		case found:
			longest = max(longest, step.At-at)
		case skipped <= 0 && step.At == at:
			found = true
			if !step.Complete {
				return false, 0
			}
		}
	}
}

// replayProgress is a step of a replay, together with the result up to that step.
type replayProgress struct {
	next   actor.Step
	result replay.Result
}

// runSteps is like run, but executes the steps in the calling goroutine.
func (r *replayedNode) runSteps(guard *goroutine.Guard[replayProgress], cond func(next actor.Step) bool) (more bool) {
	for {
		next, ok := r.replay.Next()
		if ok && !cond(next) {
			return true
		}

		guard.Begin(replayProgress{next, r.result})
		more = r.replay.Step()
		guard.End()

		r.result.Outputs = r.replay.Outputs()
		r.result.Reached = r.result.Began.Add(r.replay.Elapsed())
		if !more {
			break
		}
		r.result.Steps++
	}

	err := r.replay.Err()
	ended := r.replay.Ended()
	var diverged *actor.DivergedError
	switch {
	case errors.As(err, &diverged):
		r.result.Difference = diverged.Error()
	case err != nil:
		r.err = err
	case ended != nil && !errors.Is(ended, io.ErrUnexpectedEOF): // A kill truncates the recording.
		r.result.Finished = true
		r.result.Ended = ended.Error()
	default:
		r.result.Finished = true
	}
	return false
}

// awaitDebugger waits until a debugger has attached to the process and lets it continue.
func (r *replayedNode) awaitDebugger() {
	next, _ := r.replay.Next()
	action := "reads its next input"
	if next.Path != "" {
		action = "lets actor " + next.Path + " handle " + next.Message
	}
	const format = "The replay is paused before it %s. Run this in another terminal, in the program's directory:\n\n" +
		"  dlv attach %d\n\n" +
		"Set a breakpoint (break main.go:31) and enter continue.\n"
	fmt.Fprintf(os.Stderr, format, action, os.Getpid())

	for !goroutine.Traced() {
		time.Sleep(20 * time.Millisecond)
	}

	// The debugger stops threads one at a time. Wait, so that this thread does not continue before it is stopped.
	for range 25 {
		time.Sleep(20 * time.Millisecond)
	}
}

package actor

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"eddy/internal/actorkit/inspect"
	"eddy/internal/actorkit/recording"
)

// Replay executes a [Recording] again, one step at a time, in the calling goroutine and as fast as it can. It checks
// that each step has the recorded effects: the same sends to the same actors, the same spawns, and the same
// [System.Output]. The work of [Do] and [External] is not repeated.
type Replay struct{ player *player }

// ReplayOptions configure a [Replay]. The zero value is valid.
type ReplayOptions struct {
	// OtherBuild allows replaying a recording that was made by a program built from different source code. The replay
	// then shows where the behaviour first differs.
	OtherBuild bool
}

// ErrOtherBuild is wrapped by the error that [NewReplay] returns if the recording may have been made by a program built
// from different source code.
var ErrOtherBuild = errors.New("the recording may be from different sources")

// NewReplay reads and verifies a recording. The program must be the one that was recorded; it starts in the first step.
func NewReplay(from io.Reader, program Program, o ReplayOptions) (*Replay, error) {
	reader, err := recording.NewReader(from)
	if err != nil {
		return nil, err
	}
	if err := recording.Self(recording.MainFile()).SameSources(reader.Header.Program); err != nil && !o.OtherBuild {
		return nil, fmt.Errorf("%w: %w", ErrOtherBuild, err)
	}
	return &Replay{&player{reader: reader, program: program, inFlight: make(map[uint64]transit)}}, nil
}

// Step replays the next step. It returns false at the end of the recording, or if the replay has diverged from the
// recording; see [Replay.Err].
func (r *Replay) Step() bool { return r.player.step() }

// Next describes the step that Step would take. The Path of a step that handles an input is empty. ok is false if there
// is no step.
func (r *Replay) Next() (step Step, ok bool) {
	p := r.player
	next, _ := p.reader.Peek()
	if next == nil || p.err != nil {
		return step, false
	}
	return p.resolve(next).describe(), true
}

// Err returns nil while the replay agrees with the recording. Otherwise it returns a [*DivergedError], or an error
// about a damaged recording.
func (r *Replay) Err() error { return r.player.err }

// Ended returns why the recording ends, after Step has returned false: nil if it was closed, [io.ErrUnexpectedEOF] if
// it was cut off, as by SIGKILL, and otherwise the reason that was given to [RecordingOptions.Ended].
func (r *Replay) Ended() error {
	switch reader := r.player.reader; {
	case !reader.Closed:
		return io.ErrUnexpectedEOF
	case reader.Reason != "":
		return errors.New(reader.Reason)
	}
	return nil
}

// Outputs returns the number of output lines ([System.Output]) that have matched the recording so far.
func (r *Replay) Outputs() int { return r.player.outputs }

// Began returns the time of day at which the recording began.
func (r *Replay) Began() time.Time { return r.player.startTime() }

// Elapsed returns the recorded time of the current step, since the recording began.
func (r *Replay) Elapsed() time.Duration { return r.player.at }

// Note returns [RecordingOptions.Note].
func (r *Replay) Note() json.RawMessage { return r.player.reader.Header.Note }

// DivergedError describes the first step of a [Replay] whose effects differ from the recorded ones.
type DivergedError struct {
	Step            // the diverging step; Path is empty if it handles an external input
	Contents string // the message or input being handled, truncated; empty if there is none
	Got      string // what the step did, such as "sends a message to gossip/link/n7"
	Want     string // what the same step did in the recording
}

func (e *DivergedError) Error() string {
	prefix := "actor " + e.Path + " handles " + strings.TrimSpace(e.Message+" "+e.Contents) + " and"
	if e.Path == "" {
		prefix = "the program handles " + strings.TrimSpace(e.Message+" "+e.Contents) + " and"
	}
	return fmt.Sprintf("%s %s, but in the recording it %s", prefix, e.Got, e.Want)
}

// player implements [Executor] for a Replay. It bypasses the actors' mailboxes: a sent message is held in
// inFlight until the replay reaches the recorded step that handles it.
type player struct {
	reader   *recording.Reader
	program  Program
	input    func([]byte)       // handles an input; nil before the first step
	actors   []*loop            // indexed by the actors' numbers in the recording
	inFlight map[uint64]transit // keyed by the messages' numbers in the recording

	current    *replayStep   // nil between steps
	at         time.Duration // recorded time of the current step
	wallOffset time.Duration // offset of the recorded wall clock from the monotonic clock
	outputs    int           // number of outputs that matched the recording
	err        error         // why the replay has stopped; nil while it matches the recording
}

// transit is an entry that has been sent but not handled, or the start of an actor that has been spawned.
type transit struct {
	to     *loop
	parcel parcel
}

// replayQueue is the [queue] of a replayed actor. It only counts the entries that are in flight; the embedded interface
// is nil, because a replay applies no rules of delivery.
type replayQueue struct {
	queue
	actor   *loop
	number  uint64 // the actor's ID in the recording
	pending int
}

func (q *replayQueue) len() int { return q.pending }
func (q *replayQueue) close()   { close(q.actor.box.done) }

func replayQueueOf(l *loop) *replayQueue { return l.box.queue.(*replayQueue) }

// replayStep is a step of the recording together with the actor and the parcel that it refers to. The step's lists hold
// the entries that have not been consumed yet.
type replayStep struct {
	*recording.Step
	transit // transit.to is nil for an input, or if the replayed program never sent the message
}

// resolve looks up the actor and the parcel that a recorded step refers to.
func (p *player) resolve(s *recording.Step) *replayStep {
	step := &replayStep{Step: s}
	switch {
	case s.Op == recording.Receive || s.Op == recording.Reject:
		step.transit = p.inFlight[s.Number]
	case s.Op != recording.Input && s.Number < uint64(len(p.actors)):
		step.to, step.parcel.sig = p.actors[s.Number], wakeSignal
		if s.Op == recording.Poke {
			step.parcel.sig = pokeSignal
		}
	}
	return step
}

func (s *replayStep) describe() Step {
	if s.to == nil {
		return Step{At: s.At, Message: "input"}
	}
	return stepInProgress{actor: s.to, parcel: s.parcel, at: s.At}.describe()
}

// step replays the next step. It returns false at the end of the recording, or if the replay has diverged.
func (p *player) step() bool {
	if p.err != nil {
		return false
	}
	next, err := p.reader.Next()
	p.err = err
	if next == nil {
		return false
	}
	s, outer := p.resolve(next), p.current // outer is non-nil if this step is nested in one that is blocked in Call.
	if !s.Complete && s.to != nil && p.reader.Reason == goexitReason(s.to.id.path) {
		for next != nil { // Later steps may depend on this one.
			next, p.err = p.reader.Next()
		}
		return false
	}
	p.current, p.at = s, max(p.at, s.At)
	defer func() { p.current = outer }()
	switch {
	case s.Op == recording.Input && p.input == nil:
		p.input = p.program(p)
	case s.Op == recording.Input:
		p.input(s.Input)
	case s.to == nil:
		p.err = errors.New("the recording names a message that has not been sent; a handler or an input may have sent it after waiting in Call")
	default:
		p.runStep(s)
	}
	if len(s.Effects) > 0 {
		p.diverge("does nothing more", p.describeEffect(s.Effects[0]))
	}
	return p.err == nil
}

// runStep makes the step's actor handle or discard the step's parcel.
func (p *player) runStep(s *replayStep) {
	l, isStart := s.to, s.parcel.sig == startSignal
	if s.Op == recording.Receive || s.Op == recording.Reject {
		delete(p.inFlight, s.Number)
		if !isStart {
			replayQueueOf(l).pending--
		}
	}
	switch {
	case s.Op == recording.Reject && s.Evicted:
		l.discard(s.parcel, ErrFull)
	case s.Op == recording.Reject:
		l.discard(s.parcel, ErrStopped)
	case l.phase == ended || (l.phase == starting) != isStart || s.Op == recording.Wake && l.timers == nil:
		p.diverge("is not in a state to handle it", "handles it")
	default:
		l.step(s.parcel)
		l.hooks.idle()
	}
}

// expect consumes the current step's next recorded effect if it matches op and value. A negative value is a wildcard. A
// mismatch is reported as a divergence, unless the recording ends during this step. got describes what the replayed
// step did, for the error message.
func (p *player) expect(op recording.Op, value int64, got func() string) (e recording.Effect, ok bool) {
	s := p.current
	switch {
	case s == nil || p.err != nil:
	case len(s.Effects) > 0 && s.Effects[0].Op == op && (value < 0 || s.Effects[0].Value == uint64(value)):
		e, s.Effects = s.Effects[0], s.Effects[1:]
		return e, true
	case len(s.Effects) > 0 && op == recording.Output && s.Effects[0].Op == op:
		p.diverge(got(), "writes a different line")
	case len(s.Effects) > 0:
		p.diverge(got(), p.describeEffect(s.Effects[0]))
	case s.Complete:
		p.diverge(got(), "does nothing more")
	}
	return e, false
}

// describeEffect returns a recorded effect as a verb phrase for a [DivergedError].
func (p *player) describeEffect(e recording.Effect) string {
	switch {
	case e.Op == recording.Send && e.Value < uint64(len(p.actors)) && p.actors[e.Value] != nil:
		return describeSend(p.actors[e.Value])
	case e.Op == recording.Send:
		return "sends a message to a new actor"
	case e.Op == recording.Spawn:
		return "spawns an actor that the replay does not"
	case e.Op == recording.Output:
		return "writes a line"
	case e.Op == recording.Data:
		return readsData
	}
	return readsState
}

const (
	readsData  = "reads a random seed or the result of I/O"
	readsState = "checks the state of a mailbox"
)

// describeSend returns a send to l as a verb phrase for a [DivergedError].
func describeSend(l *loop) string {
	if l.id.path == "" {
		return "sends a signal to the root of the system"
	}
	return "sends a message to " + l.id.path
}

// maxQuotedBytes is the approximate number of bytes of a message or a line that an error quotes.
const maxQuotedBytes = 200

// quote formats v as shortened JSON for an error message.
func quote(v any) string {
	return string(inspect.Append(nil, v, inspect.Limits{Depth: 4, Elements: 8, Bytes: maxQuotedBytes}))
}

// diverge stores a [DivergedError] for the current step, unless the replay has already failed.
func (p *player) diverge(got, want string) {
	if p.err != nil {
		return
	}
	s := p.current
	e := &DivergedError{Step: s.describe(), Got: got, Want: want}
	if message := s.parcel.contents(); message != nil {
		e.Contents = quote(message)
	} else if len(s.Input) > 0 {
		e.Contents = quote(s.Input)
	}
	p.err = e
}

func (p *player) prepare(l *loop, _ options) {
	l.box.queue = &replayQueue{actor: l, number: 1 << 60} // No recorded send uses this ID.
	sum := recording.Checksum([]byte(l.id.path))
	if e, ok := p.expect(recording.Spawn, int64(sum), func() string { return "spawns actor " + l.id.path }); ok {
		p.inFlight[e.Number] = transit{l, parcel{sig: startSignal}}
		p.setActorNumber(l, e.Actor)
	}
}

// setActorNumber assigns l the ID that it has in the recording. A replay runs concurrent steps sequentially, so it may
// spawn actors out of ID order.
func (p *player) setActorNumber(l *loop, number uint64) {
	for uint64(len(p.actors)) <= number {
		p.actors = append(p.actors, nil)
	}
	p.actors[number], replayQueueOf(l).number = l, number
}

func (p *player) send(to *loop, parcel parcel, _ sender) Delivery {
	if parcel.sig.isSpontaneous() {
		return Accepted
	}
	e, ok := p.expect(recording.Send, int64(replayQueueOf(to).number), func() string { return describeSend(to) })
	if !ok {
		return Accepted
	}
	delivery := Accepted
	if s := p.current; len(s.Effects) > 0 && s.Effects[0].Op == recording.Delivery {
		delivery, s.Effects = Delivery(s.Effects[0].Value), s.Effects[1:]
	}
	if delivery == Rejected || delivery == Dropped {
		to.rejectFull(parcel)
		return delivery
	}
	p.inFlight[e.Number] = transit{to: to, parcel: parcel}
	replayQueueOf(to).pending++
	return delivery
}

// clock returns the step's next clock reading. Reading the clock is not an effect, so a step may read it more or less
// often than it did in the recording.
func (p *player) clock() time.Duration {
	if s := p.current; s != nil && len(s.Clock) > 0 {
		now := time.Duration(s.Clock[0])
		s.Clock = s.Clock[1:]
		return now
	}
	return p.at
}

func (p *player) now() time.Time {
	if s := p.current; s != nil && len(s.Wall) > 0 {
		p.wallOffset, s.Wall = time.Duration(s.Wall[0])-p.at, s.Wall[1:]
	}
	return p.startTime().Add(p.at + p.wallOffset)
}

func (p *player) value(func() int) int {
	e, _ := p.expect(recording.Value, -1, func() string { return readsState })
	return int(e.Value)
}

func (p *player) external(result any, _ func()) {
	e, ok := p.expect(recording.Data, -1, func() string { return readsData })
	if ok && recording.Decode(e.Data, result) != nil {
		p.diverge("expects a result of another type", readsData)
	}
	if a, hasError := result.(interface{ setErr(error) }); hasError && (!ok || p.err != nil) {
		a.setErr(errors.New("the recording has no result for this call"))
	}
}

func (a *Answer[A]) setErr(err error) { a.Err = err }

func (p *player) output(line []byte) {
	if _, ok := p.expect(recording.Output, int64(recording.Checksum(line)), func() string { return "writes " + quote(line) }); ok {
		p.outputs++
	}
}

func (p *player) seeds(*identity, int) (uint64, uint64) {
	var seeds [2]uint64
	p.external(&seeds, nil)
	return seeds[0], seeds[1]
}

// adopt asks the root to add child, and returns the recorded result. The root handles the request in a separate
// recorded step.
func (p *player) adopt(root *loop, child *core) error {
	requestAdoption(root, child)
	switch p.value(nil) {
	case parentStopped:
		return ErrStopped
	case nameRejected:
		return fmt.Errorf("actor: spawn %q: the name is invalid or already in use", child.id.path)
	}
	return nil
}

// await replays further steps until the outcome of a [Call] arrives. It returns nil if the recorded call expired.
func (p *player) await(c *caller) (outcome *signal) {
	if p.value(nil) == 0 {
		return nil
	}
	for outcome = c.poll(); outcome == nil && p.step(); {
		outcome = c.poll()
	}
	return outcome
}

func (p *player) beginCall(_ context.Context, s *System, _ time.Duration) *caller {
	return newCaller(s)
}

func (p *player) endCall(*caller)                        {}
func (p *player) discard(l *loop, e parcel, cause error) { l.discard(e, cause) }
func (p *player) backlog(*loop) int                      { return p.value(nil) }
func (p *player) elapsed() time.Duration                 { return p.at }
func (p *player) startTime() time.Time                   { return p.reader.Header.Began }
func (p *player) nextIncarnation(string) int             { return 0 }
func (p *player) launch(*loop)                           {}
func (p *player) newWaker() waker                        { return p }
func (p *player) wake(inbox, time.Duration)              {}
func (p *player) cancel() bool                           { return true }
func (p *player) awaitDone(<-chan struct{})              {}
func (p *player) census(target *loop) *census            { return target.censusWithView() }

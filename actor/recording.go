package actor

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"time"

	"eddy/internal/recording"
)

// Program is a program that can be recorded and replayed. It creates its systems and actors on the given executor, and
// returns the function that turns each input from outside into messages. An input is any encoding that the program
// chooses. The function may keep the bytes.
type Program func(on Executor) (input func(data []byte))

// RecordingOptions configure a [Recording]. The zero value is valid.
type RecordingOptions struct {
	// BytesMax is the maximum size of the recording, in bytes; recording stops there. The default is 256 MiB.
	BytesMax int64
	// Ended, if not nil, is called with the reason if the recording ends early. The actors keep running.
	Ended func(reason error)
	// Note is arbitrary metadata to store in the recording; [Replay.Note] returns it. It must be valid JSON or empty.
	Note json.RawMessage
}

// Recording runs a [Program] live, with a goroutine for each actor, and records what [Replay] needs to execute it
// again: the inputs, the order in which each actor handled its messages and timers, the clock readings, the random
// seeds, the results of sends, and the results of [Do] and [External]. It does not store the messages between actors.
//
// Actors never wait for the recording, and it reaches its writer within about 50 ms. It ends early, with a reason that
// a replay shows, if the writer cannot keep up, if a result is not plain data, or if a message comes from a goroutine
// other than an actor or [Recording.Input]. A stop from outside the actors ends it without an error.
type Recording struct {
	recorder *recorder
	input    func([]byte)
}

// StartRecording starts a program and records it. The caller must close the Recording.
func StartRecording(to io.Writer, program Program, o RecordingOptions) *Recording {
	r := &recorder{live: newLive()}
	mainFile := recording.MainFile()
	header := func() recording.Header {
		return recording.Header{Began: r.start, Program: recording.Self(mainFile), Note: o.Note}
	}
	r.log = recording.NewWriter(to, header, cmp.Or(o.BytesMax, recording.DefaultSize), o.Ended)
	r.log.Begin(recording.Input, &recording.Ticket{}, 0, false)
	defer r.log.End()
	return &Recording{r, program(r)}
}

// Input records an input and passes it to the program, in the calling goroutine. Any goroutine other than an actor may
// call it. The caller must not modify data afterwards.
func (r *Recording) Input(data []byte) {
	r.recorder.log.Begin(recording.Input, &recording.Ticket{Data: data}, r.recorder.elapsed(), false)
	defer r.recorder.log.End()
	r.input(data)
}

// Close ends the recording, and waits until it is written. It does not stop the actors. It returns the reason if the
// recording has ended early.
func (r *Recording) Close() error { return r.recorder.log.Close() }

// recorder is the executor and the tape of a Recording.
type recorder struct {
	*live
	log *recording.Writer
}

// stamp identifies a recorded message. It travels with the message, and wraps the message's own signal.
type stamp struct {
	sig    signal  // the signal that is queued; sig.action points back to this stamp
	inner  *signal // the wrapped signal; nil for a plain, untraced message
	ticket recording.Ticket
}

// A stamp implements action only so that a signal can carry it. The receiver unwraps it and applies the inner signal.
func (*stamp) name() string { return "recorded" }
func (*stamp) apply(*loop)  {}

// unstamped returns the signal without its stamp, and the stamp's ticket or nil.
func (s *signal) unstamped() (*signal, *recording.Ticket) {
	if s != nil {
		if st, ok := s.action.(*stamp); ok {
			return st.inner, &st.ticket
		}
	}
	return s, nil
}

// stamp logs a send, and returns the signal to queue.
func (r *recorder) stamp(to *loop, sig *signal, stops bool) *signal {
	s := &stamp{inner: sig, ticket: recording.Ticket{To: &to.box.tapeState.Actor, Stops: stops}}
	s.sig.action = s
	r.log.LogTicket(recording.Send, &s.ticket)
	return &s.sig
}

func (r *recorder) registerActor(l *loop) {
	t := l.box.tapeState
	t.self.To, t.recorder = &t.Actor, r
	r.log.LogTicket(recording.Spawn, &t.self)
}

func (r *recorder) send(to *loop, p parcel, wait bool) Delivery {
	p.sig = r.stamp(to, p.sig, false)
	if wait {
		return r.logDelivery(to.sendWaitLive(p))
	}
	return r.logDelivery(to.sendLive(p))
}

// logDelivery records the result of the most recent send in the log, and returns it.
func (r *recorder) logDelivery(delivery Delivery) Delivery {
	if delivery != Accepted {
		r.log.Log(recording.Delivery, int64(delivery))
	}
	return delivery
}

func (r *recorder) deliver(to *loop, sig *signal) {
	if !sig.isSpontaneous() {
		_, stops := sig.action.(stopRequest)
		sig = r.stamp(to, sig, stops)
	}
	to.enqueue(sig)
}

// isSpontaneous reports whether the signal was sent from outside any actor's step: by a timer, by the watchdog, or as a
// request for statistics.
func (s *signal) isSpontaneous() bool {
	switch s.action.(type) {
	case wakeUp, censusRequest, *ping:
		return true
	}
	return false
}

func (r *recorder) clock() time.Duration {
	now := r.elapsed()
	r.log.Log(recording.Clock, int64(now))
	return now
}

// now returns the time of day without a monotonic reading, which a replay could not reproduce.
func (r *recorder) now() time.Time {
	now := time.Now().Round(0)
	r.log.Log(recording.WallClock, int64(now.Sub(r.start)))
	return now
}

func (r *recorder) intValue(read func() int) int {
	n := read()
	r.log.Log(recording.Value, int64(n))
	return n
}

func (r *recorder) external(result any, f func()) {
	r.log.Outside(f)
	data, err := recording.Encode(result)
	if err != nil {
		r.log.Abort(fmt.Sprintf("a result of actor.Do or actor.External cannot be recorded: %v; return plain data, or declare the work Pure", err))
		return
	}
	r.log.LogTicket(recording.Data, &recording.Ticket{Data: data})
}

func (r *recorder) output(line []byte) { r.log.Log(recording.Output, int64(recording.Checksum(line))) }

func (r *recorder) seeds(*identity, int) (uint64, uint64) {
	var seeds [2]uint64
	r.external(&seeds, func() { seeds = [2]uint64{rand.Uint64(), rand.Uint64()} })
	return seeds[0], seeds[1]
}

// The possible results of spawning a top-level actor, as stored in a recording.
const (
	adopted = iota
	parentStopped
	nameRejected
)

func (r *recorder) adopt(root *loop, child *core) error {
	err := r.live.adopt(root, child)
	r.intValue(func() int { return adoptionResult(err) })
	return err
}

func (r *recorder) await(c *caller, timeout time.Duration) *signal {
	return r.logOutcome(r.live.await(c, timeout))
}

func (r *recorder) awaitContext(ctx context.Context, c *caller) *signal {
	return r.logOutcome(r.live.awaitContext(ctx, c))
}

// logOutcome records whether a [Call] completed or timed out.
func (r *recorder) logOutcome(outcome *signal) *signal {
	r.intValue(func() int { return map[bool]int{true: 1}[outcome != nil] })
	return outcome
}

// startActor takes the first step of an actor.
func (r *recorder) startActor(l *loop) {
	r.log.Begin(recording.Receive, &l.box.tapeState.self, r.elapsed(), false)
	l.runStep(parcel{})
}

// beginStep logs that an actor has dequeued the envelope with this signal, and returns the signal without its stamp.
// The step lasts until the actor begins its next step or calls loop.endStep.
func (r *recorder) beginStep(l *loop, sig *signal) *signal {
	sig, ticket := sig.unstamped()
	switch {
	case ticket != nil:
		r.log.Begin(recording.Receive, ticket, r.elapsed(), false)
	case sig == wakeSignal:
		r.log.Begin(recording.Wake, &l.box.tapeState.self, r.elapsed(), false)
	default:
		r.log.Begin(recording.Poke, &l.box.tapeState.self, r.elapsed(), false)
	}
	return sig
}

// recorder returns the actor's recorder, or nil if it is not being recorded.
func (l *loop) recorder() *recorder {
	if l.box.tapeState == nil {
		return nil
	}
	return l.box.tapeState.recorder
}

// endStep is called before an actor waits for messages, and when it has terminated.
func (l *loop) endStep() {
	if l.trail.flush(); l.recorder() != nil {
		l.recorder().log.End()
	}
}

// discardStamped discards p if it is a recorded parcel, and reports whether it did. It is for parcels that the receiver
// will never dequeue. Side effects, such as a reply from Refuse, are recorded as a separate step, because the current
// step of the calling goroutine may have begun before p was sent.
func (l *loop) discardStamped(p parcel, evicted bool) bool {
	var ticket *recording.Ticket
	if p.sig, ticket = p.sig.unstamped(); ticket == nil {
		return false
	}
	r := l.recorder()
	r.log.Begin(recording.Reject, ticket, r.elapsed(), evicted)
	defer r.log.End()
	l.discard(p, evicted)
	return true
}

// discard discards a parcel that was evicted from a full mailbox, or whose receiver has terminated.
func (l *loop) discard(p parcel, evicted bool) {
	if evicted {
		l.evict(p)
	} else {
		l.rejectDead(p)
	}
}

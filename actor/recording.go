package actor

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"time"

	"eddy/internal/actorkit/recording"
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
	r.log = recording.NewWriter(to, header, r.elapsed, cmp.Or(o.BytesMax, recording.DefaultSize), o.Ended)
	r.log.BeginInput(nil)
	defer r.log.End()
	return &Recording{r, program(r)}
}

// Input records an input and passes it to the program, in the calling goroutine. Any goroutine other than an actor may
// call it. The caller must not modify data afterwards.
func (r *Recording) Input(data []byte) {
	r.recorder.log.BeginInput(data)
	defer r.recorder.log.End()
	r.input(data)
}

// Close ends the recording, and waits until it is written. It does not stop the actors. It returns the reason if the
// recording has ended early.
func (r *Recording) Close() error { return r.recorder.log.Close() }

// recorder is the executor of a Recording.
type recorder struct {
	*live
	log *recording.Writer
}

// recordedActor is the hook that logs the sends to one actor, and its steps. A step lasts until the actor begins its
// next one or becomes idle, so it includes what [loop.settle] does.
type recordedActor struct {
	noHook
	recorder *recorder
	actor    recording.Actor
	self     recording.Ticket // identifies the actor's start, and steps that are not caused by a message
}

func (r *recorder) prepare(l *loop, o options) {
	r.live.prepare(l, o)
	a := &recordedActor{recorder: r, actor: recording.Actor{Path: l.id.path}}
	a.self.To = &a.actor
	r.log.LogSend(recording.Spawn, &a.self, false)
	l.addHook(a)
}

// isSpontaneous reports whether a signal is sent from outside any actor's step: by a timer, by the [relay], or as a
// request for statistics.
func (s *signal) isSpontaneous() bool {
	if s != nil {
		switch s.action.(type) {
		case wakeUp, poke, censusRequest:
			return true
		}
	}
	return false
}

func (a *recordedActor) sending(sig *signal, _ *core) *signal {
	if sig.isSpontaneous() {
		return sig
	}
	n := withNote(sig)
	_, stops := n.sig.action.(stopRequest)
	n.ticket = recording.Ticket{To: &a.actor}
	a.recorder.log.LogSend(recording.Send, &n.ticket, stops)
	return &n.sig
}

func (a *recordedActor) begin(sig *signal) {
	op, ticket := recording.Poke, &a.self
	switch {
	case sig == startSignal:
		op = recording.Receive
	case sig == wakeSignal:
		op = recording.Wake
	case !sig.isSpontaneous():
		op, ticket = recording.Receive, &sig.note.ticket
	}
	a.recorder.log.Begin(op, ticket)
}

func (a *recordedActor) idle() { a.recorder.log.End() }

func (a *recordedActor) event(r Record) {
	if err, ok := r.Err.(*PanicError); ok && r.Kind == RecordPanic && err.Value == goexit {
		a.recorder.log.Abort(goexitReason(r.Path))
	}
}

// goexitReason is the reason for ending a recording in a step that has called runtime.Goexit. A replay must not take
// that step, which would end the caller's goroutine.
func goexitReason(path string) string { return "a handler of " + path + " called runtime.Goexit" }

func (r *recorder) send(to *loop, p parcel, s sender) Delivery {
	delivery := to.admit(p, s)
	if delivery != Accepted && p.sig.isMessage() {
		r.log.Log(recording.Delivery, int64(delivery))
	}
	return delivery
}

// discard records the side effects of discarding p, such as a reply from Refuse, as a separate step, because the
// current step of the calling goroutine may have begun before p was sent.
func (r *recorder) discard(l *loop, p parcel, cause error) {
	if !p.sig.isSpontaneous() {
		r.log.BeginReject(&p.sig.note.ticket, cause == ErrFull)
		defer r.log.End()
	}
	l.discard(p, cause)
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

func (r *recorder) backlog(l *loop) int { return r.value(l.box.queue.len) }

func (r *recorder) value(read func() int) int {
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
	r.log.LogData(data)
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

// adopt always asks the root, so that a change of its children is one of its recorded steps.
func (r *recorder) adopt(root *loop, child *core) error {
	err, result := <-requestAdoption(root, child), adopted
	if errors.Is(err, ErrStopped) {
		result = parentStopped
	} else if err != nil {
		result = nameRejected
	}
	r.log.Resume()
	r.log.Log(recording.Value, int64(result))
	return err
}

// await records whether a [Call] has completed or expired.
func (r *recorder) await(c *caller) *signal {
	outcome := r.live.await(c)
	r.log.Resume()
	decide(r, func() bool { return outcome != nil })
	return outcome
}

package actor

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	"eddy/actor/internal/kernel"
	"eddy/actor/internal/replay"
)

// Program is a program that can be recorded and replayed. It creates its systems and actors on the given executor, and
// returns the function that turns each input from outside into messages. An input is any encoding that the program
// chooses. The function may keep the bytes.
type Program func(on Executor) (input func(data []byte))

// start runs the program on an executor of package replay.
func (p Program) start(on kernel.Executor) func([]byte) { return p(internalExecutor{on}) }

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
type Recording struct{ inner *replay.Recording }

// StartRecording starts a program and records it. The caller must close the Recording.
func StartRecording(to io.Writer, program Program, o RecordingOptions) *Recording {
	return &Recording{replay.StartRecording(to, program.start, replay.RecordingOptions(o))}
}

// Input records an input and passes it to the program, in the calling goroutine. Any goroutine other than an actor may
// call it. The caller must not modify data afterwards.
func (r *Recording) Input(data []byte) { r.inner.Input(data) }

// Close ends the recording, and waits until it is written. It does not stop the actors. It returns the reason if the
// recording has ended early.
func (r *Recording) Close() error { return r.inner.Close() }

// Replay executes a [Recording] again, one step at a time, in the calling goroutine and as fast as it can. It checks
// that each step has the recorded effects: the same sends to the same actors, the same spawns, and the same
// [System.Output]. The work of [Do] and [External] is not repeated.
type Replay struct{ inner *replay.Replay }

// ReplayOptions configure a [Replay]. The zero value is valid.
type ReplayOptions struct {
	// OtherBuild allows replaying a recording that was made by a program built from different source code. The replay
	// then shows where the behaviour first differs.
	OtherBuild bool
}

// ErrOtherBuild is wrapped by the error that [NewReplay] returns if the recording may have been made by a program built
// from different source code.
var ErrOtherBuild = replay.ErrOtherBuild

// NewReplay reads and verifies a recording. The program must be the one that was recorded; it starts in the first step.
func NewReplay(from io.Reader, program Program, o ReplayOptions) (*Replay, error) {
	inner, err := replay.New(from, program.start, o.OtherBuild, func(d replay.Divergence) error {
		return &DivergedError{Step(d.Step), d.Contents, d.Got, d.Want}
	})
	if err != nil {
		return nil, err
	}
	return &Replay{inner}, nil
}

// Next describes the step that Step would take. The Path of a step that handles an input is empty. ok is false if there
// is no step.
func (r *Replay) Next() (step Step, ok bool) {
	next, ok := r.inner.Next()
	return Step(next), ok
}

// Step replays the next step. It returns false at the end of the recording, or if the replay has diverged from the
// recording; see [Replay.Err].
func (r *Replay) Step() bool { return r.inner.Step() }

// Err returns nil while the replay agrees with the recording. Otherwise it returns a [*DivergedError], or an error
// about a damaged recording.
func (r *Replay) Err() error { return r.inner.Err() }

// Ended returns why the recording ends, after Step has returned false: nil if it was closed, [io.ErrUnexpectedEOF] if
// it was cut off, as by SIGKILL, and otherwise the reason that was given to [RecordingOptions.Ended].
func (r *Replay) Ended() error { return r.inner.Ended() }

// Outputs returns the number of output lines ([System.Output]) that have matched the recording so far.
func (r *Replay) Outputs() int { return r.inner.Outputs() }

// Began returns the time of day at which the recording began.
func (r *Replay) Began() time.Time { return r.inner.Began() }

// Elapsed returns the recorded time of the current step, since the recording began.
func (r *Replay) Elapsed() time.Duration { return r.inner.Elapsed() }

// Note returns [RecordingOptions.Note].
func (r *Replay) Note() json.RawMessage { return r.inner.Note() }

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

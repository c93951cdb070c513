package actor_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"eddy/actor"
	"eddy/internal/actorkit/recording"
	"eddy/internal/test/testscale"
)

// hop is a message that actors pass on at random until it has no hops left.
type hop struct {
	left  int
	note  string
	reply actor.Reply[int]
	sys   *actor.System
}

func (h hop) Refuse(cause error) { h.sys.Output([]byte("refused " + cause.Error())) }

// mesh is a program in which everything that can be nondeterministic affects the output: the order of messages, full
// mailboxes, timeouts, the clock, random numbers, work, restarts and stops.
type mesh struct {
	seed    uint64
	sys     *actor.System
	works   atomic.Int64 // how often the work of Do has run
	outputs atomic.Int64
	special string // the reply to the input "special"
}

func (m *mesh) program(on actor.Executor) func([]byte) {
	shape := rand.New(rand.NewPCG(m.seed, 1))
	m.sys = actor.NewSystem("mesh", on, actor.WithObserver(nil))
	refs := make([]actor.Ref[hop], 5)
	ready := make(chan struct{})
	defer close(ready)

	for i := range refs {
		options := []actor.Option{
			actor.Capacity(1 + shape.IntN(4)),
			actor.WhenFull(actor.Overflow(shape.IntN(3))),
			actor.Restarts(1000, time.Second),
		}
		if shape.IntN(3) == 0 {
			options = append(options, actor.OnDemand())
		}
		refs[i] = actor.Spawn(m.sys, "a"+strconv.Itoa(i), func(*actor.Context[hop]) actor.Actor[hop] {
			count := 0
			return actor.Func[hop](func(c *actor.Context[hop], h hop) {
				<-ready
				count++
				m.handle(c, h, refs, count)
			})
		}, options...)
	}

	return func(data []byte) {
		if string(data) == "call" {
			n, err := actor.Call(refs[0], 5*time.Millisecond, m.request)
			m.sys.Output(fmt.Append(nil, n, err))
			return
		}
		refs[len(data)%len(refs)].SendWait(hop{left: 12, note: string(data), sys: m.sys})
	}
}

// request returns a message that only gets a reply.
func (m *mesh) request(r actor.Reply[int]) hop { return hop{reply: r, sys: m.sys} }

func (m *mesh) handle(c *actor.Context[hop], h hop, refs []actor.Ref[hop], count int) {
	if h.note == "special" {
		h.note = m.special
	}
	m.outputs.Add(1)
	m.sys.Output(fmt.Append(nil, c.Path(), count, h.left, h.note, c.Elapsed(), m.sys.Elapsed(), c.Now().UnixNano()))
	h.reply.Send(count)
	if h.left == 0 {
		return
	}

	next := hop{left: h.left - 1, sys: m.sys}
	to := refs[c.Rand().IntN(len(refs))]
	noted := func(a ...any) hop {
		next.note = fmt.Sprint(a...)
		return next
	}

	switch c.Rand().IntN(12) {
	case 0, 1, 2:
		m.sys.Output([]byte(to.Send(next).String() + to.Send(hop{sys: m.sys}).String()))
	case 3, 4:
		m.sys.Output([]byte(to.Send(next).String()))
	case 5, 6:
		timeout := time.Duration(c.Rand().IntN(200)) * time.Microsecond
		actor.Ask(c, to, timeout, m.request, func(a actor.Answer[int]) hop { return noted(a.Value, a.Err) })
	case 7:
		c.After(time.Duration(c.Rand().IntN(300))*time.Microsecond, next)
	case 8:
		actor.Do(c, func(context.Context) (map[string][]int64, error) {
			_, err := os.Stat("no such file")
			return map[string][]int64{"n": {m.works.Add(1), rand.Int64()}}, err
		}, func(a actor.Answer[map[string][]int64]) hop {
			return noted(a.Value, a.Err, errors.Is(a.Err, os.ErrNotExist))
		})
	case 9:
		to.Send(next)
		panic("on purpose")
	default:
		child := actor.Spawn(c, "child"+strconv.Itoa(count), func(*actor.Context[hop]) actor.Actor[hop] {
			return actor.Func[hop](func(c *actor.Context[hop], h hop) {
				to.Send(h)
				c.Stop()
			})
		})
		actor.Watch(c, child, func(e actor.Ended) hop { return hop{note: fmt.Sprint(e), sys: m.sys} })
		results := []any{child.Send(next), child.Send(hop{sys: m.sys}), child.Stop(), child.Send(hop{sys: m.sys})}
		m.sys.Output(fmt.Append(nil, results...))
	}
}

// recordMesh feeds a mesh from three goroutines, and then gives it the last inputs.
func recordMesh(t *testing.T, m *mesh, last ...string) []byte {
	var file bytes.Buffer
	recording := actor.StartRecording(&file, m.program, actor.RecordingOptions{})

	var feeders sync.WaitGroup
	for feeder := range 3 {
		feeders.Go(func() {
			for i := range 20 {
				recording.Input(bytes.Repeat([]byte{'x'}, feeder+i))
			}
		})
	}
	feeders.Wait()

	recording.Input([]byte("call"))
	for _, input := range last {
		settleMesh(m)
		recording.Input([]byte(input))
	}
	settleMesh(m)

	if err := recording.Close(); err != nil {
		t.Fatalf("Close returned %v, want nil", err)
	}
	if err := m.sys.Stop(testTimeout); err != nil { // A timer may still cause a panic.
		expectPanicError(t, err, "on purpose")
	}
	return file.Bytes()
}

// settleMesh waits until each actor has handled what was in its mailbox, and has then been idle for a moment.
func settleMesh(m *mesh) {
	for before := int64(-1); before != m.outputs.Load(); m.sys.Stats() {
		before = m.outputs.Load()
		time.Sleep(2 * time.Millisecond)
	}
}

func replayAll(file []byte, program actor.Program) (*actor.Replay, error) {
	replay, err := actor.NewReplay(bytes.NewReader(file), program, actor.ReplayOptions{})
	if err != nil {
		return nil, err
	}
	for replay.Step() {
	}
	return replay, replay.Err()
}

func TestRandomLiveRunsReplayIdentically(t *testing.T) {
	const (
		handlersMin   = 20
		uncomparedMax = 10 // handlers whose output may be missing from the recording
	)
	for seed := range testscale.Sweep(10, 30, 50, 300) {
		recorded := &mesh{seed: seed}
		replayed := &mesh{seed: seed}
		replay, err := replayAll(recordMesh(t, recorded), replayed.program)
		if err != nil {
			t.Fatalf("seed %d: the replay failed with %v, want no error", seed, err)
		}

		if err := replay.Ended(); err != nil {
			t.Fatalf("seed %d: the recording ended with %v, want an orderly end", seed, err)
		}
		handlers := int(replayed.outputs.Load())
		if handlers < handlersMin {
			t.Fatalf("seed %d: %d handlers ran, want at least %d", seed, handlers, handlersMin)
		}
		if want := handlers - uncomparedMax; replay.Outputs() < want {
			t.Fatalf("seed %d: %d outputs were compared, want at least %d", seed, replay.Outputs(), want)
		}
		if works := replayed.works.Load(); works > 0 {
			t.Fatalf("seed %d: the replay ran the work of Do %d times, want 0", seed, works)
		}
	}
}

func TestReplayReportsFirstDivergingMessage(t *testing.T) {
	file := recordMesh(t, &mesh{seed: 1, special: "before"}, "special")
	_, err := replayAll(file, (&mesh{seed: 1, special: "after"}).program)

	diverged, ok := errors.AsType[*actor.DivergedError](err)
	if !ok {
		t.Fatalf("the replay returned %v, want a DivergedError", err)
	}
	if diverged.Path != "a2" {
		t.Errorf("the replay diverged in %q, want a2", diverged.Path)
	}
	mustContain(t, diverged.Contents, `"note":"special"`)
	mustContain(t, diverged.Got, "after")
}

func TestReplayAcceptsTruncationAndRejectsCorruption(t *testing.T) {
	file := recordMesh(t, &mesh{seed: 2})
	header := bytes.Index(file, []byte(`"modules"`)) + 400
	for size := header; size < len(file); size += len(file)/7 + 1 {
		replay, err := replayAll(file[:size], (&mesh{seed: 2}).program)
		if err != nil {
			t.Fatalf("the replay of the first %d of %d bytes failed with %v, want no error", size, len(file), err)
		}
		if err := replay.Ended(); !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Errorf("the first %d of %d bytes end with %v, want %v", size, len(file), err, io.ErrUnexpectedEOF)
		}
	}

	for at := 0; at < len(file); at += 1 + at/8 {
		damaged := bytes.Clone(file)
		damaged[at] ^= 0x10
		if _, err := actor.NewReplay(bytes.NewReader(damaged), nil, actor.ReplayOptions{}); err == nil {
			t.Errorf("a flipped bit in byte %d of %d is not noticed", at, len(file))
		}
	}
}

// Closing a recording while the actors are busy cuts steps off in the middle, as a kill does.
func TestRecordingClosedMidStepReplays(t *testing.T) {
	outputs := 0
	for seed := range testscale.Sweep(5, 20, 30, 100) {
		var file bytes.Buffer
		m := &mesh{seed: seed}
		recording := actor.StartRecording(&file, m.program, actor.RecordingOptions{})
		for i := range 30 {
			recording.Input(make([]byte, i))
		}

		if err := recording.Close(); err != nil {
			t.Fatalf("seed %d: Close returned %v, want nil", seed, err)
		}
		if err := m.sys.Stop(testTimeout); err != nil { // The actors are still busy, and some of their messages panic.
			expectPanicError(t, err, "on purpose")
		}

		replay, err := replayAll(file.Bytes(), (&mesh{seed: seed}).program)
		if err != nil {
			t.Fatalf("seed %d: the replay failed with %v, want no error", seed, err)
		}
		if err := replay.Ended(); err != nil {
			t.Fatalf("seed %d: the recording ended with %v, want an orderly end", seed, err)
		}
		outputs += replay.Outputs()
	}
	if outputs == 0 {
		t.Error("no replay has compared any output")
	}
}

func TestRecordingReportsWhyItEndedEarly(t *testing.T) {
	makeChannel := func(context.Context) (chan int, error) { return make(chan int), nil }
	for want, c := range map[string]struct {
		bytesMax int64
		input    string
		outside  bool
	}{
		"a chan int is not plain data": {input: "impure"},
		"sent a message to actor":      {input: "plain", outside: true},
		"size limit":                   {input: strings.Repeat("x", 5000), bytesMax: 2000},
		"":                             {input: "pure"},
	} {
		var ref actor.Ref[string]
		var sys *actor.System
		handled := make(chan struct{}, 4)
		program := func(on actor.Executor) func([]byte) {
			sys = actor.NewSystem("s", on)
			ref = actor.Spawn(sys, "a", func(*actor.Context[string]) actor.Actor[string] {
				return actor.Func[string](func(c *actor.Context[string], m string) {
					done := func(actor.Answer[chan int]) string { return "done" }
					switch m {
					case "pure":
						actor.Do(c, makeChannel, done, actor.Pure())
					case "impure":
						actor.Do(c, makeChannel, done)
					default:
						handled <- struct{}{}
					}
				})
			})
			return func(data []byte) { ref.Send(string(data)) }
		}

		var file bytes.Buffer
		recording := actor.StartRecording(&file, program, actor.RecordingOptions{BytesMax: c.bytesMax})
		recording.Input([]byte(c.input))
		<-handled
		if c.outside {
			ref.Send("from the test")
		}
		closed := recording.Close()
		_ = sys.Stop(testTimeout)

		if want == "" && closed != nil {
			t.Errorf("Close returned %v, want nil", closed)
		}
		if !strings.Contains(fmt.Sprint(closed), want) {
			t.Errorf("Close returned %v, want an error with %q", closed, want)
		}
		expectReplayEnd(t, file.Bytes(), program, closed)
	}
}

// expectReplayEnd checks that a recording replays, and that it ends with closed, the result of its Close.
func expectReplayEnd(t *testing.T, file []byte, program actor.Program, closed error) {
	t.Helper()
	replay, err := replayAll(file, program)
	if err != nil {
		t.Fatalf("the replay failed with %v, want it to end with %v", err, closed)
	}
	if got := replay.Ended(); fmt.Sprint(got) != fmt.Sprint(closed) {
		t.Errorf("the replay ends with %v, want %v", got, closed)
	}
}

// stalled is a disk that accepts nothing until it is released.
type stalled struct {
	release chan struct{}
	bytes.Buffer
}

func (s *stalled) Write(p []byte) (int, error) {
	<-s.release
	return s.Buffer.Write(p)
}

func TestStalledRecordingDoesNotBlockActors(t *testing.T) {
	const inputs = 200 // Their events overflow the small limits below, but not the default ones.
	for name, c := range map[string]struct {
		limits recording.Limits
		want   string
	}{
		"disk":    {recording.Limits{Flushes: 2, FlushBytes: 64}, "the disk could not keep up"},
		"encoder": {recording.Limits{Events: 1}, "the recorder could not keep up"},
		"both":    {recording.Limits{Events: 32, Flushes: 2, FlushBytes: 64}, "could not keep up"},
	} {
		t.Run(name, func(t *testing.T) {
			var sys *actor.System
			handled := make(chan struct{}, inputs)
			program := func(on actor.Executor) func([]byte) {
				sys = actor.NewSystem("s", on)
				last := actor.Spawn(sys, "last", func(*actor.Context[int]) actor.Actor[int] {
					return actor.Func[int](func(*actor.Context[int], int) { handled <- struct{}{} })
				})
				first := actor.Spawn(sys, "first", func(*actor.Context[int]) actor.Actor[int] {
					return actor.Func[int](func(_ *actor.Context[int], n int) { last.Send(n) })
				})
				return func(data []byte) { first.Send(len(data)) }
			}

			disk := &stalled{release: make(chan struct{})}
			finished := make(chan *actor.Recording, 1)
			limited := recording.WithLimits(disk, c.limits)
			go func() {
				rec := actor.StartRecording(limited, program, actor.RecordingOptions{})
				for range inputs {
					rec.Input([]byte("input"))
					<-handled
				}
				finished <- rec
			}()

			var rec *actor.Recording
			select {
			case rec = <-finished:
			case <-time.After(testTimeout):
				t.Fatal("the actors are blocked while the disk is stalled")
			}

			// The encoder may still be behind, so the disk stays stalled until the encoder has given up.
			select {
			case <-limited.Stopped():
			case <-time.After(testTimeout):
				t.Fatal("the recording has not ended while the disk is stalled")
			}

			close(disk.release)
			closed := rec.Close()
			if err := sys.Stop(testTimeout); err != nil {
				t.Fatalf("Stop returned %v, want nil", err)
			}

			if closed == nil || !strings.Contains(closed.Error(), c.want) {
				t.Fatalf("Close returned %v, expected %q", closed, c.want)
			}
			expectReplayEnd(t, disk.Bytes(), program, closed)
		})
	}
}

func TestEndedMayCloseTheRecording(t *testing.T) {
	const bytesMax = 1024
	started := make(chan *actor.Recording, 1)
	closed := make(chan error, 1)
	rec := actor.StartRecording(io.Discard, func(actor.Executor) func([]byte) { return func([]byte) {} },
		actor.RecordingOptions{BytesMax: bytesMax, Ended: func(error) { closed <- (<-started).Close() }})
	started <- rec

	rec.Input(make([]byte, 4*bytesMax))
	select {
	case err := <-closed:
		if err == nil || !strings.Contains(err.Error(), "size limit") {
			t.Errorf("Close returned %v, expected the size limit", err)
		}
	case <-time.After(testTimeout):
		t.Error("Close has not returned")
	}
}

// A program supplies the encoding of its inputs, here a number as text. The replay needs neither the goroutine that fed
// them nor the random numbers of the first run.
func ExampleStartRecording() {
	var sys *actor.System
	totals := make(chan int, 2)
	program := func(on actor.Executor) func([]byte) {
		sys = actor.NewSystem("dice", on)
		roller := actor.Spawn(sys, "roller", func(*actor.Context[int]) actor.Actor[int] {
			return actor.Func[int](func(c *actor.Context[int], sides int) { totals <- c.Rand().IntN(sides) })
		})
		return func(data []byte) {
			sides, _ := strconv.Atoi(string(data))
			roller.Send(sides)
		}
	}
	var file bytes.Buffer
	recording := actor.StartRecording(&file, program, actor.RecordingOptions{})
	recording.Input([]byte("1000000"))
	live := <-totals
	fmt.Println(recording.Close(), sys.Stop(time.Second))

	replay, _ := actor.NewReplay(&file, program, actor.ReplayOptions{})
	for replay.Step() {
	}
	fmt.Println(replay.Err(), <-totals == live)
	// Output:
	// <nil> <nil>
	// <nil> true
}

func TestReplayStopsBeforeAStepThatCalledGoexit(t *testing.T) {
	var sys *actor.System
	restarted := make(chan struct{}, 1)
	program := func(on actor.Executor) func([]byte) {
		sys = actor.NewSystem("s", on, actor.WithObserver(nil))
		ref := actor.Spawn(sys, "a", func(c *actor.Context[int]) actor.Actor[int] {
			if c.Restarts() > 0 {
				restarted <- struct{}{}
			}
			return actor.Func[int](func(*actor.Context[int], int) { runtime.Goexit() })
		})
		return func([]byte) { ref.Send(1) }
	}

	var file bytes.Buffer
	recording := actor.StartRecording(&file, program, actor.RecordingOptions{})
	recording.Input(nil)
	<-restarted
	closed := recording.Close()
	_ = sys.Stop(testTimeout)

	mustContain(t, fmt.Sprint(closed), "Goexit")
	expectReplayEnd(t, file.Bytes(), program, closed)
}

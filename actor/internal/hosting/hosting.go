// Package hosting serves live actors whose program the simulator runs as a process. It gives them what simulated actors
// have: a service time, counters, and times that leave out the simulator's pauses. Package hosted describes the
// connection. Of the runtime's packages, this one imports only the kernel.
package hosting

import (
	"fmt"
	"time"

	"eddy/actor/internal/kernel"
	"eddy/internal/actorkit/hosted"
)

// Observe reports the actors of a live system to the simulator. It must follow the options that set overrides. The
// function states returns the states of the actors; queries call it only for the process's first system.
func Observe(s *kernel.System, states func() any) {
	reportStates := func() { hosted.Report(hosted.KindStates, states()) }
	hosted.InspectWith(reportStates)

	s.Reported = reportEvent
	if changed := s.OverrideChanged; changed != nil {
		s.OverrideChanged = func(pattern, key string) {
			changed(pattern, key)
			hosted.Report(hosted.KindEvent, hosted.Event{Kind: hosted.Changed, Path: pattern, Text: key})
		}
	}

	s.ObserveLiveWithOptions("hosting", func(a *kernel.Actor, o kernel.Options) {
		a.AddHook(&Hook{
			actor:        a,
			serviceTime:  o.ServiceTime,
			counters:     hosted.Counters{Path: a.Path()},
			reportStates: reportStates,
		})
	})
}

func reportEvent(e kernel.Event) {
	hosted.Unobserved(func() {
		event := hosted.Event{Kind: string(e.Kind), Path: e.Path, Count: e.Count}
		if e.Panic != nil {
			event.Text = fmt.Sprint(e.Panic.Value)
			event.Place = e.Panic.Place
		} else if e.Err != nil {
			event.Text = e.Err.Error()
		}
		hosted.Report(hosted.KindEvent, event)
	})
}

// Hook delays the steps of one actor by its service time, and measures them. All times are those of [hosted.Times].
type Hook struct {
	kernel.NoHook
	actor        *kernel.Actor
	serviceTime  time.Duration
	counters     hosted.Counters
	buffer       []byte
	reportStates func()

	inStep  bool
	began   time.Duration // when the current step began
	slept   time.Duration // for how long the goroutine had slept by then
	queried bool          // the simulator has asked for the states around the current step
	steps   []step        // the earlier steps for which a queued message may have waited, oldest first
}

// step is a finished step that took time.
type step struct {
	end, took time.Duration
	before    time.Duration // the actor's busy time before the step
}

// Of returns the hook of an actor, or nil.
func Of(a *kernel.Actor) *Hook {
	for _, hook := range a.Hooks() {
		if h, ok := hook.(*Hook); ok {
			return h
		}
	}
	return nil
}

// Begin lets the service time pass before the handler runs, as package sim does.
func (h *Hook) Begin(sig *kernel.Signal) {
	h.inStep = true
	h.began, h.slept = hosted.Times()
	if h.serviceTime > 0 && (sig.IsMessage() || !sig.IsLateReply()) {
		time.Sleep(h.serviceTime)
		if _, slept := hosted.Times(); slept == h.slept { // WebAssembly does not count sleeps.
			h.slept -= h.serviceTime
		}
	}

	hosted.Reseed()
	if sig != kernel.StartSignal {
		h.counters.Deepest = max(h.counters.Deepest, int64(h.actor.Queue().Len()+1))
	}
}

// End reports the counters. The next timer of the same round continues without a call of Begin.
func (h *Hook) End(bool) {
	// Measuring must not change the run, so the simulator neither pauses this function nor lets time pass in it. The
	// function must therefore not block.
	hosted.Unobserved(func() {
		// The step has taken the time since it began, without the simulator's pauses. Its own sleeps always count.
		now, slept := hosted.Times()
		if took, _ := hosted.Split(h.began, now, slept-h.slept); h.inStep && took > 0 {
			if h.actor.Tracer() != nil {
				h.steps = append(h.steps, step{now, took, h.counters.Busy})
			}
			h.counters.Busy += took
		}
		h.began = now
		h.slept = slept

		h.counters.Handled = int64(h.actor.Received())
		h.counters.Rejected = int64(h.actor.Rejections())
		h.buffer = h.counters.Report(h.buffer)
		if h.queried {
			h.queried = false
			h.reportStates()
		}
	})
}

// Idle forgets the steps so far, because no message is waiting for them.
func (h *Hook) Idle() {
	h.inStep = false
	h.steps = h.steps[:0]
}

// Receive is called with the ID of a traced message, before its handler. It must allocate the same with and without a
// query. Otherwise a garbage collection would move, and the run would differ before it reaches the queried message.
func (h *Hook) Receive(id interface{ AppendText([]byte) []byte }) {
	hosted.Unobserved(func() {
		h.buffer = id.AppendText(h.buffer[:0])
		if len(h.buffer) > 0 && hosted.Query() == string(h.buffer) {
			h.queried = true
			h.reportStates()
		}
	})
}

// Times divides the time from the sending of a message to the end of its handler.
type Times struct {
	Waited, PausedWaiting time.Duration
	Took, Paused          time.Duration
}

// Times is called at the end of a handler, unobserved, with the time since its message was sent. For a timer, that is
// 0. A message has waited at least for the actor's work on earlier messages, whatever was paused meanwhile.
func (h *Hook) Times(age time.Duration) (t Times) {
	now, slept := hosted.Times()
	t.Took, t.Paused = hosted.Split(h.began, now, slept-h.slept)
	sent := now - age
	if sent >= h.began {
		return t
	}

	for len(h.steps) > 0 && h.steps[0].end <= sent {
		h.steps = h.steps[1:]
	}
	work := time.Duration(0)
	if len(h.steps) > 0 {
		first := h.steps[0]
		work = h.counters.Busy - first.before - max(first.took-(first.end-sent), 0)
	}
	t.Waited, t.PausedWaiting = hosted.Split(sent, h.began, work)
	return t
}

package monitor

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"time"

	"eddy/actor/internal/kernel"
	"eddy/internal/actorkit/goroutine"
	"eddy/internal/base/modpath"
	"eddy/internal/logformat/overload"
)

// This file reports the handlers of a live system that wait, but return before the watchdog's timeout.

const (
	// goroutinesMax is the number of goroutines up to which their stacks are read for such a report. Reading them stops
	// the world, which a busy system cannot afford for a mere warning.
	goroutinesMax = 4096
	// waitMin is how long a handler must run before its stack is read. The simulator has the same limit for a sleep.
	waitMin = 50 * time.Millisecond
	// probeAttempts is more than one, because a probe may begin just before a long handler returns.
	probeAttempts = 2
	// warningsMax is the number of blocking calls that one system reports.
	warningsMax = 256
)

// callSite identifies a blocking call, which is reported once.
type callSite struct {
	position string
	actor    string // the actor that waits or, for an actor.Call or SendWait, the receiver
}

// sampledCall asks the watchdog which actor is making an actor.Call, or waits in SendWait.
type sampledCall struct {
	site      callSite
	goroutine string // the start of the caller's stack trace
	name      string
	remedy    string
	event     chan *kernel.Event // receives nil if there is nothing to report
}

// checkCall records a [kernel.EventBlockingCall] if the current actor.Call to the actor was made from a handler of a
// live actor. It runs on the caller's goroutine.
func (w *watchdog) checkCall(to *kernel.Actor) {
	frames := goroutine.Here().Frames()
	if !slices.ContainsFunc(frames, kernel.CallsHandlers) && !goroutine.InTask(frames) {
		return
	}
	name, remedy := kernel.DescribeCall(frames)
	w.reportCall(to, frames, name, remedy)
}

// reportSendWait records a [kernel.EventBlockingCall] for the calling handler, which is about to wait in SendWait.
func (w *watchdog) reportSendWait(to *kernel.Actor) {
	w.reportCall(to, goroutine.Here().Frames(), "SendWait", kernel.SendWaitRemedy)
}

// reportCall reports the blocking call that the calling goroutine is making, unless it has been reported before.
func (w *watchdog) reportCall(to *kernel.Actor, frames []goroutine.Frame, name, remedy string) {
	c := sampledCall{
		site:      callSite{goroutine.Origin(frames), to.Path()},
		goroutine: fmt.Sprintf("goroutine %d ", goroutine.Number()),
		name:      name,
		remedy:    remedy,
		event:     make(chan *kernel.Event, 1),
	}

	select {
	case w.calls <- c:
		if event := <-c.event; event != nil {
			w.system.Report(event)
		}
	case <-w.system.Done():
	}
}

// identify returns the event for a call whose goroutine waits for this result, or nil if the call has been reported.
// The event has no path if the caller is unknown, for example because it belongs to another system.
func (w *watchdog) identify(c sampledCall) *kernel.Event {
	if !w.isNew(c.site) {
		return nil
	}

	w.takeCheckIns()
	stacks := readFewActorStacks()
	caller := ""
	for a := range w.watched {
		// The stack of an actor that has resumed a task begins with that of the task's goroutine.
		if strings.HasPrefix(stacks[fmt.Sprintf("%p", a)].Text, c.goroutine) {
			caller = a.Path()
		}
	}
	return blockingEvent(caller, "calls "+c.name+goroutine.At(c.site.position), c.remedy)
}

// waitProbe finds out which of the actors with a backlog stay in one handler for waitMin. The stack cannot show that:
// it has the argument of time.Sleep only if the compiler has kept it there.
type waitProbe struct {
	due      <-chan time.Time // nil if there is no probe
	actors   []*kernel.Actor
	attempts int // including the current one
}

// startProbe begins a probe. The actors must just have been asked to check in again.
func (w *watchdog) startProbe(actors []*kernel.Actor, attempts int) {
	w.probe = waitProbe{}
	if len(actors) == 0 || attempts == 0 {
		return
	}

	for _, a := range actors {
		if state, isWatched := w.watched[a]; isWatched {
			state.probed = true
			w.watched[a] = state
		}
	}
	w.probe = waitProbe{time.After(waitMin), actors, attempts}
}

// finishProbe reports the waits of the actors that have not checked in, and probes the others again.
func (w *watchdog) finishProbe() {
	w.takeCheckIns()
	var slow, others []*kernel.Actor
	for _, a := range w.probe.actors {
		if w.watched[a].probed {
			slow = append(slow, a)
		} else {
			others = append(others, a)
		}
	}
	if len(slow) > 0 {
		w.reportWaits(slow)
	}

	attempts := w.probe.attempts - 1
	if len(others) > 0 && attempts > 0 {
		w.list.NextRound()
	}
	w.startProbe(others, attempts)
}

// reportWaits reports those of the actors whose handlers are asleep, or wait for a channel.
func (w *watchdog) reportWaits(actors []*kernel.Actor) {
	slices.SortFunc(actors, comparePaths)
	stacks := readFewActorStacks()
	sleeps := sleepPositions()
	for _, a := range actors {
		action, position, remedy := describeWait(stacks[fmt.Sprintf("%p", a)].Stack, sleeps)
		if action != "" && w.isNew(callSite{position, a.Path()}) {
			w.system.Report(blockingEvent(a.Path(), action+goroutine.At(position), remedy))
		}
	}
}

// describeWait describes a wait that the program's own code has begun. It returns empty strings for any other stack.
func describeWait(stack goroutine.Stack, sleeps map[string]bool) (action, position, remedy string) {
	frames := slices.DeleteFunc(stack.Frames(), func(f goroutine.Frame) bool {
		return f.Function == "time.Sleep" || strings.HasPrefix(f.Function, "runtime.")
	})
	if len(frames) == 0 || !isInProgram(frames[0]) {
		return "", "", ""
	}

	position = frames[0].Position
	state := strings.TrimSuffix(stack.State, " (durable)") // Package synctest adds that.
	isAsleep := state == "sleep" && sleeps[position]
	switch {
	case isAsleep && goroutine.InTask(frames):
		return "calls time.Sleep", position, "Use Task.Sleep, which lets other tasks run while it waits"
	case isAsleep:
		return "calls time.Sleep", position, "Use Context.After, which sends a message when the time is up"
	case state == "chan receive", state == "chan send", state == "select":
		return "waits for a channel", position, "Use actor.Do, whose result arrives as a message"
	}
	return "", "", ""
}

// sleepPositions returns the positions of the calls of time.Sleep that have not returned. The simulator for Go programs
// pauses a goroutine by a sleep within Go's runtime. Unlike a profile, a stack trace omits the frames that show this.
func sleepPositions() map[string]bool {
	const newGoroutinesMax = 64 // those that may start meanwhile
	records := make([]runtime.StackRecord, min(runtime.NumGoroutine(), goroutinesMax)+newGoroutinesMax)
	n, fits := runtime.GoroutineProfile(records)
	if !fits {
		return nil
	}

	positions := make(map[string]bool)
	for _, record := range records[:n] {
		const innermost = 4 // enough for the scheduler's frame, time.Sleep and its caller
		var callers goroutine.Callers
		copy(callers[:innermost], record.Stack())

		frames := callers.Frames()
		i := slices.IndexFunc(frames, func(f goroutine.Frame) bool { return f.Function == "time.Sleep" })
		if i >= 0 && i+1 < len(frames) {
			positions[frames[i+1].Position] = true
		}
	}
	return positions
}

// isInProgram reports whether a frame is in the program's own code. As WebAssembly, a simulated program is paused by a
// sleep in package eddypoints.
func isInProgram(f goroutine.Frame) bool {
	path := modpath.PackageOf(f.Function)
	if strings.Contains(path, "eddypoints") {
		return false
	}

	rest, isInternal := strings.CutPrefix(path, modpath.Module+"/internal/")
	if isInternal && !strings.HasPrefix(rest, "services/") {
		return false
	}
	return goroutine.Origin([]goroutine.Frame{f}) != ""
}

// readFewActorStacks is like [readActorStacks], but returns nil if there are more than goroutinesMax goroutines.
func readFewActorStacks() actorStacks {
	if runtime.NumGoroutine() > goroutinesMax {
		return nil
	}
	return readActorStacks()
}

// isNew reports whether a blocking call is still to be reported, and notes that it has been.
func (w *watchdog) isNew(site callSite) bool {
	if w.warned[site] || len(w.warned) == warningsMax {
		return false
	}
	w.warned[site] = true
	return true
}

func blockingEvent(path, action, remedy string) *kernel.Event {
	text := overload.Blocks(path) + "a handler " + action + ", and handles no messages while it waits. " + remedy
	return &kernel.Event{Kind: kernel.EventBlockingCall, Path: path, Err: errors.New(text)}
}

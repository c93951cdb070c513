package sim

import (
	"fmt"
	"strings"

	"eddy/actor/internal/kernel"
)

// story is the readable list of the steps of an [exploredRun]. A nil story records nothing.
type story struct {
	lines  []storyLine
	latest choice // the step of the last line
}

type storyLine struct {
	text     string
	deviates bool
	dull     bool // the line is left out unless it deviates or sends something
	sends    []string
}

// add describes a step that is about to be taken. The sends of a handler stay on its line unless they were interrupted.
func (s *story) add(o *ordering, c choice, deviates bool) {
	if s == nil || len(s.lines) > maxRecordedLines {
		return
	}

	line := storyLine{text: c.describe(showContents), deviates: deviates}
	continues := c.kind == testOperates || (c.kind == actorSteps && c.actor.stepping)
	wasTest := s.latest.kind == testContinues || s.latest.kind == testOperates || len(s.lines) == 0
	isUninterrupted := s.latest == c || (c.kind == testOperates && wasTest)
	switch {
	case continues && !deviates && isUninterrupted:
		return
	case c.kind == eventRuns && o.events[0].isCheck:
		line.dull = true
	case c.kind == timePasses:
		at, _ := o.nextTime()
		line.text = fmt.Sprintf("time passes until %v", at)
	case c.actor != nil:
		a := c.actor.actor
		isRoutine := !continues && (a.Parent() == nil || a.Phase() == kernel.Starting || c.actor.isCheckNext())
		line.dull = c.kind == timerExpires || line.text == noTimerDue || isRoutine
		line.text = nameOf(a) + " " + line.text
	}

	s.lines = append(s.lines, line)
	s.latest = c
}

// sent adds a send that takes effect to the current line.
func (s *story) sent(e effect) {
	if s == nil || len(s.lines) > maxRecordedLines {
		return
	}
	if len(s.lines) == 0 {
		s.lines = []storyLine{{text: "the test begins"}}
		s.latest = choice{kind: testContinues}
	}

	to := "the test"
	if e.to != nil {
		to = nameOf(e.to.actor)
	}

	line := &s.lines[len(s.lines)-1]
	if sig := e.envelope.Signal; sig.IsMessage() {
		line.sends = append(line.sends, "sends "+e.to.actor.MessageName(e.envelope.Message)+" to "+to)
	} else if sig.IsReply() {
		line.sends = append(line.sends, "replies to "+to)
	}
}

const (
	maxRecordedLines = 20_000
	maxStoryLines    = 200 // the number of lines that are printed, apart from those that deviate
)

func (s *story) String() string {
	var text strings.Builder
	number := 0
	skipped := false
	for i, line := range s.lines {
		if line.dull && !line.deviates && len(line.sends) == 0 {
			continue
		}
		number++

		if !line.deviates && number > maxStoryLines/2 && i < len(s.lines)-maxStoryLines/2 {
			if !skipped {
				text.WriteString("       …\n")
			}
			skipped = true
			continue
		}
		skipped = false

		mark := ' '
		if line.deviates {
			mark = '*'
		}
		parts := append([]string{line.text}, line.sends...)
		fmt.Fprintf(&text, "%c %3d. %s\n", mark, number, strings.Join(parts, "; "))
	}

	if len(s.lines) > maxRecordedLines {
		text.WriteString("       …\n")
	}
	return text.String()
}

// nameOf returns the path of an actor, preceded by its system if the simulator has several.
func nameOf(a *kernel.Actor) string {
	switch {
	case a.Parent() == nil:
		return "the system " + a.System().Name()
	case len(queueOf(a).simulator.systems) > 1:
		return a.System().Name() + " " + a.Path()
	}
	return a.Path()
}

// The arguments of [choice.describe].
const (
	omitContents = false
	showContents = true
)

// describe returns what a step does. For an actor's step, that is a predicate without its subject.
func (c choice) describe(withContents bool) string {
	switch c.kind {
	case actorSteps:
		return c.actor.describeNext(withContents)
	case timerExpires:
		return "is told that a timer is due"
	case eventRuns:
		return "a Call times out, or an event of Simulator.At runs"
	case timePasses:
		return "time passes"
	}
	return "the test continues"
}

// describeNext returns what the actor does in its next step.
func (q *queue) describeNext(withContents bool) string {
	a := q.actor
	var e kernel.Envelope
	switch {
	case q.stepping:
		return "continues its handler"
	case a.Phase() == kernel.Starting:
		return "starts"
	case a.Phase() == kernel.Restarting:
		return "continues its restart"
	case q.Kept.Len() > 0:
		e = q.Kept.All()[0]
	case q.Entries.Len() > 0:
		e = q.Entries.All()[0]
	default:
		return "finds its mailbox empty"
	}

	contents := func(e kernel.Envelope) string {
		if !withContents {
			return ""
		}
		return strings.TrimSuffix(" "+e.Brief(), " ")
	}
	switch {
	case a.IsWorker() && (e.Signal.IsMessage() || e.Signal == kernel.WakeSignal):
		return "does its work"
	case e.Signal.IsMessage():
		return "handles " + a.MessageName(e.Message) + contents(e)
	case e.Signal == kernel.WakeSignal:
		switch timer, isDue := q.dueTimer(); {
		case !isDue:
			return noTimerDue
		case timer.Message != nil:
			return "handles the timer " + a.MessageName(timer.Message) + contents(timer)
		}
		return "handles the timeout of a request"
	case e.Signal.IsLateReply():
		return "discards a late reply"
	case e.Signal.IsReply():
		return "handles the reply" + contents(e)
	}
	return e.Signal.Effect()
}

const noTimerDue = "finds no timer due"

// dueTimer returns the message of the actor's first timer that is due. The message is nil for the timeout of a request.
func (q *queue) dueTimer() (timer kernel.Envelope, isDue bool) {
	for at, message := range q.actor.Deadlines {
		if at <= q.simulator.time {
			return kernel.Envelope{Message: message}, true
		}
	}
	return timer, false
}

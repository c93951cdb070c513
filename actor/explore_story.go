package actor

import (
	"fmt"
	"strings"

	"eddy/internal/actorkit/inspect"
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
	line := storyLine{text: c.describe(true), deviates: deviates}
	continues := c.kind == testOperates || c.kind == actorSteps && c.actor.stepping
	wasTest := s.latest.kind == testContinues || s.latest.kind == testOperates || len(s.lines) == 0
	switch {
	case continues && !deviates && (s.latest == c || c.kind == testOperates && wasTest):
		return
	case c.kind == timePasses:
		at, _ := o.sim.events.next()
		line.text = fmt.Sprintf("time passes until %v", at)
	case c.actor != nil:
		l := c.actor.actor
		line.dull = c.kind == timerExpires || line.text == noTimerDue || !continues && (l.parent == nil || l.phase == starting)
		line.text = nameOf(l) + " " + line.text
	}
	s.lines, s.latest = append(s.lines, line), c
}

// sent adds a send that takes effect to the current line.
func (s *story) sent(e effect) {
	if s == nil || len(s.lines) > maxRecordedLines {
		return
	}
	if len(s.lines) == 0 {
		s.lines, s.latest = []storyLine{{text: "the test begins"}}, choice{kind: testContinues}
	}
	to, line := "the test", &s.lines[len(s.lines)-1]
	if e.to != nil {
		to = nameOf(e.to.actor)
	}
	if sig := e.parcel.sig; sig.isMessage() {
		line.sends = append(line.sends, "sends "+e.to.actor.messageName(e.parcel.message)+" to "+to)
	} else if sig.request != nil && sig == &sig.request.reply {
		line.sends = append(line.sends, "replies to "+to)
	}
}

const (
	maxRecordedLines = 20_000
	maxStoryLines    = 200 // the number of lines that are printed, apart from those that deviate
)

func (s *story) String() string {
	var text strings.Builder
	number, skipped := 0, false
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
		mark := ' '
		skipped = false
		if line.deviates {
			mark = '*'
		}
		fmt.Fprintf(&text, "%c %3d. %s\n", mark, number, strings.Join(append([]string{line.text}, line.sends...), "; "))
	}
	if len(s.lines) > maxRecordedLines {
		text.WriteString("       …\n")
	}
	return text.String()
}

// nameOf returns the path of an actor, preceded by its system if the simulator has several.
func nameOf(l *loop) string {
	switch {
	case l.parent == nil:
		return "the system " + l.id.sys.name
	case len(l.simQueue().simulator.systems) > 1:
		return l.id.sys.name + " " + l.id.path
	}
	return l.id.path
}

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
func (q *simQueue) describeNext(withContents bool) string {
	l := q.actor
	var p parcel
	switch {
	case q.stepping:
		return "continues its handler"
	case l.phase == starting:
		return "starts"
	case l.phase == restarting:
		return "continues its restart"
	case q.kept.len() > 0:
		p = q.kept.all()[0]
	case q.entries.len() > 0:
		p = q.entries.all()[0]
	default:
		return "finds its mailbox empty"
	}
	contents := func(p parcel) string {
		if !withContents {
			return ""
		}
		return strings.TrimSuffix(" "+p.brief(), " ")
	}
	if l.isWorker() && (p.sig.isMessage() || p.sig == wakeSignal) {
		return "does its work"
	} else if p.sig.isMessage() {
		return "handles " + l.messageName(p.message) + contents(p)
	}
	switch action := p.sig.action.(type) {
	case wakeUp:
		switch timer, isDue := q.dueTimer(); {
		case !isDue:
			return noTimerDue
		case timer.message != nil:
			return "handles the timer " + l.messageName(timer.message) + contents(timer)
		}
		return "handles the timeout of a request"
	case pendingRequest:
		if !action.isPending() {
			return "discards a late reply"
		}
		return "handles the reply" + contents(p)
	case *requestFailure:
		return "handles the failure of a request: " + action.err.Error()
	case *job:
		return "handles the result of Do"
	case *watchNotice:
		return "handles the end of " + action.ended.Path
	case stopRequest:
		return "begins to stop"
	case childExit:
		return "notices that " + action.child.id.path + " has terminated"
	}
	return "handles the runtime's signal " + p.sig.action.name()
}

const noTimerDue = "finds no timer due"

// dueTimer returns the message of the actor's first timer that is due. The message is nil for the timeout of a request.
func (q *simQueue) dueTimer() (timer parcel, isDue bool) {
	all := q.actor.timers.all()
	if len(all) == 0 || all[0].at > q.simulator.time {
		return timer, false
	}
	if t, isTimer := all[0].owner.(interface{ message() any }); isTimer {
		timer.message = t.message()
	}
	return timer, true
}

// brief returns the message or the reply in a parcel as truncated JSON. It is empty if there is nothing to show.
func (p parcel) brief() string {
	contents := p.contents()
	if contents == nil {
		return ""
	}
	return strings.TrimPrefix(string(inspect.Append(nil, contents, inspect.Limits{Depth: 4, Elements: 8, Bytes: 160})), "{}")
}

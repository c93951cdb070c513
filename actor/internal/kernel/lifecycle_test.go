package kernel

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"
)

// stage runs a core without its loop. It acts as the clock, and keeps a transcript of the core's outputs and phases.
type stage struct {
	Executor   // nil; a core calls only the methods that stage overrides
	Owner      // nil, likewise
	it         *core
	time       time.Duration
	transcript strings.Builder
}

func (s *stage) Elapsed() time.Duration         { return s.time }
func (s *stage) Clock() time.Duration           { return s.time }
func (s *stage) Value(read func() int) int      { return read() }
func (s *stage) NewWaker() Waker                { return s }
func (s *stage) Wake(_ Inbox, at time.Duration) { s.note("wake at", at) }
func (s *stage) Cancel() bool                   { return true }
func (s *stage) observe(r Event)                { s.note("record", r.Kind, r.Path) }
func (s *stage) note(what ...any)               { fmt.Fprint(&s.transcript, "    ", fmt.Sprintln(what...)) }

func (s *stage) BudgetError(_ string, _ int, _ time.Duration, cause error) error { return cause }

// other stands in for the parent or a child.
type other struct {
	stage *stage
	id    identity
}

func (o *other) Deliver(sig *Signal) {
	if stop, ok := sig.action.(stopRequest); ok {
		o.stage.note("to", o.id.path+": stop by", stop.order.deadline)
		return
	}
	o.stage.note("to", o.id.path+":", sig.action.Name())
}

func (s *stage) actor(name string) *core {
	id := identity{sys: &System{exec: s, observer: s.observe, owner: s}, path: name}
	limits := &Limits{MaxRestarts: DefaultRestarts, RestartWindow: DefaultRestartWindow, StopTimeout: DefaultStopWithin}
	return &core{id: id, inbox: &other{s, id}, limits: limits, phase: Running}
}

// newStage returns a stage with a running actor, and that actor's children a and b.
func newStage() (s *stage, a, b *core) {
	s = &stage{}
	s.it = s.actor("it")
	s.it.parent = s.actor("parent")

	a = s.actor("a")
	b = s.actor("b")
	for _, child := range []*core{a, b} {
		child.parent = s.actor("") // so that the child's path is only its name
		_ = s.it.adopt(child)
		child.publishKind(nil)
	}
	return s, a, b
}

// at runs an event at the given time, and notes the event and the resulting phase.
func (s *stage) at(now time.Duration, event string, happen func()) {
	s.time = now
	fmt.Fprintf(&s.transcript, "%v %s\n", now, event)
	happen()
	s.note([...]string{
		Starting: "starting", Running: "running", Draining: "draining", Restarting: "restarting", Ending: "ending",
		Renewing: "renewing", Finishing: "finishing", Terminated: "ended",
	}[s.it.phase])
}

func (s *stage) wakes() {
	s.it.timers.armed = false
	s.it.checkStop()
	s.it.armTimer()
}

func (s *stage) expect(t *testing.T, want string) {
	t.Helper()
	want = strings.TrimPrefix(want, "\n")
	if got := s.transcript.String(); got != want {
		t.Errorf("the transcript is\n%s\nwant\n%s", got, want)
	}
}

func TestStopDrainsQueueThenAbandonsHungChildren(t *testing.T) {
	const queuedAtStop = true
	s, a, b := newStage()
	order := newStopOrder(0, time.Second)

	s.at(0, "stop within 1s, a message waits", func() { s.it.stop(order, 1) })
	s.at(time.Millisecond, "the message is handled", func() { s.it.countDrained(queuedAtStop, 0) })
	s.at(2*time.Millisecond, "b only waits for its own children", func() { b.spared = true })
	s.at(900*time.Millisecond, "wake", s.wakes)
	s.at(900*time.Millisecond, "a ends after all", func() { s.it.childEnded(a) })
	s.at(time.Second, "wake", s.wakes)

	s.expect(t, `
0s stop within 1s, a message waits
    wake at 900ms
    draining
1ms the message is handled
    to a: stop by 900ms
    to b: stop by 900ms
    to parent: child-waits
    ending
2ms b only waits for its own children
    ending
900ms wake
    record hung a
    wake at 1s
    ending
900ms a ends after all
    ending
1s wake
    record hung b
    finishing
`)
}

func TestRestartWaitsForChildrenAndRespectsBudget(t *testing.T) {
	s, a, b := newStage()
	s.it.limits.MaxRestarts = 1
	s.at(0, "fail", func() { s.it.fail(errors.New("first")) })
	s.at(0, "a ends", func() { s.it.childEnded(a) })
	s.at(0, "b ends", func() { s.it.childEnded(b) })
	s.it.phase = Running
	s.at(time.Second, "fail", func() { s.it.fail(errors.New("second")) })

	s.expect(t, `
0s fail
    record restart it
    to a: stop by 4.5s
    to b: stop by 4.5s
    wake at 4.5s
    restarting
0s a ends
    restarting
0s b ends
    renewing
1s fail
    record escalate it
    finishing
`)
}

func TestStopDuringRestartTerminatesActor(t *testing.T) {
	s, a, b := newStage()
	order := newStopOrder(0, time.Second)
	s.at(0, "fail", func() { s.it.fail(errors.New("first")) })
	s.at(0, "stop within 1s", func() { s.it.stop(order, 0) })
	s.at(0, "a ends", func() { s.it.childEnded(a) })
	s.at(0, "b ends", func() { s.it.childEnded(b) })

	s.expect(t, `
0s fail
    record restart it
    to a: stop by 4.5s
    to b: stop by 4.5s
    wake at 4.5s
    restarting
0s stop within 1s
    to a: stop by 900ms
    to b: stop by 900ms
    to parent: child-waits
    wake at 900ms
    ending
0s a ends
    ending
0s b ends
    finishing
`)
}

func TestRoundEndsWhenItsChildrenAreAbandoned(t *testing.T) {
	s, a, _ := newStage()
	a.limits.restart = &restartState{oneForAll: true}
	s.it.handleRound(&roundSignal{child: a})
	s.it.fail(errors.New("first"))
	s.at(time.Minute, "wake", s.wakes)

	next := s.actor("next")
	next.parent = a.parent
	next.limits.restart = &restartState{oneForAll: true}
	s.it.phase = Running
	if err := s.it.adopt(next); err != nil {
		t.Errorf("adopt returned %v, want nil", err)
	}
	if strings.Contains(s.transcript.String(), "to next") {
		t.Errorf("the transcript is\n%s\nwant no signal to the new child", &s.transcript)
	}
}

package sim

import (
	"slices"
	"strings"
	"time"

	"eddy/actor/internal/kernel"
	"eddy/internal/actorkit/goroutine"
	"eddy/internal/base/modpath"
)

// These are the real times for which a handler may be blocked, and may run at all.
const (
	blockedMax   = 3 * time.Second
	computingMax = 10 * time.Second
)

// Guard calls run in another goroutine. It returns nil when run has returned, or describes a handler that does not.
func (sim *Simulator) Guard(run func()) *kernel.Blocked {
	if sim.guard != nil {
		run()
		return nil
	}

	guard := goroutine.NewGuard[kernel.StepInProgress]()
	rules := sim.rules
	step, stack, gaveUp := guard.Run(func() {
		sim.guard = guard
		defer func() { sim.guard = nil }()
		run()
	}, func(s kernel.StepInProgress, stall goroutine.Stall) (giveUp bool) {
		if s.Actor.IsWorker() { // Work started by Do is allowed to block, even though it stalls the simulation.
			return false
		}
		if s.Envelope.Signal == serviceSignal {
			// A service may wait while another goroutine computes, for example in a sync.Once that all runs share.
			return stall.Elapsed >= computingMax
		}

		if rules != nil {
			rules.checkSleep(s.Actor, stall.Stack)
		}
		return stall.Blocked >= blockedMax || stall.Elapsed >= computingMax
	})

	if gaveUp {
		return describeBlocked(step, stack)
	}
	return nil
}

// checkSleep is called by the guard with the stack of a slow handler, and reports a long sleep. The guard sees a short
// one only by chance, so reporting that would let real time decide the verdict. The requested duration counts, because
// on a busy machine any sleep can take long.
func (r *ruleChecker) checkSleep(a *kernel.Actor, stack goroutine.Stack) {
	if stack.Sleep() < goroutine.LongSleep {
		return
	}

	position := goroutine.Origin(stack.Frames())
	if slices.Contains(r.sleeps, position) { // Duplicates would displace other violations from r.reported.
		return
	}
	r.sleeps = append(r.sleeps, position)

	const remedy = "Use Context.After, which sends a message later, or Task.Sleep"
	r.report(blockingCall(a, "time.Sleep", position, remedy))
}

// beginGuarded shows a step to the guard, if there is one. The steps for which a service waits are part of its own.
func (sim *Simulator) beginGuarded(s kernel.StepInProgress) {
	if sim.guard != nil && !sim.inService {
		sim.guard.Begin(s)
	}
}

// endGuarded ends the step that was passed to beginGuarded.
func (sim *Simulator) endGuarded() {
	if sim.guard != nil && !sim.inService {
		sim.guard.End()
	}
}

// serviceSignal stands for the call of a node's service, which runs in an event rather than in an actor.
var serviceSignal = kernel.NewSignal(startService{})

type startService struct{}

func (startService) Apply(*kernel.Actor) {}
func (startService) Name() string        { return "init" }

// GuardService makes the guard watch the service of a node like a handler, until the node calls returned.
func (h *Host) GuardService(of *kernel.System) (returned func()) {
	sim := h.simulator
	if sim.running != nil || sim.inService { // The guard already watches the step that is waiting for this event.
		return func() {}
	}

	service := kernel.Envelope{Signal: serviceSignal}
	sim.beginGuarded(kernel.StepInProgress{Actor: of.Root(), Envelope: service, At: sim.time})
	sim.inService = true
	return func() {
		sim.inService = false
		sim.endGuarded()
	}
}

// describeBlocked describes a step whose handler has not returned, given the handler's stack.
func describeBlocked(s kernel.StepInProgress, stack goroutine.Stack) *kernel.Blocked {
	e := kernel.BlockedIn(s.Describe(), stack)
	if s.Envelope.Signal == serviceSignal {
		e.Path = ""
		e.Stack, _, _ = strings.Cut(e.Stack, "\n"+modpath.Node+".(*ingress).") // The node's own frames follow the service.
	}
	if !stack.Computing() && s.Envelope.Message != nil { // A running handler could be modifying the message.
		e.Contents = s.Envelope.Brief()
	}
	return e
}

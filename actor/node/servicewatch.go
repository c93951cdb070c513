package node

import (
	"fmt"
	"slices"
	"time"

	"go.uber.org/zap"

	"eddy/actor/internal/kernel"
	"eddy/actor/node/internal/nodelog"
	"eddy/internal/actorkit/goroutine"
	"eddy/internal/actorkit/hosted"
)

// guardingHost is the executor of a simulated node.
type guardingHost interface {
	GuardService(*kernel.System) (returned func())
}

// serviceTimeout is how long a live service may run before the node logs its position. It is half of the time for which
// Maelstrom waits for the reply to init.
const serviceTimeout = 5 * time.Second

// watchService watches the service, which the caller is about to run, until the caller calls returned. The service runs
// outside any actor, so the watchdog of the actors does not see it.
func (in *ingress) watchService() (returned func()) {
	sys := kernel.SystemOf(in.node.System)
	if host, isSimulated := sys.Executor().(guardingHost); isSimulated {
		return host.GuardService(sys)
	}

	isReplay := in.instruments == nil
	if isReplay {
		return func() {}
	}

	log := in.node.log
	number := goroutine.Number()
	timer := time.AfterFunc(serviceTimeout, func() { logSlowService(log, number) })
	return func() { timer.Stop() }
}

// logSlowService logs the position of the service that the goroutine with the given number is running.
func logSlowService(log *zap.Logger, number uint64) {
	if !hosted.Active && goroutine.Debugged() { // In the simulator, a debugger also stops the clock.
		return
	}

	all := goroutine.All()
	i := slices.IndexFunc(all, func(s goroutine.Stack) bool { return s.Number == number })
	if i < 0 {
		return
	}

	position := goroutine.At(goroutine.Origin(all[i].Frames()))
	err := fmt.Errorf("%s%s after %v; for a loop, use actor.SpawnTicker or task.Spawn", all[i].State, position, serviceTimeout)
	log.Error("the service has not returned", nodelog.Error(err))
}

package guest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"eddy/actor"
	"eddy/internal/actorkit/goroutine"
	"eddy/internal/actorkit/hosted"
	"eddy/internal/findings/goroutines"
)

// Env returns the environment variables for a program that is built on Eddy; see [Config.Env].
func (g *Guest) Env() []string {
	env := slices.Clone(g.cluster.config.Env)
	if len(env) > 0 && g.incarnation > 1 {
		env = append(env, fmt.Sprint(hosted.IncarnationVariable, "=", g.incarnation-1))
	}
	if pauses := g.cluster.config.Pauses; pauses == "" || pauses == goroutines.PausesNever {
		env = append(env, hosted.NoPausesVariable+"=1")
	}
	if goroutine.IsWatchdogOff() {
		env = append(env, goroutine.WatchdogVariable+"=off")
	}
	return env
}

// Report handles a report of a program about its actors. The lines of a trace go to the node's log, but unlike its
// standard error, they neither count as work nor appear in the report of a crash.
func (g *Guest) Report(report []byte) {
	kind := hosted.Kind(report[0])
	content := report[1:]

	switch kind {
	case hosted.KindTrace:
		if log := g.cluster.config.Log; log != nil {
			log(g.id, content)
		}
	case hosted.KindStamp:
		g.stampBytes += hosted.ParseStamp(content)
	case hosted.KindClock:
		g.clock = hosted.ParseClock(content)
	case hosted.KindStates:
		var states []actor.State
		if json.Unmarshal(content, &states) == nil && g.inspect != nil {
			g.inspect(states)
		}
	default:
		if bench, ok := g.bench.(interface{ Reported(hosted.Kind, []byte) }); ok {
			bench.Reported(kind, content)
		}
	}
}

// Inspect requests the states of the program's actors. If message is empty, it calls report immediately and terminates
// the program, so the run must not continue. Otherwise it calls report before and after an actor of a traced program
// handles the message with that ID. A program that is not running, or has no actors, reports nothing. The result is
// false if the program has crashed instead of reporting.
func (g *Guest) Inspect(message string, report func([]actor.State)) (ok bool) {
	p, ok := g.program.(interface{ Query(string) bool })
	g.inspect = report
	if !ok || g.killed || g.ended {
		return true
	}
	return p.Query(cmp.Or(message, hosted.QueryNow))
}

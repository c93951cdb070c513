package node

import (
	"os"
	"slices"
	"strings"

	"eddy/actor"
	"eddy/actor/internal/kernel"
	"eddy/internal/nodekit/nodestate"
	"eddy/internal/nodekit/overrides"
)

// ActorsVariable is the name of the environment variable that holds additional [Options.Actors] overrides for a live
// node, separated by semicolons. They are applied after the overrides that the program sets. The flag --actor sets
// it.
const ActorsVariable = "EDDY_ACTORS"

// actorsFromEnv returns the overrides in [ActorsVariable].
func actorsFromEnv() []string {
	return strings.FieldsFunc(os.Getenv(ActorsVariable), func(c rune) bool { return string(c) == overrides.Separator })
}

// The values of the argument forOutput of [overridesOption].
const (
	forOutputSystem  = true
	forServiceSystem = false
)

// overridesOption returns a system option that applies specs, the already validated [Options.Actors]. If forOutput is
// true, the option is for the stdout actor's system, and skips the pattern **, which applies only to the service's
// actors.
func overridesOption(specs []string, effects overrides.Effects, forOutput bool) actor.SystemOption {
	all, _ := overrides.ParseAll(specs)
	return func(s *actor.System) {
		kernel.SystemOf(s).OverrideChanged = effects.Changed
		for _, o := range all {
			if !forOutput || o.Pattern != overrides.Everything {
				actor.WithOverride(o.Pattern, o.Options...)(s)
			}
		}
	}
}

// outputOptions returns the options of the actor that writes a node's output.
func outputOptions() []actor.Option {
	return []actor.Option{
		actor.Capacity(writerCapacity),
		actor.Fixed(actor.WhenFull(actor.Wait), overrides.OutputReason),
		actor.Restarts(0, 0),
	}
}

// spawnLog is an observer that collects the data needed to check the overrides of a simulated node.
type spawnLog struct {
	actor.Observer
	paths    map[string]bool // paths of all spawned actors
	rejected []string        // errors of the rejected overrides, without duplicates
}

func (l *spawnLog) Record(r *actor.Record) {
	switch {
	case r.Kind == actor.RecordSpawn && r.Path != "":
		l.paths[r.Path] = true
	case r.Kind == actor.RecordOverrideRejected && !slices.Contains(l.rejected, r.Err.Error()):
		l.rejected = append(l.rejected, r.Err.Error())
	}
	l.Observer.Record(r)
}

// Overridden returns the paths of all actors that the node has spawned so far, and an error message for each override
// in [Options.Actors] that was rejected. Both are empty if Options.Actors is empty.
func (s *Simulated) Overridden() (paths, rejected []string) {
	if s.spawns == nil {
		return nil, nil
	}

	for path := range s.spawns.paths {
		paths = append(paths, path)
	}
	slices.Sort(paths)
	return paths, s.spawns.rejected
}

// Defaults returns the settings in [Options.Actors] that have changed no actor so far, because they repeat the
// program's own choice. Each has the form "gossip:mailbox=16".
func (s *Simulated) Defaults() []string { return nodestate.ObserversOf(s).Effects.Defaults() }

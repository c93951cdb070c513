package serve

import (
	"fmt"
	"os"

	"eddy/actor/node"
	"eddy/cli/service"
	"eddy/internal/actorkit/startwatch"
)

// watched returns a Build that calls build, and prints its position if it does not return in time. It keeps waiting,
// because the function may only be slow. No node exists yet, so the line goes to the process's standard error.
func watched(name string, build service.Build) service.Build {
	return func() (node.Service, error) {
		stop := startwatch.Watch(startwatch.Timeout, func(where string) {
			fmt.Fprintf(os.Stderr, "warning: the function that builds the service %s has not returned after %v (%s). "+
				"For a loop, use actor.SpawnTicker or task.Spawn in the service.\n", name, startwatch.Timeout, where)
		})
		defer stop()
		return build()
	}
}

package cmdline

import (
	"fmt"
	"strconv"
	"strings"

	"eddy/cli/service"
	"eddy/internal/cli/flagset"
	"eddy/internal/cli/flagstate"
	"eddy/internal/show/play"
	"eddy/testbench"
	"eddy/workload"
)

// Scene converts the options of a run to the form that is stored in the URL of the eddy play page.
func Scene(o testbench.Options, nodeArgs []string) play.Scene {
	scene := play.Scene{Version: play.Version, Workload: o.Workload, Flags: make(map[string]string), Args: nodeArgs}
	for _, f := range flagValues(o, "seed", "actions") {
		scene.Flags[f.name] = f.value
	}
	return scene
}

// PlayWorkloads describes the services' workloads for the eddy play page.
func PlayWorkloads(services Services) []play.WorkloadInfo {
	all := []play.WorkloadInfo{}
	for _, s := range services {
		if s.Flags == nil {
			continue
		}

		hints := make(map[string]string)
		for _, c := range s.Workload.Calls {
			hints[c.F] = c.Example
		}
		all = append(all, play.WorkloadInfo{
			Name:     s.Workload.Name,
			Title:    s.Short,
			Help:     strings.TrimRight(flagUsages(s), "\n"),
			Fs:       s.Workload.Checker.Fs,
			Flags:    WatchedFlags(s.Workload),
			AskHints: hints,
		})
	}
	return all
}

// watchedNodes is the default number of nodes in eddy play.
const watchedNodes = 5

// WatchedFlags returns the default flags of eddy play. They select a small cluster with enough latency to make the
// messages visible.
func WatchedFlags(w workload.Workload) map[string]string {
	flags := map[string]string{
		"node-count": strconv.Itoa(watchedNodes),
		"rate":       "10",
		"latency":    "50",
		"time-limit": "20",
	}
	if w.GroupsOf != nil {
		flags["concurrency"] = fmt.Sprintf("%dn", w.GroupsOf(watchedNodes)/watchedNodes)
	}

	for _, c := range w.Challenges { // Use the consistency models that the default strategy guarantees.
		for _, flag := range c.Flags {
			if name, value, _ := strings.Cut(flag, "="); name == "consistency-models" {
				flags[name] = value
			}
		}
	}
	return flags
}

// flagUsages returns the help text for the service's own flags.
func flagUsages(s service.Service) string {
	flags := flagset.New(s.Workload.Name)
	flagstate.Declare(s, flags)
	return FlagUsages(flags, 0)
}

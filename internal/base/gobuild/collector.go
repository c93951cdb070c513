package gobuild

import (
	"fmt"
	"runtime"
	"slices"
	"strconv"
	"strings"
)

// The compiler saves up to a fifth of its CPU time if it collects garbage only near a limit. This file chooses that
// limit. The variables are not part of the keys in Go's build cache, and only the go command gets them, so no node
// inherits them.

const (
	// With less than limitMin, the compiler of a large package would collect more often than it does by default.
	limitMin = 384 << 20
	// Past limitMax, mapping new memory costs as much as the collections that it saves.
	limitMax = 2 << 30
)

// collectsLess holds a token while a go command has the variables. The limits are chosen for one command, so any that
// run concurrently keep Go's defaults.
var collectsLess = make(chan struct{}, 1)

// collectorVariables returns the environment variables for a go command that runs the given number of compilers on a
// machine with that much memory. It returns none if env, the command's environment, already configures the collector.
func collectorVariables(env []string, compilers int, memory float64) []string {
	isSet := func(variable string) bool {
		name, value, _ := strings.Cut(variable, "=")
		return (name == "GOGC" || name == "GOMEMLIMIT") && value != ""
	}

	// The go command obeys the limit too. Another share remains unused, so that the sum stays below half of the memory.
	limit := min(memory/2/float64(compilers+2), limitMax)
	if limit < limitMin || slices.ContainsFunc(env, isSet) {
		return nil
	}
	return []string{"GOGC=off", fmt.Sprintf("GOMEMLIMIT=%dMiB", int(limit/(1<<20)))}
}

// compilersFor returns how many compilers the go command runs concurrently, given the user's flags.
func compilersFor(flags []string) int {
	compilers := runtime.GOMAXPROCS(0)
	for _, flag := range flags {
		_, value, _ := strings.Cut(flag, "=")
		if n, err := strconv.Atoi(value); err == nil && flagName(flag) == "p" {
			compilers = max(n, 1)
		}
	}
	return compilers
}

package ranking

import (
	"cmp"
	"slices"
	"strings"
)

// These are the versions of the model of timing and clients with which benchmarks have been made. Add one when a change
// to the test bench gives the same nodes other results. Only the current model can be run.
const (
	modelExactTiming     = "1" // simulations had no jitter by default
	modelStrictTurns     = "2" // no client got two operations in a row
	modelCurrent         = "3"
	modelOfficialClients = "4" // replaces modelCurrent in kafka's challenges, which have the clients of Maelstrom 0.2.3
)

// currentModel returns the version of the model with which this release runs the sweep's command.
func (s Sweep) currentModel() string {
	isKafka := slices.Contains([]string{"5a", "5b", "5c"}, s.valueOf("--challenge"))
	if isKafka && s.valueOf("--engine") != "maelstrom" && s.valueOf("--official-clients") != "false" {
		return modelOfficialClients
	}
	return modelCurrent
}

// model returns the version of the model with which the sweep was made.
func (s Sweep) model() string { return cmp.Or(s.storedModel, s.currentModel()) }

// upgrade infers the model of a file that does not state it. If a simulation's command has no --jitter, it adds the
// default of that time, so that the command keeps its meaning.
func (s *Sweep) upgrade() {
	engine := cmp.Or(s.valueOf("--engine"), "sim")
	if engine == "sim" && s.valueOf("--jitter") == "" {
		end := slices.Index(s.Command, "--")
		if end < 0 {
			end = len(s.Command)
		}
		s.Command = slices.Insert(s.Command, end, "--jitter=0")
	}

	switch {
	case engine == "maelstrom": // It has its own timing and clients.
		s.storedModel = modelCurrent
	case engine == "sim" && canonical(s.valueOf("--jitter")) == "0":
		s.storedModel = modelExactTiming
	default:
		s.storedModel = modelStrictTurns
	}
}

// valueOf returns the value that the command gives to a flag of the test, or "" if it has no such flag.
func (s Sweep) valueOf(name string) string {
	for _, flag := range s.flags() {
		if value, found := strings.CutPrefix(flag, name+"="); found {
			return value
		}
	}
	return ""
}

// HasCurrentModel reports whether the sweep was made with this release's model of timing and clients. If it was not,
// its command can now give the same nodes other results.
func (s Sweep) HasCurrentModel() bool { return s.model() == s.currentModel() }

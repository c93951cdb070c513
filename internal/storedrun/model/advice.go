package model

import (
	"eddy/internal/text/jepsenlog"
	"eddy/testbench/stored"
	"eddy/trace"
)

// HowToTrace returns a sentence, without its full stop, that says how to repeat a run with a trace. Maelstrom's command
// line has no flag for that, and neither has a program that calls node.Run, but the nodes inherit its environment.
func HowToTrace(files *trace.Run) string {
	const (
		advice   = "If the nodes are built on Eddy, repeat the run with "
		flag     = "--trace full"
		variable = "EDDY_TRACE=full in front of the maelstrom command"
	)
	switch {
	case HasMaelstromsCommandLine(files.Dir):
		return advice + variable
	case files.Dir == "" && files.Messages == "": // Single logs do not show what has started their nodes.
		return advice + flag + ", or with " + variable
	}
	return advice + flag
}

// HasMaelstromsCommandLine reports whether the run in dir was started by `maelstrom test`, whether that was the real
// Maelstrom or `eddy maelstrom`.
func HasMaelstromsCommandLine(dir string) bool {
	if dir == "" {
		return false
	}
	if jepsenlog.Exists(dir) {
		return true
	}

	made, _, _ := stored.ReadManifest(dir) // eddy maelstrom writes its log only at the end of a run.
	return len(made.Flags) > 0 && made.Flags[0] == "maelstrom"
}

package model

import "eddy/internal/logformat/jepsenlog"

// HowToTrace returns a sentence, without its full stop, that says how to repeat a run with a trace. Maelstrom's command
// line has no flag for that, and neither has a program that calls node.Run, but the nodes inherit its environment.
func (m *Run) HowToTrace() string {
	const (
		advice   = "If the nodes are built on Eddy, repeat the run with "
		flag     = "--trace full"
		variable = "EDDY_TRACE=full in front of the maelstrom command"
	)
	switch {
	case m.HasMaelstromsCommandLine():
		return advice + variable
	case m.dir == "" && m.Files().Messages == "": // Single logs do not show what has started their nodes.
		return advice + flag + ", or with " + variable
	}
	return advice + flag
}

// HasMaelstromsCommandLine reports whether the run was started by `maelstrom test`, whether that was the real
// Maelstrom or `eddy maelstrom`.
func (m *Run) HasMaelstromsCommandLine() bool {
	if m.dir == "" {
		return false
	}
	if jepsenlog.Exists(m.dir) {
		return true
	}

	flags := m.Manifest().Flags // eddy maelstrom writes its log only at the end of a run.
	return len(flags) > 0 && flags[0] == "maelstrom"
}

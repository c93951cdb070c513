package cmdline

import (
	"eddy/testbench/engine/sim"
	"eddy/workload/report"
)

// Config returns the configuration for running the nodes in the simulator.
//
// Deprecated: Use [sim.Actors.Config].
func (n Nodes) Config(meta report.Meta, logs *sim.Logs) sim.Config {
	return sim.Actors{Service: n.Service, LineMax: n.LineMax, Trace: n.Trace, Logs: logs, Hold: n.hold}.Config(meta)
}

package cmdline

import (
	"eddy/testbench/engine/sim"
	"eddy/workload/report"
)

// Config returns the configuration of a simulated run of the nodes.
//
// Deprecated: Use [sim.Actors.Config].
func (n Nodes) Config(meta report.Meta, logs *sim.Logs) sim.Config {
	return sim.Actors{Service: n.Service, LineMax: n.LineMax, Trace: n.Trace, Logs: logs}.Config(meta)
}

package command

import (
	"fmt"
	"time"

	"eddy/internal/base/setting"
	"eddy/internal/cli/program"
	"eddy/testbench"
	"eddy/workload/report"
)

// OwnSetup returns the settings with which the nodes run, if they are one of Eddy's own services. The options and the
// arguments must be valid.
func OwnSetup(p *program.Program, o *testbench.Options, nodeArgs []string) (setup setting.Setup, isKnown bool) {
	served, err := p.Services.Named(o.Workload)
	if err != nil || o.Bin != "" || !served.Builtin || served.Resolve == nil {
		return setup, false
	}

	return served.Resolve(nodeArgs, setting.Cluster{
		Nodes:    len(o.Nodes()),
		Topology: o.Topology,
		Latency:  time.Duration(o.LatencyMs) * time.Millisecond,
		Recovery: o.Recovery,
	}), true
}

// NoteShortRecovery adds a warning to meta, and a clause for the headline of a failure, if the final reads can come
// before one of Eddy's own services has converged.
func NoteShortRecovery(meta *report.Meta, p *program.Program, o *testbench.Options, nodeArgs []string) {
	setup, _ := OwnSetup(p, o, nodeArgs)
	if setup.RecoveryNeeded == 0 {
		return
	}

	meta.Warnings = append(meta.Warnings, RecoveryClause(o.Recovery, setup.RecoveryNeeded)+".")
	meta.ShortRecovery = fmt.Sprintf("--recovery %v is too short for nodes that can take %v to converge",
		o.Recovery, setup.RecoveryNeeded)
}

// RecoveryClause says that a recovery is shorter than the time that the nodes need, and recommends one with a margin.
func RecoveryClause(recovery, needed time.Duration) string {
	enough := (needed + needed/4).Truncate(time.Second) + time.Second
	return fmt.Sprintf("--recovery %v is too short: with their settings, the nodes can take %v to converge, "+
		"so the final reads may miss writes. Use --recovery %v", recovery, needed, enough)
}

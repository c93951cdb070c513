// Package strategies lists the rows in the strategy tables of gossip, counter and kafka, so that tests cover a new row
// without naming it.
package strategies

import (
	"eddy/actor/node/journal"
	"eddy/counter"
	"eddy/gossip"
	"eddy/internal/base/setting"
	"eddy/kafka"
)

// Row is a strategy with its default settings.
type Row struct {
	setting.Strategy
	Workload string
	Actor    string // the actor that serves the clients
	Config   any    // a gossip.Config, counter.Config or kafka.Config
	Durable  bool   // it accepts --data without further flags
}

// Flag returns the flag that selects the strategy.
func (r Row) Flag() string { return "--strategy " + r.Name }

// IsRaft reports whether the strategy is built on Raft. Package kafka rejects its Config, and it never falls silent.
func (r Row) IsRaft() bool { return r.Name == string(kafka.Raft) }

// Nodes returns n, or less if the strategy does not support so large a cluster.
func (r Row) Nodes(n int) int {
	if r.Name == string(kafka.Local) {
		return 1
	}
	return n
}

// Surviving returns the rows that claim to survive the given faults.
func Surviving(faults setting.Faults) (rows []Row) {
	for _, r := range All() {
		if r.Claims(faults) {
			rows = append(rows, r)
		}
	}
	return rows
}

// All returns the rows of all three tables.
func All() (rows []Row) {
	for _, s := range new(gossip.Config).Settings().Strategies() {
		c := gossip.Config{Dissemination: gossip.Dissemination(s.Name)}
		rows = append(rows, Row{s, "broadcast", "gossip", c, s.Accepts("data")})
	}
	for _, s := range new(counter.Config).Settings().Strategies() {
		c := counter.Config{Strategy: counter.Strategy(s.Name)}
		withData := counter.Config{Strategy: c.Strategy, Journal: journal.Options{Dir: "simulated"}}
		rows = append(rows, Row{s, "g-counter", "counter", c, withData.Check() == nil})
	}
	for _, s := range new(kafka.Config).Settings().Strategies() {
		rows = append(rows, Row{s, "kafka", "kafka", kafka.Config{Strategy: kafka.Strategy(s.Name)}, s.Accepts("data")})
	}
	return rows
}

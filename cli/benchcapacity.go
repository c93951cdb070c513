package cli

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/pflag"

	"eddy/cli/configurations"
	"eddy/testbench/many/sweep"
)

// The defaults for the goal throughput.
const (
	seedsOfCapacity     = 3
	timeLimitOfCapacity = time.Second
	// clientsOfCapacity is the number of clients per node. Requests wait for a free client, and that time counts as
	// latency, so more clients only move the queue into the node.
	clientsOfCapacity = "128n"
)

// settleCapacity handles the goal throughput. Each run of the comparison is then a search for the highest rate.
func (c *benchCommand) settleCapacity(flags *pflag.FlagSet) (err error) {
	if c.capacity, err = configurations.ParseCapacity(c.goal); err != nil {
		return fmt.Errorf("--goal: %w", err)
	}
	switch {
	case c.capacity == nil:
		return nil
	case c.engine != "builtin":
		return errors.New("--goal throughput needs --engine builtin: handlers take time only in real processes")
	case flags.Changed("rate") || slices.ContainsFunc(c.vary, func(a sweep.Axis) bool { return a.Flag == "rate" }):
		return errors.New("--goal throughput chooses the rate itself: remove --rate")
	case c.task.challenge != "":
		return errors.New("--goal throughput cannot be used with --challenge, which fixes the rate: specify a workload instead")
	}
	if c.goal, c.capacity.RecoveryMax = "", c.options.Recovery; !flags.Changed("seeds") {
		c.seeds = seedsOfCapacity
	}
	return nil
}

// loadDefaults sets the options that the command line leaves open to values that suit a load test.
func (c *benchCommand) loadDefaults(flags *pflag.FlagSet) {
	o := &c.options
	if !flags.Changed("time-limit") {
		o.TimeLimit = timeLimitOfCapacity
	}
	if !flags.Changed("node-count") && !flags.Changed("nodes") {
		o.NodeCount = 1
	}
	if !flags.Changed("concurrency") {
		o.Concurrency = clientsOfCapacity
	}
}

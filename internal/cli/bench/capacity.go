package bench

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"eddy/internal/bench/ranking"
	"eddy/internal/cli/configurations"
)

// These are the defaults for --goal throughput.
const (
	seedsOfCapacity     = 3
	timeLimitOfCapacity = time.Second
	// ClientsOfCapacity is the number of clients per node. Each has one request in flight, and with fewer, the
	// generator and the node would often wait for each other instead of working concurrently.
	ClientsOfCapacity = "512n"
)

// parseCapacity handles --goal throughput. With that goal, each run of the comparison is a search for the highest
// sustainable request rate.
func (c *Command) parseCapacity(flags *pflag.FlagSet) (err error) {
	c.capacity, err = configurations.ParseCapacity(c.goal)
	if err != nil {
		return fmt.Errorf("--goal: %w", err)
	}

	switch {
	case c.capacity == nil:
		return nil
	case c.engine == "maelstrom":
		return errors.New("--goal throughput needs --engine builtin or sim: " +
			"Maelstrom cannot generate an open-loop load")
	case c.remote.Enabled():
		return errors.New("--goal throughput cannot be used with --on: workers do not search for a capacity")
	case flags.Changed("rate"):
		return errRateOfCapacity
	case c.task.Challenge != "":
		return errors.New("--goal throughput cannot be used with --challenge, which fixes the rate: " +
			"specify a workload instead")
	}

	c.goal = ""
	c.capacity.RecoveryMax = c.options.Recovery
	if !flags.Changed("seeds") {
		c.seeds = seedsOfCapacity
	}
	return nil
}

// loadDefaults chooses values that suit a load test for the options that the command line does not set.
func (c *Command) loadDefaults(flags *pflag.FlagSet) {
	o := &c.options
	if !flags.Changed("time-limit") {
		o.TimeLimit = timeLimitOfCapacity
	}
	if !flags.Changed("node-count") && !flags.Changed("nodes") {
		o.NodeCount = 1
		c.oneNode = true
	}
	if !flags.Changed("concurrency") {
		o.Concurrency = ClientsOfCapacity
	}
}

// explainPattern adds the likely cause to an error about a pattern that matched no actor, if the throughput goal has
// defaulted the cluster to one node.
func (c *Command) explainPattern(err error) error {
	if err == nil || !c.oneNode || !strings.Contains(err.Error(), "matched no actor") {
		return err
	}
	return fmt.Errorf("%w. The goal throughput uses one node by default, which has no links to other nodes; "+
		"to run more, add --node-count 3", err)
}

var errRateOfCapacity = errors.New("--goal throughput chooses the rate itself: remove --rate")

func isRateAxis(a ranking.Axis) bool { return a.OfTest && a.Flag == "rate" }

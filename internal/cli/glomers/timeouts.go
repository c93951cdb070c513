package glomers

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/internal/base/prose"
	"eddy/internal/cli/command"
	"eddy/internal/cli/program"
	"eddy/internal/cluster/network"
	"eddy/internal/show/challenges"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// A node whose timeout is barely above the round trip meets its challenge in the simulator. On a real machine, the
// first late reply starts retries, whose load delays further replies. This file finds such a node by slowing the
// network.

const (
	// slowerLatency is the factor by which the second run raises the challenge's latency.
	slowerLatency = 1.5
	// messageGrowthMax is the largest growth of the messages per operation that is not reported. Retransmitting until
	// an acknowledgement arrives adds about as much as the latency, and a few attempts multiply the messages by their
	// number.
	messageGrowthMax = 5
)

// requestCounts is a recorder that counts the messages between nodes by type, apart from replies.
type requestCounts struct {
	testbench.Discard
	byType map[string]int
}

func (r requestCounts) Sent(_ time.Duration, m *network.Message) {
	if m.InvolvesClient() || m.Packet {
		return
	}
	if body := workload.ParseReply(m.Body); !body.Answers {
		r.byType[body.Type]++
	}
}

// trafficSample is a short run of a challenge, with the messages between its nodes.
type trafficSample struct {
	attempt
	outcome  testbench.Outcome
	perOp    float64 // 0 if the run has no results
	requests map[string]int
}

// shortRecovery saves most of the work of a sample, but may be too short for a correct node.
var shortRecovery = []string{"--recovery", "3s"}

// sampleTraffic makes a short run of a challenge. If recovery is nil, the run has the official recovery time.
func (c *glomersCommand) sampleTraffic(
	of program.Challenge, nodes int, latencyMs int64, recovery []string, attend func(*testbench.Runner),
) (sample trafficSample, err error) {
	size := []string{"--node-count", strconv.Itoa(nodes), "--time-limit", "2"}
	flags := slices.Concat(size, recovery, []string{"--latency", strconv.FormatInt(latencyMs, 10)})
	sample.attempt, err = c.attemptAt(of, flags...)
	if err != nil {
		return sample, err
	}
	s, err := c.program.NewSimulation(sample.options, sample.nodeArgs, sample.meta)
	if err != nil {
		return sample, err
	}

	sample.requests = make(map[string]int)
	config := s.Config(nil)
	config.Attend = attend
	config.Recorder = requestCounts{byType: sample.requests}
	sample.outcome = sim.Run(s.Options, config)
	sample.perOp, _ = report.ServerMessagesPerOp(0).Measure(sample.outcome.Results)
	return sample, nil
}

// trySlowerNetwork compares a solved challenge at its own latency and at a higher one, and adds its results to run.
func (c *glomersCommand) trySlowerNetwork(
	solved attempt, run *sharedRun, interrupts <-chan os.Signal,
) (isInterrupted bool) {
	official := solved.options
	if official.LatencyMs == 0 {
		return false
	}

	attend := command.Interruptible(interrupts)
	sample := func(nodes int, latencyMs int64, recovery []string) (trafficSample, error) {
		return c.sampleTraffic(solved.Challenge, nodes, latencyMs, recovery, attend)
	}

	usual, err := sample(min(official.NodeCount, furtherNodes), official.LatencyMs, shortRecovery)
	if err == nil && usual.outcome.ExitStatus() != 0 && official.NodeCount > furtherNodes {
		// The node may rely on the official number of nodes.
		usual, err = sample(official.NodeCount, official.LatencyMs, shortRecovery)
	}
	var slower trafficSample
	if err == nil {
		slower, err = sample(usual.options.NodeCount, int64(slowerLatency*float64(official.LatencyMs)), shortRecovery)
	}

	found := compareSamples(&usual, &slower)
	if err == nil && found == nil && usual.outcome.ExitStatus() == 0 && slower.isInvalid() {
		// The short recovery may have caused the failure, so it must recur with the official one.
		slower, err = sample(slower.options.NodeCount, slower.options.LatencyMs, nil)
		if err == nil && slower.isInvalid() {
			failure := fmt.Sprintf("it is invalid: %s. "+
				"Check for a timeout that is barely above the round trip of %d ms.",
				report.Reasons(slower.outcome.Results), 2*official.LatencyMs)
			found = slowerFailure(&usual, &slower, failure)
		}
	}

	switch {
	case err != nil:
		run.warnings = append(run.warnings, "no slower network was tried: "+err.Error())
	case usual.outcome.Interrupted || slower.outcome.Interrupted:
		return true
	case found != nil:
		run.findings = append(run.findings, *found)
	}
	return false
}

func (s *trafficSample) isInvalid() bool {
	o := &s.outcome
	return o.Err == nil && !o.Interrupted && o.Results.Verdict() == checker.Invalid && !sim.Vacuous(o)
}

// compareSamples returns a finding that the short recovery cannot have caused, or nil.
func compareSamples(usual, slower *trafficSample) *challenges.Finding {
	problems := slower.outcome.Results.Problems
	exit := slices.IndexFunc(problems, func(p checker.Problem) bool { return p.Kind == checker.Exit })
	switch {
	case exit >= 0 && usual.outcome.ExitStatus() == 0:
		return slowerFailure(usual, slower, problems[exit].Node+" "+problems[exit].Text)
	case usual.perOp > 0 && slower.perOp > messageGrowthMax*usual.perOp:
		return &challenges.Finding{
			Kind:    "a slower network multiplies the messages",
			Text:    describeGrowth(usual, slower),
			Command: program.Command(slower.meta.Flags),
		}
	}
	return nil
}

// slowerFailure returns the finding that a run fails only on the slower network.
func slowerFailure(usual, slower *trafficSample, failure string) *challenges.Finding {
	text := fmt.Sprintf("A short run passes at a latency of %d ms, but at %d ms %s",
		usual.options.LatencyMs, slower.options.LatencyMs, failure)
	return &challenges.Finding{
		Kind:    "a run on a slower network fails",
		Text:    text,
		Command: program.Command(slower.meta.Flags),
	}
}

// describeGrowth describes how the messages have multiplied on the slower network, and the likely reason.
func describeGrowth(usual, slower *trafficSample) string {
	text := fmt.Sprintf("A slower network multiplies the messages: "+
		"a short run of %d nodes sends %s per op at a latency of %d ms, but %s at %d ms.",
		usual.options.NodeCount, report.Figure(usual.perOp), usual.options.LatencyMs,
		report.Figure(slower.perOp), slower.options.LatencyMs)

	if types := slices.Sorted(maps.Keys(slower.requests)); len(types) > 0 {
		growth := func(name string) int { return slower.requests[name] - usual.requests[name] }
		most := slices.MaxFunc(types, func(a, b string) int { return growth(a) - growth(b) })
		text += fmt.Sprintf(" Those of type %q go from %s to %s.",
			prose.ShortName(most), report.Grouped(usual.requests[most]), report.Grouped(slower.requests[most]))
	}

	return text + fmt.Sprintf(" Probably a timeout is barely above the round trip of %d ms, "+
		"so retries can overload a real machine. Wait for several round trips, back off, or accept late replies. "+
		"After the command below, eddy trace counts the messages by type.", 2*usual.options.LatencyMs)
}

// SuggestSlowerNetwork adds a glomers command to the report of processes that ran on a busy machine, if that command
// can show whether their own retries made the machine busy. challenge, bin and nodeArgs are as the user gave them.
func SuggestSlowerNetwork(p *program.Program, out *testbench.Outcome, challenge, bin string, nodeArgs []string) {
	var numbers []string
	for _, c := range p.Challenges {
		isSelected := challenge == "" || challenge == c.Number
		if c.Workload == out.Options.Workload && isSelected && setsFlag(c, "latency") {
			numbers = append(numbers, c.Number)
		}
	}
	if out.Meta.Busy == "" || out.Options.LatencyMs == 0 || len(numbers) == 0 {
		return
	}

	args := []string{"glomers", "--only", strings.Join(numbers, ",")}
	if out.Options.Topology != testbench.Defaults(p.Workloads).Topology {
		args = append(args, "--topology", out.Options.Topology)
	}

	served, _ := p.Services.Named(out.Options.Workload) // The challenge comes from this service.
	switch {
	case bin != "" && canSimulate(bin):
		args = append(args, "--bin", bin)
	case bin != "" || served.Builtin || len(nodeArgs) > 0: // Glomers passes arguments only to a program.
		return
	}
	if len(nodeArgs) > 0 {
		args = slices.Concat(args, []string{"--"}, nodeArgs)
	}

	out.Meta.Busy += ` The nodes' own retries can cause this; see "check timeouts" below.`
	out.Meta.Next = append(out.Meta.Next, report.Step{Purpose: "check timeouts", Command: program.Command(args)})
}

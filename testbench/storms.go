package testbench

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/base/setting"
	"eddy/internal/cluster"
	"eddy/internal/cluster/network"
	"eddy/internal/findings/storm"
	"eddy/internal/logformat/tracemark"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// A Storm describes a simulated run that was stopped because its nodes did too much work (see [Options.MaxWork]), or
// reached another limit of the simulator, or because its history was already invalid.
type Storm struct {
	Summary string   // what the nodes kept doing, without counts and times, so that it can be compared between runs
	Text    string   // when the run was stopped and what was observed; empty if it was not stopped
	Nodes   []string // the node that did the most work or that spun last, or all nodes if none stands out
	Stack   []string // stack locations of these nodes' goroutines, if the engine reports them
	// Early is set if the run was stopped only because of [Options.StopEarly]. Such a run is cheap to repeat.
	Early bool

	warning    string // set if a node reached a limit of its engine
	example    string // the message that was sent repeatedly, if any
	instant    bool   // many messages like the example were sent without virtual time passing between them
	tooLong    bool   // the work was spread over the operations and built up slowly, so a shorter run may finish
	spins      bool   // the work consisted of loops that did not wait
	computes   bool   // the work consisted of the programs' own statements
	decided    bool   // the work was within the bound, but the history was already invalid
	unfinished bool   // the run's operations had not completed

	inExtension bool // the history was complete; see [Runner.extending]
}

// workBound stops a run whose nodes do too much work.
type workBound struct {
	runner   *Runner
	detector *storm.Detector
	phase    phase // the last phase reported to the detector
	found    Storm

	recoverySteps int   // steps of the recovery since the nodes have settled; see checkRecovery
	messageBytes  int64 // see [Runner.MessageBytes]
}

func newWorkBound(c *Runner, speed float64) workBound {
	return workBound{runner: c, detector: storm.New(storm.Config{
		Nodes:     len(c.options.Nodes()),
		Speed:     speed,
		Factor:    float64(max(1, c.options.MaxWork)),
		Remaining: c.remaining,
		Loading:   c.loading,
		Recovery:  c.recovery(),
		Invalid:   c.alreadyInvalid,
		NoLatency: c.options.LatencyMs == 0,
		StopEarly: c.options.StopEarly,
		Exited:    func() bool { return slices.ContainsFunc(c.cluster.Nodes, (*cluster.Node).Mute) },
		Calm:      func(since time.Duration) bool { return c.cluster.Silence.Calm(since) },
	})}
}

// alreadyInvalid reports whether the operations or the final reads are still running, and the history so far has an
// anomaly that no later operation can repair.
func (c *Runner) alreadyInvalid() bool {
	if c.phase < phaseMain || c.phase == phaseOver || c.Probing() || !c.workload.Checker.ChecksUnfinished {
		return false
	}

	o := &c.options
	checks := checker.Options{
		ConsistencyModels: o.ConsistencyModels,
		NodeOf:            o.NodeOf(),
		Stopped:           "unfinished",
		Unfinished:        true,
	}
	if o.KillsForget {
		checks.KillsForget = o.NodeOf()
	}

	r, err := o.Workloads.Check(o.Workload, c.entries.history, checks)
	return err == nil && r.Valid == checker.Invalid
}

// loading returns for how much longer the clients will begin operations, or 0 outside that phase.
func (c *Runner) loading() time.Duration {
	if c.phase != phaseMain {
		return 0
	}
	return max(0, c.main.cutoff-c.clock.Now())
}

// remaining estimates the virtual time left until the end of the run. It allows one client timeout for stuck requests.
func (c *Runner) remaining() time.Duration {
	left := c.cluster.Silence.Timeout
	switch {
	case c.Probing():
		return c.progress.limit
	case c.phase < phaseMain:
		left += c.options.TimeLimit
	case c.phase == phaseMain:
		left += c.loading()
	}

	switch {
	case c.phase == phaseRecovery:
		left += c.traffic.quietFrom + c.options.Recovery - c.clock.Now()
	case c.phase < phaseRecovery:
		left += c.recovery()
	}
	return left
}

// recovery returns the length of the recovery phase, which only a workload with final reads has.
func (c *Runner) recovery() time.Duration {
	if c.workload.Final == nil {
		return 0
	}
	return c.options.Recovery
}

// current returns the detector, first notifying it if the run has entered a new phase.
func (b *workBound) current() *storm.Detector {
	if c := b.runner; c.phase != b.phase {
		b.phase = c.phase
		b.detector.NextPhase(c.clock.Now())
	}
	return b.detector
}

// envelopeBytes is the approximate size of a message without its body, together with the timestamp of a log line.
const envelopeBytes = 64

// MessageBytes returns the approximate size that all messages so far would have in a log, if each were logged once. It
// is the same with and without a trace.
func (c *Runner) MessageBytes() int64 { return c.work.messageBytes }

// sent accounts for a message, and ends the run if the detector asks for that.
func (b *workBound) sent(at time.Duration, m *network.Message) {
	b.messageBytes += int64(envelopeBytes + tracemark.Size(m.Body))

	switch {
	case wire.IsClient(m.Src):
		b.detector.Requested(m)
	case wire.IsClient(m.Dest):
		b.stop(b.detector.Replied(m))
	default:
		b.stop(b.current().Sent(at, m))
	}
}

// Stepped reports that the simulator has taken n more steps. It ends the run if the nodes have done too much work.
func (c *Runner) Stepped(n int) {
	c.work.stop(c.work.current().Stepped(c.clock.Now(), n))
	c.work.checkRecovery(n)
}

// A recovery is rejected if the nodes' timers would need more than recoveryStepsMax steps for it. Their rate is
// measured over recoveryStepsSample steps, after the nodes have had recoverySettling to catch up.
const (
	recoveryStepsMax    = 1e9
	recoveryStepsSample = 100_000
	recoverySettling    = time.Minute
)

// checkRecovery counts n steps, and fails the run if its recovery is too long to simulate. The length alone does not
// decide that, because nodes without timers need no steps for any length.
func (b *workBound) checkRecovery(n int) {
	c := b.runner
	settled := c.clock.Now() - c.traffic.quietFrom - recoverySettling
	if c.phase != phaseRecovery || settled <= 0 {
		return
	}

	b.recoverySteps += n
	needed := float64(b.recoverySteps) / settled.Seconds() * c.options.Recovery.Seconds()
	limit := recoveryStepsMax * float64(max(1, c.options.MaxWork))
	if b.recoverySteps >= recoveryStepsSample && needed > limit {
		err := setting.Errorf("{recovery} %v is too long: the nodes' timers would take about %.2g steps, "+
			"but the limit is %.2g. Choose a shorter recovery, or raise {max-work}", c.options.Recovery, needed, limit)
		c.cluster.Ending.Fail(setting.Flags(err))
	}
}

// Spun reports that the simulator has interrupted a loop of a node that did not wait. It ends the run if the nodes have
// done too much work.
func (c *Runner) Spun(node string) { c.work.stop(c.work.current().Spun(c.clock.Now(), node)) }

// TimedOut reports whether a request to a node has timed out since the node last sent anything to a client.
func (c *Runner) TimedOut(node string) bool { return c.cluster.ByID[node].TimedOut() }

// Computed reports that a node has executed some statements, one of them at the given source position. It ends the run
// if the nodes have done too much work.
func (c *Runner) Computed(node, position string, statements int) {
	c.work.stop(c.work.current().Computed(c.clock.Now(), node, position, statements))
}

// Logged reports that a node has written n bytes to its log. They count towards the bound on the run's work.
func (c *Runner) Logged(n int) { c.work.current().Logged(n) }

// Limited stops the run because a node has reached a limit of the simulator. The verdict is unknown, unless the run is
// already invalid. limit completes the phrase "the simulator's limit of", detail is appended to that phrase, and advice
// holds any sentences on how to get a verdict.
func (c *Runner) Limited(node, limit, detail, advice string) {
	if c.reporting(node) == nil {
		return
	}

	summary := node + " reached the simulator's limit of " + limit
	c.work.stop(&storm.Storm{Node: node, Summary: summary, Text: summary + report.Printable(detail)})
	c.work.found.warning = strings.TrimSpace(
		"The simulator could not finish the run, which does not show that " + node + " is wrong. " + advice)
}

// stop records the storm s and ends the run. It does nothing if s is nil.
func (b *workBound) stop(s *storm.Storm) {
	c := b.runner
	if s == nil || c.phase == phaseOver {
		return
	}

	// The periods in the description are rounded up too.
	when := report.Seconds((c.clock.Now() + time.Millisecond - 1).Truncate(time.Millisecond))
	extension := c.extending()
	if extension != "" {
		when += ", " + extension
	}

	failures := mostlyFailing(c.entries.history, c.workload.Checker.MayFail)
	computesInMain := s.Computes && c.phase == phaseMain
	growsWithLoad := (s.PerOperation || computesInMain) && failures == ""
	b.found = Storm{
		Text:        fmt.Sprintf("the run was stopped at %s: %s%s", when, s.Text, failures),
		Summary:     s.Summary,
		Nodes:       []string{s.Node},
		example:     s.Example,
		instant:     s.Instant,
		spins:       s.Spins,
		computes:    s.Computes,
		decided:     s.Decided,
		Early:       s.Early,
		unfinished:  !c.Probing(),
		inExtension: extension != "" && !s.Decided,
		tooLong:     growsWithLoad && !c.Probing() && c.clock.Now() >= shortRun,
	}
	if s.Node == "" {
		b.found.Nodes = c.options.Nodes()
	}
	c.end()
}

// shortRun is the time before which a run is not helped by a shorter time limit.
const shortRun = 2 * time.Second

// mostlyFailing returns a sentence, preceded by a full stop, if many operations of one type have failed, and more than
// have succeeded. Otherwise it returns "". Clients may react to failures with more work, as kafka's clients do when
// their polls do not advance. It ignores the types in mayFail, and cas, which mostly fails in a correct run too.
func mostlyFailing(h history.History, mayFail []string) string {
	const many = 100
	ok := make(map[string]int)
	failed := make(map[string]int)
	var firsts []*history.Op // the first failure of each type
	for i := range h {
		switch op := &h[i]; {
		case op.Type == history.OK:
			ok[op.F]++
		case op.Type == history.Fail && op.F != "cas" && !slices.Contains(mayFail, op.F):
			failed[op.F]++
			if failed[op.F] == 1 {
				firsts = append(firsts, op)
			}
		}
	}

	for _, op := range firsts {
		if n := failed[op.F]; n >= many && n > ok[op.F] {
			return fmt.Sprintf(". %s operations of type %s had failed, and %s had succeeded. "+
				"The first failed at %s with the error %s",
				report.Grouped(n), op.F, report.Grouped(ok[op.F]), report.Seconds(op.Time),
				report.Printable(jsontext.Abbreviate(op.Error, 160)))
		}
	}
	return ""
}

// stormWarning returns a warning that describes the run's storm and explains how to let the run continue. If the
// workload found symptoms of a mistake, the warning does not suggest a shorter run.
func (r *Run) stormWarning(o *Options, hasSymptoms bool) string {
	s := &r.Storm
	if s.warning != "" {
		return s.warning
	}

	raised := 10 * max(1, o.MaxWork)
	const decided = "Eddy stopped the run early to save time, because no later operation could make it valid. "
	if s.Early {
		return decided + "To let it run for longer, reproduce it without --stop-early."
	}
	if s.decided {
		return fmt.Sprintf(decided+"To let it run for longer, add --max-work %d.", raised)
	}

	text := "The nodes did too much work for the simulator to finish the run."
	if s.example != "" {
		text += " The repeated message is " + s.example + "."
		if o.LatencyMs == 0 && s.instant {
			text += " If each copy is sent in response to another message, --latency 10 slows the exchange down."
		} else if o.LatencyMs == 0 {
			text += " If a timer sends it, check the timer's interval."
		}
	}
	if s.spins {
		text += " If a loop polls, make it block or sleep."
	}
	if s.computes {
		text += " Check whether the program loops over data that keeps growing."
	}
	if s.tooLong && !hasSymptoms {
		text += " A shorter --time-limit may give a verdict."
	}

	text += fmt.Sprintf(" If this work is intended, raise the limit with --max-work %d.", raised)
	if len(s.Stack) > 0 && !s.computes { // A goroutine that computes has usually finished by the time the run stops.
		text += " When the run was stopped: " + strings.Join(s.Stack, "; ") + "."
	}
	return text
}

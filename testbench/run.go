package testbench

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/actor"
	"eddy/internal/actorkit/stalls"
	"eddy/internal/cluster"
	"eddy/internal/cluster/network"
	"eddy/internal/findings/goroutines"
	"eddy/internal/logformat/overload"
	"eddy/internal/nodekit/overrides"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// Run is the raw result of a run, before its history is checked.
type Run struct {
	History     history.History
	Net         network.Stats
	Problems    []checker.Problem // protocol violations that make the run invalid
	Tolerated   []checker.Problem // protocol violations that Maelstrom tolerates
	Errors      []string          // error replies to clients, by code
	Ineffective []string          // describes each action or fault that had no effect; also included in Warnings
	Warnings    []string          // for example, that the test bench was too slow
	Interrupted bool              // the run was stopped early
	Started     time.Time         // start time, on the clock that the nodes' logs use; zero if unknown
	Elapsed     time.Duration
	Late        cluster.Delays // how late operations started when a worker was free (scheduling delay)
	Held        cluster.Delays // how long operations waited for a free worker (queueing delay)
	// Delivery is how late messages reached the nodes or, if that is worse under an open-loop load, the clients. It is
	// measured only in real-time runs.
	Delivery  cluster.Delays
	PerSecond float64          // operations per second in the main phase
	Usage     Usage            // resources that the node processes used
	Types     map[string]int64 // counts by type for a sample of the messages between nodes
	Actors    Actors           // statistics of the nodes' actors
	// Convergence measures how long values took to spread from the first node to the last. It is nil if the
	// workload's checker already reports this metric.
	Convergence *checker.Quantiles
	// LostInPartition becomes [checker.Options.LostInPartition].
	LostInPartition func(node string, from, until time.Duration) bool `json:"-"`
	// Runaway describes the message traffic if the nodes never stop sending. It is empty otherwise.
	Runaway string
	// Races are the data races that Go's race detector found in the nodes; see [goroutines.Races].
	Races []string
	// Panics has a problem for each source position at which actors or handlers panicked, unless a fault excuses that.
	Panics []checker.Problem
	// Blocked has a problem for each of the first few handlers that a node's watchdog has reported, and that never
	// returned.
	Blocked []checker.Problem
	// Pauses lists the goroutine pauses in simulated programs, in order.
	Pauses []goroutines.Pause
	// PowerCuts are the kills of simulated nodes that have files, in order.
	PowerCuts []PowerCut
	// Unanswered describes the requests that got no reply although no fault was active. It is empty if there are none.
	Unanswered string
	// Hang names the nodes that left such requests unanswered.
	Hang Hang
	// Unready names the nodes that have not replied to init or topology since their last start.
	Unready Hang
	// Stalls describes the stalls of actors; see [Options.Stalls].
	Stalls Stalls
	// Broken is the actor invariant whose violation ended the run, or nil if there is none.
	Broken *actor.InvariantError
	// Abandoned says when the simulator ended the run because a handler was blocked. It is empty otherwise.
	Abandoned string
	// Stall describes the nodes that did not serve requests again after the faults had ended.
	Stall Stall
	// Storm explains why the run was stopped, if it was stopped because its nodes did too much work.
	Storm Storm
	// Load holds the throughput and latency of a run with [Options.OpenLoop]. It is nil for other runs.
	Load *Load
	// Violations lists the violations of the rules for actors that the simulator found. A write to shared memory is a
	// failure, and the others are findings, unless [Options.StrictActors] is set.
	Violations []checker.Problem
	// Digest is a checksum of the messages that the nodes of a simulated run sent, and of their send times. For a
	// deterministic program, the same seed always gives the same digest. It is 0 for runs with real processes, and for
	// runs that did not finish.
	Digest uint64
	// Nondeterminism describes how a second run with the same seed differed from this one. It is empty if no difference
	// was found.
	Nondeterminism string
	// CommonError is the error reply that most of the unsuccessful operations received. It is zero if there is none.
	CommonError CommonError
	// Err is the reason why the run could not be executed, such as a node that did not reply to init.
	Err error
	// Stored is nil unless the run has been read from its files.
	Stored *Stored `json:"-"`

	blockedByKills time.Duration // how long all clients were waiting for killed nodes
	maintained     []string      // the maintenance faults that were performed
	added          addedDelays
	talked         bool  // see [traffic]
	extended       bool  // all Problems arose during the extension; see [Runner.extend]
	probed         bool  // see [Runner.Probing]
	bareErr        error // Err without the advice that guesses why a node is silent
}

// Stored holds the options of the checker that [Check] cannot derive for a run that has been read from its files. The
// fields have the same meaning as in [checker.Options].
type Stored struct {
	NodeOf      func(process int) string // nil if the run's files do not record it
	Stopped     string
	Unfinished  bool
	SearchBytes int
	SearchTime  time.Duration

	// Findings is no option of the checker. It has the stored problems that fail a run only with [Options.Strict].
	Findings []checker.Problem
}

// nodeOf returns a function that maps a client process to its node, or nil if that is unknown.
func (r *Run) nodeOf(o *Options) func(process int) string {
	if r.Stored != nil {
		return r.Stored.NodeOf
	}
	return o.NodeOf()
}

// stopped returns the reason why the test bench stopped the run, or "" if it did not or if that does not affect the
// verdict. It also reports whether the run's operations were incomplete at that point.
func (r *Run) stopped(strict bool) (reason string, unfinished bool) {
	switch {
	case r.Stored != nil:
		return r.Stored.Stopped, r.Stored.Unfinished
	case r.Abandoned != "":
		return r.Abandoned, true
	case r.Broken != nil && r.extended && !strict:
		return "", !r.probed
	case r.Broken != nil:
		const format = "the run was stopped at %.3f s, when the invariant %q broke"
		return fmt.Sprintf(format, r.Broken.At.Seconds(), r.Broken.Name), true
	case r.Storm.inExtension && (!strict || r.Storm.warning == ""): // See [Run.beyond].
		return "", r.Storm.unfinished
	}
	return r.Storm.Text, r.Storm.unfinished
}

// beyond returns the problems that Maelstrom does not check for. They are not attributed to any node.
func (r *Run) beyond(o *Options) (all []checker.Problem) {
	if o.Strict || o.Lenient { // Otherwise races are among the failures.
		all = goroutines.Problem(r.Races)
	}
	if o.Lenient && !o.Strict { // Otherwise blocked handlers are among the failures.
		for _, p := range r.Blocked {
			all = append(all, checker.Problem{Kind: p.Kind, Text: p.Kind + ": " + p.Text})
		}
	}
	return append(all, r.findings()...)
}

// findings returns the problems that fail a run only with [Options.Strict].
func (r *Run) findings() (all []checker.Problem) {
	if r.Stored != nil {
		all = slices.Clone(r.Stored.Findings)
	}
	if r.Runaway != "" {
		all = append(all, checker.Problem{Kind: "runaway", Text: r.Runaway + "."})
	}
	if r.Unanswered != "" {
		all = append(all, checker.Problem{Kind: "no reply", Text: r.Unanswered + ".", Stack: r.Hang.Stack})
	}
	if r.Stall.Text != "" {
		all = append(all, checker.Problem{Kind: checker.NoProgress, Text: r.Stall.Text + ".", Stack: r.Stall.Stack})
	}
	if r.Storm.inExtension && r.Storm.warning == "" { // The nodes are not to blame for a limit of the simulator.
		all = append(all, checker.Problem{Kind: checker.NoProgress, Text: r.Storm.Text + "."})
	}
	return all
}

// Failures returns the value of [checker.Results.Failures] for a run with the given options.
func (r *Run) Failures(o *Options) []checker.Problem {
	switch {
	case o.Lenient && o.Strict:
		return r.Blocked
	case o.Lenient:
		return nil
	}

	all := slices.Concat(r.Panics, r.Blocked)
	if !o.Strict { // Otherwise races are among the problems.
		all = append(all, goroutines.Problem(r.Races)...)
	}
	for _, p := range r.Violations {
		if isFailure(p, o) {
			all = append(all, p)
		}
	}
	return all
}

// allowed returns the value of [checker.Results.Allowed] for a run with the given options. [Outcome.Note] adds the
// violations of the rules for actors.
func (r *Run) allowed(o *Options) []checker.Problem {
	switch {
	case o.Lenient && o.Strict:
		return slices.Clone(r.Panics)
	case o.Lenient:
		return slices.Concat(r.Panics, r.Blocked, goroutines.Problem(r.Races), r.findings())
	case o.Strict:
		return nil
	}
	return r.findings()
}

// isFailure reports whether a violation of the rules for actors belongs to [checker.Results.Failures]. With
// [Options.StrictActors], every violation is among the problems instead.
func isFailure(violation checker.Problem, o *Options) bool {
	return violation.Kind == checker.SharedMemory && !o.Lenient && !o.StrictActors
}

// diagnoseUnready adds the stacks of the nodes in r.Unready, if they are known, to the error and the problems that
// concern these nodes.
func (r *Run) diagnoseUnready() {
	stack := r.Unready.Stack
	if len(stack) == 0 {
		return
	}

	if r.bareErr != nil {
		r.Err = fmt.Errorf("%w\n%s", r.bareErr, strings.Join(stack, "\n"))
	}

	unready := func(id string) bool { return slices.Contains(r.Unready.Nodes, id) }
	for i, p := range r.Problems {
		if p.Kind == cluster.KindNoInit && (unready(p.Node) || slices.ContainsFunc(p.Others, unready)) {
			r.Problems[i].Stack = stack
		}
	}
}

// A Hang describes the nodes that never answered a request, although no fault was active.
type Hang struct {
	Nodes []string      // ordered by their first unanswered request
	Stack []string      // where their goroutines are blocked at the end of the run, if the engine reports it
	First time.Duration // when the first of those requests timed out
}

// Stalls describes the stalls of the actors in a run.
type Stalls struct {
	Made    []stalls.Stall // the stalls in order of start time; truncated in a very long run
	Count   int
	Longest time.Duration
}

// Usage holds the resources that the node processes used. It is zero if they were not measured.
type Usage struct {
	CPU       time.Duration // total CPU time of all processes
	PeakBytes int64         // highest peak memory of any process
}

// Actors aggregates the statistics of the actors of all nodes, since each node's last restart. It is zero if the nodes
// have no actors.
type Actors struct {
	Handled uint64 // number of messages handled
	Refused int    // messages that were rejected or dropped because a mailbox was full
	Deepest int    // highest number of messages queued in any mailbox (high-water mark)
	Busiest string // node and path of the actor with the deepest mailbox
	// Hottest is the path of the actor that spent the largest share of the time in its handlers, and BusyShare is that
	// share, from 0 to 1. In the simulator, they need a service time.
	Hottest   string
	BusyShare float64
	// Imbalance describes a shard that was much busier than the others of its group. It is empty if there was none.
	Imbalance string
	// ReaderBusy is the largest share of the time in which a node's stdin reader decoded and routed messages. It
	// is measured only for real processes, with [Options.OpenLoop].
	ReaderBusy float64
	// Rejecting is the path of the actor whose mailbox has rejected the most messages.
	Rejecting string
	// Waited is set if a message from the network was ever queued behind another one in a simulated node.
	Waited bool
	// DeepestWatched is like Deepest, but covers only the actors selected by [Actors.Watch]. If no actors are
	// selected, it covers all of them.
	DeepestWatched int
	// Defaults lists the settings of --actor that equal the program's own, such as "a:mailbox=256;b:overflow=reject".
	Defaults string

	rejected int    // number of messages rejected by the actor named in Rejecting
	watched  string // patterns, joined by [overrides.Separator]; a slice would make Actors incomparable
}

// Watch selects the actors whose mailboxes are changed by the given --actor values. Call it before [Actors.Add].
func (a *Actors) Watch(actorFlags []string) {
	all, _ := overrides.ParseAll(actorFlags) // Options.Validate reports errors.
	var patterns []string
	for _, o := range all {
		if o.ChangesMailbox() {
			patterns = append(patterns, o.Pattern)
		}
	}
	a.watched = strings.Join(patterns, overrides.Separator)
}

func (a *Actors) watches(path string) bool {
	for pattern := range strings.SplitSeq(a.watched, overrides.Separator) {
		if pattern == "" || (overrides.Override{Pattern: pattern}).Matches(path) {
			return true
		}
	}
	return false
}

// Add adds one actor's statistics.
func (a *Actors) Add(node string, s actor.Stats) {
	a.Handled += s.Received
	a.Refused += s.Rejected
	if s.Rejected > a.rejected {
		a.Rejecting = s.Path
		a.rejected = s.Rejected
	}

	if s.Deepest > a.DeepestWatched && a.watches(s.Path) {
		a.DeepestWatched = s.Deepest
	}
	if s.Deepest > a.Deepest {
		a.Deepest = s.Deepest
		a.Busiest = node + " " + s.Path
	}
}

// Overdue reports whether a request that a node received at the given time should have been answered by now: no fault
// is active, and the clients' timeout has passed since both the request and the end of the last fault.
func (c *Runner) Overdue(received time.Duration) bool { return c.cluster.Silence.Overdue(received) }

// measure returns the metrics of a run whose operations are complete.
func (c *Runner) measure() Run {
	if c.measured != nil {
		return *c.measured
	}

	var actors Actors
	actors.Watch(c.options.Overrides)
	return Run{
		Actors:    actors,
		Net:       c.network.Stats(),
		Errors:    c.cluster.Inspector.Errors.Rows(),
		Late:      c.rate.late.Summary(),
		Held:      c.rate.held.Summary(),
		PerSecond: c.rate.perSecond(),
		Types:     c.traffic.types(),
		Runaway:   c.traffic.finding(len(c.cluster.Nodes), c.rate.started, c.rate.stopped),
		Load:      c.load(),

		LostInPartition: c.traffic.lostInPartition(),

		CommonError:    c.commonError(),
		blockedByKills: c.workers.blocked,
		maintained:     c.maintenance.done,
		added:          c.added,
		talked:         c.traffic.talked,
	}
}

// Run returns the result of a run that has ended.
func (c *Runner) Run() Run {
	storm := c.work.found
	for _, n := range c.cluster.Nodes {
		c.cluster.Inspector.Unfinished(n)
	}
	silent := make(map[*cluster.Node]bool)
	if !storm.unfinished {
		silent = c.cluster.AddSilences(c.silent)
	}

	run := c.measure()
	run.History = c.entries.history
	run.Interrupted = c.interrupted
	run.Elapsed = c.clock.Now()
	run.Problems = c.cluster.Findings.Problems(false)
	run.Tolerated = c.cluster.Findings.Problems(true)
	run.extended = c.extended && !c.onlyConfirms(silent)
	run.probed = c.Probing()
	run.Unready.Nodes = c.cluster.Setup.Silent()
	run.Err, run.bareErr = c.cluster.Setup.Err()

	for i, p := range run.Problems {
		if p.Kind == cluster.KindSilence {
			run.Problems[i].Text = strings.TrimSpace(p.Text + " " + c.cluster.UnansweredBetweenNodes(silent))
		}
	}

	run.Storm = storm
	if storm.unfinished {
		run.Runaway = "" // The storm describes the same traffic.
	} else if !c.interrupted {
		run.Unanswered = c.cluster.Unanswered.Finding(silent)
		run.Stall = c.progress.stall()
		run.Hang.Nodes = c.cluster.Unanswered.Nodes()
		run.Hang.First = c.cluster.Unanswered.FirstTimeout()
		if !c.Probing() { // Otherwise the check for progress has decided.
			run.Warnings = append(run.Warnings, c.cluster.Undecided(silent)...)
		}
	}

	c.addWarnings(&run, silent)
	return run
}

// addWarnings adds the warnings about how the run ended, its actions, its rate and its clients. silent holds the nodes
// that have stopped replying.
func (c *Runner) addWarnings(run *Run, silent map[*cluster.Node]bool) {
	warn := func(texts ...string) { run.Warnings = append(run.Warnings, texts...) }

	if c.interrupted {
		warn(fmt.Sprintf("The run was interrupted after %v with operations still pending, "+
			"so some values may appear to be lost.", report.Brief(run.Elapsed)))
	}
	if c.silent {
		warn(c.cluster.Silence.Warning(c.options.TimeLimit))
	}

	run.Ineffective = slices.Clone(c.hands.Ineffective)
	for _, a := range c.options.Actions {
		if a.At > run.Elapsed {
			text := fmt.Sprintf("The action %q had no effect: the run had already ended.", a)
			run.Ineffective = append(run.Ineffective, text)
		}
	}
	warn(run.Ineffective...)

	if !c.silent && !run.Storm.unfinished {
		rejected := func(op history.Op) bool {
			_, found := overload.FindRejection(op.Error)
			return found
		}
		hung := len(silent)+len(run.Hang.Nodes) > 0 || slices.ContainsFunc(run.History, rejected)
		warn(c.rate.warnings(&c.options, run.History, c.threads.workers, hung, c.added)...)
	}

	nodes := c.cluster.Nodes
	if workers := c.threads.workers; workers < len(nodes) {
		warn(fmt.Sprintf("%d clients for %d nodes: %s and later nodes have no client. "+
			"Use --concurrency 1n for one client per node.", workers, len(nodes), nodes[workers].ID))
	}
	if w := c.workload; w.GroupsOf != nil && w.GroupsOf(len(nodes)) == 2 {
		warn("With one node, each key has one client that reads and one that writes, as in Maelstrom. " +
			"Writes to a key are therefore never concurrent.")
	}

	if ignored := c.cluster.IgnoredText(); ignored != "" {
		warn(ignored)
	}
	warn(c.cluster.Findings.Warnings()...)
}

package testbench

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/internal/base/lazy"
	"eddy/internal/base/setting"
	"eddy/internal/cluster"
	"eddy/internal/cluster/action"
	"eddy/internal/cluster/machine"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/cluster/network"
	"eddy/internal/findings/goroutines"
	"eddy/internal/nodekit/kvservice"
	"eddy/internal/nodekit/overrides"
	"eddy/workload"
	"eddy/workload/checker"
)

// Options configures a run. Most fields correspond to a flag. Where Maelstrom has the same flag, the name, meaning and
// default are the same as in Maelstrom. Start from the value that [Defaults] returns.
type Options struct {
	Workloads         workload.Workloads // available workloads; Workload selects one by name
	Workload          string
	NodeCount         int      // number of nodes, named from n0; if 0, NodeNames or n1 to n5 are used
	NodeNames         []string // names of the nodes if NodeCount is 0
	Concurrency       string   // number of workers; 2n means two per node
	Rate              float64
	TimeLimit         time.Duration
	LatencyMs         int64
	LatencyDist       network.Distribution // "constant", "uniform" or "exponential"
	Nemesis           []string
	NemesisInterval   time.Duration
	Topology          string
	Availability      string // empty, "total", or the fraction of operations that must succeed
	ConsistencyModels []string
	Operations        workload.Options // parameters of the operation generator, such as the number of keys

	Bin        string   // program that runs a node
	Args       []string // arguments for Bin
	Env        []string // extra environment variables for Bin, each as name=value
	LogStderr  bool
	LogNetSend bool
	LogNetRecv bool

	// The remaining options have no equivalent in Maelstrom.

	Seed          uint64        // seeds all random choices
	Recovery      time.Duration // time between the last fault and the final reads
	IdealDelivery bool          // deliver messages without head-of-line blocking; see package network
	// Jitter is the median delay that a real process adds to the latency of a message. The simulator delays its actors
	// by the same amount, and starts the nodes at different times. Zero selects exact timing.
	Jitter        time.Duration
	Bandwidth     int64         // bytes per second in each direction of a link between nodes; 0 for no limit
	ClientTimeout time.Duration // timeout for a request; the default lets the workload choose
	// StoreBytesMax is the approximate limit on the size of the recorded files. Beyond it, messages.jsonl holds
	// only a sample of the messages. Zero means no limit.
	StoreBytesMax int64
	ServiceTime   time.Duration   // virtual time that a step of a simulated program takes
	WASM          bool            // build simulated Go programs as WebAssembly
	Pauses        string          // when goroutines of simulated programs pause; see [goroutines.ParsePauses]
	Race          bool            // build simulated Go programs with the race detector
	Loss          float64         // probability that a message between nodes is lost; applies to the whole run
	Faults        nemesis.Options // see go doc eddy/internal/cluster/nemesis.Options
	Actions       []action.Action // faults and requests at given times, from [ParseActions]; simulator only
	// IndependentStreams gives each message, the operations and the faults their own streams of random numbers. It is
	// optional in the simulator; the real-time engine always enables it.
	IndependentStreams bool
	// SameWorld makes the operations, faults and latencies depend only on the seed, not on how the nodes are
	// configured, so that configurations can be compared. It implies IndependentStreams.
	SameWorld bool
	Preempt   int      // number of times that a link is stalled; simulator only
	Branches  []Branch // points at which the run is reseeded, sorted by time; simulator only
	// Spared, if not nil, reports whether message losses, partitions and kills are suppressed at the given time. The
	// run is unaffected until Spared first returns true. Package explain uses it to test whether a fault caused a
	// failure.
	Spared func(at time.Duration) bool
	// OperationCount, if positive, selects an ordered run, in which [Order] rather than timing determines the next
	// step, such as which message is delivered. It is the number of operations that follow the initial one.
	OperationCount int
	Order          Order
	// KillProcess makes a kill terminate only the process, like kill -9, instead of cutting the power of its machine.
	// It applies only to the simulator.
	KillProcess bool
	// CrashModel selects what survives a power cut in the simulator: "strict", which is the default, or "ext4".
	CrashModel string
	// MaxWork multiplies the bound on the messages, bytes and steps of a simulated run. A run that exceeds the bound is
	// stopped; see [Run.Storm]. Zero means 1.
	MaxWork int
	// StopEarly checks the history of a simulated run now and then, and stops the run if no later operation could make
	// it valid. Otherwise only an expensive run is stopped for that reason. It has no effect unless the workload sets
	// [checker.Checker.ChecksUnfinished].
	StopEarly bool
	// ShareLists is the minimum size in bytes at which a list that a client reads is stored as a [history.List]; a
	// typical value is [history.ListBytesMin]. If it is 0, the history stores every list in full and grows
	// quadratically with the number of operations.
	ShareLists int
	// KillsForget tolerates the loss of values that only killed nodes held: they are reported as forgotten, not lost;
	// see [checker.Options].
	KillsForget bool
	// Strict also fails runs for violations that Maelstrom does not check; see [checker.Options].
	Strict bool
	// Lenient gives Maelstrom's verdict: it allows panics, and reports data races, writes to shared memory and the
	// violations that Maelstrom overlooks as findings. Strict and StrictActors still fail a run for their findings.
	Lenient bool
	// StrictActors also fails simulated runs that violate the rules for actors; see [Run.Violations]. An explicit
	// --strict flag sets it; the strict mode that a Gossip Glomers challenge enables does not.
	StrictActors bool
	// Record makes nodes built with package node record their execution, so that it can be replayed. It applies only to
	// local processes.
	Record bool
	// NoActorChecks disables the simulator's checks of the rules for actors and of their invariants.
	NoActorChecks bool
	// Stalls varies the speed of simulated actors. With "on", half of the seeds stall individual actors for a while
	// and start requests in bursts; such runs use independent random streams. The empty string means "off".
	// docs/sim.md describes the other values, and [Options.DefaultStalls] returns the default that eddy sim uses.
	Stalls string
	// Overrides change the options of the nodes' actors; see [eddy/actor/node.Options.Actors].
	Overrides []string
	// Trace selects what the simulated programs of Bin trace, if they are built on Eddy; its destination is ignored. It
	// is an option of the run, because the statements that trace move the program's pauses.
	Trace node.TraceOptions
	// PauseModules lists the dependencies of a simulated Go program in which goroutines may pause at every statement.
	PauseModules []string
	// SkipOperations lists operations of the workload that clients do not perform, such as "cas".
	SkipOperations []string
	// NoProgressCheck ends a run when its operations are complete, as Maelstrom does, even if requests are still
	// failing. Otherwise the test bench ends the faults and retries those requests; see [Run.Stall].
	NoProgressCheck bool
	// OpenLoop generates open-loop load: operations are scheduled regardless of how fast the nodes reply. An operation
	// that is due while all clients are busy starts as soon as one is free. The run measures [Run.Load], and stores
	// neither history nor messages. Only two clients per node make final reads.
	OpenLoop bool
	// LoadTest marks an open-loop run that measures capacity. Its load and its time limit begin once the cluster has
	// served several operations in a row. Those operations are in the history, but not in [Load].
	LoadTest bool
}

// ParseActions returns the value of [Options.Actions] for a text in the syntax of eddy help actions.
func ParseActions(text string) ([]action.Action, error) { return action.Parse(text) }

// Defaults returns the options of a run for which no flags are given. It selects the first of the workloads.
func Defaults(workloads ...workload.Workloads) Options {
	o := Options{Workloads: slices.Concat(workloads...), ClientTimeout: clientTimeoutDefault}
	if len(o.Workloads) > 0 {
		o.Workload = o.Workloads[0].Name
	}
	o.Settings().Fill()
	return o
}

// Settings describes the options that are flags, including the options of the faults. [Options.Validate] also checks
// the other options.
func (o *Options) Settings() setting.List {
	all := slices.Concat(o.clusterSettings(), o.workloadSettings(), o.processSettings(), o.runSettings(),
		o.simulatorSettings(), o.scheduleSettings())
	for _, f := range o.Faults.All() {
		all = append(all, f.Settings...)
	}
	return all
}

// clusterSettings describes Maelstrom's flags for the nodes, the clients and the network.
func (o *Options) clusterSettings() setting.List {
	return setting.List{
		{
			Name:      "node-count",
			Field:     &o.NodeCount,
			Max:       NodesMax,
			Help:      "number of nodes (default 5: n1 to n5)",
			Rejection: fmt.Sprintf("expected an integer from 1 to %d", NodesMax),
		},
		{Name: "nodes", Field: &o.NodeNames, Help: "`names` of the nodes, comma-separated, instead of {node-count}"},
		{Name: "concurrency", Field: &o.Concurrency, Default: "1n", Help: "`number` of clients; 2n is two per node"},
		{
			Name:      "rate",
			Field:     &o.Rate,
			Default:   5.0,
			Min:       0,
			Max:       1e6,
			Help:      "average number of operations per second",
			Rejection: "expected a number of operations per second from 0 to 1000000",
		},
		{
			Name:      "time-limit",
			Field:     &o.TimeLimit,
			Default:   60 * time.Second,
			Help:      "how long clients keep starting new operations",
			Rejection: "expected a positive duration, such as 20",
		},
		{
			Name:      "latency",
			Field:     &o.LatencyMs,
			Max:       cluster.LatencyMsMax,
			Help:      "mean latency between nodes",
			Rejection: fmt.Sprintf("expected a whole number of milliseconds from 0 to %d", cluster.LatencyMsMax),
		},
		{
			Name:      "latency-dist",
			Field:     &o.LatencyDist,
			Default:   network.Constant,
			Choices:   setting.Names(network.Distributions()...),
			Help:      "distribution of latencies",
			Rejection: oneOf(setting.Names(network.Distributions()...)),
		},
		{
			Name:  "nemesis",
			Field: &o.Nemesis,
			Help:  "`faults` to inject, comma-separated: " + strings.Join(faultNames(), ", "),
		},
		{
			Name:      "nemesis-interval",
			Field:     &o.NemesisInterval,
			Default:   10 * time.Second,
			Help:      "mean time between faults",
			Rejection: "expected a positive duration, such as 10",
		},
		{
			Name:      "topology",
			Field:     &o.Topology,
			Default:   "grid",
			Choices:   workload.Topologies(),
			Help:      "network topology to suggest to broadcast nodes",
			Rejection: oneOf(workload.Topologies()),
		},
	}
}

// workloadSettings describes the flags for the operations and their checker.
func (o *Options) workloadSettings() setting.List {
	ops := &o.Operations
	defaults := workload.DefaultOptions()

	return setting.List{
		{
			Name:  "availability",
			Field: &o.Availability,
			Help:  "`fraction` of operations that must succeed, such as 0.99, or total",
		},
		{
			Name:  "consistency-models",
			Field: &o.ConsistencyModels,
			Help:  "transactions: `models` to check, comma-separated",
		},
		{
			Name:      "key-count",
			Field:     &ops.KeyCount,
			Max:       workload.KeyCountMax,
			Help:      "transactions, kafka and lock: number of keys in use at a time (default depends on the workload)",
			Rejection: fmt.Sprintf("expected an integer from 1 to %d", workload.KeyCountMax),
		},
		{
			Name:      "min-txn-length",
			Field:     &ops.MinTxnLength,
			Default:   defaults.MinTxnLength,
			Max:       max(1, ops.MaxTxnLength),
			Help:      "transactions: minimum number of operations per transaction",
			Rejection: "expected an integer from 1 to {max-txn-length}",
		},
		{
			Name:      "max-txn-length",
			Field:     &ops.MaxTxnLength,
			Default:   defaults.MaxTxnLength,
			Max:       workload.TxnLengthMax,
			Help:      "transactions: maximum number of operations per transaction",
			Rejection: fmt.Sprintf("expected an integer from 1 to %d", workload.TxnLengthMax),
		},
		{
			Name:      "max-writes-per-key",
			Field:     &ops.MaxWritesPerKey,
			Default:   defaults.MaxWritesPerKey,
			Help:      "transactions and kafka: number of writes to a key before a new key replaces it",
			Rejection: "expected a positive integer",
		},
		{
			Name:  "official-clients",
			Field: &ops.OfficialClients,
			Help:  "kafka: send the requests of Maelstrom 0.2.3, as the challenges do (docs/verdicts.md)",
		},
		{
			Name:  "skip-operations",
			Field: &o.SkipOperations,
			Help:  "`operations` that the nodes do not support, such as cas, comma-separated",
		},
	}
}

// processSettings describes the flags that select the nodes' program and what is printed about it.
func (o *Options) processSettings() setting.List {
	return setting.List{
		{Name: "bin", Field: &o.Bin, Help: "`program` that runs a node (default: eddy serve <workload>)"},
		{Name: "log-stderr", Field: &o.LogStderr, Help: "print what nodes write to stderr"},
		{Name: "log-net-send", Field: &o.LogNetSend, Help: "print each message when it is sent"},
		{Name: "log-net-recv", Field: &o.LogNetRecv, Help: "print each message when it is received"},
	}
}

// runSettings describes Eddy's own flags for the network, the actors, the kills and the verdict.
func (o *Options) runSettings() setting.List {
	return setting.List{
		{Name: "seed", Field: &o.Seed, Help: "seed for all random choices (default: random)"},
		{
			Name:      "recovery",
			Field:     &o.Recovery,
			Default:   10 * time.Second,
			Min:       0,
			Help:      "time between the last fault and the final reads",
			Rejection: "expected a non-negative duration, such as 10s",
		},
		{
			Name:  "ideal-delivery",
			Field: &o.IdealDelivery,
			Help: "deliver each message when it is due, " +
				"even if an earlier message to the same node is still in flight",
		},
		{
			Name:  "jitter",
			Field: &o.Jitter,
			Max:   jitterMax,
			Help: "median `time` that processes add to a message between nodes; simulated nodes then also start at " +
				"different times; 0 is exact timing (default: " + machine.Format(machine.Jitter) +
				" in simulated challenges and benchmarks; docs/sim.md)",
			Rejection: fmt.Sprintf("expected a duration from 0 to %v, such as 1ms", jitterMax),
		},
		{
			Name:  "bandwidth",
			Field: &o.Bandwidth,
			Help: "bytes per second of the messages on each link between nodes, such as 500kB or 4MB " +
				"(default: unlimited)",
			Rejection: "expected a non-negative number of bytes per second; 0 means no limit",
		},
		{
			Name:      "p-loss",
			Field:     &o.Loss,
			Max:       1,
			Help:      "`probability` that a message between nodes is lost; applies to the whole run",
			Rejection: "expected a probability from 0 to 1",
		},
		{
			Name:  "strict",
			Field: &o.Strict,
			Help: "also fail a run for findings, such as nodes that make no progress (docs/verdicts.md); " +
				"a challenge enables it only without {bin}, and never for kafka",
		},
		{
			Name:  "lenient",
			Field: &o.Lenient,
			Help:  "allow most of what Maelstrom overlooks (docs/verdicts.md)",
		},
		{
			Name:  "actor",
			Field: &o.Overrides,
			Help: "override the options of actors whose paths match a pattern, such as 'gossip/link/*:mailbox=16'; " +
				"the keys are mailbox, overflow, on-demand, shards, interval and service-time; " +
				"repeatable (docs/benchmarks.md)",
		},
		{
			Name:  "strict-actors",
			Field: &o.StrictActors,
			Help: "simulator: fail a run in which actors break their rules (docs/actors.md); " +
				"with {bin}, eddyvet checks the source, and otherwise an explicit {strict} implies it",
		},
		{
			Name:  "no-actor-checks",
			Field: &o.NoActorChecks,
			Help:  "do not check the rules for actors, in the source or in the simulator, or their invariants",
		},
		{
			Name:  "stalls",
			Field: &o.Stalls,
			Help: "simulator: `whether` to stall actors and send requests in bursts, for half of the seeds: on, off, " +
				"or a list printed by shrinking (default: on, unless the run measures timing; docs/sim.md)",
		},
		{
			Name:  "kills-forget",
			Field: &o.KillsForget,
			Help:  "accept the loss of values that only killed nodes held: report them as forgotten, not lost",
		},
		{
			Name:  "kill-process",
			Field: &o.KillProcess,
			Help: "kill only the process, as kill -9 does: unsynced writes survive, and peers see a connection reset " +
				"(default: a power cut)",
		},
		o.crashModelSetting(),
	}
}

// simulatorSettings describes the flags for the limits of a run, and for how programs are simulated.
func (o *Options) simulatorSettings() setting.List {
	return setting.List{
		{
			Name:      "max-work",
			Field:     &o.MaxWork,
			Help:      "`factor` by which to raise the limit on messages and steps in a simulated run (docs/sim.md)",
			Rejection: "expected a positive integer, such as 10",
		},
		{
			Name:  "stop-early",
			Field: &o.StopEarly,
			Help: "simulator, kafka and transactions: stop a run that is already invalid, as eddy glomers does " +
				"(docs/sim.md)",
		},
		{
			Name:    "store-max",
			Field:   &o.StoreBytesMax,
			Default: storeBytesMaxDefault,
			Min:     0,
			Help: "size limit for the recorded history and messages together, and for each node's recording and " +
				"stderr (under Maelstrom, only the trace records in stderr); 0 means no limit",
			Rejection: "expected a non-negative size; 0 means no limit",
		},
		{
			Name:      "service-time",
			Field:     &o.ServiceTime,
			Help:      "virtual time that an actor, or a program of --bin, takes to handle a message",
			Rejection: "expected a non-negative duration, such as 1ms",
		},
		{
			Name:  "wasm",
			Field: &o.WASM,
			Help:  "with {bin}: build Go packages as WebAssembly instead of native code (docs/sim.md)",
		},
		{
			Name:  "pauses",
			Field: &o.Pauses,
			Help: "with {bin}: `how` goroutines pause: often, rarely, priorities, never, or a list printed by " +
				"shrinking (default: often, but never in eddy bench or if the run measures actors; docs/sim.md)",
		},
		{
			Name:  "pause-modules",
			Field: &o.PauseModules,
			Help: "with {bin}: Go `modules` in which goroutines pause at every statement, comma-separated; " +
				"other dependencies pause only at locks and channels, and not at all in WebAssembly",
		},
		{
			Name:  "race",
			Field: &o.Race,
			Help:  "with {bin}: build Go packages with the race detector, and report data races; not for WebAssembly",
		},
	}
}

// scheduleSettings describes the flags that script a run or control its random choices.
func (o *Options) scheduleSettings() setting.List {
	return setting.List{
		{
			Name:  "actions",
			Field: &o.Actions,
			Help:  "faults and requests at given times, such as '1.5s cut n1 n2; 4s heal' (see eddy help actions)",
		},
		{
			Name:  "apart",
			Field: &o.IndependentStreams,
			Help: "use a separate random stream for each message, operation and fault, " +
				"so that removing one does not affect the others",
		},
		{
			Name:  "same-world",
			Field: &o.SameWorld,
			Help: "give every configuration the same operations, faults and latencies for a given seed, " +
				"as eddy bench does",
		},
		{
			Name:      "preempt",
			Field:     &o.Preempt,
			Max:       preemptionsMax,
			Help:      "`number` of times to stall a node's messages",
			Rejection: fmt.Sprintf("expected an integer from 0 to %d", preemptionsMax),
		},
		{
			Name:  "branch",
			Field: &o.Branches,
			Help:  "reseed all random choices at a given time, such as 1.5s=7; repeatable",
		},
		{
			Name:  "operations",
			Field: &o.OperationCount,
			Help: "do an ordered run of `n` operations, in which the order of events is chosen explicitly " +
				"instead of by timing (see eddy help seeds)",
			Rejection: "expected a positive integer",
		},
		{
			Name:  "order",
			Field: &o.Order,
			Help:  "with {operations}: the sequence of choices to follow, as printed by a search",
		},
	}
}

// faultNames returns the names that [Options.Nemesis] may contain.
func faultNames() []string { return append(nemesis.Known(), nemesis.Maintenance()...) }

func oneOf(names []string) string { return "expected one of " + strings.Join(names, ", ") }

// clientTimeoutDefault is the request timeout for workloads that do not specify their own.
const clientTimeoutDefault = 5 * time.Second

// storeBytesMaxDefault is the default value of [Options.StoreBytesMax]. It is enough for about 1.5 million messages.
const storeBytesMaxDefault int64 = 512 << 20

// These upper bounds ensure that a mistyped option is rejected instead of exhausting the machine's resources.
const (
	NodesMax  = cluster.NodesMax
	jitterMax = time.Second
)

func (o *Options) layout() cluster.Layout {
	return cluster.Layout{Count: o.NodeCount, Names: o.NodeNames, Concurrency: o.Concurrency}
}

// Nodes returns the names of the nodes.
func (o *Options) Nodes() []string { return o.layout().Nodes() }

// Workers returns the number of workers. The options must be valid.
func (o *Options) Workers() int {
	workers, err := o.clients().Workers()
	if err != nil {
		panic("testbench: " + err.Error())
	}
	return workers
}

// NodeOf returns a function that maps a client process to the name of its node. The options must be valid.
func (o *Options) NodeOf() func(process int) string { return o.clients().NodeOf() }

// Validate checks all options. The error names each invalid option, its value, and the allowed values.
func (o *Options) Validate() error {
	var faults []error
	check := func(ok bool, name string, value any, allowed string, args ...any) {
		if !ok {
			faults = append(faults, setting.Reject(name, value, allowed, args...))
		}
	}

	w, err := o.Workloads.Named(o.Workload)
	check(err == nil, "workload", o.Workload, "one of "+strings.Join(o.Workloads.Names(), ", "))
	for _, s := range o.Settings() {
		if err := s.Check(); err != nil {
			faults = append(faults, err)
		}
	}
	check(o.knowsCrashModel(), "crash-model", o.CrashModel, "strict or ext4")

	err = checkNodeNames(o.NodeNames)
	check(err == nil, "nodes", strings.Join(o.NodeNames, ","), "comma-separated names, such as n1,n2,n3: %w", err)
	validCount := o.NodeCount >= 0 && o.NodeCount <= NodesMax
	if validCount {
		if workers, err := o.layout().Workers(); err != nil {
			faults = append(faults, err)
		} else if w != nil && w.GroupsOf != nil {
			group := w.GroupsOf(len(o.Nodes()))
			check(workers%group == 0, "concurrency", o.Concurrency,
				"a multiple of %d clients, such as 4n, because clients of %s work in groups of two per node",
				group, o.Workload)
		}
	}

	unknown := without(o.Nemesis, faultNames())
	check(len(unknown) == 0, "nemesis", strings.Join(unknown, ","),
		"one of "+strings.Join(faultNames(), ", ")+", or '' for no faults")
	if names := o.maintenanceFaults(); len(names) > 0 && validCount {
		check(len(o.Nodes()) >= maintenanceNodesMin, "node-count", len(o.Nodes()),
			"at least %d nodes, so that a majority survives {nemesis} "+names[0], maintenanceNodesMin)
	}

	if len(o.ConsistencyModels) > 0 {
		models := o.Workloads.Models()
		isUnknown := func(model string) bool { return !slices.Contains(models, strings.TrimSpace(model)) }
		check(!slices.ContainsFunc(o.ConsistencyModels, isUnknown), "consistency-models",
			strings.Join(o.ConsistencyModels, ","), "a comma-separated list of "+strings.Join(models, ", "))
	}

	if _, err := overrides.ParseAll(o.Overrides); err != nil {
		faults = append(faults, err)
	}
	if _, err := goroutines.ParsePauses(o.Pauses); err != nil {
		faults = append(faults, err)
	}
	if err := o.checkStalls(); err != nil {
		faults = append(faults, err)
	}

	_, err = checker.ParseAvailability(o.Availability)
	check(err == nil, "availability", o.Availability, "total or a number from 0 to 1")
	check(o.ClientTimeout > 0, "client-timeout", o.ClientTimeout, "a positive duration, such as 5s")
	byTime := func(a, b Branch) int { return cmp.Compare(a.At, b.At) }
	check(slices.IsSortedFunc(o.Branches, byTime), "branch", o.Branches, "branches ordered by time")
	o.checkOrdered(check)

	for _, f := range o.Faults.All() {
		multipliesLatency := !o.Ordered() && f.NeedsLatency && o.hasFault(f.Name)
		check(o.LatencyMs > 0 || !multipliesLatency, "latency", o.LatencyMs,
			"a latency above 0, because {nemesis} "+f.Name+" multiplies it")
	}

	if skipped := strings.Join(o.SkipOperations, ","); w != nil && skipped != "" {
		allKnown := len(without(o.SkipOperations, w.Checker.Fs)) == 0
		someLeft := len(without(w.Checker.Fs, o.SkipOperations)) > 0
		check(allKnown && someLeft, "skip-operations", skipped,
			"some but not all of the operations of %s: %s", o.Workload, strings.Join(w.Checker.Fs, ", "))
		check(!o.Ordered(), "skip-operations", skipped, "no skipped operations in an ordered run")
	}

	if w != nil && len(faults) == 0 {
		faults = append(faults, action.Check(o.Actions, o.Nodes(), w.Checker.Fs))
	}
	return errors.Join(faults...)
}

var (
	nodeNameForm = lazy.Regexp(`^[A-Za-z0-9][A-Za-z0-9._-]*$`) // node names are also used in file names
	onlyDigits   = lazy.Regexp(`^[0-9]+$`)
)

func checkNodeNames(names []string) error {
	if len(names) == 1 && onlyDigits().MatchString(names[0]) {
		return setting.Errorf("to set the number of nodes, use {node-count} %s", names[0])
	}

	seen := map[string]bool{}
	for _, name := range names {
		switch {
		case !nodeNameForm().MatchString(name):
			return fmt.Errorf("%q is not a valid name; use letters, digits, dots and dashes", name)
		case wire.IsClient(name):
			return fmt.Errorf("%s is not allowed: names that start with c are reserved for clients", name)
		case slices.Contains(kvservice.Names(), name):
			return fmt.Errorf("%s is the name of a built-in service", name)
		case seen[name]:
			return fmt.Errorf("%s appears twice", name)
		}
		seen[name] = true
	}

	if len(names) > NodesMax {
		return fmt.Errorf("too many nodes: the limit is %d", NodesMax)
	}
	return nil
}

// Ineffective returns the names of the settings that have no effect on this run. These are the settings of faults that
// the run does not inject. In an ordered run they are all settings that control how faults arise, because each fault is
// an explicitly chosen step.
func (o *Options) Ineffective() (names []string) {
	if o.Ordered() {
		names = []string{"p-loss", "preempt"}
	}
	for _, f := range o.Faults.All() {
		if !o.Ordered() && o.hasFault(f.Name) {
			continue
		}
		for _, s := range f.Settings {
			names = append(names, s.Name)
		}
	}
	return names
}

// without returns the elements of names that are not in others.
func without(names, others []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(others, name) })
}

func (o *Options) hasFault(fault string) bool { return slices.Contains(o.Nemesis, fault) }

// delaysReplies reports whether the run has a fault that may delay a reply past the client's timeout.
func (o *Options) delaysReplies() bool {
	for _, f := range o.Faults.All() {
		if f.DelaysReplies && o.hasFault(f.Name) {
			return true
		}
	}
	return slices.ContainsFunc(o.Actions, action.Action.DelaysReplies) || !o.stallPlan().IsZero()
}

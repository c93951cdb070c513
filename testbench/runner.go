package testbench

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"time"

	"eddy/internal/actorkit/orders"
	"eddy/internal/cluster"
	"eddy/internal/cluster/action"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/cluster/network"
	"eddy/workload"
	"eddy/workload/history"
)

// Clock provides the time of a run, and schedules callbacks.
type Clock = network.Clock

// Node is the engine's handle for a node.
type Node = cluster.Port

// Recorder records the messages and operations of a run as they happen.
type Recorder interface {
	network.Observer
	Op(op history.Op)
}

// listRecorder is a [Recorder] that supports replies and operations that contain a [history.List]. Other recorders
// receive every list in full.
type listRecorder interface{ KnowsLists() }

// Discard is a [Recorder] that discards everything.
type Discard struct{}

func (Discard) KnowsLists()                                  {}
func (Discard) Op(history.Op)                                {}
func (Discard) Sent(time.Duration, *network.Message)         {}
func (Discard) Received(time.Duration, *network.Message)     {}
func (Discard) Lost(time.Duration, *network.Message, string) {}

// Environment holds the clock, nodes and other dependencies that an engine provides for a run.
type Environment struct {
	Clock    Clock
	Rand     *rand.Rand // source of all random choices in the run
	Nodes    []Node     // one per name in [Options.Nodes], in the same order
	Recorder Recorder   // if nil, only the history is kept
	Ended    func()     // called once, when the run is over and [Runner.Run] may be called
	// InitTimeout is how long a node may take to reply to init; the default is 10 s.
	InitTimeout time.Duration
	// JepsenPace schedules operations as Jepsen does, which gives a slightly lower rate than [Options.Rate].
	JepsenPace bool
	// ProgressLimit is how long the nodes may take to serve requests again after the faults have ended, unless
	// [Options.Recovery] is longer. If it is 0, progress is not checked.
	ProgressLimit time.Duration
	// Speed is the number of messages that the engine handles in the CPU time that a separate program needs for
	// one. It scales the limit on the work that a run may do; see [Options.MaxWork]. If it is 0, as it is for real
	// processes, only the work done at a single instant is limited.
	Speed float64
	// OnFate, if not nil, is called to report the delivery outcome of a message in transit, such as loss, delay or
	// duplication; see [network.Config].
	OnFate func(at time.Duration, m *network.Message, which int, f network.Fate)
	// Steps, if not nil, is notified of the state that a step of an ordered run touches, in cases where this is
	// known only after the step has been taken.
	Steps *orders.Search
	// OnLoad, if not nil, is called before the load of a run with [Options.OpenLoop], and again when its main
	// phase is over.
	OnLoad func(begins bool)
	// Behind, if not nil, reports whether the engine has a backlog of messages. While it has, a run with
	// [Options.OpenLoop] postpones its operations.
	Behind func() bool
}

// initTimeout is the default value of [Environment.InitTimeout].
const initTimeout = 10 * time.Second

// Runner is the test runner: it runs one test. All methods must be called on the goroutine that runs the callbacks
// of its clock.
type Runner struct {
	startup   startupPhase // used only with Options.LoadTest
	loadMeter loadMeter    // used only with Options.OpenLoop
	clock     Clock
	options   Options
	workload  *workload.Workload
	random    randomSources
	ended     func()

	network      *network.Network
	cluster      *cluster.Cluster
	entries      entries
	traffic      traffic
	work         workBound
	threads      *threads
	workers      workers
	nemesis      *nemesis.Nemesis
	hands        action.Hands
	earlyActions []action.Action // actions that became due before the main phase
	ordered      ordered

	phase       phase
	main        mainPhase
	maintenance maintenance
	final       finalPhase
	rate        rateMeter
	added       addedDelays
	bursts      burster
	progress    progress
	measured    *Run            // metrics taken before the epilogue, if there is one; see [progress]
	extended    bool            // the nodes had not failed when the extension began; see [Runner.extend]
	suspects    []*cluster.Node // the nodes that seemed silent when the extension began
	silent      bool            // the run ended because all nodes had stopped replying
	interrupted bool
}

// New returns a Runner for a run with the given options. Call [Runner.Start] to start the run.
func New(options Options, env Environment) (*Runner, error) {
	if err := options.Validate(); err != nil {
		return nil, err
	}
	w, err := options.Workloads.Named(options.Workload)
	if err != nil {
		return nil, err
	}

	if env.Recorder == nil {
		env.Recorder = Discard{}
	}
	options.Actions = action.Expand(options.Actions)

	c := &Runner{
		clock:     env.Clock,
		options:   options,
		workload:  w,
		random:    newRandomSources(&options, env.Rand),
		ended:     env.Ended,
		loadMeter: loadMeter{notify: env.OnLoad, behind: env.Behind},
		threads:   newThreads(options.Workers(), &options),
		rate:      rateMeter{jepsen: env.JepsenPace},
		bursts:    newBurster(&options),
	}

	_, discards := env.Recorder.(Discard)
	latency := network.Latency{MeanMs: options.LatencyMs, Distribution: options.LatencyDist, Jitter: options.Jitter}
	c.network = network.New(network.Config{
		Latency:       latency,
		Loss:          options.Loss,
		Bandwidth:     options.Bandwidth,
		IdealDelivery: options.IdealDelivery,
		Preemptions:   options.preemptions(),
		Spared:        options.Spared,
		OnFate:        env.OnFate,
		Recycle:       discards,
	}, env.Clock, env.Rand, counted{env.Recorder, &c.traffic, &c.work})
	c.connectParts(env)
	c.random.reseed(options.Seed, c.network)

	names := options.Nodes()
	if len(env.Nodes) != len(names) {
		return nil, fmt.Errorf("the engine has %d nodes, but the options specify %d", len(env.Nodes), len(names))
	}
	for i, name := range names {
		c.cluster.Add(name, env.Nodes[i])
	}

	c.cluster.Inspector.AddServices(c.random.services)
	for i := range c.threads.workers {
		c.workers.all = append(c.workers.all, worker{thread: i, process: i, node: names[i%len(names)]})
	}

	c.nemesis = nemesis.New(options.NemesisInterval, c.random.faults)
	return c, c.addFaults()
}

// connectParts creates the components of the run and wires them together.
func (c *Runner) connectParts(env Environment) {
	clock := c.clock
	options := &c.options
	c.cluster = cluster.New(cluster.Config{
		Clock:        clock,
		Network:      c.network,
		Names:        options.Nodes(),
		Topology:     options.Topology,
		Timeout:      options.clientTimeout(c.workload),
		SetupTimeout: options.ClientTimeout,
		InitTimeout:  cmp.Or(env.InitTimeout, initTimeout),
		Lossy:        options.Loss > 0,
		LateReplies:  options.delaysReplies(),
		KillProcess:  options.KillProcess,
		End:          func() { clock.At(clock.Now(), c.end) },
	})

	c.work = newWorkBound(c, env.Speed)
	c.entries = entries{
		clock:    clock,
		silence:  &c.cluster.Silence,
		traffic:  &c.traffic,
		work:     &c.work,
		recorder: env.Recorder,
		history:  make(history.History, 0, expectedEntries(options)),
	}

	c.progress = progress{
		clock:   clock,
		cluster: c.cluster,
		streams: make(map[streamKey]*requestStream),
		served:  make(map[string]time.Duration),
	}
	skipsProgress := options.NoProgressCheck || options.OpenLoop || options.Ordered()
	if env.ProgressLimit > 0 && !skipsProgress && options.Loss == 0 {
		c.progress.limit = max(env.ProgressLimit, options.Recovery)
	}

	c.workers = workers{
		clock:    clock,
		options:  options,
		workload: c.workload,
		cluster:  c.cluster,
		threads:  c.threads,
		entries:  &c.entries,
		random:   c.random.operations,
		ended:    c.operationEnded,
		silent:   c.endSilent,
		progress: &c.progress,
	}
	_, recordsLists := env.Recorder.(listRecorder)
	readsLists := c.workload.Checker.Lists && c.workload.NewClient == nil
	if recordsLists && readsLists && options.ShareLists > 0 {
		c.workers.lists = &history.Lists{BytesMin: options.ShareLists}
		c.cluster.Inspector.Lists = c.workers.lists
	}

	c.hands = action.Hands{Cluster: c.cluster, Record: c.entries.recordNemesis}
	if options.Ordered() {
		kind := func(body []byte) string { return cmp.Or(workload.ParseReply(body).Type, "a message") }
		c.ordered = ordered{
			clock:   clock,
			options: options,
			hold:    c.network.Hold(kind),
			known:   make(map[string]int),
			cluster: c.cluster,
			workers: &c.workers,
			entries: &c.entries,
			hands:   &c.hands,
			burst:   c.bursts.largest,
			search:  env.Steps,
			depths:  []int{0},
		}
	}
}

// expectedEntries estimates the length of the history. The estimate is capped because most runs in a sweep are short.
func expectedEntries(o *Options) int {
	const limit = 4096
	operations := float64(o.OperationCount)
	if !o.Ordered() {
		operations = o.Rate * o.TimeLimit.Seconds()
	}
	return int(min(limit, 2*(operations+float64(o.Workers()))))
}

// Start starts the run. All nodes must be ready to receive input.
func (c *Runner) Start() {
	c.phase = phaseInit
	c.cluster.Setup.SendInit(func() {
		c.phase = phaseTopology
		c.cluster.Setup.SendTopology(c.workload.Topology, c.startMain)
	})
	for _, a := range c.options.Actions {
		c.clock.At(a.At, func() { c.runAction(a) })
	}
}

// Interrupt stops the run immediately. Operations in flight get no completion in the history.
func (c *Runner) Interrupt() {
	c.interrupted = true
	c.end()
}

func (c *Runner) end() {
	if c.phase == phaseOver {
		return
	}
	if c.phase == phaseMain {
		c.stopMeters(c.clock.Now())
	}

	c.phase = phaseOver
	c.cluster.Ending.Over = true
	c.ended()
}

// The engine calls the methods below to report what the nodes do. A report is ignored if the nemesis has killed the
// node or the run has ended. Only exits and stray output still count between the end and the call of [Runner.Run].

// reporting returns the node with the given ID, or nil if reports about that node must be ignored.
func (c *Runner) reporting(id string) *cluster.Node {
	if n := c.cluster.ByID[id]; n != nil && n.State != cluster.NodeKilled && !c.cluster.Ending.Over {
		return n
	}
	return nil
}

// lingering returns the node with the given ID if the run has been completed and the node was running then, or nil.
func (c *Runner) lingering(id string) *cluster.Node {
	completed := c.cluster.Ending.Over && !c.interrupted && c.cluster.Ending.Err() == nil
	if n := c.cluster.ByID[id]; completed && n != nil && n.Ready {
		return n
	}
	return nil
}

// FromNode handles a line that node id printed to stdout, without the trailing newline. It takes ownership of line.
func (c *Runner) FromNode(id string, line []byte) {
	if n := c.reporting(id); n != nil {
		c.cluster.Inspector.Line(n, line)
		c.endIfMute(n)
	}
}

// FromNodeBorrowed is like [Runner.FromNode], but the caller may reuse line afterwards. Of a long list that repeats
// an earlier one, only the new elements are copied.
func (c *Runner) FromNodeBorrowed(id string, line []byte) {
	if n := c.reporting(id); n != nil {
		c.cluster.Inspector.BorrowedLine(n, line)
		c.endIfMute(n)
	} else if n := c.lingering(id); n != nil {
		c.cluster.Inspector.LineAfterEnd(n, line)
	}
}

// SharesLists returns the minimum size in bytes at which a list in a read reply is stored as a [history.List]
// instead of in full. It returns 0 if all lists are stored in full; see [Options.ShareLists].
func (c *Runner) SharesLists() int {
	if c.workers.lists == nil {
		return 0
	}
	return c.workers.lists.BytesMin
}

// FromNodeSharing is like [Runner.FromNode] for a message whose body ends with a list, except that the list is empty
// in line and its contents are passed in elements. It retains elements, so the caller must not modify that slice
// afterwards. It may be called only if the size threshold returned by [Runner.SharesLists] is greater than 0.
func (c *Runner) FromNodeSharing(id string, line, elements []byte) {
	if n := c.reporting(id); n != nil {
		c.cluster.Inspector.LineSharing(n, line, elements)
	}
}

// Unfinished records that a node has printed an unterminated line. waiting is the number of bytes since the last
// newline, or 0 once the line is complete. start holds the first of these bytes, up to [cluster.UnfinishedBytesMax].
func (c *Runner) Unfinished(id string, waiting int, start []byte) {
	if n := c.reporting(id); n != nil {
		c.cluster.Inspector.LineBegun(n, waiting, start)
	}
}

// LineTooLong records that a node printed a line longer than limit bytes. start is a prefix of the line.
func (c *Runner) LineTooLong(id string, start []byte, limit int) {
	if n := c.reporting(id); n != nil {
		c.cluster.Inspector.LineTooLong(n, start, limit)
	}
}

// ClosedOutput records that a node has closed its stdout but is still running.
func (c *Runner) ClosedOutput(id string) {
	if n := c.reporting(id); n != nil {
		c.cluster.Inspector.ClosedOutput(n)
	}
}

// Exited records that a node's process exited without being killed. status is a text such as "exit status 1", and
// lastStderr holds the last lines that the process wrote to stderr.
func (c *Runner) Exited(id, status string, lastStderr []string) {
	if n := cmp.Or(c.reporting(id), c.lingering(id)); n != nil {
		c.cluster.Inspector.Exited(n, status, lastStderr)
		c.endIfMute(n)
	}
}

// Carry sends a packet of a socket connection between two nodes through the simulated network; see
// [network.Network.Carry].
func (c *Runner) Carry(src, dest string, shown []byte, after time.Duration, arrive func()) time.Duration {
	return c.network.Carry(src, dest, shown, after, arrive)
}

// Lost reports that a node has become unavailable for an external reason, such as the loss of its machine. This stops
// the run.
func (c *Runner) Lost(id string, err error) {
	if !c.cluster.Ending.Over {
		c.cluster.Ending.Fail(fmt.Errorf("node %s was lost: %w", id, err))
	}
}

// Warn records a warning about node id. The argument what describes the problem, such as "does not read its stdin", and
// expected describes the correct behaviour.
func (c *Runner) Warn(id, kind, what, expected string) {
	if n := c.reporting(id); n != nil {
		c.cluster.Findings.Add(n, cluster.Finding{Kind: kind, What: what, Expected: expected, Warning: true})
	}
}

// NodeState returns the current state of the node with the given index.
func (c *Runner) NodeState(node int) string { return c.cluster.Nodes[node].Text() }

// IsCut reports whether a partition cuts the link from one node to another.
func (c *Runner) IsCut(from, to int) bool {
	return c.network.IsCut(c.cluster.Nodes[to].ID, c.cluster.Nodes[from].ID)
}

// Changes returns a counter that increases whenever the result of [Runner.NodeState] or [Runner.IsCut] changes.
func (c *Runner) Changes() int { return c.cluster.Changes + c.network.Changes() }

// Status describes the progress of a run.
type Status struct {
	Phase                        string
	Elapsed                      time.Duration
	Invoked, OK, Failed, Unknown int
	Cuts                         int // number of cut links, counting each direction separately
	Down, Paused                 int // numbers of nodes that are down and paused
	Problems                     int
}

// Status returns the progress of the run.
func (c *Runner) Status() Status {
	s := Status{
		Phase:   c.phase.String(),
		Elapsed: c.clock.Now(),
		Invoked: c.entries.counts.invoked,
		OK:      c.entries.counts.ok,
		Failed:  c.entries.counts.failed,
		Unknown: c.entries.counts.unknown,
		Cuts:    c.network.Cuts(),
	}

	for _, f := range c.cluster.Findings.List {
		if !f.Warning {
			s.Problems++
		}
	}

	for _, n := range c.cluster.Nodes {
		if n.State != cluster.NodeUp {
			s.Down++
		}
		if n.Paused {
			s.Paused++
		}
	}
	return s
}

// String formats the status as one line.
func (s Status) String() string {
	text := fmt.Sprintf("%5.1fs  %s  %d operations: %d ok, %d failed, %d unknown",
		s.Elapsed.Seconds(), s.Phase, s.Invoked, s.OK, s.Failed, s.Unknown)
	if open := s.Invoked - s.OK - s.Failed - s.Unknown; open > 0 {
		text += fmt.Sprintf(", %d open", open)
	}

	if s.Cuts > 0 {
		text += fmt.Sprintf("  partitioned (%d links cut)", s.Cuts)
	}
	if s.Down > 0 {
		text += fmt.Sprintf("  %d nodes down", s.Down)
	}
	if s.Paused > 0 {
		text += fmt.Sprintf("  %d nodes paused", s.Paused)
	}
	if s.Problems > 0 {
		text += fmt.Sprintf("  %d problems", s.Problems)
	}
	return text
}

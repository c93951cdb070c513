// Package overview summarises a run. It computes metrics for its actors, nodes, messages and links, and points out
// anything unusual.
//
// Quantiles have a relative error of at most 12 %. The cost of logging counts towards busy, but not towards took. A
// handler is also busy while a fault pauses its node, but that makes no bottleneck. The workers of actor.Do are the row
// work/*. The load lasts until the last operation before the final phase has begun or succeeded.
// The table of requests comes from the network's messages, and only timed out needs a full trace.
package overview

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/actorkit/actorpath"
	"eddy/internal/actorkit/histogram"
	"eddy/internal/actorkit/imbalance"
	"eddy/internal/cluster/sockets"
	"eddy/internal/logformat/logline"
	"eddy/internal/logformat/overload"
	"eddy/internal/stored/actorevents"
	"eddy/internal/stored/ending"
	"eddy/internal/stored/loggroup"
	"eddy/internal/stored/model"
	"eddy/internal/traceview/timeline"
	"eddy/internal/workloadkit/exits"
	"eddy/internal/workloadkit/faults"
	"eddy/internal/workloadkit/runfiles"
	"eddy/trace"
	"eddy/workload/checker"
)

// Summary holds the metrics of a run.
type Summary struct {
	trace.Tally
	// Untraced is set if no node recorded anything, so that the records were
	// derived from the network's journal.
	Untraced  bool             `json:"untraced,omitempty"`
	From      time.Duration    `json:"from_ns"`
	To        time.Duration    `json:"to_ns"` // time of the last record
	Nodes     []NodeSummary    `json:"nodes"`
	Actors    []ActorSummary   `json:"actors"`               // actors with the same path, combined across nodes
	Ops       int64            `json:"ops"`                  // number of operations that clients invoked
	Failed    int64            `json:"failed,omitempty"`     // number of those that certainly had no effect
	Unknown   int64            `json:"unknown,omitempty"`    // number of those that may have had one
	Messages  int64            `json:"messages"`             // number of messages among nodes and services
	Packets   int64            `json:"packets,omitempty"`    // number of packets on the nodes' own connections
	AfterTest int64            `json:"after_test,omitempty"` // number of messages and packets that the report omits
	Lost      map[string]int64 `json:"lost"`
	Types     []Traffic        `json:"types"` // messages between nodes by type, most frequent first
	Links     []Traffic        `json:"links"` // messages by link, busiest first

	// Requests lists the requests of the nodes by destination and type. If the network's journal became too large to
	// record every message, it covers only the time before that.
	Requests []Requests `json:"requests,omitempty"`

	Slowest []Spread `json:"slowest"` // values that took longest to reach all nodes
	Missing []Spread `json:"missing"` // values that some node does not have
	Missed  int      `json:"missed"`  // total number of such values
	Values  int      `json:"values"`  // number of values that were followed
	Unseen  int      `json:"unseen"`  // number of values not followed because of the limit
	// Cause explains why a node does not have one of the first values in Missing. It is nil if the logs exceed
	// explainBytesMax.
	Cause    *timeline.Cause `json:"cause,omitempty"`
	Retriers []Traffic       `json:"retriers"`          // the links with the most retries
	Behind   []ActorSummary  `json:"behind"`            // the individual actors whose messages waited longest
	Busiest  *ActorSummary   `json:"busiest,omitempty"` // the busiest actor; nil if handlers took no time
	Panics   []trace.Failure `json:"panics,omitempty"`
	Crashes  []trace.Failure `json:"crashes,omitempty"` // crashes of whole nodes, from the run's results
	Error    string          `json:"error,omitempty"`   // why the test could not run, if the caller has set it

	// Results holds the verdict and the cause, if the caller has set it. The text then follows [report.Conclusion], so
	// it does not repeat the cause, and does not call a failed run unremarkable.
	Results *checker.Results `json:"-"`

	isUnfinished  bool // the run was interrupted, or is still running
	missedTargets bool

	// Handlers breaks down handler time by actor and message type, with the most
	// time under load first. BusiestType is the message type on which Busiest spent the
	// most time.
	Handlers    []HandlerSummary `json:"handlers,omitempty"`
	BusiestType *HandlerSummary  `json:"busiest_type,omitempty"`

	// Faults lists the faults that were injected into the run.
	Faults faults.List `json:"faults,omitempty"`

	// Logged counts the warnings and errors in the logs by their message, with the most frequent first.
	Logged []logged `json:"logged,omitempty"`

	problems       []*loggroup.Kind // the kinds of warning and error, by descending level and then by frequency
	otherLines     []*loggroup.Kind // the kinds of the other log lines, by frequency
	absent         []absentValues   // the values that are not on all nodes, starting with the most certain absence
	uncaught       string           // see [ending.UncaughtErrors]
	silent         []string         // the nodes that stopped replying after another had exited
	lostBetween    map[string]int64 // like Lost, but without the messages of clients
	effects        [][]string       // by the index of a fault
	whyUntraced    string           // see [model.Run.WhyUntraced]
	howToTrace     string           // see [model.Run.HowToTrace]
	omissions      string           // see [model.Run.Omissions]
	repliesOmitted bool             // the files may omit replies to the requests of the nodes
	unserved       int              // the number of operations that got an error or no reply
	withoutArrival int              // the number of values that reached some node in a way that was not recognised
	imbalance      string           // describes a shard that was much busier than the others
	overloadCause  overload.Cause   // the most frequent reason for rejecting a request
	blocking       []string         // the warnings about handlers that wait
}

// NodeSummary holds the metrics of one node.
type NodeSummary struct {
	Node         string `json:"node"`
	Records      int64  `json:"records"`
	Handled      int64  `json:"handled"`
	In           int64  `json:"in"`
	Out          int64  `json:"out"` // messages sent; In counts the messages received
	Drops        int64  `json:"drops"`
	Retries      int64  `json:"retries"`
	Deaths       int64  `json:"deaths"`
	Incarnations int    `json:"incarnations"`

	// Rejected is the number of clients' requests that the node rejected because it was overloaded.
	Rejected int64 `json:"rejected,omitempty"`
	// InputWaitMax is the longest time that a message waited for admission under load.
	InputWaitMax time.Duration `json:"input_wait_max_ns"`
}

// ActorSummary holds the metrics of one actor, or of a group of actors with the
// same path. Counts are totals, but times and Deepest describe the run under load.
// Quantiles are accurate to within 12 %.
type ActorSummary struct {
	Node    string `json:"node"` // empty for a group
	Path    string `json:"path"` // for a group, the names of nodes and numbers are replaced by *
	Actors  int    `json:"actors"`
	Handled int64  `json:"handled"`

	WaitP50 time.Duration `json:"wait_p50_ns"`
	WaitP99 time.Duration `json:"wait_p99_ns"`
	WaitMax time.Duration `json:"wait_max_ns"`
	TookP50 time.Duration `json:"took_p50_ns"`
	TookP99 time.Duration `json:"took_p99_ns"`
	TookMax time.Duration `json:"took_max_ns"`

	// Busy is the fraction of the time under load that the actor spent in its handlers, and
	// BusyPeak is the same fraction for its busiest second. For a group, both
	// are the maximum over its actors.
	Busy     float64 `json:"busy_share"`
	BusyPeak float64 `json:"busy_peak_share"`

	Deepest  int   `json:"deepest"`
	Drops    int64 `json:"drops"`
	Restarts int64 `json:"restarts"`
	Retries  int64 `json:"retries"`
	Timeouts int64 `json:"timeouts"`

	unanswered int64         // the calls to other actors that timed out
	escalation string        // see [actorevents.EscalationIn]
	paused     time.Duration // the part of its busy time in which a fault had paused its node
	working    float64       // Busy in the rest of the time
}

// Traffic counts the messages of one type or on one link.
type Traffic struct {
	Type     string  `json:"type,omitempty"`
	Src      string  `json:"src,omitempty"`
	Dest     string  `json:"dest,omitempty"`
	Messages int64   `json:"messages"`
	PerOp    float64 `json:"per_op"`
	Lost     int64   `json:"lost"`
	Retries  int64   `json:"retries"`
}

// Spread describes how a value reached the nodes.
type Spread struct {
	Value   string        `json:"value"` // the value as JSON
	Took    time.Duration `json:"took_ns"`
	Nodes   int           `json:"nodes"`   // number of nodes that have it in the end
	Path    []Hop         `json:"path"`    // the route from the first node that learned it to the last
	Without []string      `json:"without"` // nodes that do not have it in the end
	// AtMost is set if only reads show when some nodes had the value, so that Took is an upper bound.
	AtMost bool `json:"at_most,omitempty"`
}

// Hop is one node on the path of a value.
type Hop struct {
	Node string        `json:"node"`
	At   time.Duration `json:"at_ns"`
	// Again is set if the node had learned the value before, and has lost it in a restart.
	Again bool `json:"again,omitempty"`
	// Faults lists the faults that may have delayed this hop, or is nil. The pointer keeps Hop comparable.
	Faults *faults.List `json:"faults,omitempty"`
}

// standOut is the number of entries in each list of notable items.
const standOut = 5

type actorKey struct{ node, path string }

type actorCount struct {
	handled                            int64
	waited, took                       histogram.Histogram
	deepest                            int
	queued                             bool // a message has waited at some time, even if that was not under load
	isShard                            bool
	work                               model.ActorWork // set when all records have been read
	paused                             time.Duration   // the part of its busy time in which a fault had paused the node
	byType                             handlerTimes
	drops, restarts, retries, timeouts int64
	unanswered                         int64  // calls to other actors that timed out
	escalation                         string // the first result of [actorevents.EscalationIn]
}

type linkKey struct{ src, dest string }

// counting accumulates the data for a summary.
type counting struct {
	from, to    time.Duration
	load        model.Period
	pauses      faults.List
	end         time.Duration // the end of the history, after which the check for progress may run
	timeouts    []timeout     // those after end
	work        *model.Work
	nodes       map[string]*NodeSummary
	actors      map[actorKey]*actorCount
	last        actorKey
	lastCount   *actorCount
	types       map[string]int64
	links       map[linkKey]*Traffic
	clientOps   int64 // client requests that appear in the records
	fromRecords bool  // whether the traffic is counted from the records, because there is no complete journal
	outgoing    *requestCounter
	rejections  rejections
	running     *exits.Tracker // tells the deliveries that a node has received from those after its exit
}

func newCounting(m *model.Run) *counting {
	return &counting{
		from:     model.Forever,
		nodes:    make(map[string]*NodeSummary),
		actors:   make(map[actorKey]*actorCount),
		types:    make(map[string]int64),
		links:    make(map[linkKey]*Traffic),
		outgoing: newRequestCounter(),
		load:     m.Load(),
		work:     model.NewWork(m.Load()),
		pauses:   m.Faults().Where(func(f *faults.Fault) bool { return f.Kind == faults.Pause }),
		end:      m.End(),
		running:  exits.NewTracker(m.Exits()),
	}
}

// Summarise reads a run's logs, its network's journal and its history.
func Summarise(m *model.Run) (*Summary, error) {
	r := m.Files()
	c := newCounting(m)
	if r.Messages == "" { // Only the journal shows which requests belong to the check for progress.
		c.end = model.Forever
	}

	s := &Summary{
		Untraced:    r.Untraced(),
		Lost:        make(map[string]int64),
		lostBetween: make(map[string]int64),
		Faults:      m.Faults(),
		Crashes:     r.Crashes(),
		silent:      silentNodes(m),
		whyUntraced: m.WhyUntraced(),
		howToTrace:  m.HowToTrace(),
	}
	s.missedTargets = len(runfiles.FindMissedTargets(m.Manifest().Warnings).Bounds) > 0

	if _, err := m.Requests(); err != nil { // This reads the journal, which shows whether it is sampled.
		return nil, err
	}
	c.fromRecords = r.Messages == "" || r.Sampled > 0

	logs := new(logLines)
	addRecord := func(e *trace.Record) error {
		c.add(e)
		if r.Messages == "" {
			c.outgoing.addRecord(e)
		}
		return nil
	}
	visitor := trace.Visitor{Line: logs.add, PlaceFrom: logline.Warn, Metrics: c.addMetrics, Record: addRecord}
	tally, err := m.Visit(visitor)
	if err != nil {
		return nil, err
	}
	s.Tally = tally

	s.omissions, err = m.Omissions()
	if err != nil {
		return nil, err
	}
	s.repliesOmitted = s.omissions != "" && c.fromRecords

	if err := c.addLastTimeouts(m); err != nil {
		return nil, err
	}
	if err := c.readJournal(m, s); err != nil {
		return nil, err
	}

	s.From = min(c.from, c.to)
	s.To = c.to
	s.countOperations(m, c.clientOps)
	c.conclude(s)

	values, err := m.Values()
	if err != nil {
		return nil, err
	}
	if err := s.addValues(m, values); err != nil {
		return nil, err
	}

	s.effects, err = timeline.EffectsOf(m, true)
	if err != nil {
		return nil, err
	}
	if err := s.addLogLines(r, logs); err != nil {
		return nil, err
	}

	if s.isUnfinished {
		s.addUncaughtErrors(r)
	}

	// An explanation reads the run again. For a value in doubt, it could only repeat that nothing is known.
	if len(s.absent) == 0 || s.absent[0].absence == model.InDoubt || s.Bytes > explainBytesMax {
		return s, nil
	}
	return s, s.explainAbsence(m)
}

// silentNodes returns the nodes that have stopped replying after another node's exit.
func silentNodes(m *model.Run) (nodes []string) {
	for _, p := range m.Problems() {
		if p.Kind == exits.KindSilence && p.Suspected {
			nodes = append(nodes, p.Node)
			nodes = append(nodes, p.Others...)
		}
	}
	return nodes
}

// countOperations counts the operations by their outcome. Without a history, the requests in the records count.
func (s *Summary) countOperations(m *model.Run, recorded int64) {
	s.isUnfinished = m.IsUnfinished()
	s.Ops = int64(len(m.Operations()))
	if m.Files().History == "" {
		s.Ops = recorded
	}

	for i := range m.Operations() {
		op := &m.Operations()[i]
		switch op.Outcome {
		case model.Failed:
			s.Failed++
		case model.Unknown:
			s.Unknown++
		}
		if op.Unserved() {
			s.unserved++
		}
	}
}

// addLogLines adds the panics, and the other errors and warnings in the logs. Only a panic makes it read them again.
func (s *Summary) addLogLines(r *trace.Run, logs *logLines) (err error) {
	logs.addTo(s, s.Records > 0 && !s.Untraced)
	if logs.hasPanic {
		s.Panics, err = r.Panics()
	}

	hasDeaths := slices.ContainsFunc(s.Nodes, func(n NodeSummary) bool { return n.Deaths > 0 })
	if err == nil && len(s.Panics) == 0 && hasDeaths {
		s.Panics, err = r.RecordedPanics()
	}
	return err
}

// addUncaughtErrors adds the errors with which the logs end, for the nodes whose exits have not been stored.
func (s *Summary) addUncaughtErrors(r *trace.Run) {
	var nodes []string
	for _, path := range r.Logs {
		node := strings.TrimSuffix(filepath.Base(path), ".log")
		if !slices.ContainsFunc(s.Crashes, func(f trace.Failure) bool { return f.Node == node }) {
			nodes = append(nodes, node)
		}
	}
	s.uncaught = ending.UncaughtErrors(r.Dir, nodes)
}

// explainBytesMax is the maximum size of the logs for which a missing value is
// explained. The explanation reads the logs several more times.
const explainBytesMax = 512 << 20

func (c *counting) node(name string) *NodeSummary {
	n := c.nodes[name]
	if n == nil {
		n = &NodeSummary{Node: name}
		c.nodes[name] = n
	}
	return n
}

func (c *counting) actor(e *trace.Record) *actorCount {
	key := actorKey{e.Node, e.Actor}
	if c.lastCount != nil && key == c.last {
		return c.lastCount
	}
	a := c.actors[key]
	if a == nil {
		a = &actorCount{}
		c.actors[key] = a
	}

	c.last = key
	c.lastCount = a
	return a
}

func (c *counting) link(src, dest string) *Traffic {
	key := linkKey{src, dest}
	l := c.links[key]
	if l == nil {
		l = &Traffic{Src: src, Dest: dest}
		c.links[key] = l
	}
	return l
}

// add counts a record for its node and its actor.
func (c *counting) add(e *trace.Record) {
	isInput := e.Actor == trace.Stdin && e.Kind == trace.Receive
	if isInput && !c.running.Deliver(e.Node, e.At, e.Type == "init") {
		return
	}

	c.from = min(c.from, e.At)
	c.to = max(c.to, e.At+e.Took)
	c.work.Add(e)

	n := c.node(e.Node)
	n.Records++
	if isInput {
		c.addReceived(e, n)
		return
	}

	a := c.actor(e)
	if e.Depth > a.deepest && !actorpath.IsWorker(e.Actor) {
		a.queued = a.queued || e.Depth > 1
		if c.load.Holds(e.At) {
			a.deepest = e.Depth
		}
	}

	if e.Handled() {
		n.Handled++
		a.addTimes(e, c.load)
		a.byType.of(e.Type).add(e, c.load)
		a.paused += c.pausedIn(e)
	}

	switch e.Kind {
	case trace.Spawn:
		a.isShard = string(e.Text) == actorpath.ShardText
	case trace.Send:
		c.addSent(e, n, a)
	case trace.Drop:
		n.Drops++
		a.drops++
	case trace.Restart:
		a.restarts++
		a.escalation = cmp.Or(a.escalation, actorevents.EscalationIn(e))
	case trace.Retry:
		n.Retries++
		a.retries++
		if e.Peer != "" {
			c.link(e.Node, e.Peer).Retries++
		}
	case trace.Timeout:
		a.timeouts++
		c.addTimeout(e, a)
	case trace.Panic:
		n.Deaths++
	}
}

// addTimes counts a message that the actor has handled. Its times count only if it was sent under load.
func (a *actorCount) addTimes(e *trace.Record, load model.Period) {
	a.handled++
	a.queued = a.queued || e.Waited > 0
	if load.Holds(e.At - e.PausedWaiting - e.Waited) {
		a.waited.Add(e.Waited)
		a.took.Add(e.Took)
	}
}

func (c *counting) addReceived(e *trace.Record, n *NodeSummary) {
	n.In++
	if c.load.Holds(e.At - e.Waited) {
		n.InputWaitMax = max(n.InputWaitMax, e.Waited)
	}
	switch {
	case e.Type == "init":
		n.Incarnations++
	case wire.IsClient(e.Src) && e.Type != "topology":
		c.clientOps++
	case wire.IsService(e.Src) && c.fromRecords: // A service has no trace, so no other record counts this message.
		c.addTraffic(e.Type, e.Src, e.Node)
	}
}

func (c *counting) addSent(e *trace.Record, n *NodeSummary, a *actorCount) {
	n.Out++
	if e.Type == "error" {
		c.addReply(e.Node, e.Dest, e.BodyText())
	}
	a.addTimes(e, c.load)
	if !wire.IsClient(e.Dest) && c.fromRecords {
		c.addTraffic(e.Type, e.Node, e.Dest)
	}
}

func (c *counting) addTraffic(messageType, src, dest string) {
	c.types[messageType]++
	c.link(src, dest).Messages++
}

// readJournal counts the messages between nodes, the lost messages, the rejections, and the requests of the nodes.
func (c *counting) readJournal(m *model.Run, s *Summary) error {
	r := m.Files()
	return m.Messages(func(message *model.Message) error {
		if wire.IsNode(message.Src) {
			c.addReply(message.Src, message.Dest, message.Body)
		}

		if message.Lost != "" {
			s.Lost[message.Lost]++
		}
		if !message.BetweenNodes() {
			return nil
		}

		if message.Lost != "" {
			c.link(message.Src, message.Dest).Lost++
			s.lostBetween[message.Lost]++
		}
		if message.AfterTest {
			s.AfterTest++
		}
		if !c.fromRecords {
			c.addTraffic(message.Type(), message.Src, message.Dest)
		}
		if r.Sampled == 0 || message.At < r.Sampled {
			c.outgoing.addMessage(message)
		}
		return nil
	})
}

// conclude copies the counts into the summary, and sorts its lists.
func (c *counting) conclude(s *Summary) {
	perOp := func(n int64) float64 {
		if s.Ops == 0 {
			return 0
		}
		return float64(n) / float64(s.Ops)
	}

	for _, name := range slices.SortedFunc(maps.Keys(c.nodes), trace.CompareNames) {
		s.Nodes = append(s.Nodes, *c.nodes[name])
	}
	for _, name := range slices.Sorted(maps.Keys(c.types)) {
		s.Types = append(s.Types, Traffic{Type: name, Messages: c.types[name], PerOp: perOp(c.types[name])})
		if sockets.IsPacket(name) {
			s.Packets += c.types[name]
		} else {
			s.Messages += c.types[name]
		}
	}

	keys := slices.SortedFunc(maps.Keys(c.links), func(a, b linkKey) int {
		return cmp.Or(trace.CompareNames(a.src, b.src), trace.CompareNames(a.dest, b.dest))
	})
	for _, key := range keys {
		l := *c.links[key]
		l.PerOp = perOp(l.Messages)
		s.Links = append(s.Links, l)
		if l.Retries > 0 {
			s.Retriers = append(s.Retriers, l)
		}
	}

	most := func(key func(Traffic) int64) func(a, b Traffic) int {
		return func(a, b Traffic) int { return cmp.Compare(key(b), key(a)) }
	}
	slices.SortStableFunc(s.Types, most(func(t Traffic) int64 { return t.Messages }))
	slices.SortStableFunc(s.Links, most(func(t Traffic) int64 { return t.Messages }))
	slices.SortStableFunc(s.Retriers, most(func(t Traffic) int64 { return t.Retries }))
	s.Retriers = s.Retriers[:min(len(s.Retriers), standOut)]

	s.Requests = c.outgoing.summary()
	c.summariseActors(s)
	s.overloadCause = c.rejections.cause
}

// summariseActors combines the actors with the same path across all nodes, and
// picks out the individual actors that fell behind.
func (c *counting) summariseActors(s *Summary) {
	keys := slices.SortedFunc(maps.Keys(c.actors), compareKeys)
	span := c.work.Span()
	patterns := c.patterns(keys)

	groups := make(map[string]*actorCount)
	members := make(map[string]int)
	var loads []imbalance.Load
	for _, key := range keys {
		a := c.actors[key]
		a.work = c.work.Of(key.node, key.path)
		if a.isShard {
			loads = append(loads, imbalance.Load{
				Node:    key.node,
				Path:    key.path,
				Handled: a.work.Handled,
				Busy:    a.work.Busy,
			})
		}

		path := patterns[key]
		g := groups[path]
		if g == nil {
			g = &actorCount{}
			groups[path] = g
		}
		members[path]++
		g.merge(a)

		one := a.summary(key.node, key.path, 1, span)
		if a.queued {
			s.Behind = append(s.Behind, one)
		}
		if a.work.TookTime && (s.Busiest == nil || busier(&one, s.Busiest)) {
			s.Busiest = &one
		}
	}

	s.imbalance = imbalance.Describe(loads)
	if b := s.Busiest; b != nil {
		if types := c.actors[actorKey{b.Node, b.Path}].byType.summaries(b.Path); len(types) > 0 {
			s.BusiestType = &types[0]
		}
	}

	for _, path := range slices.Sorted(maps.Keys(groups)) {
		s.Actors = append(s.Actors, groups[path].summary("", path, members[path], span))
		s.Handlers = append(s.Handlers, groups[path].byType.summaries(path)...)
	}
	slices.SortFunc(s.Handlers, compareHandlers)

	slices.SortStableFunc(s.Behind, func(a, b ActorSummary) int {
		return cmp.Or(cmp.Compare(b.WaitMax, a.WaitMax), cmp.Compare(b.Deepest, a.Deepest))
	})
	s.Behind = s.Behind[:min(len(s.Behind), standOut)]
}

func compareKeys(a, b actorKey) int {
	return cmp.Or(trace.CompareNames(a.node, b.node), cmp.Compare(a.path, b.path))
}

func (a *actorCount) merge(other *actorCount) {
	a.handled += other.handled
	a.waited.Merge(&other.waited)
	a.took.Merge(&other.took)
	for _, name := range slices.Sorted(maps.Keys(other.byType)) {
		a.byType.of(name).merge(other.byType[name])
	}

	a.deepest = max(a.deepest, other.deepest)
	a.work.Share = max(a.work.Share, other.work.Share)
	a.work.Peak = max(a.work.Peak, other.work.Peak)

	a.drops += other.drops
	a.restarts += other.restarts
	a.retries += other.retries
	a.timeouts += other.timeouts
	a.unanswered += other.unanswered
	a.escalation = cmp.Or(a.escalation, other.escalation)
}

func (a *actorCount) summary(node, path string, actors int, span time.Duration) ActorSummary {
	return ActorSummary{
		Node:    node,
		Path:    path,
		Actors:  actors,
		Handled: a.handled,

		WaitP50: a.waited.Quantile(0.5),
		WaitP99: a.waited.Quantile(0.99),
		WaitMax: a.waited.Max,
		TookP50: a.took.Quantile(0.5),
		TookP99: a.took.Quantile(0.99),
		TookMax: a.took.Max,

		Busy:     a.work.Share,
		BusyPeak: a.work.Peak,

		Deepest:  a.deepest,
		Drops:    a.drops,
		Restarts: a.restarts,
		Retries:  a.retries,
		Timeouts: a.timeouts,

		unanswered: a.unanswered,
		escalation: a.escalation,
		paused:     a.paused,
		working:    float64(a.work.Busy-a.paused) / float64(max(span-a.paused, 1)),
	}
}

package cluster

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/internal/cluster/nemesis"
	"eddy/internal/cluster/network"
	"eddy/workload/report"
)

// Port is the handle through which the cluster reaches a node in an engine.
type Port interface {
	// Deliver passes one message to the node. planned is the time in the run at
	// which the message was scheduled to arrive. A process reads the message in
	// the format of [network.Line]. Deliver must not block or retain m, and the
	// body must not be modified.
	Deliver(m *network.Message, planned time.Duration)
}

// Cluster holds the nodes and clients of a run, their state, and the findings
// about them.
type Cluster struct {
	clock   network.Clock
	Network *network.Network
	Nodes   []*Node
	ByID    map[string]*Node
	Changes int // number of times that a node has changed state

	killProcess bool
	deferred    []deferred // at most one call for each action; see [Cluster.AfterStops]

	Clients    clients
	Setup      setup
	Inspector  inspector
	Findings   findings
	Silence    SilenceDetector
	Unanswered unansweredRequests
	Ending     ending
}

// Config holds the settings for a run's cluster.
type Config struct {
	Clock        network.Clock
	Network      *network.Network
	Names        []string // node names
	Topology     string
	Timeout      time.Duration // timeout for client requests
	SetupTimeout time.Duration // timeout for the topology request
	InitTimeout  time.Duration
	Lossy        bool   // whether any message may be lost
	KillProcess  bool   // whether a kill ends only the process rather than cutting the power (simulator only)
	LateReplies  bool   // whether a fault may delay replies past the client timeout
	End          func() // ends the run after the other events scheduled for the same instant
}

func New(o Config) *Cluster {
	c := &Cluster{clock: o.Clock, Network: o.Network, killProcess: o.KillProcess, ByID: make(map[string]*Node)}
	c.Clients = clients{
		network: o.Network,
		clock:   o.Clock,
		silence: &c.Silence,
		open:    make(map[string]*Client),
		nodes:   c.ByID,
		resets:  o.KillProcess,
	}
	c.Setup = setup{
		cluster:     c,
		names:       o.Names,
		topology:    o.Topology,
		timeout:     o.SetupTimeout,
		initTimeout: o.InitTimeout,
	}

	c.Inspector = inspector{cluster: c, lateReplies: o.LateReplies}
	c.Findings = findings{clock: o.Clock}
	c.Silence = SilenceDetector{clock: o.Clock, Timeout: o.Timeout, lossy: o.Lossy}
	c.Unanswered = unansweredRequests{silence: &c.Silence}
	c.Ending = ending{cluster: c, end: o.End}
	return c
}

// Node holds the test bench's state for one node.
type Node struct {
	ID     string
	Port   Port
	State  nodeState
	Ready  bool // whether the node has replied to init
	exited bool // whether the node exited on its own
	Paused bool
	kills  int
	Ahead  time.Duration // how far the node's clock is ahead of the true time
	Harmed bool          // whether the node's disk has an active fault

	Retired    bool // whether the node is down for the rest of the run
	Maintained bool // whether an operator has taken the node down or changed its disk since its last start
	stopping   bool // whether the node is in an orderly stop

	blamed                     bool          // whether the run cannot be completed because of this node
	setupSilent                bool          // whether the last request for init or topology has had no reply
	topologyPending            bool          // whether the topology request is still pending
	initClient, topologyClient string        // IDs of the clients that send init and topology
	admitted                   string        // the client that sends init after a restart
	initReply                  []byte        // body of the reply to init
	initAt                     time.Duration // when the run's first init was sent

	output       output
	requestTypes map[string]typeRecord // by the type of the clients' requests

	unanswered unanswered
	awaited    []peerRequest // this node's unanswered requests to other nodes, oldest first
}

// nodeState records whether a node is up, killed by the nemesis, or restarting.
type nodeState int

const (
	NodeUp       nodeState = iota
	NodeKilled             // not restarted yet
	nodeStarting           // restarted, but has not replied to init yet
)

// output tracks the state of a node's stdout.
type output struct {
	printed  bool // whether the node has printed any line
	ignoring bool // whether further output is ignored
	ignored  int  // number of ignored lines

	unfinished      int    // number of bytes after the last line feed
	unfinishedStart []byte // a prefix of those bytes
	unfinishedAt    time.Duration

	usedIDs usedIDs
}

// These are the node states that are recorded in the history.
var (
	stateKilled  = json.RawMessage(`"killed"`)
	stateStarted = json.RawMessage(`"started"`)
	stateMute    = json.RawMessage(`"started, but init is not answered"`)
	statePaused  = json.RawMessage(`"paused"`)
	stateResumed = json.RawMessage(`"resumed"`)
	stateMended  = json.RawMessage(`"mended"`)
)

// Add adds a node to the cluster and to its network.
func (c *Cluster) Add(name string, p Port) {
	n := &Node{ID: name, Port: p}
	c.Nodes = append(c.Nodes, n)
	c.ByID[name] = n
	c.Network.Add(name, func(m *network.Message, planned time.Duration) {
		if !n.exited {
			n.Port.Deliver(m, planned)
		}
	})
}

// Kill kills a node unless it is down already. Messages to it are lost, including those in flight.
func (c *Cluster) Kill(id string) (state json.RawMessage) {
	n := c.ByID[id]
	if n.State == NodeKilled || c.Network.Spares() {
		return nil
	}
	n.pollExit()
	return c.terminate(n, c.killProcess)
}

// pollExit lets an engine that must poll its nodes report an exit, before a kill or a stop hides it.
func (n *Node) pollExit() {
	if port, polls := n.Port.(interface{ PollExit() }); polls && n.Ready && !n.stopping {
		port.PollExit()
	}
}

// PollExits lets an engine that must poll its nodes report the exits so far.
func (c *Cluster) PollExits() {
	for _, n := range c.Nodes {
		n.pollExit()
	}
}

// terminate takes a node down. Unless onlyProcess is set, a simulated node also loses its power.
func (c *Cluster) terminate(n *Node, onlyProcess bool) (state json.RawMessage) {
	if n.stopping {
		c.clock.At(c.clock.Now(), func() { c.finishStop(n) }) // The caller first records the exit.
	}

	n.State = NodeKilled
	n.Ready = false
	n.Paused = false
	n.kills++
	c.Silence.starting(n, false)
	n.awaited = nil
	c.Clients.killed(n.ID)
	c.Changes++
	c.Network.Down(n.ID)

	if process, simulated := n.Port.(nemesis.ProcessKillable); simulated && onlyProcess {
		process.KillProcess()
	} else {
		n.Port.(nemesis.Killable).Kill()
	}
	return stateKilled
}

// Retire kills a node for the rest of the run.
func (c *Cluster) Retire(id string) (state json.RawMessage) {
	c.Kill(id)
	n := c.ByID[id]
	if n.Retired || n.State != NodeKilled {
		return nil
	}

	n.Retired = true
	c.Silence.Disturbed(c.clock.Now())
	c.Silence.allowRecovery(c.clock.Now())
	return stateKilled
}

// restarted records that a killed node is running again. The given client sends it init. Peers and services can reach
// the node as soon as it has received that and sent a message, and other clients when it has replied.
func (c *Cluster) restarted(n *Node, client string) {
	n.State = nodeStarting
	n.exited = false
	n.output.ignoring = false
	n.setupSilent = false
	c.Changes++

	n.admitted = client
	n.output.usedIDs = usedIDs{}
	c.Network.Admit(n.ID, client)
}

// joined records that a restarted node has replied to init, and lets all clients reach it.
func (c *Cluster) joined(n *Node) {
	n.State = NodeUp
	n.Ready = true
	c.Silence.joined(n)
	c.Changes++
	c.Network.Up(n.ID)
}

func (c *Cluster) Pause(id string) (state json.RawMessage) {
	n := c.ByID[id]
	if n.State != NodeUp || n.Paused || n.exited || n.stopping {
		return nil
	}

	n.Paused = true
	c.Changes++
	n.Port.(nemesis.Pausable).Pause()
	return statePaused
}

func (c *Cluster) Resume(id string) (state json.RawMessage) {
	n := c.ByID[id]
	if !n.Paused {
		return nil
	}

	n.Paused = false
	c.Changes++
	n.Port.(nemesis.Pausable).Resume()
	return stateResumed
}

// Skew sets a node's clock ahead of the true time by the given duration. The
// returned state is the clock's offset in seconds.
func (c *Cluster) Skew(id string, ahead time.Duration) (state json.RawMessage) {
	n := c.ByID[id]
	n.Ahead = ahead
	n.Port.(nemesis.Skewable).SetClock(ahead)
	return strconv.AppendFloat(nil, float64(ahead)/float64(time.Second), 'f', -1, 64)
}

// BreakDisk injects a fault into a node's disk. It returns nil if the node has
// no disk that supports faults.
func (c *Cluster) BreakDisk(id, fault string, slowdown int) (state json.RawMessage) {
	n := c.ByID[id]
	port, can := n.Port.(nemesis.DiskFaulty)
	if !can || !port.BreakDisk(fault, slowdown) {
		return nil
	}
	n.Harmed = true
	return json.RawMessage(strconv.Quote(fault))
}

// RepairDisks repairs the disks of the given nodes. It kills the nodes that
// must restart before they can use their disks again, as well as those that
// have exited.
func (c *Cluster) RepairDisks(nodes []string) (states map[string]json.RawMessage, killed []string) {
	states = ChangeEach(nodes, func(id string) json.RawMessage {
		n := c.ByID[id]
		if !n.Harmed {
			return nil
		}

		n.pollExit() // An exit is acceptable only during the fault.
		n.Harmed = false
		if n.Port.(nemesis.DiskFaulty).RepairDisk() || n.exited {
			c.Kill(id)
			killed = append(killed, id)
		}
		return stateMended
	})
	return states, killed
}

// Any reports whether at least one node satisfies the predicate.
func (c *Cluster) Any(is func(n *Node) bool) bool { return slices.ContainsFunc(c.Nodes, is) }

// ChangeEach calls change for each of the nodes and returns the new states of
// those that changed.
func ChangeEach(nodes []string, change func(node string) json.RawMessage) map[string]json.RawMessage {
	states := make(map[string]json.RawMessage)
	for _, node := range nodes {
		if state := change(node); state != nil {
			states[node] = state
		}
	}
	return states
}

// These are the node states that [eddy/testbench.Runner.NodeState] returns.
const (
	NodeRunning  = "running"
	NodePaused   = "paused"
	NodeDown     = "down"
	NodeStarting = "starting"
)

func (n *Node) Text() string {
	switch {
	case n.State == NodeKilled || n.exited:
		return NodeDown
	case n.State == nodeStarting:
		return NodeStarting
	case n.Paused:
		return NodePaused
	}
	return NodeRunning
}

// IgnoredText returns a sentence that reports how many lines of output were
// ignored, or "" if none were.
func (c *Cluster) IgnoredText() string {
	var sum int
	var nodes []string
	for _, n := range c.Nodes {
		sum += n.output.ignored
		if n.output.ignored > 0 {
			nodes = append(nodes, n.ID)
		}
	}
	if sum == 0 {
		return ""
	}

	senders := strings.Join(nodes, ", ")
	if len(nodes) > nodesNamedMax {
		senders = fmt.Sprintf("%d nodes", len(nodes))
	}
	lines := report.Plural(sum, "line", "lines")
	text := fmt.Sprintf("Ignored %s of output from %s after a protocol violation.", lines, senders)

	// A run that could not be completed has no list of violations, but this one may be why another node could not
	// start.
	err := c.Ending.Err()
	violation := c.Findings.last(nodes[0])
	if err != nil && !strings.Contains(err.Error(), violation) {
		text += " On " + nodes[0] + ": " + violation
	}
	return text
}

// Now returns the time on the cluster's clock.
func (c *Cluster) Now() time.Duration { return c.clock.Now() }

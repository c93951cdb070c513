package cluster

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/testbench/cluster/nemesis"
	"eddy/testbench/cluster/network"
	"eddy/workload/report"
)

// Port is the engine's handle of a node.
type Port interface {
	// Deliver hands the node one message, which was planned to be there at a time of the run; a process reads it as
	// [network.Line]. Deliver must not block, and must not keep m. Nothing may change the body.
	Deliver(m *network.Message, planned time.Duration)
}

// Cluster is the nodes of a run with their state, the clients, and what is found out about both.
type Cluster struct {
	clock   network.Clock
	Network *network.Network
	Nodes   []*Node
	ByID    map[string]*Node
	Changes int // of the states of nodes

	killProcess bool

	Clients    clients
	Setup      setup
	Inspector  inspector
	Findings   findings
	Silence    SilenceDetector
	Unanswered unansweredRequests
	Ending     ending
}

// Config is what a run says of its cluster.
type Config struct {
	Clock        network.Clock
	Network      *network.Network
	Names        []string // of the nodes
	Topology     string
	Timeout      time.Duration // of the requests of clients
	SetupTimeout time.Duration // of the request with the topology
	InitTimeout  time.Duration
	Lossy        bool   // any message may be lost
	KillProcess  bool   // a kill ends the process, not the power; only in the simulator
	LateReplies  bool   // a fault may delay replies past the timeout of their client
	End          func() // ends the run, after other events of the same moment
}

func New(o Config) *Cluster {
	c := &Cluster{clock: o.Clock, Network: o.Network, killProcess: o.KillProcess, ByID: make(map[string]*Node)}
	c.Clients = clients{network: o.Network, clock: o.Clock, open: make(map[string]*Client), nodes: c.ByID, resets: o.KillProcess}
	c.Setup = setup{cluster: c, names: o.Names, topology: o.Topology, timeout: o.SetupTimeout, initTimeout: o.InitTimeout}
	c.Inspector = inspector{cluster: c, lateReplies: o.LateReplies}
	c.Findings = findings{clock: o.Clock}
	c.Silence = SilenceDetector{clock: o.Clock, Timeout: o.Timeout, lossy: o.Lossy}
	c.Unanswered = unansweredRequests{silence: &c.Silence}
	c.Ending = ending{end: o.End}
	return c
}

// Node is what the test bench knows about a node.
type Node struct {
	ID     string
	Port   Port
	State  nodeState
	Ready  bool // has answered init
	exited bool // by itself
	Paused bool
	kills  int
	Ahead  time.Duration // of its clock
	Harmed bool          // its disk

	asksTopology               bool          // it has not answered topology yet
	initClient, topologyClient string        // the clients that send these requests
	admitted                   string        // the client that sends init after a restart
	initReply                  []byte        // body
	initAt                     time.Duration // when the run's first init was sent

	output     output
	unanswered unanswered
	awaited    []peerRequest // its requests to other nodes that have had no reply, oldest first
}

// nodeState says whether the nemesis has killed a node.
type nodeState int

const (
	NodeUp       nodeState = iota
	NodeKilled             // not restarted yet
	nodeStarting           // restarted, but has not answered init yet
)

// output is what the test bench knows about a node's stdout.
type output struct {
	printed  bool // any line
	ignoring bool // further output is ignored
	ignored  int  // number of ignored lines

	unfinished      int    // bytes after the last line feed
	unfinishedStart []byte // the first of them
	unfinishedAt    time.Duration

	usedIDs usedIDs
}

// States of a node in the history.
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
	n.State, n.Ready, n.Paused = NodeKilled, false, false
	n.kills++
	n.awaited = nil
	c.Clients.killed(id)
	c.Changes++
	c.Network.Down(id)
	if process, simulated := n.Port.(nemesis.ProcessKillable); simulated && c.killProcess {
		process.KillProcess()
	} else {
		n.Port.(nemesis.Killable).Kill()
	}
	return stateKilled
}

// restarted records that a killed node runs again. Until it has answered init, only one client reaches it.
func (c *Cluster) restarted(n *Node, client string) {
	n.State, n.exited, n.output.ignoring = nodeStarting, false, false
	c.Changes++
	n.admitted = client
	c.Network.Admit(n.ID, client)
}

// joined records that a restarted node has answered init, and connects it to all others.
func (c *Cluster) joined(n *Node) {
	n.State, n.Ready, n.unanswered = NodeUp, true, unanswered{}
	c.Changes++
	n.output.usedIDs = usedIDs{}
	c.Network.Up(n.ID)
}

func (c *Cluster) Pause(id string) (state json.RawMessage) {
	n := c.ByID[id]
	if n.State != NodeUp || n.Paused || n.exited {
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

// Skew sets a node's clock ahead of the right time. The state is its error in seconds.
func (c *Cluster) Skew(id string, ahead time.Duration) (state json.RawMessage) {
	n := c.ByID[id]
	n.Ahead = ahead
	n.Port.(nemesis.Skewable).SetClock(ahead)
	return strconv.AppendFloat(nil, float64(ahead)/float64(time.Second), 'f', -1, 64)
}

// BreakDisk makes the disk of a node fail, if it has one that can.
func (c *Cluster) BreakDisk(id, harm string, slowdown int) (state json.RawMessage) {
	n := c.ByID[id]
	port, can := n.Port.(nemesis.DiskFaulty)
	if !can || !port.BreakDisk(harm, slowdown) {
		return nil
	}
	n.Harmed = true
	return json.RawMessage(strconv.Quote(harm))
}

// RepairDisks repairs the disks of nodes. It kills the nodes that must restart to use them, and those that have ended.
func (c *Cluster) RepairDisks(nodes []string) (states map[string]json.RawMessage, killed []string) {
	return ChangeEach(nodes, func(id string) json.RawMessage {
		n := c.ByID[id]
		if !n.Harmed {
			return nil
		}
		n.Harmed = false
		if n.Port.(nemesis.DiskFaulty).RepairDisk() || n.exited {
			c.Kill(id)
			killed = append(killed, id)
		}
		return stateMended
	}), killed
}

// Any reports whether a node is in some state.
func (c *Cluster) Any(is func(n *Node) bool) bool { return slices.ContainsFunc(c.Nodes, is) }

// ChangeEach applies a change to nodes and returns the new states of those that changed.
func ChangeEach(nodes []string, change func(node string) json.RawMessage) map[string]json.RawMessage {
	states := make(map[string]json.RawMessage)
	for _, node := range nodes {
		if state := change(node); state != nil {
			states[node] = state
		}
	}
	return states
}

// States of a node, as returned by [eddy/testbench.Conductor.NodeState].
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

// IgnoredText says how many lines of output were ignored; it is empty if none were.
func (c *Cluster) IgnoredText() string {
	sum, nodes := 0, []string(nil)
	for _, n := range c.Nodes {
		if sum += n.output.ignored; n.output.ignored > 0 {
			nodes = append(nodes, n.ID)
		}
	}
	if sum == 0 {
		return ""
	}
	of := strings.Join(nodes, ", ")
	if len(nodes) > nodesNamedMax {
		of = fmt.Sprintf("%d nodes", len(nodes))
	}
	return fmt.Sprintf("Ignored %s of output from %s after a protocol violation.", report.Plural(sum, "line", "lines"), of)
}

package play

import "encoding/json"

// Version is the version of the protocol and of the page's URL format.
const Version = "1"

// Request is a request from the page. Do selects the kind of request. A field's
// comment names the kinds that use it.
type Request struct {
	Do      string `json:"do"`
	Scene   Scene  `json:"scene"`
	Seed    uint64 `json:"seed,string"` // a string, because JavaScript numbers are exact only up to 2^53
	Actions string `json:"actions"`     // in the syntax of eddy sim --actions

	At     *int64 `json:"at,omitempty"`   // for look and verdict: the time in ns; nil means the whole run
	Node   string `json:"node,omitempty"` // for look: the node to inspect
	ID     int64  `json:"id,omitempty"`   // for message: the message's ID
	Lesson string `json:"lesson,omitempty"`

	From  int64 `json:"from,omitempty"`  // for film: start of the range, in ns
	To    int64 `json:"to,omitempty"`    // for film: end of the range, in ns; 0 means the end of the run
	Count int   `json:"count,omitempty"` // for seek: number of seeds to try, starting at Seed

	Line string `json:"line,omitempty"` // for parse: the arguments of eddy sim, as a user types them
}

// Scene describes a run, apart from its seed and actions, in terms of
// command-line flags.
type Scene struct {
	Version  string            `json:"version"`
	Workload string            `json:"workload"`
	Flags    map[string]string `json:"flags,omitempty"` // flags for eddy sim, keyed by name
	Args     []string          `json:"args,omitempty"`  // the nodes' arguments, which follow --
	Run      string            `json:"run,omitempty"`   // if set, names a stored run that cannot be reproduced
}

// These are the values of Request.Do.
const (
	DoHello   = "hello"
	DoFilm    = "film"
	DoLook    = "look"
	DoMessage = "message"
	DoVerdict = "verdict"
	DoSeek    = "seek"
	DoCause   = "cause"

	doParse = "parse" // the reply is the [Start] of the run that Request.Line describes
)

// Failed is the reply to a request that failed.
type Failed struct {
	Error string `json:"error"` // a sentence that describes the problem and its remedy
}

// hello is the reply to the page's first request. It lists the workloads and
// lessons that the page can play.
type hello struct {
	Version   string         `json:"version"`
	Workloads []WorkloadInfo `json:"workloads"`
	Start     Start          `json:"start"` // the run that the page opens first
	Lessons   []LessonInfo   `json:"lessons"`
	Local     bool           `json:"local"` // whether a local server handles the requests
}

// Start identifies a run and the moment at which to open it.
type Start struct {
	Scene   Scene  `json:"scene"`
	Seed    uint64 `json:"seed,string"`
	Actions string `json:"actions"`
	At      int64  `json:"at"` // in ns; 0 means the time given by Film.Opens
}

// WorkloadInfo describes a workload.
type WorkloadInfo struct {
	Name     string            `json:"name"`
	Title    string            `json:"title"`
	Help     string            `json:"help"`  // help text for the nodes' flags
	Fs       []string          `json:"fs"`    // the operations that clients perform
	Flags    map[string]string `json:"flags"` // flags for a run that is easy to follow by eye
	AskHints map[string]string `json:"askHints"`
}

// LessonInfo describes a lesson to the page.
type LessonInfo struct {
	ID    string   `json:"id"`
	Title string   `json:"title"`
	Text  []string `json:"text"` // one element per paragraph
	Start Start    `json:"start"`
	Task  string   `json:"task"`
}

// Film is the timeline of a whole run. Times are in ns. Endpoints are given as
// indices: i refers to Nodes[i] if i < len(Nodes), and to Ends[i-len(Nodes)]
// otherwise.
type Film struct {
	End      int64        `json:"end"`
	Opens    int64        `json:"opens"` // the first moment of interest
	Nodes    []string     `json:"nodes"`
	Ends     []string     `json:"ends"` // clients and services
	Messages []MessageRow `json:"messages"`
	Left     int          `json:"left"`  // number of messages in the requested range that were omitted
	Types    []string     `json:"types"` // message types
	Lost     []string     `json:"lost"`  // reasons why messages were lost
	States   []State      `json:"states"`
	Cuts     [][4]int64   `json:"cuts"` // time, source, destination, and 1 for cut or 0 for healed
	Ops      []Operation  `json:"ops"`
	Idle     []string     `json:"idle"` // actions that had no effect, each with the reason
	Verdict  Verdict      `json:"verdict"`
	Command  string       `json:"command"` // the command line that reproduces the run
}

// MessageRow describes the delivery of a message, or of one copy of it. Its
// columns are the ID, source, destination, send time, arrival time, type and
// loss reason. For a lost message, the arrival time is when the receiver would
// have taken it. The arrival time is -1 if the message is still in flight when
// the run ends, and the loss reason is -1 if it was not lost.
type MessageRow [7]int64

const (
	colID = iota
	colSrc
	colDest
	colSent
	colArrives
	colType
	colLost
)

// Lost returns the index in Film.Lost of the reason why the message was lost,
// or -1 if it was not.
func (h MessageRow) Lost() int64 { return h[colLost] }

// State records that a node entered a state at time At. The state is running,
// down, starting, paused or skewed. For skewed, Extra is the clock offset in
// ns.
type State struct {
	At    int64
	Node  int
	State string
	Extra int64
}

// MarshalJSON encodes the state as an array.
func (s State) MarshalJSON() ([]byte, error) {
	return json.Marshal([]any{s.At, s.Node, s.State, s.Extra})
}

// Operation describes a client operation. Invoked and Done are its start and
// end times; Done is -1 if it never completed. F is the kind of operation, and
// End is its outcome.
type Operation struct {
	Invoked, Done int64
	Process, Node int
	F, Value      string
	End           string // ok, fail or info
}

// MarshalJSON encodes the operation as an array.
func (o Operation) MarshalJSON() ([]byte, error) {
	return json.Marshal([]any{o.Invoked, o.Done, o.Process, o.Node, o.F, o.Value, o.End})
}

// Verdict is the checker's result for a run.
type Verdict struct {
	Valid   string   `json:"valid"` // true, false or unknown
	Reasons []string `json:"reasons"`
	Lost    []string `json:"lost"`           // the values involved in the failure
	First   string   `json:"first"`          // what went wrong first
	Figures Figures  `json:"figures"`        // the metrics of the run
	Task    *Task    `json:"task,omitempty"` // progress on the lesson that the request names, if any
}

// Figures maps the names of metrics to their values.
type Figures map[string]float64

// Task reports whether a lesson's task is done and, if it is not, what remains
// to be done.
type Task struct {
	Done bool   `json:"done"`
	Text string `json:"text"`
}

// NodeView is a snapshot of a node at one moment.
type NodeView struct {
	At         int64       `json:"at"`
	State      string      `json:"state"`
	ClockAhead int64       `json:"clockAhead"` // clock offset in ns
	Actors     []ActorView `json:"actors"`
	Log        []LogLine   `json:"log"`
	LogNote    string      `json:"logNote,omitempty"` // a sentence that qualifies Log, if one is needed
	Program    bool        `json:"program"`           // whether the node is a program that does not use actors
}

// ActorView is a snapshot of an actor at one moment.
type ActorView struct {
	Name    string `json:"name"`
	Mailbox int    `json:"mailbox"` // number of waiting messages
	Handled uint64 `json:"handled"`
	View    string `json:"view"` // the actor's state, as lines of text
}

// LogLine is one line of a node's log.
type LogLine struct {
	At    int64  `json:"at"`
	Level string `json:"level"`
	Text  string `json:"text"`
}

package checker

import (
	"encoding/json"
	"io"
	"time"

	"eddy/workload/history"
)

// Results are the results of a run. Their JSON has the keys of Maelstrom's results, without those of plots. Eddy's own
// keys are omitted if empty: latencies, problems, witnesses, unjudged, stricter-than-maelstrom, cause.
type Results struct {
	Valid        Verdict         `json:"valid?"`
	Stats        Stats           `json:"stats"`
	Availability Availability    `json:"availability"`
	Latencies    Latencies       `json:"latencies,omitempty"`
	Net          *Net            `json:"net,omitempty"`
	Workload     WorkloadResults `json:"workload"`
	Problems     []Problem       `json:"problems,omitempty"`
	Witnesses    []Witness       `json:"witnesses,omitempty"`

	// Unjudged says why the run proves nothing; see [Results.MarkVacuous].
	Unjudged string `json:"unjudged,omitempty"`

	// Interrupted says that the run ended before its time, so that open operations look like failures.
	Interrupted bool `json:"interrupted,omitempty"`

	// StrictFindings are findings that Maelstrom does not check and that did not affect the verdict, a clause each.
	StrictFindings []string `json:"stricter-than-maelstrom,omitempty"`

	// Cause says what went wrong first, in a sentence, if that is known.
	Cause string `json:"cause,omitempty"`

	MayFail []string `json:"-"` // see [Checker]
}

// WorkloadResults are the results of the workload's checker. They may also implement the interfaces below and those of
// package report.
type WorkloadResults interface {
	Verdict() Verdict
	// Summary describes a valid run: "9 values added, none lost".
	Summary() string
	// Reason says why a run is not valid.
	Reason() string
	// FailureKind names the kind of failure in a few words. It is the same for runs that fail in the same way.
	FailureKind() string
	// WitnessTitle is the heading of the witnesses, and the number of failures, or 0 if they are not counted.
	WitnessTitle() (heading string, failures int)
}

// StrictReporter is a [WorkloadResults] with findings that Maelstrom does not check.
type StrictReporter interface {
	// StrictFindings returns a clause for each. It is empty if they decided, with [Options.Strict].
	StrictFindings() []string
}

// FailedValuer is a [WorkloadResults] that names the values its failures are about, such as lost ones.
type FailedValuer interface{ FailedValues() []json.RawMessage }

// StableLatencies is a [WorkloadResults] that measures how long values take to reach every node.
type StableLatencies interface {
	// StableLatency returns the quantiles, or nil without any value.
	StableLatency() *Quantiles
	// ExcessLatency returns the quantiles of the time beyond what partitions made inevitable, or nil without
	// partitions.
	ExcessLatency() *Quantiles
}

// PictureSource is a [WorkloadResults] with its own pictures, such as of a history that is not linearizable.
type PictureSource interface{ Pictures() []Picture }

// Picture is a picture to be stored under a name.
type Picture struct {
	Name string
	Draw func(io.Writer) error
}

// Problem is a protocol violation by a node.
type Problem struct {
	Node     string   `json:"node"`
	Kind     string   `json:"kind"`           // a word or two, such as "malformed line"
	Line     string   `json:"line,omitempty"` // what the node wrote
	Expected string   `json:"expected,omitempty"`
	Text     string   `json:"text"`             // a sentence without its subject, the node
	Others   []string `json:"others,omitempty"` // nodes that did the same
	Stderr   []string `json:"stderr,omitempty"` // last lines before the node exited
	Stack    []string `json:"stack,omitempty"`  // the calls of a blocked handler, innermost first

	First       time.Duration   `json:"first_ns,omitempty"`        // time of the first occurrence
	OthersFirst []time.Duration `json:"others_first_ns,omitempty"` // the same for each of the others
}

// Exit is the kind of problem where a node ended by itself.
const Exit = "exit"

// Kinds of problems where a node's actors break their rules.
const (
	NotDeterministic  = "not deterministic"  // one seed gave two different runs
	UnansweredRequest = "unanswered request" // an actor received a request and never replied
	BlockedHandler    = "blocked handler"    // a live node has logged that a handler does not return
)

// BreaksActorRule reports whether the problem is about the rules for actors, rather than about Maelstrom's protocol.
func (p Problem) BreaksActorRule() bool {
	switch p.Kind {
	case NotDeterministic, UnansweredRequest, BlockedHandler, "shared memory", "blocking call", "goroutine":
		return true
	}
	return false
}

// Witness is a failure with the operations that prove it. Which fields are set depends on Kind.
type Witness struct {
	Kind       string          `json:"kind"` // a constant below, or the name of an anomaly
	Value      json.RawMessage `json:"value"`
	Got        json.RawMessage `json:"got,omitempty"`         // WrongEcho: the reply
	Invoked    *Event          `json:"invoked,omitempty"`     // Lost, WrongEcho: the operation's start
	Known      *Event          `json:"known,omitempty"`       // Lost: the acknowledgement, or the first read with the value if that was earlier
	LastSeen   *Event          `json:"last-seen,omitempty"`   // Lost: the last read with the value
	LastMissed *Event          `json:"last-missed,omitempty"` // Lost: the last read without it
	Events     []Event         `json:"events,omitempty"`      // Duplicated: the completions with the value; NotLinearizable: an order that explains all but the last; kafka: the evidence
	Count      int             `json:"count,omitempty"`       // AddsOf: number of adds
	Because    []string        `json:"because,omitempty"`     // transactions: why Events, called T1, T2 and so on, are an anomaly
	Note       string          `json:"note,omitempty"`        // explanation
	Missed     []Missed        `json:"-"`                     // transactions: writes that may explain it
}

// Missed is a write that an operation did not see, maybe because it had not reached its node.
type Missed struct {
	Key, Value json.RawMessage
	Writer     *Event // nil if it is not known
	Reader     *Event
}

// Kinds of witnesses.
const (
	Lost       = "lost"
	Duplicated = "duplicated"
	WrongEcho  = "wrong-echo"
	WrongSum   = "wrong-sum"    // the read Known returned Value, which is no possible sum
	AddsOf     = "adds"         // Value is the sum of Count acknowledged adds of a process; Events are the first and the last
	AddInDoubt = "add-in-doubt" // the add of Value, completed at Known, has an unknown outcome

	NotLinearizable = "not-linearizable" // Value is the key, Got the first impossible result

	Diverged   = "diverged"   // Value is the key, Events are final reads with different values
	Unreadable = "unreadable" // Count final reads failed, the last one at Known
)

// WitnessesMax bounds the number of witnesses, and of operations in each.
const WitnessesMax = 8

// Event refers to an operation of the history, a read by its invocation.
type Event struct {
	Index   int           `json:"index"`
	Process int           `json:"process"`
	Time    time.Duration `json:"time"` // since the start of the run
	F       string        `json:"f"`
	Final   bool          `json:"final?,omitempty"`

	// The following are set for NotLinearizable, Did also for kafka, and Did and Answered for transactions.
	Did      string        `json:"did,omitempty"`      // the operation in words, such as "cas 3 to 1"
	Answered time.Duration `json:"answered,omitempty"` // time of the completion; 0 if it was still open
	Then     string        `json:"then,omitempty"`     // value of the key afterwards
}

// EventOf refers to an operation.
func EventOf(op history.Op) *Event {
	return &Event{Index: op.Index, Process: op.Process, Time: op.Time, F: op.F, Final: op.Final}
}

// Unparsed holds stored results of an unknown workload.
type Unparsed struct {
	Valid Verdict
	JSON  json.RawMessage
}

// Verdict returns the stored verdict.
func (u *Unparsed) Verdict() Verdict { return u.Valid }

// Summary does not know more.
func (u *Unparsed) Summary() string { return "no error found" }

// Reason repeats the verdict.
func (u *Unparsed) Reason() string { return DefaultReason(u.Valid) }

// FailureKind does not know more.
func (u *Unparsed) FailureKind() string { return "wrong results" }

// WitnessTitle fits any failure.
func (u *Unparsed) WitnessTitle() (string, int) { return "Failures", 0 }

// DefaultReason is the reason for results that have none.
func DefaultReason(v Verdict) string { return "the workload's checker says " + v.String() }

// MarshalJSON returns the results as they were.
func (u *Unparsed) MarshalJSON() ([]byte, error) { return u.JSON, nil }

// UnmarshalJSON keeps the results as they are.
func (u *Unparsed) UnmarshalJSON(data []byte) error {
	var judged struct {
		Valid Verdict `json:"valid?"`
	}
	if err := json.Unmarshal(data, &judged); err != nil {
		return err
	}
	u.Valid, u.JSON = judged.Valid, append(json.RawMessage(nil), data...)
	return nil
}

// FirstLost returns the witness of the lost value that was acknowledged first, or nil.
func (r *Results) FirstLost() *Witness {
	var first *Witness
	for i := range r.Witnesses {
		w := &r.Witnesses[i]
		if w.Kind == Lost && w.Known != nil && (first == nil || w.Known.Time < first.Known.Time) {
			first = w
		}
	}
	return first
}

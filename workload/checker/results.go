package checker

import (
	"encoding/json"
	"io"
	"slices"
	"time"

	"eddy/workload/history"
)

// Results holds the verdict and the metrics of a run. Its JSON encoding has the keys of Maelstrom's results, except the
// keys for plots. Eddy's own keys are omitted if empty: latencies, problems, later-problems, witnesses, overloads,
// failures, allowed, shared-variable, unjudged, stricter-than-maelstrom, untested, without-pauses, mistakes and cause.
type Results struct {
	// Valid is the verdict without the failures that only Eddy counts. Use [Results.Verdict] to decide whether the run
	// has passed.
	Valid        Verdict         `json:"valid?"`
	Stats        Stats           `json:"stats"`
	Availability Availability    `json:"availability"`
	Latencies    Latencies       `json:"latencies,omitempty"`
	Net          *Net            `json:"net,omitempty"`
	Workload     WorkloadResults `json:"workload"`
	Problems     []Problem       `json:"problems,omitempty"`
	Witnesses    []Witness       `json:"witnesses,omitempty"`

	// Failures lists the nodes' panics, data races, blocked handlers and writes to shared memory. They fail the run, but
	// do not change Valid.
	Failures []Problem `json:"failures,omitempty"`

	// Allowed lists the evidence beyond the history that has not failed the run, but would with other options. A later
	// check of the stored run needs it.
	Allowed []Problem `json:"allowed,omitempty"`

	// SharedVariable is the position of a line that writes a variable which the simulated nodes share, such as
	// "main.go:29". Such a run says nothing about separate nodes, so Valid is then Unknown.
	SharedVariable string `json:"shared-variable,omitempty"`

	// LaterProblems occurred after the history was complete. They are findings, and do not affect the verdict.
	LaterProblems []Problem `json:"later-problems,omitempty"`

	// Overloads counts the operations that overloaded nodes rejected. Checkers treat them like any other error 11.
	Overloads []Overload `json:"overloads,omitempty"`

	// Unjudged is the reason why the run is inconclusive, if it is; see [Results.MarkVacuous].
	Unjudged string `json:"unjudged,omitempty"`

	// Interrupted is set if the run was stopped early, in which case pending operations look like failures.
	Interrupted bool `json:"interrupted,omitempty"`

	// Stopped is set if the test bench stopped the run because the nodes did too much work. Unjudged then holds the
	// reason.
	Stopped bool `json:"stopped,omitempty"`

	// StrictFindings lists findings that Maelstrom does not check and that did not affect the verdict. Each is a short
	// phrase for use in a sentence.
	StrictFindings []string `json:"stricter-than-maelstrom,omitempty"`

	// Untested has a sentence for each requested fault or operation that the run did not exercise.
	Untested []string `json:"untested,omitempty"`

	// WithoutPauses is set if a simulated run with pauses of goroutines has missed a target. It holds the metrics of
	// the targets in a second run of the seed without pauses, which decide whether the targets are met.
	WithoutPauses []Metric `json:"without-pauses,omitempty"`

	// Mistakes has a sentence for each mistake that eddyvet or the runtime has found in the code of a failed run's
	// nodes. They do not affect the verdict.
	Mistakes []string `json:"mistakes,omitempty"`

	// Cause is a sentence that describes the first thing that went wrong, if it is known.
	Cause string `json:"cause,omitempty"`

	// Doubt is a clause that says why the verdict may be wrong. It is usually empty.
	Doubt string `json:"doubt,omitempty"`

	MayFail []string `json:"-"` // operations that need not succeed; see [Checker]
}

// Metric is the measured value of a target's metric.
type Metric struct {
	Name  string  `json:"name"`
	Value float64 `json:"value"`
	Unit  string  `json:"unit,omitempty"`
}

// Verdict returns Eddy's verdict, which determines the headline and the exit status of every view of a run. It is
// stricter than Valid: a run is also invalid if it has Failures, or if its history breaks the workload's promise in a
// way that Maelstrom overlooks, and it is unknown if the workload finds that its history proves nothing.
func (r Results) Verdict() Verdict {
	if r.Valid == NotJudged || r.Interrupted || r.SharedVariable != "" {
		return r.Valid
	}

	isWrong := r.Workload != nil && r.Workload.Verdict() == Invalid
	if isWrong || len(r.Failures) > 0 {
		return Invalid
	}
	if r.Valid == Valid && r.Workload != nil && r.Workload.Verdict() == Unknown {
		return Unknown
	}
	return r.Valid
}

// Regrouped returns the results with the data races and the writes to shared memory among the Failures. A strict check
// lists them among the Problems, but they are described in the same words.
func (r Results) Regrouped() Results {
	problems := r.Problems
	r.Problems = nil
	r.Failures = slices.Clone(r.Failures)
	for _, p := range problems {
		if p.Kind == DataRace || p.Kind == SharedMemory {
			r.Failures = append(r.Failures, p)
		} else {
			r.Problems = append(r.Problems, p)
		}
	}
	return r
}

// Staleness returns how far the reads of a run were behind its acknowledged writes, or nil if that was not measured. A
// workload measures it by giving its [WorkloadResults] a method with the same name and signature.
func (r Results) Staleness() *Quantiles {
	if w, ok := r.Workload.(interface{ Staleness() *Quantiles }); ok {
		return w.Staleness()
	}
	return nil
}

// StalenessIsLowerBound reports whether reads may have been further behind than [Results.Staleness] shows. A workload
// declares that by giving its [WorkloadResults] a method with the same name and signature.
func (r Results) StalenessIsLowerBound() bool {
	w, ok := r.Workload.(interface{ StalenessIsLowerBound() bool })
	return ok && w.StalenessIsLowerBound()
}

// WorkloadResults is the result of a workload's own checker. It may also implement optional interfaces such as
// [StrictReporter] and [StableLatencies], and the interfaces of package [eddy/workload/report].
type WorkloadResults interface {
	Verdict() Verdict
	// Summary describes a valid run, for example "9 values added, none lost".
	Summary() string
	// Reason explains why a run is not valid.
	Reason() string
	// FailureKind names the kind of failure in a few words. It is the same for runs that fail in the same way.
	FailureKind() string
	// WitnessTitle returns the heading for the list of witnesses, and the total number of failures, or 0 if they are
	// not counted.
	WitnessTitle() (heading string, failures int)
}

// maelstromsVerdict returns the verdict that Maelstrom gives a workload's results. Results whose own verdict can be
// stricter have a method for it.
func maelstromsVerdict(w WorkloadResults) Verdict {
	if stricter, ok := w.(interface{ MaelstromsVerdict() Verdict }); ok {
		return stricter.MaelstromsVerdict()
	}
	return w.Verdict()
}

// StrictReporter is a [WorkloadResults] with findings that Maelstrom does not check.
type StrictReporter interface {
	// StrictFindings returns a short description of each finding. It returns none if [Options.Strict] is set, because
	// the findings then determine the verdict.
	StrictFindings() []string
}

// FailedValuer is a [WorkloadResults] that can list the values involved in its failures, such as lost values.
type FailedValuer interface{ FailedValues() []json.RawMessage }

// StableLatencies is a [WorkloadResults] that measures how long values take to reach every node.
type StableLatencies interface {
	// StableLatency returns the quantiles of the time that a value took to reach every node, or nil if no value was
	// measured.
	StableLatency() *Quantiles
	// ExcessLatency returns the quantiles of the delay beyond the minimum that partitions forced, or nil if there were
	// no partitions.
	ExcessLatency() *Quantiles
}

// PictureSource is a [WorkloadResults] that provides its own diagrams, for example of a history that is not
// linearizable.
type PictureSource interface{ Pictures() []Picture }

// Picture is a diagram and the name under which it is stored.
type Picture struct {
	Name string
	Draw func(io.Writer) error
}

// Problem is a protocol violation by a node.
type Problem struct {
	Node     string   `json:"node"`
	Kind     string   `json:"kind"`           // a word or two, such as "malformed line"
	Line     string   `json:"line,omitempty"` // the offending line of output
	Expected string   `json:"expected,omitempty"`
	Text     string   `json:"text"`             // description, printed after the node's name
	Others   []string `json:"others,omitempty"` // other nodes with the same problem
	Stderr   []string `json:"stderr,omitempty"` // last lines on stderr before the node exited
	Stack    []string `json:"stack,omitempty"`  // stack trace of a blocked handler, or of waiting goroutines

	First       time.Duration   `json:"first_ns,omitempty"`        // time of the first occurrence
	OthersFirst []time.Duration `json:"others_first_ns,omitempty"` // time of the first occurrence on each of Others
	// AfterFirst is set if the time of the problem is unknown, and First is only the earliest that is possible.
	AfterFirst bool `json:"after_first,omitempty"`
	// Suspected is set for an exit that only the node's log shows, and for the silence of a node that may be waiting
	// for one that has exited. A run with such a problem also has an exit that an engine has seen, so it never decides
	// the verdict.
	Suspected bool `json:"suspected,omitempty"`
	// About distinguishes problems of one kind, so that no program needs to parse Text. For an exit that Eddy's own
	// engines have seen, it is the status, such as "exit status 2". It is not stored.
	About string `json:"-"`
}

// Exit is the kind of [Problem] in which a node exited on its own.
const Exit = "exit"

// These are the kinds of [Results.Failures].
const (
	Panic    = "panic"     // an actor or a handler has panicked, whether or not its node survived
	DataRace = "data race" // Go's race detector has reported a race
	// SharedMemory breaks the first rule for actors: the simulator has seen a write to memory that two actors shared.
	SharedMemory = "shared memory"
)

// AlteredReply is the kind of [Problem] in which a reply echoes operations that differ from the requested ones.
const AlteredReply = "altered reply"

// NoProgress is the kind of [Problem] in which requests kept failing after all faults had ended.
const NoProgress = "no progress"

// These are the kinds of [Problem] in which a node's actors violate the actor model.
const (
	NotDeterministic  = "not deterministic"  // one seed gave two different runs
	UnansweredRequest = "unanswered request" // an actor received a request and never replied
	BlockedHandler    = "blocked handler"    // a running node logged that a handler is stuck
)

// InvariantPrefix begins the kind of a [Problem] in which an invariant is broken. The invariant's name follows it.
const InvariantPrefix = "invariant "

// BreaksActorRule reports whether the problem is a violation of the actor model, rather than of Maelstrom's protocol.
func (p Problem) BreaksActorRule() bool {
	switch p.Kind {
	case NotDeterministic, UnansweredRequest, BlockedHandler, SharedMemory, "blocking call", "goroutine", "eddyvet":
		return true
	}
	return false
}

// Witness describes a failure and the operations that prove it. Which fields are set depends on Kind.
type Witness struct {
	Kind    string          `json:"kind"` // a constant such as [Lost], or the name of an anomaly
	Value   json.RawMessage `json:"value"`
	Got     json.RawMessage `json:"got,omitempty"`     // for WrongEcho, the reply
	Invoked *Event          `json:"invoked,omitempty"` // for Lost and WrongEcho, the invocation
	// For a Lost witness, Known is the first proof that the value was stored: its acknowledgement or a read that
	// returned it, whichever came first.
	Known      *Event `json:"known,omitempty"`
	LastSeen   *Event `json:"last-seen,omitempty"`   // for Lost, the last read that returned the value
	LastMissed *Event `json:"last-missed,omitempty"` // for Lost, the last read that missed the value
	// Events lists the operations involved. For Duplicated, they are the completions that contain the value. For
	// NotLinearizable, they form a valid linearization, followed by the operation that cannot extend it. For kafka,
	// they show the anomaly.
	Events []Event `json:"events,omitempty"`
	Count  int     `json:"count,omitempty"` // for AddsOf, the number of adds
	// Because explains why the transactions in Events form an anomaly. It refers to them as T1, T2 and so on.
	Because []string `json:"because,omitempty"`
	Note    string   `json:"note,omitempty"` // human-readable explanation of the failure
	Missed  []Missed `json:"-"`              // for transactions: unobserved writes that may explain the anomaly

	// Keys and Elements hold the facts that Note or Because put into words, so that no program needs to parse those.
	// Keys names the keys or locks concerned, the most significant first. Elements lists the values or messages
	// concerned, as JSON. Like Missed, they are not stored; checking a stored history again restores them.
	Keys     []string `json:"-"`
	Elements []string `json:"-"`
}

// Missed describes a write that an operation did not observe, possibly because the write had not reached the
// operation's node.
type Missed struct {
	Key, Value json.RawMessage
	Writer     *Event // the operation that wrote the value; nil if it is not known
	Reader     *Event
}

// These are the values of Witness.Kind that the built-in workloads use.
const (
	Lost       = "lost"
	Duplicated = "duplicated"
	WrongEcho  = "wrong-echo"
	WrongSum   = "wrong-sum" // Known is a read, and Value is the impossible sum that it returned
	// In an AddsOf witness, Value is the sum of Count acknowledged adds by one process. Events holds the first and the
	// last of these adds.
	AddsOf     = "adds"
	AddInDoubt = "add-in-doubt" // Known is an add with an unknown outcome, and Value is its delta

	NotLinearizable = "not-linearizable" // Value is the key, and Got is the first impossible result

	Diverged   = "diverged"   // Value is the key, and Events holds final reads that disagree
	Unreadable = "unreadable" // Count is the number of failed final reads, and Known is the last of them
)

// WitnessesMax limits the number of witnesses, and the number of operations in each witness.
const WitnessesMax = 8

// Event refers to an operation in the history. A read is identified by its invocation.
type Event struct {
	Index   int           `json:"index"`
	Process int           `json:"process"`
	Time    time.Duration `json:"time"` // time since the start of the run
	F       string        `json:"f"`
	Final   bool          `json:"final?,omitempty"`

	// The remaining fields are set for NotLinearizable. Witnesses of kafka also set Did, and witnesses of transactions
	// set Did and Answered.
	Did      string        `json:"did,omitempty"`      // description of the operation, such as "cas 3 to 1"
	Answered time.Duration `json:"answered,omitempty"` // time of the completion; 0 if it never completed
	Then     string        `json:"then,omitempty"`     // value of the key after the operation
}

// EventOf returns an Event that refers to op.
func EventOf(op history.Op) *Event {
	return &Event{Index: op.Index, Process: op.Process, Time: op.Time, F: op.F, Final: op.Final}
}

// Unparsed holds the stored results of an unknown workload as raw JSON.
type Unparsed struct {
	Valid Verdict
	JSON  json.RawMessage
}

// Verdict returns the stored verdict.
func (u *Unparsed) Verdict() Verdict { return u.Valid }

// Summary returns a generic summary.
func (u *Unparsed) Summary() string { return "no error found" }

// Reason returns the [DefaultReason] for the stored verdict.
func (u *Unparsed) Reason() string { return DefaultReason(u.Valid) }

// FailureKind returns a generic name for the failure.
func (u *Unparsed) FailureKind() string { return "wrong results" }

// WitnessTitle returns a generic heading.
func (u *Unparsed) WitnessTitle() (string, int) { return "Failures", 0 }

// DefaultReason returns a generic reason, for results that have no more specific one.
func DefaultReason(v Verdict) string {
	return "the workload's checker returned the verdict " + v.String()
}

// MarshalJSON returns the stored JSON unchanged.
func (u *Unparsed) MarshalJSON() ([]byte, error) { return u.JSON, nil }

// UnmarshalJSON stores a copy of data and parses only its verdict.
func (u *Unparsed) UnmarshalJSON(data []byte) error {
	var verdict struct {
		Valid Verdict `json:"valid?"`
	}
	if err := json.Unmarshal(data, &verdict); err != nil {
		return err
	}
	u.Valid = verdict.Valid
	u.JSON = append(json.RawMessage(nil), data...)
	return nil
}

// FirstLost returns the witness of the lost value that was acknowledged first, or nil.
func (r *Results) FirstLost() *Witness {
	var first *Witness
	for i := range r.Witnesses {
		w := &r.Witnesses[i]
		if w.Kind != Lost || w.Known == nil {
			continue
		}
		if first == nil || w.Known.Time < first.Known.Time {
			first = w
		}
	}
	return first
}

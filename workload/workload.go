package workload

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// Invocation is the start of an operation.
type Invocation struct {
	F     string          // name of the operation, such as "broadcast"
	Value json.RawMessage // argument of the operation; nil means null
	Final bool            // marks an operation of the final phase in the history
}

// Workload defines the operations of a test and how they are checked. For most workloads, the optional fields can be
// left at their zero values.
type Workload struct {
	Name string // name of the workload, such as "g-set"
	// EddyOnly is set if Maelstrom does not have this workload.
	EddyOnly bool
	// Checker checks the histories of the workload.
	Checker checker.Checker
	// Models lists the consistency models that a run can be checked for.
	Models []string
	// Values names the message fields that carry values which every node should receive. Traces track how these values
	// spread.
	Values []string
	// Topology is set if every node is sent its neighbours before the main phase.
	Topology bool
	// AnyWorker assigns each operation to a random free worker. By default, the workers take turns.
	AnyWorker bool
	// KeepsClients is set if a worker keeps its client after an operation with an unknown outcome. By default, the
	// client is closed, and a late reply to it is a protocol violation.
	KeepsClients bool
	// GroupsOf returns how many workers form a group in a cluster of the given size. The number of workers must be a
	// multiple of the result. If GroupsOf is nil, the workers are independent.
	GroupsOf func(nodes int) int
	// Uses lists the flags of [Options], such as key-count, that NewGenerator supports. Commands reject the other flags
	// of Options.
	Uses []string
	// Timeout returns the client timeout for a given mean latency between nodes. If it is nil, the timeout is 5 s.
	Timeout func(latencyMs int64) time.Duration
	// Final creates a worker's script for the final phase, given the generator of the main phase. If it is nil, there
	// is no final phase.
	Final func(g Generator) Script
	// FinalLimit limits how long the final phase keeps starting operations. Zero means no limit.
	FinalLimit time.Duration

	// NewGenerator creates the generator of a run.
	NewGenerator func(s Setting, rng *rand.Rand) Generator
	Calls        []Call // one entry for each kind of operation that sends a request
	// NewClient creates the client for a process. If it is nil, each operation is a single request, as described by
	// Calls.
	NewClient func(w *Workload) Client
	// Challenges lists predefined tests of the workload, each with fixed flags and performance targets.
	Challenges []Challenge
	// ErrorsIndeterminate is set if every error, even a definite one, leaves the outcome unknown, as in Maelstrom's
	// g-set client.
	ErrorsIndeterminate bool
}

// Challenge is an official test with fixed flags and performance targets, such as one of the Gossip Glomers challenges
// (https://fly.io/dist-sys).
type Challenge struct {
	Number  string   // identifier of the challenge, such as "3d"
	Flags   []string // flags of the test, each as name=value
	Targets []report.Target
	// Lenient is set if the challenge applies only Maelstrom's checks. Other challenges are checked strictly; see
	// [checker.Options].
	Lenient bool
}

// Call describes the request of an operation and its reply.
type Call struct {
	F        string
	Argument string // name of the request field that carries the operation's value; empty if there is none
	Example  string // sample value, shown to users who write requests by hand; empty if none is needed
	Reply    Schema
	Whole    bool // use the whole reply as the completion's value, instead of the schema's field
	// Alters, if not nil, compares a request with a reply that should echo it. It returns a description of the
	// difference, or "" if they match.
	Alters func(argument, reply json.RawMessage) string
	// Remarks, if not nil, describes anything unusual in a reply that is accepted; see [Completion].
	Remarks    func(argument, reply json.RawMessage) string
	Idempotent bool // the operation changes no state, so errors and timeouts are definite failures
}

// Check checks the history of a run. If the history belongs to another workload, the error is a
// [*checker.ForeignError]. A completion that alters its request is a protocol violation; see [Workload.MarkAltered].
func (w *Workload) Check(h history.History, options checker.Options) (checker.Results, error) {
	h = w.MarkAltered(h)
	options.Problems = w.withAltered(h, options)
	return w.Checker.Results(w.Name, h, options)
}

// Decode parses stored results; see [checker.Checker.Decode].
func (w *Workload) Decode(data json.RawMessage) (checker.Results, error) {
	return w.Checker.Decode(w.Name, data)
}

// Workloads is the list of workloads that a command offers.
type Workloads []Workload

// Named returns the workload with the given name. If there is none, the error lists the known names.
func (l Workloads) Named(name string) (*Workload, error) {
	for i := range l {
		if l[i].Name == name {
			return &l[i], nil
		}
	}
	return nil, fmt.Errorf("unknown workload %q: expected one of %s", name, strings.Join(l.Names(), ", "))
}

// Names returns the names of the workloads.
func (l Workloads) Names() []string {
	var names []string
	for i := range l {
		names = append(names, l[i].Name)
	}
	return names
}

// Models lists the consistency models of all workloads, sorted.
func (l Workloads) Models() []string {
	var all []string
	for i := range l {
		all = append(all, l[i].Models...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// likelyMax limits the number of workloads that an error message suggests.
const likelyMax = 3

// Check checks a history with the named workload. If the history belongs to another workload, the error suggests which
// one.
func (l Workloads) Check(name string, h history.History, options checker.Options) (checker.Results, error) {
	w, err := l.Named(name)
	if err != nil {
		return checker.Results{}, err
	}

	r, err := w.Check(h, options)
	if foreign, ok := errors.AsType[*checker.ForeignError](err); ok {
		for i := range l {
			if slices.Contains(l[i].Checker.Fs, foreign.F) {
				foreign.Likely = append(foreign.Likely, l[i].Name)
			}
		}
		if len(foreign.Likely) > likelyMax {
			foreign.Likely = nil
		}
	}
	return r, err
}

// Request returns the body of the request for an operation.
func (w *Workload) Request(inv Invocation, msgID int64) []byte {
	c := w.Call(inv.F)
	size := len(`{"type":"","":`) + len(c.Reply.Type) + len(c.Argument) + len(inv.Value) + requestEndBytes
	body := make([]byte, 0, size)

	body = append(body, `{"type":`...)
	body = jsontext.AppendString(body, requestType(c))
	if c.Argument != "" {
		body = append(body, ',')
		body = jsontext.AppendString(body, c.Argument)
		body = append(body, ':')
		body = append(body, inv.Value...)
	}
	return finishRequest(body, msgID)
}

// requestEndBytes is the usual size of the text that finishRequest appends.
const requestEndBytes = len(`,"msg_id":12345}`)

func finishRequest(body []byte, msgID int64) []byte {
	body = append(body, `,"msg_id":`...)
	return append(strconv.AppendInt(body, msgID, 10), '}')
}

// requestType returns the type of a call's request, which is the type of its reply without the suffix _ok.
func requestType(c *Call) string { return strings.TrimSuffix(c.Reply.Type, "_ok") }

// Call returns the entry of w.Calls for the operation f. It panics if there is none.
func (w *Workload) Call(f string) *Call {
	for i := range w.Calls {
		if w.Calls[i].F == f {
			return &w.Calls[i]
		}
	}
	panic(fmt.Sprintf("workload %s has no operation %q", w.Name, f)) // only a bug in the generator can cause this
}

// Validate returns an error if the workload is incomplete.
func (w *Workload) Validate() error {
	missing := func(what string) error { return fmt.Errorf("workload %q is missing %s", w.Name, what) }
	switch {
	case w.Name == "":
		return errors.New("a workload has no name: set its Name field")
	case len(w.Checker.Fs) == 0:
		return missing("operations: list its clients' operations in Checker.Fs")
	case w.Checker.Check == nil:
		return missing("a checker: set Checker.Check")
	case w.NewGenerator == nil:
		return missing("a generator: set NewGenerator")
	case w.NewClient == nil && len(w.Calls) == 0:
		return missing("calls: describe each operation's request and reply in Calls, or set NewClient")
	}

	if !isName(w.Name) {
		return fmt.Errorf("workload %q: Name must consist of lower-case letters, digits and hyphens, "+
			"such as rate-limiter, because it is used in commands and directory names", w.Name)
	}
	return w.validateCalls()
}

// validateCalls returns an error if a call is incomplete, or if the calls do not match the checker's operations.
func (w *Workload) validateCalls() error {
	for _, c := range w.Calls {
		switch {
		case !slices.Contains(w.Checker.Fs, c.F):
			return fmt.Errorf("workload %q has a call for %q, which is not in Checker.Fs", w.Name, c.F)
		case c.Reply.Type == "":
			return fmt.Errorf("workload %q: the call for %q has no reply type: set Reply.Type, such as %q",
				w.Name, c.F, c.F+"_ok")
		case c.Reply.Field != "" && c.Reply.Kind == nil:
			return fmt.Errorf("workload %q: the call for %q does not specify the kind of the reply field %q: "+
				"set Reply.Kind, such as workload.Any", w.Name, c.F, c.Reply.Field)
		}
	}

	for _, f := range w.Checker.Fs {
		if w.NewClient == nil && !slices.ContainsFunc(w.Calls, func(c Call) bool { return c.F == f }) {
			return fmt.Errorf("workload %q has an operation %q in Checker.Fs that is missing from Calls", w.Name, f)
		}
	}
	return nil
}

// isName reports whether name is safe to use as a command-line argument and as a directory name.
func isName(name string) bool {
	return name[0] != '-' && strings.Trim(name, "abcdefghijklmnopqrstuvwxyz0123456789-") == ""
}

// CheckInvocation returns an error if an operation that the generator produced is invalid.
func (w *Workload) CheckInvocation(inv Invocation) error {
	switch {
	case !slices.Contains(w.Checker.Fs, inv.F):
		return fmt.Errorf("the generator of workload %s produced the operation %q, which is not in Checker.Fs: %s",
			w.Name, inv.F, strings.Join(w.Checker.Fs, ", "))
	case inv.Value != nil && !wire.Valid(inv.Value) && !json.Valid(inv.Value): // wire is faster, and stricter
		return fmt.Errorf("the generator of workload %s produced an operation %q whose Value is not JSON: %s",
			w.Name, inv.F, jsontext.Abbreviate(inv.Value, 40))
	}
	return nil
}

// Package echo defines the echo workload, in which a node must reply with the value that it was sent. [New] returns it.
package echo

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"

	"eddy/internal/base/jsontext"
	"eddy/internal/logformat/overload"
	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// New returns the echo workload. Its history records the whole reply body as the result of each operation.
func New() workload.Workload {
	return workload.Workload{
		Name: "echo",
		Checker: checker.Checker{
			Fs:      []string{"echo"},
			Check:   check,
			Lasting: true,
			Empty:   func() checker.WorkloadResults { return &Results{} },
		},
		Challenges: []workload.Challenge{
			{Number: "1", Flags: []string{"node-count=1", "time-limit=10"}},
		},
		AnyWorker:    true,
		NewGenerator: workload.Always(echoing{}),
		Calls: []workload.Call{{
			F:        "echo",
			Argument: "echo",
			Example:  `"hello"`,
			Reply:    workload.Schema{Type: "echo_ok", Field: "echo", Kind: workload.Any},
			Whole:    true,
		}},
	}
}

// echoing generates requests that carry one of 128 strings.
type echoing struct{}

func (echoing) Next(rng *rand.Rand) workload.Invocation {
	text := "Please echo " + strconv.Itoa(rng.IntN(128))
	return workload.Invocation{F: "echo", Value: jsontext.AppendString(nil, text)}
}

// Results records whether every reply echoed its request.
type Results struct {
	Valid  checker.Verdict `json:"valid?"`
	Errors []Error         `json:"errors"`

	// Refused counts the error replies among Errors. Maelstrom's results do not have this field.
	Refused int `json:"refused,omitempty"`

	// Error holds the error from Maelstrom's checker, if that checker failed.
	Error json.RawMessage `json:"error,omitempty"`
}

// Error describes a wrong reply in Maelstrom's format: "sent", the value, "but got back", and the reply.
type Error [4]json.RawMessage

// Verdict returns Invalid if any reply was wrong.
func (e *Results) Verdict() checker.Verdict { return e.Valid }

// check compares requests and replies. As in Maelstrom, a failed operation counts as a wrong reply, and one with an
// unknown outcome is ignored.
func check(
	h history.History, pairs history.Pairing, o checker.Options,
) (checker.WorkloadResults, []checker.Witness, error) {
	result := &Results{Errors: []Error{}}
	var witnesses []checker.Witness
	for i, op := range h {
		completion, completed := pairs.Of(i)
		if op.Type != history.Invoke || !completed || h[completion].Type == history.Info {
			continue
		}

		reply := h[completion]
		if _, rejected := overload.FindRejection(reply.Error); rejected && o.MayOverload {
			continue
		}
		echo := echoOf(reply.Value)
		if bytes.Equal(op.Value, echo) || history.Canonical(op.Value) == history.Canonical(echo) {
			continue
		}

		sent := json.RawMessage(history.Canonical(op.Value))
		got := json.RawMessage(history.Canonical(reply.Value))
		var note string
		if reply.Type == history.Fail {
			result.Refused++
			note = "error " + errorWords(reply.Error)
		}
		wrong := Error{json.RawMessage(`"sent"`), sent, json.RawMessage(`"but got back"`), got}
		result.Errors = append(result.Errors, wrong)
		if len(witnesses) < checker.WitnessesMax {
			witnesses = append(witnesses, checker.Witness{
				Kind:    checker.WrongEcho,
				Value:   sent,
				Got:     got,
				Invoked: checker.EventOf(op),
				Known:   checker.EventOf(reply),
				Note:    note,
			})
		}
	}

	result.Valid = checker.VerdictOf(len(result.Errors) == 0)
	return result, witnesses, nil
}

// errorWords formats the error of a failed operation as its name and text, such as: temporarily-unavailable, "busy".
func errorWords(e json.RawMessage) string {
	var parts []json.RawMessage
	if json.Unmarshal(e, &parts) != nil || len(parts) != 2 {
		return string(e)
	}
	var name string
	if json.Unmarshal(parts[0], &name) != nil {
		return string(e)
	}

	if string(parts[1]) == "null" {
		return name
	}
	return name + ", " + string(parts[1])
}

// echoOf returns the "echo" field of a reply's body, or nil.
func echoOf(body json.RawMessage) (echo json.RawMessage) {
	for field := jsontext.In(body); field.Next(); {
		if string(field.Name) == "echo" {
			echo = field.Value
		}
	}
	return echo
}

// Summary returns a fixed description of a valid run.
func (e *Results) Summary() string { return "every reply echoed its request" }

// Reason reports the number of wrong replies and error replies.
func (e *Results) Reason() string {
	var parts []string
	if e.Refused > 0 {
		parts = append(parts, report.Plural(e.Refused, "error reply", "error replies"))
	}
	if wrong := len(e.Errors) - e.Refused; wrong > 0 {
		text := report.Plural(wrong, "reply differs from its request", "replies differ from their requests")
		parts = append(parts, text)
	}

	if len(parts) > 0 {
		return strings.Join(parts, "; ")
	}
	return checker.DefaultReason(e.Valid)
}

// FailureKind returns a constant, because this workload has only one kind of failure.
func (e *Results) FailureKind() string { return "replies that differ from their requests" }

// WitnessTitle returns a heading and the number of wrong replies.
func (e *Results) WitnessTitle() (string, int) { return "Wrong replies", len(e.Errors) }

// WriteWitnesses writes each wrong reply with its request.
func (e *Results) WriteWitnesses(p *report.Page, loc report.Locator, witnesses []checker.Witness) {
	for _, w := range witnesses {
		got := report.Clip(string(w.Got))
		if w.Note != "" {
			got = report.Clip(w.Note)
		}
		p.Paragraph("", "", fmt.Sprintf("%s: sent by %s, reply: %s",
			report.Clip(string(w.Value)), loc.Operation(w.Invoked), got), "    ")
	}
}

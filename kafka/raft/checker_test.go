package raft

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
	"time"

	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// strictWorkload returns a workload on one key that checks the guarantees of this package. Maelstrom's workload accepts
// gaps and stale results, and its histories contain no commits.
func strictWorkload(refresh time.Duration) workload.Workload {
	call := func(f, field string, kind *workload.Kind) workload.Call {
		return workload.Call{F: f, Reply: workload.Schema{Type: f + "_ok", Field: field, Kind: kind}}
	}
	fs := []string{"send", "poll", "commit_offsets", "list_committed_offsets"}
	return workload.Workload{
		Name: "strict-log", EddyOnly: true, KeepsClients: true,
		Calls: []workload.Call{
			call(fs[0], "offset", workload.Integer), call(fs[1], "msgs", workload.Any),
			call(fs[2], "", nil), call(fs[3], "offsets", workload.Any),
		},
		NewGenerator: func(workload.Setting, *rand.Rand) workload.Generator { return &generator{fs: fs} },
		NewClient:    func(w *workload.Workload) workload.Client { return &client{workload: w} },
		Final:        workload.Once(workload.Invocation{F: "poll", Value: []byte("0"), Final: true}),
		Checker: checker.Checker{Fs: fs, MayFail: []string{fs[0], fs[2], fs[3]},
			Check: func(
				h history.History, pairs history.Pairing, _ checker.Options,
			) (checker.WorkloadResults, []checker.Witness, error) {
				ops, err := operationsOf(h, pairs)
				return violation{violationIn(ops, refresh)}, nil, err
			}},
	}
}

// generator gives each operation a new number, which is the message of a send and the offset of a commit.
type generator struct {
	fs   []string
	last int64
}

func (g *generator) Next(rng *rand.Rand) workload.Invocation {
	g.last++
	f := g.fs[max(rng.IntN(6)-2, 0)] // Half of the operations are sends.
	return workload.Invocation{F: f, Value: strconv.AppendInt(nil, g.last, 10)}
}

type client struct {
	workload *workload.Workload
	current  workload.Invocation
}

var requestFields = map[string]string{
	"send": `"key":"k","msg":N`, "poll": `"offsets":{"k":0}`,
	"commit_offsets": `"offsets":{"k":N}`, "list_committed_offsets": `"keys":["k"]`,
}

func (c *client) Invoke(inv workload.Invocation) workload.Step {
	c.current = inv
	fields := strings.ReplaceAll(requestFields[inv.F], "N", string(inv.Value))
	return workload.Step{Request: func(id int64) []byte {
		return fmt.Appendf(nil, `{"type":%q,"msg_id":%d,%s}`, inv.F, id, fields)
	}}
}

func (c *client) Answered(r workload.Reply) workload.Step {
	return workload.Step{Done: c.workload.Complete(c.current, r)}
}

func (c *client) TimedOut() workload.Step { return workload.Step{Done: c.workload.TimedOut(c.current)} }

type violation struct{ Text string }

func (v violation) Verdict() checker.Verdict  { return checker.VerdictOf(v.Text == "") }
func (v violation) Reason() string            { return v.Text }
func (violation) Summary() string             { return "linearizable, with dense offsets" }
func (violation) FailureKind() string         { return "not a linearizable log" }
func (violation) WitnessTitle() (string, int) { return "", 0 }

// operation is a request that has not definitely failed.
type operation struct {
	f          string
	call, done time.Duration // done is never if the outcome is unknown
	argument   int64
	offset     int64      // the result of a send or a list
	entries    [][2]int64 // the result of a poll from offset 0
}

const never = time.Duration(math.MaxInt64)

func operationsOf(h history.History, pairs history.Pairing) (ops []operation, err error) {
	for i, invoked := range h {
		if invoked.Type != history.Invoke || invoked.Process == history.Nemesis {
			continue
		}
		at, completed := pairs.Of(i)
		if completed && h[at].Type == history.Fail {
			continue
		}

		o := operation{f: invoked.F, call: invoked.Time, done: never, offset: noCommit}
		err = json.Unmarshal(invoked.Value, &o.argument)
		if completed && h[at].Type == history.OK {
			o.done = h[at].Time
			switch o.f {
			case "send":
				err = json.Unmarshal(h[at].Value, &o.offset)
			case "poll":
				err = json.Unmarshal(h[at].Value, &struct{ K *[][2]int64 }{&o.entries})
			case "list_committed_offsets":
				err = json.Unmarshal(h[at].Value, &struct{ K *int64 }{&o.offset})
			}
		}
		if err != nil {
			return nil, err
		}
		ops = append(ops, o)
	}
	return ops, nil
}

// step is an operation on a number that only grows: the length of the log, or the committed offset. The number was at
// most before when the operation was called, and at least after when it was done.
type step struct {
	operation
	before, after int64
}

// violationIn describes a violation of the guarantees, or returns "". It needs no search, because the offsets reveal
// the only possible order.
func violationIn(ops []operation, refresh time.Duration) string {
	writes := map[int64]operation{}
	for _, o := range ops {
		writes[o.argument] = o
	}

	messages := map[int64]int64{}
	var lengths, commits []step
	for _, o := range ops {
		seen := o.entries
		switch {
		case o.done == never:
		case o.f == "send":
			seen = [][2]int64{{o.offset, o.argument}}
		case o.f == "poll":
			o.call -= refresh
			lengths = append(lengths, step{o, int64(len(seen)), int64(len(seen))})
		case o.f == "commit_offsets":
			commits = append(commits, step{o, math.MaxInt64, o.argument})
		case o.offset != noCommit && (writes[o.offset].f != "commit_offsets" || writes[o.offset].call > o.done):
			return fmt.Sprintf("offset %d was listed, but not committed", o.offset)
		default:
			commits = append(commits, step{o, o.offset, o.offset})
		}

		for i, e := range seen {
			if o.f == "poll" && e[0] != int64(i) {
				return fmt.Sprintf("a poll has a gap at offset %d", i)
			}
			if other, taken := messages[e[0]]; taken && other != e[1] {
				return fmt.Sprintf("offset %d holds both %d and %d", e[0], other, e[1])
			}
			messages[e[0]] = e[1]
		}
	}

	for offset := range int64(len(messages)) {
		message, found := messages[offset]
		if !found {
			return fmt.Sprintf("the log has a gap at offset %d", offset)
		}
		if writes[message].f != "send" {
			return fmt.Sprintf("message %d at offset %d is a duplicate, or was rejected", message, offset)
		}
		lengths = append(lengths, step{writes[message], offset, offset + 1})
		delete(writes, message)
	}

	for _, steps := range [][]step{lengths, commits} {
		for _, first := range steps {
			for _, second := range steps {
				if first.done < second.call && first.after > second.before {
					return fmt.Sprintf("the %s at %v misses the %s that was done at %v",
						second.f, second.call, first.f, first.done)
				}
			}
		}
	}
	return ""
}

func TestCheckerRejectsEachKindOfViolation(t *testing.T) {
	const commit, list = "commit_offsets", "list_committed_offsets"
	at := func(second int64, f string, offset int64, entries ...[2]int64) operation {
		call := time.Duration(second) * time.Second
		return operation{f, call, call + time.Millisecond, second, offset, entries}
	}
	for want, ops := range map[string][]operation{
		"the log has a gap":         {at(1, "send", 0), at(2, "send", 2)},
		"a poll has a gap":          {at(1, "send", 0), at(2, "send", 1), at(3, "poll", 0, [2]int64{1, 2})},
		"holds both":                {at(1, "send", 0), at(2, "send", 0)},
		"is a duplicate":            {at(1, "send", 0), at(2, "poll", 0, [2]int64{0, 1}, [2]int64{1, 1})},
		"send at 2s misses":         {at(1, "send", 1), at(2, "send", 0)},
		"poll at 2s misses":         {at(1, "send", 0), at(2, "poll", 0)},
		"misses the commit_offsets": {at(1, commit, 0), at(2, commit, 0), at(3, list, 1)},
		"but not committed":         {at(1, list, 2), at(2, commit, 0)},
	} {
		if got := violationIn(ops, 0); !strings.Contains(got, want) {
			t.Errorf("the checker reports %q, want %q", got, want)
		}
	}
}

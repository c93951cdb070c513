// Package linkv defines the lin-kv workload, which checks that reads, writes and compare-and-sets on registers are
// linearizable. [New] returns it, and [Results] holds the outcome of its check.
package linkv

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strconv"
	"time"

	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// messagesAllowed is the allowance of the challenge's target. A leader and four followers that exchange a batch every
// 10 ms send up to 16,000 messages in the challenge's 20 s, even if a slow machine starts far fewer operations.
const messagesAllowed = 20_000

// New returns the lin-kv workload. Like Jepsen's linearizable-register test, it divides the workers into groups with
// two workers per node. Each group works on one key, and half of its workers only read. A group moves on to a new key
// once a certain number of processes have used the current one, because more would make the history hard to check. An
// operation's value is a pair of key and argument.
func New() workload.Workload {
	messages := report.ServerMessagesPerOp(4)
	messages.SetBy = "Eddy"
	messages.Allowance = messagesAllowed

	return workload.Workload{
		Name: "lin-kv",
		Checker: checker.Checker{
			NamesKeys: true,
			Fs:        []string{"read", "write", "cas"},
			Check:     check,
			Lasting:   true,
			Empty:     func() checker.WorkloadResults { return &Results{} },
		},
		// This challenge comes from Maelstrom's guide, not from Gossip Glomers.
		Challenges: []workload.Challenge{{
			Number:  "lin-kv",
			Flags:   []string{"node-count=5", "concurrency=4n", "time-limit=20", "rate=300", "nemesis=partition"},
			Targets: []report.Target{messages},
		}},
		KeepsClients: true,
		GroupsOf:     func(nodes int) int { return 2 * nodes },
		Timeout: func(latencyMs int64) time.Duration {
			return max(10*time.Duration(latencyMs)*time.Millisecond, time.Second)
		},
		NewGenerator: func(s workload.Setting, _ *rand.Rand) workload.Generator { return newRegisters(s) },
		NewClient:    func(w *workload.Workload) workload.Client { return &registerClient{workload: w} },
		Calls: []workload.Call{
			{
				F:          "read",
				Example:    "[0,null]",
				Reply:      workload.Schema{Type: "read_ok", Field: "value", Kind: workload.Any},
				Idempotent: true,
			},
			{F: "write", Example: "[0,3]", Reply: workload.Schema{Type: "write_ok"}},
			{F: "cas", Example: "[0,[3,4]]", Reply: workload.Schema{Type: "cas_ok"}},
		},
	}
}

const (
	registerValues = 5  // values range from 0 to registerValues-1
	processesMax   = 20 // maximum number of processes that use one key
)

// registers generates the workload's operations.
type registers struct {
	size     int // workers per group
	most     int // maximum number of processes per key
	groups   []registerGroup
	nextKey  int
	loadTest bool
}

// registerGroup is a group of workers that work on one key.
type registerGroup struct {
	key  int
	seen map[int]bool // processes that have worked on the key
}

var _ workload.Assigner = (*registers)(nil)

func newRegisters(s workload.Setting) *registers {
	r := &registers{size: 2 * s.Nodes, loadTest: s.LoadTest}
	r.most = max(processesMax, r.size) // with a lower limit, no key would ever fit a group
	for range s.Workers / r.size {
		r.groups = append(r.groups, r.newGroup())
	}
	return r
}

// newGroup returns a group with the next key.
func (r *registers) newGroup() registerGroup {
	r.nextKey++
	return registerGroup{key: r.nextKey - 1, seen: map[int]bool{}}
}

// Next is never called, because the test bench calls Assign instead.
func (r *registers) Next(*rand.Rand) workload.Invocation {
	panic("workload: Next called on the lin-kv generator; use Assign")
}

// Assign chooses a random group with a free worker, and a random free reader or writer in it.
func (r *registers) Assign(pool workload.Pool, rng *rand.Rand) (worker int, inv workload.Invocation) {
	g := r.freeGroup(pool, rng)
	group := r.update(g, pool)

	first := g * r.size
	half := first + r.size/2
	reader, reads := pool.Free(first, half)
	writer, writes := pool.Free(half, first+r.size)
	if reads && (!writes || rng.IntN(2) == 0) {
		return reader, workload.Invocation{F: "read", Value: keyAnd(group.key, "null")}
	}

	if rng.IntN(3) == 0 {
		value := strconv.Itoa(rng.IntN(registerValues))
		return writer, workload.Invocation{F: "write", Value: keyAnd(group.key, value)}
	}
	from := rng.IntN(registerValues)
	to := rng.IntN(registerValues)
	return writer, workload.Invocation{F: "cas", Value: keyAnd(group.key, fmt.Sprintf("[%d,%d]", from, to))}
}

// freeGroup returns a random group that has a free worker. A load test has too many groups to list the free ones, so it
// draws from all groups, and falls back to the group of the next free worker.
func (r *registers) freeGroup(pool workload.Pool, rng *rand.Rand) int {
	if r.loadTest {
		g := rng.IntN(len(r.groups))
		worker, found := pool.Free(g*r.size, (g+1)*r.size)
		if !found {
			worker, _ = pool.Free(0, len(r.groups)*r.size)
		}
		return worker / r.size
	}

	var free []int
	for g := range r.groups {
		if _, found := pool.Free(g*r.size, (g+1)*r.size); found {
			free = append(free, g)
		}
	}
	return free[rng.IntN(len(free))]
}

// update records the current processes of a group, and moves the group to a new key if too many have used the current
// one.
func (r *registers) update(g int, pool workload.Pool) *registerGroup {
	group := &r.groups[g]
	for range 2 {
		for worker := g * r.size; worker < (g+1)*r.size; worker++ {
			group.seen[pool.Process(worker)] = true
		}
		if len(group.seen) <= r.most {
			break
		}
		*group = r.newGroup()
	}
	return group
}

func keyAnd(key int, value string) json.RawMessage {
	return json.RawMessage(fmt.Sprintf("[%d,%s]", key, value))
}

// registerClient is the lin-kv client. It splits an operation's value into the request's key and argument, and pairs
// the result of a read with its key.
type registerClient struct {
	workload *workload.Workload
	inv      workload.Invocation
	key      json.RawMessage
}

func (c *registerClient) Invoke(inv workload.Invocation) workload.Step {
	c.inv = inv
	var value []json.RawMessage
	if err := json.Unmarshal(inv.Value, &value); err != nil || len(value) != 2 {
		panic(fmt.Sprintf("workload: invalid lin-kv value %s: expected [key, value]", inv.Value)) // cannot happen
	}
	c.key = value[0]

	body := append([]byte(`{"type":`), strconv.Quote(inv.F)...)
	body = appendField(body, `,"key":`, c.key)
	switch inv.F {
	case "write":
		body = appendField(body, `,"value":`, value[1])
	case "cas":
		from, to, _ := bytes.Cut(bytes.Trim(value[1], "[]"), []byte(","))
		body = appendField(body, `,"from":`, from)
		body = appendField(body, `,"to":`, to)
	}
	return workload.Ask(body)
}

// appendField appends a field to a JSON object. The prefix consists of a comma, the field's name and a colon.
func appendField(body []byte, prefix string, value []byte) []byte {
	body = append(body, prefix...)
	return append(body, value...)
}

func (c *registerClient) Answered(r workload.Reply) workload.Step {
	done := c.workload.Complete(c.inv, r)
	if done.Type == history.OK && c.inv.F == "read" {
		pair := append([]byte("["), c.key...)
		pair = append(pair, ',')
		pair = append(pair, done.Value...)
		done.Value = append(pair, ']')
	}
	return workload.Step{Done: done}
}

func (c *registerClient) TimedOut() workload.Step {
	return workload.Step{Done: c.workload.TimedOut(c.inv)}
}

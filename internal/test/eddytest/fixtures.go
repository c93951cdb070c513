package eddytest

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"eddy/actor/node"
	"eddy/actor/node/task"
	"eddy/cli/builtin"
	"eddy/cli/service"
	"eddy/internal/cli/program"
	"eddy/internal/cluster/action"
	"eddy/internal/logformat/logtimes"
	"eddy/internal/show/play"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/trace"
)

// Ask sends a request to a bench and decodes the reply. It fails the test if the request is rejected.
func Ask[A any](t *testing.T, b *play.Bench, r play.Request) (reply A) {
	t.Helper()
	request, err := json.Marshal(r)
	if err != nil {
		t.Fatal(err)
	}
	text := b.Answer(request)
	if bytes.HasPrefix(text, []byte(`{"error"`)) {
		t.Fatalf("%s: %s", request, text)
	}
	if err := json.Unmarshal(text, &reply); err != nil {
		t.Fatalf("%s: %v in %.200s", request, err, text)
	}
	return reply
}

// StoreOf creates a new store with one run for each of the given workloads.
func StoreOf(t *testing.T, workloads ...string) string {
	t.Helper()
	store := t.TempDir()
	for i, w := range workloads {
		o := testbench.Defaults(Program().Workloads)
		o.Workload, o.Seed, o.TimeLimit, o.NodeCount = w, uint64(i+1), time.Second, 3
		if out := Simulation(t, o, "").Record(store, nil); out.Err != nil {
			t.Fatal(out.Err)
		}
	}
	return store
}

// ByHand returns a short simulation of five nodes with the given scripted actions.
func ByHand(t *testing.T, workload, strategy, actions string) sim.Simulation {
	t.Helper()
	o := testbench.Defaults(Program().Workloads)
	o.Workload, o.NodeCount, o.Concurrency, o.Rate, o.TimeLimit, o.LatencyMs, o.Seed = workload, 5, "2n", 20, 10*time.Second, 50, 1
	var err error
	if o.Actions, err = action.Parse(actions); err != nil {
		t.Fatal(err)
	}
	return Simulation(t, o, strategy)
}

// WriteNode writes a Go program that replies to init and echo. If the program is given an argument, its replies include
// the real time at which its working directory was created.
func WriteNode(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	for name, text := range map[string]string{"go.mod": "module node\n\ngo 1.27.0\n", "main.go": `package main

import ("bufio"; "encoding/json"; "os")

func main() {
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		var m struct { Src, Dest string; Body map[string]any }
		if json.Unmarshal(in.Bytes(), &m) != nil { return }
		m.Body["type"], m.Body["in_reply_to"] = m.Body["type"].(string)+"_ok", m.Body["msg_id"]
		directory, _ := os.Stat(".")
		m.Body["msg_id"] = 1 + (len(os.Args)-1)*int(directory.ModTime().UnixMicro())
		line, _ := json.Marshal(map[string]any{"src": m.Dest, "dest": m.Src, "body": m.Body})
		os.Stdout.Write(append(line, '\n'))
	}
}
`} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// RunOfHandler simulates a node that calls handle for each echo request, and returns the directory of the run.
func RunOfHandler(t *testing.T, mode node.TraceMode, handle func(*task.Task)) string {
	t.Helper()
	type body struct {
		Echo string `json:"echo"`
	}
	o := ShortOptions("echo", 1)
	o.Rate, o.LatencyMs = 2, 70
	s := Simulation(t, o, "")
	s.Actors.Trace = node.TraceOptions{Mode: mode, BodyMax: 256}
	s.Actors.Service = func(n *node.Node) error {
		task.Handle(n, "echo", func(t *task.Task, b body) (body, error) {
			handle(t)
			return b, nil
		})
		return nil
	}
	return s.Record(t.TempDir(), nil).Meta.Dir
}

// RunWithLines returns the directory of an untraced run in which n0 has written a line every millisecond.
func RunWithLines(t *testing.T, lines ...string) string {
	t.Helper()
	dir := RunOfHandler(t, node.TraceOff, func(*task.Task) {})
	if err := os.WriteFile(filepath.Join(dir, trace.LogDir, "n0.log"), []byte(strings.Join(lines, "\n")+"\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	var now time.Duration
	times := logtimes.NewWriter(dir, "n0", func() time.Duration { return now })
	for range lines {
		now += time.Millisecond
		_, _ = times.Write([]byte("\n"))
	}
	times.Flush()
	return dir
}

// ScriptedRun simulates three nodes with actions, and returns the report and the directory of the run.
func ScriptedRun(t *testing.T, flags, actions string) (report, dir string) {
	t.Helper()
	store := t.TempDir()
	report = Output(t, "sim --node-count 3 --rate 20 --time-limit 6 --latency 20 --seed 1 --stalls off --store "+store+" "+flags, "--actions", actions)
	return report, filepath.Join(store, "latest")
}

// LiveRuns are arguments of eddy test that cover every service, with faults, with and without journals, and with
// mailboxes that overflow.
var LiveRuns = []string{
	"broadcast --nemesis partition,kill,pause --rate 100 -- --strategy paced --data data",
	"kafka --nemesis partition,kill --rate 200 --concurrency 4n --trace full -- --mailbox 1 --overflow drop-oldest --data data",
	"lin-kv --nemesis partition,kill,pause --concurrency 2n -- --data data",
	"broadcast --nemesis pause --rate 500 --concurrency 4n -- --strategy flood --mailbox 1",
	"g-counter --nemesis partition -- --strategy seq-kv",
	"pn-counter --nemesis partition,kill -- --data data",
	"txn-rw-register --nemesis partition,kill",
	"txn-list-append --nemesis pause",
	"lock --nemesis kill --concurrency 2n -- --data data",
	"unique-ids --nemesis kill",
	"g-set --nemesis partition",
	"echo --nemesis pause",
}

// RacyCounter returns a program whose counter reads a sum from lin-kv, and then overwrites it. The nodes either share
// one sum, or each has its own, which is safe as long as it has only one client.
func RacyCounter(t *testing.T, shared bool) *program.Program {
	t.Helper()
	type change struct {
		Delta int `json:"delta"`
	}
	s := builtin.GCounter()
	s.Bugs, s.Hunt, s.Search = nil, nil, nil
	s.Flags = service.Fixed(func(n *node.Node) error {
		store, key := n.LinKV(), n.ID()
		if shared {
			key = n.IDs()[0]
		}
		task.Handle(n, "add", func(t *task.Task, c change) (node.None, error) {
			sum, err := task.ReadOr(t, store, key, 0)
			if err != nil {
				return node.None{}, err
			}
			return node.None{}, task.Write(t, store, key, sum+c.Delta)
		})
		task.Handle(n, "read", func(t *task.Task, _ node.None) (map[string]int, error) {
			sums, err := task.Each(t, n.IDs(), func(key string) (int, error) { return task.ReadOr(t, store, key, 0) })
			reply := map[string]int{"value": 0}
			for _, sum := range sums {
				reply["value"] += sum
			}
			return reply, err
		})
		return nil
	})
	p, err := program.New([]service.Service{s}, "", func(*pflag.FlagSet) {})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// Decoded decodes a JSON text, or fails the test.
func Decoded[T any](t *testing.T, text string) (result T) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &result); err != nil {
		t.Fatalf("%v in %s", err, text)
	}
	return result
}

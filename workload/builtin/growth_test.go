//go:build linux

// Maxrss is missing on Windows, and has another unit on macOS.

package builtin

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"
	"time"

	"eddy/internal/test/built"
	"eddy/workload"
	"eddy/workload/history"
)

// BenchmarkCheck reports the CPU time, the elapsed time and the peak memory of `eddy check` for 100,000 and 1,000,000
// operations by 20 clients.
func BenchmarkCheck(b *testing.B) {
	eddy := built.Program(b, "../../cmd/eddy")
	for _, w := range Workloads() {
		b.Run(w.Name, func(b *testing.B) {
			for _, operations := range []int{100_000, 1_000_000} {
				path := filepath.Join(b.TempDir(), "history.jsonl")
				writeRun(b, path, w, operations)
				cmd, began := exec.Command(eddy, "check", w.Name, path), time.Now()
				if out, err := cmd.CombinedOutput(); err != nil {
					b.Fatalf("%v\n%s", err, out)
				}
				b.ReportMetric(time.Since(began).Seconds(), fmt.Sprintf("real-s-for-%d", operations))
				used := cmd.ProcessState
				b.ReportMetric((used.UserTime() + used.SystemTime()).Seconds(), fmt.Sprintf("s-for-%d", operations))
				b.ReportMetric(float64(used.SysUsage().(*syscall.Rusage).Maxrss/1024), fmt.Sprintf("MiB-for-%d", operations))
			}
			b.ReportMetric(0, "ns/op")
		})
	}
}

// madeRun generates the history of a correct run of a workload, in which one request in a thousand times out.
type madeRun struct {
	w       workload.Workload
	rng     *rand.Rand
	now     time.Duration
	clients []*process
	service memory
	out     *bufio.Writer
	index   int
}

type process struct {
	number int
	client workload.Client
	inv    *workload.Invocation
}

func (r *madeRun) Process(worker int) int { return r.clients[worker].number }

func (r *madeRun) Free(from, to int) (worker int, any bool) {
	for i := from; i < to; i++ {
		if r.clients[i].inv == nil {
			return i, true
		}
	}
	return 0, false
}

func writeRun(b *testing.B, path string, w workload.Workload, operations int) {
	const nodes, workers = 5, 20
	file, err := os.Create(path)
	if err != nil {
		b.Fatal(err)
	}
	r := &madeRun{w: w, rng: rand.New(rand.NewPCG(1, 2)), out: bufio.NewWriter(file)}
	for i := range workers {
		r.clients = append(r.clients, &process{number: i, client: r.w.Client()})
	}
	setting := workload.Setting{Options: workload.DefaultOptions(), Nodes: nodes, Workers: workers, Now: func() time.Duration { return r.now }}
	generator := w.NewGenerator(setting, r.rng)
	for begun := 0; begun < operations; {
		worker := r.rng.IntN(workers)
		if r.clients[worker].inv != nil {
			r.complete(worker, generator)
			continue
		}
		var inv workload.Invocation
		if a, assigns := generator.(workload.Assigner); assigns {
			worker, inv = a.Assign(r, r.rng)
		} else if inv = generator.Next(r.rng); inv.F == "read" && len(w.Values) > 0 && r.rng.IntN(operations) > 40 {
			continue // half a million reads of half a million values would take terabytes
		}
		r.invoke(worker, inv)
		begun++
	}
	for worker := range r.clients {
		r.complete(worker, generator)
	}
	for worker := range r.clients {
		if w.Final == nil {
			break
		}
		script := w.Final(generator)
		for {
			inv, due, more := script.Next(r.now, r.rng)
			if !more {
				break
			}
			r.now = max(r.now, due)
			r.invoke(worker, inv)
			r.complete(worker, script)
		}
	}
	if err := r.out.Flush(); err != nil {
		b.Fatal(err)
	}
	_ = file.Close()
}

func (r *madeRun) invoke(worker int, inv workload.Invocation) {
	r.clients[worker].inv = &inv
	r.write(worker, history.Op{Type: history.Invoke, Value: inv.Value})
}

func (r *madeRun) write(worker int, op history.Op) {
	c := r.clients[worker]
	r.now += time.Duration(r.rng.IntN(1000)) * time.Microsecond
	op.Index, op.Time, op.Process, op.F, op.Final = r.index, r.now, c.number, c.inv.F, c.inv.Final
	r.index++
	_, _ = r.out.Write(append(op.AppendJSON(nil), '\n'))
}

// complete performs a worker's open operation against the in-memory service, and records its completion.
func (r *madeRun) complete(worker int, observer any) {
	c := r.clients[worker]
	if c.inv == nil {
		return
	}
	step := c.client.Invoke(*c.inv)
	for id := int64(1); step.Request != nil; id++ {
		request := step.Request(id)
		if r.rng.IntN(1000) == 0 && !c.inv.Final {
			step = c.client.TimedOut()
			break
		}
		step = c.client.Answered(workload.ParseReply(r.service.reply(r.w.Name, request, r.now)))
	}
	done := step.Done
	r.write(worker, history.Op{Type: done.Type, Value: done.Value, Error: done.Error, Extra: done.Extra})
	if o, observes := observer.(workload.Observer); observes {
		o.Ended(*c.inv, done)
	}
	if c.inv = nil; done.Type == history.Info {
		if c.number += len(r.clients); !r.w.KeepsClients {
			c.client = r.w.Client()
		}
	}
}

// memory is a correct, single-node implementation of every workload that keeps its state in memory.
type memory struct {
	sum       int
	set       []byte
	registers map[string][]byte
	logs      map[string][][]byte
	committed map[string]int
	tokens    map[string]int
	until     map[string]time.Duration
}

type request struct {
	Type                                    string
	Key, Message, Element, Msg, Value, Echo json.RawMessage
	From, To                                json.RawMessage
	Delta, Token                            int
	Offsets                                 map[string]int
	Keys                                    []string
	Txn                                     [][3]json.RawMessage
	Lock                                    string
}

func (m *memory) reply(name string, body []byte, now time.Duration) []byte {
	if m.registers == nil {
		m.registers, m.logs, m.committed = map[string][]byte{}, map[string][][]byte{}, map[string]int{}
		m.tokens, m.until = map[string]int{}, map[string]time.Duration{}
	}
	var q request
	if err := json.Unmarshal(body, &q); err != nil {
		panic(err)
	}
	reply := fmt.Appendf(nil, `{"type":"%s_ok","in_reply_to":1`, q.Type)
	rejected := func(code int) []byte { return fmt.Appendf(nil, `{"type":"error","in_reply_to":1,"code":%d}`, code) }
	field := func(name string, value []byte) { reply = append(fmt.Appendf(reply, `,%q:`, name), value...) }
	key := string(q.Key)
	switch q.Type {
	case "echo":
		field("echo", q.Echo)
	case "generate":
		m.sum++
		field("id", fmt.Appendf(nil, `"n%d-%x"`, m.sum%5, m.sum/5))
	case "broadcast":
		m.set = append(append(m.set, ','), q.Message...)
	case "add":
		if m.sum += q.Delta; q.Element != nil {
			m.set = append(append(m.set, ','), q.Element...)
		}
	case "read":
		switch list := append(append([]byte{'['}, bytes.TrimPrefix(m.set, []byte{','})...), ']'); {
		case name == "broadcast":
			field("messages", list)
		case name == "g-set":
			field("value", list)
		case name != "lin-kv":
			field("value", strconv.AppendInt(nil, int64(m.sum), 10))
		case m.registers[key] == nil:
			return rejected(20)
		default:
			field("value", m.registers[key])
		}
	case "write":
		m.registers[key] = q.Value
	case "cas":
		if m.registers[key] == nil {
			return rejected(20)
		} else if !bytes.Equal(m.registers[key], q.From) {
			return rejected(22)
		}
		m.registers[key] = q.To
	case "send":
		field("offset", strconv.AppendInt(nil, int64(len(m.logs[key])), 10))
		m.logs[key] = append(m.logs[key], q.Msg)
	case "poll":
		all := map[string][][2]json.RawMessage{}
		for key, from := range q.Offsets {
			log := m.logs[strconv.Quote(key)]
			for i := from; i < min(len(log), from+max(1, 10_000/len(q.Offsets))); i++ {
				all[key] = append(all[key], [2]json.RawMessage{strconv.AppendInt(nil, int64(i), 10), log[i]})
			}
		}
		text, _ := json.Marshal(all)
		field("msgs", text)
	case "commit_offsets":
		for key, offset := range q.Offsets {
			m.committed[key] = max(offset, m.committed[key])
		}
	case "list_committed_offsets":
		all := map[string]int{}
		for _, key := range q.Keys {
			if offset, known := m.committed[key]; known {
				all[key] = offset
			}
		}
		text, _ := json.Marshal(all)
		field("offsets", text)
	case "txn":
		for i, op := range q.Txn {
			switch key := string(op[1]); {
			case string(op[0]) == `"w"`:
				m.registers[key] = op[2]
			case string(op[0]) == `"append"`:
				if list := m.registers[key]; list == nil {
					m.registers[key] = fmt.Appendf(nil, "[%s]", op[2])
				} else {
					m.registers[key] = fmt.Appendf(list[:len(list)-1], ",%s]", op[2])
				}
			case m.registers[key] != nil:
				q.Txn[i][2] = bytes.Clone(m.registers[key])
			}
		}
		text, _ := json.Marshal(q.Txn)
		field("txn", text)
	case "acquire":
		if now < m.until[q.Lock] {
			return rejected(22)
		}
		m.tokens[q.Lock]++
		m.until[q.Lock] = now + 2*time.Second
		field("token", strconv.AppendInt(nil, int64(m.tokens[q.Lock]), 10))
	case "renew", "release":
		if now >= m.until[q.Lock] || m.tokens[q.Lock] != q.Token {
			return rejected(22)
		}
		if m.until[q.Lock] = now + 2*time.Second; q.Type == "release" {
			m.until[q.Lock] = 0
		}
	}
	return append(reply, '}')
}

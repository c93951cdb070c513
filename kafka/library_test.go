package kafka

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	stdlog "log"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor/node"
	"eddy/internal/test/built"
)

const (
	pipedSends = 1_000_000
	pipedKeys  = 1000
	valueBytes = 100
)

// sends returns the input for a node: an init message, followed by a repeated block of send requests.
func sends(total int) io.Reader {
	const (
		inBlock   = 10_000
		clients   = 10
		keyStride = 7919 // a prime, so that the sends visit every key
		init      = `{"id":0,"src":"c0","dest":"n1","body":{"type":"init","node_id":"n1","node_ids":["n1"],"msg_id":1}}`
		send      = `{"id":%d,"src":"c%d","dest":"n1","body":{"type":"send","key":"%d","msg":"%s","msg_id":%d}}`
	)

	var block bytes.Buffer
	value := strings.Repeat("x", valueBytes-2) // with its quotes
	for i := range inBlock {
		fmt.Fprintf(&block, send+"\n", i+1, i%clients+1, i*keyStride%pipedKeys, value, i/clients+1)
	}

	readers := []io.Reader{strings.NewReader(init + "\n")}
	for range total / inBlock {
		readers = append(readers, bytes.NewReader(block.Bytes()))
	}
	return io.MultiReader(readers...)
}

// lineCounter is a writer that counts lines and discards them.
type lineCounter int

func (n *lineCounter) Write(p []byte) (int, error) {
	*n += lineCounter(bytes.Count(p, []byte{'\n'}))
	return len(p), nil
}

// libraryKafka is the same service on the Go library's Node: logs in a map behind a mutex.
func libraryKafka(in io.Reader, out io.Writer) error {
	n := maelstrom.NewNode()
	n.Stdin = in
	n.Stdout = out

	var mutex sync.Mutex
	logs := make(map[string][]json.RawMessage)
	n.Handle("send", func(msg maelstrom.Message) error {
		var body struct {
			Key string          `json:"key"`
			Msg json.RawMessage `json:"msg"`
		}
		if err := json.Unmarshal(msg.Body, &body); err != nil {
			return err
		}

		mutex.Lock()
		offset := len(logs[body.Key])
		logs[body.Key] = append(logs[body.Key], body.Msg)
		mutex.Unlock()
		return n.Reply(msg, map[string]any{"type": "send_ok", "offset": offset})
	})
	return n.Run()
}

// BenchmarkSends pipes 1,000,000 sends of 100 bytes over 1,000 keys through a node of this package and through the same
// service on the Go library's Node, with its logging off. It reports the sends per second of each, and the speedup of
// this package.
//
//	go test -run '^$' -bench Sends -benchtime 1x ./kafka
func BenchmarkSends(b *testing.B) {
	stdlog.SetOutput(io.Discard)
	stdlog.SetFlags(0)
	for _, strategy := range []Strategy{Local, Leaderless} {
		b.Run(string(strategy), func(b *testing.B) {
			var ours, theirs time.Duration
			for b.Loop() {
				ours += timeSends(b, func(in io.Reader, out io.Writer) error {
					return node.Run(Service(Config{Strategy: strategy}), node.Options{In: in, Out: out})
				})
				theirs += timeSends(b, libraryKafka)
			}
			all := float64(b.N * pipedSends)
			b.ReportMetric(all/ours.Seconds(), "eddy-sends/s")
			b.ReportMetric(all/theirs.Seconds(), "library-sends/s")
			b.ReportMetric(theirs.Seconds()/ours.Seconds(), "times-as-fast")
			b.ReportMetric(0, "ns/op") // the time of both together is meaningless
		})
	}
}

// timeSends runs a node on the sends, which it reads from a pipe as a process would.
func timeSends(b *testing.B, run func(io.Reader, io.Writer) error) time.Duration {
	b.Helper()
	runtime.GC()
	in, pipe, err := os.Pipe()
	if err != nil {
		b.Fatal(err)
	}
	go func() {
		_, _ = io.Copy(pipe, sends(pipedSends))
		_ = pipe.Close()
	}()

	var lines lineCounter
	start := time.Now()
	if err := run(in, &lines); err != nil {
		b.Fatal(err)
	}
	took := time.Since(start)
	_ = in.Close()

	if lines != pipedSends+1 {
		b.Fatalf("got %d lines of output, want %d", lines, pipedSends+1)
	}
	return took
}

// BenchmarkMemory pipes the same sends into an eddy process and reports its peak RSS relative to the total size of the
// values.
//
//	go test -run '^$' -bench Memory -benchtime 1x ./kafka
func BenchmarkMemory(b *testing.B) {
	eddy := built.Program(b, "../cmd/eddy")
	for _, strategy := range []Strategy{Local, Leaderless} {
		b.Run(string(strategy), func(b *testing.B) {
			largest := 0.0
			for b.Loop() {
				process := exec.Command(eddy, "serve", "kafka", "--strategy", string(strategy))
				largest = max(largest, peakRSS(b, process))
			}
			b.ReportMetric(largest/(1<<20), "MiB")
			b.ReportMetric(largest/(pipedSends*valueBytes), "times-the-payload")
			b.ReportMetric(0, "ns/op") // BenchmarkSends measures the time
		})
	}
}

// peakRSS runs a node on the sends and returns its peak RSS in bytes.
func peakRSS(b *testing.B, node *exec.Cmd) float64 {
	b.Helper()
	in, err := node.StdinPipe()
	if err != nil {
		b.Fatal(err)
	}
	out, err := node.StdoutPipe()
	if err != nil {
		b.Fatal(err)
	}
	node.Stderr = os.Stderr
	if err := node.Start(); err != nil {
		b.Fatal(err)
	}

	go func() { _, _ = io.Copy(in, sends(pipedSends)) }()
	lines := bufio.NewScanner(out)
	for range pipedSends + 1 {
		if !lines.Scan() {
			b.Fatalf("the output stopped with the error %v, want a reply to each request", lines.Err())
		}
	}

	resident := readPeakRSS(b, node)
	_ = in.Close()
	if err := node.Wait(); err != nil {
		b.Fatal(err)
	}
	return resident
}

// readPeakRSS returns the peak RSS of a running process so far, in bytes. The value that wait reports would
// include the parent's memory from before the fork.
func readPeakRSS(b *testing.B, process *exec.Cmd) float64 {
	b.Helper()
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", process.Process.Pid))
	if err != nil {
		b.Skip("/proc is unavailable: ", err)
	}
	_, line, _ := strings.Cut(string(status), "VmHWM:")
	var kib float64
	if _, err := fmt.Sscan(line, &kib); err != nil {
		b.Fatal(err)
	}
	return kib * (1 << 10)
}

package kafka

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"eddy/internal/test/built"
)

// storedNode is an eddy process with a journal, and the pipes of its only client.
type storedNode struct {
	process *exec.Cmd
	in      io.WriteCloser
	out     *bufio.Reader
}

func startStored(b *testing.B, eddy, data string) *storedNode {
	b.Helper()
	n := &storedNode{process: exec.Command(eddy, "serve", "kafka", "--data", data)}
	in, err := n.process.StdinPipe()
	if err != nil {
		b.Fatal(err)
	}
	out, err := n.process.StdoutPipe()
	if err != nil {
		b.Fatal(err)
	}
	n.in = in
	n.out = bufio.NewReader(out)
	n.process.Stderr = os.Stderr

	if err := n.process.Start(); err != nil {
		b.Fatal(err)
	}
	n.call(b, `{"src":"c1","dest":"n1","body":{"type":"init","node_id":"n1","node_ids":["n1"],"msg_id":1}}`+"\n", 1)
	return n
}

// call sends all requests together and waits for all replies.
func (n *storedNode) call(b *testing.B, lines string, replies int) time.Duration {
	b.Helper()
	start := time.Now()
	if _, err := io.WriteString(n.in, lines); err != nil {
		b.Fatal(err)
	}
	for range replies {
		line, err := n.out.ReadString('\n')
		if err != nil {
			b.Fatalf("got %q and the error %v, want a reply", line, err)
		}
		if !strings.Contains(line, `_ok"`) {
			b.Fatalf("got %s, want a successful reply", line)
		}
	}
	return time.Since(start)
}

func (n *storedNode) stop(b *testing.B) {
	b.Helper()
	_ = n.in.Close()
	if err := n.process.Wait(); err != nil {
		b.Fatal(err)
	}
}

// BenchmarkStored writes entries of 10 kB to a journal, 16 at a time. It reports the latency of the slowest batch, and
// the time and memory that a restart needs. TMPDIR=/dev/shm excludes disk latency.
//
//	TMPDIR=/dev/shm go test -run '^$' -bench Stored -benchtime 1x ./kafka
func BenchmarkStored(b *testing.B) {
	eddy := built.Program(b, "../cmd/eddy")

	const entry, batchSize, keys = 10_000, 16, 100
	const send = `{"src":"c1","dest":"n1","body":{"type":"send","key":"%d","msg":"%s","msg_id":%d}}` + "\n"
	value := strings.Repeat("x", entry)
	for _, megabytes := range []int{100, 1000} {
		b.Run(fmt.Sprint(megabytes, "MB"), func(b *testing.B) {
			var longest, restart time.Duration
			resident := 0.0
			for b.Loop() {
				data := b.TempDir()
				n := startStored(b, eddy, data)
				for i := range megabytes * 1_000_000 / entry / batchSize {
					var lines strings.Builder
					for j := range batchSize {
						fmt.Fprintf(&lines, send, (i*batchSize+j)%keys, value, j+2)
					}
					longest = max(longest, n.call(b, lines.String(), batchSize))
				}
				n.stop(b)

				start := time.Now()
				n = startStored(b, eddy, data)
				restart = max(restart, time.Since(start))
				resident = max(resident, readPeakRSS(b, n.process))
				n.stop(b)
			}

			b.ReportMetric(longest.Seconds()*1000, "ms-for-16-sends")
			b.ReportMetric(restart.Seconds(), "s-to-restart")
			b.ReportMetric(resident/(1<<20), "MiB-after-restart")
			b.ReportMetric(0, "ns/op")
		})
	}
}

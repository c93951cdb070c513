package builtin_test

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"eddy/internal/test/built"
)

// served is a node that runs as a separate process. It works only on Linux.
type served struct {
	b      *testing.B
	cmd    *exec.Cmd
	in     io.WriteCloser
	out    *bufio.Reader
	nextID int
}

func serve(b *testing.B, args ...string) *served {
	b.Helper()
	eddy := built.Program(b, "../../cmd/eddy")
	s := &served{b: b, cmd: exec.Command(eddy, append([]string{"serve"}, args...)...)}
	s.in, _ = s.cmd.StdinPipe()
	out, _ := s.cmd.StdoutPipe()
	s.out = bufio.NewReaderSize(out, 1<<20)
	if err := s.cmd.Start(); err != nil {
		b.Fatal(err)
	}
	s.request(1, func(int) string { return `"type":"init","node_id":"n0","node_ids":["n0"]` })
	return s
}

// request sends count requests in one write and waits for all the replies.
func (s *served) request(count int, body func(i int) string) {
	var lines []byte
	for i := range count {
		s.nextID++
		lines = fmt.Appendf(lines, `{"src":"c1","dest":"n0","body":{"msg_id":%d,%s}}`+"\n", s.nextID, body(i))
	}
	if _, err := s.in.Write(lines); err != nil {
		s.b.Fatal(err)
	}
	for range count {
		if reply, err := s.out.ReadString('\n'); err != nil || strings.Contains(reply, `"error"`) {
			s.b.Fatalf("got %q, %v, want a successful reply", reply, err)
		}
	}
}

// cpuTime returns the CPU time that the node has used so far.
func (s *served) cpuTime() time.Duration {
	all, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", s.cmd.Process.Pid))
	fields := strings.Fields(string(all[strings.LastIndexByte(string(all), ')')+1:]))
	user, _ := strconv.Atoi(fields[11])
	system, _ := strconv.Atoi(fields[12])
	return time.Duration(user+system) * 10 * time.Millisecond
}

// BenchmarkStoredKeys reports the CPU time of a write to a new key of lin-kv with a journal, with 64 writes at a time. It
// is averaged over the second half of the first 100,000 keys and over the second half of 1,000,000 keys.
func BenchmarkStoredKeys(b *testing.B) {
	const concurrency = 64
	s := serve(b, "lin-kv", "--data", b.TempDir(), "--client-timeout", "1m") // A node drops replies that are too late.
	keys := 0
	writeUpTo := func(end int) (microseconds float64) {
		first, before := keys, s.cpuTime()
		for ; keys < end; keys += concurrency {
			s.request(concurrency, func(i int) string {
				return fmt.Sprintf(`"type":"write","key":%d,"value":1`, keys+i)
			})
		}
		return float64((s.cpuTime() - before).Microseconds()) / float64(keys-first)
	}
	for _, all := range []int{100_000, 1_000_000} {
		writeUpTo(all / 2)
		b.ReportMetric(writeUpTo(all), fmt.Sprintf("µs-at-%d", all))
	}
	b.ReportMetric(0, "ns/op")
	_ = s.in.Close()
	_ = s.cmd.Wait()
}

// BenchmarkNewKeys reports the CPU time of a write to a new key, averaged over the second half of the first 50,000 keys
// and over the second half of 1,000,000 keys.
func BenchmarkNewKeys(b *testing.B) {
	for _, service := range [][2]string{
		{"lin-kv", `"type":"write","key":%d,"value":1`},
		{"txn-list-append", `"type":"txn","txn":[["append",%d,1]]`},
		{"lock", `"type":"acquire","lock":"%d","ttl_ms":60000`},
	} {
		b.Run(service[0], func(b *testing.B) {
			s := serve(b, service[0])
			half := time.Duration(0)
			for keys := 0; keys < 1_000_000; keys += 500 {
				if keys == 25_000 || keys == 500_000 {
					half = s.cpuTime()
				}
				s.request(500, func(i int) string { return fmt.Sprintf(service[1], keys+i) })
				if all := keys + 500; all == 50_000 || all == 1_000_000 {
					b.ReportMetric(float64((s.cpuTime()-half).Microseconds()/int64(all/2)),
						fmt.Sprintf("µs-at-%d", all))
				}
			}
			b.ReportMetric(0, "ns/op")
			_ = s.in.Close()
			_ = s.cmd.Wait()
		})
	}
}

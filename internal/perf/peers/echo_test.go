package peers

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor/node"
	"eddy/echo"
)

// echoNodes are processes that answer echo requests on their standard streams.
var echoNodes = []struct {
	name string
	run  func() error
}{
	{"eddy", func() error { return node.Run(echo.Service, node.Options{}) }},
	{"official-library", runLibraryNode},
	{"official-library-no-log", func() error {
		log.SetOutput(io.Discard) // The library logs every message that it receives or sends.
		return runLibraryNode()
	}},
}

// runLibraryNode is the echo node of Maelstrom's guide.
func runLibraryNode() error {
	n := maelstrom.NewNode()
	n.Handle("echo", func(m maelstrom.Message) error {
		var body map[string]any
		if err := json.Unmarshal(m.Body, &body); err != nil {
			return err
		}
		body["type"] = "echo_ok"
		return n.Reply(m, body)
	})
	return n.Run()
}

// The environment of a child process says which node it is, and where it writes the peak of its memory.
const (
	echoNode   = "PEERS_ECHO_NODE"
	echoMemory = "PEERS_ECHO_MEMORY"
)

func TestMain(m *testing.M) {
	for _, n := range echoNodes {
		if os.Getenv(echoNode) == n.name {
			err := n.run()
			if err == nil {
				err = os.WriteFile(os.Getenv(echoMemory), fmt.Append(nil, peakMemory()), 0o644)
			}
			if err != nil {
				fmt.Fprintln(os.Stderr, err)
				os.Exit(1)
			}
			os.Exit(0)
		}
	}
	os.Exit(m.Run())
}

// peakMemory is the most memory that this process has used, in bytes. The operating system's figure for a child that
// has ended includes its parent's memory.
func peakMemory() (bytes int64) {
	status, _ := os.ReadFile("/proc/self/status") // Linux
	if _, rest, found := strings.Cut(string(status), "VmHWM:"); found {
		_, _ = fmt.Sscan(rest, &bytes)
	}
	return bytes << 10
}

// BenchmarkEcho sends requests to a process through its pipes, as fast as it reads them, and reports the peak of its
// memory.
func BenchmarkEcho(b *testing.B) {
	for _, n := range echoNodes {
		b.Run("requests/"+n.name, func(b *testing.B) {
			requests := []byte(`{"src":"c0","dest":"n1","body":{"type":"init","msg_id":0,"node_id":"n1","node_ids":["n1"]}}` + "\n")
			for i := range b.N {
				requests = fmt.Appendf(requests, `{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":%d,"echo":"Please echo %d"}}`+"\n", i+1, i%128)
			}
			child := exec.Command(os.Args[0])
			memory := filepath.Join(b.TempDir(), "memory")
			child.Env = append(os.Environ(), echoNode+"="+n.name, echoMemory+"="+memory)
			child.Stdin = bytes.NewReader(requests)
			replies := &lineCounter{}
			child.Stdout = replies
			b.ReportAllocs()
			b.ResetTimer()
			if err := child.Run(); err != nil {
				b.Fatal(err)
			}
			b.StopTimer()
			if replies.lines != b.N+1 {
				b.Fatalf("%d replies to %d requests", replies.lines, b.N+1)
			}
			peak, err := os.ReadFile(memory)
			if err != nil {
				b.Fatal(err)
			}
			if bytes, err := strconv.ParseFloat(string(peak), 64); err == nil {
				b.ReportMetric(bytes, "B/process")
			}
		})
	}
}

type lineCounter struct{ lines int }

func (c *lineCounter) Write(p []byte) (int, error) {
	c.lines += bytes.Count(p, []byte{'\n'})
	return len(p), nil
}

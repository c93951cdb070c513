//go:build unix && check

package remote

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"eddy/echo"
	"eddy/workload"
)

// BenchmarkEcho sends requests to an echo node over NATS and over pipes, both sequentially, which measures latency, and
// 64 at a time. The server, the node and the client share this machine's CPUs.
func BenchmarkEcho(b *testing.B) {
	for _, concurrency := range []int{1, 64} {
		b.Run(fmt.Sprintf("over=nats/at-once=%d", concurrency), func(b *testing.B) { echoOverNATS(b, concurrency) })
		b.Run(fmt.Sprintf("over=pipes/at-once=%d", concurrency), func(b *testing.B) { echoOverPipes(b, concurrency) })
	}
}

func connectB(b *testing.B, s *Server) *Conn {
	b.Helper()
	c, err := Connect(Access{URL: s.URL()})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(c.Close)
	return c
}

func serveB(b *testing.B) *Server {
	b.Helper()
	s, err := StartServer(ServerOptions{Listen: "127.0.0.1:0"})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(s.Close)
	return s
}

func echoOverNATS(b *testing.B, concurrency int) {
	s := serveB(b)
	ctx, cancel := context.WithCancel(context.Background())
	ready, ended := make(chan string, 1), make(chan error, 1)
	node := connectB(b, s)
	go func() {
		_, err := node.RunNode(ctx, Node{Cluster: "demo", ID: "n1", Nodes: []string{"n1"}, Setup: [][]byte{workload.InitRequest("n1", []string{"n1"}, 1)},
			Log: func(text string) { ready <- text }, Run: ofActors(echo.Service)})
		ended <- err
	}()
	<-ready
	demo := connectB(b, s).Client("demo")
	request := json.RawMessage(`{"type":"echo","echo":"please echo 17"}`)
	requests := make(chan int)
	done := make(chan error, concurrency)
	b.ResetTimer()
	for range concurrency {
		go func() {
			for range requests {
				if err := demo.Call(ctx, "n1", request, nil); err != nil {
					done <- err
					return
				}
			}
			done <- nil
		}()
	}
	for i := range b.N {
		requests <- i
	}
	close(requests)
	for range concurrency {
		if err := <-done; err != nil {
			b.Fatal(err)
		}
	}
	b.StopTimer()
	cancel()
	if err := <-ended; err != nil {
		b.Fatal(err)
	}
}

func echoOverPipes(b *testing.B, concurrency int) {
	theirIn, in, err := os.Pipe()
	if err != nil {
		b.Fatal(err)
	}
	out, theirOut, err := os.Pipe()
	if err != nil {
		b.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- ofActors(echo.Service)(theirIn, theirOut) }()
	lines := bufio.NewScanner(out)
	say := func(text string) {
		if _, err := io.WriteString(in, text); err != nil {
			b.Fatal(err)
		}
	}
	hear := func() {
		if !lines.Scan() {
			b.Fatalf("want another line, but the output ended with the error %v", lines.Err())
		}
	}
	say(`{"src":"c0","dest":"n1","body":` + string(workload.InitRequest("n1", []string{"n1"}, 1)) + "}\n")
	hear()
	b.ResetTimer()
	requests := 0
	for replies := range b.N {
		for ; requests < min(b.N, replies+concurrency); requests++ {
			say(fmt.Sprintf(`{"src":"c1","dest":"n1","body":{"type":"echo","echo":"please echo 17","msg_id":%d}}`+"\n", requests+1))
		}
		hear()
	}
	b.StopTimer()
	_ = in.Close()
	if err := <-ended; err != nil {
		b.Fatal(err)
	}
}

// BenchmarkMessages has one node send messages to another as fast as they go.
func BenchmarkMessages(b *testing.B) {
	s := serveB(b)
	ids := []string{"n1", "n2"}
	arrived := make(chan struct{}, 1024)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 2)
	ready := make(chan string, 2)
	var start func()
	for _, id := range ids {
		conn := connectB(b, s)
		run := func(in io.Reader, out io.Writer) error {
			if id == "n1" {
				start = func() {
					for batch := 0; batch < b.N; batch += 64 {
						var text []byte
						for range min(64, b.N-batch) {
							text = append(text, `{"src":"n1","dest":"n2","body":{"type":"gossip","values":[1,2,3,4]}}`+"\n"...)
						}
						_, _ = out.Write(text)
						for range min(64, b.N-batch) {
							<-arrived // limit the messages in flight to one window
						}
					}
				}
			}
			ready <- id
			lines := bufio.NewScanner(in)
			for lines.Scan() {
				arrived <- struct{}{}
			}
			return nil
		}
		go func() {
			_, err := conn.RunNode(ctx, Node{Cluster: "demo", ID: id, Nodes: ids, Log: func(string) {}, Run: run})
			ended <- err
		}()
		<-ready
		time.Sleep(50 * time.Millisecond)
	}
	b.ResetTimer()
	used := cpuTime()
	start()
	b.StopTimer()
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "messages/s")
	b.ReportMetric(float64((cpuTime()-used).Microseconds())/float64(b.N), "cpu-µs/message")
	cancel()
	for range ids {
		if err := <-ended; err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkStore sends requests to lin-kv, one at a time: on one replica, on one that syncs every write to the disk,
// and on a cluster of three servers.
func BenchmarkStore(b *testing.B) {
	for name, start := range map[string]func(b *testing.B) string{
		"one":      func(b *testing.B) string { return serveB(b).URL() },
		"one-sync": func(b *testing.B) string { return foreign(b, server.Options{JetStream: true, SyncAlways: true}) },
		"three":    func(b *testing.B) string { _, urls := cluster(b); return urls[0] },
	} {
		b.Run("replicas="+name, func(b *testing.B) { benchmarkStore(b, start(b)) })
	}
}

func benchmarkStore(b *testing.B, url string) {
	conn, err := Connect(Access{URL: url})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(conn.Close)
	var k *store
	for until := time.Now().Add(30 * time.Second); k == nil; { // a cluster chooses its leader first
		if k, err = conn.openStore(context.Background(), "demo"); err != nil && time.Now().After(until) {
			b.Fatal(err)
		}
	}
	k.asks(context.Background(), "lin-kv", `{"type":"write","key":1,"value":1,"msg_id":1}`)
	for _, request := range []string{
		`{"type":"read","key":1,"msg_id":1}`, `{"type":"write","key":1,"value":1,"msg_id":1}`, `{"type":"cas","key":1,"from":1,"to":1,"msg_id":1}`,
	} {
		var kind struct{ Type string }
		_ = json.Unmarshal([]byte(request), &kind)
		b.Run(kind.Type, func(b *testing.B) {
			for range b.N {
				if got := replyOf(k.asks(context.Background(), "lin-kv", request)); got.Type != kind.Type+"_ok" {
					b.Fatalf("got %v, want a reply of type %s_ok", got, kind.Type)
				}
			}
		})
	}
}

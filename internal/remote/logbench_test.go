//go:build unix && check

package remote

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go/jetstream"

	"eddy/internal/services/kv"
	"eddy/kafka/raft"
	"eddy/workload"
)

// BenchmarkReplicatedLog compares kafka's strategy raft with a JetStream stream. Both have three replicas that sync
// every write, and run on a cluster of three NATS servers in this process. The clients are spread over the servers.
// Each appends 100 bytes to the same log, and waits for the acknowledgement.
func BenchmarkReplicatedLog(b *testing.B) {
	for _, clients := range []int{1, 64} {
		b.Run(fmt.Sprintf("clients=%d/log=eddy", clients), func(b *testing.B) { benchmarkLog(b, clients, startRaftLog) })
		b.Run(fmt.Sprintf("clients=%d/log=jetstream", clients), func(b *testing.B) { benchmarkLog(b, clients, startStream) })
	}
}

// appender appends logValue through one server, and returns its position in the log.
type appender func() (position int64, err error)

var logValue = `"` + strings.Repeat("x", 98) + `"`

func benchmarkLog(b *testing.B, clients int, start func(b *testing.B, urls []string) []appender) {
	_, urls := clusterWith(b, server.Options{SyncAlways: true})
	appenders := start(b, urls)
	var before int64
	for _, add := range appenders {
		before = onceElected(b, add)
	}
	var started atomic.Int64
	var running sync.WaitGroup
	b.ResetTimer()
	used := cpuTime()
	for i := range clients {
		running.Go(func() {
			for turn := i; started.Add(1) <= int64(b.N); turn++ {
				if _, err := appenders[turn%len(appenders)](); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	running.Wait()
	b.StopTimer()
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "sends/s")
	b.ReportMetric(float64((cpuTime()-used).Microseconds())/float64(b.N), "cpu-µs/send")
	if added := must(appenders[0]())(b) - before - 1; added != int64(b.N) {
		b.Errorf("the log has grown by %d entries, want %d", added, b.N)
	}
}

// onceElected retries an operation that fails until a cluster has a leader.
func onceElected[T any](b *testing.B, try func() (T, error)) T {
	for deadline := time.Now().Add(30 * time.Second); ; time.Sleep(50 * time.Millisecond) {
		result, err := try()
		if err == nil {
			return result
		}
		if time.Now().After(deadline) {
			b.Fatal(err)
		}
	}
}

func connectTo(b *testing.B, url string) *Conn {
	c := must(Connect(Access{URL: url}))(b)
	b.Cleanup(c.Close)
	return c
}

func startRaftLog(b *testing.B, urls []string) (appenders []appender) {
	ids := []string{"n1", "n2", "n3"}
	request := json.RawMessage(`{"type":"send","key":"log","msg":` + logValue + `}`)
	var nodes sync.WaitGroup
	for i, id := range ids {
		conn, client := connectTo(b, urls[i]), connectTo(b, urls[i]).Client("demo")
		n := Node{
			Cluster: "demo", ID: id, Nodes: ids, Setup: [][]byte{workload.InitRequest(id, ids, 1)}, Log: func(string) {},
			Run: ofActors(raft.Service(raft.Config{Raft: kv.Config{Data: b.TempDir()}})),
		}
		nodes.Go(func() {
			if _, err := conn.RunNode(b.Context(), n); err != nil {
				b.Error(err)
			}
		})
		appenders = append(appenders, func() (int64, error) {
			ctx, cancel := context.WithTimeout(b.Context(), 5*time.Second) // as JetStream's client does
			defer cancel()
			var reply struct{ Offset int64 }
			err := client.Call(ctx, id, request, &reply)
			return reply.Offset, err
		})
	}
	b.Cleanup(nodes.Wait)
	return appenders
}

func startStream(b *testing.B, urls []string) (appenders []appender) {
	config, value := jetstream.StreamConfig{Name: "log", Replicas: 3, Storage: jetstream.FileStorage}, []byte(logValue)
	for _, url := range urls {
		js := must(jetstream.New(connectTo(b, url).nc))(b)
		onceElected(b, func() (jetstream.Stream, error) { return js.CreateStream(b.Context(), config) })
		appenders = append(appenders, func() (int64, error) {
			ack, err := js.Publish(b.Context(), "log", value)
			if err != nil {
				return 0, err
			}
			return int64(ack.Sequence), nil
		})
	}
	return appenders
}

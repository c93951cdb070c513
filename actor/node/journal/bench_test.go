package journal_test

import (
	"fmt"
	"io"
	"testing"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
)

// BenchmarkAppend appends records of 100 bytes in a live node, with a fixed number in flight. To measure the journal
// instead of the disk, set TMPDIR to a directory in memory.
func BenchmarkAppend(b *testing.B) {
	for _, inFlight := range []int{1, 1000} {
		b.Run(fmt.Sprint(inFlight), func(b *testing.B) { benchmarkAppend(b, inFlight) })
	}
}

func benchmarkAppend(b *testing.B, inFlight int) {
	in, input := io.Pipe()
	record := make([]byte, 100)
	service := func(n *node.Node) error {
		j, err := journal.Load[int](n, journal.Options{Dir: b.TempDir()}, nil)
		started := 0
		finished := 0
		actor.Spawn(n, "owner", func(c *actor.Context[int]) actor.Actor[int] {
			var next func(error)
			next = func(err error) {
				finished++
				switch {
				case err != nil || finished == b.N+inFlight:
					b.StopTimer()
					_ = input.CloseWithError(err)
				case started < b.N:
					started++
					j.Append(c, record, next)
				}
			}

			b.ResetTimer()
			for range inFlight {
				next(nil)
			}
			return actor.Func[int](func(*actor.Context[int], int) {})
		})
		return err
	}

	const init = `{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]}}`
	go func() { _, _ = fmt.Fprintln(input, init) }()
	if err := node.Run(service, node.Options{In: in, Out: io.Discard, Log: zap.NewNop()}); err != nil {
		b.Fatal(err)
	}
}

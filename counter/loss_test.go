package counter

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/actor/node/nodetest"
	"eddy/internal/nodekit/crashmodel"
	"eddy/internal/nodekit/nodestate"
	"eddy/internal/test/testscale"
)

var onDisk = journal.Options{Dir: "simulated", SnapshotBytes: 2000}

func (l *lab) replace(id string, with *crashmodel.Disk) {
	l.Kill(id)
	l.Disks[id].Replace(with)
	l.Start(id)
}

// addShards restarts the nodes in turn, and adds 1 after each start.
func (l *lab) addShards(count int) {
	for i := range count {
		id := l.IDs[i%len(l.IDs)]
		l.Restart(id)
		l.Must(id, `"type":"add","delta":1`)
		l.Run(time.Second >> l.Simulator.Rand().IntN(6))
	}
	l.Run(30 * time.Second)
}

func TestCostOfARestartDoesNotGrowWithEarlierOnes(t *testing.T) {
	l := newLab(t, GCounter(Config{Journal: onDisk}), "n0", "n1", "n2")
	cost := func() (bytes int) {
		l.OnMessage = func(m *nodetest.Message) { bytes += len(m.Data) }
		for _, id := range l.IDs {
			l.Restart(id)
			l.Run(20 * time.Second)
		}
		l.OnMessage = nil
		return bytes
	}

	l.addShards(60)
	early := cost()
	l.addShards(240)
	size := l.Disks["n0"].Size()
	late := cost()

	t.Logf("restarting each node costs %d bytes with 60 shards, and %d with 300; a journal has %d", early, late, size)
	if most := early * 5 / 4; late > most {
		t.Errorf("the restarts cost %d bytes, want at most %d", late, most)
	}
	if got := l.Disks["n0"].Size(); got > size {
		t.Errorf("the journal has %d bytes after the restarts, want at most %d", got, size)
	}
	l.expectReads("300")
}

func TestManyShardsSurviveLossesInShortLines(t *testing.T) {
	const lineMax = 1200
	for seed := range testscale.Sweep(2, 4, 10, 20) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			config := Config{Journal: onDisk, Topology: []string{Star, Mesh}[seed%2]}
			service := func(n *node.Node) error {
				// The input keeps its limit, so that the test sees a line that is too long.
				nodestate.Of(n).LineMax = lineMax
				return GCounter(config)(n)
			}
			l := &lab{nodetest.New(t, seed, service, 4), t}
			rng := l.Simulator.Rand()
			l.OnMessage = func(m *nodetest.Message) {
				if len(m.Data) > lineMax {
					t.Errorf("a line has %d bytes, want at most %d: %.200s", len(m.Data), lineMax, m.Data)
				}
			}

			l.Cut = func(_, _ string) bool { return rng.IntN(8) == 0 }
			l.Latency = func() time.Duration { return 2 * time.Second >> rng.IntN(12) }
			l.addShards(40)
			backup := l.backUp("n0")
			l.addShards(40)
			l.replace("n0", backup)
			l.replace("n1", crashmodel.New())
			l.addShards(4)

			l.Cut = nil
			l.Latency = nil
			l.Run(10 * time.Second)
			l.expectReads("84")

			for _, id := range l.IDs {
				l.Kill(id)
			}
			l.IDs = append(slices.Clone(l.IDs), "n4")
			slices.Reverse(l.IDs)
			l.StartAll()
			l.Run(20 * time.Second)

			sent := l.Sent
			l.Run(time.Minute)
			l.expectReads("84")
			if l.Sent > sent {
				t.Errorf("the idle cluster has sent %d messages, want none", l.Sent-sent)
			}
		})
	}
}

// formatOneWriter is an actor that only owns a journal.
type formatOneWriter struct{}

func (formatOneWriter) Receive(*actor.Context[tick], tick) {}

func TestJournalOfFormatOneOpensWhole(t *testing.T) {
	l := newLab(t, func(n *node.Node) error {
		o := journal.Options{Dir: "simulated", Holds: "pn-counter --strategy crdt", Format: 1}
		j, err := journal.Load[tick](n, o, nil)
		actor.Spawn(n, "writer", func(c *actor.Context[tick]) actor.Actor[tick] {
			for _, added := range []string{"[5,0]", "[5,0]", "[0,3]"} {
				j.Append(c, fmt.Appendf(nil, `{"%s-00000000075bcd15":%s}`, n.ID(), added), func(error) {})
			}
			return formatOneWriter{}
		})
		return err
	}, "n0", "n1")
	l.Run(time.Second)

	l.Service = PNCounter(Config{Journal: onDisk})
	l.addShards(4)
	l.expectReads("18")
}

// The write of a node whose disk has been replaced since arrives after its successor has read the shard.
func TestLateWriteFromALostDiskIsAdopted(t *testing.T) {
	l := newStoreLab(t, Config{Write: Behind, Journal: onDisk})
	l.Route = func(m *nodetest.Message) []time.Duration {
		if m.Type() == "cas" {
			return []time.Duration{400 * ms}
		}
		return nil
	}
	l.add("n0", 100)
	l.Run(1100 * ms)

	l.Route = nil
	l.replace("n0", crashmodel.New())
	l.expect("add_ok", l.add("n0", 1))
	l.expectReads("101")
}

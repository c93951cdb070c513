package counter

import (
	"maps"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/internal/nodekit/crashmodel"
)

func (l *lab) backUp(id string) *crashmodel.Disk {
	backup := crashmodel.New()
	backup.CopyFrom(l.Disks[id].Files())
	return backup
}

func TestJournalFromBeforeARollbackDoesNotChangeTheStoredShard(t *testing.T) {
	for abandoned, want := range map[int]string{5: "11", 100: "error 11"} {
		l := newStoreLab(t, Config{Write: Behind, Journal: onDisk})
		l.expect("add_ok", l.add("n0", 1))
		monday := l.backUp("n0")
		store := maps.Clone(l.store())

		l.expect("add_ok", l.add("n0", abandoned))
		tuesday := l.backUp("n0")

		l.Stores["seq-kv"] = store
		l.replace("n0", monday)
		l.expect("add_ok", l.add("n0", 10))

		l.replace("n0", tuesday)
		l.expect(want, l.read("n0"))
		l.expect("11", l.read("n1"))

		l.replace("n0", crashmodel.New())
		l.expectReads("11")
	}
}

// If the mark were given up, seq-kv would keep that of the abandoned history, whose journal would then be accepted.
func TestMarkIsSavedAgainAfterAFailedWrite(t *testing.T) {
	l := newStoreLab(t, Config{Write: Behind, Journal: onDisk})
	l.expect("add_ok", l.add("n0", 1))
	backup := l.backUp("n0")
	store := maps.Clone(l.store())

	l.expect("add_ok", l.add("n0", 100))
	abandoned := l.backUp("n0")

	l.Stores["seq-kv"] = store
	l.replace("n0", backup)
	l.expect("1", l.read("n0"))

	l.Disks["n0"].Faults.Full = true
	l.expect("error 11", l.add("n0", 10))
	l.Disks["n0"].Faults.Full = false
	l.expect("add_ok", l.add("n0", 10))

	l.replace("n0", abandoned)
	l.expect("error 11", l.read("n0"))
	l.expect("11", l.read("n1"))
}

func TestUnstoredAddsSurviveMoreKillsThanAJournalHasMarks(t *testing.T) {
	l := newStoreLab(t, Config{Write: Behind, Journal: journal.Options{Dir: "simulated", SnapshotBytes: 100}})
	l.expect("add_ok", l.add("n0", 100-2*marksMax))
	l.replace("n0", crashmodel.New())

	for range 2 * marksMax {
		l.Must("n0", `"type":"add","delta":1`)
		l.Restart("n0")
	}

	l.Run(3 * time.Second)
	l.expectReads("100")
}

func TestWriteBehindJournalOfFormatOneOpensWhole(t *testing.T) {
	config := Config{Strategy: Store, Write: Behind, Journal: onDisk}
	l := newLab(t, func(n *node.Node) error {
		o := journal.Options{Dir: "simulated", Holds: config.journalLabel(), Format: 1}
		j, err := journal.Load[tick](n, o, nil)
		actor.Spawn(n, "writer", func(c *actor.Context[tick]) actor.Actor[tick] {
			j.Append(c, []byte(`{"eddy-counter-n0":[7,0]}`), func(error) {})
			return formatOneWriter{}
		})
		return err
	}, "n0")
	l.Run(time.Second)

	l.store()[shardKey("n0")] = "[5,0]"
	l.Service = GCounter(config)
	l.addShards(4)
	l.expectReads("11")
}

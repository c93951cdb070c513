package uniqueids

import (
	"strconv"
	"testing"
	"time"

	"eddy/actor/node/journal"
	"eddy/actor/node/nodetest"
	"eddy/internal/nodekit/crashmodel"
)

// generated returns the IDs from a node that is repeatedly killed, and restarts with a different clock each time.
func generated(t *testing.T, seed uint64, o journal.Options) (ids []int64) {
	o.Dir = "simulated"
	l := nodetest.Empty(t, seed, Service(Config{Strategy: Snowflake, Journal: o}))
	l.IDs = []string{"n1"}
	l.StartAll()
	rng := l.Simulator.Rand()
	for range 50 {
		for range rng.IntN(4) {
			id, err := strconv.ParseInt(l.Must("n1", `"type":"generate"`).Text("id"), 10, 64)
			if err != nil {
				t.Fatal(err)
			}
			ids = append(ids, id)
			l.Run(time.Duration(rng.IntN(1500)) * time.Millisecond)
		}
		l.Kill("n1")
		l.Start("n1")
		l.Nodes["n1"].SetClock(time.Duration(rng.IntN(7200)-3600) * time.Second)
	}
	return ids
}

func grow(ids []int64) bool {
	for i := 1; i < len(ids); i++ {
		if ids[i] <= ids[i-1] {
			return false
		}
	}
	return len(ids) > 30
}

func TestSnowflakesOnADiskGrowThroughKillsAndWrongClocks(t *testing.T) {
	for seed := range uint64(50) {
		if ids := generated(t, seed, journal.Options{}); !grow(ids) {
			t.Errorf("seed %d: %v", seed, ids)
		}
	}
}

func TestSnowflakesOfAWrongJournalGoBack(t *testing.T) {
	for _, bug := range []journal.Bug{journal.AckBeforeSync, journal.SkipLast} {
		found := false
		for seed := uint64(0); seed < 300 && !found; seed++ {
			found = !grow(generated(t, seed, journal.Options{Bug: bug, SyncLatency: 200 * time.Millisecond}))
		}
		if !found {
			t.Errorf("%s: not found in 300 seeds", bug)
		}
	}
}

// A restarted node continues from its reservation, which is in the future. It must not use that time early, because a
// later incarnation without the reservation would use it again.
func TestSnowflakesGrowWhenDisksAreReplacedOrRestored(t *testing.T) {
	for seed := range uint64(20) {
		c := nodetest.New(t, seed, Service(Config{Strategy: Snowflake, Journal: journal.Options{Dir: "simulated"}}), 1)
		backup := crashmodel.New()
		var ids []int64
		for range 50 {
			ids = append(ids, c.Must("n0", `"type":"generate"`).Int("id"))
			c.Kill("n0")
			switch disk := c.Disks["n0"]; c.Simulator.Rand().IntN(3) {
			case 0:
				backup.CopyFrom(disk.Files())
			case 1:
				disk.Replace(backup)
			case 2:
				disk.Replace(crashmodel.New())
			}
			c.Start("n0")
		}
		if !grow(ids) {
			t.Errorf("seed %d: %v", seed, ids)
		}
	}
}

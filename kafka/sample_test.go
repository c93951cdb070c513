package kafka

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/actor/node/nodetest"
	"eddy/internal/nodekit/crashmodel"
)

// withoutHistory returns the disk of n2 with its records in format 1.
func withoutHistory(n *network, config Config) *crashmodel.Disk {
	o := config.Journal
	o.Holds = "kafka --strategy " + string(config.Strategy)
	o.OldestFormat = 1
	o.Format = 2

	var records [][]byte
	c := nodetest.New(n.t, 1, func(host *node.Node) error {
		j, err := journal.Load[any](host, o, func(_ journal.Position, text []byte) error {
			var fields map[string]any
			if err := json.Unmarshal(text, &fields); err != nil {
				return err
			}
			if fields["t"] == "history" || fields["t"] == "stamp" {
				return nil
			}
			delete(fields, "w")
			delete(fields, "id")
			text, err := json.Marshal(fields)
			records = append(records, text)
			return err
		})
		if err == nil && o.Format == 1 {
			actor.Spawn(host, "writer", func(c *actor.Context[any]) actor.Actor[any] {
				for _, text := range records {
					j.Append(c, text, func(error) {})
				}
				return actor.Func[any](func(*actor.Context[any], any) {})
			})
		}
		return err
	}, len(n.IDs))
	c.Run(time.Second)

	// The first start reads the records from a backup, and the second writes them to an empty disk.
	for _, disk := range []*crashmodel.Disk{n.backUpAll()["n2"], crashmodel.New()} {
		c.Kill("n2")
		c.Disks["n2"].Replace(disk)
		c.Start("n2")
		c.Run(time.Second)
		o.Format = 1
	}

	converted := crashmodel.New()
	converted.CopyFrom(c.Disks["n2"].Files())
	return converted
}

func TestJournalWithoutHistoryIsComparedWithThePeers(t *testing.T) {
	for _, strategy := range []Strategy{Leaderless, Owner} {
		for _, origin := range []string{"own past", "dropped by retention", "other cluster", "rolled back"} {
			t.Run(fmt.Sprint(strategy, "/", origin), func(t *testing.T) {
				config := withDisk(strategy)
				if origin == "dropped by retention" {
					config.Retention = 1
				}
				n := newNetwork(t, 1, 3, config)

				n.sendToAllKeys("n0", "1")
				monday := n.backUpAll()
				n.sendToAllKeys("n2", "2")
				old := withoutHistory(n, config)

				want := 4 // n2 logs both peers, and each of them logs n2.
				switch origin {
				case "other cluster":
					n.startOtherCluster()
				case "rolled back":
					n.rollBack(monday)
				default:
					want = 0
				}
				n.sendToAllKeys("n0", "3")
				n.call("n0", commitFields("a", n.send("n0", "a", "4")))
				n.Run(time.Second)

				n.restore("n2", old)
				n.Run(5 * time.Second)

				got := n.warnings.FilterMessageSnippet("directory of n2 was written by an earlier").Len()
				if got != want {
					t.Errorf("got %d errors about the directory, want %d: %v", got, want, n.warnings.All())
				}
				if want > 0 {
					n.stop("n2", "no peer has confirmed", time.Minute)
				}
			})
		}
	}
}

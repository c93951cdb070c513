//go:build check

package durability

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/actor/node/journal"
	"eddy/actor/node/nodetest"
	"eddy/cli/service"
)

// A record with a valid checksum that the service cannot use must stop the start, instead of being skipped.
func TestInvalidRecordStopsTheStart(t *testing.T) {
	eachRow(t, func(t *testing.T, r row, s service.Service) {
		records := []string{"nonsense", "[1]"}
		switch {
		case r.has(heartbeats): // a short ID, an unknown part, an invalid entry, and an entry after a gap
			records = append(records, "i\x01a", "z\x00", "e\x01\xff", "e\x03\x18\xff\x7f")
		case strings.Contains(r.flags, "paced"):
			records = append(records, `{"values":[1],"of":[9,1,1,1]}`, `{"values":[1],"of":[1]}`)
		case strings.Contains(r.flags, "crdt"):
			records = append(records, `{"n9-0000000000000001":[1,0]}`)
		}
		for _, record := range records {
			c := newCluster(t, 1, r, r.build(t, s))
			c.Run(time.Second)
			c.Kill("n0")
			f, err := c.Disks["n0"].Open().Beside(".1")
			if err != nil {
				t.Fatal(err)
			}
			if err := errors.Join(f.Append(journal.AppendBatch(nil, f.Size(), [][]byte{[]byte(record)})), f.Sync()); err != nil {
				t.Fatal(err)
			}
			c.Start("n0")
			c.Run(time.Millisecond)
			if err := c.Nodes["n0"].Err(); err == nil || !strings.Contains(err.Error(), "journal of n0") {
				t.Errorf("with the record %q, the start has the error %v, want one that names the journal", record, err)
			}
		}
	})
}

func TestJournalThatIsCutAfterAnOrderlyStopStopsTheStart(t *testing.T) {
	eachRow(t, func(t *testing.T, r row, s service.Service) {
		c := newCluster(t, 1, r, r.build(t, s))
		c.writeEverywhere()
		c.Nodes["n0"].Stop(func() {})
		c.Run(time.Minute)
		c.Kill("n0")

		f, err := c.Disks["n0"].Open().Beside(".1")
		if err != nil {
			t.Fatal(err)
		}
		if err := f.Truncate(f.Size() - 1); err != nil {
			t.Fatal(err)
		}
		c.Start("n0")
		c.Run(time.Millisecond)
		if err := c.Nodes["n0"].Err(); err == nil || !strings.Contains(err.Error(), "bytes that were synced") {
			t.Errorf("the start has the error %v, want one about the length of the segment", err)
		}
	})
}

// A node of another cluster may be misconfigured to send to this one.
func TestMessagesFromOutsidersAreIgnored(t *testing.T) {
	eachRow(t, func(t *testing.T, r row, s service.Service) {
		other, c := newCluster(t, 2, r, r.build(t, s)), newCluster(t, 1, r, r.build(t, s))
		c.Route = func(m *nodetest.Message) []time.Duration {
			if m.Dest == "n9" {
				return []time.Duration{}
			}
			return nil
		}
		c.writeEverywhere()
		before, _ := c.model.read(c, "n0")
		other.writes = 10
		other.OnMessage = func(m *nodetest.Message) {
			if m.Dest == "n0" {
				c.Nodes["n0"].Feed([]byte(strings.Replace(string(m.Data), fmt.Sprintf(`"src":%q`, m.Src), `"src":"n9"`, 1)))
				c.Run(time.Millisecond)
			}
		}
		other.writeEverywhere()
		if after, err := c.model.read(c, "n0"); after != before || err != nil {
			t.Errorf("the state has changed from %s to %s: %v", before, after, err)
		}
		c.verify("after the messages")
	})
}

package kafka

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/actor/node/journal"
	"eddy/actor/node/nodetest"
	"eddy/internal/test/testscale"
)

func TestJournalKeepsEntriesAndLastCommit(t *testing.T) {
	c := nodetest.Empty(t, 1, Service(Config{Journal: journal.Options{Dir: "simulated", SegmentBytes: 2000}}))
	c.IDs = []string{"n0"}
	c.StartAll()
	offset := int64(0)
	for i := range 20 {
		offset = c.Must("n0", fmt.Sprintf(`"type":"send","key":"k","msg":%d`, i)).Int("offset")
	}
	for i := range 2000 {
		c.Must("n0", fmt.Sprintf(`"type":"commit_offsets","offsets":{"k":%d,"l":%d}`, i, 2*i))
	}
	all, err := c.Disks["n0"].Open().Read()
	if err != nil {
		t.Fatal(err)
	}
	if len(all) > 8000 {
		t.Errorf("journal too large after 20 entries and 4,000 commits of two keys: %d bytes", len(all))
	}
	c.Kill("n0")
	c.Start("n0")
	c.Run(10 * time.Second)
	if got := c.Must("n0", `"type":"list_committed_offsets","keys":["k","l"]`).Text("offsets"); got != `{"k":1999,"l":3998}` {
		t.Errorf("unexpected committed offsets: %s", got)
	}
	if got := c.Must("n0", fmt.Sprintf(`"type":"poll","offsets":{"k":%d}`, offset)).Text("msgs"); got != fmt.Sprintf(`{"k":[[%d,19]]}`, offset) {
		t.Errorf("unexpected poll result: %s", got)
	}
}

// After a restart, nodes with disks exchange only what they missed, not whole logs.
func TestRestartedNodesSendOnlyRecentData(t *testing.T) {
	const sends, missed = 600, 20
	for _, strategy := range []Strategy{Owner, Leaderless} {
		for _, killed := range [][]string{{"n1"}, {"n0", "n1", "n2"}} {
			c := nodetest.Empty(t, 1, Service(Config{Strategy: strategy, Journal: journal.Options{Dir: "simulated", SegmentBytes: 5000}}))
			c.IDs = []string{"n0", "n1", "n2"}
			c.StartAll()
			send := func(on string, i int) {
				c.Must(on, fmt.Sprintf(`"type":"send","key":"%d","msg":%d`, i%7, i))
			}
			for i := range sends {
				send(c.IDs[i%3], i)
			}
			c.Run(2 * time.Second)
			for _, id := range killed {
				c.Kill(id)
			}
			if len(killed) == 1 {
				for i := range missed {
					c.Ask([]string{"n0", "n2"}[i%2], fmt.Sprintf(`"type":"send","key":"%d","msg":%d`, i%7, sends+i))
				}
				c.Run(10 * time.Second)
			}
			entries := 0 // number of entries that the nodes send each other
			c.OnMessage = func(m *nodetest.Message) { entries += strings.Count(string(m.Data), `{"t":"e"`) }
			for _, id := range killed {
				c.Start(id)
			}
			c.Run(10 * time.Second)
			t.Logf("%s, %v killed: %d entries were sent after the restart", strategy, killed, entries)
			if most := 3 * missed; entries > most {
				t.Errorf("%s, %v killed: %d entries were sent after the restart, expected at most %d", strategy, killed, entries, most)
			}
			var logs []string
			for _, id := range c.IDs {
				logs = append(logs, c.Must(id, `"type":"poll","offsets":{"0":0,"1":0,"2":0,"3":0,"4":0,"5":0,"6":0}`).Text("msgs"))
			}
			if logs[0] != logs[1] || logs[0] != logs[2] || strings.Count(logs[0], "[") < sends {
				t.Errorf("%s, %v killed: polls returned\n%s\n%s\n%s", strategy, killed, logs[0], logs[1], logs[2])
			}
		}
	}
}

// If its actors run late, a node may get a new entry while it is reading the end of a log for a peer.
func TestTransferIncludesNewEntries(t *testing.T) {
	for _, strategy := range []Strategy{Owner, Leaderless} {
		for seed := range testscale.Seeds(1, 1, 5) {
			c := nodetest.Empty(t, seed, Service(Config{Strategy: strategy, Journal: journal.Options{Dir: "simulated"}}))
			c.IDs = []string{"n0", "n1", "n2"}
			c.Simulator.Late(ms)
			c.StartAll()
			sent := 0
			for range 5 {
				for range 300 {
					c.Ask(c.IDs[sent%3], fmt.Sprintf(`"type":"send","key":"%d","msg":%d`, sent%5, sent))
					c.Run(ms / 2)
					sent++
				}
				for _, id := range c.IDs {
					c.Restart(id)
				}
			}
			c.Run(10 * time.Second)
			for key := range 5 {
				var logs []string
				for _, id := range c.IDs {
					logs = append(logs, c.Must(id, fmt.Sprintf(`"type":"poll","offsets":{"%d":0}`, key)).Text("msgs"))
				}
				if logs[0] != logs[1] || logs[0] != logs[2] {
					t.Fatalf("%s, seed %d: polls returned\n%s\n%s\n%s", strategy, seed, logs[0], logs[1], logs[2])
				}
			}
		}
	}
}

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
	const sends, commits, maxJournalBytes = 20, 2000, 8000
	c := nodetest.Empty(t, 1, Service(Config{Journal: journal.Options{Dir: "simulated", SegmentBytes: 2000}}))
	c.IDs = []string{"n0"}
	c.StartAll()

	offset := int64(0)
	for i := range sends {
		offset = c.Must("n0", fmt.Sprintf(`"type":"send","key":"k","msg":%d`, i)).Int("offset")
	}
	for i := range commits {
		c.Must("n0", fmt.Sprintf(`"type":"commit_offsets","offsets":{"k":%d,"l":%d}`, i, 2*i))
	}

	all, err := c.Disks["n0"].Open().Read()
	if err != nil {
		t.Fatal(err)
	}
	if len(all) > maxJournalBytes {
		t.Errorf("the journal has %d bytes after %d entries and %d commits of two keys, want at most %d",
			len(all), sends, commits, maxJournalBytes)
	}

	c.Kill("n0")
	c.Start("n0")
	c.Run(10 * time.Second)

	committed := c.Must("n0", `"type":"list_committed_offsets","keys":["k","l"]`).Text("offsets")
	if want := `{"k":1999,"l":3998}`; committed != want {
		t.Errorf("committed offsets = %s, want %s", committed, want)
	}
	polled := c.Must("n0", pollFields("k", offset)).Text("msgs")
	if want := fmt.Sprintf(`{"k":[[%d,%d]]}`, offset, sends-1); polled != want {
		t.Errorf("a poll returned %s, want %s", polled, want)
	}
}

// After a restart, nodes with disks exchange only what they missed, not whole logs.
func TestRestartedNodesSendOnlyRecentData(t *testing.T) {
	const sends, missed, keys = 600, 20, 7
	for _, strategy := range []Strategy{Owner, Leaderless} {
		for _, killed := range [][]string{{"n1"}, {"n0", "n1", "n2"}} {
			options := journal.Options{Dir: "simulated", SegmentBytes: 5000}
			c := nodetest.Empty(t, 1, Service(Config{Strategy: strategy, Journal: options}))
			c.IDs = []string{"n0", "n1", "n2"}
			c.StartAll()

			for i := range sends {
				c.Must(c.IDs[i%3], sendFields(fmt.Sprint(i%keys), fmt.Sprint(i)))
			}
			c.Run(2 * time.Second)

			for _, id := range killed {
				c.Kill(id)
			}
			if len(killed) == 1 {
				for i := range missed {
					c.Ask([]string{"n0", "n2"}[i%2], sendFields(fmt.Sprint(i%keys), fmt.Sprint(sends+i)))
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
				t.Errorf("%s, %v killed: %d entries were sent after the restart, want at most %d",
					strategy, killed, entries, most)
			}

			poll := `"type":"poll","offsets":{` + eachKey(keys, `"%d":0`) + `}`
			first := c.Must("n0", poll).Text("msgs")
			for _, id := range c.IDs[1:] {
				if got := c.Must(id, poll).Text("msgs"); got != first {
					t.Errorf("%s, %v killed: %s has\n%s\nwant the logs of n0\n%s", strategy, killed, id, got, first)
				}
			}
			if got := strings.Count(first, "["); got < sends {
				t.Errorf("%s, %v killed: n0 has about %d entries, want at least %d", strategy, killed, got, sends)
			}
		}
	}
}

// If its actors run late, a node may get a new entry while it is reading the end of a log for a peer.
func TestTransferIncludesNewEntries(t *testing.T) {
	const keys, rounds, sendsPerRound = 5, 5, 300
	for _, strategy := range []Strategy{Owner, Leaderless} {
		for seed := range testscale.Seeds(1, 1, 5) {
			config := Config{Strategy: strategy, Journal: journal.Options{Dir: "simulated"}}
			c := nodetest.Empty(t, seed, Service(config))
			c.IDs = []string{"n0", "n1", "n2"}
			c.Simulator.Late(ms)
			c.StartAll()

			sent := 0
			for range rounds {
				for range sendsPerRound {
					c.Ask(c.IDs[sent%3], fmt.Sprintf(`"type":"send","key":"%d","msg":%d`, sent%keys, sent))
					c.Run(ms / 2)
					sent++
				}
				for _, id := range c.IDs {
					c.Restart(id)
				}
			}
			c.Run(10 * time.Second)

			for key := range keys {
				poll := pollFields(fmt.Sprint(key), 0)
				first := c.Must("n0", poll).Text("msgs")
				for _, id := range c.IDs[1:] {
					if got := c.Must(id, poll).Text("msgs"); got != first {
						t.Fatalf("%s, seed %d: %s has\n%s\nwant the log of n0\n%s", strategy, seed, id, got, first)
					}
				}
			}
		}
	}
}

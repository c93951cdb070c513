package series

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/show/picture"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/faults"
	"eddy/trace"
	"eddy/workload/history"
)

// scripted returns the facts of a script, which has a record on each line: its time in µs, its node, and then "init",
// "journal", "decide ABOUT OLD NEW", "retry ABOUT" or "ABOUT", followed by fields such as value=7.
func scripted(t *testing.T, script string) *Facts {
	t.Helper()
	var f Facts
	for line := range strings.Lines(strings.TrimSpace(script)) {
		w := strings.Fields(line)
		e := trace.Record{Kind: trace.State, Node: w[1], Actor: "service", About: w[2]}
		if _, err := fmt.Sscan(w[0], &e.At); err != nil {
			t.Fatal(err)
		}
		switch e.At *= time.Microsecond; w[2] {
		case "init":
			e.Kind, e.Actor, e.Type, e.About = trace.Receive, trace.Stdin, "init", ""
		case "journal":
			e.Kind, e.Actor, e.About = trace.Spawn, "journal", ""
		case "restart":
			e.Kind, e.About = trace.Restart, ""
		case "decide":
			e.Type, e.About, e.Value = "decision", w[3], []byte(w[4]+" -> "+w[5])
		case "retry":
			e.Kind, e.About = trace.Retry, w[3]
		}
		for _, field := range w[3:] {
			switch name, value, _ := strings.Cut(field, "="); name {
			case "value":
				e.Value = []byte(value)
			case "peer":
				e.Peer = value
			case "actor":
				e.Actor = value
			case "first":
				fmt.Sscan(value, &e.First)
			case "count":
				fmt.Sscan(value, &e.Count)
			case "last":
				fmt.Sscan(value, &e.Last)
			}
		}
		f.Add(&e)
	}
	return &f
}

// text describes charts: a line for each title, row and mark.
func text(charts []picture.Chart) string {
	var lines []string
	for _, c := range charts {
		lines = append(lines, fmt.Sprintf("%s %s", c.Kind, c.Title))
		for _, r := range c.Rows {
			line := r.Name + ":"
			for i, at := range r.At {
				line += fmt.Sprintf(" %d=%v", at, r.Values[i])
			}
			for _, s := range r.Spans {
				line += fmt.Sprintf(" %d-%d=%s", s.From, s.To, s.Text)
			}
			lines = append(lines, line)
		}
		for _, m := range c.Marks {
			verb, _, _ := strings.Cut(m.Text, " after ")
			lines = append(lines, fmt.Sprintf("%d-%d %s", m.From, m.To, verb))
		}
	}
	return strings.Join(lines, "\n")
}

func expect(t *testing.T, charts []picture.Chart, want string) {
	t.Helper()
	if got, want := text(charts), strings.ReplaceAll(strings.TrimSpace(want), "\t", ""); got != want {
		t.Errorf("the charts are\n%s\nwant\n%s", got, want)
	}
}

func fault(kind string, from, until time.Duration, nodes ...string) faults.Fault {
	return faults.Fault{Kind: kind, From: from * time.Microsecond, Until: until * time.Microsecond, Nodes: nodes}
}

func stops(all faults.List) map[string][]time.Duration {
	byNode := make(map[string][]time.Duration)
	for _, f := range all.Where(func(f *faults.Fault) bool { return f.Kind == faults.Kill }) {
		for _, node := range f.Nodes {
			byNode[node] = append(byNode[node], f.From)
		}
	}
	return byNode
}

func TestTheShapeOfAFactSelectsItsChart(t *testing.T) {
	for name, c := range map[string]struct {
		script, want string
		faults       faults.List
	}{
		"a number of each shard": {script: `
			10 n0 backlog value=7000 actor=log/0
			10 n0 backlog value=0 actor=log/1
			20 n0 backlog value=7001 actor=log/0
			20 n0 backlog value=0 actor=log/1
			30 n1 backlog value=5 actor=log/10
			30 n1 backlog value=6 actor=log/2`, want: `
			amounts backlog
			n0 log/0: 10=7000 20=7001
			n0 log/1: 10=0
			n1 log/2: 30=6
			n1 log/10: 30=5`},
		"a decision of each shard": {script: `
			10 n0 decide owner none n0 actor=log/0
			10 n0 decide owner none n1 actor=log/1
			20 n1 decide owner none n1 actor=log/1
			50 n0 restart actor=log/1`, want: `
			bands owner
			n0 log/0: 0-10=none 10-100=n0
			n0 log/1: 0-10=none 10-50=n1
			n1 log/1: 0-20=none 20-100=n1`},
		"items, with the recovery from a fault": {script: `
			10 n0 +job value=a
			20 n1 +job value=b
			40 n0 +job value=c
			50 n1 +job value=a
			60 n0 +job value=b
			70 n1 +job value=c`, faults: faults.List{fault("partition", 5, 30, "n0")}, want: `
			amounts items that each node is missing: job
			n0: 0=0 20=1 60=0
			n1: 0=0 10=1 40=2 50=1 70=0
			30-60 caught up`},
		"an item that never arrives": {script: `
			10 n0 learned value=1
			11 n1 learned value=1
			20 n0 learned value=2`, faults: faults.List{fault("partition", 15, 30, "n0")}, want: `
			amounts items that each node is missing: value
			n0: 0=0
			n1: 0=0 10=1 11=0 20=1
			30-100 not caught up`},
		"a range covers the items of its value": {script: `
			10 n0 +txn value=7 last=100
			20 n0 +txn value=7 last=105
			25 n0 +txn value=8 last=103
			30 n1 +txn value=7 first=1 last=104
			40 n1 +txn value=7 first=1 last=105`, want: `
			amounts items that each node is missing: txn
			n0: 0=0
			n1: 0=0 10=1 20=2 25=3 30=2 40=1`},
		"items that no two nodes share are counted": {script: `
			10 n0 +job last=1
			20 n1 +job last=2
			30 n0 +job last=3`, want: `
			lines items that each node added: job
			n0: 10=1 30=2
			n1: 20=1`},
		"earlier releases record a transaction only on its origin": {script: `
			10 n0 +txn last=1
			20 n1 +txn last=1`, want: `
			lines +txn: times recorded
			n0: 10=1
			n1: 20=1`},
		"a restart loses the items": {script: `
			0 n1 init
			10 n0 learned value=1
			10 n1 learned value=1
			31 n1 init
			40 n1 learned value=1`, faults: faults.List{fault("kill", 20, 30, "n1")}, want: `
			amounts items that each node is missing: value
			n0: 0=0
			n1: 0=0 20=NaN 31=1 40=0
			30-40 caught up`},
		"a journal restores the items that do not arrive again": {script: `
			0 n1 init
			0 n1 journal
			10 n0 learned value=1
			10 n1 learned value=1
			11 n0 learned value=2
			11 n1 learned value=2
			31 n1 init
			40 n1 learned value=2`, want: `
			amounts items that each node is missing: value
			n0: 0=0
			n1: 0=0 31=1 40=0`},
		"numbers": {script: `
			10 n0 queue value=1.5
			20 n0 queue value=-2
			10 n10 queue last=4
			10 n2 window peer=n0 value=3`, faults: faults.List{fault("kill", 50, 60, "n0")}, want: `
			lines queue
			n0: 10=1.5 20=-2 50=NaN
			n10: 10=4
			amounts window
			n2 → n0: 10=3`},
		"texts, events and retries": {script: `
			10 n0 phase value=1
			20 n0 phase value=NaN
			30 n0 flushed
			40 n0 flushed
			50 n0 retry sent peer=lin-kv last=40`, want: `
			bands phase
			n0: 10-20=1 20-100=NaN
			lines flushed: times recorded
			n0: 30=1 40=2
			lines retry: sent: times recorded
			n0: 50=1`},
		"links": {script: `
			10 n0 sent peer=n1 first=1 last=3
			20 n0 retry sent peer=n1 first=1 last=2
			30 n0 acked peer=n1 last=2
			40 n0 forgot peer=n1
			50 n0 sent peer=n1 first=1 last=2
			50 n1 has peer=n0 last=2`, want: `
			amounts links: sequence numbers sent, and not yet acknowledged
			n0 → n1: 10=3 30=1 40=0 50=2`},
		"links that count their items": {script: `
			10 n0 sent peer=n1 first=1 last=100 count=2 actor=link/n1
			10 n0 sent peer=n2 first=1 last=100 count=5 actor=link/n2
			20 n0 in-flight peer=n1 count=1 actor=link/n1
			30 n0 acked peer=n1 last=50 actor=link/n1
			40 n0 restart actor=link/n1
			50 n0 restart actor=link/n2`, want: `
			amounts links: items sent, and not yet acknowledged
			n0 → n1: 10=2 20=1 30=0
			n0 → n2: 10=5 50=0`},
		"only some nodes count the items of their links": {script: `
			10 n0 sent peer=n1 first=1 last=100 count=2
			10 n1 sent peer=n0 first=1 last=100`, want: `
			amounts links: sequence numbers sent, and not yet acknowledged
			n0 → n1: 10=2
			n1 → n0: 10=100`},
		"a leader needs a majority, and must be running": {script: `
			10 n0 decide leader none n0
			11 n1 decide leader none n0
			12 n2 decide leader none n0
			40 n1 decide leader n0 n1
			45 n2 decide leader n0 n1
			0 n0 init
			60 n0 init
			70 n0 decide leader none n1`, faults: faults.List{fault("kill", 30, 60, "n0")}, want: `
			bands leader
			majority: 0-11=none 11-30=n0 30-45=none 45-100=n1
			n0: 0-10=none 10-30=n0 60-70=none 70-100=n1
			n1: 0-11=none 11-40=n0 40-100=n1
			n2: 0-12=none 12-45=n0 45-100=n1
			60-70 agreed`},
		"a paused leader does not lead, and a node without a decision has chosen none": {script: `
			0 n2 init
			10 n0 decide leader none n0
			11 n1 decide leader none n0
			70 n1 decide leader n0 none`, faults: faults.List{fault("pause", 30, 40, "n0")}, want: `
			bands leader
			majority: 0-11=none 11-30=n0 30-40=none 40-70=n0 70-100=none
			n0: 0-10=none 10-100=n0
			n1: 0-11=none 11-70=n0 70-100=none
			40-100 not agreed`},
		"a route is known only between changes of hub": {script: `
			0 n0 init
			10 n2 decide hub n0 n2
			20 n2 decide route n1,n2 n0,n1,n2
			30 n2 decide hub n2 n0`, want: `
			bands hub
			n2: 0-10=n0 10-30=n2 30-100=n0
			bands route
			n2: 10-20=n1,n2 20-30=n0,n1,n2`},
		"an old value is not drawn back to a kill": {script: `
			50 n0 decide term 1 2`, faults: faults.List{fault("kill", 20, 30, "n0")}, want: `
			bands term
			n0: 50-100=2`},
		"a few commits are counted, like many": {script: `
			10 n0 committed value=a
			20 n0 committed value=b`, want: `
			lines committed: times recorded
			n0: 10=1 20=2`},
		"a state ends with the actor that has it": {script: `
			10 n0 decide suspected replying silent peer=n1 actor=link/n1
			10 n0 decide suspected replying silent peer=n2 actor=link/n2
			15 n0 phase value=open
			20 n0 restart actor=link/n1
			30 n0 decide suspected silent abandoned peer=n2 actor=link/n2
			40 n0 restart`, want: `
			bands phase
			n0: 15-40=open
			bands suspected
			n0: 10-20=n1, n2 silent 20-30=n2 silent`},
		"a node's suspicions share a band": {script: `
			10 n0 decide suspected replying silent peer=n1
			20 n0 decide suspected replying silent peer=n2
			30 n0 decide back silent replying peer=n1
			40 n0 decide back silent replying peer=n2`, want: `
			bands suspected
			n0: 10-20=n1 silent 20-30=n1, n2 silent 30-40=n2 silent`},
	} {
		t.Run(name, func(t *testing.T) {
			expect(t, scripted(t, c.script).Charts(Input{Faults: c.faults, Stops: stops(c.faults), To: 100 * time.Microsecond}), c.want)
		})
	}
}

func TestAPartOfARunBeginsWithTheStateBeforeIt(t *testing.T) {
	f := scripted(t, "10 n0 queue value=1\n20 n0 queue value=2\n40 n0 queue value=3\n60 n0 queue value=4")
	expect(t, f.Charts(Input{From: 30 * time.Microsecond, To: 50 * time.Microsecond}), "lines queue\nn0: 20=2 40=3")
}

func TestItemsOfAPartialTraceAreNotCounted(t *testing.T) {
	charts := scripted(t, "10 n0 learned value=1\n20 n1 learned value=1\n30 n0 queue value=2").Charts(Input{Partial: "it is sampled", To: time.Second})
	expect(t, charts, "bands Incomplete\nlines queue\nn0: 30=2")
	if !strings.Contains(charts[0].Note, "it is sampled") {
		t.Errorf("the note is %q", charts[0].Note)
	}
}

func TestTopicsAreLimited(t *testing.T) {
	var f Facts
	for i := range 1000 {
		f.Add(&trace.Record{Kind: trace.State, Node: "n0", About: fmt.Sprint("got ", i)})
	}
	if charts := f.Charts(Input{To: time.Second}); len(charts) != topicsMax+1 || !strings.Contains(charts[0].Note, "first 40 topics") {
		t.Errorf("%d charts, beginning with %+v", len(charts), charts[0])
	}
}

func TestThinningKeepsPeaksPlateausAndTheEnd(t *testing.T) {
	var r picture.Row
	for i := range int64(100_000) {
		v := picture.Value(1 + i%7)
		if i == 54_321 {
			v = 99
		}
		if at := i; i <= 70_003 {
			set(&r, at, v)
		} else {
			set(&r, at+1e6, v)
		}
	}
	plateau, end := valueAt(&r, 500_000), valueAt(&r, never)
	thin(&r, 1000)
	if most, at := peak(&r); len(r.At) > 1000 || most != 99 || at != 54_321 || valueAt(&r, 500_000) != plateau || valueAt(&r, never) != end {
		t.Errorf("%d points, with the peak %v at %d, the plateau %v and the end %v", len(r.At), most, at, valueAt(&r, 500_000), valueAt(&r, never))
	}
}

// clients builds a history of two nodes, in which process p uses node p%2.
type clients struct{ history.History }

func (c *clients) do(process int, from, to time.Duration, f, value string) *history.Op {
	c.History = append(c.History,
		history.Op{Time: from * time.Microsecond, Type: history.Invoke, Process: process, F: f},
		history.Op{Time: to * time.Microsecond, Type: history.OK, Process: process, F: f, Value: json.RawMessage(value)})
	return &c.History[len(c.History)-1]
}

func (c *clients) charts(f *Facts, to time.Duration, during ...faults.Fault) []picture.Chart {
	slices.SortStableFunc(c.History, func(a, b history.Op) int { return int(a.Time - b.Time) })
	m := model.Of(nil).WithHistory(c.History, func(p int) string { return fmt.Sprint("n", p%2) }, "")
	return f.Charts(Input{Operations: m.Operations(), Faults: during, Stops: stops(during), To: to * time.Microsecond})
}

func TestSumsAreComparedWithTheAcknowledgedAdds(t *testing.T) {
	var c clients
	c.do(0, 9, 10, "add", "5")
	c.do(2, 11, 12, "add", "100").Type = history.Info
	c.do(1, 20, 35, "read", "0") // It need not see the next add.
	c.do(0, 29, 30, "add", "2")
	c.do(1, 50, 51, "read", "7")
	healed := fault("partition", 5, 15, "n1")
	expect(t, c.charts(new(Facts), 100, healed), `
		lines reads: the sum that each read returned
		acknowledged: 0=0 10=5 30=7
		n1: 35=0 51=7
		15-51 each had matched the acknowledged sum
		amounts reads: acknowledged adds minus the sum that each read returned
		n1: 35=5 51=0
		amounts latency: ms that each successful request took, at its reply
		n0: 10=0.001 30=0.001
		n1: 35=0.015 51=0.001`)
	traced := c.charts(scripted(t, "10 n0 sum value=5\n30 n0 sum value=7\n0 n1 sum value=0\n40 n1 sum value=7"), 100, healed)
	expect(t, traced[:2], `
		lines sum
		acknowledged: 0=0 10=5 30=7
		n0: 10=5 30=7
		n1: 0=0 40=7
		15-40 each had matched the acknowledged sum
		amounts sum: acknowledged adds minus each node's sum
		n0: 0=NaN 10=0
		n1: 0=0 10=5 30=7 40=0`)
	if want := "All agree on 7 from 0.000 s on, 0.000 s after the last update."; traced[0].Note != want {
		t.Errorf("the note is %q", traced[0].Note)
	}
}

func TestLaterAddsDoNotMakeUpForLostOnes(t *testing.T) {
	var c clients
	c.do(0, 9, 10, "add", "5")
	c.do(0, 29, 31, "add", "5") // Until this is acknowledged, the sum matches by chance.
	c.do(0, 50, 51, "read", "5")
	for _, f := range []*Facts{new(Facts), scripted(t, "10 n0 sum value=5\n20 n0 sum value=0\n30 n0 sum value=5")} {
		sums := c.charts(f, 100, fault("kill", 15, 20, "n0"))[0]
		if len(sums.Marks) > 0 || !strings.Contains(sums.Note, "acknowledged adds is 10.") {
			t.Errorf("%s has the marks %v and the note %q", sums.Title, sums.Marks, sums.Note)
		}
	}
}

func TestASuspicionWithoutAnEndIsExplained(t *testing.T) {
	const suspects = "10 n0 decide suspected replying silent peer=n1\n"
	for script, want := range map[string]bool{suspects: true, suspects + "20 n0 decide back silent replying peer=n1": false} {
		if note := scripted(t, script).Charts(Input{To: time.Second})[0].Note; strings.Contains(note, "hears from that peer") != want {
			t.Errorf("the note for %q is %q", script, note)
		}
	}
}

func TestACutHitsBothDirectionsOfItsLinksAndDeposesALeader(t *testing.T) {
	h := history.History{
		{Time: 30 * time.Microsecond, Type: history.Info, Process: history.Nemesis, F: "start-partition"},
		{Time: 30 * time.Microsecond, Type: history.Info, Process: history.Nemesis, F: "start-partition",
			Value: json.RawMessage(`["isolated",{"n0":["n1","n2"],"n1":["n0"],"n2":["n0"]}]`)},
	}
	charts := scripted(t, `
		10 n0 decide leader none n0
		10 n1 decide leader none n0
		10 n0 sent peer=n1 first=1 last=1
		10 n1 sent peer=n0 first=1 last=1
		10 n1 sent peer=n2 first=1 last=1
		10 n2 decide leader none n0`).Charts(Input{Faults: h.Faults(), To: 100 * time.Microsecond})
	if got := text(charts); !strings.Contains(got, "majority: 0-10=none 10-30=n0 30-100=none\n") {
		t.Errorf("the charts are\n%s", got)
	}
	var hit []string
	for _, r := range charts[1].Rows {
		if slices.Equal(r.Hits, []picture.Span{{From: 30, To: 100, Class: "partition"}}) {
			hit = append(hit, r.Name)
		}
	}
	if !slices.Equal(hit, []string{"n0 → n1", "n1 → n0"}) {
		t.Errorf("the partition hits %q", hit)
	}
}

func TestPollsAreComparedWithTheAcknowledgedSends(t *testing.T) {
	var c clients
	c.do(0, 1, 2, "send", `[["send","a",[10,1]]]`)
	c.do(0, 3, 4, "send", `[["send","a",[30,2]]]`)
	c.do(0, 5, 6, "send", `[["send","a",[20,3]]]`)
	c.do(0, 7, 8, "send", `[["send","b",[0,1]]]`)
	c.do(1, 10, 11, "assign", `["a"]`).Extra = json.RawMessage(`{"a":20}`) // The client starts at 0 nevertheless.
	c.do(1, 12, 13, "poll", `[["poll",{}]]`)
	c.do(1, 14, 17, "poll", `[["poll",{"a":[[20,3]]}]]`)
	c.do(0, 15, 16, "send", `[["send","a",[40,4]]]`)
	c.do(2, 20, 21, "assign", `["a","b"]`) // as in Maelstrom's history, which does not have the committed offsets
	c.do(2, 22, 23, "poll", `[["poll",{"a":[[30,2]]}]]`)
	expect(t, c.charts(new(Facts), 100)[:1], `
		amounts polls: acknowledged entries of the polled keys that each poll did not reach
		n0: 23=2
		n1: 13=3 17=1`)
}

func TestFailedRequestsAreGroupedByNodeAndError(t *testing.T) {
	var c clients
	for i, why := range []string{`"net-timeout"`, `"net-timeout"`, `["precondition-failed","x"]`, `"indeterminate: error 11 (temporarily-unavailable): details"`} {
		op := c.do(2*i, time.Duration(10+i), time.Duration(20+i), "cas", "null")
		if op.Type, op.Error = history.Fail, json.RawMessage(why); strings.Contains(why, "indeterminate") {
			op.Type = history.Info
		}
	}
	expect(t, c.charts(new(Facts), 100), "bands requests that failed or have an unknown outcome\nn0: 10-21=2 × net-timeout 13-23=1 × temporarily-unavailable")
}

// The reads extend, reorder and lose their node's earlier values, and are compared with a plain count.
func TestReadsOfASetMatchTheHistory(t *testing.T) {
	for seed := range uint64(50) {
		rng := rand.New(rand.NewPCG(seed, 1))
		var c clients
		var lists [2][]string
		acked, want := map[string]time.Duration{}, map[string][]picture.Value{}
		for i := range 200 {
			at, node := time.Duration(10*i+10), rng.IntN(2)
			list := &lists[node]
			switch value := fmt.Sprint(rng.IntN(120)); rng.IntN(10) {
			case 0, 1, 2:
				if _, known := acked[value]; !known {
					c.do(node, at, at+1, "broadcast", value)
					acked[value] = at + 1
				}
			case 3, 4, 5:
				*list = append(*list, value)
			case 6:
				if n := len(*list); n > 0 && rng.IntN(2) == 0 {
					(*list)[n-1] = value // 12 may become 120.
				} else {
					rng.Shuffle(n, func(i, j int) { (*list)[i], (*list)[j] = (*list)[j], (*list)[i] })
					*list = (*list)[:n-n/8]
				}
			default:
				c.do(node, at, at+1, "read", "["+strings.Join(*list, []string{",", ", "}[seed%2])+"]")
				missing := slices.DeleteFunc(slices.Collect(maps.Keys(acked)), func(v string) bool { return slices.Contains(*list, v) })
				want[fmt.Sprint("n", node)] = append(want[fmt.Sprint("n", node)], picture.Value(len(missing)))
			}
		}
		rows := c.charts(new(Facts), 1e4)[0].Rows
		if len(rows) != 2 || !slices.Equal(rows[0].Values, want["n0"]) || !slices.Equal(rows[1].Values, want["n1"]) {
			t.Fatalf("seed %d: the rows are %v, want %v", seed, rows, want)
		}
	}
}

//go:build check

package planted

import (
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/testbench"
	"eddy/workload/history"
)

type sentMessage struct {
	at              time.Duration
	src, dest, body string
}

// record is what the test itself observed in a run. The facts of every explanation are compared with it.
type record struct {
	out  *testbench.Outcome
	sent []sentMessage
}

// facts lists the phrases that state an observation. holds receives the groups of the pattern, from index 1.
var facts = []struct {
	pattern *regexp.Regexp
	holds   func(r record, m []string) bool
}{
	{regexp.MustCompile(`(n\d) returned (?:id )?(\S+) at ([\d.]+) s(?:, \d|, and|, although any)`), func(r record, m []string) bool {
		return slices.ContainsFunc(r.completed(m[1], ""), func(op history.Op) bool { return string(op.Value) == m[2] && near(op.Time, m[3]) })
	}},
	{regexp.MustCompile(`(n\d) was sent ({\S+}) at ([\d.]+) s and replied ({\S+}) at ([\d.]+) s`), func(r record, m []string) bool {
		return r.exchanged(func(q sentMessage) bool { return q.dest == m[1] && q.body == m[2] && near(q.at, m[3]) },
			func(a sentMessage) bool { return a.body == m[4] && near(a.at, m[5]) })
	}},
	{regexp.MustCompile(`sent ({\S+}) to (\S+) and received ({[^;…]+?}) at ([\d.]+) s`), func(r record, m []string) bool {
		return r.exchanged(func(q sentMessage) bool { return q.body == m[1] && q.dest == m[2] },
			func(a sentMessage) bool { return a.body == m[3] && a.at <= seconds(m[4])+time.Millisecond })
	}},
	{regexp.MustCompile(`(n\d) acknowledged (\d+) adds? of (-?\d+) in total`), func(r record, m []string) bool {
		adds, total := r.completed(m[1], "add"), 0
		for _, op := range adds {
			total += decode[int](op.Value)
		}
		return strconv.Itoa(len(adds)) == m[2] && strconv.Itoa(total) == m[3]
	}},
	{regexp.MustCompile(`(n\d) returned (\d+) IDs? \((\d+) distinct`), func(r record, m []string) bool {
		all, ids := r.completed(m[1], "generate"), map[string]bool{}
		for _, op := range all {
			ids[string(op.Value)] = true
		}
		return strconv.Itoa(len(all)) == m[2] && strconv.Itoa(len(ids)) == m[3]
	}},
	{regexp.MustCompile(`ffset (\S+) of key (\d+) was given to two messages: (n\d) \D+(\d+) at ([\d.]+) s, and (n\d) \D+(\d+) at ([\d.]+) s`),
		func(r record, m []string) bool {
			return r.acknowledged(m[3], m[4], m[2], m[1], m[5]) && r.acknowledged(m[6], m[7], m[2], m[1], m[8])
		}},
	{regexp.MustCompile(`(n\d) acknowledged message (\d+) of key (\d+) with offset (\S+) at ([\d.]+) s`),
		func(r record, m []string) bool { return r.acknowledged(m[1], m[2], m[3], m[4], m[5]) }},
	{regexp.MustCompile(`(n\d) was polled for key (\d+) \D+\d+ at ([\d.]+) s, and returned message (\S+) at offset (\d+)`),
		func(r record, m []string) bool { return r.polled(m[1], m[2], m[3], `\[`+m[5]+","+m[4]+`\]`) }},
	{regexp.MustCompile(`(n\d) was polled for key (\d+) \D+\d+ at ([\d.]+) s, and returned offset (\d+) after offset (\d+)`),
		func(r record, m []string) bool { return r.polled(m[1], m[2], m[3], `\[`+m[5]+`,\d+\],\[`+m[4]+",") }},
}

// checkFacts reports the false facts of an explanation, and returns the number of facts that it has checked.
func (r record) checkFacts(t *testing.T, text string) (checked int) {
	t.Helper()
	for _, f := range facts {
		for _, m := range f.pattern.FindAllStringSubmatch(text, -1) {
			checked++
			if !f.holds(r, m) {
				t.Errorf("%q is false in\n%s", m[0], text)
			}
		}
	}
	return checked
}

func near(at time.Duration, text string) bool { return (seconds(text) - at).Abs() < time.Millisecond }

// completed returns the successful operations of a node. An empty f matches all kinds.
func (r record) completed(node, f string) (all []history.Op) {
	for _, op := range r.out.History {
		if op.Type == history.OK && (f == "" || op.F == f) && r.out.Meta.NodeOf(op.Process) == node {
			all = append(all, op)
		}
	}
	return all
}

// exchanged reports whether the run has a matching request with a matching reply.
func (r record) exchanged(request, reply func(sentMessage) bool) bool {
	return slices.ContainsFunc(r.sent, func(q sentMessage) bool {
		return request(q) && slices.ContainsFunc(r.sent, func(a sentMessage) bool {
			return a.src == q.dest && a.dest == q.src && a.field("in_reply_to") == q.field("msg_id") && reply(a)
		})
	})
}

func (m sentMessage) field(name string) string { return string(jsontext.Field([]byte(m.body), name)) }

func (r record) acknowledged(node, msg, key, offset, at string) bool {
	return r.exchanged(
		func(q sentMessage) bool {
			return q.dest == node && q.field("msg") == msg && q.field("key") == strconv.Quote(key)
		},
		func(a sentMessage) bool { return a.field("offset") == offset && near(a.at, at) })
}

// polled reports whether the entries that a poll returned for a key match a pattern.
func (r record) polled(node, key, at, pattern string) bool {
	return r.exchanged(func(q sentMessage) bool { return q.dest == node && near(q.at, at) },
		func(a sentMessage) bool {
			return regexp.MustCompile(pattern).Match(jsontext.Field([]byte(a.field("msgs")), key))
		})
}

// expectFacts requires that a run whose mistake no rule names is explained by true facts. The first of a few seeds
// that fails is used.
func (s scenario) expectFacts(t *testing.T, o testbench.Options) {
	t.Helper()
	for ; o.Seed <= 10; o.Seed++ {
		both, truth, failed := s.explanations(t, o)
		if !failed {
			continue
		}
		if truth.facts == 0 {
			t.Errorf("no fact could be checked in\n%s\n%s", both[0], both[1])
		}
		if *show {
			t.Log(both)
		}
		return
	}
	t.Error("no seed fails")
}

func TestMistakesWithoutARuleGetTrueFacts(t *testing.T) {
	for name, s := range map[string]scenario{
		"operations stored one by one": {workload: "txn-rw-register", program: eagerRegisters},
		"old total retransmitted":      {workload: "g-counter", program: echoingCounter},
		"reads only its own key":       {workload: "g-counter", program: ownKeyCounter},
		"one node asked twice":         {workload: "g-counter", program: collecting([]string{"n1", "n1"}, func(sum int64) int64 { return sum }), nodes: 2},
		"collected sum raised":         {workload: "g-counter", program: collecting([]string{"n0", "n1"}, func(sum int64) int64 { return sum + 1000 }), nodes: 2},
		"collected sum ignored":        {workload: "g-counter", program: collecting([]string{"n0", "n1"}, func(int64) int64 { return 0 }), nodes: 2},
		"constant offset":              {workload: "kafka", program: constantOffsets, nodes: 1},
		"offsets in memory":            {workload: "kafka", program: ownOffsets, nodes: 2},
		"forwarded twice":              {workload: "kafka", program: forwardingLog(2), nodes: 2},
	} {
		t.Run(name, func(t *testing.T) { s.expectFacts(t, s.options(1)) })
	}
}

//go:build check

package planted

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/explain/claim"
	"eddy/internal/traceview/timeline"
)

// doubling returns a node in which the first positive add on the culprit is applied a second time.
func doubling(culprit string, p program) program {
	return func(n *node) func(*message) {
		handle, done := p(n), n.id != culprit
		return func(m *message) {
			handle(m)
			if m.Type == "add" && m.Delta > 0 && !done {
				done = true
				again := &message{src: n.id, Type: "add", Delta: m.Delta, MsgID: -1}
				n.after(300*time.Millisecond, func() { handle(again) })
			}
		}
	}
}

func TestAddThatCountsTwiceIsNotBlamedOnTheReader(t *testing.T) {
	node := regexp.MustCompile(`\bn\d\b`)
	for name, p := range map[string]program{
		"one key":             casCounter("lin-kv", true),
		"a key for each node": collecting([]string{"n0", "n1", "n2"}, func(sum int64) int64 { return sum }),
		"totals in messages":  totalsSentOnce,
	} {
		for _, culprit := range []string{"n1", "n2"} { // At least one of them is not the reader.
			s := scenario{workload: "g-counter", program: doubling(culprit, p)}
			both, _, _ := s.explanations(t, s.options(1))
			both[0].expect(t, want{rule: "miscounted add", mechanism: claim.Miscounted, detail: "repeated"})
			both[0].expectSecondCopyShown(t, culprit, name != "totals in messages")
			_, cause, _ := strings.Cut(both[0].Text, ". ")
			named := node.FindAllString(cause, -1)
			if len(named) < 2 || slices.ContainsFunc(named, func(id string) bool { return id != culprit }) {
				t.Errorf("%s: want only %s in the cause: %s", name, culprit, both[0])
			}
		}
	}
}

// expectSecondCopyShown checks that the suggested command shows the message in which the culprit counted an add again.
// If the claim has no such message, there must be no command.
func (e explanation) expectSecondCopyShown(t *testing.T, culprit string, stored bool) {
	t.Helper()
	var second claim.Event
	for _, event := range e.Cause.Events {
		if event.Name != "" {
			second = event
		}
	}
	steps := e.followed(t)
	shown := slices.ContainsFunc(steps, func(s timeline.Step) bool { return s.ID == second.Name && s.Node == culprit })
	if !shown && (stored || second.Name != "" || steps != nil) {
		t.Errorf("--follow %q does not show %+v for: %s", e.Follow(), second, e)
	}
}

func TestFollowedAddShowsBothWritesOfANodeThatPauses(t *testing.T) {
	s := scenario{workload: "g-counter", nodes: 1, program: func(n *node) func(*message) {
		var sum int64
		store := func(delta int64, done func()) {
			sum += delta
			n.after(20*time.Millisecond, func() { n.write("sum", sum, nil, done) })
		}
		return func(m *message) {
			done := func() { n.reply(m, object{}) }
			switch {
			case m.Type == "read":
				n.read("sum", func(r *message) { n.reply(m, object{"value": decode[int64](r.Value)}) })
			case sum == 0:
				store(m.Delta, func() { store(m.Delta, done) })
			default:
				store(m.Delta, done)
			}
		}
	}}
	e := s.failures(t, 1)[0][0]
	writes := slices.DeleteFunc(e.followed(t), func(s timeline.Step) bool { return s.Type != "write" })
	if e.Follow() != e.Cause.Request || len(writes) != 2 {
		t.Errorf("--follow %q shows the writes %+v for: %s", e.Follow(), writes, e)
	}
}

func TestOrderOfALostAppendIsCalledInferred(t *testing.T) {
	inferred := 0
	for _, nth := range []int{4, 10, 15, 20} {
		var key, value any
		s := scenario{workload: "txn-list-append", nodes: 1, program: func(n *node) func(*message) {
			lists, appends := map[any][]any{}, 0
			return func(m *message) {
				for i, op := range m.Txn {
					if op[0] == "r" {
						m.Txn[i][2] = lists[op[1]]
					} else if appends++; appends == nth {
						key, value = op[1], op[2]
					} else {
						lists[op[1]] = append(lists[op[1]], op[2])
					}
				}
				n.reply(m, object{"txn": m.Txn})
			}
		}}
		both, _, failed := s.explanations(t, s.options(1))
		if !failed {
			continue
		}
		if steps := both[0].followed(t); len(steps) == 0 || !strings.Contains(steps[0].Body, fmt.Sprintf(`["append",%v,%v]`, key, value)) {
			t.Errorf("the append of %v to key %v is not followed: %+v", value, key, steps)
		}
		if !regexp.MustCompile(fmt.Sprintf(`^\D+ %v \D+ %v,`, value, key)).MatchString(both[0].Text) {
			t.Errorf("the append of %v to key %v does not come first in: %s", value, key, both[0])
		}
		edge := regexp.MustCompile(fmt.Sprintf(`T\d+ wrote \d+ to key %v, and T\d+ wrote %v\b[^;.]*`, key, value))
		for _, text := range edge.FindAllString(both[0].Text, -1) {
			inferred++
			if !strings.Contains(text, "inferred") {
				t.Errorf("an order is stated as observed: %s", text)
			}
		}
	}
	if inferred == 0 {
		t.Error("no cycle depends on the position of a lost append")
	}
}

package planted

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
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
			texts, _, _ := s.explanations(t, s.options(1))
			_, cause, _ := strings.Cut(texts[0], ". ")
			named := node.FindAllString(cause, -1)
			if len(named) < 2 || slices.ContainsFunc(named, func(id string) bool { return id != culprit }) {
				t.Errorf("%s: want only %s in the cause: %s", name, culprit, texts[0])
			}
		}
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
		texts, _, failed := s.explanations(t, s.options(1))
		if failed && !regexp.MustCompile(fmt.Sprintf(`^\D+ %v \D+ %v,`, value, key)).MatchString(texts[0]) {
			t.Errorf("the append of %v to key %v does not come first in: %s", value, key, texts[0])
		}
		edge := regexp.MustCompile(fmt.Sprintf(`T\d+ wrote \d+ to key %v, and T\d+ wrote %v\b[^;.]*`, key, value))
		for _, text := range edge.FindAllString(texts[0], -1) {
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

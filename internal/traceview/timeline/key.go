package timeline

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"eddy/internal/base/jsontext"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/faults"
	"eddy/trace"
	"eddy/workload/report"
)

// keyName returns a key as it is written in the name of a field, so that 9 and "9" are the same key.
func keyName(key []byte) string {
	if text, quoted := jsontext.Text(key); quoted {
		return text
	}
	return string(key)
}

// usesKey reports whether a client's request names a key.
func usesKey(body []byte, key string) bool { return slices.Contains(keysOf(body), key) }

// keysOf returns the keys that a client's request names in the positions that Maelstrom's workloads have.
func keysOf(body []byte) (keys []string) {
	for field := jsontext.In(body); field.Next(); {
		switch name := string(field.Name); name {
		case "key":
			keys = append(keys, keyName(field.Value))
		case "offsets":
			jsontext.EachField(field.Value, func(key string, _ []byte) { keys = append(keys, key) })
		case "keys", "txn":
			for list := jsontext.In(field.Value); list.Next(); {
				step := jsontext.In(list.Value) // [function, key, value]
				if name == "txn" && step.Next() && step.Next() {
					keys = append(keys, keyName(step.Value))
				} else {
					keys = append(keys, keyName(list.Value))
				}
			}
		}
	}
	return keys
}

// project returns a body without its message IDs, and without the other keys in kafka's requests and replies.
func project(body []byte, key string) []byte {
	out := jsontext.Object{'{'}
	for field := jsontext.In(body); field.Next(); {
		switch name := string(field.Name); name {
		case "msg_id", "in_reply_to":
		case "keys":
			out = append(jsontext.AppendString(append(out.Name(name), '['), key), ']')
		case "offsets", "msgs":
			inner := jsontext.Object{'{'}
			if value := jsontext.Field(field.Value, key); value != nil {
				inner = append(append(jsontext.AppendString(inner, key), ':'), value...)
			}
			out = append(append(out.Name(name), inner...), '}')
		default:
			out = append(out.Name(name), field.Value...)
		}
	}
	return append(out, '}')
}

// stepOfRequest returns one step for a request and its reply, with the parts of their bodies that concern a key.
func stepOfRequest(x *model.Exchange, key string) Step {
	shorten := func(body []byte) string {
		return string(jsontext.AppendShortened(nil, project(body, key), loggedBytesMax/2))
	}
	s := Step{
		At:    x.Sent,
		Node:  x.Node,
		Actor: trace.Stdin,
		Event: trace.Receive,
		Type:  x.Type,
		ID:    x.ID,
		Peer:  x.Client,
		Body:  shorten(x.Body),
	}
	if x.Reply == nil {
		s.Fate = "no reply"
		return s
	}

	s.Reply = shorten(x.Reply)
	s.Took = x.Replied - x.Sent
	if x.Late() {
		s.Fate = tooLate
	}
	return s
}

// requestTally counts the requests of one type for a key.
type requestTally struct {
	count    int
	failures map[string]int // by outcome and error
	last     Step           // the last success
}

// followKey collects the clients' requests for a key, and the facts that kafka's nodes record about it. The timeline is
// empty if no client used the key.
func followKey(m *model.Run, key string) (*Timeline, error) {
	s := &Timeline{Of: key}
	kinds := make(map[string]*requestTally)
	nodes := make(map[string]bool)
	match := func(q *model.Request, body []byte) bool {
		return !q.AfterTest && bytes.Contains(body, []byte(key)) && usesKey(body, key)
	}

	err := m.Exchanges(match, func(x *model.Exchange) error {
		if kinds[x.Type] == nil {
			kinds[x.Type] = &requestTally{failures: make(map[string]int)}
		}
		t := kinds[x.Type]

		step := stepOfRequest(x, key)
		switch {
		case x.Outcome == model.OK:
			t.last = step
		case x.Error == model.Unfinished && m.Manifest().Prefix:
			step.Fate = "still open"
		default:
			t.failures[fmt.Sprintf("%s (%s)", x.Outcome, report.Clip(x.Error))]++
		}

		t.count++
		nodes[x.Node] = true
		s.Steps = append(s.Steps, step) // There is no limit, because the last steps matter as much as the first.
		return nil
	})
	if err != nil || s.Empty() {
		return s, err
	}

	s.order()
	names := faults.Names(slices.SortedFunc(maps.Keys(nodes), trace.CompareNames))
	s.conclude("key %s had %s on %s, from %s to %s",
		report.Clip(key), report.Plural(len(s.Steps), "request", "requests"), names,
		report.Seconds(s.Steps[0].At), report.Seconds(s.Steps[len(s.Steps)-1].At))
	for _, kind := range slices.Sorted(maps.Keys(kinds)) {
		s.concludeTally(kind, kinds[kind])
	}

	_, err = m.Files().Records(func(e *trace.Record) error {
		offset, found := strings.CutPrefix(string(e.Value), key+" ")
		isKafkaFact := e.About == entryFact || e.About == "committed"
		if found && isNumber(offset) && isKafkaFact {
			s.Steps = append(s.Steps, stepOf(e))
		}
		return nil
	})

	slices.SortStableFunc(s.Steps, func(a, b Step) int { return cmp.Compare(a.At, b.At) })
	s.ofKey = true
	return s, err
}

// concludeTally adds the number and the outcomes of the requests of one type to the conclusion.
func (s *Timeline) concludeTally(kind string, t *requestTally) {
	text := report.Grouped(t.count) + " " + report.Clip(kind)
	for _, failure := range slices.Sorted(maps.Keys(t.failures)) {
		text += fmt.Sprintf(", %s %s", report.Grouped(t.failures[failure]), failure)
	}
	s.conclude("  %s", text)

	if t.last.ID != "" {
		s.conclude("      last success at %s on %s: %s", report.Seconds(t.last.At), t.last.Node,
			report.ClipRunes(t.last.Body+" -> "+t.last.Reply, excerptRunesMax-45))
	}
}

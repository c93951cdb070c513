package kafka

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"eddy/internal/base/jsontext"
	"eddy/internal/workloadkit/kafka/analysis"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// jepsenCase is a case in the format of Jepsen's results. Its operations are trimmed to the part that is relevant to
// the case.
type jepsenCase struct {
	Key          json.RawMessage   `json:"key"`
	Offset       *int64            `json:"offset,omitempty"`
	Index        *int              `json:"index,omitempty"`
	Value        json.RawMessage   `json:"value,omitempty"`
	Values       []json.RawMessage `json:"values,omitempty"`
	Delta        *int              `json:"delta,omitempty"`
	Skipped      []json.RawMessage `json:"skipped,omitempty"`
	Count        int               `json:"count,omitempty"`
	Offsets      []int64           `json:"offsets,omitempty"`
	MaxReadIndex *int              `json:"max-read-index,omitempty"`
	Writer       *history.Op       `json:"writer,omitempty"`
	Reader       *history.Op       `json:"reader,omitempty"`
	MaxRead      *history.Op       `json:"max-read,omitempty"`
	Op           *history.Op       `json:"op,omitempty"`
	Ops          []history.Op      `json:"ops,omitempty"`
}

func jepsenCases(h history.History, kind string, cases []analysis.Case) []json.RawMessage {
	all := []json.RawMessage{}
	for _, c := range cases {
		raw, err := json.Marshal(jepsenCaseOf(h, kind, c))
		if err != nil {
			panic("checker: " + err.Error()) // cannot happen: every part is valid JSON
		}
		all = append(all, raw)
	}
	return all
}

func jepsenCaseOf(h history.History, kind string, c analysis.Case) jepsenCase {
	ops := make([]history.Op, len(c.Ops))
	for i, at := range c.Ops {
		ops[i] = h[at]
		ops[i].Value = c.Excerpt(h[at])
	}
	op := func(i int) *history.Op {
		if i >= len(ops) {
			return nil
		}
		return &ops[i]
	}

	e := jepsenCase{Key: jsontext.AppendString(nil, c.Key), Value: c.Value}
	switch kind {
	case analysis.InconsistentOffsets:
		e.Offset = &c.Offset
		e.Index = &c.Index
		e.Values = c.Values
	case analysis.CommitWentBack:
		e.Offsets = c.Offsets
		e.Ops = ops
	case analysis.Duplicate:
		e.Count = len(c.Offsets)
		e.Offsets = c.Offsets
	case analysis.InternalPollSkip, analysis.InternalNonmonotonicPoll:
		e.Values = c.Values
		e.Delta = &c.Delta
		e.Skipped = c.Skipped
		e.Op = op(0)
	case analysis.PollSkip:
		e.Delta = &c.Delta
		e.Skipped = c.Skipped
		e.Ops = ops[:min(2, len(ops))]
	case analysis.NonmonotonicPoll, analysis.NonmonotonicSend:
		e.Values = c.Values
		e.Delta = &c.Delta
		e.Ops = ops
	case analysis.LostWrite:
		e.Index = &c.Index
		e.MaxReadIndex = &c.MaxReadIndex
		e.Writer = op(0)
		e.MaxRead = op(1)
	case analysis.AbortedRead:
		e.Writer = op(0)
		e.Reader = op(1)
	case analysis.FutureRead:
		e.Reader = op(0)
		e.Writer = op(1)
	case analysis.Unsent:
		e.Reader = op(0)
	}
	return e
}

// witnessesOf returns witnesses for the first cases of each anomaly that makes the run invalid.
func witnessesOf(h history.History, kinds []string, found *analysis.Analysis) []checker.Witness {
	if len(kinds) == 0 {
		return nil
	}

	each := max(1, checker.WitnessesMax/len(kinds))
	var all []checker.Witness
	for _, kind := range kinds {
		if kind == analysis.Unseen {
			for _, u := range earliest(found.Unseen, each, func(u analysis.UnseenMessages) []int { return u.Ops }) {
				all = append(all, unseenWitness(h, u))
			}
			continue
		}
		for _, c := range earliest(found.Cases[kind], each, func(c analysis.Case) []int { return c.Ops }) {
			all = append(all, witnessOf(h, kind, c))
		}
	}
	return all
}

// earliest returns the cases that became evident first, limited to the number most. A case becomes evident at the
// later of its two conflicting operations. Cases without operations sort last.
func earliest[T any](cases []T, most int, ops func(T) []int) []T {
	shownBy := func(c T) int {
		if wrong := ops(c); len(wrong) > 0 {
			return slices.Max(wrong[:min(2, len(wrong))])
		}
		return math.MaxInt
	}

	cases = slices.Clone(cases)
	slices.SortStableFunc(cases, func(a, b T) int { return cmp.Compare(shownBy(a), shownBy(b)) })
	return cases[:min(most, len(cases))]
}

func witnessOf(h history.History, kind string, c analysis.Case) checker.Witness {
	w := checker.Witness{Kind: kind, Value: c.Value, Note: describe(kind, c), Keys: []string{c.Key}}
	w.Elements = elements(slices.Concat([]json.RawMessage{c.Value}, c.Values, c.Skipped))
	if w.Value == nil {
		w.Value, _ = json.Marshal(c.Values)
	}
	for _, at := range c.Ops[:min(checker.WitnessesMax, len(c.Ops))] {
		w.Events = append(w.Events, showing(h[at], c))
	}
	return w
}

func unseenWitness(h history.History, u analysis.UnseenMessages) checker.Witness {
	w := checker.Witness{
		Kind:  analysis.Unseen,
		Value: jsontext.AppendString(nil, u.Key),
		Note: fmt.Sprintf("key %s: %s acknowledged but never polled: %s",
			u.Key, report.Plural(len(u.Messages), "message", "messages"), listed(u.Messages)),
		Keys:     []string{u.Key},
		Elements: elements(u.Messages),
	}
	for _, at := range u.Ops {
		w.Events = append(w.Events, showing(h[at], analysis.Case{Key: u.Key}))
	}
	return w
}

// elements returns the texts of the messages that are not nil.
func elements(messages []json.RawMessage) (texts []string) {
	for _, m := range messages {
		if m != nil {
			texts = append(texts, string(m))
		}
	}
	return texts
}

// showing returns an event for op that describes the part relevant to the case.
func showing(op history.Op, c analysis.Case) checker.Event {
	e := checker.EventOf(op)
	e.Did = c.Describe(op)
	return *e
}

// describe returns a one-sentence explanation of a case.
func describe(kind string, c analysis.Case) string {
	key := "key " + c.Key + ": "
	value := string(c.Value)
	var last, next string
	if len(c.Values) > 1 {
		last = string(c.Values[0])
		next = string(c.Values[1])
	}

	switch kind {
	case analysis.CommitWentBack:
		now := "no committed offset"
		if c.Offsets[1] >= 0 {
			now = "the committed offset " + strconv.FormatInt(c.Offsets[1], 10)
		}
		return key + fmt.Sprintf("a node listed %s after it had listed or acknowledged %d", now, c.Offsets[0])
	case analysis.Duplicate:
		offsets := fmt.Sprint(c.Offsets[:min(checker.WitnessesMax, len(c.Offsets))])
		offsets = strings.Trim(strings.ReplaceAll(offsets, " ", ", "), "[]")
		return key + fmt.Sprintf("message %s has several offsets: %s", value, offsets)
	case analysis.AbortedRead:
		return key + fmt.Sprintf("message %s was polled although its send failed", value)
	case analysis.FutureRead:
		return key + fmt.Sprintf("message %s was polled before it was sent", value)
	case analysis.Unsent:
		return key + fmt.Sprintf("message %s was polled, but no client sent it to this key", value)
	case analysis.InconsistentOffsets:
		return key + fmt.Sprintf("offset %d holds different messages: %s", c.Offset, listed(c.Values))
	case analysis.InternalPollSkip:
		return key + fmt.Sprintf("one poll returned message %s, then %s, and skipped %s",
			last, next, skipped(c.Skipped, last, next))
	case analysis.PollSkip:
		return key + fmt.Sprintf("a process polled up to message %s, then continued at %s and skipped %s",
			last, next, skipped(c.Skipped, last, next))
	case analysis.LostWrite:
		return key + fmt.Sprintf("message %s was acknowledged but never polled, "+
			"although later messages for the same key were polled", value)
	}

	if last == next {
		return key + fmt.Sprintf("%s %s twice", nonmonotonic[kind], last)
	}
	return key + fmt.Sprintf("%s %s, then %s, which is %s earlier in the log",
		nonmonotonic[kind], last, next, report.Plural(-c.Delta, "position", "positions"))
}

var nonmonotonic = map[string]string{
	analysis.InternalNonmonotonicPoll: "one poll returned",
	analysis.NonmonotonicPoll:         "a process polled",
	analysis.NonmonotonicSend:         "a process sent",
}

// listed formats the first few values as a comma-separated list, followed by the number of values omitted.
func listed(values []json.RawMessage) string {
	var all []string
	for _, v := range values[:min(checker.WitnessesMax, len(values))] {
		all = append(all, string(v))
	}
	if len(values) > checker.WitnessesMax {
		all = append(all, fmt.Sprintf("and %d more", len(values)-checker.WitnessesMax))
	}
	return strings.Join(slices.Clip(all), ", ")
}

// skipped lists the messages between last and next. One of those two is among them if it has several offsets.
func skipped(between []json.RawMessage, last, next string) string {
	for _, message := range between {
		if m := string(message); m == last || m == next {
			return fmt.Sprintf("%s (message %s has several offsets)", listed(between), m)
		}
	}
	return listed(between)
}

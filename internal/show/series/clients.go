package series

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"eddy/internal/base/jsontext"
	"eddy/internal/show/picture"
	"eddy/internal/stored/model"
	"eddy/workload/history"
)

// This file makes charts from the history alone. They need nothing from the nodes but their replies. A read is compared
// with the updates that were acknowledged before it began, and is drawn at the time of its reply.

// eachSuccess calls f for each successful operation, with the time of its invocation.
func (b *builder) eachSuccess(f func(op success, began int64)) {
	for _, op := range b.completed {
		if op.Outcome == model.OK {
			f(success{op.Completion, op.Node, op.Final}, op.Began.Microseconds())
		}
	}
}

// success is the completion of a successful operation.
type success struct {
	*history.Op
	node  string // empty if it is unknown
	final bool
}

// sample adds the result of an operation to the row of its node.
func (b *builder) sample(rows rowSet, op success, v picture.Value) {
	if op.node != "" {
		r := rows.of(holder{node: op.node}, "")
		r.Samples = true
		set(r, op.Time.Microseconds(), v)
	}
}

// latencies shows how long each successful request under load took.
func (b *builder) latencies() picture.Chart {
	rows := make(rowSet)
	var most int64
	b.eachSuccess(func(op success, began int64) {
		if op.final { // The final reads come in a burst, which would set the scale.
			return
		}
		took := op.Time.Microseconds() - began
		b.sample(rows, op, picture.Value(took)/1000)
		most = max(most, took)
	})
	if most == 0 {
		return picture.Chart{}
	}

	c := picture.Chart{
		Kind:  picture.Amounts,
		Title: "latency: ms that each successful request took, at its reply",
		Note:  "The final phase is left out.",
		Rows:  rows.sorted(),
	}
	abridge(&c)
	return c
}

// acknowledgedSum returns the sum of the acknowledged adds. The row is empty unless the clients read a counter.
func (b *builder) acknowledgedSum() picture.Row {
	sum := picture.Row{Name: "acknowledged"}
	set(&sum, 0, 0)

	var total picture.Value
	isCounter := false
	b.eachSuccess(func(op success, _ int64) {
		if n, isNumber := integer(op.Value); isNumber && op.F == "add" {
			total += picture.Value(n)
			set(&sum, op.Time.Microseconds(), total)
		} else if isNumber && op.F == "read" {
			isCounter = true
		}
	})

	if !isCounter {
		return picture.Row{}
	}
	return sum
}

func integer(text []byte) (int64, bool) {
	if len(text) > len("-9223372036854775808") { // An error would copy the text.
		return 0, false
	}
	n, err := strconv.ParseInt(string(text), 10, 64)
	return n, err == nil
}

// reads returns the charts of what the clients read from a counter, a set or logs.
func (b *builder) reads(acknowledged picture.Row, withSums bool) []picture.Chart {
	if len(acknowledged.At) == 0 {
		return []picture.Chart{b.setReads(), b.polls()}
	}

	sums := make(rowSet)
	behind := make(rowSet)
	b.eachSuccess(func(op success, began int64) {
		if n, isNumber := integer(op.Value); isNumber && op.F == "read" {
			b.sample(sums, op, picture.Value(n))
			b.sample(behind, op, valueAt(&acknowledged, max(0, began-1))-picture.Value(n))
		}
	})

	const title = "reads: acknowledged adds minus the sum that each read returned"
	charts := []picture.Chart{b.amounts(title, behind.sorted())}
	if withSums {
		lines := b.sumLines("reads: the sum that each read returned", sums.sorted(), behind.sorted(), acknowledged)
		charts = slices.Insert(charts, 0, lines)
	}
	return charts
}

// lastRead is the latest read of a set from one node. The next one usually begins with the same text, which is then not
// parsed again.
type lastRead struct {
	text     []byte // the list without its closing bracket
	has      []bool // by the number of a value, in the order of their acknowledgements
	complete int    // the lowest number that is not in the list
}

// isPrefixOf reports whether list begins with all elements of the read.
func (r *lastRead) isPrefixOf(list []byte) bool {
	n := len(r.text)
	return len(list) > n && bytes.HasPrefix(list, r.text) && strings.IndexByte(",]", list[n]) >= 0
}

// acknowledgedValues numbers the values that were added to a set, in the order of their first acknowledgements. It
// returns the numbers by the values' canonical text, and the times of the acknowledgements by number.
func (b *builder) acknowledgedValues() (numbers map[string]int, acked []int64) {
	numbers = make(map[string]int)
	var canonical []byte
	b.eachSuccess(func(op success, _ int64) {
		if (op.F == "broadcast" || op.F == "add") && op.Value != nil {
			canonical = jsontext.AppendCanonical(canonical[:0], op.Value)
			if _, known := numbers[string(canonical)]; !known {
				numbers[string(canonical)] = len(acked)
				acked = append(acked, op.Time.Microseconds())
			}
		}
	})
	return numbers, acked
}

// setReads shows how many acknowledged values each read of a set did not return.
func (b *builder) setReads() picture.Chart {
	numbers, acked := b.acknowledgedValues()

	rows := make(rowSet)
	oldest := make(rowSet)
	latest := make(map[string]*lastRead)
	var list, canonical []byte
	b.eachSuccess(func(op success, began int64) {
		if op.F != "read" || len(acked) == 0 {
			return
		}
		list = append(list[:0], op.Value...)
		if !op.List.IsZero() {
			list = op.List.AppendJSON(list[:0])
		}
		if len(list) < 2 || list[0] != '[' {
			return
		}

		r := latest[op.node]
		from := 0
		if r != nil && r.isPrefixOf(list) {
			from = len(r.text)
		} else {
			r = &lastRead{has: make([]bool, len(acked))}
			latest[op.node] = r
		}

		r.text = append(r.text, list[from:len(list)-1]...)
		if list[from] != ']' {
			list[from] = '['
			jsontext.Elements(list[from:], func(element []byte) bool {
				canonical = jsontext.AppendCanonical(canonical[:0], element)
				if i, known := numbers[string(canonical)]; known {
					r.has[i] = true
				}
				return true
			})
		}
		for r.complete < len(r.has) && r.has[r.complete] {
			r.complete++
		}

		due, _ := slices.BinarySearch(acked, began)
		missing := 0
		for _, has := range r.has[min(r.complete, due):due] {
			if !has {
				missing++
			}
		}

		b.sample(rows, op, picture.Value(missing))
		if r.complete < len(acked) {
			b.sample(oldest, op, picture.Value(acked[r.complete]))
		} else {
			b.sample(oldest, op, never)
		}
	})

	c := b.amounts("reads: acknowledged values that each read did not return", rows.sorted())
	// Reads show a recovery only when they happen, which may be much later. oldest has the time of each read's oldest
	// missing value.
	since := oldest.sorted()
	b.markRecovery(&c, "seen to be caught up", func(p period) int64 {
		return allReach(since, p, func(v picture.Value) bool { return v > picture.Value(p.from) })
	})
	return c
}

// polls shows how many acknowledged entries lie beyond the end of each poll, in the logs that its client is assigned.
func (b *builder) polls() picture.Chart {
	type entry struct{ offset, acked int64 }
	logs := make(map[string][]entry)       // by key, sorted by offset
	next := make(map[int]map[string]int64) // by process and key, the next offset to poll
	byOffset := func(e entry, offset int64) int { return cmp.Compare(e.offset, offset) }

	rows := make(rowSet)
	b.eachSuccess(func(op success, began int64) {
		switch op.F {
		case "send": // [["send", key, [offset, message]]]
			_, name, sent, _ := history.Mop(element(op.Value, 0))
			if offset, ok := integer(element(sent, 0)); ok {
				key, _ := jsontext.Text(name)
				i, _ := slices.BinarySearchFunc(logs[key], offset, byOffset)
				logs[key] = slices.Insert(logs[key], i, entry{offset, op.Time.Microseconds()})
			}
		case "assign":
			next[op.Process] = assigned(op, next[op.Process])
		case "poll": // [["poll", {key: [[offset, message], ...]}]]
			positions := next[op.Process]
			if positions == nil {
				return
			}
			jsontext.EachField(element(element(op.Value, 0), 1), func(key string, messages []byte) {
				history.EachElement(messages, func(message json.RawMessage) bool {
					offset, _ := integer(element(message, 0))
					positions[key] = max(positions[key], offset+1)
					return true
				})
			})

			missing := 0
			for key, offset := range positions {
				i, _ := slices.BinarySearchFunc(logs[key], offset, byOffset)
				for _, e := range logs[key][i:] {
					if e.acked < began {
						missing++
					}
				}
			}
			b.sample(rows, op, picture.Value(missing))
		}
	})
	return b.amounts("polls: acknowledged entries of the polled keys that each poll did not reach", rows.sorted())
}

// assigned returns a client's positions after an assign. A key keeps its position, or starts at 0.
func assigned(op success, before map[string]int64) map[string]int64 {
	positions := make(map[string]int64)
	history.EachElement(op.Value, func(name json.RawMessage) bool {
		key, _ := jsontext.Text(name)
		positions[key] = before[key]
		if op.final {
			positions[key] = 0
		}
		return true
	})
	return positions
}

// element returns the element of a JSON list at an index, or nil if there is none.
func element(list []byte, index int) (found []byte) {
	history.EachElement(list, func(each json.RawMessage) bool {
		index--
		if index < 0 {
			found = each
		}
		return index >= 0
	})
	return found
}

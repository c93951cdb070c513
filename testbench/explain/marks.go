package explain

import (
	"bytes"
	"math/bits"
	"slices"
	"strconv"

	"eddy/testbench"
	"eddy/workload"
	"eddy/workload/history"
)

// marking finds out how often a sum contains an add. The sum does not tell, since many adds have the same value. So the
// run is made again with marks: the value v of an add becomes v<<shift plus its mark, and a sum s becomes s<<shift plus
// the marks of all adds in it. Sums keep their order, so that a node that compares them decides as before.
type marking struct {
	out   *testbench.Outcome
	again Again
	adds  []add
	shift int
}

// add is an acknowledged add. Those of 0 are not marked: no sum shows them.
type add struct {
	nth     int // among all adds of the run, in the order in which they were invoked
	value   int64
	invoked int // its index in the history
	acked   int
}

const (
	sumBits  = 52 // that a node which computes with floating point numbers keeps
	shiftMin = 36 // smaller marks could be mistaken for the number of a message
)

// markingOf returns false if the run has no adds to mark, or too large ones.
func markingOf(out *testbench.Outcome, again Again) (marking, bool) {
	m := marking{out: out, again: again}
	pairs, err := out.History.Pair()
	if err != nil {
		return m, false
	}
	nth := 0
	for i, op := range out.History {
		if op.F != "add" || op.Type != history.Invoke {
			continue
		}
		value, err := strconv.ParseInt(string(op.Value), 10, sumBits)
		end, ended := pairs.Of(i)
		if err != nil {
			return m, false
		}
		if ended && out.History[end].Type == history.OK && value != 0 {
			m.adds = append(m.adds, add{nth, value, i, end})
		}
		nth++
	}
	return m, len(m.adds) > 0
}

// fit makes the marks as large as the sums allow that reads returned up to an index of the history.
func (m *marking) fit(until int) bool {
	longest := 0
	for _, op := range m.out.History[:until+1] {
		if op.F == "read" && op.Type == history.OK {
			sum, err := strconv.ParseInt(string(op.Value), 10, 64)
			if err != nil {
				return false
			}
			longest = max(longest, bits.Len64(uint64(max(sum, -sum))))
		}
	}
	m.shift = sumBits - longest
	return m.shift >= shiftMin
}

// run makes the run with marks for some adds. It returns the sum of the marks in each read, by its index in the
// history. It returns false if the nodes did something else than before until the read at an index. After that, it may
// miss some.
func (m *marking) run(until int, marks map[int]int64, to testbench.Recorder) (map[int]int64, bool) {
	o, ok := m.options(marks)
	if !ok {
		return nil, false
	}
	before, found := m.out.History, make(map[int]int64)
	for i, op := range m.again(o, to).History {
		if i == len(before) || op.Type != before[i].Type || op.F != before[i].F || op.Process != before[i].Process || op.Time != before[i].Time {
			return found, i > until
		}
		if op.F != "read" || op.Type != history.OK {
			continue
		}
		sum, err := strconv.ParseInt(string(op.Value), 10, 64)
		plainSum, errBefore := strconv.ParseInt(string(before[i].Value), 10, sumBits-m.shift+1)
		if err != nil || errBefore != nil {
			return found, i > until
		}
		found[i] = sum - plainSum<<m.shift
	}
	return found, len(found) > 0
}

// options returns the options of the run with marks for some adds.
func (m *marking) options(marks map[int]int64) (testbench.Options, bool) {
	o := m.out.Options
	o.Workloads = slices.Clone(o.Workloads)
	at := slices.IndexFunc(o.Workloads, func(w workload.Workload) bool { return w.Name == o.Workload })
	if at < 0 {
		return o, false
	}
	plain, nth := o.Workloads[at], 0
	o.Workloads[at].NewClient = func(*workload.Workload) workload.Client {
		return markingClient{plain.Client(), func(inv workload.Invocation) workload.Invocation {
			if inv.F == "add" {
				value, _ := strconv.ParseInt(string(inv.Value), 10, 64)
				inv.Value = strconv.AppendInt(nil, value<<m.shift+marks[nth], 10)
				nth++
			}
			return inv
		}}
	}
	return o, true
}

// markingClient is a client that changes what is invoked.
type markingClient struct {
	workload.Client
	marked func(workload.Invocation) workload.Invocation
}

func (c markingClient) Invoke(inv workload.Invocation) workload.Step {
	return c.Client.Invoke(c.marked(inv))
}

// before counts the adds that were invoked before an index of the history.
func (m *marking) before(index int) int {
	n, _ := slices.BinarySearchFunc(m.adds, index, func(a add, at int) int { return a.invoked - at })
	return n
}

// search finds one of the adds that a read includes too often, or not at all: the first one, unless others make up for
// it. It marks parts of the adds with digits of one number, and continues in the first part with a wrong count.
func (m *marking) search(read int, adds []add, tooMany bool) (add, bool) {
	if len(adds) == 0 {
		return add{}, false
	}
	for len(adds) > 1 {
		width := bits.Len(uint(len(adds))) + 2 // of a digit: it holds several times as many adds as there are
		parts := min(len(adds), max(2, (m.shift-1)/width))
		width = (m.shift - 1) / parts
		size := (len(adds) + parts - 1) / parts
		marks := make(map[int]int64)
		for i, a := range adds {
			marks[a.nth] = 1 << (i / size * width)
		}
		counts, same := m.run(read, marks, testbench.Discard{})
		if !same {
			return add{}, false
		}
		rest, found := counts[read], false
		for part := range slices.Chunk(adds, size) {
			count := rest & (1<<width - 1)
			rest >>= width
			if tooMany && count > int64(len(part)) || !tooMany && count < int64(len(part)) {
				adds, found = part, true
				break
			}
		}
		if !found {
			return add{}, false
		}
	}
	return adds[0], true
}

// mark is the mark of a single add. A number is hardly ever a multiple of it by chance.
func (m *marking) mark() int64 { return 1<<(m.shift/2) - 1 }

// timesMax is how often an add is looked for in a message.
const timesMax = 1 << 7

// times returns how often a message has the marked add: the most that one number in it has.
func (m *marking) times(body []byte) (most int64) {
	for len(body) > 0 {
		from := bytes.IndexAny(body, "0123456789")
		if from < 0 {
			return most
		}
		end := from
		for end < len(body) && body[end] >= '0' && body[end] <= '9' {
			end++
		}
		if number, err := strconv.ParseInt(string(body[from:end]), 10, 64); err == nil {
			low := number & (1<<m.shift - 1)
			if low >= 1<<(m.shift-1) {
				low = 1<<m.shift - low
			}
			if low%m.mark() == 0 && low/m.mark() <= timesMax {
				most = max(most, low/m.mark())
			}
		}
		body = body[end:]
	}
	return most
}

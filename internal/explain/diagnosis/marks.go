package diagnosis

import (
	"bytes"
	"math/bits"
	"slices"
	"strconv"

	"eddy/testbench"
	"eddy/workload"
	"eddy/workload/history"
)

// marking determines how many times a sum includes a particular add. The sum
// alone does not reveal this, because many adds have the same value. The run is
// therefore repeated with marks: the value v of an add becomes v<<shift plus
// its mark, so a sum s becomes s<<shift plus the marks of all adds that it
// includes. This preserves the order of sums, so a node that compares them
// behaves as before.
type marking struct {
	out   *testbench.Outcome
	again Again
	adds  []add
	shift int
}

// add is an acknowledged add operation. Adds of 0 are not marked, because they
// do not affect any sum.
type add struct {
	*operation
	nth   int // index among all adds of the run, in order of invocation
	delta int64
}

const (
	sumBits  = 52 // bits of a sum that survive in a node that uses floating-point numbers
	shiftMin = 36 // smaller marks could be mistaken for a message ID
)

// markingOf returns the marking for a run. It returns false if the run has no
// adds to mark or if their values are too large.
func markingOf(d *diagnosis) (marking, bool) {
	m := marking{out: d.out, again: d.again}
	nth := 0
	for _, op := range d.ops {
		if op.f != "add" {
			continue
		}

		delta, err := strconv.ParseInt(string(op.value), 10, sumBits)
		if err != nil {
			return m, false
		}
		if op.outcome == history.OK && delta != 0 {
			m.adds = append(m.adds, add{op, nth, delta})
		}
		nth++
	}
	return m, len(m.adds) > 0
}

// fit chooses the largest shift that leaves room for every sum that was read up
// to history index until. It reports whether that shift is large enough.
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

// run repeats the run with marks on some adds. It returns the total of the
// marks in each read, keyed by the read's index in the history. It returns
// false if the rerun diverges from the original at or before index until. Reads
// after that index may be missing from the result.
func (m *marking) run(until int, marks map[int]int64, to testbench.Recorder) (map[int]int64, bool) {
	o, ok := m.options(marks)
	if !ok {
		return nil, false
	}

	before := m.out.History
	found := make(map[int]int64)
	for i, op := range m.again(o, to).History {
		if i == len(before) || !isSameEvent(&op, &before[i]) {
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

// isSameEvent reports whether two entries of histories are equal apart from their values.
func isSameEvent(a, b *history.Op) bool {
	return a.Type == b.Type && a.F == b.F && a.Process == b.Process && a.Time == b.Time
}

// options returns the run's options, modified to apply the given marks to adds.
func (m *marking) options(marks map[int]int64) (testbench.Options, bool) {
	o := m.out.Options
	o.Workloads = slices.Clone(o.Workloads)
	at := slices.IndexFunc(o.Workloads, func(w workload.Workload) bool { return w.Name == o.Workload })
	if at < 0 {
		return o, false
	}

	plain := o.Workloads[at]
	nth := 0
	marked := func(inv workload.Invocation) workload.Invocation {
		if inv.F == "add" {
			value, _ := strconv.ParseInt(string(inv.Value), 10, 64)
			inv.Value = strconv.AppendInt(nil, value<<m.shift+marks[nth], 10)
			nth++
		}
		return inv
	}
	o.Workloads[at].NewClient = func(*workload.Workload) workload.Client {
		return markingClient{plain.Client(), marked}
	}
	return o, true
}

// markingClient is a client that rewrites each invocation before it is sent.
type markingClient struct {
	workload.Client
	marked func(workload.Invocation) workload.Invocation
}

func (c markingClient) Invoke(inv workload.Invocation) workload.Step {
	return c.Client.Invoke(c.marked(inv))
}

// search finds an add that a read includes too many times (if tooMany is true)
// or not at all. It finds the first such add, unless other errors cancel it
// out. In each round it splits the adds into groups, counts each group in a
// separate bit field of the mark, and continues with the first group whose
// count is wrong.
func (m *marking) search(read int, adds []add, tooMany bool) (add, bool) {
	if len(adds) == 0 {
		return add{}, false
	}

	for len(adds) > 1 {
		width := bits.Len(uint(len(adds))) + 2 // bits per field, enough to count every add several times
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

		rest := counts[read]
		found := false
		for part := range slices.Chunk(adds, size) {
			count := rest & (1<<width - 1)
			rest >>= width

			if tooMany {
				found = count > int64(len(part))
			} else {
				found = count < int64(len(part))
			}
			if found {
				adds = part
				break
			}
		}
		if !found {
			return add{}, false
		}
	}
	return adds[0], true
}

// mark returns the mark used to track a single add. Other numbers are very
// unlikely to be multiples of it by chance.
func (m *marking) mark() int64 { return 1<<(m.shift/2) - 1 }

// timesMax is the largest multiple of the mark that is recognised in a message.
const timesMax = 1 << 7

// times returns how many times a message includes the marked add. It takes the
// maximum over all numbers in the body.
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

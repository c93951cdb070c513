package timeline

import (
	"bytes"
	"errors"
	"io"
	"iter"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"eddy/trace"
	"eddy/workload/report"
)

// Divergence describes where two runs begin to differ.
type Divergence struct {
	Same    bool  `json:"same"`    // whether the runs are identical
	Records int64 `json:"records"` // number of identical records on Node before the difference

	Node   string        `json:"node,omitempty"`
	At     time.Duration `json:"at_ns"`
	Before []Step        `json:"before,omitempty"` // the last identical records
	A      []Step        `json:"a,omitempty"`      // the next records in the first run
	B      []Step        `json:"b,omitempty"`
	OnlyA  []string      `json:"only_a,omitempty"` // nodes that have a log only in the first run
	OnlyB  []string      `json:"only_b,omitempty"`
}

// These constants set how many records are shown around the first difference.
const (
	stepsBefore = 6
	stepsAfter  = 4
)

// Diff finds the earliest record in which two runs differ, for example runs of
// two builds with the same seed. Real-time runs always differ from their first
// record.
func Diff(a, b *trace.Run) (*Divergence, error) {
	if a.Untraced() && b.Untraced() {
		return diffReadings(a.Merged, b.Merged)
	}

	logsA := logsByNode(a)
	logsB := logsByNode(b)
	first := &Divergence{Same: true}
	var onlyA, onlyB []string
	for _, node := range slices.SortedFunc(maps.Keys(logsA), trace.CompareNames) {
		if logsB[node] == "" {
			onlyA = append(onlyA, node)
			continue
		}

		d, err := diffReadings(
			func(each func(e *trace.Record) error) error { return a.LogRecords(logsA[node], each) },
			func(each func(e *trace.Record) error) error { return b.LogRecords(logsB[node], each) })
		if err != nil {
			return nil, err
		}
		if !d.Same && (first.Same || d.At < first.At) {
			first = d
			first.Node = node
		}
	}

	for _, node := range slices.SortedFunc(maps.Keys(logsB), trace.CompareNames) {
		if logsA[node] == "" {
			onlyB = append(onlyB, node)
		}
	}

	first.OnlyA = onlyA
	first.OnlyB = onlyB
	first.Same = first.Same && len(onlyA)+len(onlyB) == 0
	return first, nil
}

func logsByNode(r *trace.Run) map[string]string {
	logs := make(map[string]string)
	for _, path := range r.Logs {
		logs[strings.TrimSuffix(filepath.Base(path), ".log")] = path
	}
	return logs
}

// source returns the next record of a run each time it is called. text is the
// complete record, and is valid until the next call.
type source func() (step Step, text []byte, more bool, err error)

// pulled converts read, which passes each record to a callback, into a source.
// It also returns a function that stops the reading.
func pulled(read func(each func(e *trace.Record) error) error) (source, func()) {
	type kept struct {
		step Step
		text []byte
	}

	var failed error
	next, stop := iter.Pull(func(yield func(kept) bool) {
		err := read(func(e *trace.Record) error {
			step := stepOf(e)
			text := e.Raw
			if text == nil { // The record comes from the journal.
				text = append([]byte(step.String()), e.Body...)
			}
			if !yield(kept{step, text}) {
				return errStopped
			}
			return nil
		})
		if !errors.Is(err, errStopped) {
			failed = err
		}
	})

	return func() (Step, []byte, bool, error) {
		k, more := next()
		return k.step, k.text, more, failed
	}, stop
}

var errStopped = errors.New("stopped")

// diffReadings compares the records that a and b pass to their callbacks.
func diffReadings(a, b func(each func(e *trace.Record) error) error) (*Divergence, error) {
	one, stopOne := pulled(a)
	defer stopOne()
	other, stopOther := pulled(b)
	defer stopOther()
	return diverge(one, other)
}

// diverge reads two sources up to the first record in which they differ.
func diverge(a, b source) (*Divergence, error) {
	d := &Divergence{}
	for {
		stepA, textA, moreA, errA := a()
		stepB, textB, moreB, errB := b()
		switch {
		case errA != nil || errB != nil:
			return nil, errors.Join(errA, errB)
		case !moreA && !moreB:
			return &Divergence{Same: true, Records: d.Records}, nil
		case moreA && moreB && bytes.Equal(textA, textB):
			d.Records++
			d.Before = append(d.Before, stepA)
			if len(d.Before) > stepsBefore {
				d.Before = d.Before[1:]
			}
			continue
		}

		first := stepA
		isBEarlier := moreB && stepB.At < stepA.At
		if !moreA || isBEarlier {
			first = stepB
		}
		d.Node = first.Node
		d.At = first.At

		var err error
		d.A, err = a.some(stepA, moreA)
		if err == nil {
			d.B, err = b.some(stepB, moreB)
		}
		return d, err
	}
}

// some returns step and the next few steps from s.
func (s source) some(step Step, more bool) (steps []Step, err error) {
	for more && err == nil && len(steps) < stepsAfter {
		steps = append(steps, step)
		step, _, more, err = s()
	}
	return steps, err
}

// WriteText describes the difference in human-readable form.
func (p *Divergence) WriteText(w io.Writer) error {
	out := NewPrinter(w)
	onlyIn := func(run string, logs []string) {
		if len(logs) > 0 {
			out.Line("Only the %s run has logs of %s.", run, strings.Join(logs, ", "))
		}
	}
	onlyIn("first", p.OnlyA)
	onlyIn("second", p.OnlyB)

	switch {
	case p.Same:
		out.Line("The two runs are the same, record by record.")
		return out.Err()
	case p.Node == "":
		return out.Err()
	}

	out.Line("The runs diverge on %s at %s, after %s identical records of that node.", p.Node, report.Seconds(p.At),
		report.Grouped(int(p.Records)))

	show := func(title string, steps []Step) {
		out.Line("")
		out.Line("%s", title)
		for i := range steps {
			out.Line("%s", steps[i].String())
		}
		if len(steps) == 0 {
			out.Line("%12s  nothing more", "")
		}
	}

	show("both", p.Before)
	show("the first then", p.A)
	show("the second then", p.B)

	if len(p.A) > 0 && len(p.B) > 0 && p.A[0].String() == p.B[0].String() {
		out.Line("")
		out.Line("The records differ in a field that is not shown, such as the body; see eddy trace --json --node %s.",
			p.Node)
	}
	return out.Err()
}

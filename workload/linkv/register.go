package linkv

import (
	"encoding/json"
	"fmt"
	"io"
	"math"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"eddy/workload/checker"
	"eddy/workload/history"
)

// action is an operation on a register, from its invocation to its completion. If its outcome is unknown, it may take
// effect at any time after its invocation, or never.
type action struct {
	op         *history.Op // the invocation
	outcome    json.RawMessage
	f          string
	from, to   int // value IDs; from is set only for a cas, and to is 0 for a read of null
	unknown    bool
	called     int // position of the invocation in the history
	returned   int // position of the completion, or endless
	completion *history.Op
}

// endless is the completion position of an operation with an unknown outcome. It is later than every real position.
const endless = math.MaxInt

// pendingAt returns the operations as they would appear if the history ended at the given position. Writes and
// compare-and-sets that are still open then have an unknown outcome, and open reads are omitted.
func pendingAt(all []action, position int) []action {
	var some []action
	for _, d := range all {
		if d.called > position {
			continue
		}
		if d.returned > position {
			d.unknown = true
			d.returned = endless
		}
		if !d.unknown || d.f != "read" {
			some = append(some, d)
		}
	}
	return some
}

// The state of a register is the ID of its value, or absent before the first write.
const absent = 0

// step reports whether the operation can take effect in a state, and returns the next state. A compare-and-set with an
// unknown outcome is always possible, but changes nothing if the value differs. As in Knossos, a read of null is always
// possible.
func (d *action) step(holds int) (ok bool, then int) {
	switch d.f {
	case "write":
		return true, d.to
	case "cas":
		if holds == d.from {
			return true, d.to
		}
		return d.unknown, holds
	}
	return d.to == absent || d.to == holds, holds
}

// state is the state of a register during a search.
type state struct {
	holds  int32 // ID of the current value, or absent
	left   int32 // number of operations with a known outcome that have not taken effect yet
	unread bool  // an operation with an unknown outcome set holds, and no operation has observed it yet
}

// startOf returns the initial state of a search, in which none of the operations has taken effect.
func startOf(actions []action) state {
	start := state{holds: absent}
	for i := range actions {
		if !actions[i].unknown {
			start.left++
		}
	}
	return start
}

// after reports whether an operation can take effect next, and returns the state after it.
//
// An operation with an unknown outcome may take effect arbitrarily late, or never. The search therefore lets it take
// effect only immediately before an operation that needs its value, or after all operations with a known outcome. Every
// linearizable history has a linearization of this form, so the search need not try every subset of the open writes.
func (s state) after(d *action) (ok bool, then state) {
	ok, holds := d.step(int(s.holds))
	then = state{holds: int32(holds), left: s.left}
	switch {
	case d.unknown && s.left == 0:
		return true, state{}
	case d.unknown:
		then.unread = true
		if d.f == "cas" {
			return int(s.holds) == d.from, then
		}
		return d.f == "write" && !s.unread, then
	}

	then.left--
	readsValue := d.f == "read" && d.to != absent
	needs := d.f == "cas" || readsValue
	return ok && (needs || !s.unread), then
}

// limits holds the resource limits of a search.
type limits struct {
	bytes int           // memory limit; unlike a time limit, it gives the same verdict on every machine
	time  time.Duration // time limit; 0 for none
}

// searchBytesMax is the default memory limit.
const searchBytesMax = 1 << 30

func limitsOf(o checker.Options) limits {
	l := limits{bytes: searchBytesMax, time: o.SearchTime}
	if o.SearchBytes > 0 {
		l.bytes = o.SearchBytes
	}
	return l
}

// explanation holds the longest partial linearizations of a register's operations. They are computed and drawn by
// Porcupine (Athalye, https://github.com/anishathalye/porcupine).
type explanation struct {
	actions []action
	values  *checker.Interner
	info    porcupine.LinearizationInfo
}

// explain runs Porcupine's search until it finishes or reaches a limit. Each step of that search stores a set of
// operations, so the memory limit is enforced by limiting the number of steps.
func (r *register) explain(actions []action) *explanation {
	e := &explanation{actions: actions, values: &r.values}
	left := r.limits.bytes / (len(actions)/8 + 64)
	model := e.model(func(ok bool) bool {
		if ok {
			left--
		}
		return ok && left >= 0
	})
	_, e.info = porcupine.CheckOperationsVerbose(model, e.operations(), r.limits.time)
	return e
}

func (e *explanation) model(allow func(ok bool) bool) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return startOf(e.actions) },
		Step: func(from, input, _ any) (bool, any) {
			ok, then := from.(state).after(&e.actions[input.(int)])
			return allow(ok), then
		},
		Hash:              func(of any) uint64 { return uint64(of.(state).holds) * 0x9e3779b97f4a7c15 },
		DescribeOperation: func(input, _ any) string { return e.actions[input.(int)].String() },
		DescribeState:     func(of any) string { return e.text(int(of.(state).holds)) },
	}
}

// text formats the register value with the given ID.
func (e *explanation) text(value int) string {
	if value == absent {
		return "nothing"
	}
	return string(e.values.Value(int32(value - 1)))
}

// operations converts the actions to Porcupine's format. It uses history positions instead of timestamps, because
// timestamps can be equal.
func (e *explanation) operations() []porcupine.Operation {
	rows := map[int]int{}
	all := make([]porcupine.Operation, len(e.actions))
	for i, d := range e.actions {
		row, known := rows[d.op.Process]
		if !known {
			row = len(rows)
			rows[d.op.Process] = row
		}
		all[i] = porcupine.Operation{ClientId: row, Input: i, Call: int64(d.called), Return: int64(d.returned)}
	}
	return all
}

// longest returns the longest partial linearization. It breaks ties by comparing the operations' indexes.
func (e *explanation) longest() []action {
	var best []int
	for _, partition := range e.info.PartialLinearizations() {
		for _, order := range partition {
			winsTie := len(order) == len(best) && slices.Compare(order, best) < 0
			if len(order) > len(best) || winsTie {
				best = order
			}
		}
	}

	all := make([]action, len(best))
	for i, n := range best {
		all[i] = e.actions[n]
	}
	return all
}

// draw writes Porcupine's visualisation of the search as an HTML page.
func (e *explanation) draw(to io.Writer) error {
	return porcupine.Visualize(e.model(func(ok bool) bool { return ok }), e.info, to)
}

// String formats the operation with its argument or result.
func (d *action) String() string {
	text := string(d.outcome)
	switch d.f {
	case "cas":
		if pair, ok := pairOf(d.outcome); ok {
			text = string(pair[0]) + " to " + string(pair[1])
		}
	case "read":
		if d.to == absent {
			text = "null"
		}
	}

	if d.unknown {
		text += " (unknown)"
	}
	return fmt.Sprintf("%s %s", d.f, text)
}

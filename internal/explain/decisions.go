package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/cluster/action"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/cluster/network"
	"eddy/internal/logformat/tracemark"
	"eddy/testbench"
	"eddy/trace"
	"eddy/workload"
	"eddy/workload/history"
)

// Decisions records the decisions of a run: deliveries and losses of messages, and faults.
type Decisions struct {
	testbench.Discard
	all  []Decision
	acts int // number of nemesis entries seen in the history
}

// Received records a delivery. Deliveries count as decisions because their
// order can vary.
func (d *Decisions) Received(at time.Duration, m *network.Message) {
	d.add(at, action.WeighsLittle, "%s received %s", m.Dest, messageText(m))
}

// Lost records the loss of a message.
func (d *Decisions) Lost(at time.Duration, m *network.Message, why string) {
	d.add(at, action.WeighsLoss, "%s did not receive %s: %s", m.Dest, messageText(m), trace.LossWords(why))
}

// Op records an action of the nemesis. The history has two entries for each, its invocation and its completion; only
// the second one counts.
func (d *Decisions) Op(op history.Op) {
	if op.Process != history.Nemesis {
		return
	}
	d.acts++
	if d.acts%2 == 1 {
		return
	}

	if fault, _, begins := nemesis.Begins(op.F); begins {
		label, nodes := nemesis.Label(fault, op.Value)
		rank := action.WeighsFault
		hasDetails := len(op.Value) > 0 && (op.Value[0] == '{' || op.Value[0] == '[')
		if !hasDetails {
			rank = action.WeighsDelay
		}
		d.add(op.Time, rank, "%s", strings.TrimSpace(strings.Join(nodes, ", ")+" "+label))
	} else if fault, ends := nemesis.Ends(op.F); ends {
		d.add(op.Time, action.WeighsDelay, "%s ends", fault)
	}
}

func (d *Decisions) add(at time.Duration, rank action.Weight, format string, args ...any) {
	d.all = append(d.all, Decision{At: at, Text: fmt.Sprintf(format, args...), rank: rank})
}

func messageText(m *network.Message) string {
	typ := cmp.Or(workload.ParseReply(m.Body).Type, "a message")
	return fmt.Sprintf("%s from %s (message %d, %d bytes)", typ, m.Src, m.ID, tracemark.Size(m.Body))
}

const decisionsShown = 3

// Last returns the last few decisions before the given time, latest first.
// Simultaneous decisions are ordered by severity, most severe first.
func (d *Decisions) Last(before time.Duration) []Decision {
	n := slices.IndexFunc(d.all, func(of Decision) bool { return of.At >= before })
	if n < 0 {
		n = len(d.all)
	}

	recent := slices.Clone(d.all[max(0, n-lookedAt):n])
	slices.SortStableFunc(recent, func(a, b Decision) int {
		return cmp.Or(cmp.Compare(b.At, a.At), cmp.Compare(a.rank, b.rank))
	})
	return recent[:min(decisionsShown, len(recent))]
}

// lookedAt is the number of recent decisions that [Decisions.Last] considers.
// It is larger than decisionsShown because simultaneous decisions are recorded
// in no particular order.
const lookedAt = 64

// Decided describes actions in words, most severe first, including the time at
// which each ends. unsynced is the set of kills, keyed by node and time, that
// hit a node between an append and the following sync.
func Decided(actions []action.Action, unsynced map[string]bool) (all []Decision) {
	for i, a := range actions {
		var end time.Duration
		if e := slices.IndexFunc(actions[i+1:], a.EndedBy); e >= 0 {
			end = actions[i+1+e].At
		}

		more := ""
		if a.Do == action.DoKill && unsynced[fmt.Sprint(a.Nodes[0], a.At)] {
			more = " between its append and its sync"
		}

		if text := a.Words(end, more); text != "" && a.Weight() != action.WeighsNothing {
			all = append(all, Decision{At: a.At, Text: text, rank: a.Weight()})
		}
	}

	slices.SortStableFunc(all, func(a, b Decision) int { return cmp.Compare(a.rank, b.rank) })
	return all
}

package diagnosis

import (
	"bytes"
	"fmt"
	"slices"
	"sort"
	"time"

	"eddy/internal/base/prose"
	"eddy/internal/explain/claim"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// These constants limit the reruns that test which faults a failure depends on.
// They count messages rather than time, so that the explanation is
// deterministic.
const (
	rerunsMax        = 8
	rerunsMin        = 3 // enough for one claim
	rerunMessagesMax = 600_000
)

// newRerun returns a [claim.Rerun] that repeats the run without some of its
// faults, or nil if that is impossible or too expensive.
func (d *diagnosis) newRerun() *claim.Rerun {
	budget := rerunsMax
	if d.out.Results.Net != nil {
		budget = min(budget, rerunMessagesMax/d.messagesOfRerun())
	}
	if d.again == nil || d.witness == nil || budget < rerunsMin || d.out.Options.Ordered() {
		return nil
	}

	return &claim.Rerun{Budget: &budget, Persists: func(from, until time.Duration) (persists, ok bool) {
		second := d.again(spared(d.out.Options, from, until), testbench.Discard{})
		if second.Err != nil || second.Interrupted {
			return false, false
		}
		return d.showsIn(&second)
	}}
}

// messagesOfRerun estimates the messages of a rerun with fewer faults. If the run was stopped early, that rerun may
// be valid, and then continues until its time limit.
func (d *diagnosis) messagesOfRerun() int {
	net := d.out.Results.Net
	messages := float64(net.All.MsgCount + net.Packets)
	if d.out.Run.Storm.Early {
		messages *= max(1, float64(d.out.Options.TimeLimit)/float64(max(1, d.out.Run.Elapsed)))
	}
	return max(1, int(messages))
}

// spared returns o with message losses and kills suspended during the given
// period.
func spared(o testbench.Options, from, until time.Duration) testbench.Options {
	o.Spared = func(at time.Duration) bool { return from <= at && at <= until }
	return o
}

// showsIn reports whether another run has the same symptom.
func (d *diagnosis) showsIn(second *testbench.Outcome) (shows, ok bool) {
	w := d.witness
	if d.isLoss() {
		r := claim.Recording{History: second.History, NodeOf: d.NodeOf}
		reads := r.SetReads(d.reader(), string(w.Value))

		// Removing a fault that came before the add changes the operations, so
		// the second run may never add the value.
		added := wasAdded(second.History, string(w.Value))
		return added && len(reads) > 0 && !reads[len(reads)-1].Has, len(reads) > 0
	}

	return slices.ContainsFunc(second.Results.Witnesses, func(other checker.Witness) bool {
		switch {
		case other.Kind != w.Kind:
			return false
		case w.Kind == checker.WrongSum:
			return true
		case w.Kind == checker.Duplicated || len(w.Events) == 0 || len(other.Events) == 0:
			return bytes.Equal(other.Value, w.Value)
		}

		hasSameNote := w.Note != "" && other.Note == w.Note
		endsAtSameTime := other.Events[len(other.Events)-1].Time == w.Events[len(w.Events)-1].Time
		return bytes.Equal(other.Value, w.Value) && (hasSameNote || endsAtSameTime)
	}), true
}

// neededKill searches for the first kill after which the failure is certain. It
// does not rely on recorded messages, so it also works for servers that use
// their own sockets.
//
// The failure must show if the faults end just after that kill, and not if they end just before it.
func (d *diagnosis) neededKill() []claim.Claim {
	events := decisiveEvents(d.witness)
	if d.Rerun == nil || len(events) == 0 || d.Symptom.Sum != nil {
		return nil
	}

	kills := d.Kills("", events[0].Time, d.Symptom.At)
	first := sort.Search(len(kills), func(i int) bool {
		persists, ok := d.Rerun.Without(kills[i].At+1, claim.Forever)
		return persists && ok
	})
	if first == len(kills) {
		return nil
	}

	kill := kills[first]
	var nodes []string
	for _, together := range d.Kills("", kill.At, kill.At) {
		nodes = append(nodes, together.Src)
	}
	remark := fmt.Sprintf(" The kill of %s at %s causes this:"+
		" if the faults end just before that kill, the failure disappears.",
		prose.And(nodes), report.Seconds(kill.At))

	return []claim.Claim{{
		Mechanism: claim.Kill,
		Text:      d.failure + remark,
		Events:    []claim.Event{kill},
		Fault:     &kill,
		Unproven:  true,
	}}
}

func wasAdded(h history.History, value string) bool {
	for _, op := range h {
		if op.Type == history.Invoke && op.F != "read" && len(op.Value) > 0 && history.Canonical(op.Value) == value {
			return true
		}
	}
	return false
}

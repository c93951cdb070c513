package testbench

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/internal/base/setting"
	"eddy/internal/cluster/action"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/cluster/network"
	"eddy/workload/history"
)

// A Transcript converts the random events of a run (injected faults, and message losses, delays and duplications) into
// explicit actions. With [Options.IndependentStreams], running these actions instead of the nemesis reproduces the run.
type Transcript struct {
	messages []action.Action
}

// OnFate records the delivery outcome of a message; see [Environment].
func (t *Transcript) OnFate(at time.Duration, m *network.Message, which int, f network.Fate) {
	note := func(do string, d time.Duration) {
		t.messages = append(t.messages, action.Action{
			At:      at,
			Do:      do,
			Nodes:   []string{m.Src},
			Others:  []string{m.Dest},
			Message: int64(which),
			For:     d,
		})
	}

	switch {
	case f.Lost:
		note(action.DoLose, 0)
		return
	case f.Late > 0:
		note(action.DoLate, f.Late)
	}
	if f.Twice {
		note(action.DoTwice, f.Again)
	}
}

// Written returns o with the nemesis disabled, and the explicit actions that reproduce the faults in h. Each group
// holds either a single action, or an action that starts a fault and the action that ends it. Written returns an error
// if a fault cannot be expressed as an action.
func (t *Transcript) Written(o Options, h history.History) (bare Options, groups [][]action.Action, err error) {
	faults, err := writtenFaults(&o, h)
	if err != nil {
		return o, nil, err
	}

	for _, d := range o.Actions {
		groups = append(groups, []action.Action{d})
	}
	o.Actions = nil
	groups = append(groups, faults...)
	for _, d := range t.messages {
		groups = append(groups, []action.Action{d})
	}
	slices.SortStableFunc(groups, func(a, b []action.Action) int { return int(a[0].At - b[0].At) })

	o.Nemesis = nil
	o.Loss = 0
	o.Preempt = 0
	o.Faults = nemesis.Defaults()
	o.NemesisInterval = Defaults(o.Workloads).NemesisInterval
	return o, groups, nil
}

// WithActions returns a copy of o whose Actions are the actions in groups, sorted by time.
func (o Options) WithActions(groups [][]action.Action) Options {
	o.Actions = slices.Concat(groups...)
	// At equal times, a fault sorts after the actions on individual messages, because it may cause those messages
	// to be sent.
	later := func(d action.Action) int {
		if d.ToCome() {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(o.Actions, func(a, b action.Action) int {
		return cmp.Or(cmp.Compare(a.At, b.At), later(a)-later(b))
	})
	return o
}

// FaultsOfMessages returns the faults that affect only the delivery of individual messages.
func FaultsOfMessages(faults []string) (some []string) {
	o := nemesis.Defaults()
	for _, f := range o.Named(faults) {
		if f.OfMessages {
			some = append(some, f.Name)
		}
	}
	return some
}

// writtenFaults converts the nemesis operations in h into groups of actions. Each operation appears in the history
// twice, as an invocation and as a completion.
func writtenFaults(o *Options, h history.History) (groups [][]action.Action, err error) {
	if faults := o.maintenanceFaults(); len(faults) > 0 {
		const reason = "because actions have no idle periods around it, without which even a correct service would fail"
		return nil, setting.Errorf("{nemesis} %s cannot be converted to actions, %s", faults[0], reason)
	}

	open := make(map[string][]int) // for each fault, the indices of the groups that have no ending action yet
	var invocation *history.Op
	for i := range h {
		op := &h[i]
		switch {
		case op.Process != history.Nemesis:
			continue
		case invocation == nil:
			invocation = op
			continue
		}

		at := invocation.Time
		byHand := strings.HasPrefix(string(invocation.Value), `"by hand`)
		invocation = nil
		if byHand {
			continue
		}

		if fault, _, begins := nemesis.Begins(op.F); begins {
			actions, err := begun(o, fault, at, op.Value)
			if err != nil {
				return nil, err
			}
			for _, d := range actions {
				open[fault] = append(open[fault], len(groups))
				groups = append(groups, []action.Action{d})
			}
		} else if fault, ends := nemesis.Ends(op.F); ends && at < mainEnd(h) {
			for _, g := range open[fault] {
				groups[g] = append(groups[g], groups[g][0].End(at))
			}
			open[fault] = nil
		}
	}
	return groups, nil
}

// mainEnd returns the time of the last client entry in the main phase. After that time, the run itself ends all faults.
func mainEnd(h history.History) time.Duration {
	var end time.Duration
	for _, op := range h {
		if op.Process != history.Nemesis && !op.Final {
			end = max(end, op.Time)
		}
	}
	return end
}

// begun returns the actions that start a fault, given the value of the nemesis operation's completion. It returns
// no actions for a fault that affects only individual messages.
func begun(o *Options, fault string, at time.Duration, value json.RawMessage) (actions []action.Action, err error) {
	if fault == nemesis.FaultPartition {
		return partitionActions(at, value)
	}
	if len(FaultsOfMessages([]string{fault})) > 0 {
		return nil, nil
	}
	var states map[string]json.RawMessage // state of each affected node
	if json.Unmarshal(value, &states) == nil && len(states) == 0 {
		return nil, nil
	}

	for _, node := range o.Nodes() {
		state := states[node]
		if state == nil {
			continue
		}

		d := action.Action{At: at, Do: fault, Nodes: []string{node}}
		if d.Together() && len(actions) > 0 {
			actions[0].Nodes = append(actions[0].Nodes, node)
			continue
		}
		if err := d.SetState(state, &o.Faults); err != nil {
			return nil, setting.Errorf("{nemesis} %s cannot be converted to actions: %w", fault, err)
		}
		actions = append(actions, d)
	}
	return actions, nil
}

// partitionActions returns one action for each pair of node groups between which the partition blocks messages.
//
// The value has the form ["isolated", {...}], which is described at linksIn in package
// [eddy/internal/workloadkit/faults]. In a large cluster, the object has the key "apart" or "ring" in place of the
// nodes, and is not converted.
func partitionActions(at time.Duration, value json.RawMessage) (actions []action.Action, err error) {
	var parts []json.RawMessage
	deaf := make(map[string][]string) // for each node, the nodes from which it cannot receive messages
	decoded := json.Unmarshal(value, &parts) == nil && len(parts) == 2 && json.Unmarshal(parts[1], &deaf) == nil
	if !decoded || deaf["apart"] != nil || deaf["ring"] != nil {
		return nil, fmt.Errorf("the partition %s cannot be converted to actions", jsontext.Abbreviate(value, 80))
	}

	nodes := slices.Sorted(maps.Keys(deaf))
	done := make(map[string]bool)
	for _, node := range nodes {
		from := deaf[node]
		if done[node] || len(from) == 0 {
			continue
		}

		same := slices.DeleteFunc(slices.Clone(nodes), func(other string) bool {
			return !slices.Equal(deaf[other], from)
		})
		d := action.Action{At: at, Do: action.DoDeafen, Nodes: same, Others: from}
		oneWay := slices.ContainsFunc(from, func(other string) bool { return !slices.Equal(deaf[other], same) })
		if !oneWay {
			d.Do = action.DoCut
			same = slices.Concat(same, from)
		}

		for _, other := range same {
			done[other] = true
		}
		actions = append(actions, d)
	}
	return actions, nil
}

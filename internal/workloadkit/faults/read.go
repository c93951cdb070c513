package faults

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Entry is an entry of the nemesis in a history. An operation has two, its invocation and its completion.
type Entry struct {
	At    time.Duration
	F     string
	Value json.RawMessage
}

// These are the values with which the test bench invokes the operations that the nemesis did not draw. The completion
// of such an operation is the next entry.
const (
	ByHand      = "by hand"
	Maintenance = "maintenance"
)

// Took separates one of these values from the duration of a slow operation, as in "by hand, took 2.2s". Both entries
// of such an operation have the time of its completion.
const Took = ", took "

// SlowRestart is the shortest restart whose beginning and end are separate events. The end is then called ready.
const (
	SlowRestart = 250 * time.Millisecond
	ready       = "ready"
)

// Partly is the prefix of an operation that ends a fault only for the nodes or links in its value, as "partly-resume"
// does while another node is still paused. Without the prefix, an operation ends all faults of its kind. Releases
// before this prefix did not record such changes, so in their runs all nodes seem to return with the last one.
const Partly = "partly-"

// irregular lists the kinds of fault whose operations are not named start-KIND and stop-KIND.
var irregular = []struct{ kind, begins, ends string }{
	{Kill, "kill", "start"},
	{Pause, "pause", "resume"},
	{membership, "remove-members", "add-members"},
}

// Begins returns the kind of fault that the operation f begins, and the operation that ends it.
func Begins(f string) (kind, end string, ok bool) {
	for _, k := range irregular {
		if k.begins == f {
			return k.kind, k.ends, true
		}
	}
	kind, ok = strings.CutPrefix(f, "start-")
	return kind, "stop-" + kind, ok
}

// Ends returns the kind of fault that the operation f ends.
func Ends(f string) (kind string, ok bool) {
	for _, k := range irregular {
		if k.ends == f {
			return k.kind, true
		}
	}
	return strings.CutPrefix(f, "stop-")
}

// Read returns the faults that the entries describe. It ignores an operation that never completed, and describes one
// that it does not know by its name and its value.
func Read(entries []Entry) List {
	var r reader
	invoked := make(map[string]Entry) // the operations in progress, by name
	for i := 0; i < len(entries); i++ {
		e := entries[i]
		invocation, inProgress := invoked[e.F]
		r.began = e.At

		text, took, _ := strings.Cut(textOf(e.Value), Took)
		isScripted := text == ByHand || text == Maintenance
		switch {
		case isScripted && i+1 < len(entries):
			d, _ := time.ParseDuration(took)
			r.began -= d
			i++
			r.apply(entries[i], text)
		case inProgress:
			delete(invoked, e.F)
			r.began = invocation.At
			r.apply(e, textOf(invocation.Value))
		case isResult(e.Value):
			r.apply(e, "")
		default:
			invoked[e.F] = e
		}
	}

	slices.SortStableFunc(r.all, func(a, b Fault) int { return cmp.Compare(a.From, b.From) })
	return r.all
}

// isResult reports whether a value can belong only to a completion. An excerpt of a history may omit invocations.
func isResult(value json.RawMessage) bool {
	return bytes.HasPrefix(value, []byte("{")) || linksIn(value) != nil || textOf(value) == networkHealed
}

// textOf returns a JSON string without its quotes, or "" for null. It returns other values as they are.
func textOf(value json.RawMessage) (text string) {
	if json.Unmarshal(value, &text) != nil {
		return string(value)
	}
	return text
}

type reader struct {
	began time.Duration // when the current operation began
	all   List
	open  []int // the indices in all of the faults that have not ended
}

// apply processes the completion of an operation that was invoked with the given argument.
func (r *reader) apply(e Entry, argument string) {
	name, partly := strings.CutPrefix(e.F, Partly)
	begun, _, begins := Begins(name)
	ended, ends := Ends(name)
	states := statesIn(e.Value)
	cut := linksIn(e.Value)

	// Jepsen's own partitioner names its operations start and stop, so the values identify partitions too.
	beginsPartition := begins && begun == Partition
	endsPartition := ends && ended == Partition

	switch {
	case partly && ended == Partition:
		r.healSome(e.At, cut)
	case cut != nil || beginsPartition:
		r.add(partition(e.At, newLinks(cut, argument)))
	case endsPartition || textOf(e.Value) == networkHealed:
		r.end(Partition, e.At, nil)
	case ends && partly:
		maps.DeleteFunc(states, func(_, state string) bool { return stillDown(state) })
		r.end(ended, e.At, states)
	case ends && ended == Kill && states != nil && len(states) == 0:
		// Another operation is still restarting the nodes.
	case ends:
		r.endAll(ended, e.At, states)
	case states != nil && begins:
		r.beginOnNodes(begun, e.At, states, argument)
	case states != nil && name == Retire:
		r.beginOnNodes(Retire, e.At, states, argument)
	case begins:
		r.end(begun, e.At, nil)
		r.add(Fault{Kind: begun, From: e.At, Until: Forever, Text: describeSetting(begun, textOf(e.Value))})
	case states != nil:
		r.add(nodeFault(name, e.At, e.At, states))
	default:
		text := strings.TrimSuffix(clip(name+": "+textOf(e.Value)), ": ")
		r.add(Fault{Kind: name, From: e.At, Until: e.At, Text: text})
	}
}

func (r *reader) add(f Fault) {
	r.all = append(r.all, f)
	if f.Until == Forever {
		r.open = append(r.open, len(r.all)-1)
	}
}

// statesIn returns the new state of each node in the value of a completion, or nil if the value has another form.
func statesIn(value json.RawMessage) map[string]string {
	var raw map[string]json.RawMessage
	if json.Unmarshal(value, &raw) != nil || raw == nil {
		return nil
	}
	states := make(map[string]string, len(raw))
	for node, state := range raw {
		states[node] = textOf(state)
	}
	return states
}

// beginOnNodes begins a fault that has put each node into the given state, and ends the faults that it supersedes.
func (r *reader) beginOnNodes(kind string, at time.Duration, states map[string]string, argument string) {
	if kind == skew { // A new offset replaces the old one, and an offset of 0 is no fault.
		r.end(skew, at, states)
		hadNodes := len(states) > 0
		maps.DeleteFunc(states, func(_, offset string) bool { return offset == "0" })
		if hadNodes && len(states) == 0 {
			return
		}
	}

	if kind == Kill || kind == Retire {
		for _, i := range r.end(Pause, at, states) {
			r.all[i].End = "no longer paused"
		}
	}

	if len(states) == 0 {
		r.add(Fault{Kind: kind, From: at, Until: at, Idle: true, Text: clip(kind) + ": affects no node"})
		return
	}
	if kind == Kill && argument == Maintenance {
		for node := range states {
			states[node] = "stopped for maintenance"
		}
	}
	r.add(nodeFault(kind, at, Forever, states))
}

// endAll ends all faults of a kind, except on the nodes whose new state shows that the attempt has failed.
func (r *reader) endAll(kind string, at time.Duration, states map[string]string) {
	back := make(map[string]string) // the nodes on which the fault ends
	for _, i := range r.open {
		if r.all[i].Kind == kind {
			maps.Copy(back, r.all[i].states)
		}
	}

	started := make(map[string]string)
	failed := false
	for node, state := range states {
		switch {
		case state == "started":
			started[node] = state
		case kind == membership && state != "added", stillDown(state):
			delete(back, node)
			failed = true
		}
	}

	// The repair of a disk restarts the killed nodes, and may first kill a node without an entry for that.
	for _, i := range r.end(Kill, at, started) {
		for _, node := range r.all[i].Nodes {
			delete(started, node)
		}
	}

	if !failed {
		back = nil
	}
	r.end(kind, at, back)
	if len(started) > 0 {
		nodes := sortedNames(started)
		r.add(Fault{Kind: "restart", From: at, Until: at, Nodes: nodes, Text: Names(nodes) + " restarted"})
	}
}

// stillDown reports whether the state of a node shows that its restart has failed.
func stillDown(state string) bool {
	return state == "killed" || strings.HasPrefix(state, "started, but")
}

// endings describes the end of each kind of fault.
var endings = map[string]string{
	Partition:  "healed",
	Kill:       "restarted",
	Pause:      "resumed",
	skew:       "clock corrected",
	disk:       "disk repaired",
	membership: "added back",
}

// end ends the faults of a kind on the given nodes, or everywhere if nodes is nil. It splits a fault that continues on
// other nodes, and returns the indices of those that have ended.
func (r *reader) end(kind string, at time.Duration, nodes map[string]string) (closed []int) {
	open := r.open
	r.open = nil
	for _, i := range open {
		f := r.all[i]
		ending, continuing := splitStates(f.states, nodes)
		onOtherNodes := nodes != nil && len(ending) == 0
		if f.Kind != kind || onOtherNodes {
			r.open = append(r.open, i)
			continue
		}

		if nodes != nil && len(continuing) > 0 {
			r.add(nodeFault(kind, f.From, Forever, continuing))
			f = nodeFault(kind, f.From, at, ending)
		}

		f.Until = at
		f.End = cmp.Or(endings[kind], "ended")
		if kind == Kill && f.From <= r.began && at-r.began >= SlowRestart {
			f.started = r.began
			f.End = ready
		}
		r.all[i] = f
		closed = append(closed, i)
	}
	return closed
}

// splitStates divides the states of a fault into those of the given nodes and those of all others.
func splitStates(states, nodes map[string]string) (selected, others map[string]string) {
	selected = make(map[string]string)
	others = make(map[string]string)
	for node, state := range states {
		if _, found := nodes[node]; found {
			selected[node] = state
		} else {
			others[node] = state
		}
	}
	return selected, others
}

// nodeFault returns a fault that has put each node into the given state.
func nodeFault(kind string, from, until time.Duration, states map[string]string) Fault {
	f := Fault{Kind: kind, From: from, Until: until, Nodes: sortedNames(states), states: states}
	alike := make(map[string][]string) // the nodes, by state
	for _, node := range f.Nodes {
		alike[states[node]] = append(alike[states[node]], node)
	}

	var parts []string
	for _, node := range f.Nodes {
		if nodes := alike[states[node]]; nodes[0] == node {
			parts = append(parts, Names(nodes)+" "+describeState(kind, states[node]))
		}
	}

	f.Text = strings.Join(parts, ", ")
	switch {
	case len(parts) > 1 && len(f.Text) > textBytesMax:
		f.Text = clip(kind) + ": " + Names(f.Nodes)
	case kind != Kill && kind != Pause:
		f.Text = clip(kind) + ": " + f.Text
	}
	return f
}

// describeState puts into words what a fault has done to a node.
func describeState(kind, state string) string {
	switch offset, err := strconv.ParseFloat(state, 64); {
	case kind == skew && err == nil && offset < 0:
		return fmt.Sprintf("%g s behind", -offset)
	case kind == skew && err == nil:
		return fmt.Sprintf("%g s ahead", offset)
	case kind == Retire:
		return "killed for good"
	case kind == membership && state != "removed":
		return "asked to leave (" + clip(state) + ")"
	case kind == disk && state == "sync":
		return "sync fails"
	case kind == disk && state == "flip":
		return "bit flipped"
	}
	return clip(state)
}

// describeSetting describes a fault that affects all messages, given its rate or its factor.
func describeSetting(kind, setting string) string {
	x, err := strconv.ParseFloat(setting, 64)
	effect := map[string]string{"loss": "lost", "duplicate": "delivered twice", "reorder": "delayed"}[kind]
	switch {
	case err == nil && effect != "":
		return fmt.Sprintf("%s: %.3g %% of messages %s", kind, 100*x, effect)
	case err == nil && kind == "latency":
		return fmt.Sprintf("latency: messages take %g times as long", x)
	}
	return strings.TrimSuffix(clip(kind+": "+setting), ": ")
}

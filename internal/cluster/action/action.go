// Package action implements the faults and changes that a user schedules manually in a run. It defines their syntax,
// their effect on a cluster, and how they are described as the cause of a failure. To add an action, add a value to the
// list of kinds.
//
// The package may import package cluster and its subpackages.
package action

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/internal/base/prose"
	"eddy/internal/nodekit/kvservice"
)

// Action is a manually scheduled fault or change that happens at a given time
// in the run. The simulator reproduces a run from the same options, seed and
// actions.
//
// Actions happen in the main phase; those scheduled earlier happen at its
// start. Like faults injected by the nemesis, their faults end before the
// recovery phase, so the usual rules apply to the verdict.
type Action struct {
	At time.Duration
	Do string // one of the Do constants, such as DoCut
	// Nodes are the affected nodes. For actions on links, Nodes and Others are
	// the two sides, and a heal without nodes heals all links. For actions on
	// future messages, Nodes holds the sender and Others the receiver.
	Nodes, Others []string
	// For drop and delay, Message is the message's ID in the network. For lose,
	// late and twice, it selects a future message, where 1 is the next.
	Message int64
	For     time.Duration // duration for delay, late, twice, skew, idle and roll
	Harm    string        // for disk: the kind of fault, one of [nemesis.DiskHarms]
	F       string        // for ask: the name of the operation, whose argument is in Value
	Value   json.RawMessage
	Number  float64 // argument of rate and latency, the slowdown for disk, or the backup for restore (1 is the last)
}

// These are the values of Action.Do.
const (
	DoCut     = "cut"
	DoHeal    = "heal"
	DoKill    = "kill"
	DoRestart = "restart"
	DoPause   = "pause"
	DoResume  = "resume"
	DoSkew    = "skew"
	DoDeafen  = "deafen"
	DoDisk    = "disk"
	DoMend    = "mend"
	DoLose    = "lose"
	DoLate    = "late"
	DoTwice   = "twice"
	DoDrop    = "drop"
	DoDelay   = "delay"
	DoAsk     = "ask"
	DoRate    = "rate"
	DoLatency = "latency"
	DoEnd     = "end"
	DoIdle    = "idle"
	DoStop    = "stop"
	DoReboot  = "reboot"
	DoRoll    = "roll"
	DoBackup  = "backup"
	DoRestore = "restore"
	DoReplace = "replace"
	DoRetire  = "retire"
)

// String formats the action for [Parse].
func (d Action) String() string {
	words := []string{d.At.String(), d.Do}
	for _, arg := range d.kind().args {
		if text := arg.text(&d); text != "" {
			words = append(words, text)
		}
	}
	return strings.Join(words, " ")
}

// Format formats actions for [Parse].
func Format(actions []Action) string {
	var all []string
	for _, d := range actions {
		all = append(all, d.String())
	}
	return strings.Join(all, "; ")
}

// Parse parses actions separated by semicolons, such as
// "1.5s cut n0 n1,n2; 4s heal". An error names the first invalid action and
// shows the expected syntax.
func Parse(text string) ([]Action, error) {
	var actions []Action
	for _, one := range splitActions(text) {
		one = strings.TrimSpace(one)
		if one == "" {
			continue
		}
		d, err := parseAction(one)
		if err != nil {
			return nil, fmt.Errorf("action %q: %w", jsontext.Abbreviate([]byte(one), 80), err)
		}
		actions = append(actions, d)
	}

	slices.SortStableFunc(actions, func(a, b Action) int { return int(a.At - b.At) })
	return actions, nil
}

// splitActions splits text at the semicolons that are outside JSON strings.
func splitActions(text string) []string {
	var all []string
	begin := 0
	quoted := false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\' && quoted:
			i++
		case c == '"':
			quoted = !quoted
		case c == ';' && !quoted:
			all = append(all, text[begin:i])
			begin = i + 1
		}
	}
	return append(all, text[begin:])
}

var errForm = errors.New("expected a time and an action, such as 1.5s cut n0 n1")

func parseAction(text string) (Action, error) {
	words := strings.Fields(text)
	if len(words) < 2 {
		return Action{}, errForm
	}
	at, err := time.ParseDuration(words[0])
	if err != nil || at < 0 {
		return Action{}, errForm
	}

	d := Action{At: at, Do: words[1]}
	var names []string
	for _, k := range actionKinds() {
		names = append(names, k.do)
		if k.do != d.Do {
			continue
		}
		_, rest, _ := strings.Cut(text, " "+k.do)
		if err := k.parse(&d, words[2:], rest); err != nil {
			return d, fmt.Errorf("%w; expected %s", err, strings.TrimSpace("TIME "+k.do+" "+k.form()))
		}
		return d, nil
	}
	return d, fmt.Errorf("unknown action %q%s", d.Do, prose.Suggest(d.Do, names))
}

// End returns the action that ends d at the given time.
func (d Action) End(at time.Duration) Action {
	return Action{At: at, Do: d.kind().endedBy, Nodes: d.Nodes, Others: d.Others}
}

// EndedBy reports whether a later action ends this one.
func (d Action) EndedBy(later Action) bool {
	sameTargets := slices.Equal(later.Nodes, d.Nodes) && slices.Equal(later.Others, d.Others)
	return later.Do == d.kind().endedBy && sameTargets && (d.Do != DoSkew || later.For == 0)
}

// ToCome reports whether the action affects future messages.
func (d Action) ToCome() bool { return d.kind().toCome }

// Check returns an error for the first action whose nodes or operation are
// unknown or invalid.
func Check(all []Action, nodes, operations []string) error {
	for _, d := range all {
		for _, name := range slices.Concat(d.Nodes, d.Others) {
			if !slices.Contains(nodes, name) && !(d.ToCome() && slices.Contains(kvservice.Names(), name)) {
				return fmt.Errorf("action %q: unknown node %q%s", d, name, prose.Suggest(name, nodes))
			}
		}

		if i := slices.IndexFunc(d.Nodes, func(node string) bool { return slices.Contains(d.Others, node) }); i >= 0 {
			return fmt.Errorf("action %q: %s is on both sides of the partition", d, d.Nodes[i])
		}
		if d.ToCome() && (len(d.Nodes) != 1 || len(d.Others) != 1) {
			return fmt.Errorf("action %q: expected one sender and one receiver", d)
		}

		if d.Do != DoAsk {
			continue
		}
		if len(d.Nodes) != 1 {
			return fmt.Errorf("action %q: expected one node, not %d", d, len(d.Nodes))
		}
		if !slices.Contains(operations, d.F) {
			return fmt.Errorf("action %q: unknown operation %q%s", d, d.F, prose.Suggest(d.F, operations))
		}
	}
	return checkBackups(all)
}

// DelaysReplies reports whether the action may delay a reply past the client's timeout.
func (d Action) DelaysReplies() bool { return d.kind().delaysReplies }

package action

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/internal/base/lazy"
	"eddy/internal/cluster"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/cluster/network"
)

// actionKind defines the syntax and behaviour of one kind of action. To add a
// kind, add a value to [actionKinds].
type actionKind struct {
	do      string
	args    []argument
	endedBy string // name of the action that ends this one, if any
	weight  Weight
	// inject applies the action and, if it has no effect, returns the reason.
	// It is nil for actions that the runner performs itself.
	inject func(m *Hands, a Action) (reason string)
	// words describes the action as the cause of a failure. began and span are
	// phrases for its start time and its time span.
	words func(a Action, began, span string) string

	toCome        bool // whether it affects future messages
	delaysReplies bool // whether it may delay replies past the client timeout

	// fromState sets the arguments of a so that it reproduces what the nemesis
	// did to a node. state is the node's new state, as recorded in the history.
	fromState func(a *Action, state json.RawMessage, faults *nemesis.Options) error
	together  bool // whether a single action covers all affected nodes
}

// Weight ranks actions by how useful they are in explaining a failure.
type Weight int

// These are the weights, from most to least significant.
const (
	WeighsFault Weight = iota
	WeighsLoss
	WeighsDelay
	WeighsLittle
	WeighsNothing // for actions that only end another action
)

const noneRunning = "none of its nodes was running"

var actionKinds = lazy.Of(func() []actionKind {
	message := func(a Action) string {
		if a.Message > 1 {
			return fmt.Sprintf("message %d from %s to %s", a.Message, a.Nodes[0], a.Others[0])
		}
		return fmt.Sprintf("the message from %s to %s", a.Nodes[0], a.Others[0])
	}
	ends := func(do string, inject func(m *Hands, a Action) string, args ...argument) actionKind {
		return actionKind{do: do, args: args, weight: WeighsNothing, inject: inject}
	}
	maintains := func(do, done string, inject func(m *Hands, a Action) string, more ...argument) actionKind {
		words := func(a Action, began, _ string) string { return a.nodes() + " " + done + " at " + began }
		return actionKind{do: do, args: append([]argument{nodesArg}, more...), inject: inject, words: words}
	}

	return []actionKind{
		{
			do:      DoCut,
			args:    []argument{nodesArg, othersArg},
			endedBy: DoHeal,
			inject:  (*Hands).changeLinks,
			words: func(a Action, _, span string) string {
				return a.nodes() + " partitioned from " + a.others() + " " + span
			},
		},
		{
			do:      DoDeafen,
			args:    []argument{nodesArg, othersArg},
			endedBy: DoHeal,
			inject:  (*Hands).changeLinks,
			words: func(a Action, _, span string) string {
				verb := "receives"
				if len(a.Nodes) > 1 {
					verb = "receive"
				}
				return fmt.Sprintf("%s %s nothing from %s %s", a.nodes(), verb, a.others(), span)
			},
		},
		ends(DoHeal, (*Hands).changeLinks, together(nodesArg), together(othersArg)),
		{
			do:       DoKill,
			args:     []argument{nodesArg},
			endedBy:  DoRestart,
			together: true,
			inject:   func(m *Hands, a Action) string { return m.change("kill", a.Nodes, noneRunning, m.Cluster.Kill) },
			words:    func(a Action, began, _ string) string { return a.nodes() + " killed at " + began },
		},
		ends(DoRestart, afterStops(func(m *Hands, a Action) string { return m.restart(a.Nodes) }), nodesArg),
		{
			do:            DoPause,
			args:          []argument{nodesArg},
			endedBy:       DoResume,
			delaysReplies: true,
			together:      true,
			inject: func(m *Hands, a Action) string {
				return m.change("pause", a.Nodes, noneRunning, m.Cluster.Pause)
			},
			words: func(a Action, _, span string) string { return a.nodes() + " paused " + span },
		},
		ends(DoResume, func(m *Hands, a Action) string { return m.resume(a.Nodes) }, nodesArg),
		{
			do:      DoSkew,
			args:    []argument{nodesArg, timeArg(math.MinInt64)},
			endedBy: DoSkew,
			inject:  (*Hands).skew,
			words: func(a Action, _, span string) string {
				if a.For == 0 {
					return ""
				}
				return fmt.Sprintf("clock of %s off by %v %s", a.nodes(), a.For, span)
			},
			fromState: func(a *Action, state json.RawMessage, _ *nemesis.Options) error {
				var seconds float64
				err := json.Unmarshal(state, &seconds)
				a.For = time.Duration(math.Round(seconds*1000)) * time.Millisecond
				return err
			},
		},
		{
			do:            DoDisk,
			args:          []argument{nodesArg, diskFaultArg, slowdownArg},
			endedBy:       DoMend,
			delaysReplies: true,
			inject: func(m *Hands, a Action) string {
				breakDisk := func(node string) json.RawMessage {
					return m.Cluster.BreakDisk(node, a.Harm, cmp.Or(int(a.Number), slowdownDefault))
				}
				return m.change("start-disk", a.Nodes, "none of its nodes has a disk", breakDisk)
			},
			words: func(a Action, _, span string) string {
				return fmt.Sprintf("disk fault (%s) on %s %s", a.Harm, a.nodes(), span)
			},
			fromState: func(a *Action, state json.RawMessage, faults *nemesis.Options) error {
				err := json.Unmarshal(state, &a.Harm)
				if a.Harm == nemesis.DiskSlow {
					a.Number = faults.Disk.Slowdown
				}
				return err
			},
		},
		ends(DoMend, func(m *Hands, a Action) string { return m.repairDisks(a.Nodes) }, nodesArg),
		{
			do:     DoLose,
			args:   []argument{fromArg, toArg, whichArg},
			toCome: true,
			weight: WeighsLoss,
			inject: injectOutcome(func(Action) network.Fate { return network.Fate{Lost: true} }),
			words:  func(a Action, began, _ string) string { return message(a) + " at " + began + " lost" },
		},
		{
			do:            DoLate,
			args:          []argument{fromArg, toArg, timeArg(0), whichArg},
			toCome:        true,
			delaysReplies: true,
			weight:        WeighsDelay,
			inject:        injectOutcome(func(a Action) network.Fate { return network.Fate{Late: a.For} }),
			words: func(a Action, began, _ string) string {
				return fmt.Sprintf("%s at %s delayed by %v", message(a), began, a.For)
			},
		},
		{
			do:            DoTwice,
			args:          []argument{fromArg, toArg, timeArg(0), whichArg},
			toCome:        true,
			delaysReplies: true,
			weight:        WeighsDelay,
			inject: injectOutcome(func(a Action) network.Fate {
				return network.Fate{Twice: true, Again: a.For}
			}),
			words: func(a Action, began, _ string) string {
				return message(a) + " at " + began + " duplicated"
			},
		},
		{
			do:     DoDrop,
			args:   []argument{messageArg},
			weight: WeighsLittle,
			inject: func(m *Hands, a Action) string { return m.inFlight(a, "lost", m.Cluster.Network.Drop(a.Message)) },
		},
		{
			do:            DoDelay,
			args:          []argument{messageArg, timeArg(0)},
			delaysReplies: true,
			weight:        WeighsLittle,
			inject: func(m *Hands, a Action) string {
				return m.inFlight(a, "delayed by "+a.For.String(), m.Cluster.Network.Delay(a.Message, a.For))
			},
		},
		{do: DoAsk, args: []argument{nodeArg, operationArg, valueArg}, weight: WeighsLittle},
		{do: DoRate, args: []argument{numberArg("OPERATIONS-A-SECOND", isPositive)}, weight: WeighsLittle},
		{
			do:     DoLatency,
			args:   []argument{numberArg("MILLISECONDS", isWhole)},
			weight: WeighsLittle,
			inject: func(m *Hands, a Action) string {
				l := m.Cluster.Network.Latency()
				l.MeanMs = int64(a.Number)
				m.Cluster.Network.SetLatency(l)
				m.record("set-latency", fmt.Sprintf("%d ms", l.MeanMs))
				return ""
			},
		},
		{do: DoEnd, weight: WeighsLittle},
		{do: DoIdle, args: []argument{idleArg}, weight: WeighsLittle},
		{do: DoRoll, args: []argument{nodesArg, idleArg}}, // see [Expand]
		{do: DoBackup, args: []argument{nodesArg}, weight: WeighsLittle, inject: afterStops((*Hands).backUp)},
		maintains(DoStop, "stopped", (*Hands).stop),
		maintains(DoReboot, "rebooted", (*Hands).reboot),
		maintains(DoRestore, "restored from a backup", afterStops((*Hands).replace), backupArg),
		maintains(DoReplace, "given an empty disk", afterStops((*Hands).replace)),
		maintains(DoRetire, "lost for good", func(m *Hands, a Action) string {
			return m.change(DoRetire, a.Nodes, "its nodes were already retired", m.Cluster.Retire)
		}),
	}
})

func isPositive(x float64) bool { return x > 0 }

// isWhole reports whether x is a non-negative integer.
func isWhole(x float64) bool { return x >= 0 && x == float64(int64(x)) }

func (d Action) kind() actionKind {
	all := actionKinds()
	if i := slices.IndexFunc(all, func(k actionKind) bool { return k.do == d.Do }); i >= 0 {
		return all[i]
	}
	return actionKind{do: d.Do}
}

// Together reports whether a single action of this kind can cover all affected
// nodes, rather than one action per node.
func (d Action) Together() bool { return d.kind().together }

// SetState sets the arguments of d so that it reproduces what the nemesis did
// to a node. state is the node's new state, as recorded in the history.
func (d *Action) SetState(state json.RawMessage, faults *nemesis.Options) error {
	switch kind := d.kind(); {
	case kind.fromState != nil:
		return kind.fromState(d, state, faults)
	case !kind.together:
		return errors.New("no action corresponds to this fault")
	}
	return nil
}

// Weight returns how useful the action is in explaining a failure.
func (d Action) Weight() Weight { return d.kind().weight }

// Words returns a phrase that describes the action as the cause of a failure,
// or "" if the action has no effect. end is the time at which another action
// ends this one, or 0 if none does. more is inserted after the action's time or
// time span.
func (d Action) Words(end time.Duration, more string) string {
	began := fmt.Sprintf("%.3f s", d.At.Seconds())
	words := d.kind().words
	switch {
	case words == nil:
		return d.String()
	case d.Do == DoKill && end > 0:
		return fmt.Sprintf("%s%s, back at %.3f s", words(d, began, ""), more, end.Seconds())
	case end > 0:
		return words(d, began, fmt.Sprintf("from %s to %.3f s", began, end.Seconds())) + more
	}
	return words(d, began, "from "+began+" on") + more
}

func (d Action) nodes() string  { return strings.Join(d.Nodes, " and ") }
func (d Action) others() string { return strings.Join(d.Others, " and ") }

// injectOutcome returns the inject function of an action that assigns a delivery outcome to a future message.
func injectOutcome(outcomeOf func(a Action) network.Fate) func(m *Hands, a Action) string {
	return func(m *Hands, a Action) string {
		effects := map[string]string{
			DoLose:  "is lost",
			DoLate:  "is delayed by " + a.For.String(),
			DoTwice: "arrives twice",
		}
		m.setOutcome(a, outcomeOf(a), effects[a.Do])
		return ""
	}
}

// inFlight records the effect of an action on a message, if that message was in flight.
func (m *Hands) inFlight(a Action, effect string, was bool) (reason string) {
	if was {
		m.record(a.Do, fmt.Sprintf("message %d %s", a.Message, effect))
		return ""
	}
	return "the message was not in flight"
}

// argument describes one of the words that follow the name of an action.
type argument struct {
	name     string
	optional bool
	together bool // whether the arguments must be either all given or all omitted
	rest     bool // whether the argument consumes all remaining words
	text     func(a *Action) string
	parse    func(a *Action, word string) error
}

func together(arg argument) argument {
	arg.together = true
	return arg
}

// form returns the syntax of the arguments, such as "NODES HARM [SLOWDOWN]".
func (k *actionKind) form() string {
	var words []string
	for _, arg := range k.args {
		if arg.optional {
			words = append(words, "["+arg.name+"]")
		} else {
			words = append(words, arg.name)
		}
	}

	form := strings.Join(words, " ")
	if len(k.args) > 0 && k.args[0].together {
		return "[" + form + "]"
	}
	return form
}

// parse parses words into the arguments of a. rest is the text that follows the
// action's name.
func (k *actionKind) parse(a *Action, words []string, rest string) error {
	least := 0
	most := len(k.args)
	for _, arg := range k.args {
		if !arg.optional {
			least++
		}
		if arg.rest {
			most = max(most, len(words))
		}
	}

	none := len(words) == 0 && least > 0 && k.args[0].together
	if !none && (len(words) < least || len(words) > most) {
		return errors.New("wrong number of arguments")
	}

	for i, arg := range k.args[:min(len(words), len(k.args))] {
		word := words[i]
		if arg.rest {
			word = strings.TrimSpace(rest)
		}
		if err := arg.parse(a, word); err != nil {
			return err
		}
		_, rest, _ = strings.Cut(rest, words[i])
	}
	return nil
}

// namesArg returns an argument that is a comma-separated list of names. field selects the list in an action.
func namesArg(name string, field func(a *Action) *[]string) argument {
	return argument{
		name: name,
		text: func(a *Action) string { return strings.Join(*field(a), ",") },
		parse: func(a *Action, word string) error {
			*field(a) = strings.Split(word, ",")
			return nil
		},
	}
}

var (
	nodesArg  = namesArg("NODES", func(a *Action) *[]string { return &a.Nodes })
	othersArg = namesArg("NODES", func(a *Action) *[]string { return &a.Others })
	nodeArg   = namesArg("NODE", func(a *Action) *[]string { return &a.Nodes })
	fromArg   = namesArg("FROM", func(a *Action) *[]string { return &a.Nodes })

	// toArg also sets the message index to 1, the default if WHICH is omitted.
	toArg = argument{
		name: "TO",
		text: othersArg.text,
		parse: func(a *Action, word string) error {
			a.Others = []string{word}
			a.Message = 1
			return nil
		},
	}
	whichArg = argument{
		name:     "WHICH",
		optional: true,
		text: func(a *Action) string {
			if a.Message <= 1 {
				return ""
			}
			return strconv.FormatInt(a.Message, 10)
		},
		parse: func(a *Action, word string) (err error) {
			a.Message, err = strconv.ParseInt(word, 10, 64)
			if err != nil || a.Message < 1 || a.Message > 1e6 {
				return fmt.Errorf("invalid message index %q: "+
					"expected 1 for the next message, 2 for the one after it, and so on", word)
			}
			return nil
		},
	}
	messageArg = argument{
		name: "MESSAGE",
		text: func(a *Action) string { return strconv.FormatInt(a.Message, 10) },
		parse: func(a *Action, word string) (err error) {
			a.Message, err = strconv.ParseInt(word, 10, 64)
			if err != nil || a.Message < 0 {
				return fmt.Errorf("invalid message ID %q", word)
			}
			return nil
		},
	}
	diskFaultArg = argument{
		name: "HARM",
		text: func(a *Action) string { return a.Harm },
		parse: func(a *Action, word string) error {
			a.Harm = word
			if !slices.Contains(nemesis.DiskHarms(), word) {
				return fmt.Errorf("unknown disk fault %q: use one of %s", word, strings.Join(nemesis.DiskHarms(), ", "))
			}
			return nil
		},
	}
	slowdownArg = argument{
		name:     "SLOWDOWN",
		optional: true,
		text: func(a *Action) string {
			if a.Number == 0 {
				return ""
			}
			return formatNumber(a.Number)
		},
		parse: func(a *Action, word string) (err error) {
			a.Number, err = strconv.ParseFloat(word, 64)
			inRange := a.Number >= 1 && a.Number <= 1e6 // This is false for NaN.
			if err != nil || !inRange {
				return fmt.Errorf("invalid slowdown %q: expected a factor from 1 to 1000000", word)
			}
			return nil
		},
	}
	backupArg = argument{
		name:     "WHICH",
		optional: true,
		text:     slowdownArg.text,
		parse: func(a *Action, word string) error {
			which, err := strconv.Atoi(word)
			a.Number = float64(which)
			if err != nil || which < 1 || which > nemesis.BackupsMax {
				return fmt.Errorf("invalid backup %q: use 1 for the last, 2 for the one before it, and so on up to %d",
					word, nemesis.BackupsMax)
			}
			return nil
		},
	}
	idleArg = argument{
		name: "TIME",
		text: func(a *Action) string { return a.For.String() },
		parse: func(a *Action, word string) (err error) {
			a.For, err = time.ParseDuration(word)
			if err != nil || a.For <= 0 || a.For > 24*time.Hour {
				return fmt.Errorf("invalid duration %q: it must be positive and at most 24h", word)
			}
			return nil
		},
	}
	operationArg = argument{
		name: "OPERATION",
		text: func(a *Action) string { return a.F },
		parse: func(a *Action, word string) error {
			a.F = word
			return nil
		},
	}
	valueArg = argument{
		name:     "VALUE",
		optional: true,
		rest:     true,
		text:     func(a *Action) string { return string(a.Value) },
		parse: func(a *Action, text string) error {
			a.Value = json.RawMessage(text)
			if !json.Valid(a.Value) {
				return fmt.Errorf("the value %s is not JSON", jsontext.Abbreviate(a.Value, 40))
			}
			return nil
		},
	}
)

func timeArg(least time.Duration) argument {
	return argument{
		name: "TIME",
		text: func(a *Action) string { return a.For.String() },
		parse: func(a *Action, word string) (err error) {
			a.For, err = time.ParseDuration(word)
			if err != nil || a.For < least {
				return fmt.Errorf("invalid duration %q", word)
			}
			return nil
		},
	}
}

func numberArg(name string, allowed func(x float64) bool) argument {
	return argument{
		name: name,
		text: func(a *Action) string { return formatNumber(a.Number) },
		parse: func(a *Action, word string) (err error) {
			a.Number, err = strconv.ParseFloat(word, 64)
			inRange := a.Number <= cluster.LatencyMsMax // This is false for NaN.
			if err != nil || !inRange || !allowed(a.Number) {
				return fmt.Errorf("invalid number %q", word)
			}
			return nil
		},
	}
}

func formatNumber(x float64) string { return strconv.FormatFloat(x, 'g', -1, 64) }

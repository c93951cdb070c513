package ranking

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"eddy/internal/nodekit/overrides"
)

// This file finds the actor settings among the values of a row, and determines whether they can have had an effect.

// These are the keys of actor settings. The key service-time is excluded, because it describes the load rather than a
// setting that a user would choose. So is interval, which is a protocol setting.
const (
	keyMailbox  = "mailbox"
	keyOverflow = "overflow"
	keyOnDemand = "on-demand"
	keyShards   = "shards"
)

func isActorKey(key string) bool {
	return slices.Contains([]string{keyMailbox, keyOverflow, keyOnDemand, keyShards}, key)
}

// actorSetting is one option for the actors whose paths match a pattern.
type actorSetting struct{ pattern, key, value string }

// names reports whether the setting's pattern matches the actor at path and is specific enough to identify it to a
// reader.
func (x actorSetting) names(path string) bool {
	return x.pattern != overrides.Everything && overrides.Override{Pattern: x.pattern}.Matches(path)
}

// ofTickers reports whether the axis varies the interval of tickers. That changes which messages the nodes send, so it
// is ranked and searched like a flag of the strategy.
func (a Axis) ofTickers() bool { return strings.HasSuffix(a.Flag, ":interval") }

// ofActors reports whether the axis varies an actor setting, or the interval of tickers.
func (a Axis) ofActors() bool {
	if a.Flag == keyShards { // A service may have its own flag --shards.
		return false
	}
	return isActorKey(a.key()) || a.key() == "actor" || a.ofTickers()
}

// key returns the flag of the axis without its actor pattern.
func (a Axis) key() string { return a.Flag[strings.LastIndexByte(a.Flag, ':')+1:] }

// split returns the actor settings of a row, and its other flags as text.
func (s Sweep) split(r *Row) (settings []actorSetting, others string) {
	var flags rowFlags
	for a, axis := range s.Axes {
		value := r.Values[a]
		switch {
		case value == NotApplicable:
		case axis.Flag == Configurations:
			flags.addConfiguration(value)
		default:
			flags.add(axis.Flag, value)
		}
	}
	return flags.settings, strings.Join(flags.others, " ")
}

// rowFlags sorts the flags of a row into actor settings and others.
type rowFlags struct {
	settings []actorSetting
	others   []string
}

// addConfiguration adds the flags in a value of --config.
func (f *rowFlags) addConfiguration(value string) {
	args := strings.Split(" "+value, " --")
	leading := strings.TrimSpace(args[0]) // A program may take -flag or a plain word.
	if leading != "" && leading != defaultName {
		f.others = append(f.others, leading)
	}

	for _, arg := range args[1:] {
		at := strings.IndexAny(arg+" ", "= ")
		f.add(arg[:at], strings.TrimLeft(arg[at:], "= "))
	}
}

// add adds one flag, whose name has no leading dashes.
func (f *rowFlags) add(name, value string) {
	switch {
	case name == "actor":
		f.addOverride(value)
	case name == keyMailbox || name == keyOverflow:
		f.addOverride(overrides.Everything + ":" + name + "=" + value)
	case strings.Contains(name, ":"):
		f.addOverride(name + "=" + value)
	default:
		f.others = append(f.others, strings.TrimSuffix(name+"="+value, "="))
	}
}

// addOverride adds each option in a value of --actor.
func (f *rowFlags) addOverride(text string) {
	colon := strings.LastIndexByte(text, ':')
	for option := range strings.SplitSeq(text[colon+1:], ",") {
		if key, value, _ := strings.Cut(option, "="); isActorKey(key) {
			f.settings = append(f.settings, actorSetting{text[:max(colon, 0)], key, value})
		} else {
			f.others = append(f.others, text[:colon+1]+option)
		}
	}
}

// departures returns the number of a row's actor settings that are not known to be the program's defaults.
func (s Sweep) departures(row int) int {
	r := &s.Rows[row]
	settings, _ := s.split(r)
	isDefault := func(x actorSetting) bool {
		text := x.pattern + ":" + x.key + "=" + x.value
		differs := func(run Run) bool {
			return !slices.Contains(strings.Split(run.Defaults, overrides.Separator), text)
		}
		return len(r.Seeds) > 0 && !slices.ContainsFunc(r.Seeds, differs)
	}
	return len(slices.DeleteFunc(settings, isDefault))
}

// isDefault reports whether a row is known to have the program's own settings, apart from the conditions of the test.
func (s Sweep) isDefault(row int) bool {
	chosen := s.choices(row)
	_, others := s.split(chosen)
	return others == "" && s.label(chosen) != "" && s.departures(row) == 0
}

// mailbox returns the largest mailbox size that a row sets, or 0.
func (s Sweep) mailbox(row int) (most int) {
	settings, _ := s.split(&s.Rows[row])
	for _, x := range settings {
		if size, err := strconv.Atoi(x.value); x.key == keyMailbox && err == nil {
			most = max(most, size)
		}
	}
	return most
}

// exercise describes which actor settings differ among a set of rows, and how much the runs exercised those settings.
type exercise struct {
	varied    map[string]bool // the keys of the settings that differ
	pattern   string          // selects the actors whose mailboxes differ
	smallest  int             // the smallest of the mailbox sizes, or 0 if no row sets one
	deepest   int             // the greatest depth that any of those mailboxes reached, or -1 if unknown
	rejected  bool            // some mailbox or overloaded node rejected or dropped a message
	processes bool
}

func (s Sweep) exercised(rows []int) exercise {
	e := exercise{varied: make(map[string]bool), deepest: -1, processes: s.onProcesses()}
	rowsWith := make(map[actorSetting]int)
	var all []actorSetting
	for _, i := range rows {
		settings, _ := s.split(&s.Rows[i])
		for _, x := range settings {
			rowsWith[x]++
		}
		all = append(all, settings...)
		e.rejected = e.rejected || s.Rows[i].rejects()
		e.deepest = max(e.deepest, s.Rows[i].deepest())
	}

	for _, x := range all {
		if rowsWith[x] == len(rows) {
			continue
		}
		e.varied[x.key] = true
		if x.key == keyMailbox || x.key == keyOverflow {
			e.pattern = x.pattern
		}

		size, err := strconv.Atoi(x.value)
		isSize := x.key == keyMailbox && err == nil
		if isSize && (e.smallest == 0 || size < e.smallest) {
			e.smallest = size
		}
	}
	return e
}

func (e exercise) variesMailboxes() bool { return e.varied[keyMailbox] || e.varied[keyOverflow] }

// hasFilled reports whether the sizes of mailboxes differ, and a queue has exceeded the smallest.
func (e exercise) hasFilled() bool { return e.varied[keyMailbox] && e.deepest > e.smallest }

// light reports whether the mailbox settings differ but the load was too light to fill any of the mailboxes.
func (e exercise) light() bool {
	if e.rejected || e.deepest < 0 {
		return false
	}
	if e.varied[keyMailbox] {
		return e.deepest <= e.smallest
	}
	return e.varied[keyOverflow]
}

// effective reports whether any of the settings that differ can have had an effect. If none differ, the rows differ in
// some other way.
func (e exercise) effective() bool {
	onDemandMatters := e.varied[keyOnDemand] && e.processes
	mailboxesMatter := e.variesMailboxes() && !e.light()
	return len(e.varied) == 0 || e.varied[keyShards] || onDemandMatters || mailboxesMatter
}

// onProcesses reports whether the nodes were real processes. Only they have a throughput, except in a capacity search,
// where only they have a CPU time.
func (s Sweep) onProcesses() bool {
	if !s.has(PerSecond) {
		return false
	}
	if s.has(CPUPerThousand) {
		return true
	}
	return !s.has(goodput) && !s.survey().curves
}

// rejects reports whether a mailbox or an overloaded node rejected or dropped a message in any valid run.
func (r *Row) rejects() bool { return r.Metrics[RejectedMessages].Mean > 0 }

// overflowVerb says what has happened to the messages that a row has lost.
func (s Sweep) overflowVerb(r *Row) string {
	verb := s.policyVerb(r)
	switch {
	case !r.overloaded():
		return verb
	case r.overflows() && verb != "rejected":
		return "rejected or dropped"
	}
	return "rejected"
}

// policyVerb says what the full mailboxes of a row do with messages. Actors count rejected and dropped messages
// together, so it follows from the policy that the row selects, or else the command.
func (s Sweep) policyVerb(r *Row) string {
	var policies []string
	settings, _ := s.split(r)
	for _, x := range settings {
		if x.key == keyOverflow {
			policies = append(policies, x.value)
		}
	}

	if policies == nil && s.commandDrops() {
		return "dropped"
	}

	drops := slices.ContainsFunc(policies, func(policy string) bool { return policy != "reject" })
	switch {
	case drops && slices.Contains(policies, "reject"):
		return "rejected or dropped"
	case drops:
		return "dropped"
	}
	return "rejected"
}

// commandDrops reports whether the command selects a policy that drops messages for all rows. It ignores the arguments
// that vary, because those belong to other rows.
func (s Sweep) commandDrops() bool {
	isAxis := func(arg string) bool { return strings.HasPrefix(arg, "--vary") || strings.HasPrefix(arg, "--config") }
	for i, arg := range s.Command {
		isValue := i > 0 && isAxis(s.Command[i-1]) && !strings.Contains(s.Command[i-1], "=")
		if !isAxis(arg) && !isValue && strings.Contains(arg, "drop-") {
			return true
		}
	}
	return false
}

// queuesBeyondMailbox reports whether the deepest mailbox of a row is larger than a mailbox size that the row sets.
func (s Sweep) queuesBeyondMailbox(row int) bool {
	settings, _ := s.split(&s.Rows[row])
	return slices.ContainsFunc(settings, func(x actorSetting) bool {
		size, err := strconv.Atoi(x.value)
		return x.key == keyMailbox && err == nil && s.Rows[row].mean(DeepestMailbox) > float64(size)
	})
}

// deepest returns the greatest depth that a configured mailbox reached in any run, or -1 if that is unknown.
func (r *Row) deepest() int {
	most := -1
	if e := r.Metrics[DeepestMailbox]; len(r.Seeds) == 0 && e.N > 0 {
		most = int(math.Ceil(e.Mean))
	}

	for _, run := range r.Seeds {
		all := run.Metrics[DeepestMailbox]
		switch {
		case math.IsNaN(all):
		case run.DeepestWatched != nil:
			most = max(most, *run.DeepestWatched)
		default:
			most = max(most, int(all))
		}
	}
	return most
}

// LightLoad describes a comparison of mailbox settings whose load filled no mailbox.
type LightLoad struct {
	Values  []string // axis values of the row with the largest mailboxes
	Pattern string   // selects the actors whose settings were compared
	Size    int      // the smallest mailbox size, which a load must exceed; 0 if only overflow policies were compared
}

// LightLoad describes the sweep if its rows differ only in the settings of mailboxes, and the load was too light for
// those to have an effect. Otherwise it returns nil.
func (s Sweep) LightLoad() *LightLoad {
	r := s.rank()
	answers := r.answers()
	if len(r.groups) != 1 || len(answers) != 1 || answers[0].kind != noEffect || r.hasGoal(r.order) {
		return nil
	}

	e := s.exercised(r.order)
	cannotBeHeavier := e.hasFilled() && s.areOverloaded(r.order)
	if !e.variesMailboxes() || e.rejected || cannotBeHeavier {
		return nil
	}
	largest := slices.MaxFunc(r.order, func(i, j int) int { return cmp.Compare(s.mailbox(i), s.mailbox(j)) })
	return &LightLoad{Values: s.Rows[largest].Values, Pattern: e.pattern, Size: e.smallest}
}

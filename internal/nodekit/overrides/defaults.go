package overrides

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"eddy/internal/actorkit/actorpath"
)

// Effects tracks which settings of a node's overrides have changed an actor. The others only repeat what the program
// chooses by itself. It also tracks which patterns have matched a group of shards. Any goroutine may use it.
type Effects map[[2]string]effect // by pattern and key

type effect struct {
	setting string        // such as "gossip:mailbox=16"
	changed chan struct{} // holds a token once the setting has changed an actor
}

// NewEffects returns the tracker for a list of valid overrides.
func NewEffects(texts []string) Effects {
	effects := make(Effects)
	all, _ := ParseAll(texts)
	for _, o := range all {
		effects[[2]string{o.Pattern, actorpath.MatchedGroup}] = effect{changed: make(chan struct{}, 1)}
		for setting := range strings.SplitSeq(o.Text[strings.LastIndexByte(o.Text, ':')+1:], ",") {
			if key, value, _ := strings.Cut(strings.TrimSpace(setting), "="); key != "service-time" {
				effects[[2]string{o.Pattern, key}] = effect{
					setting: o.Pattern + ":" + key + "=" + cmp.Or(value, "true"),
					changed: make(chan struct{}, 1),
				}
			}
		}
	}
	return effects
}

// Changed records that a setting has changed an actor.
func (e Effects) Changed(pattern, key string) {
	select {
	case e[[2]string{pattern, key}].changed <- struct{}{}:
	default:
	}
}

// Defaults returns the settings that have changed no actor so far, sorted.
func (e Effects) Defaults() (settings []string) {
	compare := func(a, b [2]string) int { return slices.Compare(a[:], b[:]) }
	for _, key := range slices.SortedFunc(maps.Keys(e), compare) {
		if key[1] != actorpath.MatchedGroup && len(e[key].changed) == 0 {
			settings = append(settings, e[key].setting)
		}
	}
	return settings
}

// Groups returns the patterns that have matched a group so far, sorted.
func (e Effects) Groups() (patterns []string) {
	for key, effect := range e {
		if key[1] == actorpath.MatchedGroup && len(effect.changed) > 0 {
			patterns = append(patterns, key[0])
		}
	}
	slices.Sort(patterns)
	return patterns
}

// AddDefaults adds a node's result of [Effects.Defaults].
func (s *Seen) AddDefaults(settings []string) {
	if !s.hasDefaults {
		s.hasDefaults = true
		s.defaults = slices.Clone(settings)
	}
	s.defaults = slices.DeleteFunc(s.defaults, func(x string) bool { return !slices.Contains(settings, x) })
}

// Defaults returns the settings that have changed no actor of any node, joined by [Separator].
func (s *Seen) Defaults() string { return strings.Join(s.defaults, Separator) }

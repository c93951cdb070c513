package overrides

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"eddy/internal/actorkit/actorpath"
)

// Effects tracks which settings of a node's overrides have changed an actor. The others only repeat what the program
// chooses by itself. It also tracks which patterns have matched a group of shards or a ticker. Any goroutine may
// use it.
type Effects map[[2]string]effect // by pattern and key

type effect struct {
	setting string        // such as "gossip:mailbox=16"; empty if the effect is a match
	changed chan struct{} // holds a token once the setting has changed an actor
}

// NewEffects returns the tracker for a list of valid overrides.
func NewEffects(texts []string) Effects {
	effects := make(Effects)
	all, _ := ParseAll(texts)
	for _, o := range all {
		effects[[2]string{o.Pattern, actorpath.MatchedGroup}] = effect{changed: make(chan struct{}, 1)}
		effects[[2]string{o.Pattern, actorpath.MatchedTicker}] = effect{changed: make(chan struct{}, 1)}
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
		if e[key].setting != "" && len(e[key].changed) == 0 {
			settings = append(settings, e[key].setting)
		}
	}
	return settings
}

// tickerSuffix follows a pattern that has matched a ticker in the result of [Effects.Groups].
const tickerSuffix = ":interval"

// Groups returns the matches so far that the paths of the actors cannot show, sorted. These are the patterns that have
// matched a group, and, followed by ":interval", those that have set the interval of a ticker.
func (e Effects) Groups() (patterns []string) {
	for key, effect := range e {
		switch {
		case len(effect.changed) == 0:
		case key[1] == actorpath.MatchedGroup:
			patterns = append(patterns, key[0])
		case key[1] == actorpath.MatchedTicker:
			patterns = append(patterns, key[0]+tickerSuffix)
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

package actor

import (
	"cmp"
	"fmt"
	"path"
	"strings"
	"time"

	"eddy/actor/internal/kernel"
	"eddy/internal/actorkit/actorpath"
)

// WithOverride applies options to the actors whose paths match a pattern, after the options that they were spawned
// with. It lets a program or its user tune actors without changing the code that spawns them. The pattern has the
// syntax of [path.Match], so gossip/link/* matches gossip/link/n7; the pattern ** matches every actor. Later overrides
// take precedence. A pattern that matches the path of a [Group] applies to all its shards, and only such a pattern can
// change their number.
//
// An override does not change an option that the actor has marked as [Fixed]. The system reports the attempt with a
// record of the kind [RecordOverrideRejected].
func WithOverride(pattern string, opts ...Option) SystemOption {
	return func(s *System) {
		s.settings.overrides = append(s.settings.overrides, override{pattern, opts})
	}
}

// override holds the arguments of one call of [WithOverride].
type override struct {
	pattern string
	options []Option
}

// matches reports whether the override applies to the actor or the group with the given path, which may be "" for none.
func (o override) matches(name string) bool {
	matches, _ := path.Match(o.pattern, name)
	return name != "" && (matches || o.pattern == "**")
}

// hasWildcard reports whether the pattern can match more than one path.
func (o override) hasWildcard() bool { return strings.ContainsAny(o.pattern, "*?[") }

// interval returns the period that the override gives to tickers, or 0 if it sets none.
func (o override) interval() time.Duration {
	var set options
	for _, option := range o.options {
		set = option(set)
	}
	return set.interval
}

// Fixed applies an option that sets the capacity, the overflow policy, [OnDemand] or [Shards], and protects that
// setting from [WithOverride]. The reason appears in the error for an attempt to override it. An override with the
// catch-all pattern ** skips fixed settings without an error.
func Fixed(option Option, reason string) Option {
	// Find out which fields the option sets: apply it to two different values, and see which fields become equal.
	a := option(options{Capacity: -1, Overflow: kernel.Reject})
	b := option(options{Capacity: -2, Overflow: kernel.Wait, OnDemand: true})

	return func(o options) options {
		o = option(o)

		fixed := fixedOptions{}
		if o.fixed != nil {
			fixed = *o.fixed
		}
		if a.Capacity == b.Capacity {
			fixed.capacity = reason
		}
		if a.Overflow == b.Overflow {
			fixed.overflow = reason
		}
		if a.OnDemand == b.OnDemand {
			fixed.onDemand = reason
		}
		if a.shards != 0 {
			fixed.shards = reason
		}
		o.fixed = &fixed
		return o
	}
}

// fixedOptions holds the reason for each setting that cannot be overridden.
type fixedOptions struct{ capacity, overflow, onDemand, shards string }

// applyOverrides applies the overrides that match an actor or its group to its options, and returns the result.
func (s *System) applyOverrides(actor, group string, o options) options {
	for _, override := range s.settings.overrides {
		if !override.matches(actor) && !override.matches(group) {
			continue
		}

		original := o
		for _, option := range override.options {
			o = option(o)
		}

		fixed := cmp.Or(original.fixed, &fixedOptions{})
		reject := s.rejecter(override, actor)
		restoreFixed(&o.Capacity, original.Capacity, "mailbox", fixed.capacity, reject)
		restoreFixed(&o.Overflow, original.Overflow, "overflow policy", fixed.overflow, reject)
		restoreFixed(&o.OnDemand, original.OnDemand, "on-demand option", fixed.onDemand, reject)

		if !o.Ticker && !override.hasWildcard() && override.interval() > 0 {
			s.reportRejected(actor, fmt.Errorf("%s has no interval, because it is not a ticker; "+
				"name an actor that actor.SpawnTicker has started, or use ** for all of them", actor))
		}

		s.noteOverride(override, "mailbox", o.Capacity != original.Capacity)
		s.noteOverride(override, "overflow", o.Overflow != original.Overflow)
		s.noteOverride(override, "on-demand", o.OnDemand != original.OnDemand)
	}
	return o
}

// overrideShards returns the number of shards of a group with the options o, after the overrides that match the group.
func (s *System) overrideShards(group string, o options) int {
	for _, override := range s.settings.overrides {
		if !override.matches(group) {
			continue
		}

		original := o
		for _, option := range override.options {
			o = option(o)
		}

		reason := cmp.Or(original.fixed, &fixedOptions{}).shards
		restoreFixed(&o.shards, original.shards, "number of shards", reason, s.rejecter(override, group))
		s.noteOverride(override, "shards", o.shards != original.shards)
		s.noteOverride(override, actorpath.MatchedGroup, override.pattern != "**" || reason == "")
	}
	return o.shards
}

// overrideInterval returns the first period of a ticker, after the overrides that match it. If reason is not empty, the
// period is fixed.
func (s *System) overrideInterval(ticker string, period time.Duration, reason string) time.Duration {
	for _, override := range s.settings.overrides {
		interval := override.interval()
		switch {
		case interval == 0 || !override.matches(ticker):
		case reason == "":
			s.noteOverride(override, "interval", interval != period)
			s.noteOverride(override, actorpath.MatchedTicker, true)
			period = interval
		case !override.hasWildcard():
			s.rejecter(override, ticker)("interval", reason)
		}
	}
	return period
}

// rejecter returns a function that reports the attempt of an override to change a fixed setting of an actor.
func (s *System) rejecter(o override, actor string) func(setting, reason string) {
	return func(setting, reason string) {
		if o.pattern != "**" {
			s.reportRejected(actor, fmt.Errorf("the %s of %s is fixed: %s", setting, actor, reason))
		}
	}
}

// reportRejected reports why an override cannot apply to an actor.
func (s *System) reportRejected(actor string, err error) {
	s.inner.Report(&kernel.Event{Kind: kernel.EventOverrideRejected, Path: actor, Err: err})
}

// noteOverride tells the system's owner if an override has had an effect.
func (s *System) noteOverride(o override, key string, changed bool) {
	if changed && s.inner.OverrideChanged != nil {
		s.inner.OverrideChanged(o.pattern, key)
	}
}

// restoreFixed resets *setting to fixed if an override has changed a setting that is marked as [Fixed].
func restoreFixed[T comparable](setting *T, fixed T, name, reason string, reject func(name, reason string)) {
	if reason != "" && *setting != fixed {
		*setting = fixed
		reject(name, reason)
	}
}

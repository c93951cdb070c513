package actor

import (
	"cmp"
	"fmt"
	"path"

	"eddy/actor/internal/kernel"
)

// WithOverride applies options to the actors whose paths match a pattern, after the options that they were spawned
// with. It lets a program or its user tune actors without changing the code that spawns them. The pattern has the
// syntax of [path.Match], so gossip/link/* matches gossip/link/n7; the pattern ** matches every actor. Later overrides
// take precedence.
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

// Fixed applies an option that sets the capacity, the overflow policy or [OnDemand], and protects that setting from
// [WithOverride]. The reason appears in the error for an attempt to override it. An override with the catch-all pattern
// ** skips fixed settings without an error.
func Fixed(option Option, reason string) Option {
	// Find out which fields the option sets: apply it to two different values, and see which fields become equal.
	a := option(options{Options: kernel.Options{Capacity: -1, Overflow: kernel.Reject}})
	b := option(options{Options: kernel.Options{Capacity: -2, Overflow: kernel.Wait, OnDemand: true}})
	return func(o options) options {
		fixed := fixedOptions{}
		o = option(o)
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
		o.fixed = &fixed
		return o
	}
}

// fixedOptions holds the reason for each setting that cannot be overridden.
type fixedOptions struct{ capacity, overflow, onDemand string }

// applyOverrides applies the system's matching overrides to an actor's options, and returns the result.
func (s *System) applyOverrides(actor string, o options) options {
	for _, override := range s.settings.overrides {
		all := override.pattern == "**"
		if matches, _ := path.Match(override.pattern, actor); !matches && !all {
			continue
		}
		original := o
		for _, option := range override.options {
			o = option(o)
		}
		fixed := cmp.Or(original.fixed, &fixedOptions{})
		reject := func(setting, reason string) {
			if !all {
				s.inner.Report(&kernel.Event{Kind: kernel.EventOverrideRejected, Path: actor, Err: fmt.Errorf("the %s of %s is fixed: %s", setting, actor, reason)})
			}
		}
		restoreFixed(&o.Capacity, original.Capacity, "mailbox", fixed.capacity, reject)
		restoreFixed(&o.Overflow, original.Overflow, "overflow policy", fixed.overflow, reject)
		restoreFixed(&o.OnDemand, original.OnDemand, "on-demand option", fixed.onDemand, reject)
		note := func(key string, changed bool) {
			if changed && s.inner.OverrideChanged != nil {
				s.inner.OverrideChanged(override.pattern, key)
			}
		}
		note("mailbox", o.Capacity != original.Capacity)
		note("overflow", o.Overflow != original.Overflow)
		note("on-demand", o.OnDemand != original.OnDemand)
	}
	return o
}

// restoreFixed resets *setting to fixed if an override has changed a setting that is marked as [Fixed].
func restoreFixed[T comparable](setting *T, fixed T, name, reason string, reject func(name, reason string)) {
	if reason != "" && *setting != fixed {
		*setting = fixed
		reject(name, reason)
	}
}

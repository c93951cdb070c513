package actor

import (
	"fmt"
	"path"
	"time"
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
		s.extras.overrides = append(s.extras.overrides, override{pattern, opts})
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
	a, b := option(options{capacity: -1, overflow: Reject}), option(options{capacity: -2, overflow: Wait, onDemand: true})
	return func(o options) options {
		fixed := fixedOptions{}
		o = option(o)
		if o.fixed != nil {
			fixed = *o.fixed
		}
		if a.capacity == b.capacity {
			fixed.capacity = reason
		}
		if a.overflow == b.overflow {
			fixed.overflow = reason
		}
		if a.onDemand == b.onDemand {
			fixed.onDemand = reason
		}
		o.fixed = &fixed
		return o
	}
}

// fixedOptions holds the reason for each setting that cannot be overridden.
type fixedOptions struct{ capacity, overflow, onDemand string }

// OwnGoroutine gives a live actor a goroutine for its whole life. This is the default, so it is only useful to override
// [OnDemand].
func OwnGoroutine() Option {
	return func(o options) options { o.onDemand = false; return o }
}

// ServiceTime sets the virtual time that the actor takes for each message on a [Simulator], in place of
// [Simulator.Busy]. It has no effect on a live actor.
func ServiceTime(d time.Duration) Option {
	return func(o options) options { o.serviceTime, o.hasServiceTime = max(d, 0), true; return o }
}

// applyOverrides applies the system's matching overrides to an actor's options, and returns the result.
func (s *System) applyOverrides(actor string, o options) options {
	for _, override := range s.extras.overrides {
		all := override.pattern == "**"
		if matches, _ := path.Match(override.pattern, actor); !matches && !all {
			continue
		}
		original := o
		for _, option := range override.options {
			o = option(o)
		}
		if original.fixed == nil {
			continue
		}
		reject := func(setting, reason string) {
			if !all {
				s.record(&Record{Kind: RecordOverrideRejected, Path: actor, Err: fmt.Errorf("the %s of %s is fixed: %s", setting, actor, reason)})
			}
		}
		restoreFixed(&o.capacity, original.capacity, "mailbox", original.fixed.capacity, reject)
		restoreFixed(&o.overflow, original.overflow, "overflow policy", original.fixed.overflow, reject)
		restoreFixed(&o.onDemand, original.onDemand, "on-demand option", original.fixed.onDemand, reject)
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

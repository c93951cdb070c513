// Package overrides parses and checks the values of --actor, which change the options of the actors whose paths match a
// pattern: 'gossip/link/*:mailbox=16,overflow=drop-oldest'.
package overrides

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/actor"
	"eddy/internal/actorkit/actorpath"
	"eddy/internal/actorkit/hosted"
	"eddy/internal/base/prose"
)

// Separator separates the overrides in a list that has to be one string.
const Separator = ";"

// Everything is the pattern that matches every actor of a service.
const Everything = "**"

// MailboxMax is the largest mailbox.
const MailboxMax = 1 << 20

// Override is one value of --actor.
type Override struct {
	Text    string
	Pattern string
	Keys    []string
	Options []actor.Option
}

var keys = []string{"mailbox", "overflow", "on-demand", "shards", "interval", "service-time"}

var policies = map[string]actor.Overflow{
	"grow":        actor.Grow,
	"reject":      actor.Reject,
	"drop-newest": actor.DropNewest,
	"drop-oldest": actor.DropOldest,
}

// ErrFlag is wrapped by every error that is due to an override. Its text is the flag, with which those errors begin.
var ErrFlag = errors.New("--actor")

// ParseAll parses a list of overrides. Its errors wrap [ErrFlag].
func ParseAll(texts []string) (all []Override, err error) {
	for _, text := range texts {
		o, err := parse(text)
		if err != nil {
			return nil, fmt.Errorf("%w %s: %w", ErrFlag, text, err)
		}
		all = append(all, o)
	}
	return all, nil
}

func parse(text string) (Override, error) {
	pattern, settings, found := strings.CutLast(text, ":")
	if !found || pattern == "" {
		return Override{}, errors.New("expected PATTERN:KEY=VALUE, such as 'gossip/link/*:mailbox=16'")
	}

	o := Override{Text: text, Pattern: strings.TrimSpace(pattern)}
	if _, err := path.Match(o.Pattern, ""); err != nil {
		return o, errors.New("the pattern is malformed; * matches any part of a name, and ** matches every actor")
	}

	for setting := range strings.SplitSeq(settings, ",") {
		key, value, _ := strings.Cut(strings.TrimSpace(setting), "=")
		option, err := optionOf(key, value)
		if err != nil {
			return o, err
		}
		o.Keys = append(o.Keys, key)
		o.Options = append(o.Options, option)
	}

	if o.Matches("stdout") && slices.Contains(o.Keys, "overflow") {
		return o, errors.New("the overflow policy of stdout is fixed: " + OutputReason + "; the pattern ** excludes it")
	}
	return o, nil
}

// OutputReason explains why the overflow policy of a node's writer is fixed.
const OutputReason = "a line of output must never be dropped"

// optionOf returns the option for one setting of an override.
func optionOf(key, value string) (actor.Option, error) {
	switch key {
	case "mailbox":
		n, err := strconv.Atoi(value)
		if err != nil || n < 1 || n > MailboxMax {
			return nil, fmt.Errorf("mailbox=%s: expected a number of messages from 1 to %d", value, MailboxMax)
		}
		return actor.Capacity(n), nil

	case "overflow":
		policy, known := policies[value]
		if !known {
			return nil, fmt.Errorf("overflow=%s: expected grow, reject, drop-newest or drop-oldest", value)
		}
		return actor.WhenFull(policy), nil

	case "on-demand":
		switch value {
		case "", "true":
			return actor.OnDemand(), nil
		case "false":
			return actor.OwnGoroutine(), nil
		}
		return nil, fmt.Errorf("on-demand=%s: expected true or false", value)

	case "shards":
		n, err := strconv.Atoi(value)
		if err != nil || n < 1 || n > actorpath.MaxShards {
			return nil, fmt.Errorf("shards=%s: expected a number of actors from 1 to %d", value, actorpath.MaxShards)
		}
		return actor.Shards(n), nil

	case "interval":
		d, err := time.ParseDuration(value)
		if err != nil || d < time.Millisecond || d > time.Hour {
			return nil, fmt.Errorf("interval=%s: expected a time from 1ms to 1h, such as 200ms", value)
		}
		return intervalOption[actor.Option](d), nil

	case "service-time":
		d, err := time.ParseDuration(value)
		if err != nil || d < 0 || d > time.Hour {
			return nil, fmt.Errorf("service-time=%s: expected a time from 0s to 1h, such as 2ms", value)
		}
		return actor.ServiceTime(d), nil
	}

	return nil, fmt.Errorf("there is no setting %q%s", key, prose.Suggest(key, keys))
}

// intervalOption returns the option that replaces the period of a ticker. F must be [actor.Option]. The type of its
// argument is not exported, so it is inferred as O.
func intervalOption[F ~func(O) O, O any, P interface {
	*O
	SetInterval(time.Duration)
}](period time.Duration) F {
	return func(o O) O {
		P(&o).SetInterval(period)
		return o
	}
}

// Matches reports whether the override names the actor with the given path, or the group to which it seems to belong.
func (o Override) Matches(actor string) bool {
	if o.names(actor) {
		return true
	}
	group, _, isShard := actorpath.GroupOf(actor)
	return isShard && o.names(group)
}

func (o Override) names(actor string) bool {
	if o.Pattern == Everything {
		return actor != "stdout"
	}
	matches, _ := path.Match(o.Pattern, actor)
	return matches
}

// ChangesMailbox reports whether the override sets the capacity or the overflow policy of mailboxes.
func (o Override) ChangesMailbox() bool {
	return slices.Contains(o.Keys, "mailbox") || slices.Contains(o.Keys, "overflow")
}

// HaveServiceTime reports whether one of the overrides sets a service time.
func HaveServiceTime(texts []string) bool {
	return slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(text, "service-time=") })
}

// CheckLive rejects settings that only the simulator can honour, unless it runs this program.
func CheckLive(texts []string) error {
	all, err := ParseAll(texts)
	for _, o := range all {
		if slices.Contains(o.Keys, "service-time") && !hosted.Active {
			return fmt.Errorf("%w %s: service-time works only in the simulator; "+
				"it cannot change how long real handlers take", ErrFlag, o.Text)
		}
	}
	return err
}

// RejectShards returns an error if an override sets a number of shards, because Eddy's own services have no groups.
func RejectShards(texts []string) error {
	all, _ := ParseAll(texts) // Errors are reported where the overrides are applied.
	for _, o := range all {
		if slices.Contains(o.Keys, "shards") {
			return fmt.Errorf("%w %s: Eddy's own services have no group of shards. "+
				"In Eddy's repository, task bench-shards compares the shards of the node in examples/shards",
				ErrFlag, o.Text)
		}
	}
	return nil
}

// Seen holds the reports of a run's nodes about their actors.
type Seen struct {
	Paths    []string // the paths of all actors that were spawned, with duplicates
	Groups   []string // the results of [Effects.Groups], with duplicates
	Rejected []string // the reasons why overrides were rejected

	defaults    []string
	hasDefaults bool // AddDefaults has been called
}

// ErrNotApplied reports that no node of a run had actors that overrides can reach.
var ErrNotApplied = errors.New("no node has applied this setting; a node must call node.Run, " +
	"or give its actor system the option node.Instrument(), and run for at least a second")

// pathsShown bounds the list of paths in an error.
const pathsShown = 40

// UnmatchedError reports patterns that matched no actor in a run. Some actors are spawned only when they are needed, so
// such a pattern may still match in another run.
type UnmatchedError struct {
	Overrides []Override
	Paths     []string // the actors of the run, sorted
}

func (e *UnmatchedError) Error() string {
	paths := e.Paths
	if len(paths) > pathsShown {
		paths = append(slices.Clone(paths[:pathsShown]), "…")
	}

	o := e.Overrides[0]
	cause := "no actor on any node"
	switch {
	case slices.Contains(o.Keys, "interval") && slices.Contains(o.Keys, "shards"):
		cause = "no ticker, or no group of shards"
	case slices.Contains(o.Keys, "interval"):
		cause = "no ticker whose interval can be set. A program starts one with actor.SpawnTicker, " +
			"whereas Eddy's services take their intervals from flags, such as --interval after --"
	case slices.Contains(o.Keys, "shards"):
		cause = "no group of shards on any node. A program creates one with actor.SpawnShards, " +
			"and its path has no number: the group of log/0 and log/1 is log"
		if o.Pattern == Everything {
			cause = "no group of shards whose number is not fixed. A program creates a group with actor.SpawnShards"
		}
	}

	return fmt.Sprintf("%v %s: the pattern matched %s. The actors are: %s",
		ErrFlag, o.Text, cause, strings.Join(paths, ", "))
}

// Unwrap returns [ErrFlag].
func (e *UnmatchedError) Unwrap() error { return ErrFlag }

// Check returns an error if an override was rejected, or an [UnmatchedError] if one has matched no actor on any node.
func (s Seen) Check(texts []string) error {
	all, err := ParseAll(texts)
	if len(s.Rejected) > 0 {
		return fmt.Errorf("%w: %s", ErrFlag, s.Rejected[0])
	}

	all = slices.DeleteFunc(all, func(o Override) bool {
		if slices.Contains(o.Keys, "interval") && !slices.Contains(s.Groups, o.Pattern+tickerSuffix) {
			return false
		}
		if slices.Contains(s.Groups, o.Pattern) {
			return true
		}
		needsGroup := slices.Contains(o.Keys, "shards")
		return !needsGroup && slices.ContainsFunc(s.Paths, o.names)
	})
	switch {
	case len(all) == 0:
		return err
	case len(s.Paths) == 0:
		return fmt.Errorf("%w %s: %w", ErrFlag, all[0].Text, ErrNotApplied)
	}
	return &UnmatchedError{Overrides: all, Paths: slices.Compact(slices.Sorted(slices.Values(s.Paths)))}
}

package serve

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"eddy/internal/cli/nodeflags"
	"eddy/internal/nodekit/overrides"
)

// actorFlags holds the flags that configure the actors of any service.
type actorFlags struct {
	mailbox  int
	overflow string
	given    []string
}

// declareActorFlags declares --actor, --mailbox and --overflow, skipping any that the service has already declared.
func declareActorFlags(flags *pflag.FlagSet) *actorFlags {
	f := &actorFlags{}
	nodeflags.Add(flags, func(added *pflag.FlagSet) {
		added.Var((*Overrides)(&f.given), "actor",
			"override the options of actors whose paths match a pattern, such as 'gossip/link/*:mailbox=16'; "+
				"repeatable (docs/benchmarks.md)")
		added.IntVar(&f.mailbox, "mailbox", 0,
			"capacity of every actor's mailbox, in messages (default: each actor's own)")
		added.StringVar(&f.overflow, "overflow", "",
			"overflow policy of every mailbox: grow, reject, drop-newest or drop-oldest (default: each actor's own)")
	})
	return f
}

// overrides converts the flags to the equivalent values of --actor.
func (f *actorFlags) overrides() (all []string, err error) {
	if f.mailbox < 0 || f.mailbox > overrides.MailboxMax {
		return nil, fmt.Errorf("--mailbox %d: expected a number of messages from 1 to %d",
			f.mailbox, overrides.MailboxMax)
	}
	if f.mailbox > 0 {
		all = append(all, fmt.Sprint(overrides.Everything, ":mailbox=", f.mailbox))
	}

	if f.overflow != "" {
		all = append(all, overrides.Everything+":overflow="+f.overflow)
		if _, err := overrides.ParseAll(all); err != nil {
			return nil, fmt.Errorf("--overflow %s: expected grow, reject, drop-newest or drop-oldest", f.overflow)
		}
	}

	all = append(all, f.given...)
	_, err = overrides.ParseAll(all)
	return all, err
}

// Overrides is the value of the flag --actor, which may be repeated.
type Overrides []string

func (o *Overrides) Type() string   { return "pattern:key=value" }
func (o *Overrides) String() string { return strings.Join(*o, overrides.Separator) }

func (o *Overrides) Set(text string) error {
	*o = slices.Concat(*o, strings.Split(text, overrides.Separator))
	return nil
}

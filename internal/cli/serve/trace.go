package serve

import (
	"github.com/spf13/pflag"

	"eddy/actor/node"
	"eddy/cli/service"
)

// Trace holds the flags that control what nodes write to their traces.
type Trace struct{ node.TraceOptions }

// DeclareTrace declares the flags of [Trace].
func DeclareTrace(flags *pflag.FlagSet) *Trace {
	t := &Trace{}
	t.Settings().Fill()
	for _, s := range t.Settings() {
		service.DeclareFlag(flags, s)
	}
	return t
}

// Options validates the flags and returns the trace options that they specify.
func (t *Trace) Options() (node.TraceOptions, error) {
	for _, s := range t.Settings() {
		if err := s.Check(); err != nil { // This also rejects 0, which elsewhere selects the default.
			return t.TraceOptions, err
		}
	}
	return t.TraceOptions, t.Check()
}

// Arguments returns the trace flags that were set, so that they can be passed on to a node.
func (t *Trace) Arguments(flags *pflag.FlagSet) []string {
	var args []string
	for _, name := range []string{"trace", "trace-body", "trace-sample"} {
		if f := flags.Lookup(name); f != nil && f.Changed {
			args = append(args, "--"+name+"="+f.Value.String())
		}
	}
	return args
}

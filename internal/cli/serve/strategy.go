package serve

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"
	"go.uber.org/zap/zapcore"

	"eddy/actor/node"
	"eddy/cli/service"
	"eddy/internal/cli/flagset"
	"eddy/internal/cli/flagstate"
	"eddy/internal/cli/nodeflags"
	"eddy/internal/nodekit/nodestate"
)

// Nodes describes the nodes of a cluster, as configured by the flags after "--".
type Nodes struct {
	Service   node.Service
	LogLevel  zapcore.Level
	LineMax   int
	Trace     node.TraceOptions
	Data      string   // directory of the nodes' journals; empty if they have none
	Warnings  []string // warnings about flags that have no effect
	Members   []string // initial members of the cluster; empty means all nodes
	Overrides []string // see [node.Options.Actors]
	Topology  *string  // value of the service's flag --topology; nil if it has no such flag

	Intervals []Interval     // the intervals that the flags set
	Hold      flagstate.Hold // gives a simulated run its own values of the flags; set by [Parse]
}

// Interval is the value of a flag that sets the period of a timer.
type Interval struct {
	Flag   string
	Period time.Duration
}

// Strategy holds the `eddy serve` flags of one service.
type Strategy struct {
	Set     *pflag.FlagSet
	name    string
	build   service.Build
	level   *string
	lineMax *int
	trace   *Trace
	actors  *actorFlags
	own     []*pflag.Flag // the service's flags and --log-level, which a trace lists
}

// DeclareStrategy declares the service's own flags and the flags that all services share. A service may keep its flags
// in package-level variables, so a process that simulates it must parse them with [Parse] instead.
func DeclareStrategy(flags *pflag.FlagSet, s service.Service) Strategy {
	return declareStrategy(flags, s.Workload.Name, func(flags *pflag.FlagSet) service.Build {
		return flagstate.Declare(s, flags)
	})
}

func declareStrategy(flags *pflag.FlagSet, name string, declare flagstate.Flags) Strategy {
	others := make(map[*pflag.Flag]bool)
	flags.VisitAll(func(flag *pflag.Flag) { others[flag] = true })
	f := Strategy{name: name, Set: flags, build: declare(flags)}
	flags.VisitAll(func(flag *pflag.Flag) {
		if !others[flag] {
			f.own = append(f.own, flag)
		}
	})

	f.level, f.lineMax, f.trace = DeclareNode(flags)
	if level := nodeflags.OfEddy(flags).Lookup("log-level"); level != nil {
		f.own = append(f.own, level)
	}
	f.actors = declareActorFlags(flags)
	return f
}

// Parse returns the nodes that the flags after "--" describe. If a flag is invalid, the error names it.
func Parse(s service.Service, args []string) (Nodes, error) {
	name := s.Workload.Name
	args = slices.Clone(args) // Each run may parse them again.
	nodes, hold, err := flagstate.Load(s, args, func(declare flagstate.Flags) (Nodes, error) {
		return declareStrategy(flagset.New("serve "+name), name, declare).Parse(args)
	})
	nodes.Hold = hold
	return nodes, err
}

// DeclareNode declares the flags that every service has. If the set already has a flag of the same name, it keeps that
// flag, and the corresponding result keeps its default.
func DeclareNode(flags *pflag.FlagSet) (level *string, lineMax *int, trace *Trace) {
	nodeflags.Add(flags, func(added *pflag.FlagSet) {
		level = added.String("log-level", "warn",
			"lowest level to log: debug, info, warn or error; "+
				"if it is not given, --trace full adds the program's info lines")
		lineMax = added.Int("line-max", node.LineMaxDefault, "maximum length of an input line, in `bytes`")
		trace = DeclareTrace(added)
	})
	return level, lineMax, trace
}

// Parse parses the flags and builds the service.
func (f Strategy) Parse(args []string) (Nodes, error) {
	if err := f.Set.Parse(args); err != nil {
		return Nodes{}, fmt.Errorf("strategy flags of %s: %w", f.name, flagset.ExplainUnknown(err, f.Set))
	}
	if f.Set.NArg() > 0 {
		return Nodes{}, fmt.Errorf("strategy flags of %s: %q is not a flag", f.name, f.Set.Arg(0))
	}

	var intervals []Interval
	f.Set.Visit(func(flag *pflag.Flag) {
		period, err := time.ParseDuration(flag.Value.String())
		if err == nil && strings.HasSuffix(flag.Name, "interval") {
			intervals = append(intervals, Interval{flag.Name, period})
		}
	})

	nodes, err := f.Build()
	nodes.Intervals = intervals
	return nodes, err
}

// Build builds the service from flags that have already been parsed.
func (f Strategy) Build() (n Nodes, err error) {
	n.Service, n.Warnings, err = service.BuildWith(watched(f.name, f.build))
	if err != nil {
		return n, err
	}
	n.Service = f.named(n.Service)

	n.Overrides, err = f.actors.overrides()
	if err != nil {
		return n, err
	}
	n.Trace, err = f.trace.Options()
	if err != nil {
		return n, err
	}
	n.LogLevel, err = zapcore.ParseLevel(*f.level)
	if err != nil {
		return n, fmt.Errorf("--log-level %s: unknown level; choose one of debug, info, warn, error", *f.level)
	}
	n.LineMax = *f.lineMax
	if n.LineMax < 1 {
		return n, fmt.Errorf("--line-max %d: must be at least 1", n.LineMax)
	}

	if data := f.Set.Lookup("data"); data != nil {
		n.Data = data.Value.String()
	}
	if topology := f.Set.Lookup("topology"); topology != nil {
		n.Topology = new(topology.Value.String())
	}
	n.Members, _ = nodeflags.OfEddy(f.Set).GetStringSlice("members") // Not every service has this flag.
	return n, nil
}

// named returns a service whose trace begins with the name of the workload and the flags that are not zero. Eddy's own
// services add the defaults that they derive. Without --log-level, a full trace also has the service's info lines.
func (f Strategy) named(s node.Service) node.Service {
	settings := make(map[string]any)
	for _, flag := range f.own {
		text := flag.Value.String()
		if slices.Contains([]string{"", "0", "0s", "false", "[]"}, text) {
			continue
		}

		settings[flag.Name] = text
		typ := flag.Value.Type()
		isBoolOrNumber := typ == "bool" || strings.Contains(typ, "int") || strings.HasPrefix(typ, "float")
		if isBoolOrNumber && json.Valid([]byte(text)) {
			settings[flag.Name] = json.RawMessage(text)
		}
	}

	hasLevel := nodeflags.OfEddy(f.Set).Changed("log-level")
	return func(n *node.Node) error {
		state := nodestate.Of(n)
		if state.LogInfo != nil && !hasLevel {
			state.LogInfo()
		}
		if state.BeginTrace != nil {
			state.Service = f.name
			maps.Copy(state.Settings, settings)
		}
		return s(n)
	}
}

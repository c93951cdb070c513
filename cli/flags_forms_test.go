package cli

import (
	"cmp"
	"flag"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
	"eddy/cli/service"
	"eddy/workload/broadcast"
)

// flagForm is one way for a service to declare the flag --interval.
type flagForm struct {
	declare flagDeclaration
	// reference names the form with a local variable that must give the same results.
	reference string
}

// flagDeclaration declares the flag. It returns the part of Build that concerns the flag, which may be nil, and the
// function with which the nodes read the interval.
type flagDeclaration func(*pflag.FlagSet) (build func(), read func() time.Duration)

const defaultInterval = 300 * time.Millisecond

// flagValues holds a short, a long and a useless interval for each reference form.
var flagValues = map[string][3]string{
	"local":       {"100ms", "2s", "1h"},
	"local map":   {"a=100ms", "b=2s", "c=1h"},
	"local count": {"+1", "20", "36000"},
}

// The forms share these variables, so a process can use only one form that has them.
var (
	globalInterval time.Duration
	globalPointer  *time.Duration
	globalList     = []string{"300ms"}
)

var flagForms = map[string]flagForm{
	"local":       {declaredLocally(declareDuration), "local"},
	"local map":   {declaredLocally(declareMap), "local map"},
	"local count": {declaredLocally(declareCount), "local count"},
	"local Func":  {declaredLocally(declareFunc), "local"},

	"constant default": {func(f *pflag.FlagSet) (func(), func() time.Duration) {
		f.DurationVar(&globalInterval, "interval", defaultInterval, "")
		return nil, readGlobal
	}, "local"},
	"pointer": {func(f *pflag.FlagSet) (func(), func() time.Duration) {
		globalPointer = f.Duration("interval", defaultInterval, "")
		return nil, func() time.Duration { return *globalPointer }
	}, "local"},
	"own default": {func(f *pflag.FlagSet) (func(), func() time.Duration) {
		f.DurationVar(&globalInterval, "interval", globalInterval, "")
		return nil, readGlobalOrDefault
	}, "local"},
	"list as own default": {func(f *pflag.FlagSet) (func(), func() time.Duration) {
		f.StringSliceVar(&globalList, "interval", globalList, "")
		return nil, func() time.Duration { return sumOf(globalList) }
	}, "local"},
	"copy in Build": {func(f *pflag.FlagSet) (func(), func() time.Duration) {
		interval := f.Duration("interval", defaultInterval, "")
		return func() { globalInterval = *interval }, readGlobal
	}, "local"},
	"default in Build": {func(f *pflag.FlagSet) (func(), func() time.Duration) {
		f.DurationVar(&globalInterval, "interval", 0, "")
		return func() { globalInterval = readGlobalOrDefault() }, readGlobal
	}, "local"},
	"Changed in Build": {func() flagDeclaration {
		set := pflag.NewFlagSet("", pflag.ContinueOnError)
		interval := set.Duration("interval", time.Hour, "")
		return func(f *pflag.FlagSet) (func(), func() time.Duration) {
			f.AddFlagSet(set)
			return func() {
				if !f.Changed("interval") {
					*interval = defaultInterval
				}
			}, func() time.Duration { return *interval }
		}
	}(), "local"},
	"AddGoFlagSet": {func(f *pflag.FlagSet) (func(), func() time.Duration) {
		if flag.Lookup("interval") == nil { // A program would do this in a declaration.
			flag.DurationVar(&globalInterval, "interval", defaultInterval, "")
		}
		f.AddGoFlagSet(flag.CommandLine)
		return nil, readGlobal
	}, "local"},

	"AddFlagSet": {declaredOnce(declareDuration), "local"},
	"StringSlice": {declaredOnce(func(f *pflag.FlagSet) func() time.Duration {
		list := f.StringSlice("interval", []string{"100ms", "200ms"}, "")
		return func() time.Duration { return sumOf(*list) }
	}), "local"},
	"StringArray": {declaredOnce(func(f *pflag.FlagSet) func() time.Duration {
		list := f.StringArray("interval", []string{"100ms", "200ms"}, "")
		return func() time.Duration { return sumOf(*list) }
	}), "local"},
	"map":   {declaredOnce(declareMap), "local map"},
	"count": {declaredOnce(declareCount), "local count"},
	"own list": {declaredOnceInGo(func(f *flag.FlagSet) func() time.Duration {
		list := new(appendingValue)
		f.Var(list, "interval", "")
		return func() time.Duration { return sumOf(*list) }
	}), "local"},
	"own map": {declaredOnceInGo(func(f *flag.FlagSet) func() time.Duration {
		set := mergingValue{}
		f.Var(set, "interval", "")
		return func() time.Duration { return sumOf(slices.Collect(maps.Keys(set))) }
	}), "local"},
	"own Value without fields": {declaredOnceInGo(func(f *flag.FlagSet) func() time.Duration {
		f.Var(globalValue{}, "interval", "")
		return readGlobalOrDefault
	}), "local"},

	// Eddy cannot reset these forms, so they have no reference.
	"Func": {declare: declaredOnce(declareFunc)},
	"Func of package flag": {declare: declaredOnceInGo(func(f *flag.FlagSet) func() time.Duration {
		f.Func("interval", "", globalValue{}.Set)
		return readGlobalOrDefault
	})},
	"growing Value": {declare: declareGrowing},
	"conditional copy": {declare: func(f *pflag.FlagSet) (func(), func() time.Duration) {
		interval := f.Duration("interval", 0, "")
		return func() { globalInterval = cmp.Or(*interval, globalInterval) }, readGlobalOrDefault
	}},
	"Func in a local set": {declare: declaredLocally(func(f *pflag.FlagSet) func() time.Duration {
		f.Func("interval", "", setGlobal)
		return readGlobalOrDefault
	})},
}

func readGlobal() time.Duration          { return globalInterval }
func readGlobalOrDefault() time.Duration { return cmp.Or(globalInterval, defaultInterval) }

func setGlobal(text string) (err error) {
	globalInterval, err = time.ParseDuration(text)
	return err
}

// declaredLocally returns a form that declares new variables in each call of Flags.
func declaredLocally(declare func(*pflag.FlagSet) func() time.Duration) flagDeclaration {
	return func(f *pflag.FlagSet) (func(), func() time.Duration) { return nil, declare(f) }
}

// declaredOnce returns a form that declares its flag once, in a package-level set.
func declaredOnce(declare func(*pflag.FlagSet) func() time.Duration) flagDeclaration {
	set := pflag.NewFlagSet("", pflag.ContinueOnError)
	read := declare(set)
	return func(f *pflag.FlagSet) (func(), func() time.Duration) {
		f.AddFlagSet(set)
		return nil, read
	}
}

// declaredOnceInGo is like declaredOnce for a set of package flag.
func declaredOnceInGo(declare func(*flag.FlagSet) func() time.Duration) flagDeclaration {
	set := flag.NewFlagSet("", flag.ContinueOnError)
	read := declare(set)
	return func(f *pflag.FlagSet) (func(), func() time.Duration) {
		f.AddGoFlagSet(set)
		return nil, read
	}
}

func declareDuration(f *pflag.FlagSet) func() time.Duration {
	interval := f.Duration("interval", defaultInterval, "")
	return func() time.Duration { return *interval }
}

func declareMap(f *pflag.FlagSet) func() time.Duration {
	parts := f.StringToString("interval", nil, "")
	return func() time.Duration { return sumOf(slices.Collect(maps.Values(*parts))) }
}

func declareCount(f *pflag.FlagSet) func() time.Duration {
	count := f.Count("interval", "")
	return func() time.Duration { return cmp.Or(time.Duration(*count)*100*time.Millisecond, defaultInterval) }
}

func declareFunc(f *pflag.FlagSet) func() time.Duration {
	interval := defaultInterval
	f.Func("interval", "", func(text string) (err error) {
		interval, err = time.ParseDuration(text)
		return err
	})
	return func() time.Duration { return interval }
}

// sumOf returns the interval of a list, so that an element left by another run changes the result.
func sumOf(texts []string) (sum time.Duration) {
	for _, text := range texts {
		part, _ := time.ParseDuration(text)
		sum += part
	}
	return cmp.Or(sum, defaultInterval)
}

type appendingValue []string

func (v *appendingValue) String() string { return strings.Join(*v, ",") }

func (v *appendingValue) Set(text string) error {
	*v = append(*v, text)
	return nil
}

type mergingValue map[string]bool

func (v mergingValue) String() string { return "" }

func (v mergingValue) Set(text string) error {
	v[text] = true
	return nil
}

type globalValue struct{}

func (globalValue) String() string        { return globalInterval.String() }
func (globalValue) Set(text string) error { return setGlobal(text) }

// growingValue shows its values, but cannot return to its default.
type growingValue struct{}

var globalGrowing []string

func (growingValue) String() string { return strings.Join(globalGrowing, ",") }
func (growingValue) Type() string   { return "list" }

func (growingValue) Set(text string) error {
	globalGrowing = append(globalGrowing, text)
	return nil
}

func declareGrowing(f *pflag.FlagSet) (func(), func() time.Duration) {
	f.Var(growingValue{}, "interval", "")
	return nil, readGlobalOrDefault
}

// service returns a broadcast service with the form's flag. Its challenge 3b has a long interval.
func (form flagForm) service() Service {
	long := flagValues[cmp.Or(form.reference, "local")][1]
	return Service{
		Workload: broadcast.New(),
		Best:     map[string]service.Strategy{"3b": {Flags: []string{"--interval=" + long}}},
		Flags: func(f *pflag.FlagSet) service.Build {
			build, read := form.declare(f)
			return func() (node.Service, error) {
				if build != nil {
					build()
				}
				return sharingNode(read), nil
			}
		},
	}
}

// sharingActor sends all its values to every peer once per interval. It reads the interval throughout the run.
type sharingActor struct {
	node     *node.Node
	interval func() time.Duration
	values   []int
	waited   time.Duration
	rounds   int
}

type (
	sharedValues struct {
		Messages []int `json:"messages"`
	}
	sharingRead struct{ reply actor.Reply[[]int] }
	sharingTick struct{}
)

const sharingTickEvery = 100 * time.Millisecond

func (a *sharingActor) Receive(_ *actor.Context[any], m any) {
	switch m := m.(type) {
	case sharedValues:
		a.values = slices.Compact(slices.Sorted(slices.Values(slices.Concat(a.values, m.Messages))))
	case sharingRead:
		m.reply.Send(append([]int{}, a.values...))
	case sharingTick:
		a.waited += sharingTickEvery
		if a.waited < a.interval() {
			return
		}

		a.waited = 0
		a.rounds++
		for _, peer := range a.node.IDs() {
			if peer != a.node.ID() {
				a.node.Send(peer, "share", sharedValues{a.values})
			}
		}
	}
}

func sharingNode(interval func() time.Duration) node.Service {
	return func(n *node.Node) error {
		set := actor.Spawn(n, "set", func(*actor.Context[any]) actor.Actor[any] {
			return &sharingActor{node: n, interval: interval}
		})
		actor.SpawnTicker[any](n, "ticker", sharingTickEvery, sharingTick{}, set)

		task.Handle(n, "topology", func(*task.Task, map[string]any) (node.None, error) { return node.None{}, nil })
		task.Handle(n, "broadcast", func(_ *task.Task, q struct {
			Message int `json:"message"`
		}) (node.None, error) {
			set.Send(sharedValues{[]int{q.Message}})
			return node.None{}, nil
		})
		task.Handle(n, "share", func(_ *task.Task, q sharedValues) (node.None, error) {
			set.Send(q)
			return node.None{}, nil
		})
		task.Handle(n, "read", func(t *task.Task, _ node.None) (sharedValues, error) {
			all, err := task.Call(t, set, func(r actor.Reply[[]int]) any { return sharingRead{r} })
			return sharedValues{all}, err
		})
		return nil
	}
}

// Package serve runs one node of a service. It checks the services of a program, declares the flags of their nodes,
// and builds a node from those flags.
//
// It is all of the command that a program contains if the simulator builds it. Users wait for that build, so the
// package must not import the test bench, the engines, NATS or cobra. Package servecmd adds the help and the clusters.
package serve

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/pflag"

	"eddy/actor/node"
	"eddy/cli/service"
	"eddy/internal/cli/flagset"
	"eddy/internal/cli/nodeflags"
	"eddy/internal/nodekit/replay"
)

// Main runs the command serve on stdin and stdout, given a program's whole command line. That may be empty if there is
// only one service.
func Main(services []service.Service, args []string) error {
	names := Names(services)
	if len(args) == 0 && len(names) == 1 {
		args = []string{"serve", names[0]}
	}
	name, rest := splitCommand(args, names)
	if err := Check(services, name, func(*pflag.FlagSet) {}); err != nil {
		return err
	}
	if name == "" {
		return fmt.Errorf("the arguments %q name no service: to run a node, put serve SERVICE first after --, "+
			"with one of %s", strings.Join(args, " "), strings.Join(names, ", "))
	}

	s, err := Named(services, name)
	if err != nil {
		return err
	}
	flags := flagset.New("serve " + name)
	declared := Declare(flags, s)
	if err := flags.Parse(rest); errors.Is(err, pflag.ErrHelp) {
		return errors.New("a simulated node prints no help: build the program with go build, and run it with --help")
	} else if err != nil {
		return flagset.ExplainUnknown(err, flags)
	}
	if flags.NArg() > 0 {
		return fmt.Errorf("serve %s: %q is not a flag", name, flags.Arg(0))
	}

	made, err := declared.Build()
	if err != nil {
		return err
	}
	return declared.Run(made, func(options node.Options) error { return On(os.Stdin, made.Service, options) })
}

// splitCommand returns the service that a serve command names, and its other arguments. Flags may precede both words,
// as they may with cobra. If there is no service of the given names, the result is the word in its position, or "".
func splitCommand(args, names []string) (name string, rest []string) {
	all := nodeflags.Split(args)
	take := func(matches func(word string) bool) (word string) {
		i := slices.IndexFunc(all, func(f nodeflags.Flag) bool { return f.Name == "" && matches(f.Args[0]) })
		if i >= 0 {
			word = all[i].Args[0]
			all = slices.Delete(all, i, i+1)
		}
		return word
	}

	if take(func(word string) bool { return word == "serve" }) == "" {
		return "", nil
	}
	name = take(func(word string) bool { return slices.Contains(names, word) })
	if name == "" {
		name = take(func(word string) bool { return !strings.HasPrefix(word, "-") })
	}

	for _, f := range all {
		rest = append(rest, f.Args...)
	}
	return name, rest
}

// ServedBy returns the name of the service if args are a serve command, and "" otherwise.
func ServedBy(args []string) string {
	if len(args) > 1 && args[0] == "serve" {
		return args[1]
	}
	return ""
}

// Flags holds the flags of a node that is a process of its own.
type Flags struct {
	Strategy Strategy
	metrics  time.Duration
	record   func() (node.RecordOptions, error)
}

// Declare declares the flags of a node of the service.
func Declare(flags *pflag.FlagSet, s service.Service) *Flags {
	f := &Flags{Strategy: DeclareStrategy(flags, s)}
	nodeflags.Add(flags, func(added *pflag.FlagSet) {
		DeclareMetrics(added, &f.metrics, 0)
		f.record = declareRecord(added)
	})
	return f
}

// Build checks the parsed flags, and builds the service.
func (f *Flags) Build() (Nodes, error) {
	made, err := f.Strategy.Build()
	if err != nil {
		return made, err
	}
	return made, CheckMetrics(f.metrics)
}

// Run opens the node's log, and calls run with the options that the flags specify. A replay reads the recording instead
// of the node's usual input, so there Run runs the node itself.
func (f *Flags) Run(made Nodes, run func(node.Options) error) error {
	if os.Getenv(replay.Variable) != "" {
		return node.Run(made.Service, node.Options{})
	}

	recorded, err := f.record()
	if err != nil {
		return err
	}
	log, records, closeLog := node.NewTracedLog(os.Stderr, made.LogLevel)
	defer closeLog()
	for _, text := range made.Warnings {
		log.Warn(text)
	}

	made.Trace.To = records
	if !nodeflags.OfEddy(f.Strategy.Set).Changed("trace") {
		made.Trace.Mode = "" // The node then obeys node.TraceVariable.
	}
	defer runtime.KeepAlive(newBallast())
	return run(node.Options{
		LineMax: made.LineMax,
		Log:     log,
		Trace:   made.Trace,
		Metrics: f.metrics,
		Record:  recorded,
		Actors:  made.Overrides,
	})
}

// ErrLogged means that a node has failed, and has already logged the reason.
var ErrLogged = errors.New("the node has failed")

// On runs a node until its input ends or the process gets SIGTERM. Its only error is [ErrLogged].
func On(in io.Reader, s node.Service, options node.Options) error {
	terminated, release := onTerminate()
	defer release()

	options.In = in
	options.Stop = terminated
	if err := node.Run(s, options); err != nil {
		return ErrLogged
	}
	return nil
}

// repeatedSignal is the time in which a second SIGTERM is a duplicate of the first. timeout(1) sends its signal first
// to its command and then to the whole process group.
const repeatedSignal = 100 * time.Millisecond

// onTerminate returns a channel that SIGTERM closes. A second SIGTERM has its default effect, which ends the process.
func onTerminate() (terminated <-chan struct{}, release func()) {
	if runtime.GOARCH == "wasm" { // WebAssembly has no signals.
		return nil, func() {}
	}
	ctx, release := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	context.AfterFunc(ctx, func() { time.AfterFunc(repeatedSignal, release) })
	return ctx.Done(), release
}

// ballastBytes is the garbage that a node may accumulate in addition to what Go allows. Go collects whenever the heap
// has doubled, so a busy node with little state would otherwise collect about a hundred times per second.
const ballastBytes = 8 << 20

// newBallast returns memory that only makes the heap seem larger. Nothing writes to it, so the operating system does
// not allocate it. There is none if the user has configured the garbage collector, or in WebAssembly, where all memory
// is allocated.
func newBallast() []byte {
	if os.Getenv("GOGC") != "" || os.Getenv("GOMEMLIMIT") != "" || runtime.GOARCH == "wasm" {
		return nil
	}
	return make([]byte, ballastBytes)
}

// declareRecord declares --record and --record-max. It returns a function that checks their values.
func declareRecord(flags *pflag.FlagSet) func() (node.RecordOptions, error) {
	var dir string
	var mebibytes int64
	flags.StringVar(&dir, "record", "", "record this node for eddy replay, in a new file in this `directory`")
	flags.Int64Var(&mebibytes, "record-max", 256,
		"size limit of the recording in `MiB`; the node keeps running when it is reached")

	return func() (node.RecordOptions, error) {
		if mebibytes < 1 || mebibytes > 4096 {
			return node.RecordOptions{}, fmt.Errorf("--record-max %d: expected a size from 1 to 4096 MiB", mebibytes)
		}
		if dir != "" {
			if err := os.MkdirAll(dir, 0o700); err != nil {
				return node.RecordOptions{}, fmt.Errorf("--record %s: %w; specify a writable directory", dir, err)
			}
		}
		return node.RecordOptions{Dir: dir, BytesMax: mebibytes << 20}, nil
	}
}

// DeclareMetrics declares the flag --metrics. If it is given without a value, the interval is one second.
func DeclareMetrics(flags *pflag.FlagSet, to *time.Duration, usual time.Duration) {
	flags.DurationVar(to, "metrics", usual,
		"log the metrics of all actors for eddy top at this `interval`; 0 turns them off")
	flags.Lookup("metrics").NoOptDefVal = "1s"
}

// CheckMetrics returns an error if the value of --metrics is invalid.
func CheckMetrics(every time.Duration) error {
	if every != 0 && every < 10*time.Millisecond {
		return fmt.Errorf("--metrics=%v: expected at least 10ms, or 0 for none", every)
	}
	return nil
}

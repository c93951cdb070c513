// Package serve implements eddy serve, which runs one node of a service.
package serve

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"strings"
	"syscall"
	"time"

	"github.com/mattn/go-isatty"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"eddy/actor/node"
	"eddy/cli/service"
	"eddy/internal/actorkit/hosted"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/command"
	"eddy/internal/cli/nodeflags"
	"eddy/internal/cli/program"
	"eddy/internal/cli/progress"
	"eddy/internal/cli/workers"
	"eddy/internal/nodekit/replay"
)

// Command returns the command serve, which has a subcommand for each service. If only names a service, the subcommands
// for the other services are omitted.
func Command(p *program.Program, only string) *cobra.Command {
	serve := &cobra.Command{
		Args: cobra.ArbitraryArgs,
		// The flags belong to the services. If the service is missing, report that rather than an unknown flag.
		FParseErrWhitelist: cobra.FParseErrWhitelist{UnknownFlags: true},
		RunE: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				return fmt.Errorf("missing service: specify one of %s", strings.Join(p.Services.Names(), ", "))
			}
			_, err := p.Services.Named(args[0])
			return err
		},
	}

	_, err := p.Services.Named(only)
	for _, s := range p.Services {
		if s.Flags != nil && (err != nil || s.Workload.Name == only) {
			serve.AddCommand(serveOne(s))
		}
	}
	return serve
}

// Simulated reports whether the simulator has built the program as WebAssembly. Such a program calls only [Node], so
// the linker omits the other commands. They contain a web server, and would take minutes to compile after every edit.
const Simulated = hosted.Active && runtime.GOOS == "wasip1"

// Node runs the command serve, given a program's whole command line. That may be empty if there is only one service.
func Node(services cmdline.Services, args []string) error {
	if len(args) == 0 && len(services) == 1 {
		args = []string{"serve", services[0].Workload.Name}
	}
	if len(args) < 2 || args[0] != "serve" {
		return fmt.Errorf("to run a node, add -- serve SERVICE after --bin and the other flags, with one of %s",
			strings.Join(services.Names(), ", "))
	}

	s, err := services.Named(args[1])
	if err != nil {
		return err
	}
	if s.Flags == nil {
		return fmt.Errorf("the workload %s has no service", args[1])
	}

	cmd := serveOne(s)
	if err := cmd.ParseFlags(args[2:]); err != nil {
		return cmdline.ExplainUnknown(err, cmd.Flags())
	}
	if err := cmd.ValidateArgs(cmd.Flags().Args()); err != nil {
		return err
	}
	return cmd.RunE(cmd, args[2:])
}

func serveOne(s service.Service) *cobra.Command {
	cmd := &cobra.Command{Use: s.Workload.Name, Short: s.Short, Long: s.Long, Args: cobra.NoArgs}
	flags := cmd.Flags()
	strategy := cmdline.DeclareStrategy(flags, s)
	cluster := workers.DeclareCluster(flags)
	var metrics time.Duration
	var record func() (node.RecordOptions, error)
	nodeflags.Add(flags, func(added *pflag.FlagSet) {
		DeclareMetrics(added, &metrics, 0)
		record = declareRecord(added)
	})

	cmd.RunE = func(*cobra.Command, []string) error {
		made, err := strategy.Build()
		if err == nil {
			err = CheckMetrics(metrics)
		}
		if err != nil {
			return err
		}
		if !Simulated && cluster.Given(flags) {
			made.Service, err = cluster.KeepData(s, strategy, made.Service)
			if err != nil {
				return err
			}
		}
		if os.Getenv(replay.Variable) != "" { // A replay reads the recording instead of the node's usual input.
			return node.Run(made.Service, node.Options{})
		}

		recorded, err := record()
		if err != nil {
			return err
		}
		log, records, closeLog := node.NewTracedLog(os.Stderr, made.LogLevel)
		defer closeLog()
		for _, text := range cluster.Warnings(made.Warnings) {
			log.Warn(text)
		}

		made.Trace.To = records
		if !nodeflags.OfEddy(flags).Changed("trace") {
			made.Trace.Mode = "" // The node then obeys node.TraceVariable.
		}
		options := node.Options{
			LineMax: made.LineMax,
			Log:     log,
			Trace:   made.Trace,
			Metrics: metrics,
			Record:  recorded,
			Actors:  made.Overrides,
		}
		defer runtime.KeepAlive(newBallast())

		if !Simulated && cluster.Given(flags) {
			ctx, release := progress.UntilInterrupt()
			defer release()
			return cluster.Serve(ctx, flags, s, made.Service, options)
		}

		if isatty.IsTerminal(os.Stdin.Fd()) {
			fmt.Fprintf(os.Stderr, "This node reads messages from stdin, one JSON object per line, "+
				"starting with init. To run a cluster, use %s test %s.\n", program.Command(nil), s.Workload.Name)
		}
		terminated, release := onTerminate()
		defer release()
		options.In = cmd.InOrStdin()
		options.Stop = terminated
		if err := node.Run(made.Service, options); err != nil {
			return command.ExitStatus(1) // The node has already logged the error.
		}
		return nil
	}
	yieldHelp(cmd)
	return cmd
}

// yieldHelp keeps cobra from claiming --help or -h if the service has declared them.
func yieldHelp(cmd *cobra.Command) {
	flags := cmd.Flags()
	if flags.Lookup("help") == nil {
		if flags.ShorthandLookup("h") != nil {
			flags.Bool("help", false, "help for "+cmd.Name())
		}
		return
	}

	// Cobra interprets --help whenever it parses the flags, so the command parses them itself.
	run := cmd.RunE
	cmd.ResetFlags()
	cmd.DisableFlagParsing = true
	cmd.Args = cobra.ArbitraryArgs
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := flags.Parse(args); err != nil {
			return cmdline.ExplainUnknown(err, flags)
		}
		if err := cobra.NoArgs(cmd, flags.Args()); err != nil {
			return err
		}
		return run(cmd, nil)
	}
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

// Package servecmd implements eddy serve, which runs one node of a service, on stdin and stdout or in a cluster.
package servecmd

import (
	"fmt"
	"os"
	"strings"

	"github.com/mattn/go-isatty"
	"github.com/spf13/cobra"

	"eddy/actor/node"
	"eddy/cli/service"
	"eddy/internal/cli/flagset"
	"eddy/internal/cli/program"
	"eddy/internal/cli/progress"
	"eddy/internal/cli/serve"
	"eddy/internal/cli/workers"
)

// Command returns the command serve, which has a subcommand for each service. If only names a service, the subcommands
// for the other services are omitted.
func Command(p *program.Program, only string) *cobra.Command {
	all := &cobra.Command{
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
			all.AddCommand(serveOne(s))
		}
	}
	return all
}

func serveOne(s service.Service) *cobra.Command {
	cmd := &cobra.Command{Use: s.Workload.Name, Short: s.Short, Long: s.Long, Args: cobra.NoArgs}
	flags := cmd.Flags()
	declared := serve.Declare(flags, s)
	cluster := workers.DeclareCluster(flags)

	cmd.RunE = func(*cobra.Command, []string) error {
		made, err := declared.Build()
		if err != nil {
			return err
		}
		if !cluster.Given(flags) {
			return declared.Run(made, func(options node.Options) error {
				if isatty.IsTerminal(os.Stdin.Fd()) {
					fmt.Fprintf(os.Stderr, "This node reads messages from stdin, one JSON object per line, "+
						"starting with init. To run a cluster, use %s test %s.\n", program.Command(nil), s.Workload.Name)
				}
				return serve.On(cmd.InOrStdin(), made.Service, options)
			})
		}

		made.Service, err = cluster.KeepData(s, declared.Strategy, made.Service)
		if err != nil {
			return err
		}
		made.Warnings = cluster.Warnings(made.Warnings)
		return declared.Run(made, func(options node.Options) error {
			ctx, release := progress.UntilInterrupt()
			defer release()
			return cluster.Serve(ctx, flags, s, made.Service, options)
		})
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
			return flagset.ExplainUnknown(err, flags)
		}
		if err := cobra.NoArgs(cmd, flags.Args()); err != nil {
			return err
		}
		return run(cmd, nil)
	}
}

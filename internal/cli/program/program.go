// Package program represents the services, workloads and challenges that a command offers, and sets up runs from them.
// It turns options into simulations and into command lines for nodes.
//
// It may import package cmdline and the test bench. The commands of package cli and the workers are built on it.
package program

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"eddy/cli/service"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/serve"
	"eddy/internal/engine/programs"
	"eddy/workload"
)

// Program holds the services, workloads and challenges that a command offers.
type Program struct {
	Services   cmdline.Services
	Workloads  workload.Workloads // the services' workloads, in the same order
	Challenges []Challenge        // the workloads' challenges, sorted by number
	Loader     programs.Loader    // loads the programs given with --bin
}

// Subcommand describes a command that an executable adds to those of package cli.
type Subcommand struct {
	Name  string // also the name of its help page
	Build func(*Program) *cobra.Command
}

// DeveloperCommands lists the commands for Eddy's own developers. It is empty in the programs of users. It is a
// variable instead of a parameter of cli.Main, because users could do nothing with such a parameter.
var DeveloperCommands []Subcommand

// New returns the program for the given services, or an error that describes any invalid ones. It passes its
// arguments to [serve.Check].
func New(services []service.Service, serves string, more func(*pflag.FlagSet)) (*Program, error) {
	if err := serve.Check(services, serves, more); err != nil {
		return nil, err
	}

	log := func(text string) { fmt.Fprintln(os.Stderr, text) }
	p := &Program{Services: services, Loader: programs.NewLoader(cacheDir(), log)}
	for _, s := range services {
		p.Workloads = append(p.Workloads, s.Workload)
		for _, c := range s.Workload.Challenges {
			challenge := Challenge{Challenge: c, Workload: s.Workload.Name, Best: s.Best[c.Number]}
			p.Challenges = append(p.Challenges, challenge)
		}
	}

	slices.SortFunc(p.Challenges, func(a, b Challenge) int { return strings.Compare(a.Number, b.Number) })
	return p, nil
}

// CompleteWorkload offers the workload names as shell completions for a command's first argument.
func (p *Program) CompleteWorkload(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	if len(args) == 0 {
		return p.Workloads.Names(), cobra.ShellCompDirectiveNoFileComp
	}
	return nil, cobra.ShellCompDirectiveDefault
}

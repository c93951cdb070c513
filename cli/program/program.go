// Package program represents the services, workloads and challenges that a command offers, and sets up runs from them.
// It turns options into simulations and into command lines for nodes.
//
// It may import package cmdline and the test bench. The commands in package cli and the workers are built on it.
package program

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"eddy/cli/cmdline"
	"eddy/cli/service"
	"eddy/testbench/engine/programs"
	"eddy/workload"
)

// Program is a command line for a set of services.
type Program struct {
	Services   cmdline.Services
	Workloads  workload.Workloads // of the services, in their order
	Challenges []Challenge        // of the workloads, by number
	Loader     programs.Loader    // of --bin
}

// New returns the program for the services, or says which of them are wrong and why. It checks the flags of a single
// service if the program only runs a node of it, which must start quickly. more declares the flags that all services
// have besides.
func New(services []service.Service, serves string, more func(*pflag.FlagSet)) (*Program, error) {
	if len(services) == 0 {
		return nil, errors.New("cli.Main needs at least one service")
	}
	p := &Program{Services: services, Loader: programs.NewLoader(CacheDir(), func(text string) { fmt.Fprintln(os.Stderr, text) })}
	all := !slices.ContainsFunc(services, func(s service.Service) bool { return s.Workload.Name == serves })
	var wrong []error
	for _, s := range services {
		err := cmdline.Check(s, p.Workloads)
		if err == nil && (all || s.Workload.Name == serves) {
			err = cmdline.CheckFlags(s, more)
		}
		if err != nil {
			wrong = append(wrong, err)
			continue
		}
		p.Workloads = append(p.Workloads, s.Workload)
		for _, c := range s.Workload.Challenges {
			p.Challenges = append(p.Challenges, Challenge{Challenge: c, Workload: s.Workload.Name, Best: s.Best[c.Number]})
		}
	}
	slices.SortFunc(p.Challenges, func(a, b Challenge) int { return strings.Compare(a.Number, b.Number) })
	return p, errors.Join(wrong...)
}

// CompleteWorkload completes the first argument of a command.
func (p *Program) CompleteWorkload(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	if len(args) == 0 {
		return p.Workloads.Names(), cobra.ShellCompDirectiveNoFileComp
	}
	return nil, cobra.ShellCompDirectiveDefault
}

// Name returns the name under which the user called this program.
func Name() string {
	if strings.HasSuffix(filepath.Base(os.Args[0]), ".test") { // in go test
		return "eddy"
	}
	return os.Args[0]
}

// Command returns the command of this program with these arguments, for a shell.
func Command(args []string) string { return cmdline.Shell(append([]string{Name()}, args...)) }

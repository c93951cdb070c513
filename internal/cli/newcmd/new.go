// Package newcmd implements eddy new. It checks the flags, and has package scaffold write the project.
package newcmd

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"eddy/internal/base/prose"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/program"
	"eddy/internal/cli/scaffold"
)

// Offered reports whether the program supports every workload that has a template, so that it can test any node that
// it generates.
func Offered(p *program.Program) bool {
	known := p.Workloads.Names()
	return !slices.ContainsFunc(scaffold.Workloads(), func(w string) bool { return !slices.Contains(known, w) })
}

// newCommand holds the flags of eddy new.
type newCommand struct {
	lang, workload, checkout string
	server                   bool
}

// Command returns the command eddy new.
func Command(*program.Program) *cobra.Command { return new(newCommand).cobra() }

func (c *newCommand) cobra() *cobra.Command {
	cmd := &cobra.Command{Args: requireDirectory, RunE: c.run}

	flags := cmd.Flags()
	flags.StringVar(&c.lang, "lang", "go", "language: "+strings.Join(scaffold.Languages(), ", "))
	flags.StringVarP(&c.workload, "workload", "w", "broadcast", "workload: "+strings.Join(scaffold.Workloads(), ", "))
	flags.StringVar(&c.checkout, "eddy", "", "with --lang go: Eddy's `source`, a directory or a repository's address "+
		"(default: the directory that this program was built from)")
	flags.BoolVar(&c.server, "server", false,
		"generate a lin-kv server in Go that uses its own sockets (docs/server.md)")

	for name, known := range map[string][]string{"lang": scaffold.Languages(), "workload": scaffold.Workloads()} {
		_ = cmd.RegisterFlagCompletionFunc(name, cobra.FixedCompletions(known, cobra.ShellCompDirectiveNoFileComp))
	}
	return cmd
}

// requireDirectory returns an error unless the arguments are exactly one directory.
func requireDirectory(_ *cobra.Command, args []string) error {
	switch {
	case len(args) == 0 || args[0] == "":
		return errors.New("missing directory: specify the directory to create, as in eddy new mynode")
	case len(args) > 1:
		return fmt.Errorf("expected one directory, not %s", strings.Join(args, " and "))
	}
	return nil
}

// run writes the project, and prints its files and the next steps.
func (c *newCommand) run(cmd *cobra.Command, args []string) error {
	if c.server {
		if err := c.serverOnly(cmd.Flags().Changed); err != nil {
			return err
		}
	}

	dir := args[0]
	project, err := newProject(dir, c.lang, c.workload, c.checkout)
	if err != nil {
		return err
	}
	written, err := scaffold.Write(project)
	if err != nil {
		return err
	}

	fmt.Printf("%s: a node for %s in %s\n", dir, c.workload, strings.TrimSuffix(c.lang, "-server"))
	for _, f := range written.Files {
		fmt.Printf("  %s\n", f)
	}
	fmt.Printf("\nNext:\n  %s\n", cmdline.Shell([]string{"cd", dir}))
	for _, line := range written.Next {
		fmt.Printf("  %s\n", line)
	}
	return nil
}

// serverOnly sets the language and the workload that --server requires, and rejects any other values.
func (c *newCommand) serverOnly(given func(flag string) bool) error {
	hasOtherLang := given("lang") && c.lang != "go"
	hasOtherWorkload := given("workload") && c.workload != "lin-kv"
	if hasOtherLang || hasOtherWorkload {
		return errors.New("--server supports only --lang go and --workload lin-kv: remove the other values")
	}

	c.lang = scaffold.Server
	c.workload = "lin-kv"
	return nil
}

// newProject checks the values of the flags, and returns the project that they describe.
func newProject(dir, lang, workload, checkout string) (scaffold.Project, error) {
	if known := scaffold.Languages(); lang != scaffold.Server && !slices.Contains(known, lang) {
		return scaffold.Project{}, fmt.Errorf("--lang %s: no template for this language%s",
			lang, prose.Suggest(lang, known))
	}
	if known := scaffold.Workloads(); !slices.Contains(known, workload) {
		return scaffold.Project{}, fmt.Errorf("--workload %s: no template for this workload%s",
			workload, prose.Suggest(workload, known))
	}

	source, err := scaffold.FindSource(checkout)
	if err != nil {
		return scaffold.Project{}, err
	}
	return scaffold.Project{Dir: dir, Lang: lang, Workload: workload, Eddy: source}, nil
}

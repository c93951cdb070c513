// Package journalcmd implements eddy journal, which prints and verifies the journals of nodes.
package journalcmd

import (
	"bufio"
	"errors"
	"os"

	"github.com/spf13/cobra"

	"eddy/internal/cli/command"
	"eddy/internal/cli/program"
)

// journalCommand holds the flags of eddy journal.
type journalCommand struct {
	program *program.Program
	quiet   bool
}

// Command returns the command eddy journal.
func Command(p *program.Program) *cobra.Command {
	c := &journalCommand{program: p}
	cmd := &cobra.Command{
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				return errors.New("specify a journal or a --data directory, as in: eddy journal data")
			}
			return nil
		},
		RunE: c.run,
	}

	cmd.Flags().BoolVar(&c.quiet, "quiet", false, "print one line for each journal, without its records")
	return cmd
}

// run prints the journals that args name. The exit status is 1 if one of them is damaged.
func (c *journalCommand) run(_ *cobra.Command, args []string) error {
	files, err := journalFiles(args)
	if err != nil {
		return err
	}

	out := bufio.NewWriter(os.Stdout)
	damaged := false
	for _, file := range files {
		sound, err := printJournal(out, file, c.quiet, c.records)
		if err != nil {
			return err
		}
		damaged = damaged || !sound
	}

	if err := out.Flush(); err != nil {
		return err
	}
	if damaged {
		return command.ExitStatus(1)
	}
	return nil
}

// records returns the function that formats a service's journal records, or nil if the service has none.
func (c *journalCommand) records(service string) func([]byte) string {
	if s, err := c.program.Services.Named(service); err == nil {
		return s.Record
	}
	return nil
}

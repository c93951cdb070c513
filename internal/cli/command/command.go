// Package command has what several subcommands share: their exit statuses and warnings, the choice of a workload or a
// challenge ([Task]), and the reports and files of a run ([Outputs]).
package command

import (
	"fmt"

	"github.com/spf13/cobra"
)

// ExitStatus is an error that carries the exit status of a command that has already printed its own message.
type ExitStatus int

func (s ExitStatus) Error() string { return fmt.Sprintf("exit status %d", int(s)) }

// StatusError returns status as an error, or nil if it is 0.
func StatusError(status int) error {
	if status == 0 {
		return nil
	}
	return ExitStatus(status)
}

// Exactly returns a validator that requires exactly n positional arguments.
func Exactly(n int, expected, hint string) cobra.PositionalArgs {
	return func(_ *cobra.Command, args []string) error {
		if len(args) != n {
			return fmt.Errorf("expected %s, found %d: %s", expected, len(args), hint)
		}
		return nil
	}
}

// SplitAtDash separates the arguments of a command from those after "--", which belong to the nodes.
func SplitAtDash(cmd *cobra.Command, args []string) (own, rest []string) {
	if dash := cmd.ArgsLenAtDash(); dash >= 0 {
		return args[:dash], args[dash:]
	}
	return args, nil
}

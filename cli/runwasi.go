//go:build !eddysim && !eddywasi

package cli

import (
	"errors"
	"os"

	"github.com/spf13/cobra"

	"eddy/internal/cli/program"
	"eddy/internal/engine/guest"
)

// runWASICommand returns the hidden command that runs a WASI module as a node process.
func runWASICommand(*program.Program) *cobra.Command {
	return &cobra.Command{
		Use:                program.RunWASIName + " <file> [arguments]",
		Short:              "Run a program built for WASI on stdin and stdout",
		Hidden:             true,
		DisableFlagParsing: true,
		RunE:               runWASI,
	}
}

func runWASI(_ *cobra.Command, args []string) error {
	if len(args) == 0 {
		return errors.New("specify the path of a WASI module")
	}

	host, err := program.NewWASIHost()
	if err != nil {
		return err
	}
	module, err := host.Load(args[0])
	if err != nil {
		return err
	}
	return guest.Serve(module, guest.Config{Args: args[1:]}, os.Stdin, os.Stdout, os.Stderr)
}

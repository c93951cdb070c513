package cli

import (
	"errors"
	"os"

	"github.com/spf13/cobra"

	"eddy/cli/program"
	"eddy/testbench/engine/guest"
)

func runWASICommand(*program.Program) *cobra.Command {
	return &cobra.Command{
		Use: program.RunWASIName + " <file> [arguments]", Short: "Run a program built for WASI on stdin and stdout", Hidden: true, DisableFlagParsing: true,
		RunE: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				return errors.New("specify the path of a WASI module")
			}
			host, err := program.NewWASIHost()
			if err != nil {
				return err
			}
			program, err := host.Load(args[0])
			if err != nil {
				return err
			}
			return guest.Serve(program, guest.Config{Args: args[1:]}, os.Stdin, os.Stdout, os.Stderr)
		},
	}
}

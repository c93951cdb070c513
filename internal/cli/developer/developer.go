// Package developer has the commands for Eddy's own developers, which use the deliberate bugs of its services:
//
//   - eddy hunt measures how soon each search strategy finds each bug ([Hunts]).
//   - eddy mutate shows which faults reveal each bug ([Mutations]).
//
// Only cmd/eddy imports this package, so that the programs of users do not contain it. The help pages are in cli/help,
// with those of the other commands.
package developer

import "eddy/internal/cli/program"

// Register adds the commands to this executable. It must be called before cli.Main.
func Register() {
	program.DeveloperCommands = []program.Subcommand{
		{Name: "hunt", Build: newHuntCommand},
		{Name: "mutate", Build: newMutateCommand},
	}
}

package cli

import (
	"embed"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"eddy/cli/cmdline"
	"eddy/cli/program"
	"eddy/internal/textfile"
)

const helpWidth = 79

//go:embed help
var helpPages embed.FS

// exactly returns a validator that requires exactly n positional arguments.
func exactly(n int, expected, hint string) cobra.PositionalArgs {
	return func(_ *cobra.Command, args []string) error {
		if len(args) != n {
			return fmt.Errorf("expected %s, found %d: %s", expected, len(args), hint)
		}
		return nil
	}
}

// described fills in the help texts of cmd from a page in the help directory. The page's first line is the usage, its
// second line is the summary, and the rest is the long description.
func described(page string, cmd *cobra.Command) *cobra.Command {
	text := textfile.Embedded(helpPages, "help/"+page+".txt")
	cmd.Use, cmd.Long, _ = strings.Cut(strings.TrimSpace(text), "\n")
	cmd.Short, cmd.Long, _ = strings.Cut(cmd.Long, "\n\n")
	return cmd
}

// setHelp makes the help of every command group its flags by topic and adapt its examples to the program. It avoids
// cobra's templates, because they make the linker keep every method of every package, which slows down start-up.
func setHelp(p *program.Program, root *cobra.Command) {
	usage := root.UsageFunc()
	root.SetUsageFunc(func(cmd *cobra.Command) error {
		out := cmd.OutOrStderr()
		var text strings.Builder
		cmd.SetOut(&text)
		defer cmd.SetOut(out)
		if err := usage(cmd); err != nil {
			return err
		}
		flags := cmd.LocalFlags()
		listed := "\n\nFlags:\n" + strings.TrimRightFunc(flags.FlagUsages(), unicode.IsSpace)
		_, err := io.WriteString(out, strings.Replace(text.String(), listed, flagHelp(flags), 1))
		return err
	})
	help := root.HelpFunc()
	root.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		cmd.Long = suited(p, cmd.Long, root.Name())
		if flags := cmd.LocalFlags(); slices.Contains(args, "-h") && len(cmdline.FlagNames(flags)) >= groupedFlags {
			_, _ = io.WriteString(cmd.OutOrStdout(), shortHelp(cmd, flags))
			return
		}
		help(cmd, args)
	})
}

// mostUsed names the flags that -h lists, if the command has them. --help lists all flags.
var mostUsed = []string{
	"challenge", "bin", "node-count", "rate", "time-limit", "latency", "nemesis", "engine", "seed", "seeds", "goal", "vary", "strategy", "data",
	"cluster", "html", "trace",
}

// shortHelp returns the output of -h for a command with many flags: the first paragraph of its description, its first
// examples, and the most commonly used flags.
func shortHelp(cmd *cobra.Command, flags *pflag.FlagSet) string {
	paragraphs := strings.Split(strings.TrimSpace(cmd.Long), "\n\n")
	text := paragraphs[0]
	if i := slices.IndexFunc(paragraphs, func(p string) bool { return strings.HasPrefix(p, "  ") }); i > 0 {
		text += "\n\n" + paragraphs[i]
	}
	shown := cmdline.NewFlagSet("")
	shown.SortFlags = false
	for _, name := range mostUsed {
		if f := flags.Lookup(name); f != nil {
			shown.AddFlag(f)
		}
	}
	return fmt.Sprintf("%s\n\nUsage:\n  %s%s\n\nAll %d flags: %s --help\n", text, cmd.UseLine(), flagSection("Flags", shown), len(cmdline.FlagNames(flags)), cmd.CommandPath())
}

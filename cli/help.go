package cli

import (
	"embed"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"eddy/cli/cmdline"
	"eddy/cli/program"
	"eddy/cli/workers"
	"eddy/testbench"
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
	text, err := helpPages.ReadFile("help/" + page + ".txt")
	if err != nil {
		panic(err)
	}
	cmd.Use, cmd.Long, _ = strings.Cut(strings.TrimSpace(string(text)), "\n")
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

// flagGroup holds the flags of one help topic, in the order in which they are listed.
type flagGroup struct {
	title string
	flags []string
}

// flagGroups returns the flag groups of the commands that run a cluster.
func flagGroups() (groups []flagGroup) {
	var faults []string
	options := testbench.Defaults(nil)
	for _, f := range options.Faults.All() {
		for _, s := range f.Settings {
			faults = append(faults, s.Name)
		}
	}
	text, _ := helpPages.ReadFile("help/flags.txt")
	for line := range strings.Lines(strings.Replace(string(text), "{faults}", strings.Join(faults, " "), 1)) {
		title, flags, _ := strings.Cut(line, ": ")
		groups = append(groups, flagGroup{title, strings.Fields(flags)})
	}
	return groups
}

// serveGroups returns the flag groups of the serve command.
func serveGroups(flags *pflag.FlagSet) []flagGroup {
	cluster, node := cmdline.NewFlagSet(""), cmdline.NewFlagSet("")
	workers.DeclareCluster(cluster)
	cmdline.DeclareNode(node)
	overNATS := cmdline.FlagNames(cluster)
	strategy := cmdline.Without(flags, slices.Concat(overNATS, cmdline.FlagNames(node), []string{"help", "metrics"}))
	return []flagGroup{{"Strategy", cmdline.FlagNames(strategy)}, {"Cluster over NATS (docs/many-machines.md)", overNATS}}
}

// groupedFlags is the minimum number of flags for which the help groups them by topic.
const groupedFlags = 30

func flagHelp(flags *pflag.FlagSet) string {
	rest := cmdline.NewFlagSet("")
	rest.AddFlagSet(flags)
	var groups []flagGroup
	switch {
	case flags.Lookup("cluster") != nil:
		groups = serveGroups(flags)
	case len(cmdline.FlagNames(flags)) < groupedFlags:
		return flagSection("Flags", rest)
	default:
		groups = flagGroups()
	}
	var b strings.Builder
	for _, group := range groups {
		set := cmdline.NewFlagSet("")
		set.SortFlags = false
		for _, name := range group.flags {
			if f := flags.Lookup(name); f != nil {
				set.AddFlag(f)
			}
		}
		b.WriteString(flagSection(group.title, set))
		rest = cmdline.Without(rest, group.flags)
	}
	b.WriteString(flagSection("Output and help", rest))
	return b.String()
}

func flagSection(title string, flags *pflag.FlagSet) string {
	if !flags.HasAvailableFlags() {
		return ""
	}
	shown := cmdline.NewFlagSet("")
	shown.SortFlags = flags.SortFlags
	flags.VisitAll(func(f *pflag.Flag) {
		if f.DefValue == "[]" { // Do not print an empty list as a default.
			copied := *f
			copied.DefValue, f = "", &copied
		}
		shown.AddFlag(f)
	})
	return fmt.Sprintf("\n\n%s:\n%s", title, strings.TrimRight(shown.FlagUsagesWrapped(helpWidth), "\n"))
}

// onlySimulated lists the run flags that only the simulator supports.
var onlySimulated = []string{"actions", "apart", "branch", "crash-model", "kill-process", "max-work", "no-actor-checks", "operations", "order", "pause-modules", "pauses", "preempt", "race", "service-time", "strict-actors", "wasm"}

// hide omits flags from a command's help. They are still parsed, so that using one produces a helpful error.
func hide(flags *pflag.FlagSet, names ...string) {
	for _, name := range names {
		flags.Lookup(name).Hidden = true
	}
}

// suited adapts a help text to the program. It fills in the program's workloads, and rewrites the examples to use the
// program's name and one of its services.
func suited(p *program.Program, text, program string) string {
	text = strings.ReplaceAll(text, "{workloads}", strings.Join(p.Workloads.Names(), ", "))
	if program != "eddy" {
		text = strings.ReplaceAll(text, "  eddy ", "  "+program+" ")
	}
	if names := p.Workloads.Names(); !slices.Contains(names, "broadcast") {
		ofChallenge := regexp.MustCompile(`(?m)^  .* --(challenge|only) .*\n`)
		text = align(strings.ReplaceAll(ofChallenge.ReplaceAllString(text, ""), " broadcast", " "+names[0]), program)
	}
	return reflowed(text)
}

// reflowed wraps the paragraphs of a help text. Indented lines stay as they are.
func reflowed(text string) string {
	var lines []string
	open := false // more words may be appended to the last line
	for _, line := range strings.Split(text, "\n") {
		if line == "" || line[0] == ' ' {
			lines, open = append(lines, line), false
			continue
		}
		for _, word := range strings.Fields(line) {
			last := len(lines) - 1
			if open && utf8.RuneCountInString(lines[last])+1+utf8.RuneCountInString(word) <= helpWidth {
				lines[last] += " " + word
				continue
			}
			lines, open = append(lines, word), true
		}
	}
	return strings.Join(lines, "\n")
}

// align lines up the descriptions that follow the example commands in one column.
func align(long, program string) string {
	lines := strings.Split(long, "\n")
	width := 0
	split := func(line string) (example, comment string, ok bool) {
		if !strings.HasPrefix(line, "  "+program+" ") {
			return "", "", false
		}
		example, comment, ok = strings.Cut(line[2:], "  ")
		return example, strings.TrimSpace(comment), ok
	}
	for _, line := range lines {
		if example, _, ok := split(line); ok {
			width = max(width, len(example))
		}
	}
	for i, line := range lines {
		if example, comment, ok := split(line); ok {
			lines[i] = fmt.Sprintf("  %-*s  %s", width, example, comment)
		}
	}
	return strings.Join(lines, "\n")
}

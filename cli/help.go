package cli

import (
	"embed"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"

	"github.com/spf13/cobra"

	"eddy/cli/cmdline"
	"eddy/cli/program"
	"eddy/internal/text/textfile"
)

const helpWidth = 79

//go:embed help
var helpPages embed.FS

// helpPage is a file in the help directory, which describes a command or a topic. Its first line is the usage and its
// second line is the summary. The text follows after an empty line.
//
// A line that begins with "--- " divides the text into two levels, and names the flags to list with the first one.
// --help prints the first level, and --help-all prints both. A line "{topic NAME}" includes the text of a topic.
type helpPage struct {
	use, summary string
	text         string   // the first level, or the whole text if there is only one
	flags        []string // the flags of the first level; empty if there is only one level
	details      string   // the second level
}

func readHelpPage(name string) (p helpPage) {
	p.use, p.text, _ = strings.Cut(strings.TrimSpace(textfile.Embedded(helpPages, "help/"+name+".txt")), "\n")
	p.summary, p.text, _ = strings.Cut(p.text, "\n\n")
	p.text, p.details, _ = strings.Cut(p.text, "\n\n--- ")
	flags, details, _ := strings.Cut(p.details, "\n\n")
	p.flags, p.details = strings.Fields(flags), details
	return p
}

// pageAnnotation is the key under which a command's annotations hold the name of its help page.
const pageAnnotation = "page"

// described fills in the help texts of cmd from a page in the help directory.
func described(name string, cmd *cobra.Command) *cobra.Command {
	page := readHelpPage(name)
	cmd.Use, cmd.Short, cmd.Long = page.use, page.summary, strings.TrimSpace(page.text+"\n\n"+page.details)
	cmd.Annotations = map[string]string{pageAnnotation: name}
	return cmd
}

// helper prints the help of a program's commands. It avoids cobra's templates, because they make the linker keep every
// method of every package, which slows down start-up.
type helper struct {
	program  *program.Program
	commands []subcommand // in the order in which the overview lists them
	all      bool         // whether --help-all was given
}

// install sets up the help of root and its subcommands, which must already have been added.
func (h *helper) install(root *cobra.Command) {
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
	full := root.HelpFunc()
	root.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		suitFlags(cmd.Flags(), root.Name())
		if text := h.firstLevel(cmd, slices.Contains(args, "-h")); text != "" && !h.all {
			_, _ = io.WriteString(cmd.OutOrStdout(), text)
			return
		}
		cmd.Long = suited(h.program, withTopics(cmd.Long), root.Name())
		full(cmd, args)
		if cmd == root {
			_, _ = io.WriteString(cmd.OutOrStdout(), topicList(root.Name()))
		}
	})
	root.SetHelpCommand(h.helpCommand())
	h.declareHelpAll(root)
}

const helpAll = "help-all"

// declareHelpAll adds --help-all to cmd and its subcommands. The flag also sets --help, so that cobra prints the help
// instead of running the command.
func (h *helper) declareHelpAll(cmd *cobra.Command) {
	if flags := cmd.Flags(); !cmd.DisableFlagParsing && flags.Lookup(helpAll) == nil { // A service may have its own flag.
		flags.BoolFunc(helpAll, "print the complete help", func(string) error {
			h.all = true
			return flags.Set("help", "true")
		})
		flags.Lookup(helpAll).Hidden = cmd.HasParent() && len(cmdline.FlagNames(flags)) < groupedFlags
	}
	for _, sub := range cmd.Commands() {
		h.declareHelpAll(sub)
	}
}

// firstLevel returns the short help of a command, or "" if the command has only its complete help. The description of a
// service has no levels, so it is shortened only if the user asked with -h.
func (h *helper) firstLevel(cmd *cobra.Command, dashH bool) string {
	var page helpPage
	switch name := cmd.Annotations[pageAnnotation]; {
	case name != "":
		page = readHelpPage(name)
	case dashH && len(cmdline.FlagNames(cmd.LocalFlags())) >= groupedFlags:
		page = servicePage(cmd.Long)
	}
	program := cmd.Root().Name()
	text := suited(h.program, page.text, program)
	switch {
	case !cmd.HasParent():
		return text + h.overview(cmd)
	case len(page.flags) == 0:
		return ""
	}
	return fmt.Sprintf("%s\n\nUsage:\n  %s%s\n\nMore help:\n%s", text, cmd.UseLine(), flagSection("Common flags", selected(cmd.LocalFlags(), page.flags)),
		columns([][2]string{
			{cmd.CommandPath() + " --" + helpAll, "all flags and details"},
			{program + " help TOPIC", strings.Join(helpTopics, ", ")},
		}))
}

// servicePage returns the first level for the description of a service: its first paragraph and its first examples.
func servicePage(description string) helpPage {
	paragraphs := strings.Split(strings.TrimSpace(description), "\n\n")
	page := helpPage{text: paragraphs[0], flags: []string{"strategy", "data", "cluster", "trace"}}
	if i := slices.IndexFunc(paragraphs, func(p string) bool { return strings.HasPrefix(p, "  ") }); i > 0 {
		page.text += "\n\n" + paragraphs[i]
	}
	return page
}

// overview lists the commands that most people need with their summaries, and only the names of the others.
func (h *helper) overview(root *cobra.Command) string {
	var b strings.Builder
	fmt.Fprintf(&b, "\n\nUsage:\n  %s COMMAND [flags]\n", root.Name())
	summaries := map[string]string{}
	var others []string
	for _, c := range root.Commands() {
		summaries[c.Name()] = c.Short
		if !c.Hidden && (c.GroupID == "" || c.GroupID == groupOthers) {
			others = append(others, c.Name())
		}
	}
	members := map[string][]string{}
	for _, c := range h.commands {
		members[c.group] = append(members[c.group], c.name)
	}
	for _, group := range []string{groupRun, groupInspect, groupBench, groupWrite} {
		fmt.Fprintf(&b, "\n%s\n", group)
		for _, name := range members[group] {
			fmt.Fprintf(&b, "  %-8s %s\n", name, summaries[name])
		}
	}
	fmt.Fprintf(&b, "\n%s\n", groupOthers)
	for line := range strings.Lines(wrapped(strings.Join(others, ", "), helpWidth-2)) {
		b.WriteString("  " + line)
	}
	fmt.Fprintf(&b, "\n  For Eddy's own developers: %s\n", strings.Join(members[groupDevelopers], ", "))
	b.WriteString("\nMore help:\n" + columns([][2]string{
		{root.Name() + " COMMAND --help", "a command's examples and flags"},
		{root.Name() + " help TOPIC", strings.Join(helpTopics, ", ")},
		{root.Name() + " --" + helpAll, "what each of the other commands does"},
	}))
	return b.String()
}

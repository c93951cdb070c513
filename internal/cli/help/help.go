// Package help prints the help of eddy's commands and topics. It owns the format of a help page ([Page]), the two
// levels of the help, the grouping of flags, and the adaptation of the texts to a user's program. The pages themselves
// are in cli/help.
package help

import (
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"
	"unicode"

	"github.com/spf13/cobra"

	"eddy/internal/base/textfile"
	"eddy/internal/cli/flagset"
	"eddy/internal/cli/program"
)

// helpWidth is the number of columns at which the help is wrapped.
const helpWidth = 79

// The headings under which the help lists the subcommands.
const (
	GroupRun        = "Run a cluster:"
	GroupInspect    = "Inspect its actors:"
	GroupBench      = "Benchmark configurations:"
	GroupWrite      = "Write a node:"
	GroupOthers     = "Other commands:"
	GroupDevelopers = "Tools for Eddy's own developers:"
)

// Pages holds the help texts, which are the files in the directory help of Files.
type Pages struct {
	Files fs.FS
}

// Page is a file in the help directory, which describes a command or a topic. Its first line is the usage and its
// second line is the summary. The text follows after an empty line.
//
// A line that begins with "--- " divides the text into two levels, and names the flags to list with the first one.
// --help prints the first level, and --help-all prints both. A line "{topic NAME}" includes the text of a topic.
type Page struct {
	use, summary string
	Text         string   // the first level, or the whole text if there is only one
	Flags        []string // the flags of the first level; empty if there is only one level
	details      string   // the second level
}

// Read returns the page with the given name.
func (pages Pages) Read(name string) Page {
	file := strings.TrimSpace(textfile.Embedded(pages.Files, "help/"+name+".txt"))
	use, rest, _ := strings.Cut(file, "\n")
	summary, rest, _ := strings.Cut(rest, "\n\n")
	text, rest, _ := strings.Cut(rest, "\n\n--- ")
	flags, details, _ := strings.Cut(rest, "\n\n")
	return Page{use: use, summary: summary, Text: text, Flags: strings.Fields(flags), details: details}
}

// pageAnnotation is the key under which a command's annotations hold the name of its help page.
const pageAnnotation = "page"

// Describe fills in the help texts of cmd from a page in the help directory.
func (pages Pages) Describe(name string, cmd *cobra.Command) *cobra.Command {
	page := pages.Read(name)
	cmd.Use = page.use
	cmd.Short = page.summary
	cmd.Long = strings.TrimSpace(page.Text + "\n\n" + page.details)
	cmd.Annotations = map[string]string{pageAnnotation: name}
	return cmd
}

// Printer prints the help of a program's commands. It avoids cobra's templates, because they make the linker keep every
// method of every package, which slows down start-up.
type Printer struct {
	Program *program.Program
	Pages   Pages
	Members map[string][]string   // the names of the commands in each group, in the order of the overview
	Sim     func() *cobra.Command // builds the command whose flags the topics list

	all bool // whether --help-all was given
}

// Install sets up the help of root and its subcommands, which must already have been added.
func (h *Printer) Install(root *cobra.Command) {
	usage := root.UsageFunc()
	root.SetUsageFunc(func(cmd *cobra.Command) error { return h.printUsage(cmd, usage) })

	full := root.HelpFunc()
	root.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		suitFlags(cmd.Flags(), root.Name())
		text := h.firstLevel(cmd, slices.Contains(args, "-h"))
		if text != "" && !h.all {
			_, _ = io.WriteString(cmd.OutOrStdout(), text)
			return
		}

		cmd.Long = Suited(h.Program, h.Pages.withTopics(cmd.Long), root.Name())
		full(cmd, args)
		if cmd == root {
			_, _ = io.WriteString(cmd.OutOrStdout(), h.Pages.topicList(root.Name()))
		}
	})

	root.SetHelpCommand(h.helpCommand())
	h.declareHelpAll(root)
}

// printUsage prints the output of cobra's usage function, with its list of flags replaced by [Pages.FlagHelp].
func (h *Printer) printUsage(cmd *cobra.Command, usage func(*cobra.Command) error) error {
	out := cmd.OutOrStderr()
	var text strings.Builder
	cmd.SetOut(&text)
	defer cmd.SetOut(out)
	if err := usage(cmd); err != nil {
		return err
	}

	flags := cmd.LocalFlags()
	listed := "\n\nFlags:\n" + strings.TrimRightFunc(flags.FlagUsages(), unicode.IsSpace)
	_, err := io.WriteString(out, strings.Replace(text.String(), listed, h.Pages.FlagHelp(flags), 1))
	return err
}

const helpAll = "help-all"

// declareHelpAll adds --help-all to cmd and its subcommands. The flag also sets --help, so that cobra prints the help
// instead of running the command.
func (h *Printer) declareHelpAll(cmd *cobra.Command) {
	flags := cmd.Flags()
	if !cmd.DisableFlagParsing && flags.Lookup(helpAll) == nil { // A service may have its own flag.
		flags.BoolFunc(helpAll, "print the complete help", func(string) error {
			h.all = true
			return flags.Set("help", "true")
		})
		flags.Lookup(helpAll).Hidden = cmd.HasParent() && len(flagset.Names(flags)) < groupedFlags
	}

	for _, sub := range cmd.Commands() {
		h.declareHelpAll(sub)
	}
}

// firstLevel returns the short help of a command, or "" if the command has only its complete help. The description of a
// service has no levels, so it is shortened only if the user asked with -h.
func (h *Printer) firstLevel(cmd *cobra.Command, dashH bool) string {
	var page Page
	switch name := cmd.Annotations[pageAnnotation]; {
	case name != "":
		page = h.Pages.Read(name)
	case dashH && len(flagset.Names(cmd.LocalFlags())) >= groupedFlags:
		page = servicePage(cmd.Long)
	}

	program := cmd.Root().Name()
	text := Suited(h.Program, page.Text, program)
	switch {
	case !cmd.HasParent():
		return text + h.overview(cmd)
	case len(page.Flags) == 0:
		return ""
	}

	common := flagSection("Common flags", selected(cmd.LocalFlags(), page.Flags))
	more := columns([][2]string{
		{cmd.CommandPath() + " --" + helpAll, "all flags and details"},
		{program + " help TOPIC", strings.Join(mainTopics, ", ")},
	})
	return fmt.Sprintf("%s\n\nUsage:\n  %s%s\n\nMore help:\n%s", text, cmd.UseLine(), common, more)
}

// servicePage returns the first level for the description of a service: its first paragraph and its first examples.
func servicePage(description string) Page {
	paragraphs := strings.Split(strings.TrimSpace(description), "\n\n")
	page := Page{Text: paragraphs[0], Flags: []string{"strategy", "data", "cluster", "trace"}}

	isExample := func(paragraph string) bool { return strings.HasPrefix(paragraph, "  ") }
	if i := slices.IndexFunc(paragraphs, isExample); i > 0 {
		page.Text += "\n\n" + paragraphs[i]
	}
	return page
}

// overview lists the commands that most people need with their summaries, and only the names of the others.
func (h *Printer) overview(root *cobra.Command) string {
	var b strings.Builder
	fmt.Fprintf(&b, "\n\nUsage:\n  %s COMMAND [flags]\n", root.Name())

	summaries := map[string]string{}
	var others []string
	for _, c := range root.Commands() {
		summaries[c.Name()] = c.Short
		isOther := c.GroupID == "" || c.GroupID == GroupOthers
		if isOther && !c.Hidden {
			others = append(others, c.Name())
		}
	}

	for _, group := range []string{GroupRun, GroupInspect, GroupBench, GroupWrite} {
		fmt.Fprintf(&b, "\n%s\n", group)
		for _, name := range h.Members[group] {
			fmt.Fprintf(&b, "  %-8s %s\n", name, summaries[name])
		}
	}

	fmt.Fprintf(&b, "\n%s\n", GroupOthers)
	for line := range strings.Lines(wrapped(strings.Join(others, ", "), helpWidth-2)) {
		b.WriteString("  " + line)
	}
	b.WriteString("\n")
	if names := h.Members[GroupDevelopers]; len(names) > 0 {
		fmt.Fprintf(&b, "  For Eddy's own developers: %s\n", strings.Join(names, ", "))
	}

	b.WriteString("\nMore help:\n" + columns([][2]string{
		{root.Name() + " COMMAND --help", "a command's examples and flags"},
		{root.Name() + " help TOPIC", strings.Join(mainTopics, ", ")},
		{root.Name() + " --" + helpAll, "what each of the other commands does"},
	}))
	return b.String()
}

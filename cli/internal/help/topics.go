package help

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"

	"github.com/spf13/cobra"

	"eddy/cli/internal/tables"
	"eddy/internal/text/suggest"
)

// Topics names the pages in help/topics. Their flags are those of the sim command.
var Topics = []string{"faults", "actors", "seeds", "actions", "sql", "limits"}

// Topic returns the page of one of the [Topics].
func (pages Pages) Topic(name string) Page {
	page := pages.Read("topics/" + name)
	page.Text = strings.Replace(page.Text, "{schema}", strings.ReplaceAll("  "+strings.ReplaceAll(strings.TrimSpace(tables.Schema), "\n", "\n  "), "  \n", "\n"), 1)
	return page
}

// withTopics replaces each "{topic NAME}" in a help text with the text of that topic.
func (pages Pages) withTopics(text string) string {
	for _, name := range Topics {
		text = strings.ReplaceAll(text, "{topic "+name+"}", pages.Topic(name).Text)
	}
	return text
}

// topicList returns the section of the complete help that lists the topics.
func (pages Pages) topicList(program string) string {
	var rows [][2]string
	for _, name := range Topics {
		rows = append(rows, [2]string{program + " help " + name, pages.Topic(name).summary})
	}
	return "\nHelp topics:\n" + columns(rows)
}

// helpCommand returns the help command, which prints the help of a command or a topic.
func (h *Printer) helpCommand() *cobra.Command {
	help := &cobra.Command{
		Use:   "help [command | topic]",
		Short: "Print the help of a command or a topic",
		Long:  "Help prints the help of a command, or one of these topics: " + strings.Join(Topics, ", ") + ".",
		ValidArgsFunction: func(help *cobra.Command, args []string, typed string) ([]cobra.Completion, cobra.ShellCompDirective) {
			var matches []cobra.Completion
			if cmd, rest, err := help.Root().Find(args); err == nil && len(rest) == 0 {
				for _, s := range h.Pages.helpSubjects(cmd) {
					if strings.HasPrefix(s.name, typed) {
						matches = append(matches, cobra.CompletionWithDesc(s.name, s.summary))
					}
				}
			}
			return matches, cobra.ShellCompDirectiveNoFileComp
		},
		RunE: h.runHelp,
	}
	help.Flags().BoolVar(&h.all, helpAll, false, "print the complete help")
	return help
}

func (h *Printer) runHelp(help *cobra.Command, args []string) error {
	root := help.Root()
	if len(args) > 0 && slices.Contains(Topics, args[0]) {
		page := h.Pages.Topic(args[0])
		flags := selected(h.Sim().Flags(), WithFaultFlags(page.Flags))
		suitFlags(flags, root.Name())
		_, err := io.WriteString(help.OutOrStdout(), Suited(h.Program, page.Text, root.Name())+flagSection("Flags", flags)+"\n")
		return err
	}
	cmd, _, err := root.Find(args)
	if err != nil {
		var names []string
		for _, s := range h.Pages.helpSubjects(root) {
			names = append(names, s.name)
		}
		return fmt.Errorf("unknown command or help topic %q%s", args[0], h.Pages.AdviceFor(root, args[0], names))
	}
	cmd.InitDefaultHelpFlag()
	cmd.InitDefaultVersionFlag()
	return cmd.Help()
}

// AdviceFor returns the end of an error about an unknown word in the place of a command or a topic. It names the known
// name that is closest to the word, or else the topic that mentions the word most often.
func (pages Pages) AdviceFor(root *cobra.Command, word string, known []string) string {
	word = strings.ToLower(word)
	if i := slices.IndexFunc(known, func(name string) bool { return strings.HasPrefix(word, name) }); i >= 0 {
		word = known[i]
	}
	topic, most := "", 0
	for _, name := range Topics {
		words := strings.FieldsFunc(pages.Topic(name).Text, func(r rune) bool { return !unicode.IsLetter(r) })
		if n := len(slices.DeleteFunc(words, func(w string) bool { return w != word })); n > most {
			topic, most = name, n
		}
	}
	if slices.Contains(Topics, word) {
		topic = word
	} else if topic == "" || suggest.Nearest(word, known) != "" {
		return suggest.Among(word, known)
	}
	return fmt.Sprintf("; see %s help %s, or %[1]s --help for the commands", root.Name(), topic)
}

// helpSubject is a command or a topic that the help command accepts as an argument.
type helpSubject struct{ name, summary string }

// helpSubjects returns the subcommands of cmd and, if it is the root command, the topics.
func (pages Pages) helpSubjects(cmd *cobra.Command) (subjects []helpSubject) {
	for _, c := range cmd.Commands() {
		if !c.Hidden {
			subjects = append(subjects, helpSubject{c.Name(), c.Short})
		}
	}
	if !cmd.HasParent() {
		for _, name := range Topics {
			subjects = append(subjects, helpSubject{name, pages.Topic(name).summary})
		}
	}
	return subjects
}

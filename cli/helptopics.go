package cli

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

// helpTopics names the pages in help/topics. Their flags are those of the sim command.
var helpTopics = []string{"faults", "actors", "seeds", "actions", "sql", "limits"}

func readTopic(name string) helpPage {
	page := readHelpPage("topics/" + name)
	page.text = strings.Replace(page.text, "{schema}", strings.ReplaceAll("  "+strings.ReplaceAll(strings.TrimSpace(tables.Schema), "\n", "\n  "), "  \n", "\n"), 1)
	return page
}

// withTopics replaces each "{topic NAME}" in a help text with the text of that topic.
func withTopics(text string) string {
	for _, name := range helpTopics {
		text = strings.ReplaceAll(text, "{topic "+name+"}", readTopic(name).text)
	}
	return text
}

// topicList returns the section of the complete help that lists the topics.
func topicList(program string) string {
	var rows [][2]string
	for _, name := range helpTopics {
		rows = append(rows, [2]string{program + " help " + name, readTopic(name).summary})
	}
	return "\nHelp topics:\n" + columns(rows)
}

// helpCommand returns the help command, which prints the help of a command or a topic.
func (h *helper) helpCommand() *cobra.Command {
	help := &cobra.Command{
		Use:   "help [command | topic]",
		Short: "Print the help of a command or a topic",
		Long:  "Help prints the help of a command, or one of these topics: " + strings.Join(helpTopics, ", ") + ".",
		ValidArgsFunction: func(help *cobra.Command, args []string, typed string) ([]cobra.Completion, cobra.ShellCompDirective) {
			var matches []cobra.Completion
			if cmd, rest, err := help.Root().Find(args); err == nil && len(rest) == 0 {
				for _, s := range helpSubjects(cmd) {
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

func (h *helper) runHelp(help *cobra.Command, args []string) error {
	root := help.Root()
	if len(args) > 0 && slices.Contains(helpTopics, args[0]) {
		page := readTopic(args[0])
		flags := selected((&simCommand{program: h.program}).cobra().Flags(), withFaultFlags(page.flags))
		suitFlags(flags, root.Name())
		_, err := io.WriteString(help.OutOrStdout(), suited(h.program, page.text, root.Name())+flagSection("Flags", flags)+"\n")
		return err
	}
	cmd, _, err := root.Find(args)
	if err != nil {
		var names []string
		for _, s := range helpSubjects(root) {
			names = append(names, s.name)
		}
		return fmt.Errorf("unknown command or help topic %q%s", args[0], adviceFor(root, args[0], names))
	}
	cmd.InitDefaultHelpFlag()
	cmd.InitDefaultVersionFlag()
	return cmd.Help()
}

// adviceFor returns the end of an error about an unknown word in the place of a command or a topic. It names the known
// name that is closest to the word, or else the topic that mentions the word most often.
func adviceFor(root *cobra.Command, word string, known []string) string {
	word = strings.ToLower(word)
	if i := slices.IndexFunc(known, func(name string) bool { return strings.HasPrefix(word, name) }); i >= 0 {
		word = known[i]
	}
	topic, most := "", 0
	for _, name := range helpTopics {
		words := strings.FieldsFunc(readTopic(name).text, func(r rune) bool { return !unicode.IsLetter(r) })
		if n := len(slices.DeleteFunc(words, func(w string) bool { return w != word })); n > most {
			topic, most = name, n
		}
	}
	if slices.Contains(helpTopics, word) {
		topic = word
	} else if topic == "" || suggest.Nearest(word, known) != "" {
		return suggest.Among(word, known)
	}
	return fmt.Sprintf("; see %s help %s, or %[1]s --help for the commands", root.Name(), topic)
}

// helpSubject is a command or a topic that the help command accepts as an argument.
type helpSubject struct{ name, summary string }

// helpSubjects returns the subcommands of cmd and, if it is the root command, the topics.
func helpSubjects(cmd *cobra.Command) (subjects []helpSubject) {
	for _, c := range cmd.Commands() {
		if !c.Hidden {
			subjects = append(subjects, helpSubject{c.Name(), c.Short})
		}
	}
	if !cmd.HasParent() {
		for _, name := range helpTopics {
			subjects = append(subjects, helpSubject{name, readTopic(name).summary})
		}
	}
	return subjects
}

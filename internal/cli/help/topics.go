package help

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"

	"github.com/spf13/cobra"

	"eddy/internal/base/prose"
	"eddy/internal/show/tables"
)

// Topics names the pages in help/topics. Their flags are those of the sim command.
var Topics = slices.Concat(mainTopics, referenceTopics)

var (
	// mainTopics are named in the first level of the help, which has one line for them.
	mainTopics = []string{"faults", "actors", "seeds", "actions", "sql", "limits"}

	// referenceTopics hold the exact rules to which the manual refers. The complete help lists them too.
	referenceTopics = []string{"views", "certainty", "ranking", "programs", "anomalies", "nats"}
)

// Topic returns the page of one of the [Topics].
func (pages Pages) Topic(name string) Page {
	schema := "  " + strings.ReplaceAll(strings.TrimSpace(tables.Schema), "\n", "\n  ")
	schema = strings.ReplaceAll(schema, "  \n", "\n") // Empty lines are not indented.

	page := pages.Read("topics/" + name)
	page.Text = strings.Replace(page.Text, "{schema}", schema, 1)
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
	topics := strings.Join(Topics, ", ")
	help := &cobra.Command{
		Use:               "help [command | topic]",
		Short:             "Print the help of a command or a topic",
		Long:              "Help prints the help of a command, or one of these topics: " + topics + ".",
		ValidArgsFunction: h.complete,
		RunE:              h.runHelp,
	}
	help.Flags().BoolVar(&h.all, helpAll, false, "print the complete help")
	return help
}

// complete returns the commands and topics that can follow args in the help command, and that begin with typed.
func (h *Printer) complete(
	help *cobra.Command, args []string, typed string,
) ([]cobra.Completion, cobra.ShellCompDirective) {
	cmd, rest, err := help.Root().Find(args)
	if err != nil || len(rest) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}

	var matches []cobra.Completion
	for _, s := range h.Pages.helpSubjects(cmd) {
		if strings.HasPrefix(s.name, typed) {
			matches = append(matches, cobra.CompletionWithDesc(s.name, s.summary))
		}
	}
	return matches, cobra.ShellCompDirectiveNoFileComp
}

// topicHelp returns the text of a topic, followed by its flags.
func (h *Printer) topicHelp(topic, program string) string {
	page := h.Pages.Topic(topic)
	flags := selected(h.Sim().Flags(), WithFaultFlags(page.Flags))
	suitFlags(flags, program)
	return Suited(h.Program, page.Text, program) + flagSection("Flags", flags) + "\n"
}

// runHelp prints the help of the topic or the command that args name.
func (h *Printer) runHelp(help *cobra.Command, args []string) error {
	root := help.Root()
	if len(args) > 0 && slices.Contains(Topics, args[0]) {
		_, err := io.WriteString(help.OutOrStdout(), h.topicHelp(args[0], root.Name()))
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

// AdviceFor returns the end of an error about a word that is neither a command nor a topic. It suggests the known name
// that is closest to the word, or else the topic that mentions the word most often.
func (pages Pages) AdviceFor(root *cobra.Command, word string, known []string) string {
	word = strings.ToLower(word)
	if i := slices.IndexFunc(known, func(name string) bool { return strings.HasPrefix(word, name) }); i >= 0 {
		word = known[i]
	}

	topic := pages.topicAbout(word)
	if slices.Contains(Topics, word) {
		topic = word
	} else if topic == "" || prose.Nearest(word, known) != "" {
		return prose.Suggest(word, known)
	}
	return fmt.Sprintf("; see %s help %s, or %[1]s --help for the commands", root.Name(), topic)
}

// topicAbout returns the topic that mentions word most often, or "" if none mentions it.
func (pages Pages) topicAbout(word string) (topic string) {
	most := 0
	for _, name := range Topics {
		words := strings.FieldsFunc(pages.Topic(name).Text, func(r rune) bool { return !unicode.IsLetter(r) })
		mentions := slices.DeleteFunc(words, func(w string) bool { return w != word })
		if len(mentions) > most {
			topic = name
			most = len(mentions)
		}
	}
	return topic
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

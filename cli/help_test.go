package cli

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/spf13/cobra"
)

// helpOf returns the output of --help for a command.
func helpOf(t *testing.T, cmd *cobra.Command) string {
	t.Helper()
	var text bytes.Buffer
	cmd.SetOut(&text)
	if err := cmd.Help(); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

func TestHelpFitsATerminalOf80Columns(t *testing.T) {
	lines := 0
	var look func(cmd *cobra.Command)
	look = func(cmd *cobra.Command) {
		for line := range strings.Lines(helpOf(t, cmd)) {
			lines++
			if line = strings.TrimRight(line, "\n"); utf8.RuneCountInString(line) > 80 {
				t.Errorf("%s: %q has %d columns", cmd.CommandPath(), line, utf8.RuneCountInString(line))
			}
		}
		for _, c := range cmd.Commands() {
			look(c)
		}
	}
	look(commandLine{program: eddy}.rootCommand())
	if lines < 500 {
		t.Errorf("only %d lines of help were looked at", lines)
	}
}

func TestHelpOfATestListsTheWorkloads(t *testing.T) {
	for _, name := range []string{"test", "sim", "bench"} {
		cmd, _, err := commandLine{program: eddy}.rootCommand().Find([]string{name})
		if err != nil || !strings.Contains(strings.Join(strings.Fields(helpOf(t, cmd)), " "), strings.Join(eddy.Workloads.Names(), ", ")) {
			t.Errorf("%s: %v\n%s", name, err, helpOf(t, cmd))
		}
	}
}

func TestReflowLeavesExamplesAlone(t *testing.T) {
	word := strings.Repeat("x", 40)
	got := reflowed(word + "\n" + word + " y\n\n  " + word + " " + word + "\nz")
	if want := word + "\n" + word + " y\n\n  " + word + " " + word + "\nz"; got != want {
		t.Errorf("%q", got)
	}
}

func TestHelpOfAServiceBeginsWithItsStrategy(t *testing.T) {
	cmd, _, err := commandLine{program: eddy}.rootCommand().Find([]string{"serve", "unique-ids"})
	if err != nil {
		t.Fatal(err)
	}
	help := flagHelp(cmd.LocalFlags())
	at := func(text string) int { return strings.Index(help, text) }
	if order := []int{at("Strategy:"), at("--strategy"), at("Cluster over NATS"), at("--id"), at("--log-level")}; order[0] < 0 || !slices.IsSorted(order) {
		t.Errorf("%v in %s", order, help)
	}
}

func TestShortHelpHasTheFlagsThatPeopleNeedMost(t *testing.T) {
	for _, arguments := range [][]string{{"test"}, {"sim"}, {"bench"}, {"serve", "kafka"}} {
		printed := map[string]string{}
		for _, flag := range []string{"-h", "--help"} {
			var text bytes.Buffer
			root := commandLine{program: eddy}.rootCommand()
			root.SetOut(&text)
			root.SetArgs(append(slices.Clone(arguments), flag))
			if err := root.Execute(); err != nil {
				t.Fatal(err)
			}
			printed[flag] = text.String()
		}
		short, whole := len(strings.Fields(printed["-h"])), len(strings.Fields(printed["--help"]))
		if short < 50 || short > 330 || whole < 2*short || !strings.Contains(printed["-h"], "--help") || strings.Contains(printed["--help"], "default [])") {
			t.Errorf("%q: %d words with -h, %d with --help:\n%s", arguments, short, whole, printed["-h"])
		}
	}
}

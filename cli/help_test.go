package cli

import (
	"bytes"
	"io"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"eddy/cli/builtin"
	"eddy/internal/cli/help"
	"eddy/internal/cli/program"
	"eddy/internal/test/eddytest"
	"eddy/testbench"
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
	t.Parallel()
	lines := 0
	check := func(args string) {
		for line := range strings.Lines(printedBy(t, eddy, args)) {
			lines++
			if line = strings.TrimRight(line, "\n"); utf8.RuneCountInString(line) > 80 {
				t.Errorf("%s: %q has %d columns", args, line, utf8.RuneCountInString(line))
			}
		}
	}
	var look func(path string, cmd *cobra.Command)
	look = func(path string, cmd *cobra.Command) {
		check("help " + path)
		check("help --help-all " + path)
		for _, c := range cmd.Commands() {
			look(path+" "+c.Name(), c)
		}
	}
	look("", commandLine{program: eddy}.rootCommand())
	for _, topic := range help.Topics {
		check("help " + topic)
	}
	if lines < 500 {
		t.Errorf("only %d lines of help were looked at", lines)
	}
}

func TestOverviewDescribesGlomersAmongTheMainCommands(t *testing.T) {
	t.Parallel()
	main, _, _ := strings.Cut(printedBy(t, eddy, "--help"), help.GroupOthers)
	eddytest.ExpectMatches(t, main, `glomers Test a solution of Gossip Glomers`)
}

func TestHelpOmitsEmptyDefaults(t *testing.T) {
	t.Parallel()
	for _, command := range []string{"check", "glomers", "replay", "sim", "serve broadcast"} {
		help := strings.Join(strings.Fields(printedBy(t, eddy, "help --help-all "+command)), " ")
		if strings.Contains(help, "(default )") || strings.Contains(help, "(default [])") {
			t.Errorf("the help of %s shows an empty default:\n%s", command, help)
		}
	}
}

func TestHelpOfATestListsTheWorkloads(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"test", "sim", "bench"} {
		cmd, _, err := commandLine{program: eddy}.rootCommand().Find([]string{name})
		if err != nil || !strings.Contains(strings.Join(strings.Fields(helpOf(t, cmd)), " "), strings.Join(eddy.Workloads.Names(), ", ")) {
			t.Errorf("%s: want the list of workloads in the help, got the error %v and:\n%s", name, err, helpOf(t, cmd))
		}
	}
}

func TestHelpOfAServiceBeginsWithItsStrategy(t *testing.T) {
	t.Parallel()
	cmd, _, err := commandLine{program: eddy}.rootCommand().Find([]string{"serve", "unique-ids"})
	if err != nil {
		t.Fatal(err)
	}
	help := pages.FlagHelp(cmd.LocalFlags())
	at := func(text string) int { return strings.Index(help, text) }
	if order := []int{at("Strategy:"), at("--strategy"), at("Cluster over NATS"), at("--id"), at("--log-level")}; order[0] < 0 || !slices.IsSorted(order) {
		t.Errorf("%v in %s", order, help)
	}
}

// printedBy returns what a program prints for a command line that asks for help or for completions.
func printedBy(t *testing.T, p *program.Program, line string) string {
	t.Helper()
	var text bytes.Buffer
	args := strings.Fields(line)
	root := commandLine{p, args}.rootCommand()
	root.SetOut(&text)
	root.SetErr(io.Discard)
	root.SetArgs(args)
	if err := root.Execute(); err != nil {
		t.Fatalf("%s: %v", line, err)
	}
	return text.String()
}

func TestFirstLevelOfHelpFitsIn60Lines(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"test", "sim", "bench", "play"} {
		help := printedBy(t, eddy, name+" --help")
		if lines := strings.Count(help, "\n"); lines > 60 || !strings.Contains(help, "eddy "+name+" --help-all") {
			t.Errorf("%s: %d lines:\n%s", name, lines, help)
		}
		if help != printedBy(t, eddy, name+" -h") || help != printedBy(t, eddy, "help "+name) {
			t.Errorf("%s: -h, --help and the help command differ", name)
		}
		for _, flag := range pages.Read(name).Flags {
			if !strings.Contains(help, "      --"+flag+" ") {
				t.Errorf("%s: the page names --%s, which the help does not list", name, flag)
			}
		}
	}
}

func TestCompleteHelpAndCompletionKnowEveryFlag(t *testing.T) {
	t.Parallel()
	for _, line := range []string{"test", "sim", "bench", "play", "trace", "serve kafka"} {
		cmd, _, err := commandLine{program: eddy}.rootCommand().Find(strings.Fields(line))
		if err != nil {
			t.Fatal(err)
		}
		help, completions := printedBy(t, eddy, line+" --help-all"), printedBy(t, eddy, "__complete "+line+" --")
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if !f.Hidden && (!strings.Contains(help, " --"+f.Name+" ") || !strings.Contains(completions, "--"+f.Name+"\t")) {
				t.Errorf("%s: --%s is missing from the help or the completions", line, f.Name)
			}
		})
		if strings.Contains(help, "{topic") || strings.Contains(help, "\n--- ") || strings.Contains(help, "default [])") {
			t.Errorf("%s: the help has markup:\n%s", line, help)
		}
	}
}

func TestShortHelpOfAServiceNeedsDashH(t *testing.T) {
	t.Parallel()
	short, whole := printedBy(t, eddy, "serve kafka -h"), printedBy(t, eddy, "serve kafka --help")
	if n := len(strings.Fields(short)); n < 50 || n > 330 || len(strings.Fields(whole)) < 2*n || !strings.Contains(short, "--strategy") {
		t.Errorf("-h:\n%s\n--help:\n%s", short, whole)
	}
}

func TestOnlyEddyHasTheCommandsForItsDevelopers(t *testing.T) {
	t.Parallel()
	eddytest.ExpectMatches(t, eddytest.Output(t, "--help"), "For Eddy's own developers: hunt, mutate")

	help, _ := runProject(t, "dropping", "--help")
	eddytest.ExpectMatches(t, help, "More help")
	eddytest.ExpectNone(t, help, "developers|hunt|mutate")

	imports, err := exec.Command("go", "list", "-deps", ".", "./builtin").Output()
	if err != nil || strings.Contains(string(imports), "/developer\n") {
		t.Errorf("the programs of users link the package developer, or go list has failed: %v", err)
	}
}

func TestOverviewNamesEveryCommand(t *testing.T) {
	t.Parallel()
	help := printedBy(t, eddy, "--help")
	_, list, _ := strings.Cut(help, "Usage:")
	words := strings.Fields(strings.ReplaceAll(list, ",", ""))
	for _, c := range (commandLine{program: eddy}).rootCommand().Commands() {
		if slices.Contains(words, c.Name()) == c.Hidden {
			t.Errorf("%s, hidden %t:\n%s", c.Name(), c.Hidden, help)
		}
	}
}

func TestOverviewHasExamplesThatSuitTheProgram(t *testing.T) {
	t.Parallel()
	own, err := newProgram([]Service{builtin.Echo()}, "")
	if err != nil {
		t.Fatal(err)
	}
	defer own.Loader.Close()
	for p, examples := range map[*program.Program][]string{
		eddy: {"test broadcast --time-limit 20 --nemesis partition", "trace --state n1 --at 4s", "'gossip/link/*:mailbox=1,256'"},
		own:  {"test echo --time-limit 20 --nemesis partition", "trace --state n1 --at 4s", "'**:mailbox=1,256'"},
	} {
		help := printedBy(t, p, "--help")
		for _, example := range examples {
			if !strings.Contains(help, example) {
				t.Errorf("%q is missing:\n%s", example, help)
			}
		}
		if p == own && strings.Contains(help, "challenge") {
			t.Errorf("a program without broadcast shows its challenge:\n%s", help)
		}
	}
}

func TestTopicsListTheirFlags(t *testing.T) {
	t.Parallel()
	for _, name := range help.Topics {
		text := printedBy(t, eddy, "help "+name)
		for _, flag := range help.WithFaultFlags(pages.Topic(name).Flags) {
			if !strings.Contains(text, "      --"+flag+" ") {
				t.Errorf("%s: --%s is missing", name, flag)
			}
		}
		if !strings.Contains(printedBy(t, eddy, "__complete help "+name[:3]), name+"\t") {
			t.Errorf("%s is not completed", name)
		}
	}
	options := testbench.Defaults(nil)
	for _, f := range options.Faults.All() {
		if !strings.Contains(pages.Topic("faults").Text, "\n  "+f.Name+" ") {
			t.Errorf("the topic faults does not describe %s", f.Name)
		}
	}
}

func TestMistypedTopicGetsASuggestion(t *testing.T) {
	t.Parallel()
	err := commandLine{eddy, []string{"help", "fualts"}}.execute()
	if err == nil || !strings.Contains(err.Error(), "did you mean faults?") {
		t.Errorf("got the error %v, want one that suggests faults", err)
	}
}

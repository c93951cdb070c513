package cli

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"eddy/actor/node"
	"eddy/cli/builtin"
	"eddy/cli/service"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/command"
	"eddy/internal/cli/flagset"
	"eddy/internal/cli/help"
	"eddy/testbench"
	"eddy/workload"
	workloads "eddy/workload/builtin"
	"eddy/workload/report"
)

func TestServicesThatNoCommandCanBeMadeOfAreRefusedByName(t *testing.T) {
	t.Parallel()
	rejecting := func(*pflag.FlagSet) service.Build {
		return func() (node.Service, error) { return nil, errors.New("--size 0: must be above 0") }
	}
	twice := func(set *pflag.FlagSet) service.Build {
		set.Int("size", 1, "")
		set.Int("size", 1, "")
		return nil
	}
	for _, c := range []struct {
		name   string
		change func(*Service)
		want   string
	}{
		{"no name", func(s *Service) { s.Workload.Name = "" }, "a workload has no name: set its Name field"},
		{"no checker", func(s *Service) { s.Workload.Checker.Check = nil }, `workload "echo" is missing a checker: set Checker.Check`},
		{"no generator", func(s *Service) { s.Workload.NewGenerator = nil }, `workload "echo" is missing a generator`},
		{"no calls", func(s *Service) { s.Workload.Calls = nil }, `workload "echo" is missing calls`},
		{"a name that is no word", func(s *Service) { s.Workload.Name = "my echo" }, `workload "my echo": Name must consist of lower-case letters, digits and hyphens`},
		{"a call less", func(s *Service) { s.Workload.Checker.Fs = []string{"echo", "shout"} }, `workload "echo" has an operation "shout" in Checker.Fs that is missing from Calls`},
		{"no type of reply", func(s *Service) { s.Workload.Calls[0].Reply = workload.Schema{} }, `workload "echo": the call for "echo" has no reply type: set Reply.Type, such as "echo_ok"`},
		{"no kind of field", func(s *Service) { s.Workload.Calls[0].Reply.Kind = nil }, `the kind of the reply field "echo": set Reply.Kind`},
		{"a flag twice", func(s *Service) { s.Flags = twice }, "service echo cannot declare its flags: echo flag redefined: size"},
		{"nil for a service", func(s *Service) { s.Flags = service.Fixed(nil) }, "service echo: the function returned by Flags returned a nil service"},
		{"bad defaults", func(s *Service) { s.Flags = rejecting }, "service echo does not accept its own defaults: --size 0: must be above 0"},
		{"no build", func(s *Service) { s.Flags = func(*pflag.FlagSet) service.Build { return nil } }, "service echo: Flags returned nil"},
		{"a challenge of others", func(s *Service) { s.Best = map[string]service.Strategy{"3d": {}} }, "service echo: Best names the challenge 3d"},
	} {
		s := builtin.Echo()
		c.change(&s)
		if _, err := newProgram([]Service{builtin.Broadcast(), s}, ""); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v; want %s", c.name, err, c.want)
		}
	}
	if _, err := newProgram([]Service{builtin.Echo(), builtin.Echo()}, ""); err == nil || !strings.Contains(err.Error(), `two services have a workload named "echo"`) {
		t.Errorf("twice the same: %v", err)
	}
	if _, err := newProgram(nil, ""); err == nil {
		t.Error("a program without services was made")
	}
}

func TestTheServicesThatComeWithEddyAreTestedByTheWorkloadsThatDo(t *testing.T) {
	t.Parallel()
	served, listed := eddy.Workloads.Names(), workloads.Workloads().Names()
	slices.Sort(served)
	slices.Sort(listed)
	if !slices.Equal(served, listed) {
		t.Errorf("services for %v, workloads %v", served, listed)
	}
}

func TestAProgramKnowsOnlyTheServicesThatItWasGiven(t *testing.T) {
	t.Parallel()
	p, err := newProgram([]Service{builtin.Echo()}, "")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := p.Services.Named("broadcast"); err == nil || p.ChallengeNumbers()[0] != "1" || len(p.Challenges) != 1 {
		t.Errorf("broadcast: %v; challenges %v", err, p.ChallengeNumbers())
	}
}

// The examples in the help must be commands that work with this program.
func TestHelpNamesServicesThatTheProgramHas(t *testing.T) {
	t.Parallel()
	p, err := newProgram([]Service{builtin.Echo()}, "")
	if err != nil {
		t.Fatal(err)
	}
	root := (commandLine{program: p}).rootCommand()
	for _, c := range root.Commands() {
		for line := range strings.Lines(printedBy(t, p, "help --help-all "+c.Name())) {
			if strings.HasPrefix(line, "  eddy ") && (strings.Contains(line, "broadcast") || strings.Contains(line, "3d")) {
				t.Errorf("%s: got %q, want no example with broadcast or 3d", c.Name(), line)
			}
		}
	}
}

func TestAProgramOfOneWorkloadDoesNotAskWhich(t *testing.T) {
	t.Parallel()
	p, err := newProgram([]Service{builtin.Echo()}, "")
	if err != nil {
		t.Fatal(err)
	}
	o := testbench.Defaults(p.Workloads)
	flags := flagset.New("")
	cmdline.Declare(flags, &o)
	if _, err := (&command.Task{Program: p}).Resolve(flags, nil, nil, &o, &report.Meta{}); err != nil || o.Workload != "echo" {
		t.Errorf("the workload is %q, %v", o.Workload, err)
	}
}

func TestACommandLineBuildsOnlyWhatItNames(t *testing.T) {
	t.Parallel()
	root := (commandLine{eddy, []string{"serve", "echo"}}).rootCommand()
	if all := root.Commands(); len(all) != 1 || len(all[0].Commands()) != 1 || all[0].Commands()[0].Name() != "echo" {
		t.Errorf("%d commands", len(all))
	}
	if all := (commandLine{eddy, []string{"serve", "ecko"}}).rootCommand().Commands()[0].Commands(); len(all) != len(eddy.Services.Names()) {
		t.Errorf("a misspelled service is compared with %d services", len(all))
	}
}

func TestNodesGetTheWholePathOfTheirData(t *testing.T) {
	// Not parallel, because it changes the working directory.
	o := testbench.Defaults(eddy.Workloads)
	o.Workload = "lin-kv"
	t.Chdir(t.TempDir())
	here, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := eddy.ServeItself(&o, []string{"--data", "d"}); err != nil || !slices.Equal(o.Args[len(o.Args)-2:], []string{"--data", filepath.Join(here, "d")}) {
		t.Errorf("got %q, %v, want arguments that end with --data %s", o.Args, err, filepath.Join(here, "d"))
	}
}

func TestExamplesInTheHelpNameTheProgram(t *testing.T) {
	t.Parallel()
	for _, c := range (commandLine{program: eddy}).rootCommand().Commands() {
		for line := range strings.Lines(help.Suited(eddy, c.Long, "node")) {
			if strings.HasPrefix(line, "  eddy ") || strings.Contains(line, " ./eddy ") {
				t.Errorf("%s: got %q, want examples that name the program instead of eddy", c.Name(), line)
			}
		}
	}
}

func TestFlagsInTheHelpNameTheProgram(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"test", "sim"} {
		root := (commandLine{program: eddy}).rootCommand()
		var text strings.Builder
		root.Use = "node"
		root.SetOut(&text)
		root.SetArgs([]string{name, "--help"})
		if err := root.Execute(); err != nil {
			t.Fatal(err)
		}
		if help := strings.Join(strings.Fields(text.String()), " "); !strings.Contains(help, "(default: node") {
			t.Errorf("want a default that names the program, \"(default: node\", got:\n%s", help)
		}
	}
}

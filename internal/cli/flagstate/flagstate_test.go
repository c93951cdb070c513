package flagstate

import (
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/spf13/pflag"

	"eddy/actor/node"
	"eddy/cli/service"
)

// The tests are not parallel, because the state of the package belongs to the process.

// serviceOf returns a service with the given flags. The function build may be nil.
func serviceOf(declare func(*pflag.FlagSet), build func() error) service.Service {
	BeginCommand()
	return service.Service{Flags: func(flags *pflag.FlagSet) service.Build {
		declare(flags)
		return func() (node.Service, error) {
			if build == nil {
				return nil, nil
			}
			return nil, build()
		}
	}}
}

// mustLoad loads the arguments in a line, as a command does.
func mustLoad(t *testing.T, s service.Service, line string) Hold {
	t.Helper()
	args := strings.Fields(line)
	_, hold, err := Load(s, args, func(declare Flags) (node.Service, error) {
		flags := pflag.NewFlagSet("node", pflag.ContinueOnError)
		flags.SetOutput(io.Discard)
		build := declare(flags)
		flags.Int("mailbox", 0, "")
		flags.String("log-level", "", "")
		if err := flags.Parse(args); err != nil {
			return nil, err
		}
		return build()
	})
	if err != nil {
		t.Fatal(err)
	}
	return hold
}

func errorOf(hold Hold) error {
	release, err := hold()
	release()
	return err
}

func TestRunsWithEqualFlagsShareATurnAndTurnsFollowTheOrderOfArrival(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var size int
		s := serviceOf(func(f *pflag.FlagSet) { f.IntVar(&size, "size", 0, "") }, nil)
		lines := []string{
			"--size 1", "--size=1 --mailbox 5", "--size 2", "--size 1", "--size 1 --log-level info", "--size 2",
		}
		var holds []Hold
		for _, line := range lines {
			holds = append(holds, mustLoad(t, s, line))
		}

		// Each run takes one second.
		type run struct{ start, size int }
		began, runs := time.Now(), make([]run, len(lines))
		for i, hold := range holds {
			go func() {
				release, _ := hold()
				defer release()
				runs[i].start = int(time.Since(began).Seconds())
				time.Sleep(time.Second)
				runs[i].size = size
			}()
			synctest.Wait()
		}

		Declare(s, pflag.NewFlagSet("help", pflag.ContinueOnError))
		if want := []run{{0, 1}, {0, 1}, {1, 2}, {2, 1}, {3, 1}, {1, 2}}; !slices.Equal(runs, want) {
			t.Errorf("the runs have the starts and sizes %v, want %v", runs, want)
		}
	})
}

func TestEddysOwnServicesTakeNoTurns(t *testing.T) {
	s := serviceOf(func(f *pflag.FlagSet) { f.Int("size", 0, "") }, nil)
	release, _ := mustLoad(t, s, "")()
	defer release()

	s.Builtin = true
	Declare(s, pflag.NewFlagSet("help", pflag.ContinueOnError))
	if mustLoad(t, s, "--size 1") != nil {
		t.Error("the runs of a built-in service must hold their flags")
	}
}

// Every command builds the defaults first, also eddy serve.
func TestDeclareUndoesADefaultThatBuildHasDerived(t *testing.T) {
	set := pflag.NewFlagSet("", pflag.ContinueOnError)
	retry := set.Int("retry", 0, "")
	s := serviceOf(func(f *pflag.FlagSet) { f.AddFlagSet(set) }, func() error {
		*retry = 5
		return nil
	})

	mustLoad(t, s, "")
	Declare(s, pflag.NewFlagSet("serve", pflag.ContinueOnError))
	if *retry != 0 {
		t.Errorf("--retry is %d before it is parsed, want 0", *retry)
	}
}

func TestServicesThatShareFlagsDoNotGetEachOthersValues(t *testing.T) {
	set := pflag.NewFlagSet("", pflag.ContinueOnError)
	size := set.Int("size", 1, "")
	set.Var(listValue(new([]string)), "list", "")
	declare := func(f *pflag.FlagSet) { f.AddFlagSet(set) }
	first, second := serviceOf(declare, nil), serviceOf(declare, nil)

	mustLoad(t, first, "--size 2 --list x")
	err := errorOf(mustLoad(t, second, ""))
	if *size != 1 {
		t.Errorf("the second service has --size %d, want 1", *size)
	}
	if err == nil || !strings.HasPrefix(err.Error(), "--list ") {
		t.Errorf("the second service gets %v, want an error that names --list", err)
	}
}

// closures is a flag value whose variable only its functions can reach.
type closures struct {
	set  func(string)
	show func() string
}

func (c closures) String() string { return c.show() }
func (c closures) Type() string   { return "list" }

func (c closures) Set(text string) error {
	c.set(text)
	return nil
}

// listValue returns a flag value that appends to a list, and so cannot return to its default.
func listValue(list *[]string) pflag.Value {
	return &closures{
		set:  func(text string) { *list = append(*list, text) },
		show: func() string { return strings.Join(*list, ",") },
	}
}

func TestNewCommandKeepsOnlyWhatTheProgramHasAssigned(t *testing.T) {
	assigned, other := 1, 1
	hidden := func(string) error { return nil }
	s := serviceOf(func(f *pflag.FlagSet) {
		f.IntVar(&assigned, "assigned", assigned, "")
		f.IntVar(&other, "other", other, "")
		f.Func("hidden", "", hidden)
	}, nil)

	mustLoad(t, s, "--assigned 2 --other 2 --hidden x")
	assigned = 3
	BeginCommand()
	if err := errorOf(mustLoad(t, s, "")); err != nil {
		t.Error(err)
	}
	if assigned != 3 || other != 1 {
		t.Errorf("the variables are %d and %d, want 3 and 1", assigned, other)
	}
}

func TestHoldReportsABuildThatFailsLaterAndFreesItsTurn(t *testing.T) {
	var failure error
	s := serviceOf(func(f *pflag.FlagSet) { f.Int("size", 0, "") }, func() error { return failure })
	first, second := mustLoad(t, s, "--size 1"), mustLoad(t, s, "--size 2")

	failure = errors.New("the file is gone")
	if err := errorOf(first); !errors.Is(err, failure) {
		t.Errorf("got %v, want the error of Build", err)
	}

	failure = nil
	if err := errorOf(second); err != nil {
		t.Error(err)
	}
}

func TestRestoringATimeLeavesTheLocalZoneAlone(t *testing.T) {
	start := time.Unix(0, 0)
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.Var((*timeValue)(&start), "start", "")
	if v := newVariable(flags.Lookup("start")); len(v.memory) != 1 {
		t.Errorf("%d objects are saved, want only the time", len(v.memory))
	}
}

type timeValue time.Time

func (*timeValue) String() string   { return "" }
func (*timeValue) Type() string     { return "time" }
func (*timeValue) Set(string) error { return nil }

package cli

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"eddy/internal/bench/ranking"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/command"
	"eddy/internal/cli/flagset"
	"eddy/testbench"
	"eddy/workload/report"
)

func TestZeroIsNoCountWhereAFlagGivesIt(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ flag, value, want string }{
		{"node-count", "0", "--node-count 0: expected an integer from 1 to 100000"},
		{"key-count", "0", "--key-count 0: expected an integer of at least 1"},
		{"max-work", "0", "--max-work 0: expected a positive integer, such as 10; the limit cannot be turned off"},
		{"bin", "", `--bin "": expected the path of a program that runs a node`},
	} {
		o := testbench.Defaults(eddy.Workloads)
		flags := pflag.NewFlagSet("", pflag.ContinueOnError)
		cmdline.Declare(flags, &o)
		if err := flags.Set(c.flag, c.value); err != nil {
			t.Fatal(err)
		}
		if err := cmdline.CheckValues(flags, &o); err == nil || err.Error() != c.want {
			t.Errorf("--%s %q: got the error %v, want %q", c.flag, c.value, err, c.want)
		}
	}
}

func TestFlagsThatDoNothingAreWarnedOf(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ workload, flag, value, want string }{
		{"broadcast", "loss-rate", "0.1", "--loss-rate has no effect without --nemesis loss."},
		{"broadcast", "key-count", "5", "--key-count has no effect on the workload broadcast; it applies to kafka, txn-rw-register, txn-list-append, lock."},
		{"kafka", "key-count", "5", ""},
		{"lock", "key-count", "5", ""},
		{"kafka", "max-txn-length", "5", "--max-txn-length has no effect on the workload kafka; it applies to txn-rw-register, txn-list-append."},
		{"echo", "topology", "line", "--topology has no effect on the workload echo; it applies to broadcast."},
		{"lin-kv", "consistency-models", "read-committed", "--consistency-models has no effect on the workload lin-kv; it applies to txn-rw-register, txn-list-append."},
	} {
		o := testbench.Defaults(eddy.Workloads)
		o.Workload = c.workload
		flags := pflag.NewFlagSet("", pflag.ContinueOnError)
		cmdline.Declare(flags, &o)
		if err := flags.Set(c.flag, c.value); err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(cmdline.Unused(eddy.Workloads, flags, &o), " "); got != c.want {
			t.Errorf("%s --%s %q: got %q, want %q", c.workload, c.flag, c.value, got, c.want)
		}
	}
}

func TestOtherFlagsThanTheOfficialMakeNoTargetMet(t *testing.T) {
	t.Parallel()
	c, err := eddy.Challenge("3d")
	if err != nil {
		t.Fatal(err)
	}
	for _, given := range []struct {
		flag, value string
		want        string
	}{{"rate", "10", "--rate 10"}, {"rate", "100", ""}, {"seed", "7", ""}, {"nemesis", "partition", "--nemesis partition"}, {"time-limit", "20s", ""}} {
		o := testbench.Defaults(eddy.Workloads)
		flags := pflag.NewFlagSet("", pflag.ContinueOnError)
		cmdline.Declare(flags, &o)
		if err := flags.Set(given.flag, given.value); err != nil {
			t.Fatal(err)
		}
		unofficial, err := c.ApplyTo(flags, eddy.Workloads)
		if got := strings.Join(unofficial, " "); err != nil || got != given.want || o.NodeCount != 25 {
			t.Errorf("--%s %s: unofficial %q, %d nodes, %v", given.flag, given.value, got, o.NodeCount, err)
		}
	}
}

func TestRunsAreRepeatedUpToTheFirstThatFails(t *testing.T) {
	t.Parallel()
	for failing, want := range map[int]int{9: 3, 1: 2, 0: 1} {
		made := 0
		err := command.Repeated(io.Discard, 3, func(i int) error {
			made++
			if i == failing {
				return command.ExitStatus(1)
			}
			return nil
		})
		if made != want || (err != nil) != (failing < 3) {
			t.Errorf("the run %d fails: %d made, %v", failing, made, err)
		}
	}
}

func TestDefaultConcurrencyFitsTheGroupsOfTheWorkload(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ workload, given, want string }{
		{"lin-kv", "", "2n"}, {"lin-kv", "1n", "1n"}, {"lin-kv", "20", "20"}, {"broadcast", "", "1n"},
	} {
		o := testbench.Defaults(eddy.Workloads)
		flags := pflag.NewFlagSet("", pflag.ContinueOnError)
		cmdline.Declare(flags, &o)
		if c.given != "" {
			if err := flags.Set("concurrency", c.given); err != nil {
				t.Fatal(err)
			}
		}
		_, err := (&command.Task{Program: eddy}).Resolve(flags, []string{c.workload}, nil, &o, &report.Meta{})
		if err != nil || o.Concurrency != c.want {
			t.Errorf("%s --concurrency %q: %s, %v", c.workload, c.given, o.Concurrency, err)
		}
		if err := o.Validate(); (err == nil) != (c.given != "1n") {
			t.Errorf("%s --concurrency %q: %v", c.workload, c.given, err)
		}
	}
}

func TestMembersAreNodesOfTheRun(t *testing.T) {
	t.Parallel()
	o := testbench.Defaults(eddy.Workloads)
	o.Workload, o.NodeCount, o.Concurrency = "lin-kv", 3, "2n"
	const want = "--members n99: there is no such node; choose from n0, n1, n2"
	if _, err := eddy.NewSimulation(o, []string{"--members", "n1,n99"}, report.Meta{}); err == nil || err.Error() != want {
		t.Errorf("eddy sim: %v", err)
	}
	if _, err := eddy.ServeItself(&o, []string{"--members", "n1,n99"}); err == nil || err.Error() != want {
		t.Errorf("eddy test: %v", err)
	}
	if _, err := eddy.NewSimulation(o, []string{"--members", "n1,n2"}, report.Meta{}); err != nil {
		t.Error(err)
	}
}

func TestOrderedRunsWarnOfWhatOnlyTimedFaultsHeed(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ flags, want string }{
		{"--operations 5 --nemesis kill --kill-targets one", "--kill-targets has no effect with --operations or --search exhaustive"},
		{"--operations 5 --p-loss 0.1", "--p-loss has no effect with --operations or --search exhaustive"},
		{"--operations 5 --nemesis kill --rate 50 --latency 10", ""},
		{"--nemesis kill --kill-targets one", ""},
	} {
		o := testbench.Defaults(eddy.Workloads)
		o.Workload = "broadcast"
		flags := flagset.New("")
		cmdline.Declare(flags, &o)
		if err := flags.Parse(strings.Fields(c.flags)); err != nil {
			t.Fatal(err)
		}
		if got := cmdline.Unused(eddy.Workloads, flags, &o); len(got) > 0 != (c.want != "") || len(got) > 0 && !strings.HasPrefix(got[0], c.want) {
			t.Errorf("%s: got %q, want a warning that begins with %q, or none if that is empty", c.flags, got, c.want)
		}
	}
}

func TestAComparisonWarnsOfOptionsOfFaultsThatNoPointHas(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ args, want string }{
		{"--loss-rate 0.5", "--loss-rate has no effect without --nemesis loss"},
		{"--vary loss-rate=0.1,0.5", "--loss-rate has no effect without --nemesis loss"},
		{"--vary loss-rate=0.1,0.5 --nemesis loss", ""},
		{"--vary nemesis=loss,kill --loss-rate 0.5", ""},
		{"--nemesis loss --vary operations=3,5 --loss-rate 0.5", "--loss-rate has no effect with --operations or --search exhaustive"},
	} {
		o := new(testbench.Defaults(eddy.Workloads))
		var vary []ranking.Axis
		flags := pflag.NewFlagSet("", pflag.ContinueOnError)
		cmdline.Declare(flags, o)
		flags.Var(cmdline.Axes{To: &vary}, "vary", "")
		err := flags.Parse(strings.Fields(c.args))
		axes, wrong := cmdline.PlaceAxes(eddy.Services, eddy.Workloads, o, vary)
		if err != nil || wrong != nil {
			t.Fatal(err, wrong)
		}
		if got := cmdline.UnusedOfAxes(flags, axes, o); len(got) > 0 != (c.want != "") || len(got) > 0 && !strings.HasPrefix(got[0], c.want) {
			t.Errorf("%s: got %q, want a warning that begins with %q, or none if that is empty", c.args, got, c.want)
		}
	}
}

func TestSpacesInAListOfNamesChangeNothing(t *testing.T) {
	t.Parallel()
	for given, want := range map[string]string{"partition, loss ,": "partition|loss", " ": "", "partition loss": "partition loss"} {
		o, _, err := cmdline.Parse(eddy.Workloads, []string{"broadcast", "--nemesis", given})
		if got := strings.Join(o.Nemesis, "|"); err != nil || got != want {
			t.Errorf("--nemesis %q is %q, %v", given, got, err)
		}
	}
}

func TestARunWhoseHistoryNeedsMuchMemoryIsAnnounced(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		workload, bin string
		rate          float64
		want          string
	}{{"broadcast", "node", 1000, "needs about 7 GiB of memory"}, {"broadcast", "node", 100, ""}, {"broadcast", "", 1000, ""}, {"lin-kv", "node", 1000, ""}} {
		o := testbench.Defaults(eddy.Workloads)
		o.Workload, o.Bin, o.Rate, o.TimeLimit = c.workload, c.bin, c.rate, 100*time.Second
		if warned := strings.Join(cmdline.Growing(&o), ""); !strings.Contains(warned, c.want) || c.want == "" && warned != "" {
			t.Errorf("%s at %v: %q", c.workload, c.rate, warned)
		}
	}
}

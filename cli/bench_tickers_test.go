package cli

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"eddy/internal/cli/cmdline"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

func TestBenchTreatsTheIntervalOfATickerAsAProtocolSetting(t *testing.T) {
	testscale.WideOnly(t) // It builds a program for the simulator.
	t.Parallel()
	node, err := filepath.Abs("../examples/gset")
	if err != nil {
		t.Fatal(err)
	}

	run := eddytest.Shell(t)
	expect := func(args string, wantStatus int, patterns ...string) {
		t.Helper()
		output, status := run("'my tools/eddy' bench --quiet " + args)
		if status != wantStatus {
			t.Errorf("%s: the exit status is %d, want %d:\n%s", args, status, wantStatus, output)
		}
		eddytest.ExpectMatches(t, output, patterns...)
	}

	small := "g-set --node-count 3 --rate 20 --time-limit 3 --recovery 2s --seeds 3 " +
		cmdline.Shell([]string{"--bin", node})
	winner := []string{`Use interval=200ms for ticker\. It sends [\d.]+ messages per op`, `msgs/op`}
	expect(small+" --vary ticker:interval=50ms,200ms --csv stored.csv", 0, winner...)
	expect("stored.csv", 0, winner...)
	expect("--replay stored.csv", 0, winner...)
	expect(small+" --vary '**:interval=50ms..800ms' --goal 'messages-per-op, max < 300ms'", 0,
		`Tried ([6-9]|\d\d) configurations`, `No\s+\*\*:interval\s+was\s+tried\s+between`)
	expect(small+" --vary set:interval=50ms,200ms", 2, `set\s+has\s+no\s+interval`)
	expect(small+" --vary 's*:interval=50ms,200ms'", 2, `matched\s+no\s+ticker`)
}

func TestTheTickersOfServicesHaveAFixedInterval(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ workload, flags, flag string }{
		{"broadcast", "--strategy batch", "--interval"},
		{"broadcast", "--strategy paced", "--interval"},
		{"broadcast", "--strategy push-pull", "--interval"},
		{"g-counter", "", "--interval"},
		{"g-counter", "--strategy seq-kv --write behind", "--interval"},
		{"lin-kv", "", "--latency"},
	} {
		t.Run(c.workload+" "+c.flags, func(t *testing.T) {
			t.Parallel()
			run := eddytest.Shell(t)
			sim := "'my tools/eddy' sim " + c.workload +
				" --seed 1 --node-count 3 --concurrency 6 --rate 50 --time-limit 1"
			output, status := run(sim + " --actor '**:interval=70ms' -- " + c.flags)
			if status != 2 {
				t.Errorf("the exit status is %d, want 2:\n%s", status, output)
			}
			eddytest.ExpectMatches(t, output, `matched\s+no\s+ticker`)

			_, actors, _ := strings.Cut(output, "are:")
			ticker := regexp.MustCompile(`\S*ticker`).FindString(actors)
			output, _ = run(sim + " --actor " + ticker + ":interval=70ms -- " + c.flags)
			eddytest.ExpectMatches(t, output, `is\s+fixed:\s+use\s+the\s+service's\s+flag\s+`+c.flag)
		})
	}
}

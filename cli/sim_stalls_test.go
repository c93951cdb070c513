package cli

import (
	"regexp"
	"strings"
	"testing"

	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

// Seed 3 has stalls, and seed 1 has none.
func TestStallsAreOffWhereARunMeasuresTiming(t *testing.T) {
	t.Parallel()
	run := eddytest.Shell(t)
	const short = "broadcast --time-limit 2 --seed 3 "
	for flags, want := range map[string]bool{
		short:                                    true,
		short + "--latency 50 --nemesis loss":    true,
		short + "--concurrency 2n":               true,
		short + "--jitter 1ms --stalls on":       true,
		short + "--seed 1 --stalls random":       true,
		"--challenge 3b --seed 3":                true,
		"--challenge 5b --time-limit 1 --seed 3": true,
		short + "--jitter 50us":                  false,
		short + "--seed 1":                       false,
		short + "--stalls off":                   false,
		short + "--availability total":           false,
		short + "--jitter 1ms":                   false,
		short + "--actor '**:service-time=1ms'":  false,
		short + "--recovery 5s":                  false,
		short + "--concurrency 1n":               false,
		short + "--actions '1s cut n1 n2'":       false,
		"--challenge 3e --seed 3":                false,
	} {
		if out, status := run("'my tools/eddy' sim --no-store " + flags); status != 0 || strings.Contains(out, "actor stalls") != want {
			t.Errorf("%s: exit status %d, expected stalls: %v\n%s", flags, status, want, out)
		}
	}
	for flags, want := range map[string]string{
		"sim broadcast --stalls yes":                     "expected on, off, or a comma-separated list",
		"sim broadcast --stalls on --bin .":              "--stalls cannot be used with --bin",
		"test broadcast --engine builtin --stalls on":    "--stalls works only in eddy sim",
		"sim broadcast --seed 1 --stalls n1:none@1s+1ms": "The stall of none on n1 had no effect",
	} {
		if out, _ := run("'my tools/eddy' " + flags); !strings.Contains(out, want) {
			t.Errorf("%s does not say %q:\n%s", flags, want, out)
		}
	}
}

func TestASeedIsTheSameRunAloneInASweepAndFromItsFiles(t *testing.T) {
	testscale.CheckOnly(t)
	t.Parallel()
	run := eddytest.Shell(t)
	metrics := regexp.MustCompile(`(?m)^  (operations|messages per op|values|stable latency) .*$`)
	for _, flags := range []string{"", "--stalls off", "--concurrency 1n"} {
		start := "'my tools/eddy' sim broadcast --seed 3 --time-limit 3 --rate 30 --p-loss 0.5 " + flags
		const nodes = " -- --strategy flood --ack none"
		alone, _ := run(start + nodes)
		sweep, _ := run(start + " --seeds 1 --no-shrink" + nodes)
		_, command, _ := strings.Cut(sweep, "  replay  ")
		command, _, _ = strings.Cut(command, "\n")
		replayed, _ := run(command)
		want := strings.Join(metrics.FindAllString(alone, -1), "\n")
		for _, out := range []string{sweep, replayed} {
			if got := strings.Join(metrics.FindAllString(out, -1), "\n"); got != want || want == "" {
				t.Errorf("%s: the run alone has\n%s\nbut another has\n%s", flags, want, out)
			}
		}
		if out, status := run("'my tools/eddy' trace --state n1 --at 1s"); status != 0 {
			t.Errorf("%s: the stored run is not repeated:\n%s", flags, out)
		}
	}
}

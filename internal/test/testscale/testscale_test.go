package testscale_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"eddy/internal/test/testscale"
)

func TestSeedsRejectsSizesThatDecrease(t *testing.T) {
	for _, c := range []struct {
		short, usual, check uint64
		valid               bool
	}{{1, 2, 3, true}, {2, 2, 2, true}, {10, 2, 100, false}, {1, 5, 4, false}} {
		func() {
			defer func() {
				if failure := recover(); (failure == nil) != c.valid {
					t.Errorf("%+v: the panic is %v", c, failure)
				}
			}()
			testscale.Seeds(c.short, c.usual, c.check)
		}()
	}
}

func TestSweepFollowsTheLevelAndTheOffset(t *testing.T) {
	t.Setenv("EDDY_SEED_OFFSET", "10")
	for level, want := range map[string][]uint64{"": {10, 11}, "1": {10, 11, 12}, "deep": {10, 11, 12, 13}} {
		t.Setenv("EDDY_CHECK", level)
		if testing.Short() {
			want = want[:1]
		}
		if got := slices.Collect(testscale.Sweep(1, 2, 3, 4)); !slices.Equal(got, want) {
			t.Errorf("EDDY_CHECK=%s: the seeds are %d, want %d", level, got, want)
		}
	}
}

// A flag that selects tests by name or overrides their seeds would silently shorten a test that is renamed or added.
func TestCIRunsEveryTestInFull(t *testing.T) {
	script, err := os.ReadFile("../../../.ci/run")
	if err != nil {
		t.Fatal(err)
	}
	text := strings.ReplaceAll(string(script), "\\\n", " ")
	for _, want := range []string{
		`packages=\$\(go list -tags check \./\.\.\. \| grep -vxF "\$\(go list "\$\{with_processes\[@\]\}" "\$clusters"\)"\)`,
		`EDDY_CHECK=1 go test -tags check .* \$packages \| tee \S+`,
		`EDDY_CHECK=1 go test -tags check .* "\$clusters"`,
		`EDDY_CHECK=deep EDDY_SEED_OFFSET=\$offset go test -tags check .* "\$@"`,
		`EDDY_CHECK=1 go test -race -tags check .* "\$\{with_processes\[@\]\}"`,
		`EDDY_CHECK=1 go test -race -tags check .* \./actor`,
	} {
		if !regexp.MustCompile(`(?m)` + want + `$`).MatchString(text) {
			t.Errorf(".ci/run has no command that matches %s", want)
		}
	}
	selects := regexp.MustCompile(` -(run|skip|eddy\.seeds)\b`)
	for line := range strings.Lines(text) {
		_, flags, isTest := strings.Cut(line, "go test")
		if isTest && selects.MatchString(flags) && !strings.Contains(flags, " -fuzz ") {
			t.Errorf("this command of .ci/run selects tests or seeds: %s", strings.TrimSpace(line))
		}
	}
}

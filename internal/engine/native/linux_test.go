//go:build linux && check

package native

import (
	"context"
	"maps"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"eddy/internal/engine/guest"
	"eddy/internal/test/testscale"
	"eddy/testbench/engine/sim"
)

// knownDifferences lists the cases in testdata/linux whose outcome in the simulator differs from that on Linux. For
// a feature that is not simulated, it also holds the name that the report uses. docs/server.md lists all of them.
var knownDifferences = map[string]struct{ outcome, feature string }{
	"differs/gomaxprocs":  {outcome: "1"},
	"differs/file-time":   {outcome: "false"},
	"differs/proc-pid":    {outcome: "no such file or directory"},
	"differs/cpu-clock":   {"invalid argument", "a CPU-time or alarm clock"},
	"differs/timerfd":     {"function not implemented", "a kernel timer"},
	"differs/epoll":       {"operation not permitted", "epoll on a socket"},
	"differs/urgent-data": {"operation not supported", "MSG_OOB"},
	"differs/timestamps":  {"protocol not available", "socket option 29 of level 1"},
	"differs/sendfile":    {"invalid argument", "sendfile or splice"},
}

// parseOutcomes returns the outcome of each case in the output of testdata/linux.
func parseOutcomes(output string) map[string]string {
	outcomes := make(map[string]string)
	for line := range strings.Lines(output) {
		name, outcome, _ := strings.Cut(strings.TrimSpace(line), ": ")
		outcomes[name] = outcome
	}
	return outcomes
}

// outcomesOnLinux runs testdata/linux as an ordinary program.
func outcomesOnLinux(t *testing.T) map[string]string {
	program := filepath.Join(t.TempDir(), "linux")
	build := exec.Command("go", "build", "-C", "testdata/linux", "-buildvcs=false", "-o", program)
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("go build: %v\n%s", err, out)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	command := exec.CommandContext(ctx, program, "real")
	command.Dir, command.Env = t.TempDir(), []string{"GODEBUG=multipathtcp=0"}
	command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	out, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("on Linux: %v, after these cases had finished:\n%s", err, out)
	}
	return parseOutcomes(string(out))
}

func TestProgramsBehaveAsOnLinux(t *testing.T) {
	linux := outcomesOnLinux(t)
	p, err := Build{}.Load("testdata/linux", cacheDir())
	if err != nil {
		t.Fatal(err)
	}
	for name := range knownDifferences {
		if linux[name] == "" {
			t.Errorf("the known difference %s is not a case", name)
		}
	}
	for seed := range testscale.Seeds(1, 1, 4) {
		o := options("echo")
		o.Seed, o.Rate, o.TimeLimit = seed, 1, 10*time.Second
		var output strings.Builder
		config := guest.Config{Log: func(_ string, text []byte) { output.Write(text) }}
		out := sim.Run(o, guest.NewCluster(o.Nodes(), []guest.Executable{p}, config).Config())
		if out.Err != nil || len(out.Results.Problems) > 0 {
			t.Fatalf("seed %d: error %v, problems %+v, output:\n%s", seed, out.Err, out.Results.Problems, &output)
		}
		simulated := parseOutcomes(output.String())
		unsupported := slices.DeleteFunc(out.Meta.Warnings, func(w string) bool {
			return !strings.Contains(w, "does not support")
		})
		for _, name := range slices.Sorted(maps.Keys(linux)) {
			got, want := simulated[name], linux[name]
			known, differs := knownDifferences[name]
			switch {
			case strings.HasPrefix(want, "panic"):
				t.Errorf("%s on Linux: %s", name, want)
			case want == "unavailable":
				t.Logf("%s cannot be compared on this machine", name)
			case differs && got != known.outcome:
				t.Errorf("seed %d, %s: %q, want %q (Linux: %q)", seed, name, got, known.outcome, want)
			case !differs && got != want:
				t.Errorf("seed %d, %s:\nsimulator: %s\nLinux:     %s", seed, name, got, want)
			}
			if known.feature != "" {
				i := slices.IndexFunc(unsupported, func(w string) bool { return strings.Contains(w, known.feature) })
				if i < 0 || !strings.Contains(unsupported[i], known.outcome) {
					t.Fatalf("seed %d, %s: no warning names the feature and its error: %q", seed, name, unsupported)
				}
				unsupported = slices.Delete(unsupported, i, i+1)
			}
		}
		if len(unsupported) > 0 {
			t.Errorf("seed %d: unexpected warnings: %q", seed, unsupported)
		}
	}
}

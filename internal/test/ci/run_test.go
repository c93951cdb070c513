//go:build unix

package ci

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"eddy/internal/test/inputs"
)

const script = "../../../.ci/run"

// fakeTool replaces go and the other programs that the script needs. It prints the environment of tests, and fails if
// its arguments contain $FAIL. If $REAL_GO is set, that program lists the packages.
const fakeTool = `#!/bin/sh
[ "$1" != test ] || echo "level=$EDDY_CHECK offset=$EDDY_SEED_OFFSET"
[ "$1" != test ] || echo "command: go $*"
[ "$1" != test ] || echo "cache key: $TMPDIR $CGO_ENABLED $GOFLAGS"
case "$*" in *"$FAIL"*) exit 3 ;; esac
[ -z "$REAL_GO" ] || case "$1" in list | env) exec "$REAL_GO" "$@" ;; esac
[ "$1" != --version ] || echo 999
`

// run runs the script with fake tools, which fail for arguments that contain fail.
func run(t *testing.T, fail string, args ...string) (output string, status int) {
	t.Helper()
	tools := t.TempDir()
	for _, name := range []string{"go", "gofmt", "gcc", "python3", "node", "cargo", "jq", "sqlite3"} {
		if err := os.WriteFile(filepath.Join(tools, name), []byte(fakeTool), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	command := exec.Command("bash", append([]string{inputs.Declare(script)}, args...)...)
	command.Env = append(os.Environ(), "PATH="+tools+":"+os.Getenv("PATH"), "FAIL="+fail)
	out, err := command.CombinedOutput()
	if command.ProcessState == nil {
		t.Fatal(err)
	}
	return string(out), command.ProcessState.ExitCode()
}

// matches returns the first group of each match of a pattern.
func matches(pattern, text string) (found []string) {
	for _, match := range regexp.MustCompile(`(?m)`+pattern).FindAllStringSubmatch(text, -1) {
		found = append(found, match[1])
	}
	return found
}

func listed(t *testing.T, args ...string) []string {
	t.Helper()
	out, status := run(t, "never", append([]string{"--list"}, args...)...)
	if status != 0 {
		t.Fatalf("--list %q: status %d:\n%s", args, status, out)
	}
	return matches(`^(\S+)`, out)
}

func TestEveryStepIsInTheGateOrInWideOrInDeep(t *testing.T) {
	text, err := os.ReadFile(script)
	if err != nil {
		t.Fatal(err)
	}
	every, defined := listed(t), matches(`^step_(\S+)\(\)`, string(text))
	if !slices.Equal(slices.Sorted(slices.Values(every)), slices.Sorted(slices.Values(defined))) {
		t.Errorf("the table lists %q, but the script defines %q", every, defined)
	}
	for _, set := range []string{"wide", "deep"} {
		isOther := func(step string) bool { return !strings.HasPrefix(step, set+"-") }
		if got, want := listed(t, set), slices.DeleteFunc(slices.Clone(every), isOther); !slices.Equal(got, want) {
			t.Errorf("the set %s is %q, expected %q", set, got, want)
		}
	}

	gate := listed(t, "--from", every[0])
	if got := slices.Concat(gate, listed(t, "wide"), listed(t, "deep")); !slices.Equal(got, every) {
		t.Errorf("the default selection and the two sets have %q, expected %q", got, every)
	}
}

func TestFailurePrintsCommandThatResumes(t *testing.T) {
	// The failing command is neither the first nor the last one of the step "tools".
	out, status := run(t, "internal/perf/codec", "otlp", "tools", "gofmt", "vet", "gofmt")
	if started := matches(`^== (\w+)`, out); status != 1 || !slices.Equal(started, []string{"gofmt", "vet", "tools"}) {
		t.Fatalf("status %d:\n%s", status, out)
	}
	resume := matches(`resume with: bash \.ci/run (.*)$`, out)
	if len(resume) != 1 {
		t.Fatalf("expected one command that resumes:\n%s", out)
	}
	out, status = run(t, "never", strings.Fields(resume[0])...)
	if passed := matches(`^-- (\w+)`, out); status != 0 || !slices.Equal(passed, []string{"tools", "otlp"}) {
		t.Errorf("%s: status %d:\n%s", resume[0], status, out)
	}
}

func TestOffsetReachesOnlyTheDeepStepsAndIsResumed(t *testing.T) {
	t.Setenv("EDDY_SEED_OFFSET", "5")
	out, _ := run(t, "overload", "otlp", "deep-overload", "--offset=700")
	if got := matches(`^(level=.*)`, out); !slices.Equal(got, []string{"level= offset=", "level=deep offset=700"}) ||
		!strings.Contains(out, "--from deep-overload otlp deep-overload --offset 700\n") {
		t.Errorf("unexpected output:\n%s", out)
	}
}

func TestInvalidArgumentsRunNothing(t *testing.T) {
	for want, args := range map[string][]string{
		`unknown step or set "test"`:          {"gofmt", "test"},
		`unknown step or set ""`:              {""},
		`unknown step or set "*"`:             {"*"},
		`unknown flag "--form"`:               {"--form", "vet"},
		`--from needs the name of a step`:     {"--from"},
		`--offset needs a number`:             {"deep", "--offset", "-1"},
		`applies only to the deep steps`:      {"--offset", "1"},
		`unknown step "quick"`:                {"--from=quick"},
		`"race" is not part of the selection`: {"--from", "race", "quick"},
	} {
		if out, status := run(t, "never", args...); status != 2 || !strings.Contains(out, want) || strings.Contains(out, "==") {
			t.Errorf("%q: status %d, expected 2 and %q:\n%s", args, status, want, out)
		}
	}
}

func TestRunsKeepTheKeysOfTheTestCache(t *testing.T) {
	temporary := t.TempDir()
	t.Setenv("TMPDIR", temporary)
	t.Setenv("CGO_ENABLED", "1")
	key := func(selection string) string {
		out, _ := run(t, "never", selection)
		return strings.Join(matches(`^cache key: (.*)`, out), "\n")
	}
	if first, second := key("otlp"), key("otlp"); first == "" || first != second {
		t.Errorf("two runs of a step have the environments %q and %q", first, second)
	}
	if got := key("quick"); !strings.HasPrefix(got, temporary+" 1 ") || strings.Contains(got, "flags=") || strings.Contains(got, "-exec") {
		t.Errorf("quick has the environment %q, so it shares nothing with go test", got)
	}
}

// A flag such as -vet=off would hide a failure that users see.
func TestGateRunsTheTestsAsTheREADMEDoes(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	readme, err := os.ReadFile("../../../README.md")
	if err != nil {
		t.Fatal(err)
	}
	want := matches("^```sh\n.*\n(.*)", string(readme))[:1]

	// The second step selects the environment of a long run.
	out, _ := run(t, "never", "short", "otlp")
	out, _, _ = strings.Cut(out, "== otlp")
	if got := matches(`^command: (.*)`, out); !slices.Equal(got, want) {
		t.Errorf("the step runs %q, want %q", got, want)
	}
	if got := matches(`(-vet|flags=|-tags|-short|level=\S)`, out); len(got) > 0 {
		t.Errorf("the step has the settings %q:\n%s", got, out)
	}

	// Most packages run only in this step, so it has the temporary directory of macOS.
	for _, dir := range matches(`^cache key: (.*?/tmp) `, out) {
		if _, err := os.Readlink(dir); err == nil {
			return
		}
	}
	t.Errorf("TMPDIR is not a link:\n%s", out)
}

func TestWorkflowRunsEveryStepOfTheGateAndOfWideOnce(t *testing.T) {
	text, err := os.ReadFile("../../../.github/workflows/gate.yml")
	if err != nil {
		t.Fatal(err)
	}
	got := strings.Fields(strings.Join(matches(`(?:steps:|run: \.ci/run) ([\w -]+)`, string(text)), " "))
	if want := listed(t, "all", "wide"); !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))) {
		t.Errorf("the workflow runs %q, but the two sets have %q", got, want)
	}
}

func TestRunEndsWithTheCPUTimeOfEachStep(t *testing.T) {
	out, _ := run(t, "never", "quick")
	if got := matches(`^ +\d+ s CPU +\d+ s  step (\w+)$`, out); len(got) != len(listed(t, "quick")) {
		t.Errorf("the times of %q are in\n%s", got, out)
	}
}

func TestTimedKeepsTheResultOfATestAndNotesItsTimes(t *testing.T) {
	root := t.TempDir()
	dir := filepath.Join(root, "100%R")
	if err := os.Mkdir(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	times := filepath.Join(root, "times")

	command := exec.Command(inputs.Declare("../../../.ci/timed"), "sh", "-c", `echo "$GOFLAGS"; echo failed >&2; exit 3`)
	command.Dir = dir
	command.Env = append(command.Environ(), "CI_ROOT="+root, "CI_TIMES="+times, `GOFLAGS=-v '-exec="a b"'`)
	out, _ := command.CombinedOutput() // The status is checked below.
	if status := command.ProcessState.ExitCode(); status != 3 || string(out) != "-v\nfailed\n" {
		t.Errorf("got status %d and the output %q", status, out)
	}

	noted, err := os.ReadFile(times)
	if !regexp.MustCompile(`^(\d+[.,]\d ){3}100%R\n$`).Match(noted) {
		t.Errorf("the times are %q (%v)", noted, err)
	}
}

func TestWorkflowsUseTheNewestReleaseOfTheModulesGo(t *testing.T) {
	module, err := os.ReadFile("../../../go.mod")
	if err != nil {
		t.Fatal(err)
	}
	want := matches(`^go (\d+\.\d+)`, string(module))

	for _, name := range []string{"gate.yml", "first-run.yml"} {
		text, err := os.ReadFile("../../../.github/workflows/" + name)
		if err != nil {
			t.Fatal(err)
		}
		if got := matches(`go-version: "(.*)".*\n +check-latest: true`, string(text)); !slices.Equal(got, want) {
			t.Errorf("%s uses the newest release of Go %q, want %q", name, got, want)
		}
	}
}

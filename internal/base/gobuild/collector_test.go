package gobuild

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"eddy/internal/base/sysmem"
)

func TestLimitsOfTheCompilersStayBelowHalfOfTheMemory(t *testing.T) {
	limited := 0
	for _, memory := range []float64{0, 1 << 30, 4 << 30, 8 << 30, 24 << 30, 1 << 40} {
		for _, compilers := range []int{1, 2, 8, 128} {
			variables := collectorVariables(nil, compilers, memory)
			if variables == nil {
				continue
			}
			limited++

			var mebibytes float64
			if _, err := fmt.Sscanf(strings.Join(variables, " "), "GOGC=off GOMEMLIMIT=%fMiB", &mebibytes); err != nil {
				t.Fatalf("%q: %v", variables, err)
			}
			limit := mebibytes * (1 << 20)
			if sum := limit * float64(compilers+1); sum >= memory/2 || limit < limitMin {
				t.Errorf("%d compilers and the go command get %q on a machine with %g bytes", compilers, variables, memory)
			}
		}
	}
	if limited < 10 {
		t.Errorf("only %d machines get the variables", limited)
	}
}

func TestParallelismOfTheUserCountsAsCompilers(t *testing.T) {
	for flags, want := range map[string]int{"-v": runtime.GOMAXPROCS(0), "-p=64 -pgo=3": 64, "-p=3 --p=5": 5} {
		if got := compilersFor(strings.Fields(flags)); got != want {
			t.Errorf("GOFLAGS=%s: got %d compilers, want %d", flags, got, want)
		}
	}
}

func TestCompilerCollectsLessUnlessTheUserHasChosen(t *testing.T) {
	if _, err := exec.LookPath("sh"); err != nil || collectorVariables(nil, 1, sysmem.Usable()) == nil {
		t.Skip("the test needs a shell, and enough memory for the variables")
	}

	// The go command runs each tool through this script.
	scripts := t.TempDir()
	log := filepath.Join(scripts, "log")
	script := filepath.Join(scripts, "tool.sh")
	text := `echo "$GOGC,${GOMEMLIMIT:+limit}" >>"$LOG"; exec "$@"`
	if err := os.WriteFile(script, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct{ percent, limit, want string }{
		{"", "", "off,limit"},
		{"150", "", "150,"},
		{"", "1GiB", ",limit"},
	} {
		t.Setenv("GOGC", c.percent)
		t.Setenv("GOMEMLIMIT", c.limit)
		_ = os.Remove(log) // It is missing in the first round.

		dir := writeFiles(t, map[string]string{"go.mod": "module node\n", "main.go": "package main\nfunc main() {}\n"})
		target := Target{
			Paths: true,
			Cache: t.TempDir(),
			Env:   []string{"GOFLAGS=-p=1", "LOG=" + log},
			Flags: []string{fmt.Sprintf("-toolexec=sh '%s'", script)},
		}
		if _, err := target.Build(dir); err != nil {
			t.Fatal(err)
		}

		seen, err := os.ReadFile(log)
		if err != nil {
			t.Fatal(err)
		}
		for tool := range strings.FieldsSeq(string(seen)) {
			if tool != c.want {
				t.Errorf("%+v: a tool has got %q", c, tool)
			}
		}
		if got := os.Getenv("GOGC") + os.Getenv("GOMEMLIMIT"); got != c.percent+c.limit {
			t.Errorf("%+v: a node would inherit %q", c, got)
		}
	}
}

// writeFiles returns a new directory with files of the given names and contents.
func writeFiles(t *testing.T, files map[string]string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

package vet

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"eddy/internal/test/testscale"
)

// habits builds testdata/habits in a module of its own, and returns its directory.
func habits(t *testing.T, tags string) string {
	testscale.CheckOnly(t) // It builds a program and eddyvet.
	files := map[string]string{
		"go.mod": replacingModule, "go.work": "go 1.27.0\nuse (\n.\nEDDY\n)\n",
	}
	for name := range strings.FieldsSeq("main.go main_test.go harmless.go misleading.go separate.go sharing.go") {
		text, err := os.ReadFile(filepath.Join("testdata", "habits", name))
		if err != nil {
			t.Fatal(err)
		}
		files[name] = string(text)
	}
	dir := project(t, files)
	if text, status := shell(t, dir, "go build -ldflags=-w -o node -tags="+tags); status != 0 {
		t.Fatalf("the build exited with %v, want 0:\n%v", status, text)
	}
	return dir
}

// shell runs a command line, and returns its output and its exit status.
func shell(t *testing.T, dir, line string) (string, int) {
	command := exec.Command("sh", "-c", line)
	command.Dir = dir
	out, err := command.CombinedOutput()
	if command.ProcessState == nil {
		t.Fatal(err)
	}
	return string(out), command.ProcessState.ExitCode()
}

const simulate = "./node sim broadcast --challenge 3c --apart --seed 8 --no-store --quiet"

// verdictLines has a command of each kind, all with a long partition, and the beginning of the line with its verdict.
var verdictLines = map[string]string{
	simulate: "(IN)?VALID|UNKNOWN",
	"./node glomers --only 3c --seeds 0 --quiet":                                                  "glomers:",
	"./node bench broadcast --challenge 3c --apart --seed 8 --seeds 1 --vary latency=1,5 --quiet": "Caution",
}

func TestHarmlessHabitsGetTheVerdictOfProcesses(t *testing.T) {
	testscale.WideOnly(t)
	dir := habits(t, "")
	for habit := range strings.FieldsSeq("none mapreply mapbatch mapsend mapcall rand ids log slog stderr zap zapdev nlog fatal") {
		for _, forget := range []bool{false, true} {
			want := 0
			if forget || habit == "fatal" {
				want = 1
			}
			for command := range verdictLines {
				line := fmt.Sprintf("HABIT=%s FORGET=%v %s", habit, forget, command)
				text, status := shell(t, dir, line)
				if status != want || strings.Contains(text, "may be wrong") || strings.Count(text, "These lines break") != 1 {
					t.Fatalf("%s exits with %d, want %d:\n%s", line, status, want, text)
				}
			}
		}
	}
	text, _ := shell(t, dir, simulate+" -- --habit ids --forget")
	if !regexp.MustCompile(`main.go:\d+\s+\(maporder\)`).MatchString(text) || strings.Contains(text, "usual causes") {
		t.Errorf("the lines do not replace the usual causes:\n%s", text)
	}
}

func TestTheOfferedCommandRunsInAShell(t *testing.T) {
	testscale.WideOnly(t)
	dir := habits(t, "")
	const short = " broadcast --challenge 3c --apart --seed 8 --quiet "
	const nodeArgs = " -- --forget --habit '[no habit]' --token hunter2"
	offer := regexp.MustCompile(`To run each on its own: (.*)`)
	for _, line := range []string{
		"./node sim" + short + "--no-store --stalls on --strict-actors" + nodeArgs,
		"go run -ldflags=-w . sim" + short + "--no-store --no-actor-checks" + nodeArgs,
		"./node bench" + short + "--seeds 1 --vary latency=1,5" + nodeArgs,
	} {
		text, _ := shell(t, dir, line)
		match := offer.FindStringSubmatch(text)
		if match == nil || strings.Contains(match[1], "hunter2") {
			t.Fatalf("%s offers no command, or one with a credential:\n%s", line, text)
		}
		text, status := shell(t, dir, match[1])
		if status != 1 || !strings.Contains(text, "lost") || offer.MatchString(text) {
			t.Errorf("%s exits with %d, want 1, lost values and no offer:\n%s", match[1], status, text)
		}
	}
}

func TestSharedVariableLeavesNoVerdict(t *testing.T) {
	dir := habits(t, "sharing")
	const test = "GOMAXPROCS=4 go test -vet=off -ldflags=-w -tags sharing"
	for line, want := range map[string]string{
		simulate:                 `UNKNOWN: the nodes share a variable, which sharing.go:14 writes`,
		simulate + " --json -":   `"valid\?": "unknown"`,
		simulate + " --seeds 16": `broadcast: unknown, because the nodes share a variable`,

		"./node sim broadcast --search exhaustive": `broadcast: unknown, because the nodes share a variable`,
		"./node glomers --only 3a --quiet":         `unknown: the nodes share a variable`,

		"GOMAXPROCS=4 ./node bench broadcast --time-limit 1 --seeds 4 --vary latency=1,5": `no run has a verdict`,

		test: `(?s)FAIL: TestFails.*verdict is unknown.*FAIL: FuzzFails.*verdict is unknown`,
	} {
		text, status := shell(t, dir, line)
		for _, pattern := range []string{want, `sharing.go:14`, `//eddyvet:ignore`, `--bin |Cluster.Program`} {
			if status != 1 || !regexp.MustCompile(pattern).MatchString(text) {
				t.Errorf("%s exits with %d, want 1 and %s:\n%s", line, status, pattern, text)
			}
		}
	}

	const ignore = `sed 's|= true$|= true //eddyvet:ignore globals test|' sharing.go >new && mv new sharing.go && `
	if text, status := shell(t, dir, ignore+"go build -ldflags=-w -o node -tags sharing && "+simulate); status != 0 {
		t.Errorf("an accepted variable gives the status %d, want 0:\n%s", status, text)
	}
}

func TestMisleadingHabitsPutTheVerdictInDoubt(t *testing.T) {
	testscale.WideOnly(t)
	dir := habits(t, "misleading")
	expect := func(line string, patterns ...string) string {
		t.Helper()
		text, _ := shell(t, dir, line)
		for _, pattern := range patterns {
			if !regexp.MustCompile("(?m)" + pattern).MatchString(text) {
				t.Fatalf("%s does not print %s:\n%s", line, pattern, text)
			}
		}
		return text
	}
	expect("PATH= "+simulate, "not checked.*go is not on the PATH", "^broadcast: valid$")
	expect("GOMODCACHE='"+t.TempDir()+"' "+simulate, "not checked", "^broadcast: valid$")
	// A check that was skipped is made once that is possible.
	expect("touch -t 203701010000 misleading.go; "+simulate+"; touch -r main.go misleading.go", "not checked.*misleading.go is newer")

	marks := expect("grep -n '// habit ' misleading.go", "sleep")
	for _, mark := range regexp.MustCompile(`(?m)^(\d+):.* (\w+)$`).FindAllStringSubmatch(marks, -1) {
		for command, verdict := range verdictLines {
			// The verdict wraps if it also has a finding. Real time decides whether the goroutine of goticker sends.
			doubted := "^(" + verdict + `).*(\n  .*)*may\s+be\s+wrong`
			expect("HABIT="+mark[2]+" "+command, doubted, `misleading.go:`+mark[1]+`\b`, `--bin .*serve broadcast`)
		}
	}
	expect(simulate+" --seeds 2; echo status $?", "^broadcast: valid, 2 of 2 seeds.*may be wrong", "status 0")
	expect(simulate+" --seeds 2 --json -", `"doubt": "this may be wrong`)
	expect("./node bench broadcast --time-limit 1 --seeds 1 --vary latency=1,5 --json -", `"doubt": "this may be wrong`)
	expect("./node sim broadcast --challenge 3c --apart --seed 8 --seeds 3 --keep-going --no-shrink -- --forget "+
		">report; grep -L doubt store/broadcast/2*/results.json | wc -l; "+
		"grep -c files report; grep -c 'To run each' report",
		`\A *0\n[23]\n1\n\z`)
	expect(simulate+" --strict-actors; echo status $?", "may be wrong", "status 0")
	expect(simulate+" --stalls on -- --habit sleep --forget", `--quiet --seed 8 --bin \. -- serve broadcast --habit sleep --forget$`)
	expect(simulate+" --no-actor-checks", "^broadcast: valid$")
	expect("PATH= "+simulate, "may be wrong") // The result has been kept.
	expect("TMPDIR=$PWD GOTMPDIR='"+t.TempDir()+"' go test -vet=off -tags misleading",
		"(?s)FAIL: TestFails.*Cluster.Program.*INVALID[^\n]*may be wrong.*FAIL: FuzzFails.*INVALID[^\n]*may be wrong")
	expect("echo >>main.go; touch -t 202001010000 node; "+simulate, "not checked.*is newer than the program", "^broadcast: valid$")
}

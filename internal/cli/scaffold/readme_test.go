package scaffold

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/test/built"
	"eddy/internal/test/testscale"
)

// needs lists, for each language, the programs that are required to build and run its nodes.
var needs = map[string][]string{
	"python": {"python3"}, "javascript": {"node"}, "rust": {"cargo"},
}

// shorter is appended to every test command to shorten the run. If a flag is given twice, the last value wins.
const shorter = " --time-limit 2 --recovery 6s --nemesis-interval 1 --engine builtin --quiet"

// fewer is appended to every sweep command for the same reason.
const fewer = " --seeds 3 --time-limit 3 --quiet"

// asWASM is appended to every benchmark for a second run. A cluster of 25 such nodes would take minutes.
const asWASM = " --bin . --wasm --node-count 5 --time-limit 5 --recovery 2s --quiet"

// Every command in every README is run exactly as printed, except that the runs are shortened.
func TestEveryCommandOfEveryREADMEWorks(t *testing.T) {
	testscale.CheckOnly(t)
	bin := filepath.Dir(built.Program(t, "../../../cmd/eddy"))
	r := reader{path: bin + string(os.PathListSeparator) + os.Getenv("PATH"), crates: t.TempDir()}
	everyProject(func(lang, workload string) {
		t.Run(lang+"/"+workload, func(t *testing.T) {
			if !isSampled(lang, workload) {
				testscale.DeepOnly(t)
			}
			// The README of a starter on Eddy has eddyvet analyse all libraries, and Rust compiles its own.
			testscale.WideUnless(t, workload == "broadcast" && lang != "go" && lang != "rust")
			for _, program := range needs[lang] {
				if _, err := exec.LookPath(program); err != nil {
					t.Skipf("%s is not installed: nodes in %s are not tried", program, lang)
				}
			}
			// One project fills the build cache first. Otherwise each of them would compile and analyse all of Eddy.
			if lang != "go" || workload != Workloads()[0] {
				t.Parallel()
			}
			r.follow(t, lang, workload)
		})
	})
}

// isSampled reports whether the gate or the set wide tries a project. They take each workload in one language, and also
// the projects that stand for others in [reader.follow].
func isSampled(lang, workload string) bool {
	languages := Languages()
	inTurn := languages[slices.Index(Workloads(), workload)%len(languages)] == lang
	return inTurn || workload == "broadcast" || lang == "go" && workload == "echo"
}

// linked lists the workloads whose Go tests are run. The tests of the other workloads differ only in a name, so they
// are merely compiled, and their seeds are run by the command in the README.
var linked = []string{"broadcast", "lin-kv"}

// reader models a user who reads a README and types its commands.
type reader struct {
	path   string // a PATH that contains eddy
	crates string // shared build directory for all crates, so that their dependencies are built once
}

func (r reader) follow(t *testing.T, lang, workload string) {
	parent := t.TempDir()
	r.run(t, parent, "eddy new "+workload+" --lang "+lang+" --workload "+workload)
	dir := filepath.Join(parent, workload)
	if lang == "rust" {
		if err := os.Symlink(r.crates, filepath.Join(dir, "target")); err != nil {
			t.Fatal(err)
		}
	}
	readme, err := os.ReadFile(filepath.Join(dir, "README.md"))
	if err != nil {
		t.Fatal(err)
	}
	var seen []string // the kinds of command that were run
	for _, block := range strings.Split(string(readme), "```sh\n")[1:] {
		block, _, _ = strings.Cut(block, "```")
		for command := range strings.Lines(block) {
			command = strings.TrimSpace(command)
			switch {
			case strings.HasPrefix(command, "maelstrom "): // Maelstrom is not installed.
			// Building for WASI is slow, so one workload stands for all.
			case inSimulator(command) && (workload != "broadcast" || !r.simulates(lang)):
			case command == "go test ./...":
				r.run(t, dir, "go vet ./...")
				if slices.Contains(linked, workload) {
					r.run(t, dir, command)
				}
			case strings.Contains(command, " glomers"):
				if workload == "echo" { // A challenge cannot be shortened, so the shortest stands for all.
					r.run(t, dir, command)
				}
			case strings.HasSuffix(command, ",eddy"):
				if workload == "broadcast" { // Each language needs a build, so one workload stands for all.
					r.expectOwnRow(t, dir, lang, command)
				}
			case strings.Contains(command, " bench "):
				seen = append(seen, "bench")
				r.expectDifference(t, dir, command+" --quiet")
				r.expectDifference(t, dir, command+asWASM+" -- serve "+workload)
			case strings.Contains(command, " sim "):
				r.run(t, dir, command+fewer)
			case strings.HasPrefix(command, "printf "):
				seen = append(seen, "hand")
				out := r.run(t, dir, command)
				replies := strings.Count(out, `_ok"`)
				want := strings.Count(command, `"msg_id"`)
				if strings.Contains(out, `"lin-kv"`) {
					want-- // The lin-kv service is not running, so the node does not reply to that request.
				}
				if replies != want {
					t.Errorf("%s\n%d answers to %d messages:\n%s", command, replies, want, out)
				}
			case strings.Contains(command, " test "+workload):
				seen = append(seen, "test")
				if out := r.run(t, dir, command+shorter); !strings.Contains(out, "VALID: ") || strings.Contains(out, "INVALID") {
					t.Errorf("%s: want a valid run, got:\n%s", command, out)
				}
			default:
				seen = append(seen, strings.Fields(command)[0])
				r.run(t, dir, command)
			}
		}
	}
	if !slices.Contains(seen, "hand") || !slices.Contains(seen, "test") {
		t.Errorf("the README has commands for %q only", seen)
	}
	if got, want := slices.Contains(seen, "bench"), lang == "go" && workload == "broadcast"; got != want {
		t.Errorf("the README has a benchmark: %t, want %t", got, want)
	}
}

// expectDifference runs a benchmark, and checks that it has a winner, or a tie whose rows beat another one.
func (r reader) expectDifference(t *testing.T, dir, command string) {
	t.Helper()
	out := r.run(t, dir, command)
	text := strings.Join(strings.Fields(out), " ")

	hasWinner := strings.Contains(out, "\nUse ")
	hasBeatenRow := strings.Contains(text, "No difference that matters") && strings.Contains(text, " beats ")
	if !hasWinner && !hasBeatenRow {
		t.Errorf("%s\nthe rows do not differ, want a winner or a beaten row:\n%s", command, out)
	}
}

// expectOwnRow runs a short form of the benchmark against Eddy's own service, and checks that the table has that row.
func (r reader) expectOwnRow(t *testing.T, dir, lang, command string) {
	t.Helper()
	command += " --node-count 3 --time-limit 1 --recovery 4s --seeds 1 --quiet"
	if lang == "go" {
		command += " --wasm" // The other benchmarks of this README use the same build.
	}
	if out := r.run(t, dir, command); !regexp.MustCompile(`\n\d\S* +eddy `).MatchString(out) {
		t.Errorf("%s\nwant a rank for the program eddy, got:\n%s", command, out)
	}
}

// inSimulator reports whether a command builds the node for the simulator, or runs it there.
func inSimulator(command string) bool {
	return strings.HasPrefix(command, "eddy sim ") || strings.HasPrefix(command, "rustup ") || strings.Contains(command, "wasm32")
}

// simulates reports whether nodes in the language can be built for the simulator on this machine. Debian's cargo comes
// without rustup, and rustup needs network access to add a target.
func (r reader) simulates(lang string) bool {
	return lang != "rust" || exec.Command("rustup", "target", "add", "wasm32-wasip1").Run() == nil
}

// run runs a command line in dir and fails the test if the command fails.
func (r reader) run(t *testing.T, dir, line string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 15*time.Minute) // compilers take minutes on a busy machine
	defer cancel()
	c := exec.CommandContext(ctx, "bash", "-c", line)
	c.Dir = dir
	c.Env = append(os.Environ(), "PATH="+r.path)
	var out bytes.Buffer
	c.Stdout, c.Stderr = &out, &out
	if err := c.Run(); err != nil {
		t.Fatalf("%s\n%v\n%s", line, err, out.String())
	}
	return out.String()
}

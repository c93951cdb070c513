package cli

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"eddy/internal/actorkit/recording"
	"eddy/internal/cli/rundir"
	"eddy/internal/stored"
	"eddy/internal/test/eddytest"
	"eddy/internal/workloadkit/runfiles"
)

// shortEchoRun executes a run with one node in a new store, and returns the store and the node's recording.
func shortEchoRun(t *testing.T, run func(string) (string, int), flags string) (store, file string) {
	t.Helper()
	store = t.TempDir()
	if out, status := run("'my tools/eddy' test echo --engine builtin --node-count 1 --time-limit 1 --rate 50 --store " + store + " " + flags); status != 0 {
		t.Fatalf("the test exited with %v, want 0:\n%v", status, out)
	}
	files, _ := filepath.Glob(filepath.Join(store, "latest", stored.RecordingDir, "*"))
	if len(files) != 1 {
		t.Fatalf("recordings: %v", files)
	}
	return store, files[0]
}

// blockEnds returns the offsets at which the blocks of a recording end. The first block is the header.
func blockEnds(text []byte) (ends []int) {
	for at := bytes.IndexByte(text, '\n') + 1; at < len(text); ends = append(ends, at) {
		at += 8 + int(binary.LittleEndian.Uint32(text[at:])&0xffffff)
	}
	return ends
}

func changeHeader(t *testing.T, file string, change func(h *recording.Header)) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	header, err := recording.ReadHeader(bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	change(&header)
	block, _ := json.Marshal(header)
	a, b, c := byte(len(block)), byte(len(block)>>8), byte(len(block)>>16)
	changed := append(bytes.Clone(text[:bytes.IndexByte(text, '\n')+1]), a, b, c, ^(a ^ b ^ c))
	changed = append(binary.LittleEndian.AppendUint32(changed, recording.Checksum(block)), block...)
	if err := os.WriteFile(file, append(changed, text[blockEnds(text)[0]:]...), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestReplayRunsNoProgramThatCouldHaveComeWithTheRun(t *testing.T) {
	t.Parallel()
	run, elsewhere := eddytest.Shell(t), t.TempDir()
	store, file := shortEchoRun(t, run, "")
	latest, own, script := filepath.Join(store, "latest"), eddytest.Executable(t), filepath.Join(elsewhere, "script")
	for _, err := range []error{
		os.WriteFile(script, []byte("#!/bin/sh\n# EDDY_REPLAY\ntouch "+elsewhere+"/ran\n"), 0o755),
		os.Rename(eddytest.Executable(t), filepath.Join(latest, "eddy")),
		os.Rename(eddytest.Executable(t), filepath.Join(store, "eddy")),
		os.Symlink(filepath.Join(latest, "eddy"), filepath.Join(elsewhere, "link")),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	name := func(program string) {
		changeHeader(t, file, func(h *recording.Header) { h.Program.Path, h.Program.Package = program, "other" })
	}
	for program, reason := range map[string]string{
		"my tools/eddy":                  "is a relative path",
		filepath.Join(latest, "eddy"):    "could have come with the run",
		filepath.Join(store, "eddy"):     "could have come with the run",
		filepath.Join(elsewhere, "link"): "could have come with the run",
		script:                           "is not a Go program that is built on Eddy",
	} {
		name(program)
		for _, command := range []string{"replay " + latest, "replay " + file, "trace --state n0 " + latest} {
			if out, status := run("'my tools/eddy' " + command); status != 2 || !strings.Contains(out, reason) || !strings.Contains(out, command+" --bin ") {
				t.Errorf("%s with %s: exit status %d:\n%s", command, program, status, out)
			}
		}
	}
	if rundir.Exists(filepath.Join(elsewhere, "ran")) {
		t.Error("the script was executed")
	}
	name(filepath.Join(latest, "eddy"))
	rejected, _ := run("'my tools/eddy' trace --state n0 " + latest)
	if out, status := run(commandIn(t, rejected, "trace")); status != 0 || !strings.Contains(out, "n0 at ") {
		t.Errorf("the suggested command: exit status %d:\n%s", status, out)
	}
	name(own)
	if out, status := run("'my tools/eddy' replay " + latest); status != 0 {
		t.Errorf("the user's own program: exit status %d:\n%s", status, out)
	}
	changeHeader(t, file, func(h *recording.Header) { h.Note = nil })
	if out, status := run("'my tools/eddy' replay " + file); status != 2 || !strings.Contains(out, "actor.NewReplay") {
		t.Errorf("a program without a node: exit status %d:\n%s", status, out)
	}
}

func TestStoredSimulationBuildsNoProgramThatCouldHaveComeWithTheRun(t *testing.T) {
	// Not parallel, because it changes the working directory.
	t.Chdir(t.TempDir())
	inRun, _ := filepath.Abs("run/node")
	for _, dir := range []string{inRun, "beside"} {
		if err := os.MkdirAll(dir, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	for _, bin := range []string{inRun, "run/node", "beside", t.TempDir() + "," + inRun} {
		made := runfiles.Manifest{Workload: "echo", Concurrency: "1n", Again: []string{"echo", "--seed", "1", "--bin", bin}}
		if err := made.Write("run"); err != nil {
			t.Fatal(err)
		}
		if out := eddytest.Stderr(t, "cause", "run"); !strings.Contains(out, "could have come with the run") || !strings.Contains(out, "cause run --bin ") {
			t.Errorf("cause with %s: %s", bin, out)
		}
		if out := eddytest.Stderr(t, "trace", "--state", "n0", "run"); !strings.Contains(out, "could have come with the run") {
			t.Errorf("--state with %s: %s", bin, out)
		}
	}
}

func TestStoredFilesHaveNoCredentials(t *testing.T) {
	t.Parallel()
	run := eddytest.Shell(t)
	// The shell ignores the --nats-password flag.
	store, _ := shortEchoRun(t, run, "--bin sh -- -c 'exec \"my tools/eddy\" serve echo' sh --nats-password hunter2")
	err := filepath.WalkDir(store, func(path string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		text, err := os.ReadFile(path)
		if bytes.Contains(text, []byte("hunter2")) {
			t.Errorf("%s has the password", path)
		}
		return err
	})
	if out, status := run("'my tools/eddy' replay --store " + store); err != nil || status != 0 {
		t.Errorf("%v, exit status %d:\n%s", err, status, out)
	}
}

func TestReplaySaysWhatIsMissingOrReplaced(t *testing.T) {
	t.Parallel()
	run := eddytest.Shell(t)
	store, file := shortEchoRun(t, run, "--trace full")
	expect := func(args string, status int, wanted ...string) string {
		t.Helper()
		out, got := run("'my tools/eddy' replay --store " + store + " " + args)
		for _, want := range wanted {
			if got != status || !strings.Contains(out, want) {
				t.Errorf("replay %s: exit status %d, want %d and %q in\n%s", args, got, status, want, out)
			}
		}
		return out
	}
	expect("--trace full", 0, "replaces the one that the nodes wrote", "n0.log.original")
	whole, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	ends := blockEnds(whole)
	cutAt := func(n int) {
		if err := os.WriteFile(file, whole[:n], 0o600); err != nil {
			t.Fatal(err)
		}
	}
	cutAt(ends[len(ends)-1] - 1)
	expect("", 0, "The recording of n0 ends early, at ", "IDENTICAL")
	cutAt(ends[1])
	expect("", 0, "lines that the node had written", "IDENTICAL")
	expect(file, 0, "the node was killed", "IDENTICAL")
	cutAt(ends[0])
	expect("", 2, "nothing to compare", "COULD NOT REPLAY")

	cutAt(len(whole))
	made, _, _ := runfiles.ReadManifest(filepath.Join(store, "latest"))
	made.Nodes = 2
	if err := made.Write(filepath.Join(store, "latest")); err != nil {
		t.Fatal(err)
	}
	expect("", 0, "no recording of n1")
}

func TestFilesOfAComparisonHaveNoCredentials(t *testing.T) {
	t.Parallel()
	run := eddytest.Shell(t)
	const bench = "'my tools/eddy' bench echo --engine builtin --node-count 1 --time-limit 0.2 --rate 50 --seeds 1 --bin ./node "
	out, status := run(`printf '#!/bin/sh\necho "$@" >> given\nexec "my tools/eddy" serve echo\n' > node && chmod +x node && mkdir out && ` + bench +
		"--csv out/a.csv --json out/a.json --html out/a.html --svg out/a.svg --benchstat out/a.txt " +
		"--vary api-key=hunter2a,hunter2b --config '--token=hunter2c --fast' -- --nats-password hunter2d --nats nats://me:hunter2e@127.0.0.1:1")
	if status != 0 {
		t.Fatalf("exit status %d:\n%s", status, out)
	}
	if found, _ := run("ls out | wc -l; grep -rl hunter2 out"); strings.TrimSpace(found) != "6" {
		t.Errorf("want 6 files and no credentials in them, but got:\n%s", found)
	}
	if given, _ := run("grep -o 'hunter2.' given | sort -u | wc -l"); strings.TrimSpace(given) != "5" {
		t.Errorf("the nodes got %s of 5 credentials", given)
	}
	out, status = run("'my tools/eddy' bench --replay out/a.csv --against out/a.csv")
	if status != 0 || !strings.Contains(out, "Credentials were removed from") || !strings.Contains(out, "REDACTED2") || !strings.Contains(out, "--fast") {
		t.Errorf("exit status %d:\n%s", status, out)
	}
}

package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

func TestWebAssemblyNamesTheChecksThatItCannotMake(t *testing.T) {
	testscale.WideOnly(t) // It builds programs for the simulator.
	t.Parallel()
	bin, run := eddytest.WriteNode(t), eddytest.Shell(t)
	module := filepath.Join(t.TempDir(), "node.wasm")
	build := exec.Command("go", "build", "-trimpath", "-o", module, ".")
	build.Dir, build.Env = bin, append(os.Environ(), "GOOS=wasip1", "GOARCH=wasm")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	const flags = " echo --node-count 1 --time-limit 1 --seed 1 --quiet --wasm --bin "
	for _, c := range []struct {
		args, want string
		status     int
	}{
		{"sim" + flags + bin + " --race --strict", `--race has no effect: .* GOFLAGS=-race 'my tools/eddy' test echo --bin \S+ .*--strict`, 0},
		{"sim" + flags + bin + " --race --seeds 2", `--race has no effect`, 0},
		{"bench" + flags + bin + " --race --seeds 1 --vary latency=1,2", `--race has no effect`, 0},
		{"sim" + flags + bin + " --pauses priorities", `goroutines have no priorities`, 0},
		{"sim" + flags + module + " --pauses often", `--pauses has no effect on .* directory of its package`, 0},
		{"sim" + flags + module + " --trace full", `prebuilt WebAssembly module`, 0},
		{"sim" + strings.Replace(flags, " --wasm", "", 1) + module + " --debug n0@1s", `a debugger cannot attach`, 2},
	} {
		text, status := run("'my tools/eddy' " + c.args)
		if eddytest.ExpectMatches(t, text, c.want); status != c.status {
			t.Errorf("%s: exit status %d, want %d", c.args, status, c.status)
		}
	}
	for _, program := range []string{bin, module} {
		text, _ := run("'my tools/eddy' sim" + flags + program)
		eddytest.ExpectNone(t, text, `warning`)
	}
}

// The command's web server must not make the simulator take a program that calls cli.Main for one that needs sockets.
func TestProgramWithEddysCommandsRunsAsWebAssembly(t *testing.T) {
	t.Parallel()
	testscale.WideOnly(t)
	bin, err := filepath.Abs("../examples/shards")
	if err != nil {
		t.Fatal(err)
	}
	text, status := eddytest.Shell(t)("'my tools/eddy' sim kafka --wasm --node-count 1 --time-limit 1 --seed 1 --quiet --actor log:shards=2 --bin '" + bin + "'")
	if status != 0 || regexp.MustCompile(`sockets|warning`).MatchString(text) {
		t.Errorf("exit status %d\n%s", status, text)
	}
}

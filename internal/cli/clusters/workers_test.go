package clusters

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"eddy/internal/cli/program"
	"eddy/internal/remote"
	"eddy/internal/test/built"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

// awaitWorkers waits until the given number of workers reply. Otherwise tests could start without some of them.
func awaitWorkers(t *testing.T, url string, workers int) {
	t.Helper()
	build, err := remote.Build()
	if err != nil {
		t.Fatal(err)
	}
	conn, err := remote.Connect(remote.Access{URL: url})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	for until := time.Now().Add(time.Minute); ; {
		b, err := conn.OpenBench(t.Context(), build, func(string) {})
		if err == nil {
			b.Close()
			if len(b.Workers()) == workers {
				return
			}
		}
		if time.Now().After(until) {
			t.Fatalf("%d workers do not reply: %v", workers, err)
		}
	}
}

// startWorkers starts two workers that may run the programs next to bin, and returns the URL of their server.
func startWorkers(t *testing.T, bin string) (url string) {
	t.Helper()
	worker := exec.Command(bin, "worker", "--listen", "127.0.0.1:0", "--name", "one", "--allow-bin", filepath.Dir(bin))
	said, err := worker.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := worker.Start(); err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewScanner(said)
	for lines.Scan() && !strings.HasPrefix(lines.Text(), "Worker one") {
		url = strings.TrimSuffix(strings.Fields(lines.Text())[3], ",")
	}
	second := exec.Command(bin, "worker", "--nats", url, "--name", "two", "--allow-bin", filepath.Dir(bin))
	if err := second.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		for _, w := range []*exec.Cmd{second, worker} {
			_ = w.Process.Signal(os.Interrupt)
			_ = w.Wait()
		}
	})
	awaitWorkers(t, url, 2)
	return url
}

// This test is not parallel, because the workers have to announce themselves within a fixed time.
func TestActorSettingsReachNodesOnWorkers(t *testing.T) {
	testscale.CheckOnly(t)
	bin := eddytest.Executable(t)
	gset := filepath.Join(filepath.Dir(bin), "gset")
	if err := os.Rename(built.Program(t, "../../../examples/gset"), gset); err != nil {
		t.Fatal(err)
	}

	const line = "test g-set --quiet --node-count 2 --rate 20 --time-limit 2 --recovery 0s --engine nats"
	var tests sync.WaitGroup
	for _, where := range [][]string{{"--bin", gset}, {"--bin", "gset", "--on", startWorkers(t, bin)}} {
		for setting, want := range map[string]string{
			"ticker:interval=1h": `messages per op 0 between nodes`,
			"set:interval=1h":    `COULD NOT RUN: --actor: set has no interval`,
		} {
			test := exec.Command(bin, slices.Concat(strings.Fields(line), where, []string{"--actor", setting})...)
			test.Dir = t.TempDir()
			tests.Go(func() {
				out, _ := test.CombinedOutput() // Neither run passes.
				eddytest.ExpectMatches(t, string(out), want)
			})
		}
	}
	tests.Wait()
}

// This test is not parallel, because the workers have to announce themselves and compile a program within fixed times.
func TestNodesOnWorkersGetTheVerdictsOfLocalProcesses(t *testing.T) {
	testscale.CheckOnly(t)
	bin := eddytest.Executable(t)
	elsewhere := "--engine nats --on " + startWorkers(t, bin)
	host, err := program.NewWASIHost()
	if err != nil {
		t.Fatal(err)
	}
	code, err := host.Code("../../engine/wasi/testdata/flood")
	if err != nil {
		t.Fatal(err)
	}
	uploaded := filepath.Join(t.TempDir(), "flood.wasm")
	if err := os.WriteFile(uploaded, code, 0o644); err != nil {
		t.Fatal(err)
	}
	ended := make(chan func())
	cases := []struct {
		line, engine, says string
		status             int
	}{
		{"broadcast --node-count 3 --concurrency 2n --rate 30 --time-limit 3 --latency 5 --nemesis partition,loss,kill,pause --kill-targets one --pause-targets one --nemesis-interval 1.2 -- --data d --interval 50ms",
			elsewhere, "on NATS, nodes on one, two", 0},
		{"broadcast --node-count 3 --rate 20 --time-limit 2 --recovery 1s --p-loss 0.5 -- --strategy flood --ack none", elsewhere, "broadcast: invalid", 1},
		{"broadcast --node-count 3 --rate 20 --time-limit 2 --recovery 1s --p-loss 0.5 -- --strategy flood --ack none", "--engine builtin", "broadcast: invalid", 1},
		{"echo --node-count 2 --time-limit 1 --recovery 0s --bin eddy -- serve echo", elsewhere, "echo: valid", 0},
		{"echo --node-count 2 --time-limit 1 --recovery 0s --bin nothing", elsewhere, "is not in the --allow-bin directory", 2},
		{"echo --node-count 2 --time-limit 1 --recovery 0s --bin " + bin, elsewhere, "specify the file name in that directory, such as --bin eddy", 2},
		{"echo --node-count 2 --time-limit 1 --recovery 0s --bin " + bin + " -- serve echo", "--engine nats", "nodes on this machine", 0},
		{"broadcast --node-count 2 --rate 20 --time-limit 2 --recovery 5s --bin " + uploaded, elsewhere, "broadcast: valid", 0},
	}
	for _, c := range cases {
		test := exec.Command(bin, strings.Fields("test --quiet --seed 3 "+c.engine+" "+c.line)...)
		test.Dir = t.TempDir()
		go func() { // The tests run concurrently because they mostly wait.
			out, _ := test.CombinedOutput()
			ended <- func() {
				if status := test.ProcessState.ExitCode(); status != c.status || !strings.Contains(string(out), c.says) {
					t.Errorf("%s %s: status %d\n%s", c.line, c.engine, status, out)
				}
			}
		}()
	}
	for range cases {
		(<-ended)()
	}
}

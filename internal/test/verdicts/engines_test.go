//go:build unix

package main

import (
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"eddy/internal/engine/maelstrom"
	"eddy/internal/engine/programs"
	"eddy/internal/engine/realtime"
	"eddy/internal/test/inputs"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/report"
)

var record = flag.Bool("record", false, "use real processes and $MAELSTROM, and store Maelstrom's runs in testdata")

type engine func(*testing.T, testbench.Options) testbench.Outcome

var engines = map[string]func(*testing.T) engine{
	"maelstrom": func(*testing.T) engine { return underMaelstrom },
	"builtin":   func(*testing.T) engine { return onBuiltin },
	"actors":    func(*testing.T) engine { return inProcess },
	"native":    func(t *testing.T) engine { return simulator(t, programs.Build{}) },
	"wasm":      func(t *testing.T) engine { return simulator(t, programs.Build{WASM: true}) },
}

func inProcess(t *testing.T, o testbench.Options) testbench.Outcome {
	if o.Args[0] != supervisor {
		t.Skip("the node is not built from actors")
	}
	return sim.Run(o, sim.Actors{Service: supervised(o.Args[1])}.Config(report.Meta{}))
}

func simulator(t *testing.T, how programs.Build) engine {
	testscale.CheckOnly(t)
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = t.TempDir()
	}
	loader := programs.NewLoader(filepath.Join(cache, "eddy"), func(string) {})
	defer loader.Close()
	node, err := loader.Load(".", how)
	if err != nil {
		t.Fatal(err)
	}
	return func(_ *testing.T, o testbench.Options) testbench.Outcome {
		return sim.Run(o, node.Config(&o, o.Args, nil))
	}
}

// underMaelstrom replays the run of the real Maelstrom that is stored under the name of the test.
func underMaelstrom(t *testing.T, o testbench.Options) testbench.Outcome {
	testdata := inputs.Declare("testdata")
	archive := filepath.Join(testdata, filepath.Base(t.Name())+".tar.gz")
	if o.Seed = 0; !*record {
		o.Bin, o.Args = "true", []string{archive}
		return maelstrom.Run(o, maelstrom.Config{Program: filepath.Join(testdata, "replay"), Store: t.TempDir()})
	}
	o.Bin = "."
	out := maelstrom.Run(o, maelstrom.Config{Program: os.Getenv("MAELSTROM"), Store: t.TempDir()})
	if output, err := exec.Command(filepath.Join(testdata, "record"), out.Meta.Dir, archive).CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, output)
	}
	return out
}

// onBuiltin runs the nodes as goroutines, so that the engine's timeouts pass in virtual time. The engine reaches them
// as it reaches nodes on other machines.
func onBuiltin(t *testing.T, o testbench.Options) (out testbench.Outcome) {
	if o.Bin = "."; *record {
		return realtime.Run(o, realtime.Config{Store: t.TempDir()})
	}
	synctest.Test(t, func(t *testing.T) {
		out = realtime.Run(o, realtime.Config{Store: t.TempDir(), Host: host(o.Args)})
	})
	return out
}

// host starts nodes with its arguments.
type host []string

func (host) String() string { return "goroutines" }

func (args host) Start(string) (realtime.Process, error) {
	stdin, toStdin := io.Pipe()
	fromStdout, stdout := io.Pipe()
	fromStderr, stderr := io.Pipe()
	p := process{toStdin, fromStdout, fromStderr, make(chan int, 1)}
	go func() {
		defer stdin.Close()
		defer stdout.Close()
		defer stderr.Close()
		defer func() {
			if value := recover(); value != nil {
				fmt.Fprintln(stderr, "panic:", value)
				p.status <- 2
			}
		}()
		p.status <- serve(args, stdin, stdout, stderr)
	}()
	return p, nil
}

type process struct {
	stdin          io.WriteCloser
	stdout, stderr io.ReadCloser
	status         chan int
}

func (p process) Stdin() io.WriteCloser { return p.stdin }
func (p process) Stdout() io.ReadCloser { return p.stdout }
func (p process) Stderr() io.ReadCloser { return p.stderr }
func (p process) Wait() (string, error) { return fmt.Sprint("exit status ", <-p.status), nil }
func (p process) Kill()                 { _ = p.stdin.Close() }
func (process) Pause()                  {}
func (process) Resume()                 {}
func (process) PeakBytes() int64        { return 0 }
func (process) CPU() time.Duration      { return 0 }
func (process) Release()                {}

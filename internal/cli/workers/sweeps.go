package workers

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/program"
	"eddy/internal/engine/programs"
	"eddy/internal/engine/wasi"
	"eddy/internal/remote"
	"eddy/internal/sweeps"
	"eddy/testbench"
)

// Sweep runs a sweep on the workers of a NATS server.
type Sweep struct {
	program *program.Program
	on      string // URL of the server, or "embedded"; empty to run the sweep locally
	resume  string
	access  *remote.Access
	id      string // ID of the running sweep
}

// SweepFlags are the names of the flags that [DeclareSweep] declares.
var SweepFlags = append([]string{"on", "resume"}, accessFlags...)

// DeclareSweep declares the flags of a sweep on workers.
func DeclareSweep(p *program.Program, flags *pflag.FlagSet) *Sweep {
	r := &Sweep{program: p, access: DeclareAccess(flags)}
	flags.StringVar(&r.on, "on", "",
		"run on the workers of the NATS server at this URL; embedded starts a local server and a worker")
	flags.StringVar(&r.resume, "resume", "", "with --on: resume the interrupted sweep with this ID")
	return r
}

// Enabled reports whether --on was given. It returns false for a nil receiver.
func (r *Sweep) Enabled() bool { return r != nil && r.on != "" }

// Resumes reports whether --resume was given.
func (r *Sweep) Resumes() bool { return r.resume != "" }

// BuildWASM sets o.WASM if the sweep runs on workers and uses --bin, because workers run only WebAssembly programs.
func (r *Sweep) BuildWASM(o *testbench.Options) {
	if r.Enabled() && o.Bin != "" {
		o.WASM = true
	}
}

// Where returns the phrase that follows "Running ... in the simulator" and names the workers, or "" for a local sweep.
func (r *Sweep) Where() string {
	switch {
	case !r.Enabled():
		return ""
	case r.on == embedded:
		return ", over an embedded NATS server"
	}
	return ", on the workers of " + remote.WithoutSecrets(r.on)
}

// Check returns an error for an invalid combination of flags.
func (r *Sweep) Check(flags *pflag.FlagSet) error {
	switch {
	case !r.Enabled():
		for _, name := range SweepFlags {
			if flags.Changed(name) {
				return fmt.Errorf("--%s needs --on", name)
			}
		}
	case r.on == embedded && r.resume != "":
		return errors.New("--resume cannot be used with --on embedded: " +
			"an embedded server deletes its data when it exits, so use a server that keeps running")
	}
	return nil
}

// Resume returns the arguments that resume an interrupted sweep, given the arguments that started it. It returns nil if
// the sweep cannot be resumed.
func (r *Sweep) Resume(args []string) []string {
	if !r.Enabled() || r.on == embedded || r.id == "" {
		return nil
	}
	server := []string{"--on", remote.WithoutSecrets(r.on)}
	resume := slices.Concat(server, accessArguments(r.access), []string{"--resume", r.id})
	return cmdline.With(args, resume...)
}

// Work describes the jobs of a sweep to the workers: seeds First to First+Seeds-1 of each run.
type Work struct {
	Runs  [][]string `json:"runs"` // each run's arguments, as [cmdline.Arguments] returns them
	First uint64     `json:"first"`
	Seeds int        `json:"seeds"`
	// Together is the number of seeds that a run gets before the next run gets any; 0 means 1.
	Together int `json:"together,omitempty"`
	// Search is the strategy that plans the runs; empty for consecutive seeds with the given options.
	Search string `json:"search,omitempty"`
	// Challenge is the challenge whose targets the runs must meet. It may be empty.
	Challenge string `json:"challenge,omitempty"`
	// Programs maps the paths in --bin to the hashes under which the server stores the programs.
	Programs map[string]string `json:"programs,omitempty"`
}

// Job returns the indices of the run and the seed that a job executes. Every run gets [Work.Together] seeds before any
// run gets the next ones, so a sweep that stops early has about the same number of seeds for each run.
func (w *Work) Job(job int) (run, seed int) {
	run = job % len(w.Runs)
	seed = job / len(w.Runs)
	if w.Together <= 1 || seed >= w.Seeds {
		return run, seed
	}

	first := seed - seed%w.Together        // the first seed of the job's round
	size := min(w.Together, w.Seeds-first) // The last round may be shorter.
	index := job - first*len(w.Runs)
	return index / size, first + index%size
}

// Seed returns the seed of a job.
func (w *Work) Seed(job int) uint64 {
	_, seed := w.Job(job)
	return w.First + uint64(seed)
}

// Watch holds the callbacks that observe a sweep.
type Watch struct {
	Status func(remote.SweepStatus) (goOn bool)
	Log    func(string)
}

// Pool returns a pool that executes the jobs of a sweep on the workers.
func (r *Sweep) Pool(work Work, watch Watch) sweeps.Pool {
	return func(jobs int, _ func(int) sweeps.Verdict, take func(int, sweeps.Verdict) bool) error {
		build, err := remote.Build()
		if err != nil {
			return err
		}

		conn, end, err := reachWorkers(r.on, r.access, "eddy sweep", func(ctx context.Context, conn *remote.Conn) {
			worker := SweepWorker(r.program, conn, "embedded", build, runtime.GOMAXPROCS(0), true, func(string) {})
			if _, err := conn.Work(ctx, worker); err != nil {
				fmt.Fprintf(os.Stderr, "The embedded worker failed: %v\n", err)
			}
		})
		if err != nil {
			return err
		}
		defer end()

		if err := r.uploadPrograms(conn, &work); err != nil {
			return err
		}
		text, err := json.Marshal(work)
		if err != nil {
			return err
		}
		sweep := remote.NewSweep(build, jobs, text)
		sweep.Programs = len(work.Programs) > 0

		err = conn.RunSweep(sweep, r.resume, remote.SweepHandler{
			Result: func(job int, result json.RawMessage) (bool, error) {
				var v sweeps.Verdict
				if err := json.Unmarshal(result, &v); err != nil {
					return true, err
				}
				if want := work.Seed(job); v.Seed != want {
					return true, fmt.Errorf("the result is for seed %d, not %d", v.Seed, want)
				}
				return take(job, v), nil
			},
			Progress: watch.Status,
			Log:      watch.Log,
			Started:  func(id string) { r.id = id },
		})
		if errors.Is(err, remote.ErrStopped) {
			return nil // The caller reports the interrupt.
		}
		return err
	}
}

// uploadPrograms stores the programs of all runs on the server, and records their hashes in work.
func (r *Sweep) uploadPrograms(conn *remote.Conn, work *Work) error {
	var host *wasi.Host
	for _, args := range work.Runs {
		o, _, err := cmdline.Parse(r.program.Workloads, args)
		if err != nil {
			return err
		}

		for _, path := range programs.Paths(o.Bin) {
			if work.Programs[path] != "" {
				continue
			}

			if host == nil {
				host, err = program.NewWASIHost()
				if err != nil {
					return err
				}
				work.Programs = make(map[string]string)
			}

			code, err := host.CodeWith(path, strings.Join(o.PauseModules, ","))
			if err != nil {
				return fmt.Errorf("--bin %w", err)
			}
			work.Programs[path], err = conn.PutProgram(context.Background(), code)
			if err != nil {
				return fmt.Errorf("--bin %s: %w", path, err)
			}
		}
	}
	return nil
}

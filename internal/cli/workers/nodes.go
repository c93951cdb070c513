package workers

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"eddy/internal/base/shell"
	"eddy/internal/base/textfile"
	"eddy/internal/engine"
	"eddy/internal/engine/programs"
	"eddy/internal/engine/realtime"
	"eddy/internal/remote"
	"eddy/testbench"
)

// EngineNATS is the name of the engine that runs nodes on the workers of a NATS server.
const EngineNATS = "nats"

// Nodes runs the nodes of eddy test --engine nats on the workers of a NATS server.
type Nodes struct {
	on      string // URL of the server, or "embedded"
	access  *remote.Access
	node    nodeWork
	program string // path of a WASI program to upload
	log     func(string)
}

// nodeWork describes what a worker runs as a node: one of its built-in services, a program in its --allow-bin
// directory, or an uploaded WASI program.
type nodeWork struct {
	Workload string   `json:"workload,omitempty"`
	Bin      string   `json:"bin,omitempty"`
	Program  string   `json:"program,omitempty"` // hash of the uploaded program
	Args     []string `json:"args,omitempty"`
	Env      []string `json:"env,omitempty"`
}

// DeclareNodes declares the flags of a test whose nodes run on workers. Status messages about the workers go to log.
func DeclareNodes(flags *pflag.FlagSet, log func(string)) *Nodes {
	r := &Nodes{access: DeclareAccess(flags), log: log}
	flags.StringVar(&r.on, "on", "", "with --engine nats: run the nodes on the workers of the NATS server "+
		"at this URL (default: embedded, which starts a local server and a worker)")
	return r
}

// Check returns an error for an invalid combination of flags.
func (r *Nodes) Check(flags *pflag.FlagSet, engine string) error {
	if engine == EngineNATS {
		r.on = cmp.Or(r.on, embedded)
		return nil
	}
	for _, name := range append([]string{"on"}, accessFlags...) {
		if flags.Changed(name) {
			return fmt.Errorf("--%s needs --engine %s", name, EngineNATS)
		}
	}
	return nil
}

// Settle determines what the workers run. bin and args are the values that the user gave, and o holds the command that
// would start a node on this machine.
func (r *Nodes) Settle(bin string, args []string, o *testbench.Options) error {
	switch {
	case r.on == embedded:
		path, err := realtime.FindProgram(o.Bin)
		r.node = nodeWork{Bin: path, Args: o.Args}
		return err
	case bin == "":
		r.node = nodeWork{Workload: o.Workload, Args: args}
	case programs.IsWASM(bin):
		r.node = nodeWork{Bin: filepath.Base(bin), Args: args}
		r.program = bin
	case bin != filepath.Base(bin):
		return fmt.Errorf("--bin %s: workers run programs from their own --allow-bin directory: "+
			"specify the file name in that directory, such as --bin %s", bin, shell.Quote(filepath.Base(bin)))
	default:
		r.node = nodeWork{Bin: bin, Args: args}
	}
	return nil
}

// Engine returns an engine that runs the nodes on workers.
func (r *Nodes) Engine() engine.Engine {
	return engine.Engine{
		Name:         EngineNATS,
		Announcement: "Running on the built-in engine, with nodes on workers over NATS.",
		Run:          r.run,
	}
}

func (r *Nodes) run(job engine.Job) testbench.Outcome {
	r.node.Env = job.Options.NodeEnv("") // Only a recording needs the directory, and these nodes make none.
	bench, work, closeBench, err := r.openBench()
	if err != nil {
		return testbench.Outcome{Options: job.Options, Meta: job.Meta, Err: err}
	}
	defer closeBench()
	return engine.Builtin(workerHost{bench, work, job.Options.Nodes()}).Run(job)
}

// openBench finds the workers, and uploads the program if there is one.
func (r *Nodes) openBench() (bench *remote.Bench, work json.RawMessage, end func(), err error) {
	build, err := remote.Build()
	if err != nil {
		return nil, nil, nil, err
	}

	conn, disconnect, err := reachWorkers(r.on, r.access, "eddy test", func(ctx context.Context, conn *remote.Conn) {
		_, _ = conn.RunProcesses(ctx, r.embedded(build)) // The test receives any errors.
	})
	if err != nil {
		return nil, nil, nil, err
	}

	work, err = r.upload(conn)
	if err == nil {
		bench, err = conn.OpenBench(context.Background(), build, r.log)
	}
	if err != nil {
		disconnect()
		return nil, nil, nil, err
	}

	return bench, work, func() {
		bench.Close()
		disconnect()
	}, nil
}

// upload stores the WASI program, if there is one, on the server. It returns the encoded [nodeWork].
func (r *Nodes) upload(conn *remote.Conn) (json.RawMessage, error) {
	node := r.node
	if r.program != "" {
		code, err := textfile.ReadBinary(r.program, textfile.ProgramBytesMax)
		if err != nil {
			return nil, fmt.Errorf("--bin %w", err)
		}
		node.Program, err = conn.PutProgram(context.Background(), code)
		if err != nil {
			return nil, fmt.Errorf("--bin %s: %w", r.program, err)
		}
	}
	return json.Marshal(node)
}

// workerHost starts the nodes of a run on workers, in round-robin order.
type workerHost struct {
	bench *remote.Bench
	work  json.RawMessage
	nodes []string
}

func (h workerHost) String() string {
	return fmt.Sprintf("NATS, nodes on %s", strings.Join(h.bench.Workers(), ", "))
}

func (h workerHost) Start(id string) (realtime.Process, error) {
	p, err := h.bench.Start(slices.Index(h.nodes, id), id, h.work)
	if err != nil {
		return nil, err
	}
	return p, nil
}

// embedded returns an in-process runner that accepts only the nodes of this test.
func (r *Nodes) embedded(build string) remote.Runner {
	wanted, _ := json.Marshal(r.node) // cannot fail
	return remote.Runner{
		Name:  "this machine",
		Build: build,
		Cores: runtime.GOMAXPROCS(0),
		Log:   func(string) {},
		Command: func(work json.RawMessage, _ string) (*exec.Cmd, error) {
			if !bytes.Equal(work, wanted) {
				return nil, errors.New("this program only runs the nodes of its own test")
			}
			return nodeCommand(r.node.Bin, r.node), nil
		},
	}
}

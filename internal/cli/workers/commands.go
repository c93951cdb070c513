package workers

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"eddy/actor/node"
	"eddy/internal/cli/program"
	"eddy/internal/logformat/overload"
)

// Commands decides which nodes a worker is willing to run for remote tests. It never accepts commands, paths or
// arbitrary environment variables from the network. A Commands belongs to the runner's goroutine.
type Commands struct {
	Program    *program.Program
	AllowBin   string // directory of additional programs that may run; empty if there is none
	AllowWASM  bool
	Fetch      func(hash string) ([]byte, error)
	downloaded map[string]string // paths of uploaded programs, by hash
	accepted   []string          // the workload and the flags of the last valid node of a service
}

// allowedVariables are the environment variables that a test may set for a node. None of them names a file.
var allowedVariables = []string{node.ActorsVariable, node.MetricsVariable, node.TraceVariable, overload.TimeoutVariable}

// Command returns the command that starts the node described by work. Uploaded programs are stored in dir.
func (n *Commands) Command(work json.RawMessage, dir string) (*exec.Cmd, error) {
	var node nodeWork
	if err := json.Unmarshal(work, &node); err != nil {
		return nil, fmt.Errorf("its node description is not valid JSON: %w", err)
	}

	for _, variable := range node.Env {
		if name, _, _ := strings.Cut(variable, "="); !slices.Contains(allowedVariables, name) {
			return nil, fmt.Errorf("it sets %.40q in the environment; a worker allows only %s",
				variable, strings.Join(allowedVariables, ", "))
		}
	}

	switch {
	case node.Program != "":
		return n.uploaded(node, dir)
	case node.Bin != "":
		return n.allowed(node)
	}
	return n.service(node)
}

func (n *Commands) service(node nodeWork) (*exec.Cmd, error) {
	if err := n.checkFlags(node); err != nil {
		return nil, err
	}
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("cannot find the node program: %w", err)
	}

	node.Args = append([]string{"serve", node.Workload}, node.Args...)
	return nodeCommand(self, node), nil
}

// checkFlags validates the flags of a service's node. Parsing them waits for the simulations that are in flight, so the
// further nodes of a test reuse the result.
func (n *Commands) checkFlags(node nodeWork) error {
	words := append([]string{node.Workload}, node.Args...)
	if slices.Equal(words, n.accepted) {
		return nil
	}

	nodes, err := n.Program.Services.Parse(node.Workload, node.Args)
	if err != nil {
		return err
	}
	if nodes.Data != "" && !filepath.IsLocal(nodes.Data) {
		return fmt.Errorf("--data %s: expected a relative path, inside the directory that the worker gives to the node",
			nodes.Data)
	}

	n.accepted = words
	return nil
}

// allowed returns the command for a program in the --allow-bin directory. It does not follow symbolic links in that
// directory.
func (n *Commands) allowed(node nodeWork) (*exec.Cmd, error) {
	switch {
	case n.AllowBin == "":
		return nil, fmt.Errorf("it requests the program %q, but this worker runs only its own services "+
			"and WASI modules; --allow-bin DIR allows others", node.Bin)
	case node.Bin != filepath.Base(node.Bin) || !filepath.IsLocal(node.Bin):
		return nil, fmt.Errorf("it requests the program %q: expected a name in the --allow-bin directory", node.Bin)
	}

	path := filepath.Join(n.AllowBin, node.Bin)
	info, err := os.Lstat(path)
	switch {
	case err != nil:
		return nil, fmt.Errorf("it requests the program %q, which is not in the --allow-bin directory", node.Bin)
	case !info.Mode().IsRegular() || info.Mode()&0o111 == 0:
		return nil, fmt.Errorf("it requests %q in the --allow-bin directory, which is not an executable file", node.Bin)
	}

	path, err = filepath.Abs(path)
	if err != nil {
		return nil, err
	}
	return nodeCommand(path, node), nil
}

// uploaded downloads a WASI program, unless it has already done so, and returns the command that runs it in a sandbox.
func (n *Commands) uploaded(node nodeWork, dir string) (*exec.Cmd, error) {
	if !n.AllowWASM {
		return nil, errors.New("it requests an uploaded program, which this worker runs only with --allow-wasm")
	}

	path := n.downloaded[node.Program]
	if path == "" { // Other nodes may be running the file, so it is written only once.
		code, err := n.Fetch(node.Program) // Fetch rejects anything that is not a hash.
		if err != nil {
			return nil, err
		}
		path = filepath.Join(dir, node.Program+".wasm")
		if err := os.WriteFile(path, code, 0o600); err != nil {
			return nil, err
		}

		if n.downloaded == nil {
			n.downloaded = make(map[string]string)
		}
		n.downloaded[node.Program] = path
	}

	self, args, err := program.WASICommand(path, node.Args)
	if err != nil {
		return nil, err
	}
	return nodeCommand(self, nodeWork{Args: args}), nil
}

func nodeCommand(path string, node nodeWork) *exec.Cmd {
	command := exec.Command(path, node.Args...)
	if len(node.Env) > 0 {
		command.Env = append(os.Environ(), node.Env...)
	}
	return command
}

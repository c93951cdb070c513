package program

import (
	"fmt"
	"os"
	"path/filepath"

	"eddy/internal/base/glob"
	"eddy/internal/cli/nodeflags"
	"eddy/internal/cli/serve"
	"eddy/internal/engine/wasi"
	"eddy/internal/nodekit/disk"
	"eddy/testbench"
)

// ServeItself configures o so that every node runs this program. It validates the node flags first, so that a mistake
// produces a single error rather than one per node.
func (p *Program) ServeItself(o *testbench.Options, flags []string) (nodes serve.Nodes, err error) {
	nodes, err = p.Services.Nodes(o, flags)
	if err != nil {
		return nodes, err
	}
	self, err := os.Executable()
	if err != nil {
		return nodes, fmt.Errorf("cannot find the node program: %w", err)
	}

	o.Bin = self
	o.Args = append([]string{"serve", o.Workload}, flags...)
	if nodes.Data != "" && p.declaresData(o.Workload) { // On Windows, Maelstrom runs the nodes in another directory.
		nodes.Data, err = filepath.Abs(nodes.Data)
		if err != nil {
			return nodes, err
		}
		o.Args = append(o.Args, "--data", nodes.Data)
	}
	return nodes, CheckUnused(nodes.Data)
}

// declaresData reports whether the flag --data of a service is Eddy's own. Another flag of that name may not be a path.
func (p *Program) declaresData(workload string) bool {
	strategy, err := p.Services.Strategy(workload)
	return err == nil && nodeflags.OfEddy(strategy.Set).Lookup("data") != nil
}

// CheckUnused returns an error if the data directory already contains journals, because the checker would report the
// data of an earlier run as errors.
func CheckUnused(data string) error {
	if data == "" || len(glob.In(data, "*"+disk.Suffix)) == 0 {
		return nil
	}
	return fmt.Errorf("--data %s contains journals from an earlier run, but a test must start without data. "+
		"Use a new directory", data)
}

// RunWASIName is the name of the hidden command that runs a WASI program as a node in real time.
const RunWASIName = "run-wasi"

// WASICommand returns the command line that runs a WASI program. It compiles the program in advance, so that the nodes
// find it in the cache and can reply to init before it times out.
func WASICommand(path string, args []string) (bin string, all []string, err error) {
	host, err := NewWASIHost()
	if err != nil {
		return "", nil, err
	}
	if _, err := host.Load(path); err != nil {
		return "", nil, fmt.Errorf("--bin %w", err)
	}

	self, err := os.Executable()
	if err != nil {
		return "", nil, fmt.Errorf("cannot find the node program: %w", err)
	}
	path, err = filepath.Abs(path)
	if err != nil {
		return "", nil, err
	}
	return self, append([]string{RunWASIName, path}, args...), nil
}

// cacheDir returns the directory in which built and compiled programs are cached.
func cacheDir() string {
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = os.TempDir()
	}
	return filepath.Join(cache, "eddy")
}

// NewWASIHost returns a host that caches compiled programs in the user's cache directory.
func NewWASIHost() (*wasi.Host, error) { return wasi.NewHost(cacheDir()) }

// Package programs loads the programs that a user names as nodes for the simulator. A program is either a WebAssembly
// module or a Go package, which is built natively if this machine supports that.
//
// A [Loader] owns the loaded programs, and loads each list of programs only once. The commands and pages that request
// them share no other state.
//
// The package may import the simulator and the packages that run guests in it (guest, native and wasi).
package programs

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"eddy/actor/node"
	"eddy/internal/actorkit/hosted"
	"eddy/internal/base/gobuild"
	"eddy/internal/engine/guest"
	"eddy/internal/engine/native"
	"eddy/internal/engine/wasi"
	"eddy/internal/nodekit/overrides"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
)

// Programs lists the programs of a cluster. They are assigned to its nodes round-robin.
type Programs []guest.Executable

// Config returns the simulator configuration for one run.
func (p Programs) Config(o *testbench.Options, args []string, log func(id string, text []byte)) sim.Config {
	return Held{Programs: p}.Config(o, args, log)
}

// Held is a list of programs together with the point at which one node is suspended for a debugger.
type Held struct {
	Programs
	Hold guest.Hold
}

// Config is like [Programs.Config], but also suspends the run for the debugger.
func (h Held) Config(o *testbench.Options, args []string, log func(id string, text []byte)) sim.Config {
	config := guest.Config{
		Args:          args,
		ServiceTime:   o.ServiceTime,
		Pauses:        o.Pauses,
		ClientTimeout: o.RequestTimeout(),
		Log:           log,
		Hold:          h.Hold,
	}

	if o.Trace.On() {
		config.Env = append(config.Env, o.Trace.Variable())
		if o.ServiceTime > 0 {
			config.Env = append(config.Env, hosted.SlowStepsVariable+"=1")
		}
	}
	if len(o.Overrides) > 0 {
		config.Env = append(config.Env, node.ActorsVariable+"="+strings.Join(o.Overrides, overrides.Separator))
	}
	return guest.NewCluster(o.Nodes(), h.Programs, config).Config()
}

// Identity returns the concatenated hashes of the native programs, whose behaviour may depend on more than the seed.
func (p Programs) Identity() (all string) {
	for _, program := range p {
		if n, ok := program.(*native.Program); ok {
			all += n.Hash()
		}
	}
	return all
}

// source is implemented by the programs of both engines.
type source interface {
	Dependencies() []string
	NoActors() string
}

// Dependencies returns the modules that the programs require directly, and whose statements have no pause points.
func (p Programs) Dependencies() (all []string) {
	for _, program := range p {
		if s, ok := program.(source); ok {
			all = append(all, s.Dependencies()...)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// NoActors is like [native.Program.NoActors] for the program with the given index, which may be of any kind.
func (p Programs) NoActors(index int) string {
	if s, ok := p[index].(source); ok {
		return s.NoActors()
	}
	return "it hides its actors from the simulator"
}

// HaveWASM reports whether one of the programs runs as WebAssembly.
func (p Programs) HaveWASM() bool {
	return slices.ContainsFunc(p, func(program guest.Executable) bool {
		_, isWASM := program.(*wasi.Program)
		return isWASM
	})
}

// Paths splits a comma-separated list of programs.
func Paths(list string) []string {
	if list == "" {
		return nil
	}
	return strings.Split(list, ",")
}

// IsWASM reports whether a file is a WebAssembly module.
func IsWASM(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()

	magic := make([]byte, 4)
	_, err = io.ReadFull(file, magic)
	return err == nil && string(magic) == "\x00asm"
}

// Loader loads programs and caches them. It is safe for concurrent use.
type Loader struct{ requests chan request }

type request struct {
	named named
	reply chan<- reply
}

// Build specifies how Go packages are built.
type Build struct {
	WASM bool // build as WebAssembly instead of natively
	native.Build
}

// named is a comma-separated list of programs together with their build settings.
type named struct {
	list string
	how  Build
}

type reply struct {
	programs Programs
	err      error
}

// NewLoader returns a loader that stores its build output under the directory cache. The loader calls say, possibly
// from several goroutines, when a program falls back to WebAssembly because this machine cannot run it natively. A long
// build is announced on standard error. Call [Loader.Close] to stop the loader's goroutines.
func NewLoader(cache string, notify func(string)) Loader {
	l := Loader{make(chan request)}
	b := builder{cache: cache, notify: notify, modules: make(chan moduleRequest), closed: make(chan struct{})}
	go b.serveModules()

	state := &loading{builder: b, loaded: make(map[named]Programs), waiting: make(map[named][]chan<- reply)}
	go state.serve(l.requests)
	return l
}

// Load loads a comma-separated list of programs.
func (l Loader) Load(list string, how Build) (Programs, error) {
	to := make(chan reply, 1)
	l.requests <- request{named{list, how}, to}
	r := <-to
	return r.programs, r.err
}

// Close stops the loader. Load must not be called afterwards, but programs that are already loaded can still run.
func (l Loader) Close() { close(l.requests) }

// loading is the state of a loader. It is owned by the loader's goroutine.
type loading struct {
	builder
	loaded  map[named]Programs
	waiting map[named][]chan<- reply // callers that are waiting for a build in progress
}

type built struct {
	named
	reply
}

// serve handles load requests. It builds each list on its own goroutine, so that a slow build does not delay others.
func (l *loading) serve(requests <-chan request) {
	done := make(chan built)
	defer close(l.closed)

	for {
		select {
		case r, open := <-requests:
			if !open {
				return
			}
			if programs, known := l.loaded[r.named]; known {
				r.reply <- reply{programs: programs}
				continue
			}

			l.waiting[r.named] = append(l.waiting[r.named], r.reply)
			if len(l.waiting[r.named]) == 1 {
				go func() {
					programs, err := l.all(r.named)
					select {
					case done <- built{r.named, reply{programs, err}}:
					case <-l.closed:
					}
				}()
			}
		case b := <-done:
			if b.err == nil {
				l.loaded[b.named] = b.programs
			}
			for _, to := range l.waiting[b.named] {
				to <- b.reply
			}
			delete(l.waiting, b.named)
		}
	}
}

// builder loads programs. It may be used from any goroutine.
type builder struct {
	cache   string
	notify  func(string)
	modules chan moduleRequest // served by serveModules
	closed  chan struct{}      // closed when the loader is closed
}

func (b builder) all(n named) (all Programs, err error) {
	for _, path := range Paths(n.list) {
		program, err := b.one(path, n.how)
		if err != nil {
			return nil, b.blamed(err)
		}
		all = append(all, program)
	}
	return all, nil
}

// blamed adds advice to err if the build failed because a cache is full or read-only. It has to match the error
// text, because the go command reports the cause in no other way.
func (b builder) blamed(err error) error {
	causes := []struct{ message, state string }{
		{"no space left on device", "full"},
		{"disk quota exceeded", "full"},
		{"read-only file system", "read-only"},
	}

	text := err.Error()
	for _, c := range causes {
		if strings.Contains(text, c.message) {
			remedy := "Free some space, or replace those directories with links to another disk"
			if runtime.GOOS == "linux" { // Go ignores XDG_CACHE_HOME on macOS and Windows.
				remedy = "Free some space, or choose other directories with XDG_CACHE_HOME and GOCACHE"
			}
			return fmt.Errorf("%w\nA cache is %s: either eddy's (%s) or Go's (go env GOCACHE). %s",
				err, c.state, b.cache, remedy)
		}
	}
	return err
}

// one loads a WebAssembly module or builds a Go package. It prefers a native build if this machine supports that.
func (b builder) one(path string, how Build) (guest.Executable, error) {
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		if err == nil && filepath.Ext(path) == ".go" {
			return nil, gobuild.SourceFile(path)
		}
		return b.wasm(path, how, nil)
	}

	if how.WASM {
		return b.wasm(path, how, func(code []byte) error {
			if listens(code) {
				b.notify(path + " can listen on sockets, but as WebAssembly it cannot reach other nodes that way.")
			}
			return nil
		})
	}

	program, err := how.Load(path, b.cache)
	switch {
	case errors.Is(err, native.ErrUnsupported):
		return b.wasmInstead(path, how, err)
	case errors.Is(err, gobuild.ErrExcluded): // The package's files may build only for WASI.
		if program, wasmErr := b.wasm(path, how, nil); wasmErr == nil {
			b.notify(path + " runs as WebAssembly, which is slower: its source files build only for wasip1.")
			return program, nil
		}
	case err == nil && program.ToolchainNote() != "":
		b.notify(path + ": " + program.ToolchainNote())
	}
	return program, err
}

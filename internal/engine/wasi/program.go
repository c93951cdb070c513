package wasi

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/experimental"

	"eddy/internal/base/glob"
	"eddy/internal/base/gobuild"
	"eddy/internal/engine/points"
)

// Host compiles programs and runs them. It is safe for concurrent use.
type Host struct {
	runtime wazero.Runtime
	cache   string
}

// memoryBytesMax is the memory limit of a guest.
const memoryBytesMax = 512 << 20

const wasmPageBytes = 64 << 10

// NewHost returns a host that caches built and compiled programs under cacheDir. If that directory is unusable, the
// host works without a cache.
func NewHost(cacheDir string) (*Host, error) {
	ctx := context.Background()
	config := wazero.NewRuntimeConfig().WithMemoryLimitPages(memoryBytesMax / wasmPageBytes)
	if cache, err := wazero.NewCompilationCacheWithDir(filepath.Join(cacheDir, "wazero")); err == nil {
		config = config.WithCompilationCache(cache)
	}

	h := &Host{runtime: wazero.NewRuntimeWithConfig(ctx, config), cache: cacheDir}
	if err := instantiate(ctx, h.runtime); err != nil {
		return nil, fmt.Errorf("create the WASI host: %w", err)
	}
	return h, nil
}

// Program is the compiled program of a node. It is safe for concurrent use.
type Program struct {
	host     *Host
	name     string
	module   *compiled
	plain    *compiled // runs instead of module if there are no pauses; see [plainSection]
	isGo     bool      // built by the Go toolchain, so standard input is initially non-blocking
	source   *points.Program
	bytesMin int // see [Program.MemoryBytesMin]

	loopsMax, callsMax int // limits on a single step; tests lower them
}

// NoActors explains why the simulator can neither trace nor configure actors in the program, with a clause such as "it
// is not built on actor/node". It is empty if the simulator can.
func (p *Program) NoActors() string { return p.source.NoActors }

// CanPause reports whether the program has pause points, which it has if it was built from the directory of a Go
// package.
func (p *Program) CanPause() bool { return p.source.Module != "" }

// Dependencies returns the modules that the program requires directly, and in which goroutines do not pause.
func (p *Program) Dependencies() []string { return slices.Clone(p.source.Dependencies) }

// MemoryBytesMin returns the least memory that each guest of the program occupies.
func (p *Program) MemoryBytesMin() int { return p.bytesMin }

// goRuntimeBytes is the memory that a small Go program needs in addition to its data, rounded down.
const goRuntimeBytes = 1 << 20

// memoryAtStart estimates the memory of a guest that has just started. It has its own copy of the module's data.
func memoryAtStart(code []byte) (size int) {
	for _, s := range readSections(code) {
		if s.id == sectionData {
			size += len(s.data)
		}
	}
	if isGo(code) {
		size += goRuntimeBytes
	}
	return size
}

// Load compiles the program at path, which is either a WASI module or the directory of a Go main package. A package
// is built first. Errors explain how to fix the problem.
func (h *Host) Load(path string) (*Program, error) {
	code, err := h.Code(path)
	if err != nil {
		return nil, err
	}
	return h.Compile(path, code)
}

// Compile compiles a module. The path is used in error messages, and its last element becomes the program's name.
func (h *Host) Compile(path string, code []byte) (*Program, error) {
	if err := checkMagic(code); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if err := checkSections(code); err != nil {
		return nil, corrupt(path, err)
	}

	p := &Program{
		host:     h,
		name:     filepath.Base(path),
		isGo:     isGo(code),
		source:   new(sourceOf(code)),
		module:   h.compileOnce(path, code),
		bytesMin: memoryAtStart(code),
		loopsMax: stepLoopsMax,
		callsMax: stepCallsMax,
	}
	if plain, found := customSection(code, plainSection); found && checkMagic(plain) == nil {
		p.plain = h.compileOnce(path, plain) // A command may need only one of the two.
		return p, nil
	}

	if _, err := p.module.get(); err != nil {
		return nil, err
	}
	p.plain = p.module
	return p, nil
}

// compiled is a module that is compiled when it is first needed.
type compiled struct {
	host *Host
	path string
	code []byte

	first, done chan struct{} // the goroutine that fills first compiles, and then closes done
	module      wazero.CompiledModule
	err         error
}

func (h *Host) compileOnce(path string, code []byte) *compiled {
	return &compiled{host: h, path: path, code: code, first: make(chan struct{}, 1), done: make(chan struct{})}
}

// get returns the module. Any goroutine may call it; the first one compiles, and the others wait for its result.
func (c *compiled) get() (wazero.CompiledModule, error) {
	select {
	case c.first <- struct{}{}:
		c.module, c.err = c.host.compile(c.path, c.code)
		c.code = nil
		close(c.done)
	case <-c.done:
	}
	return c.module, c.err
}

func corrupt(path string, err error) error {
	return fmt.Errorf("%s: this WebAssembly module is corrupt: %w; rebuild it", path, err)
}

func (h *Host) compile(path string, code []byte) (wazero.CompiledModule, error) {
	prepared, err := prepare(code)
	if err != nil {
		return nil, corrupt(path, err)
	}

	ctx := experimental.WithCompilationWorkers(context.Background(), runtime.GOMAXPROCS(0))
	module, err := h.runtime.CompileModule(ctx, prepared)
	if err != nil {
		return nil, fmt.Errorf("%s: this WebAssembly module cannot be compiled: %s; "+
			"rebuild it for WASI preview 1 and without proposals that are not in WebAssembly 2.0",
			path, firstLine(err.Error()))
	}

	for _, dir := range glob.In(h.cache, "wazero/*") {
		gobuild.KeepNewest(dir, compiledMax)
	}
	if err := checkModule(module); err != nil {
		_ = module.Close(ctx)
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return module, nil
}

// compiledMax is the number of compiled programs that stay in the cache. Each edit of a Go program adds 15 to 70 MB.
const compiledMax = 24

// howToBuild is the remedy for a file that is not a WASI module.
const howToBuild = "build the node for WASI (Go: GOOS=wasip1 GOARCH=wasm go build -o node.wasm; " +
	"Rust: --target wasm32-wasip1; C: clang --target=wasm32-wasi), or specify the directory of its Go package"

var (
	wasmMagic     = []byte("\x00asm")
	moduleVersion = []byte{1, 0, 0, 0}
)

// checkMagic returns an error if code is not a WebAssembly module. The error names the file type if it is recognised.
func checkMagic(code []byte) error {
	switch {
	case bytes.HasPrefix(code, wasmMagic) && len(code) >= 8:
		if !bytes.Equal(code[4:8], moduleVersion) {
			return errors.New("this is a WebAssembly component (WASI preview 2 or later): " +
				"expected a preview 1 module; build it with the target wasm32-wasip1")
		}
		return nil
	case bytes.HasPrefix(code, []byte("#!")):
		interpreter, _, _ := strings.Cut(string(code[2:]), "\n")
		return fmt.Errorf("this is a script (%s), which cannot be built for WASI: "+
			"the simulator cannot run it; use %s instead", strings.TrimSpace(interpreter), gobuild.AsProcesses)
	case bytes.HasPrefix(code, []byte("\x7fELF")),
		bytes.HasPrefix(code, []byte("MZ")),
		bytes.HasPrefix(code, []byte("\xcf\xfa\xed\xfe")):
		return fmt.Errorf("this is a native executable, not a WASI program: %s; "+
			"or run it unchanged with %s", howToBuild, gobuild.AsProcesses)
	case len(code) == 0:
		return fmt.Errorf("the file is empty: %s", howToBuild)
	}
	return fmt.Errorf("this is not a WebAssembly module: %s; "+
		"for a node that cannot be built for WASI, such as one in Python, use %s", howToBuild, gobuild.AsProcesses)
}

// checkModule returns an error if a module is not a program for WASI preview 1.
func checkModule(module wazero.CompiledModule) error {
	known := map[string]bool{"proc_exit": true}
	for _, f := range functions {
		known[f.name] = true
	}

	for _, f := range module.ImportedFunctions() {
		from, name, _ := f.Import()
		switch {
		case from == moduleName && known[name], from == ownModuleName:
		case from == moduleName:
			return fmt.Errorf("the module imports %s.%s, which is not a WASI preview 1 function; "+
				"build it with the target wasm32-wasip1", from, name)
		case from == "gojs" || from == "go":
			return errors.New("this is a Go program for browsers (GOOS=js): build it with GOOS=wasip1 GOARCH=wasm")
		case from == "wasi_unstable":
			return errors.New("the module was built for an obsolete version of WASI (wasi_unstable): " +
				"build it with a newer compiler, for preview 1 (wasm32-wasip1)")
		default:
			return fmt.Errorf("the module imports %s.%s, which belongs to a different host environment: "+
				"the simulator supports only WASI preview 1 (%s); build the node with the target wasm32-wasip1",
				from, name, moduleName)
		}
	}

	if len(module.ImportedMemories()) > 0 {
		return errors.New("the module imports its memory from another host: " +
			"build it with the target wasm32-wasip1, without threads")
	}
	if module.ExportedFunctions()["_start"] == nil {
		return errors.New("the module has no _start function, so it is a library, not a program: " +
			"build it with a main function (Go: package main, without -buildmode=c-shared)")
	}
	if len(module.ExportedMemories()) == 0 {
		return errors.New("the module exports no memory, which WASI requires: build it with the target wasm32-wasip1")
	}
	return nil
}

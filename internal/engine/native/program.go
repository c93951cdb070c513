package native

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"

	"eddy/internal/actorkit/hosted"
	"eddy/internal/base/gobuild"
	"eddy/internal/engine/points"
)

// Program is a program that was built for the simulator. It is safe for concurrent use.
type Program struct {
	name   string
	file   string
	source points.Program
	race   bool // whether the program was built with the race detector
	homes  homes
	note   string
}

// Hash returns a hash of the program's sources, dependencies and toolchain.
func (p *Program) Hash() string { return filepath.Base(p.file) }

// ToolchainNote explains why the program was not built with the user's own Go. It is empty if it was.
func (p *Program) ToolchainNote() string { return p.note }

// NoActors explains why the simulator can neither trace nor configure actors in the program, with a clause such as "it
// is not built on actor/node". It is empty if the simulator can.
func (p *Program) NoActors() string { return p.source.NoActors }

// Dependencies returns the modules that the program requires directly and in which goroutines pause only at locks and
// channels; see [Build.PauseModules].
func (p *Program) Dependencies() []string { return slices.Clone(p.source.Dependencies) }

// ErrUnsupported means that Go programs cannot run natively in the simulator on this machine. The error that wraps
// it gives the reason. Programs that do not use sockets can still run as WebAssembly.
var ErrUnsupported = errors.New("this machine cannot run Go programs natively in the simulator")

// Build specifies how a program is built. A given seed normally produces the same run with or without Race and Debug.
// But both change what the compiler inlines, which can move garbage collections, and can change the types that package
// reflect must create at run time. Creating those draws random numbers.
type Build struct {
	Race  bool // enable the race detector
	Debug bool // disable optimisations, for use with a debugger
	// PauseModules lists downloaded modules, separated by commas, in which goroutines may pause at every statement, as
	// they do in the program's own code. In other modules they pause only at locks and channels.
	PauseModules string
}

// Load builds the Go main package in dir. Build output is cached in the directory cache.
func (b Build) Load(dir, cache string) (*Program, error) {
	if runtime.GOOS != "linux" {
		return nil, fmt.Errorf("%w: this works only on Linux", ErrUnsupported)
	}
	if _, err := exec.LookPath("go"); err != nil {
		return nil, gobuild.NoGo(dir)
	}

	chosen, err := chooseToolchain(dir)
	if err != nil {
		return nil, err
	}
	changed, err := chosen.changes(cache)
	if err != nil {
		return nil, err
	}
	full, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}

	p := &Program{name: filepath.Base(full), race: b.Race, note: chosen.note}
	target := gobuild.Target{
		Name:  "for the simulator",
		Go:    filepath.Join(changed.root, "bin", "go"),
		Tags:  []string{"faketime", hosted.BuildTag},
		Cache: filepath.Join(cache, "native"),
		Paths: b.Debug,
		Env: []string{
			"CGO_ENABLED=0",
			"GOTOOLCHAIN=local",
			"GOROOT=" + changed.root,
			"GOOS=" + runtime.GOOS,
			"GOARCH=" + runtime.GOARCH,
		},
		Strip: !b.Debug,
		Hints: []gobuild.Hint{
			{Complaint: `C compiler .* not found`, Remedy: "the race detector needs a C compiler: install gcc"},
			{
				Complaint: `build constraints exclude all Go files|undefined: C\.`,
				Remedy: "the simulator runs programs without cgo: " +
					"build it with CGO_ENABLED=0, or use --race, which allows cgo",
			},
		},
		Change: func(packages []byte) ([]string, error) {
			options := points.Options{Modules: b.PauseModules, Links: filepath.Join(changed.dir, "modules")}
			source, files, err := points.Insert(packages, options)
			if err != nil {
				return nil, err
			}
			p.source = source

			list, err := gobuild.Overlay(filepath.Join(changed.dir, "programs"), changed.replace, files)
			flags := []string{"-overlay", list}
			if b.Debug && source.Module != "" {
				flags = append(flags, "-gcflags="+source.Module+"/...=-N -l")
			}
			return flags, err
		},
	}
	if b.Race {
		target.Env[0] = "CGO_ENABLED=1"
		target.Flags = append(target.Flags, "-race")
	}

	p.file, err = target.Build(dir)
	if err == nil {
		p.homes, err = newHomes()
	}
	return p, err
}

// changes is the on-disk copy of a toolchain's patched standard library.
type changes struct {
	dir string
	// root is a symbolic link to the toolchain. The go command refuses to overlay the files of a toolchain that it
	// has downloaded, which it recognises by their paths.
	root    string
	replace map[string]string // maps each original path to its replacement
}

func (t toolchain) changes(cache string) (changes, error) {
	c := changes{dir: filepath.Join(cache, "go", t.library.hash(t.root))}
	if err := gobuild.Use(c.dir); err != nil {
		return c, fmt.Errorf("cache the patched standard library: %w", err)
	}

	c.root = filepath.Join(c.dir, "root")
	if err := os.Symlink(t.root, c.root); err != nil && !errors.Is(err, fs.ErrExist) {
		return c, fmt.Errorf("cache the patched standard library: %w", err)
	}

	var err error
	c.replace, err = t.library.write(c.dir, c.root)
	return c, err
}

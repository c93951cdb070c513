package realtime

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"time"

	"eddy/internal/gobuild"
	"eddy/internal/setting"
)

// Process is a running program, on this machine or another, with the test bench's ends of its pipes. Several goroutines
// may call its methods at the same time. All methods but Wait return at once.
type Process interface {
	Stdin() io.WriteCloser
	Stdout() io.ReadCloser
	Stderr() io.ReadCloser
	Wait() (status string, lost error) // how it ended; lost says why if that is unknown
	Kill()
	Pause()
	Resume()
	PeakBytes() int64   // peak memory; only while the process runs
	CPU() time.Duration // processor time; only after the process has ended
	Release()           // frees its resources; it may be called several times
}

// process is one incarnation of a node: a running program and the goroutines that serve its pipes.
type process struct {
	program Process
	id      string
	log     *nodeLog
	input   *input
	exited  chan struct{} // closed when the process has ended
	ended   chan struct{} // closed when its output has been read as well

	// The loop owns these.
	killed bool // by the nemesis: later output is ignored
	paused bool
}

// startLocal starts a program on this machine.
func (e *engine) startLocal(bin string) (Process, error) {
	command := exec.Command(bin, e.options.Args...) // in the current directory, so that relative paths among the arguments work
	if env := e.options.NodeEnv(e.dir); len(env) > 0 {
		command.Env = append(os.Environ(), env...)
	}
	p, err := e.starter.StartPiped(command)
	if err != nil {
		return nil, startError(bin, err)
	}
	return p, nil
}

// startError explains why a program did not start, and what to do.
func startError(bin string, err error) error {
	switch {
	case errors.Is(err, syscall.ENOEXEC):
		return fmt.Errorf("%s is not a program for this machine: expected an executable for %s/%s, or a script whose first line names its interpreter, such as #!/usr/bin/env python3", bin, runtime.GOOS, runtime.GOARCH)
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("%s exists, but the interpreter named in its first line (#!) or a library it needs does not", bin)
	}
	return err
}

// ifRunning calls f if the process has not ended. After that, another process may have its process ID.
func (p *process) ifRunning(f func()) {
	select {
	case <-p.exited:
	default:
		f()
	}
}

func (p *process) kill() { p.ifRunning(p.program.Kill) }

// peakBytes returns the peak memory of the process, or 0 if it has ended.
func (p *process) peakBytes() (peak int64) {
	p.ifRunning(func() { peak = p.program.PeakBytes() })
	return peak
}

// FindProgram returns the absolute path of a node's program. If bin has no directory and is not a file in the current
// directory, FindProgram searches the PATH. It builds a directory with a Go package.
func FindProgram(bin string) (string, error) {
	if bin == "" {
		return "", setting.Errorf("{bin}: expected the path of a program that runs a node")
	}
	info, err := os.Stat(bin)
	if errors.Is(err, fs.ErrNotExist) && !strings.ContainsRune(bin, filepath.Separator) {
		if found, lookErr := exec.LookPath(bin); lookErr == nil {
			return filepath.Abs(found)
		}
		return "", setting.Errorf("{bin} %s: no such file in the current directory or on the PATH", bin)
	}
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return "", setting.Errorf("{bin} %s: there is no such file: expected the path of a program that runs a node", bin)
	case err != nil:
		return "", setting.Errorf("{bin} %s: %w", bin, err)
	case info.IsDir():
		return build(bin)
	case filepath.Ext(bin) == ".go":
		return "", setting.Errorf("{bin} %w", gobuild.SourceFile(bin))
	case runtime.GOOS != "windows" && info.Mode()&0o111 == 0:
		if interpreter := interpreters[filepath.Ext(bin)]; interpreter != "" {
			return "", setting.Errorf("{bin} %s: the file is not executable: run it with {bin} %s -- %s", bin, interpreter, bin)
		}
		return "", setting.Errorf("{bin} %s: the file is not executable: run chmod +x %s", bin, bin)
	}
	return filepath.Abs(bin)
}

// interpreters are those of scripts that students write, by the end of their names.
var interpreters = map[string]string{".py": "python3", ".js": "node", ".mjs": "node", ".rb": "ruby"}

// build builds a directory, and returns the path of the program.
func build(dir string) (string, error) {
	sources, _ := filepath.Glob(filepath.Join(dir, "*.go"))
	if _, err := exec.LookPath("go"); err != nil || len(sources) == 0 {
		return "", setting.Errorf("{bin} %s: this is a directory: expected a program that runs a node, or a Go package and the Go toolchain", dir)
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = os.TempDir()
	}
	const purpose = "for this machine"
	defer gobuild.Announce(dir, purpose, func(text string) { fmt.Fprintln(os.Stderr, text) })()
	program, err := gobuild.Target{Name: purpose, Paths: true, Cache: filepath.Join(cache, "eddy", "programs")}.Build(dir)
	if err != nil {
		return "", setting.Errorf("{bin} %w", err)
	}
	return program, nil
}

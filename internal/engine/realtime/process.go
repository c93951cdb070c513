package realtime

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"eddy/internal/base/glob"
	"eddy/internal/base/gobuild"
	"eddy/internal/base/prerequisites"
	"eddy/internal/base/setting"
	"eddy/internal/base/shell"
)

// Process is a program running on this or another machine, together with the test bench's ends of its pipes. It is
// safe for concurrent use. All methods except Wait return immediately.
type Process interface {
	Stdin() io.WriteCloser
	Stdout() io.ReadCloser
	Stderr() io.ReadCloser
	Wait() (status string, lost error) // returns the exit status, or an error if the process was lost
	Kill()
	Pause()
	Resume()
	PeakBytes() int64   // peak memory; valid only while the process is running
	CPU() time.Duration // CPU time; valid only after the process has exited
	Release()           // frees the process's resources; may be called more than once
}

// process is one incarnation of a node: a running program and the goroutines that serve its pipes.
type process struct {
	program Process
	id      string
	log     *nodeLog
	input   *input
	exited  chan struct{} // closed when the process has exited
	ended   chan struct{} // closed when all of its output has also been read

	// The following fields are owned by the event loop.
	killed bool // the nemesis has killed the process, so further output is ignored
	paused bool
}

// startLocal starts a program on this machine.
func (e *engine) startLocal(bin string) (Process, error) {
	// The program runs in the current directory, so that relative paths in its arguments work.
	command := exec.Command(bin, e.options.Args...)
	command.Env = append(os.Environ(), e.options.NodeEnv(e.dir)...)
	p, err := e.starter.StartPiped(command)
	if err != nil {
		return nil, prerequisites.StartError(bin, err)
	}
	return p, nil
}

// ifRunning calls f unless the process has exited, in which case its process ID may have been reused.
func (p *process) ifRunning(f func()) {
	select {
	case <-p.exited:
	default:
		f()
	}
}

func (p *process) kill() { p.ifRunning(p.program.Kill) }

// peakBytes returns the peak memory of the process, or 0 if it has exited.
func (p *process) peakBytes() (peak int64) {
	p.ifRunning(func() { peak = p.program.PeakBytes() })
	return peak
}

// FindProgram returns the absolute path of a node's program. If bin is a bare name that is not a file in the
// current directory, FindProgram searches the PATH. If bin is a directory that contains a Go package, FindProgram
// builds it.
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
		return "", setting.Errorf("{bin} %s: there is no such file: "+
			"expected the path of a program that runs a node", bin)
	case err != nil:
		return "", setting.Errorf("{bin} %s: %w", bin, err)
	case info.IsDir():
		return build(bin)
	case filepath.Ext(bin) == ".go":
		return "", setting.Errorf("{bin} %w", gobuild.SourceFile(bin))
	case runtime.GOOS != "windows" && info.Mode()&0o111 == 0:
		if interpreter := interpreters[filepath.Ext(bin)]; interpreter != "" {
			return "", setting.Errorf("{bin} %s: the file is not executable: run it with {bin} %s -- %s",
				bin, interpreter, shell.Quote(bin))
		}
		return "", setting.Errorf("{bin} %s: the file is not executable: run chmod +x %s", bin, shell.Quote(bin))
	}
	return filepath.Abs(bin)
}

// interpreters maps the file extensions of common scripting languages to their interpreters.
var interpreters = map[string]string{".py": "python3", ".js": "node", ".mjs": "node", ".rb": "ruby"}

// build builds the Go package in dir and returns the path of the executable.
func build(dir string) (string, error) {
	sources := glob.In(dir, "*.go")
	if _, err := exec.LookPath("go"); err != nil || len(sources) == 0 {
		return "", setting.Errorf("{bin} %s: this is a directory: "+
			"expected a program that runs a node, or a Go package (which requires the Go toolchain)", dir)
	}

	cache, err := os.UserCacheDir()
	if err != nil {
		cache = os.TempDir()
	}

	target := gobuild.Target{Name: "for this machine", Paths: true, Cache: filepath.Join(cache, "eddy", "programs")}
	program, err := target.Build(dir)
	if err != nil {
		return "", setting.Errorf("{bin} %w", err)
	}
	return program, nil
}

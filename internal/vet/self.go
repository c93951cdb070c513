package vet

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/internal/actorkit/recording"
	"eddy/internal/base/gobuild"
	"eddy/internal/base/modpath"
)

// A process is one program, so it has at most one check.
var (
	started  = make(chan struct{}, 1) // holds a token once the check has begun
	finished = make(chan struct{})    // closed when result is set
	result   Result
)

// Start begins to check the running program or test in the background, unless that has begun already or the program is
// part of Eddy. If ctx ends first, the result says that the check was interrupted.
func Start(ctx context.Context) {
	info, ok := debug.ReadBuildInfo()
	if !ok || info.Main.Path == modpath.Module {
		return
	}
	select {
	case started <- struct{}{}:
	default:
		return
	}

	mainFile := recording.MainFile()
	checked := make(chan Result, 1)
	go func() {
		r, err := checkSelf(recording.Self(""), info, mainFile)
		if err != nil {
			r = Result{}
			r.Skipped, _, _ = strings.Cut(err.Error(), "\n")
		}
		checked <- r
	}()

	go func() {
		defer close(finished)
		select {
		case result = <-checked:
		case <-ctx.Done():
			result.Skipped = "the check was interrupted"
		}
	}()
}

// Wait returns the result of the check. It is zero if none has been started.
func Wait() Result {
	if len(started) == 0 {
		return Result{}
	}
	<-finished
	return result
}

// SharedVariable waits for the check, and returns its [Result.SharedVariable].
func SharedVariable() string { return Wait().SharedVariable() }

// Dir returns the directory of the running program's main package, or "" if that cannot be found. It does not need the
// check, but it must be called on the main goroutine.
func Dir() string {
	if dir := Wait().Dir; dir != "" {
		return dir
	}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return ""
	}

	executable, _ := os.Executable() // It only adds a place to search.
	return locateSelf(info, recording.MainFile(), executable).Dir
}

// progress is the stored state of the check of one executable. It also depends on the files, because a new comment in
// one of them may leave the executable unchanged. A check that cannot finish keeps its Source, and so gives up faster
// next time.
type progress struct {
	Source   Source
	Digest   []byte // the hash of Source.Files
	Finished bool
	Findings []Finding
}

// cachedMax is the number of executables whose results are kept.
const cachedMax = 256

// processStart is close to the time at which this process started.
var processStart = time.Now()

// builtAt returns the last time at which an executable was known to match its source. Go run compares the two before
// it starts the program, and reuses an old executable after an edit that does not change the compiled code.
func builtAt(self recording.Program) time.Time {
	if gobuild.IsOfGoRun(self.Path) {
		return processStart
	}
	return self.Built
}

// checkSelf checks the source of the running program, or returns the cached result of an earlier check.
func checkSelf(self recording.Program, info *debug.BuildInfo, mainFile string) (Result, error) {
	here := ""
	if !filepath.IsAbs(mainFile) { // With -trimpath, copies of a project give the same executable.
		here, _ = os.Getwd()
	}
	path := filepath.Join(cacheDir("vetted"), keyOf(self.Build, here)+".json")

	var p progress
	text, err := os.ReadFile(path)
	isCurrent := err == nil && json.Unmarshal(text, &p) == nil && bytes.Equal(p.Digest, digest(p.Source.Files))
	if isCurrent && p.Finished {
		return Result{Dir: p.Source.Dir, Findings: p.Findings}, nil
	}

	if _, err := exec.LookPath("go"); err != nil {
		return Result{}, errors.New("go is not on the PATH")
	}
	// Listing the source takes longer than a short simulation, so first look at the files that are known.
	if err := unchangedSince(builtAt(self), append([]string{mainFile}, p.Source.Files...)); err != nil {
		return Result{}, err
	}

	if !isCurrent {
		src, err := ownSource(info, mainFile, self.Path)
		if err != nil || src.inEddy {
			return Result{}, err
		}
		p = progress{Source: *src, Digest: digest(src.Files)}
	}

	p.Findings, err = p.Source.analyse(builtAt(self))
	p.Finished = err == nil
	text, _ = json.Marshal(p) // All of its types can be encoded.
	writeCache(path, text)
	gobuild.KeepNewest(filepath.Dir(path), cachedMax)
	return Result{Dir: p.Source.Dir, Findings: p.Findings}, err
}

// analyse runs eddyvet on the source of a program that was built at the given time.
func (src Source) analyse(built time.Time) (findings []Finding, err error) {
	if err := unchangedSince(built, src.Files); err != nil {
		return nil, err
	}

	src.hurried = true
	tool, err := src.BuildTool("")
	if err != nil {
		return nil, err
	}

	findings, err = src.offline().Findings(tool)
	// The first build of the tool takes long enough for an edit.
	if err := cmp.Or(unchangedSince(built, src.Files), err); err != nil {
		return nil, err
	}
	return findings, nil
}

// ownSource finds and lists the source of the running program.
func ownSource(info *debug.BuildInfo, mainFile, executable string) (*Source, error) {
	src := locateSelf(info, mainFile, executable)
	if src.Dir == "" {
		return nil, errors.New("the program's source was not found")
	}

	listed := src.offline()
	err := listed.List("-test="+strconv.FormatBool(strings.HasSuffix(info.Path, ".test")), ".")
	if err == nil && len(listed.Packages) == 0 {
		err = errors.New("eddyvet skips test files, and there are no others")
	}
	listed.Env = src.Env
	return listed, err
}

// locateSelf returns the build settings of the running program, and its directory if that exists.
func locateSelf(info *debug.BuildInfo, mainFile, executable string) *Source {
	// With the settings of the program's own build, the types of its dependencies are in the build cache.
	src := &Source{Dir: filepath.Dir(mainFile)}
	for _, s := range info.Settings {
		switch s.Key {
		case "-tags", "-trimpath", "-race", "-gcflags":
			src.Flags = append(src.Flags, s.Key+"="+s.Value)
		case "CGO_ENABLED", "GOOS", "GOARCH", "GOEXPERIMENT":
			src.Env = append(src.Env, s.Key+"="+s.Value)
		}
	}

	importPath, isTest := strings.CutSuffix(info.Path, ".test")
	if isTest || !filepath.IsAbs(mainFile) { // With -trimpath, an executable does not name its directory.
		src.Dir = src.offline().locate(importPath, ".", filepath.Dir(executable))
	}
	if _, err := os.Stat(src.Dir); err != nil {
		src.Dir = ""
	}
	return src
}

// locate returns the directory of a package, as the first of the given directories that has it sees it, or "".
func (src Source) locate(importPath string, dirs ...string) string {
	for _, src.Dir = range dirs {
		args := slices.Concat([]string{"list", "-find", "-f", "{{.Dir}}"}, src.Flags, []string{importPath})
		if dir, err := src.Go(args...); err == nil {
			return string(bytes.TrimSpace(dir))
		}
	}
	return ""
}

// unchangedSince returns an error if one of the files is newer than the program.
func unchangedSince(built time.Time, files []string) error {
	for _, path := range files {
		if info, err := os.Stat(path); err == nil && info.ModTime().After(built) {
			return fmt.Errorf("%s is newer than the program; build it again", Relative(path))
		}
	}
	return nil
}

package vet

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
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

	"eddy/internal/actorkit/modpath"
	"eddy/internal/actorkit/recording"
	"eddy/internal/gobuild"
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
	mainFile, checked := recording.MainFile(), make(chan Result, 1)
	go func() {
		r, err := checkSelf(info, mainFile)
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

// cached is the stored result for one executable. It also depends on the files, because a new comment in one of them may
// leave the executable unchanged.
type cached struct {
	Result Result
	Files  []string
	Digest []byte // the hash of the files' contents
}

// cachedMax is the number of executables whose results are kept.
const cachedMax = 256

func checkSelf(info *debug.BuildInfo, mainFile string) (Result, error) {
	self := recording.Self("")
	path := filepath.Join(cacheDir("vetted"), self.Build+".json")
	var old cached
	if text, err := os.ReadFile(path); err == nil && json.Unmarshal(text, &old) == nil && bytes.Equal(old.Digest, digest(old.Files)) {
		return old.Result, nil
	}
	src, err := ownSource(info, mainFile, self.Path)
	if err != nil || src.inEddy {
		return Result{}, err
	}
	fresh := cached{Result: Result{Dir: src.Dir}, Files: src.files, Digest: digest(src.files)}
	if err := src.unchangedSince(self.Built); err != nil {
		return Result{}, err
	}
	tool, err := src.BuildTool("")
	if err != nil {
		return Result{}, err
	}
	out, err := src.run(exec.Command(tool, slices.Concat([]string{"-own"}, src.Flags, src.Packages)...))
	// The first build of the tool takes long enough for an edit.
	if err := cmp.Or(src.unchangedSince(self.Built), err, json.Unmarshal(out, &fresh.Result.Findings)); err != nil {
		return Result{}, err
	}
	text, err := json.Marshal(fresh)
	writeCache(path, text)
	gobuild.KeepNewest(filepath.Dir(path), cachedMax)
	return fresh.Result, err
}

// ownSource finds the source of the running program.
func ownSource(info *debug.BuildInfo, mainFile, executable string) (*Source, error) {
	if _, err := exec.LookPath("go"); err != nil {
		return nil, errors.New("go is not on the PATH")
	}
	// With the settings of the program's own build, the types of its dependencies are in the build cache.
	src := &Source{Dir: filepath.Dir(mainFile), hurried: true}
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
		return nil, errors.New("the program's source was not found")
	}
	listed := src.offline()
	err := listed.List("-test="+strconv.FormatBool(isTest), ".")
	if err == nil && len(listed.Packages) == 0 {
		err = errors.New("eddyvet skips test files, and there are no others")
	}
	listed.Env = src.Env
	return listed, err
}

// locate returns the directory of a package, as the first of the given directories that has it sees it, or "".
func (src Source) locate(importPath string, dirs ...string) string {
	for _, src.Dir = range dirs {
		if dir, err := src.Go(slices.Concat([]string{"list", "-find", "-f", "{{.Dir}}"}, src.Flags, []string{importPath})...); err == nil {
			return string(bytes.TrimSpace(dir))
		}
	}
	return ""
}

func (src *Source) unchangedSince(built time.Time) error {
	for _, path := range src.files {
		if info, err := os.Stat(path); err != nil || info.ModTime().After(built) {
			return fmt.Errorf("%s is newer than the program; build it again", Relative(path))
		}
	}
	return nil
}

func digest(files []string) []byte {
	h := sha256.New()
	for _, path := range files {
		text, err := os.ReadFile(path)
		fmt.Fprintln(h, len(text), err)
		h.Write(text)
	}
	return h.Sum(nil)
}

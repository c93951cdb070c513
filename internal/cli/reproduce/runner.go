package reproduce

import (
	"bytes"
	"cmp"
	"debug/buildinfo"
	"debug/elf"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"eddy/internal/actorkit/recording"
	"eddy/internal/base/modpath"
	"eddy/internal/cli/trust"
	"eddy/internal/nodekit/replay"
	"eddy/internal/stored"
	"eddy/trace"
)

// This file finds the recordings of a run, and replays each in a process of the program that made it.

// Recording is the recording of one incarnation of a node.
type Recording struct {
	Node        string
	Incarnation int // 1 for the node's first recording
	File        string
	Header      recording.Header
	Err         error // why the header cannot be read
}

// findRecordings returns the recordings in the directory of a run, in a directory of recordings, or in one file. They
// are sorted by node, and then by time.
func findRecordings(path string) ([]Recording, error) {
	return find(path, func(Recording) bool { return true })
}

// findRecordingsBetween is like [findRecordings], but returns only the recordings that began between two times.
func findRecordingsBetween(path string, from, to time.Time) ([]Recording, error) {
	return find(path, func(r Recording) bool { return !r.Header.Began.Before(from) && !r.Header.Began.After(to) })
}

func find(path string, wanted func(Recording) bool) (all []Recording, err error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, fmt.Errorf("there is no run %s: eddy runs lists the stored runs", path)
	}
	files := []string{path}
	if info.IsDir() {
		files = append(filesIn(filepath.Join(path, stored.RecordingDir)), filesIn(path)...)
	}

	for _, file := range files {
		r := Recording{File: file, Node: nodeOf(file)}
		r.Header, r.Err = readHeader(file)
		if wanted(r) {
			all = append(all, r)
		}
	}

	slices.SortFunc(all, func(a, b Recording) int {
		return cmp.Or(trace.CompareNames(a.Node, b.Node), cmp.Compare(a.File, b.File))
	})
	for i := range all {
		all[i].Incarnation = 1
		if i > 0 && all[i-1].Node == all[i].Node {
			all[i].Incarnation = all[i-1].Incarnation + 1
		}
	}
	return all, nil
}

// nodeOf returns the ID of the node that is part of a recording's file name.
func nodeOf(file string) string {
	name := strings.TrimSuffix(filepath.Base(file), replay.Suffix)
	if dash := strings.LastIndexByte(name, '-'); dash > 0 {
		name = name[:dash]
	}
	if id, err := url.PathUnescape(name); err == nil {
		return id
	}
	return name
}

func filesIn(dir string) (files []string) {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		// A node that is killed immediately after its init may leave an empty file.
		if info, err := e.Info(); err == nil && strings.HasSuffix(e.Name(), replay.Suffix) && info.Size() > 0 {
			files = append(files, filepath.Join(dir, e.Name()))
		}
	}
	return files
}

func readHeader(path string) (recording.Header, error) {
	file, err := os.Open(path)
	if err != nil {
		return recording.Header{}, err
	}
	defer file.Close()
	return recording.ReadHeader(file)
}

// ending reads a recording to its end. closed reports whether the node has ended it, which a killed node has not.
// truncated reports whether the file ends in the middle of a block.
func (r Recording) ending() (closed, truncated bool, err error) {
	file, err := os.Open(r.File)
	if err != nil {
		return false, false, err
	}
	defer file.Close()

	in, err := recording.NewReader(file)
	if err != nil {
		return false, false, err
	}

	for {
		if step, err := in.Next(); step == nil {
			size, failed := file.Seek(0, io.SeekEnd)
			return in.Closed, size > in.Bytes, errors.Join(err, failed)
		}
	}
}

// runner replays recordings. Its methods may be called concurrently.
type runner struct {
	OtherBuild bool
	programs   []string // the executables to try, in order
}

// newRunner returns a Runner for recordings that were made by the same program as r, which belongs to the run at the
// given path. It uses the executable bin if that is not empty. Otherwise it tries the running program, if that has the
// same main package, and the recorded executable, unless that could have come with the run. If there is no program to
// try, the error is a [*trust.Error].
func newRunner(r Recording, path, bin string, otherBuild bool) (*runner, error) {
	switch {
	case r.Err != nil:
		return nil, fmt.Errorf("%s: %w", r.File, r.Err)
	case len(r.Header.Note) == 0: // A node always has one.
		return nil, fmt.Errorf("%s was not recorded by a node. %s", r.File, onlyNodes)
	}

	run := &runner{OtherBuild: otherBuild}
	made := r.Header.Program
	self := recording.Self("")
	if bin != "" {
		run.programs = []string{bin}
		return run, canReplay(bin)
	}

	if self.Package == made.Package {
		run.programs = []string{self.Path}
		if self.Build == made.Build || self.Path == made.Path {
			return run, nil
		}
	}

	err := checkRecorded(made.Path, path, r.File)
	switch {
	case err == nil:
		run.programs = append(run.programs, made.Path)
	case len(run.programs) == 0:
		return nil, &trust.Error{Program: made.Path, Reason: err}
	}
	return run, nil
}

const onlyNodes = "eddy replay replays only programs that call node.Run; " +
	"other programs replay their recordings with actor.NewReplay"

// checkRecorded returns an error unless the executable that a recording names may be run without being asked for.
func checkRecorded(program string, runs ...string) error {
	if !filepath.IsAbs(program) { // No node records such a path.
		return fmt.Errorf("%q is a relative path, so the program could have come with the run", program)
	}
	if err := trust.Check(program, runs...); err != nil {
		return err
	}
	if info, err := os.Stat(program); err != nil || !info.Mode().IsRegular() {
		return fmt.Errorf("%q is not an executable file", program)
	}

	if !isBuiltOnEddy(program) {
		return fmt.Errorf("%q is not a Go program that is built on Eddy", program)
	}
	return canReplay(program)
}

// isBuiltOnEddy reports whether an executable is a Go program that contains Eddy's module.
func isBuiltOnEddy(program string) bool {
	info, err := buildinfo.ReadFile(program)
	if err != nil {
		return false
	}

	isEddy := func(m *debug.Module) bool { return m.Path == modpath.Module }
	return isEddy(&info.Main) || slices.ContainsFunc(info.Deps, isEddy)
}

// canReplay rejects an executable that does not know [replay.Variable]. It would do what the recorded arguments say,
// which may be anything if the recording comes from someone else.
func canReplay(path string) error {
	text, err := os.ReadFile(path)
	if err == nil && !bytes.Contains(text, []byte(replay.Variable)) {
		return fmt.Errorf("%q is not a node, or is built on a version of Eddy without recordings. %s", path, onlyNodes)
	}
	return err
}

// canDebug rejects an executable that was linked without debug information, as by task build or for a release.
func canDebug(path string) error {
	file, err := elf.Open(path)
	if err != nil {
		return nil // It may be a script that starts the program.
	}
	defer file.Close()
	if file.Section(".debug_info") != nil {
		return nil
	}
	return fmt.Errorf("%q has no debug information, which --debug needs: build it again with "+
		"go build -gcflags='all=-N -l' and its package, such as ./cmd/eddy, or name such a build with --bin", path)
}

// Replay replays a recording. It fills in the request's File, Result and OtherBuild.
func (run *runner) Replay(r Recording, request replay.Request) (result replay.Result, err error) {
	if r.Err != nil {
		return result, fmt.Errorf("%s: %w", r.File, r.Err)
	}

	var first error
	for _, program := range run.programs {
		result, err = run.replayIn(program, r, request)
		if err == nil && result.Error == "" {
			return result, nil
		}

		if err == nil {
			err = errors.New(result.Error)
		}
		if result.OtherBuild {
			err = fmt.Errorf("%w. With --other-build, the replay shows where this build behaves differently", err)
		}
		first = cmp.Or(first, err)
		if !result.OtherBuild {
			break
		}
	}
	return result, fmt.Errorf("%s: %w", r.File, first)
}

// stderrMax is how much of a failed program's standard error is quoted.
const stderrMax = 2000

func (run *runner) replayIn(program string, r Recording, request replay.Request) (result replay.Result, err error) {
	if !request.Hold.IsZero() {
		if err := canDebug(program); err != nil {
			return result, err
		}
	}

	dir, err := os.MkdirTemp("", "eddy-replay-")
	if err != nil {
		return result, err
	}
	defer os.RemoveAll(dir)

	request.Result = filepath.Join(dir, "result.json")
	request.OtherBuild = run.OtherBuild
	request.File, err = filepath.Abs(r.File)
	if err != nil {
		return result, err
	}
	value, err := json.Marshal(request)
	if err != nil {
		return result, err
	}

	var stderr bytes.Buffer
	command := exec.Command(program, r.Header.Program.Args...)
	command.Env = append(os.Environ(), replay.Variable+"="+string(value))
	command.Stderr = &stderr
	if !request.Hold.IsZero() {
		command.Stderr = os.Stderr
	}
	runErr := command.Run()

	text, err := os.ReadFile(request.Result)
	if err != nil {
		cause := cmp.Or(runErr, errors.New("it never called node.Run"))
		quoted := stderr.Bytes()[:min(stderr.Len(), stderrMax)]
		return result, fmt.Errorf("%s did not replay it (%v): %q", program, cause, quoted)
	}
	return result, json.Unmarshal(text, &result)
}

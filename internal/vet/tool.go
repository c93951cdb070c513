package vet

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"eddy/internal/base/gobuild"
	"eddy/internal/base/modpath"
	"eddy/internal/base/shell"
)

// BuildTool returns the path of eddyvet. It prefers the version that belongs to the program's copy of Eddy: the one in
// that directory, or the one that the program's module pins. The last resort is the given checkout, which may be empty.
func (src *Source) BuildTool(checkout string) (string, error) {
	// A version without own.go does not support the flag -own.
	hasTool := func(dir string) bool { return filepath.IsAbs(dir) && isFile(filepath.Join(dir, "own.go")) }
	dir := filepath.Join(src.Eddy, "cmd", "eddyvet")
	if !hasTool(dir) {
		pinned, _ := src.download("list", "-f", "{{.Dir}}", modpath.Module+"/cmd/eddyvet")
		dir = string(bytes.TrimSpace(pinned))
	}
	if !hasTool(dir) {
		dir = filepath.Join(checkout, "cmd", "eddyvet")
	}
	if !hasTool(dir) {
		return "", errors.New("the source of eddyvet was not found, or is too old; " +
			"eddy new --help shows how to add it to go.mod, and go mod download fetches it")
	}
	return src.buildToolIn(dir)
}

// Findings runs the eddyvet that [Source.BuildTool] has returned on the program's own packages.
func (src *Source) Findings(tool string) (findings []Finding, err error) {
	out, err := src.run(exec.Command(tool, slices.Concat([]string{"-own"}, src.Flags, src.Packages)...))
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(out, &findings); err != nil {
		return nil, fmt.Errorf("read the report of eddyvet: %w", err)
	}
	return findings, nil
}

// buildToolIn builds the copy of eddyvet in a directory.
func (src *Source) buildToolIn(dir string) (string, error) {
	// Eddyvet can read a program only if it is built with the same version of Go, or a later one.
	toolchain, err := src.Go("env", "GOROOT", "GOVERSION")
	if err != nil {
		return "", err
	}

	// The go command needs half a second to find that the tool is current, so a file in the cache names the last build.
	key := keyOf(toolchain, runtime.GOOS, runtime.GOARCH, digest(toolFiles(dir)))
	index := filepath.Join(cacheDir("eddyvet"), key+".txt")
	if path, err := os.ReadFile(index); err == nil && isFile(string(path)) {
		return string(path), nil
	}

	root, _, _ := strings.Cut(string(toolchain), "\n")
	tool := Source{
		Dir:     dir,
		Env:     []string{"GOWORK=off", "GOFLAGS=-buildvcs=false", "GOOS=" + runtime.GOOS, "GOARCH=" + runtime.GOARCH},
		command: filepath.Join(root, "bin", "go"),
		hurried: src.hurried,
	}
	if _, err := tool.download("list", "-deps", "."); err != nil {
		remedy := shell.Join([]string{"go", "-C", dir, "mod", "download"})
		return "", fmt.Errorf("the modules of eddyvet could not be downloaded; run %s", remedy)
	}

	target := gobuild.Target{
		Name:  "for this machine",
		Go:    tool.command,
		Env:   tool.offline().Env,
		Cache: cacheDir("eddyvet"),
		Paths: true,
		Quiet: true,
	}
	path, err := target.Build(dir)
	if err == nil {
		writeCache(index, []byte(path))
	}
	return path, err
}

// toolFiles returns the files from which the copy of eddyvet in a directory is built.
func toolFiles(dir string) (files []string) {
	// The build reports a directory that cannot be read.
	_ = fs.WalkDir(os.DirFS(dir), ".", func(path string, _ fs.DirEntry, _ error) error {
		if filepath.Base(path) == "testdata" {
			return fs.SkipDir
		}
		if path == "go.mod" || strings.HasSuffix(path, ".go") {
			files = append(files, filepath.Join(dir, path))
		}
		return nil
	})
	return files
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.IsDir()
}

// A check that nobody has asked for must not hold up every run on a network that does not respond.
const (
	downloadTimeout = 10 * time.Second
	downloadBackOff = time.Hour
)

// download runs a go command that may need to download modules.
func (src *Source) download(args ...string) ([]byte, error) {
	if !src.hurried {
		return src.Go(args...)
	}

	out, err := src.offline().Go(args...)
	timedOut := cacheDir("eddyvet-timeout")
	info, statErr := os.Stat(timedOut)
	timedOutRecently := statErr == nil && time.Since(info.ModTime()) < downloadBackOff
	if err == nil || timedOutRecently {
		return out, err
	}

	ctx, cancel := context.WithTimeout(context.Background(), downloadTimeout)
	defer cancel()
	command := exec.CommandContext(ctx, cmp.Or(src.command, "go"), args...)
	command.WaitDelay = time.Second // Git may outlive the go command.
	out, err = src.run(command)
	if ctx.Err() != nil {
		writeCache(timedOut, []byte("A download has timed out.\n"))
	}
	return out, err
}

// offline returns a copy of src whose commands download nothing.
func (src Source) offline() *Source {
	src.Env = slices.Concat(src.Env, []string{"GOPROXY=off", "GONOPROXY=none"})
	return &src
}

package vet

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"eddy/internal/actorkit/modpath"
	"eddy/internal/gobuild"
)

// cacheDir returns a directory in Eddy's cache.
func cacheDir(name string) string {
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = os.TempDir()
	}
	return filepath.Join(cache, "eddy", name)
}

// BuildTool returns the path of eddyvet. It prefers the version that belongs to the program's copy of Eddy: the one in
// that directory, or the one that the program's module pins. The last resort is the given checkout, which may be empty.
func (src *Source) BuildTool(checkout string) (string, error) {
	hasTool := func(dir string) bool {
		_, err := os.Stat(filepath.Join(dir, "main.go"))
		return err == nil && filepath.IsAbs(dir)
	}
	dir := filepath.Join(src.eddy, "cmd", "eddyvet")
	if !hasTool(dir) {
		pinned, _ := src.download("list", "-f", "{{.Dir}}", modpath.Module+"/cmd/eddyvet")
		dir = string(bytes.TrimSpace(pinned))
	}
	if !hasTool(dir) {
		dir = filepath.Join(checkout, "cmd", "eddyvet")
	}
	if !hasTool(dir) {
		return "", errors.New("the source of eddyvet was not found; eddy new --help shows how to add it to go.mod, and go mod download fetches it")
	}
	// Eddyvet can read a program only if it is built with the same version of Go, or a later one.
	root, err := src.Go("env", "GOROOT")
	if err != nil {
		return "", err
	}
	tool := Source{Dir: dir, Env: []string{"GOWORK=off", "GOFLAGS=-buildvcs=false", "GOOS=" + runtime.GOOS, "GOARCH=" + runtime.GOARCH}, hurried: src.hurried}
	target := gobuild.Target{
		Name: "for this machine", Go: filepath.Join(string(bytes.TrimSpace(root)), "bin", "go"), Env: tool.offline().Env,
		Cache: cacheDir("eddyvet"), Paths: true, Quiet: true,
	}
	if path, err := target.Build(dir); err == nil {
		return path, nil
	}
	if _, err := tool.download("list", "-deps", "."); err != nil {
		return "", fmt.Errorf("the modules of eddyvet could not be downloaded; run go mod download in %s", dir)
	}
	return target.Build(dir)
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
	if info, statErr := os.Stat(timedOut); err == nil || statErr == nil && time.Since(info.ModTime()) < downloadBackOff {
		return out, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), downloadTimeout)
	defer cancel()
	command := exec.CommandContext(ctx, "go", args...)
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

// writeCache writes a file in the cache. It ignores errors, because the check works without the cache.
func writeCache(path string, data []byte) {
	_ = os.MkdirAll(filepath.Dir(path), 0o755)
	_ = os.WriteFile(path, data, 0o644)
}

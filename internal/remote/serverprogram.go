package remote

import (
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"

	"eddy/internal/base/gobuild"
	"eddy/internal/base/setting"
	"eddy/internal/base/shell"
)

const serverName = "eddy-nats"

// serverProgram returns the path of the NATS server program. Release archives include it next to eddy. Otherwise it is
// built once from Eddy's source, and kept in the user's cache directory.
func serverProgram() (string, error) {
	name := serverName
	if runtime.GOOS == "windows" {
		name += ".exe"
	}

	self, err := os.Executable()
	if err == nil {
		self, err = filepath.EvalSymlinks(self)
	}
	if err != nil {
		return "", err
	}

	if adjacent := filepath.Join(filepath.Dir(self), name); isFile(adjacent) {
		return adjacent, nil
	}

	source := sourceDir(filepath.Dir(self))
	if source == "" {
		return "", setting.Errorf("the NATS server is a separate program, %s, which must be next to %s: "+
			"build it in Eddy's source with go build -o %s ./cmd/%s, or specify a running server with {nats}",
			name, self, shell.Quote(filepath.Dir(self)), serverName)
	}
	return builtServer(source, name)
}

// builtServer returns the path of the server program in the cache, and builds it from source if it is not there.
func builtServer(source, name string) (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = os.TempDir()
	}

	files := []string{"go.mod", "internal/remote/natsconfig/config.go"}
	entries, err := os.ReadDir(filepath.Join(source, "cmd", serverName))
	if err != nil {
		return "", err
	}
	for _, entry := range entries {
		if filepath.Ext(entry.Name()) == ".go" {
			files = append(files, filepath.Join("cmd", serverName, entry.Name()))
		}
	}

	version := sha256.New()
	for _, file := range files {
		text, err := os.ReadFile(filepath.Join(source, file))
		if err != nil {
			return "", err
		}
		version.Write(text)
	}

	dir := filepath.Join(cache, "eddy", "nats", fmt.Sprintf("%x", version.Sum(nil)[:8]))
	if err := gobuild.Use(dir); err != nil {
		return "", err
	}
	path := filepath.Join(dir, name)
	if isFile(path) {
		return path, nil
	}

	fmt.Fprintln(os.Stderr, "building the NATS server for the first time; this can take half a minute")
	fresh := fmt.Sprintf("%s.%d", path, os.Getpid())
	build := exec.Command("go", "build", "-o", fresh, "./cmd/"+serverName)
	build.Dir = source
	if output, err := build.CombinedOutput(); err != nil {
		return "", setting.Errorf("the NATS server cannot be built in %s: %w; specify a running server with {nats}\n%s",
			source, err, output)
	}
	return path, os.Rename(fresh, path)
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// sourceDir returns the directory of Eddy's source, or "" if there is none. It looks where this program was built, in a
// release archive next to the program, and in the working directory and its parents.
func sourceDir(program string) string {
	_, file, _, _ := runtime.Caller(0)
	candidates := []string{filepath.Join(filepath.Dir(file), "..", ".."), filepath.Join(program, "source")}
	if dir, err := os.Getwd(); err == nil {
		for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
			candidates = append(candidates, dir)
		}
	}

	for _, dir := range candidates {
		if isFile(filepath.Join(dir, "cmd", serverName, "main.go")) {
			return dir
		}
	}
	return ""
}

package program

import (
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"

	"eddy/cli/cmdline"
	"eddy/internal/lazy"
)

// Name returns the name by which the user invoked this program.
func Name() string {
	if strings.HasSuffix(filepath.Base(os.Args[0]), ".test") { // running under go test
		return "eddy"
	}
	return os.Args[0]
}

// Command returns a shell command line that runs this program with the given arguments. After go run, it begins with
// go run too.
func Command(args []string) string { return cmdline.Shell(append(invocation(Name()), args...)) }

// builtByGoRun matches the executables of go run. It deletes one in its temporary directory when the program exits, and
// one in the build cache does not follow changes to the source.
var builtByGoRun = lazy.Regexp(`/(go-build\d+/b\d+/exe|[0-9a-f]{2}/[0-9a-f]{64}-d)/[^/]+$`)

// invocation returns the words that start the program with the given name again.
func invocation(name string) []string {
	if !builtByGoRun().MatchString(filepath.ToSlash(name)) {
		return []string{name}
	}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return []string{name}
	}
	here, _ := os.Getwd()
	dir, err := filepath.Rel(here, mainDir())
	switch {
	case info.Main.Sum != "": // The module was downloaded.
		return []string{"go", "run", info.Path + "@" + info.Main.Version}
	case err != nil && info.Path != "command-line-arguments":
		return []string{"go", "run", info.Path}
	case err != nil || dir == ".":
		return []string{"go", "run", "."}
	}
	return []string{"go", "run", "./" + filepath.ToSlash(dir)}
}

// mainDir returns the source directory of package main. The result is not an absolute path if the program was built with
// -trimpath, or if the caller is not the main goroutine.
func mainDir() string {
	for depth := 0; ; depth++ {
		pc, file, _, ok := runtime.Caller(depth)
		if !ok || runtime.FuncForPC(pc).Name() == "main.main" {
			return filepath.Dir(file)
		}
	}
}

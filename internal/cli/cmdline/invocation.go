package cmdline

import (
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"

	"eddy/internal/base/gobuild"
)

// This file finds the command that starts the running program again.

// Invocation returns the words that start the program with the given name again.
func Invocation(name string) []string {
	// Go run deletes an executable in its temporary directory when the program exits, and one in the build cache does
	// not follow changes to the source.
	if !gobuild.IsOfGoRun(name) {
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

// mainDir returns the source directory of package main. The result is not an absolute path if the program was built
// with -trimpath, or if the caller is not the main goroutine.
func mainDir() string {
	for depth := 0; ; depth++ {
		pc, file, _, ok := runtime.Caller(depth)
		if !ok || runtime.FuncForPC(pc).Name() == "main.main" {
			return filepath.Dir(file)
		}
	}
}

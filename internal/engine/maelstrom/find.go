package maelstrom

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"

	"eddy/internal/base/lazy"
	"eddy/internal/base/modpath"
	"eddy/internal/base/prerequisites"
	"eddy/internal/base/textfile"
)

// Variable is the environment variable that holds the path of the Maelstrom executable or its directory.
const Variable = "MAELSTROM"

// ErrNotFound means that Maelstrom is not installed in any of the places that [Find] searches.
var ErrNotFound = errors.New("no Maelstrom found")

// Find returns the absolute path of the Maelstrom executable: the one that $MAELSTROM names, or otherwise maelstrom
// on the PATH. The error wraps [ErrNotFound] if $MAELSTROM is unset and maelstrom is not on the PATH, or if the
// executable is really Eddy standing in for Maelstrom. An invalid $MAELSTROM, or a Maelstrom that cannot run because
// Java or Git is missing, causes a different error, so that it does not silently select another engine.
func Find() (string, error) {
	program, err := find()
	if err == nil && (program == "" || isEddy(program)) {
		return "", notFound()
	}
	if err == nil {
		program = resolveLauncher(program)
		_, err = prerequisites.Check(program)
	}
	return program, err
}

// resolveLauncher follows a symlink to the script of an unpacked release, because the script of version 0.2.3 looks for
// its jar next to the link. It leaves other links alone, since a wrapper may depend on the name that it is called by.
func resolveLauncher(program string) string {
	hasJar := func(script string) bool {
		_, err := os.Stat(filepath.Join(filepath.Dir(script), "lib", "maelstrom.jar"))
		return err == nil
	}

	target, err := filepath.EvalSymlinks(program)
	if err != nil || filepath.Base(target) != "maelstrom" || !hasJar(target) || hasJar(program) {
		return program
	}
	return target
}

// notFound returns an error that wraps [ErrNotFound] and gives the remedy. It mentions a release that is unpacked in
// one of the usual places. Find does not choose that release, because Eddy should not execute a file merely because
// it is in the current directory.
func notFound() error {
	candidates := []string{filepath.Join("maelstrom", "maelstrom"), "maelstrom"}
	if home, err := os.UserHomeDir(); err == nil {
		candidates = append(candidates, filepath.Join(home, candidates[0]))
	}

	remedy := "docs/install.md explains how to install it"
	for _, candidate := range candidates {
		path, _ := filepath.Abs(candidate) // If this fails, so does Stat.
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() && !isEddy(path) {
			dir := shellWord(filepath.Dir(path))
			remedy = fmt.Sprintf("to use the unpacked release, run: export %s=%s", Variable, dir)
			break
		}
	}
	return fmt.Errorf("%w in $%s or on the PATH; %s", ErrNotFound, Variable, remedy)
}

// plainWord matches a word that needs no quotes in a shell.
var plainWord = lazy.Regexp(`^[\w./+-]+$`)

// shellWord quotes a word for a POSIX shell, if that is necessary.
func shellWord(word string) string {
	if plainWord().MatchString(word) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// onPath returns the absolute path of maelstrom on the PATH, or "" if there is none. Like a shell, and unlike
// [exec.LookPath], it accepts relative directories. It skips directories of games, because Debian's package maelstrom
// is an arcade game.
func onPath() string {
	for _, dir := range filepath.SplitList(os.Getenv("PATH")) {
		if dir, err := filepath.Abs(dir); err == nil && filepath.Base(dir) != "games" {
			if found, err := exec.LookPath(filepath.Join(dir, "maelstrom")); err == nil {
				return found
			}
		}
	}
	return ""
}

// isEddy reports whether the program was built from this module. It searches for the list of modules that every Go
// binary contains, one per line; the real Maelstrom is a shell script. Using package debug/buildinfo instead would
// add a second to the first build of eddy.
func isEddy(program string) bool {
	text, err := textfile.ReadBinary(program, textfile.ProgramBytesMax)
	if err != nil {
		return false
	}

	isMain := bytes.Contains(text, []byte("\nmod\t"+modpath.Module+"\t"))
	isDependency := bytes.Contains(text, []byte("\ndep\t"+modpath.Module+"\t"))
	return isMain || isDependency
}

// find returns the executable that $MAELSTROM or the PATH leads to, or "" if there is none.
func find() (string, error) {
	named := os.Getenv(Variable)
	if named == "" {
		return onPath(), nil
	}

	info, err := os.Stat(named)
	if err == nil && info.IsDir() {
		named = filepath.Join(named, "maelstrom")
		info, err = os.Stat(named)
	}

	switch {
	case errors.Is(err, fs.ErrNotExist):
		return "", fmt.Errorf("$%s is %q: there is no %s: "+
			"expected the maelstrom executable or the directory that contains it", Variable, os.Getenv(Variable), named)
	case err != nil:
		return "", fmt.Errorf("$%s is %q: %w", Variable, os.Getenv(Variable), err)
	case !isExecutable(info):
		return "", fmt.Errorf("$%s is %q: %s cannot be executed: "+
			"expected the maelstrom executable or the directory that contains it", Variable, os.Getenv(Variable), named)
	}
	return filepath.Abs(named)
}

// isExecutable reports whether a file may be a program. Windows has no permission bits that would show that.
func isExecutable(info fs.FileInfo) bool {
	if info.IsDir() {
		return false
	}
	return runtime.GOOS == "windows" || info.Mode()&0o111 != 0
}

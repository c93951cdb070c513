package maelstrom

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"

	"eddy/internal/text/textfile"
)

// Variable is the environment variable that holds the path of the Maelstrom executable or its directory.
const Variable = "MAELSTROM"

// ErrNotFound means that Maelstrom is not installed in any of the places that [Find] searches.
var ErrNotFound = errors.New("no Maelstrom found: set $" + Variable + " to its program or directory, or add maelstrom to the PATH (https://github.com/jepsen-io/maelstrom)")

// Find returns the absolute path of the Maelstrom executable: the one that $MAELSTROM names, or otherwise maelstrom
// on the PATH. It returns [ErrNotFound] if $MAELSTROM is unset and maelstrom is not on the PATH, or if the
// executable is really Eddy standing in for Maelstrom. An invalid $MAELSTROM causes a different error, so that a
// typo does not silently select another engine.
func Find() (string, error) {
	program, err := find()
	if err == nil && isEddy(program) {
		return "", ErrNotFound
	}
	return program, err
}

// isEddy reports whether the program was built from this module. It searches for the list of modules that every Go
// binary contains, one per line; the real Maelstrom is a shell script. Using package debug/buildinfo instead would
// add a second to the first build of eddy.
func isEddy(program string) bool {
	text, err := textfile.ReadBinary(program, textfile.ProgramBytesMax)
	return err == nil && (bytes.Contains(text, []byte("\nmod\teddy\t")) || bytes.Contains(text, []byte("\ndep\teddy\t")))
}

func find() (string, error) {
	named := os.Getenv(Variable)
	if named == "" {
		found, err := exec.LookPath("maelstrom")
		if err != nil {
			return "", ErrNotFound
		}
		return filepath.Abs(found)
	}
	info, err := os.Stat(named)
	if err == nil && info.IsDir() {
		named = filepath.Join(named, "maelstrom")
		info, err = os.Stat(named)
	}
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return "", fmt.Errorf("$%s is %q: there is no %s: expected the maelstrom executable or the directory that contains it", Variable, os.Getenv(Variable), named)
	case err != nil:
		return "", fmt.Errorf("$%s is %q: %w", Variable, os.Getenv(Variable), err)
	case info.IsDir() || info.Mode()&0o111 == 0:
		return "", fmt.Errorf("$%s is %q: %s cannot be executed: expected the maelstrom executable or the directory that contains it", Variable, os.Getenv(Variable), named)
	}
	return filepath.Abs(named)
}

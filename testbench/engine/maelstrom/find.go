package maelstrom

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"

	"eddy/internal/textfile"
)

// Variable is the environment variable that holds the path of Maelstrom's program or of its directory.
const Variable = "MAELSTROM"

// ErrNotFound means that Maelstrom is not installed, or not where [Find] looks.
var ErrNotFound = errors.New("no Maelstrom found: set $" + Variable + " to its program or directory, or add maelstrom to the PATH (https://github.com/jepsen-io/maelstrom)")

// Find returns the absolute path of Maelstrom's program: the one that $MAELSTROM names, or else maelstrom on the PATH.
// It returns [ErrNotFound] if $MAELSTROM is not set and the PATH has no maelstrom, or if what it finds is Eddy, which
// stands in for Maelstrom under that name. A wrong $MAELSTROM is a different error, so that a typing error does not
// silently select another engine.
func Find() (string, error) {
	program, err := find()
	if err == nil && isEddy(program) {
		return "", ErrNotFound
	}
	return program, err
}

// isEddy reports whether a program has the command of this module: a program in Go lists its modules, one a line.
// Maelstrom's own program is a shell script. Package debug/buildinfo would add a second to the first build of eddy.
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
		return "", fmt.Errorf("$%s is %q: there is no %s: expected Maelstrom's program or the directory that holds it", Variable, os.Getenv(Variable), named)
	case err != nil:
		return "", fmt.Errorf("$%s is %q: %w", Variable, os.Getenv(Variable), err)
	case info.IsDir() || info.Mode()&0o111 == 0:
		return "", fmt.Errorf("$%s is %q: %s cannot be executed: expected Maelstrom's program or the directory that holds it", Variable, os.Getenv(Variable), named)
	}
	return filepath.Abs(named)
}

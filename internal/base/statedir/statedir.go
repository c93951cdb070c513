// Package statedir locates the files that Eddy keeps for its user between runs: the data of clusters and workers, and
// the tokens of embedded servers. Unlike the files in the cache directory, they cannot be rebuilt.
package statedir

import (
	"errors"
	"os"
	"path/filepath"
)

// Variable is the environment variable that replaces ~/.local/state, on every operating system.
const Variable = "XDG_STATE_HOME"

// Path returns the absolute path of a name in Eddy's state directory. It creates nothing.
func Path(name string) (string, error) {
	// A relative path would make the data depend on the working directory. The XDG specification ignores it too.
	if state := os.Getenv(Variable); filepath.IsAbs(state) {
		return filepath.Join(state, "eddy", name), nil
	}

	home, err := os.UserHomeDir()
	if err != nil || !filepath.IsAbs(home) {
		return "", errors.New("this user has no home directory: set " + Variable + " to an absolute path")
	}
	return filepath.Join(home, ".local", "state", "eddy", name), nil
}

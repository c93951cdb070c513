//go:build linux

package native

import (
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
)

// homes is the directory that contains the homes of a program's nodes. It is removed when this process exits, even
// if the process is killed.
type homes struct {
	dir  string
	open *os.File // write end of the janitor's stdin, which closes when this process exits
}

// janitor is a shell script that removes a directory when its stdin is closed. It retries once, because nodes that are
// still exiting may write to the directory.
const janitor = `read x; rm -rf "$0" || { sleep 1; rm -rf "$0"; }`

func newHomes() (h homes, err error) {
	h.dir, err = makeUnique(os.TempDir(), "eddy-nodes-")
	if err != nil {
		return h, fmt.Errorf("create a directory for the nodes: %w", err)
	}

	in, out, err := os.Pipe()
	if err != nil {
		return h, fmt.Errorf("create a directory for the nodes: %w", err)
	}
	defer in.Close()
	h.open = out

	clean := exec.Command("sh", "-c", janitor, h.dir)
	clean.Stdin = in
	clean.Dir = "/"
	// A separate session keeps signals from the terminal from reaching the janitor.
	clean.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	_ = clean.Start() // If there is no shell, a killed process leaves its files behind.
	return h, nil
}

// add creates a new home directory.
func (h homes) add() (dir string, err error) {
	for range 100 { // Retry, because another run removes the parent directory along with its last home.
		err = os.MkdirAll(h.dir, 0o700)
		if err != nil {
			return "", err
		}
		dir, err = makeUnique(h.dir, "node-")
		if !errors.Is(err, fs.ErrNotExist) {
			return dir, err
		}
	}
	return dir, err
}

// makeUnique is like [os.MkdirTemp], but its names have a fixed length. The names appear in a node's environment,
// where one extra byte can change when the node collects garbage, and therefore the order in which its goroutines
// run.
func makeUnique(parent, prefix string) (dir string, err error) {
	for range 100 {
		dir = filepath.Join(parent, fmt.Sprintf("%s%010d", prefix, rand.Uint32()))
		err = os.Mkdir(dir, 0o700)
		if !errors.Is(err, fs.ErrExist) {
			return dir, err
		}
	}
	return "", err
}

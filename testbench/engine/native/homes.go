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

// homes is the directory with the homes of a program's nodes. It does not outlive this process, however that ends.
type homes struct {
	dir  string
	open *os.File // its end tells the janitor that this process has ended
}

// janitor is a shell script that removes a directory when its stdin is closed. It retries once, because nodes that are
// still exiting may write to the directory.
const janitor = `read x; rm -rf "$0" || { sleep 1; rm -rf "$0"; }`

func newHomes() (h homes, err error) {
	if h.dir, err = makeUnique(os.TempDir(), "eddy-nodes-"); err != nil {
		return h, fmt.Errorf("make a directory for the nodes: %w", err)
	}
	in, out, err := os.Pipe()
	if err != nil {
		return h, fmt.Errorf("make a directory for the nodes: %w", err)
	}
	defer in.Close()
	h.open = out
	clean := exec.Command("sh", "-c", janitor, h.dir)
	clean.Stdin, clean.Dir = in, "/"
	clean.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // no signal of the terminal reaches it
	_ = clean.Start()                                      // without a shell, a killed process leaves its files
	return h, nil
}

// add makes a home.
func (h homes) add() (dir string, err error) {
	for range 100 { // the last home of another run may just take the directory along
		if err = os.MkdirAll(h.dir, 0o700); err != nil {
			return "", err
		}
		if dir, err = makeUnique(h.dir, "node-"); !errors.Is(err, fs.ErrNotExist) {
			return dir, err
		}
	}
	return dir, err
}

// makeUnique is [os.MkdirTemp] with names of one length. They are in the environment of a node, and one byte more can
// change when it collects garbage, and so the order of its goroutines.
func makeUnique(parent, prefix string) (dir string, err error) {
	for range 100 {
		dir = filepath.Join(parent, fmt.Sprintf("%s%010d", prefix, rand.Uint32()))
		if err = os.Mkdir(dir, 0o700); !errors.Is(err, fs.ErrExist) {
			return dir, err
		}
	}
	return "", err
}

//go:build linux

package native

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"

	"eddy/internal/base/glob"
	"eddy/internal/engine/guest"
	"eddy/internal/nodekit/crashmodel"
)

// home is a node's directory, which persists across kills. It is the program's working directory and its $HOME, and
// it contains $TMPDIR.
type home struct {
	*guest.Drive
	program *Program
	args    []string
	dir     string
	mirror  *mirror
	failure error // why the directory cannot be used
}

// Home implements [guest.Executable].
func (p *Program) Home(args []string) guest.Home {
	h := &home{Drive: guest.NewDrive(), program: p, args: args}
	h.dir, h.failure = p.homes.add()
	if h.failure == nil {
		h.failure = os.Mkdir(filepath.Join(h.dir, "tmp"), 0o700)
	}
	h.mirror = newMirror(h.Drive, h.dir)
	return h
}

// begin prepares the disk for a new process.
func (h *home) begin(seed [32]byte) {
	h.Seed(seed)
	h.mirror.endProcess()
	if h.failure == nil && h.mirror.err != nil {
		h.failure = fmt.Errorf("update the node's files: %w", h.mirror.err)
	}
}

// appendDiskState appends the sync and full fields of the runtime's hostGrant to b.
func (h *home) appendDiskState(b []byte) []byte {
	takes := h.SyncTime()
	// A failed sync discards data, so it must not overlap with a successful sync that is still writing that data.
	if h.mirror.syncing == 0 && h.SyncFails() {
		takes = -takes
	}

	full := uint32(0)
	if h.Full() {
		full = 1
	}

	b = binary.LittleEndian.AppendUint64(b, uint64(takes))
	return binary.LittleEndian.AppendUint32(b, full)
}

// Killed simulates a power cut on the disk. The process must have exited.
func (h *home) Killed(rng *rand.Rand) { h.mirror.powerCut(rng) }

// Replace replaces all files with copies of those on another disk. The process must have exited.
func (h *home) Replace(with *crashmodel.Disk) {
	if h.failure != nil {
		return
	}

	m := h.mirror
	m.endProcess()
	m.fail(os.RemoveAll(h.dir))
	m.fail(os.Mkdir(h.dir, 0o700))

	h.Files().CopyFrom(with)
	m.restoreNames(nil)
	m.fail(os.MkdirAll(filepath.Join(h.dir, "tmp"), 0o700))
	m.load()
}

// Remove removes the real files. The in-memory copy remains.
func (h *home) Remove() {
	h.mirror.endProcess()
	_ = os.RemoveAll(h.dir)
	_ = os.Remove(h.dir + racesSuffix)
	_ = os.Remove(filepath.Dir(h.dir)) // This succeeds only if no other home remains.
}

// racesSuffix is appended to a home's path to name the race detector's log file. The detector also appends a
// process ID.
const racesSuffix = "-races"

// Races implements [guest.Home].
func (h *home) Races() (log []byte) {
	prefix := filepath.Base(h.dir) + racesSuffix
	for _, file := range glob.In(filepath.Dir(h.dir), prefix+".*") {
		text, _ := os.ReadFile(file)
		log = append(log, text...)
		_ = os.Remove(file)
	}
	return log
}

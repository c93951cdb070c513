// Package drive is the disk of a simulated program, native or WebAssembly: its files, the time that a sync takes, and
// the faults that the nemesis injects. Package crashmodel decides what survives a power cut.
package drive

import (
	"encoding/binary"
	"math/rand/v2"
	"time"

	"eddy/internal/crashmodel"
	"eddy/testbench/cluster/nemesis"
)

const (
	// syncTime is the virtual time that a sync takes on a healthy disk.
	syncTime = 100 * time.Microsecond
	// slowSyncTime is the time that a sync takes on a slow disk, divided by the factor of the slowdown.
	slowSyncTime = time.Millisecond
)

// Drive is the disk of one node. Only the simulator's goroutine may use it.
type Drive struct {
	files    *crashmodel.Disk
	rng      *rand.Rand
	full     bool
	slowdown int
	failing  bool // syncs may fail
	failed   bool // a sync has failed since the fault began
}

// New returns an empty drive without faults.
func New() *Drive { return &Drive{files: crashmodel.New()} }

// Files returns the files of the drive.
func (d *Drive) Files() *crashmodel.Disk { return d.files }

// Seed seeds the choice of the syncs that fail. It must be called before a program starts on the drive.
func (d *Drive) Seed(seed [32]byte) {
	d.rng = rand.New(rand.NewPCG(binary.LittleEndian.Uint64(seed[16:]), binary.LittleEndian.Uint64(seed[24:])))
}

// Full reports whether writes fail, after the part that [crashmodel.Accepted] gives.
func (d *Drive) Full() bool { return d.full }

// SyncTime returns the virtual time that a sync takes.
func (d *Drive) SyncTime() time.Duration {
	return max(syncTime, time.Duration(d.slowdown)*slowSyncTime)
}

// SyncFails draws whether a sync of data fails. While the disk has that fault, the first one does, and half of the
// later ones, so that a program that retries will see a sync succeed. Syncs of directories never fail.
func (d *Drive) SyncFails() bool { return d.failing && (!d.failed || d.rng.IntN(2) == 0) }

// FailSync applies a failed sync to a range of a file, whose unsynced data is lost immediately. It returns the ranges
// that have their earlier contents again.
func (d *Drive) FailSync(f *crashmodel.File, s crashmodel.Span) []crashmodel.Span {
	d.failed = true
	f.FailSync(s)
	return f.Evict()
}

// BreakDisk implements [nemesis.DiskFaulty]. Flipped bits are not simulated.
func (d *Drive) BreakDisk(harm string, slowdown int) bool {
	switch harm {
	case nemesis.DiskFull:
		d.full = true
	case nemesis.DiskSlow:
		d.slowdown = slowdown
	case nemesis.DiskSync:
		d.failing = true
	default:
		return false
	}
	return true
}

// RepairDisk implements [nemesis.DiskFaulty].
func (d *Drive) RepairDisk() (restart bool) {
	restart = d.failing
	d.full, d.slowdown, d.failing, d.failed = false, 0, false, false
	return restart
}

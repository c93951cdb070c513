package guest

import (
	"encoding/binary"
	"math/rand/v2"
	"time"

	"eddy/internal/cluster/nemesis"
	"eddy/internal/nodekit/crashmodel"
)

// This file implements the disk of a simulated native or WebAssembly program: its files, the time that a sync
// takes, and the faults that the nemesis injects. Package crashmodel decides what survives a power cut.

const (
	// syncTime is the virtual time that a sync takes on a healthy disk.
	syncTime = 100 * time.Microsecond
	// slowSyncTime, multiplied by the slowdown factor, is the time that a sync takes on a slow disk.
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

// NewDrive returns an empty drive without faults.
func NewDrive() *Drive { return &Drive{files: crashmodel.New()} }

// Files returns the files of the drive.
func (d *Drive) Files() *crashmodel.Disk { return d.files }

// Seed seeds the random choice of which syncs fail. It must be called before a program starts on the drive.
func (d *Drive) Seed(seed [32]byte) {
	d.rng = rand.New(rand.NewPCG(binary.LittleEndian.Uint64(seed[16:]), binary.LittleEndian.Uint64(seed[24:])))
}

// Full reports whether the disk is full. If so, a write stores only the bytes that [crashmodel.Accepted] allows.
func (d *Drive) Full() bool { return d.full }

// SyncTime returns the virtual time that a sync takes.
func (d *Drive) SyncTime() time.Duration {
	return max(syncTime, time.Duration(d.slowdown)*slowSyncTime)
}

// SyncFails randomly decides whether a sync of file data fails. While the fault is active, the first sync fails,
// and so do half of the later ones, so a program that retries will eventually succeed. Syncs of directories never
// fail.
func (d *Drive) SyncFails() bool { return d.failing && (!d.failed || d.rng.IntN(2) == 0) }

// FailSync applies a failed sync to a range of a file, whose unsynced data is lost immediately. It returns the
// ranges that have reverted to their earlier contents.
func (d *Drive) FailSync(f *crashmodel.File, s crashmodel.Span) []crashmodel.Span {
	d.failed = true
	f.FailSync(s)
	return f.Evict()
}

// BreakDisk implements [nemesis.DiskFaulty]. Flipped bits are not simulated.
func (d *Drive) BreakDisk(fault string, slowdown int) bool {
	switch fault {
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
	d.full = false
	d.slowdown = 0
	d.failing = false
	d.failed = false
	return restart
}

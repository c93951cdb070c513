package node

import "errors"

// Disk is a file that survives when its node is killed. It belongs to one actor, and its methods block. Package
// [eddy/actor/node/journal] stores records in it.
type Disk interface {
	// Name returns the name of the file for errors and logs.
	Name() string
	// Read returns the entire contents of the file.
	Read() ([]byte, error)
	// Append appends p to the file. Until Sync returns, a kill may lose any part of the appended bytes. If Append
	// returns [ErrDiskFull], part of p may have been written.
	Append(p []byte) error
	// Sync makes the appended bytes durable. After any error, including a full disk, it is unknown whether they are on
	// the disk, even if a later Sync succeeds.
	Sync() error
	// Truncate shortens the file to size bytes, and syncs.
	Truncate(size int64) error
	// Replace replaces the contents atomically and durably. If it returns [ErrDiskFull], the old contents are
	// unchanged.
	Replace(p []byte) error
}

// ErrDiskFull means that a [Disk] has no space left. It is the only error of a Disk that may be temporary.
var ErrDiskFull = errors.New("the disk is full")

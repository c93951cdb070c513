//go:build !unix && !windows

package disk

import (
	"errors"
	"os"
	"syscall"
)

// lockFile does not lock: this system has no flock.
func lockFile(path string) (*os.File, error) { return os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600) }

func full(err error) bool { return errors.Is(err, syscall.ENOSPC) }

func inUse(error) bool { return false }

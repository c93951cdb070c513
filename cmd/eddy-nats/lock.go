package main

import (
	"errors"
	"fmt"
	"os"
	"time"

	"eddy/internal/nodekit/disk"
)

// A server holds dataLock for as long as it uses a directory, because JetStream has no lock of its own, and two servers
// would overwrite each other's data. Once its input is closed, it also holds stoppingLock, so that a successor can
// distinguish it from a server that will keep running.
const (
	dataLock     = "eddy-nats"
	stoppingLock = "eddy-nats-stopping"
)

// predecessorTimeout limits the wait for a server that is stopping, which has to read all its files.
const predecessorTimeout = 5 * time.Minute

// lockData locks a directory. It waits for a server that is stopping, and returns [disk.ErrLocked] for a running one.
func lockData(dir string, cancel <-chan struct{}) (*os.File, error) {
	lock, err := disk.Lock(dir, dataLock)
	if !errors.Is(err, disk.ErrLocked) {
		return lock, err
	}

	timeout := time.After(predecessorTimeout)
	for logged := false; isStopping(dir); logged = true {
		if !logged {
			logf("waiting for the previous server in %s to stop", dir)
		}
		select {
		case <-cancel:
			return nil, disk.ErrLocked
		case <-timeout:
			return nil, fmt.Errorf("the previous eddy-nats is still stopping after %v", predecessorTimeout)
		case <-time.After(100 * time.Millisecond):
		}
	}
	return disk.Lock(dir, dataLock)
}

func isStopping(dir string) bool {
	lock, err := disk.Lock(dir, stoppingLock)
	if err == nil {
		_ = lock.Close()
	}
	return errors.Is(err, disk.ErrLocked)
}

// markStopping holds stoppingLock from the moment when stop is closed until release is called. That may be during a
// long start.
func markStopping(dir string, stop <-chan struct{}) (release func()) {
	released := make(chan struct{})
	go func() {
		<-stop
		if _, err := os.Stat(dir); err != nil { // Lock would create a directory that the user has moved or removed.
			return
		}
		if lock, err := disk.Lock(dir, stoppingLock); err == nil { // Without it, a successor waits only briefly.
			<-released
			_ = lock.Close()
		}
	}()
	return func() { close(released) }
}

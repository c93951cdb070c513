package main

import (
	"crypto/rand"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"eddy/internal/remote/natsconfig"
)

const (
	probeSize     = 1 << 20 // the free space that a restart needs
	probeInterval = 500 * time.Millisecond
	pauseMax      = 30 * time.Second // the longest pause before a restart
)

// serve runs a server that has started until stop is closed, and shuts it down. After a failed write, NATS rejects all
// further ones, so serve replaces the server once the disk works again.
func serve(s *instance, c natsconfig.Server, stop <-chan struct{}) error {
	c.Port = s.Addr().(*net.TCPAddr).Port
	pause := probeInterval
	for {
		started := time.Now()
		select {
		case <-stop:
			s.close()
			return nil
		case <-s.log.writeFailed:
		}

		// Reads stop too, because they could return the value that was not stored. Messages between nodes continue.
		logf("the stored data is unavailable until %s accepts writes again; if the disk is full, free some space",
			c.Data)
		if err := s.ShutdownJetStream(); err != nil {
			logf("error: %v", err)
		}

		// The probe can succeed although the server's writes keep failing, so restarts in a row get further apart.
		if time.Since(started) > pauseMax {
			pause = probeInterval
		}
		writable := awaitWritable(c.Data, pause, stop)
		pause = min(2*pause, pauseMax)
		s.close()
		if !writable {
			return nil
		}

		logf("restarting, because %s accepts writes again", c.Data)
		var err error
		s, err = newInstance(c)
		if err != nil {
			return err
		}
		if err := s.start(); err != nil {
			return err
		}
	}
}

// awaitWritable waits for the given pause, and then until a probe succeeds. It reports false if stop is closed first.
func awaitWritable(dir string, pause time.Duration, stop <-chan struct{}) bool {
	for ; ; pause = probeInterval {
		select {
		case <-stop:
			return false
		case <-time.After(pause):
		}
		if probe(dir) == nil {
			return true
		}
	}
}

// probe writes and removes a file. Its bytes are random, because a file system may compress them.
func probe(dir string) error {
	file, err := os.Create(filepath.Join(dir, "eddy-nats.probe"))
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())

	_, err = io.CopyN(file, rand.Reader, probeSize)
	return errors.Join(err, file.Sync(), file.Close())
}

// instance is one run of the NATS server.
type instance struct {
	*server.Server
	log logger
}

// newInstance prepares a server, which does not yet open its files.
func newInstance(c natsconfig.Server) (*instance, error) {
	options, err := serverOptions(c)
	if err != nil {
		return nil, err
	}
	s, err := server.NewServer(options)
	if err != nil {
		return nil, err
	}

	log := newLogger()
	s.SetLogger(log, false, false)
	return &instance{Server: s, log: log}, nil
}

// start starts the server, and waits until it accepts connections.
func (s *instance) start() error {
	s.Start()

	var reason string
	select {
	case reason = <-s.log.fatal:
	default:
		if s.ReadyForConnections(startTimeout) {
			return nil
		}
		reason = "it is not ready after " + startTimeout.String()
	}
	s.close()
	return errors.New(reason)
}

func (s *instance) close() {
	s.Shutdown()
	s.WaitForShutdown()
}

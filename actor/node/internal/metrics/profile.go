package metrics

import (
	"bytes"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"runtime/pprof"
	"time"

	"go.uber.org/zap"

	"eddy/actor/node/internal/nodelog"
)

// profiler writes CPU profiles of the process. A node is terminated with SIGKILL, and a profile is only readable once
// it is complete. So the profiler writes a series of short profiles, which `go tool pprof` merges.
type profiler struct{ stopping, stopped chan struct{} }

// startProfiler starts a profiler if dir is not empty, and otherwise returns nil.
func startProfiler(dir, node string, log *zap.Logger) *profiler {
	if dir == "" {
		return nil
	}

	p := &profiler{stopping: make(chan struct{}), stopped: make(chan struct{})}
	go func() {
		defer close(p.stopped)
		// Include the process ID, so that a restarted node does not overwrite earlier profiles.
		prefix := filepath.Join(dir, fmt.Sprintf("%s-%d", url.PathEscape(node), os.Getpid()))
		if err := p.run(prefix); err != nil {
			log.Warn("cannot write a CPU profile", nodelog.Error(err))
		}
	}()
	return p
}

// run writes numbered profiles whose paths begin with prefix, until the profiler is stopped.
func (p *profiler) run(prefix string) error {
	began := time.Now()
	last := false
	for part := 1; !last; part++ {
		var profile bytes.Buffer
		if err := pprof.StartCPUProfile(&profile); err != nil {
			return err
		}
		select {
		case <-time.After(max(time.Since(began)/10, time.Second)): // a kill loses only the current profile
		case <-p.stopping:
			last = true
		}
		pprof.StopCPUProfile()

		path := fmt.Sprintf("%s-%03d.pprof", prefix, part)
		if err := os.WriteFile(path+".new", profile.Bytes(), 0o644); err != nil {
			return err
		}
		if err := os.Rename(path+".new", path); err != nil {
			return err
		}
	}
	return nil
}

// stop waits until the last profile is written. It does nothing on a nil profiler.
func (p *profiler) stop() {
	if p != nil {
		close(p.stopping)
		<-p.stopped
	}
}

package remote

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"os"

	"eddy/internal/base/lazy"
)

// Sweep is a set of jobs for workers, numbered from 0 to Jobs-1.
type Sweep struct {
	Format int    `json:"format"`
	Build  string `json:"build"` // fingerprint of the program that started it; see [Build]
	// Programs is set if the jobs run uploaded programs. Only workers that accept such programs take part.
	Programs bool            `json:"programs,omitempty"`
	Jobs     int             `json:"jobs"`
	Batch    int             `json:"batch"` // number of jobs in a range
	Work     json.RawMessage `json:"work"`  // describes the jobs; opaque to this package
}

// format is the version of the data stored on the server. Other versions are rejected.
const format = 1

// Limits of a sweep.
const (
	jobsMax    = 100_000_000
	rangesMax  = 1_000_000
	batchMax   = 64
	payloadMax = 8 << 20 // payload limit of Eddy's own server; NATS advises against more
)

// NewSweep returns a sweep of the given number of jobs. It makes the ranges small enough that all workers finish at
// about the same time, and large enough that coordination costs little.
func NewSweep(build string, jobs int, work json.RawMessage) Sweep {
	const rangesWanted = 400
	batch := max(1, min(batchMax, jobs/rangesWanted), (jobs+rangesMax-1)/rangesMax)
	return Sweep{Format: format, Build: build, Jobs: jobs, Batch: batch, Work: work}
}

// validate checks a sweep that was read from the server.
func (s *Sweep) validate() error {
	switch {
	case s.Format != format:
		return fmt.Errorf("it has format %d, but this Eddy reads format %d: "+
			"use the same version of Eddy on all machines", s.Format, format)
	case !buildForm().MatchString(s.Build):
		return fmt.Errorf("invalid build fingerprint %q", s.Build)
	case s.Jobs < 1 || s.Jobs > jobsMax || s.Batch < 1 || s.ranges() > rangesMax:
		return fmt.Errorf("%d jobs in ranges of %d are out of bounds", s.Jobs, s.Batch)
	}
	return nil
}

// ranges returns the number of ranges.
func (s *Sweep) ranges() int { return (s.Jobs + s.Batch - 1) / s.Batch }

// jobsOf returns the jobs of range n: first to end-1.
func (s *Sweep) jobsOf(n int) (first, end int) {
	return n * s.Batch, min(s.Jobs, (n+1)*s.Batch)
}

var (
	buildForm = lazy.Regexp(`^[0-9a-f]{16}$`)
	idForm    = lazy.Regexp(`^[A-Za-z0-9]{8,32}$`)
)

// Build returns the fingerprint of the running program. A seed reproduces a run only with the same binary.
func Build() (string, error) {
	path, err := os.Executable()
	if err != nil {
		return "", fmt.Errorf("locate the executable to compute its fingerprint: %w", err)
	}
	file, err := os.Open(path)
	if err != nil {
		return "", fmt.Errorf("compute the executable's fingerprint: %w", err)
	}
	defer file.Close()

	sum := sha256.New()
	if _, err := io.Copy(sum, file); err != nil {
		return "", fmt.Errorf("compute the executable's fingerprint: %w", err)
	}
	return hex.EncodeToString(sum.Sum(nil))[:16], nil
}

// A sweep is announced on its notice subject. Workers request ranges from the coordinator on its turn subject.
const noticeSubjects = "eddy.notice.*" // eddy.notice.SWEEP

func noticeSubject(id string) string { return "eddy.notice." + id }

func turnSubject(id string) string { return "eddy.bench.sweep." + id }

// notice periodically announces a sweep to the workers, which reply with a presence.
type notice struct {
	Build    string `json:"build"`
	Programs bool   `json:"programs,omitempty"`
	Bound    int    `json:"bound"` // the last job that is needed; -1 when the sweep is over
}

// isValid reports whether the fields of a notice that has arrived are within their limits.
func (n *notice) isValid() bool {
	return buildForm().MatchString(n.Build) && n.Bound >= -1 && n.Bound < jobsMax
}

// presence describes a worker.
type presence struct {
	ID      string `json:"id,omitempty"`
	Name    string `json:"name"`
	Build   string `json:"build"`
	Cores   int    `json:"cores"`
	Refusal string `json:"refusal,omitempty"` // why it does not take part
}

// turn is a core's request for a range. It carries the results of the core's previous range. An empty request asks for
// the [Sweep] instead.
type turn struct {
	Worker  string            `json:"worker"` // the worker's ID
	Core    int               `json:"core"`
	Range   int               `json:"range"`            // the completed range; -1 for none
	Results []json.RawMessage `json:"results"`          // in job order
	Leaves  bool              `json:"leaves,omitempty"` // the core wants no further range
}

// task is the reply to a turn.
type task struct {
	Range  int `json:"range"`            // -1 if no range is currently available
	Deaths int `json:"deaths,omitempty"` // number of workers that died while holding this range
}

package task

import (
	"path"
	"strconv"

	"eddy/internal/actorkit/goroutine"
)

// status describes a waiting strand. Tools that show the state of actors read it by reflection.
type status struct {
	handles  string // the request's type and sender, or the strand of which this one is a step
	request  any    // the request's fields
	at       string // DIRECTORY/FILE:LINE of the call in which it waits
	waitsFor string
}

// status describes the calling strand, which is about to wait.
func (s *strand) status(waitsFor string) *status {
	t := s.task
	handles := t.kind.name
	if t.from != "" {
		handles += " from " + t.from
	}
	if s.parent != nil {
		handles += ", as a step of waiting." + strconv.FormatUint(s.parent.id, 10)
	}
	return &status{handles: handles, request: t.job.body(), at: t.host.positions.of(goroutine.Here()), waitsFor: waitsFor}
}

// positions caches the source positions of calls, because resolving one takes longer than a simulated message.
type positions map[goroutine.Callers]string

func (p positions) of(callers goroutine.Callers) string {
	position, known := p[callers]
	if !known {
		dir, file := path.Split(goroutine.Origin(callers.Frames()))
		position = path.Join(path.Base(dir), file)
		p[callers] = position
	}
	return position
}

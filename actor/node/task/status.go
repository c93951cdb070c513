package task

import (
	"math/bits"
	"path"
	"strconv"

	"go.uber.org/zap"

	"eddy/actor/internal/logcore"
	"eddy/internal/actorkit/goroutine"
	"eddy/internal/nodekit/nodestate"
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

	return &status{
		handles:  handles,
		request:  t.job.body(),
		at:       t.host.positions.of(goroutine.Here()),
		waitsFor: waitsFor,
	}
}

// logStage logs where the calling strand was waiting when its task was terminated, or when the time for its deferred
// functions ran out. To limit the log volume, it logs only one strand of a task, and only when the count for the type
// of request is a power of two.
func (s *strand) logStage(reached stage, describe func() string) {
	t := s.task
	text := "terminated a task"
	count := &t.kind.terminated
	switch {
	case t.logged >= reached:
		return
	case reached == overdue:
		text = "cut a deferred function short"
		count = &t.kind.cutShort
	case !t.needsWarning():
		return
	}

	t.logged = reached
	*count++
	if bits.OnesCount(*count) == 1 {
		t.withRequest(logcore.Runtime(t.host.log)).Warn(text, zap.Error(t.cause),
			zap.String("at", position(goroutine.Here())), zap.String("waits_for", describe()),
			zap.Uint("count", *count))
	}
}

// needsWarning reports whether the cause of a task's termination is unexpected, and has no line in the log yet.
func (t *Task) needsWarning() bool {
	if t.cause == errStopped {
		return t.from != "" && nodestate.Of(t.host.node).OwesReplies()
	}
	_, futile := t.cause.(*futileError)
	return t.cause == errDeadline || futile
}

// positions caches the source positions of calls, because resolving one takes longer than a simulated message.
type positions map[goroutine.Callers]string

func (p positions) of(callers goroutine.Callers) string {
	if _, known := p[callers]; !known {
		p[callers] = position(callers)
	}
	return p[callers]
}

// position returns the DIRECTORY/FILE:LINE of the innermost call in the user's code.
func position(callers goroutine.Callers) string {
	dir, file := path.Split(goroutine.Origin(callers.Frames()))
	return path.Join(path.Base(dir), file)
}

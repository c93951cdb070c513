package actor

import (
	"context"
	"runtime/pprof"
	runtimetrace "runtime/trace"
)

// WithProfileLabels gives the goroutine of each actor the pprof labels "actor", its path, and "node", the result of
// calling node when the actor is spawned. While Go's execution tracer runs, each handler also appears as a region that
// is named after the actor. Nodes always have this option. It has no effect on a [Simulator].
func WithProfileLabels(node func() string) SystemOption {
	return func(s *System) {
		if node != nil {
			s.observeLive("labels", func(l *loop) hook {
				return &labeller{path: l.id.path, labels: pprof.WithLabels(context.Background(), pprof.Labels("node", node(), "actor", l.id.path))}
			})
		}
	}
}

// labeller is the hook of [WithProfileLabels].
type labeller struct {
	noHook
	path   string
	labels context.Context
	region *runtimetrace.Region // open during a handler while the execution tracer runs
}

func (h *labeller) attach() { pprof.SetGoroutineLabels(h.labels) }

func (h *labeller) begin(*signal) {
	if runtimetrace.IsEnabled() {
		h.region = runtimetrace.StartRegion(h.labels, h.path)
	}
}

func (h *labeller) end(bool) {
	if h.region != nil {
		h.region.End()
		h.region = nil
	}
}

package monitor

import (
	"context"
	"runtime/pprof"
	runtimetrace "runtime/trace"

	"eddy/actor/internal/kernel"
)

// Label gives the goroutines of a live system's actors pprof labels.
func Label(s *kernel.System, node func() string) {
	s.ObserveLive("labels", func(a *kernel.Actor) {
		labels := pprof.WithLabels(context.Background(), pprof.Labels("node", node(), "actor", a.Path()))
		a.AddHook(&labeller{path: a.Path(), labels: labels})
	})
}

// labeller is the hook of [Label].
type labeller struct {
	kernel.NoHook
	path   string
	labels context.Context
	region *runtimetrace.Region // open during a handler while the execution tracer runs
}

func (h *labeller) Attach() { pprof.SetGoroutineLabels(h.labels) }

func (h *labeller) Begin(*kernel.Signal) {
	if runtimetrace.IsEnabled() {
		h.region = runtimetrace.StartRegion(h.labels, h.path)
	}
}

func (h *labeller) End(bool) {
	if h.region != nil {
		h.region.End()
		h.region = nil
	}
}

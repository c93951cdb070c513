package node

import (
	"os"

	"eddy/actor"
	"eddy/actor/internal/kernel"
	"eddy/actor/node/internal/tracing"
	"eddy/internal/actorkit/stdlog"
	"eddy/internal/logformat/logline"
	"eddy/internal/nodekit/nodestate"
)

// stampLog makes a traced node stamp the lines of packages log and slog, if they are its own. Any goroutine may call
// nodeID. The caller must call exited when the node has exited.
func (o Options) stampLog(n *Node, nodeID func() string) (exited func()) {
	if n.tracer == nil || !o.ownsProcess() {
		stdlog.NodeStarted(nil)
		return func() { stdlog.NodeExited(nil) }
	}

	tracer := n.tracer
	now := tracing.Clock(n.System)
	stdlog.NodeStarted(func() (logline.Stamp, bool) { return stampOf(tracer, now(), nodeID()), true })

	// Programs often log the error that Run returns. That stamp must not refer to the node, which would keep its
	// memory.
	return func() {
		id := nodeID()
		stdlog.NodeExited(func() (logline.Stamp, bool) { return logline.Stamp{Time: now(), Node: id}, true })
	}
}

// ownsProcess reports whether the node is the purpose of its process, as opposed to being part of a test or of a larger
// program, whose log it must leave alone.
func (o Options) ownsProcess() bool {
	_, isDeclared := o.In.(nodestate.ProcessInput)
	return isDeclared || o.In == os.Stdin || o.Out == os.Stdout
}

// stampLogOfActors stamps the lines that the actors of an instrumented system log. The other lines stay plain, because
// Maelstrom's library logs each message among them, which already gives them their positions.
func stampLogOfActors(s *actor.System, tracer *tracing.Tracer) {
	now := tracing.Clock(s)
	stdlog.NodeStarted(func() (logline.Stamp, bool) {
		stamp := stampOf(tracer, now(), s.Name())
		return stamp, stamp.Actor != ""
	})
	kernel.SystemOf(s).BeforeDone(func() { stdlog.NodeExited(nil) })
}

// stampOf returns the stamp for a line that the calling goroutine logs.
func stampOf(tracer *tracing.Tracer, nanos int64, nodeID string) logline.Stamp {
	stamp := logline.Stamp{Time: nanos, Node: nodeID}
	if ctx, ok := tracer.Running().(loggingActor); ok {
		stamp.Actor = ctx.Path()
		if id := ctx.Message(); id.Of != "" {
			stamp.Cause = id.String()
		}
	}
	return stamp
}

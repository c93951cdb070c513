package node

import (
	"fmt"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"weak"

	"eddy/actor/node/wire"
	"eddy/internal/base/modpath"
	"eddy/internal/base/panicsite"
)

// replyWatch finds a method that never replies to peers. It belongs to the ingress, and watches one route until the
// first reply to a peer, or until [watchedRequests] have timed out without one.
//
// A timeout proves nothing, because the actor may have stored the request, and be waiting for a partition to heal. So
// each request points to a [replyDuty], and the garbage collector decides whether the program still has a copy. If it
// has none, no reply can ever come. That does not depend on faults, and costs at most one collection for each route.
type replyWatch struct {
	typ      string
	declared panicsite.Stack // the call that has declared the route

	replied chan struct{}             // holds a token once a peer has had a reply; nil when the watch is over
	first   []weak.Pointer[replyDuty] // has an element for each of the first watchedRequests requests
	expired int                       // the number of requests that have timed out
}

// watchedRequests is the number of requests that a method must drop. It may have had a reason to ignore fewer.
const watchedRequests = 3

// replyDuty is shared by all copies of one request, and by nothing else.
type replyDuty struct{ replied chan struct{} }

// newReplyWatch returns the watch for a route to an actor with the given message type. It returns nil unless the
// messages are methods.
func newReplyWatch(typ string, message reflect.Type) *replyWatch {
	if message.PkgPath() != modpath.Actor || !strings.HasPrefix(message.Name(), "Method[") {
		return nil
	}
	return &replyWatch{typ: typ, declared: panicsite.Callers(), replied: make(chan struct{}, 1)}
}

func (w *replyWatch) isActive() bool { return w != nil && w.replied != nil && len(w.replied) == 0 }

// add watches a request that wants a reply, if it is from a peer.
func (w *replyWatch) add(o *origin) {
	if !w.isActive() || wire.IsClient(o.from) {
		return
	}

	o.duty = &replyDuty{w.replied}
	if len(w.first) < watchedRequests {
		w.first = append(w.first, weak.Make(o.duty))
	}
}

// fulfil is called for each reply, by any goroutine.
func (d *replyDuty) fulfil() {
	if d != nil {
		raise(d.replied)
		runtime.KeepAlive(d) // The watch must not find the request gone before it can see the reply.
	}
}

// expire is called when a peer's request has timed out without a reply.
func (w *replyWatch) expire(n *Node) {
	if !w.isActive() || n.declared.mayWait(w.typ) {
		return
	}
	w.expired++
	if w.expired < watchedRequests {
		return
	}

	runtime.GC()
	isStored := slices.ContainsFunc(w.first, func(p weak.Pointer[replyDuty]) bool { return p.Value() != nil })
	if !isStored && w.isActive() {
		const format = "the method for %q never replies to other nodes, so their calls time out: " +
			"call the request's Reply or Fail, or route it with node.Accept, which replies by itself"
		n.logMistake(w.declared.InProgram(), fmt.Sprintf(format, w.typ))
	}
	w.replied = nil
}

package star

import (
	"time"

	"eddy/internal/servicekit/route"
)

// routerHost is the environment of a coordinator's router.
type routerHost struct{ c *Coordinator }

func (h routerHost) Now() time.Duration { return h.c.host.Now() }

func (h routerHost) SetTimer(t route.Timer, after time.Duration) { h.c.host.SetTimer(Timer(t), after) }

func (h routerHost) Send(peer int) {
	h.c.host.SendToLink(peer, routing{h.c.snapshot(peer)})
}

func (h routerHost) Check(peer int) { h.c.check(peer) }

func (h routerHost) Changed(previous int) {
	if previous != h.c.router.Parent() {
		h.c.offerToHub()
		h.c.host.SendToLink(previous, update{h.c.snapshot(previous)})
	}
	h.c.wakeWindows()
}

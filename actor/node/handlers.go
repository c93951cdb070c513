package node

import (
	"time"

	"eddy/actor/node/internal/handlers"
)

func init() {
	handlers.Slot = func(n any) *any { return n.(*Node).handlers }
	handlers.TimeLeft = func(n any) time.Duration { return n.(*Node).replyTimeout - n.(*Node).edge.in.aged }
	handlers.Store = func(kv any) string { return kv.(KV).service }
}

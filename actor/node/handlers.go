package node

import (
	"time"

	"eddy/actor/node/internal/handlers"
)

func init() {
	handlers.Slot = func(n any) *any { return n.(*Node).handlers }
	handlers.ReplyTimeout = func(n any) time.Duration { return n.(*Node).replyTimeout }
	handlers.Store = func(kv any) string { return kv.(KV).service }
}

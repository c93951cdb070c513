package node

import "eddy/actor/node/internal/handlers"

func init() {
	handlers.Slot = func(n any) *any { return n.(*Node).handlers }
	handlers.Store = func(kv any) string { return kv.(KV).service }
}

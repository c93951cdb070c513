package builtin

import (
	"eddy/counter"
	"eddy/gossip"
	"eddy/internal/base/setting"
	"eddy/internal/services/kv"
	"eddy/internal/services/lock"
	"eddy/internal/services/txn"
	"eddy/internal/services/txn/serial"
)

// pairBytes returns [setting.Setup.PairBytes] for a configuration whose settings are in setup.
//
// The sizes must be lower bounds, because a run is rejected on their account. They are the growth of the live heap in
// the cheapest run, rounded down. That run has no operations, and loses all messages unless Raft needs them to form its
// cluster. A test measures them again.
func pairBytes(config configuration, setup setting.Setup) int {
	text := func(name string) string {
		value, _ := setup.Lookup(name, false)
		return value.Text
	}
	strategy := text("strategy")
	isMesh := text("topology") == "mesh"

	raftBytes := 250 // Each member tracks the progress of all members.
	if text("members") != "" {
		raftBytes = 0
	}

	switch config.(type) {
	case *gossip.Config:
		if strategy == "origin" || strategy == "detour" || isMesh && strategy != "push-pull" {
			return 120
		}
	case *counter.Config:
		if strategy == "crdt" && isMesh {
			return 3000
		}
	case *kafkaConfig:
		sizes := map[string]int{"leaderless": 4500, "owner": 4500, "cas": 150, "fallback": 150, "raft": raftBytes}
		return sizes[strategy]
	case *txn.Config:
		if strategy != "local" {
			return 600
		}
	case *serial.Config:
		if strategy == "raft" {
			return raftBytes
		}
	case *kv.Config, *lock.Config:
		return raftBytes
	}
	return 0
}

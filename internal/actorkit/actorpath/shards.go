package actorpath

import (
	"strconv"
	"strings"
)

// MaxShards is the largest number of shards in a group.
const MaxShards = 256

// MatchedGroup takes the place of a setting's key when a system reports that the pattern of an override has matched a
// group.
const MatchedGroup = "group"

// ShardOf returns the index of the shard that owns a key. Programs store data by shard, so the result must never change.
//
// It is the 32-bit FNV-1a hash of the key, modulo the number of shards. If that number is a power of two, keys that
// differ only in their last digit take turns, which suits the few numbered keys of Maelstrom's workloads better than a
// stronger hash would.
func ShardOf(key string, shards int) int {
	h := uint32(2166136261)
	for i := range len(key) {
		h = (h ^ uint32(key[i])) * 16777619
	}
	return int(h % uint32(shards))
}

// GroupOf splits a path such as log/3 into the path of its group and its index. ok is false if no shard can have the
// path. Other actors may have such paths too, if a program numbers them itself.
func GroupOf(actor string) (group string, index int, ok bool) {
	slash := strings.LastIndexByte(actor, '/')
	name := actor[slash+1:]
	index, err := strconv.Atoi(name)
	if slash <= 0 || err != nil || index < 0 || index >= MaxShards || strconv.Itoa(index) != name || IsWorker(actor) {
		return "", 0, false
	}
	return actor[:slash], index, true
}

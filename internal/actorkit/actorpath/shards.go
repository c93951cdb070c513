package actorpath

import (
	"strconv"
	"strings"
)

// MaxShards is the largest number of shards in a group.
const MaxShards = 256

// ShardText is the text in the record of a shard's spawn.
const ShardText = "as a shard"

// MatchedGroup takes the place of a setting's key when a system reports that the pattern of an override has matched a
// group.
const MatchedGroup = "group"

// MatchedTicker is like [MatchedGroup] for a ticker whose interval the override has set.
const MatchedTicker = "ticker"

// ShardOf returns the index of the shard that owns a key. Programs store data by shard, so the result must never
// change.
//
// All bytes but the last go through FNV-1a and the finalizer of MurmurHash3. Without the finalizer, the low bits would
// depend only on the low bits of the bytes, and keys such as user7/cart7 would all have an even index. The last byte is
// added, so that keys which differ only in it take turns. That spreads a few numbered keys better than chance would.
func ShardOf(key string, shards int) int {
	if key == "" {
		return 0
	}
	last := len(key) - 1
	h := uint32(2166136261)
	for i := range last {
		h = (h ^ uint32(key[i])) * 16777619
	}

	h = (h ^ h>>16) * 0x85ebca6b
	h = (h ^ h>>13) * 0xc2b2ae35
	return int((uint64(h^h>>16) + uint64(key[last])) % uint64(shards))
}

// GroupOf splits a path such as log/3 into the path of its group and its index. ok is false if no shard can have the
// path. Other actors may have such paths too, if a program numbers them itself.
func GroupOf(actor string) (group string, index int, ok bool) {
	slash := strings.LastIndexByte(actor, '/')
	name := actor[slash+1:]
	index, err := strconv.Atoi(name)
	isIndex := err == nil && index >= 0 && index < MaxShards && strconv.Itoa(index) == name
	if slash <= 0 || !isIndex || IsWorker(actor) {
		return "", 0, false
	}
	return actor[:slash], index, true
}

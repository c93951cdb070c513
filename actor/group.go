package actor

import (
	"cmp"
	"fmt"
	"strconv"

	"eddy/internal/actorkit/actorpath"
)

// A Group holds the Refs of several actors of one type, called shards, each of which owns some of the keys. A sender
// picks the shard itself, so there is no actor in between, and its messages for one key keep their order. A Group must
// not be modified, and any goroutine may use it.
type Group[M any] []Ref[M]

// Owner returns the shard that owns a key. Its index depends only on the key and the number of shards, and is the same
// in every process and in every release of Go and of this package. So if a shard divides its keys among a group of its
// own, it should give them a prefix. An empty Group returns the zero Ref.
func (g Group[M]) Owner(key string) Ref[M] {
	if len(g) == 0 {
		return Ref[M]{}
	}
	return g[actorpath.ShardOf(key, len(g))]
}

// SpawnShards starts a [Group] of actors under s, with the names name/0, name/1 and so on. The option [Shards] sets
// their number, which is 1 by default. The other options apply to each shard, as for [Spawn].
//
// Each shard calls construct itself, so the state that construct returns must be new. [Context.Path] tells the shards
// apart. They are ordinary siblings, so one that panics restarts alone.
//
// A pattern of [WithOverride] that matches the group's path, such as log, can change the number of shards, and applies
// its other options to all of them. The number then stays the same for the life of the group.
func SpawnShards[M any](s Scope, name string, construct Constructor[M], opts ...Option) Group[M] {
	sys := s.system()
	path := childPath(s, name)
	group := make(Group[M], sys.shardsFor(path, opts))
	for i := range group {
		shard := path + "/" + strconv.Itoa(i)
		group[i] = start(s, newContext(sys, shard, construct, sys.optionsFor(shard, path, opts)))
	}
	return group
}

// Shards sets the number of actors that [SpawnShards] starts. It panics unless n is between 1 and 256.
//
// Another number gives most keys another owner. A program that stores data by shard must therefore protect the number
// with [Fixed].
func Shards(n int) Option {
	if n < 1 || n > actorpath.MaxShards {
		panic(fmt.Sprintf("actor: Shards(%d): a group has between 1 and %d shards", n, actorpath.MaxShards))
	}
	return func(o options) options {
		o.shards = n
		return o
	}
}

// shardsFor returns the number of shards of a new group.
func (s *System) shardsFor(group string, opts []Option) int {
	var o options
	for _, opt := range opts {
		o = opt(o)
	}
	o.shards = cmp.Or(o.shards, 1)
	return s.overrideShards(group, o)
}

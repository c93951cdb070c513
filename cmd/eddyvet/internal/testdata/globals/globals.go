package globals

import (
	"maps"
	"slices"
	"sync/atomic"

	"eddy/actor"
	"example.org/testdata/helper"
)

var (
	count    int
	requests atomic.Int64
	cache    = map[string]int{}
	settings = &struct{ peers []string }{}
)

func init() { cache["set up"] = 1 }

func remember(m map[string]int) { m["key"] = 1 } // want `variable globals.cache is modified, in handle -> remember`

func handle(c *actor.Context[any]) {
	count++                     // want `package-level variable globals.count is modified, in handle`
	delete(cache, "key")        // want `globals.cache`
	slices.Sort(settings.peers) // want `globals.settings`
	requests.Add(1)             // want `globals.requests`
	helper.NextID()             // want `helper.last is modified, in handle -> helper.NextID at helper.go`
	remember(cache)
}

func correct(c *actor.Context[any]) {
	count := count + cache["key"] + int(requests.Load())
	count++
	own := maps.Clone(cache)
	remember(own)
	copied := *settings
	copied.peers = nil
}

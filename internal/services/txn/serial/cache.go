package serial

import "slices"

// cache is a node's LRU cache of chunks. Chunks are immutable, so a cached chunk is never stale.
type cache struct {
	chunks map[string]*cached
	max    int
	clock  uint64 // logical clock that advances with every use
}

type cached struct {
	chunk *chunk
	used  uint64 // value of clock at the last use
}

func newCache(chunksMax int) *cache {
	return &cache{chunks: map[string]*cached{}, max: chunksMax}
}

func (c *cache) get(id string) *chunk {
	held := c.chunks[id]
	if held == nil {
		return nil
	}
	c.clock++
	held.used = c.clock
	return held.chunk
}

// node returns a node of the tree, or nil if its chunk is not cached.
func (c *cache) node(r ref) *treeNode {
	if r.unsaved != nil {
		return r.unsaved
	}
	held := c.get(r.chunk)
	if held == nil || r.index >= len(held.nodes) {
		return nil
	}
	return held.nodes[r.index]
}

func (c *cache) put(id string, chunk *chunk) {
	c.clock++
	c.chunks[id] = &cached{chunk, c.clock}
}

// evict drops the least recently used quarter of the chunks if the cache is over capacity. The caller must not be using
// any chunk.
func (c *cache) evict() {
	if len(c.chunks) <= c.max {
		return
	}

	var ages []uint64
	for _, held := range c.chunks {
		ages = append(ages, c.clock-held.used)
	}
	slices.Sort(ages)

	limit := ages[c.max*3/4]
	for id, held := range c.chunks {
		if c.clock-held.used > limit {
			delete(c.chunks, id)
		}
	}
}

package memory

import "golang.org/x/tools/go/ssa"

// checkShards reports a constructor of shards that modifies memory which it has captured, or returns a function that
// does. All shards share that memory.
func (f *function) checkShards(constructor ssa.Value) {
	b := f.bind(f.eval(constructor), nil)
	if b == nil || !f.final {
		return
	}

	shared := make(map[Path]bool)
	f.heap.reachable(f.eval(constructor), func(p Path, _ string, _ bool) { shared[p] = true })

	returned := f.bind(b.resultOnly().part(index(0)), nil)
	f.checkShardWrites(b, shared)
	if returned != nil {
		f.checkShardWrites(returned, shared)
	}
}

// checkShardWrites reports the writes of a shard's function to the memory that all shards share.
func (f *function) checkShardWrites(b *binding, shared map[Path]bool) {
	for _, w := range b.Writes {
		for _, cell := range b.resolve(w.Path) {
			for p := range shared {
				if _, isInside := cell.To.below(p); isInside {
					f.report("capture", b.access(w), "each shard modifies memory that all shards have captured",
						"create a shard's state inside its constructor, and tell the shards apart by Context.Path")
				}
			}
		}
	}
}

package ranking

import (
	"fmt"
	"slices"

	"eddy/internal/actorkit/actorpath"
	"eddy/workload/report"
)

// imbalance returns the description of an uneven group in a valid run of the row, if most of them had one.
func (r *Row) imbalance() string {
	uneven := slices.DeleteFunc(slices.Clone(r.Seeds), func(run Run) bool {
		return run.Failure != "" || run.Imbalance == ""
	})
	if 2*len(uneven) <= r.Runs-r.Failed {
		return ""
	}
	return fmt.Sprintf("%s (seed %d)", report.OneLine(uneven[0].Imbalance), uneven[0].Seed)
}

// foldShard replaces the index of a shard with *. The busiest shard of a group differs from seed to seed.
func foldShard(path string) string {
	if group, _, ok := actorpath.GroupOf(path); ok {
		return group + "/*"
	}
	return path
}

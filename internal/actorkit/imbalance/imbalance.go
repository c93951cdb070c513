// Package imbalance finds a shard that is much busier than the others of its group.
//
// It recognises a group by its paths, which end with all numbers from 0 on. A shard is much busier if its load is at
// least twice the mean of the others that have handled a message. The load is the time in handlers if a shard has used
// 100 ms, and otherwise the number of messages if a shard has handled 100. Smaller loads differ too much by chance.
package imbalance

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"eddy/internal/actorkit/actorpath"
	"eddy/internal/base/prose"
)

const (
	minRatio   = 2
	minBusy    = 100 * time.Millisecond
	minHandled = 100
)

// Load is the work that one actor has done in some period.
type Load struct {
	Node, Path string
	Handled    int64
	Busy       time.Duration
}

// Describe returns a clause about the most uneven group among the actors, or "" if all groups are balanced.
func Describe(loads []Load) (text string) {
	groups := make(map[[2]string][]Load)
	sizes := make(map[[2]string]int)
	for _, l := range loads {
		if group, index, ok := actorpath.GroupOf(l.Path); ok {
			key := [2]string{l.Node, group}
			groups[key] = append(groups[key], l)
			sizes[key] = max(sizes[key], index+1)
		}
	}

	worst := 0.0
	compare := func(a, b [2]string) int { return slices.Compare(a[:], b[:]) }
	for _, key := range slices.SortedFunc(maps.Keys(groups), compare) {
		shards := groups[key]
		if len(shards) < 2 || len(shards) != sizes[key] {
			continue
		}

		// The ratio of the busiest shard to the mean of the others is share*others/(1-share).
		active := slices.DeleteFunc(slices.Clone(shards), func(l Load) bool { return l.Handled == 0 })
		others := max(len(active)-1, 1)
		l, share, unit := busiest(shards)
		isMuchBusier := share*float64(others) >= minRatio*(1-share)
		unevenness := share * float64(len(shards))
		if isMuchBusier && unevenness > worst {
			worst = unevenness
			text = fmt.Sprintf("%s %s is much busier than the rest of %s/*, with %.0f %% of the %s of all %d",
				prose.ShortName(l.Node), prose.ShortName(l.Path), prose.ShortName(key[1]), 100*share, unit, len(shards))
		}
	}
	return text
}

// busiest returns the shard with the highest load, its share of the group's load, and the name of that load. The share
// is 0 if the load is too small to compare.
func busiest(shards []Load) (most Load, share float64, unit string) {
	of := func(l Load) int64 { return l.Handled }
	least := int64(minHandled)
	unit = "messages"
	if slices.ContainsFunc(shards, func(l Load) bool { return l.Busy >= minBusy }) {
		of = func(l Load) int64 { return int64(l.Busy) }
		least = int64(minBusy)
		unit = "handler time"
	}

	most = slices.MaxFunc(shards, func(a, b Load) int {
		return cmp.Or(cmp.Compare(of(a), of(b)), cmp.Compare(b.Path, a.Path))
	})
	var total int64
	for _, l := range shards {
		total += of(l)
	}
	if of(most) < least {
		return most, 0, unit
	}
	return most, float64(of(most)) / float64(total), unit
}

package sweep

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"eddy/internal/actorkit/actorpath"
	"eddy/internal/actorkit/overrides"
	"eddy/workload/report"
)

// This file explains a comparison of numbers of shards.

// saturatedShare is the share of the time from which an actor is busy enough to make messages wait.
const saturatedShare = 0.5

// shards returns the setting with which a row chooses a number of shards, and that number. It is 0 if there is none.
func (s Sweep) shards(row int) (x actorSetting, count int) {
	settings, _ := s.split(&s.Rows[row])
	for _, setting := range settings {
		if n, err := strconv.Atoi(setting.value); setting.key == keyShards && err == nil && n > count {
			x, count = setting, n
		}
	}
	return x, count
}

// byShards orders rows by their numbers of shards.
func (s Sweep) byShards(i, j int) int {
	_, a := s.shards(i)
	_, b := s.shards(j)
	return a - b
}

// imbalance returns the description of an uneven group in a valid run of the row, if most of them had one.
func (r *Row) imbalance() string {
	uneven := slices.DeleteFunc(slices.Clone(r.Seeds), func(run Run) bool { return run.Failure != "" || run.Imbalance == "" })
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

// shardsNote says whether more shards would help, and if not, why. recommends is set if the headline recommends a row.
func (w *writer) shardsNote(recommends bool) string {
	most := slices.MaxFunc(w.valid, w.byShards)
	_, enough := w.shards(w.first)
	setting, count := w.shards(most)
	path, share := w.Rows[most].hottest()
	group, isShard := strings.CutSuffix(path, "/*")
	isShard = isShard && overrides.Override{Pattern: setting.pattern}.Matches(group)
	isUneven := w.Rows[most].imbalance() != ""
	switch hasServiceTime := strings.Contains(strings.Join(w.Command, " "), "service-time"); {
	case path == "" && !recommends && !w.onProcesses() && !hasServiceTime:
		return fmt.Sprintf("Simulated handlers take no time, so add --actor '%s:service-time=1ms', or use --engine builtin.", setting.pattern)
	case path == "" || enough == 0 || enough == count && (!isShard || share < saturatedShare):
		return ""
	case enough == count && isUneven:
		return "More shards can help only if the busiest one owns several busy keys."
	case enough == count:
		return "Try more shards."
	}
	var reason string
	switch _, needed := w.Rows[w.first].hottest(); {
	case !isShard && share >= saturatedShare:
		reason = report.OneLine(path) + " was the busiest actor"
	case needed < saturatedShare:
		reason = fmt.Sprintf("no actor was busy for more than %.0f %% of the time", 100*needed)
	case isUneven:
		reason = fmt.Sprintf("the keys load them unevenly: even among %d shards, one was busy for %.0f %% of the time", count, 100*share)
	case w.onProcesses():
		return "More shards can help only if each has an idle core."
	default:
		return ""
	}
	return fmt.Sprintf("More shards did not clearly help, because %s.", reason)
}

package imbalance

import (
	"fmt"
	"testing"
	"time"
)

func handled(group string, counts ...int64) (loads []Load) {
	for i, n := range counts {
		loads = append(loads, Load{Node: "n0", Path: fmt.Sprintf("%s/%d", group, i), Handled: n})
	}
	return loads
}

func TestDescribe(t *testing.T) {
	slow := handled("log", 500, 500)
	slow[0].Busy, slow[1].Busy = 50*time.Millisecond, 150*time.Millisecond
	for name, c := range map[string]struct {
		loads []Load
		want  string
	}{
		"hot key":               {handled("log", 100, 600, 100, 0), "n0 log/1 is much busier than the rest of log/*, with 75 % of the messages of all 4"},
		"slow shard":            {slow, "n0 log/1 is much busier than the rest of log/*, with 75 % of the handler time of all 2"},
		"worst group":           {append(handled("a", 300, 100), handled("b", 0, 200)...), "n0 b/1 is much busier than the rest of b/*, with 100 % of the messages of all 2"},
		"less than twice":       {handled("log", 199, 100, 100), ""},
		"more shards than keys": {handled("log", 500, 400, 450, 0, 0, 0, 0, 0), ""},
		"few messages":          {handled("log", 99, 0), ""},
		"one shard":             {handled("log", 1000), ""},
		"workers":               {handled("store/work", 1000, 0), ""},
		"numbers with a gap":    {handled("account", 0, 1000, 0)[1:], ""},
	} {
		if got := Describe(c.loads); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

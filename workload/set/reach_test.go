package set

import (
	"encoding/json"
	"testing"
	"time"

	"eddy/workload/history"
)

// acts returns nemesis operations one second apart. A non-empty value starts that partition, and an empty value stops
// it.
func acts(values ...string) history.History {
	var h history.History
	for i, value := range values {
		op := history.Op{Index: i, Time: time.Duration(i+1) * time.Second, Process: history.Nemesis, Type: history.Info}
		if op.F = "stop-partition"; value != "" {
			op.F, op.Value = "start-partition", json.RawMessage(value)
		}
		h = append(h, op)
	}
	return h
}

const (
	whole = ""
	asked = `"one"`
	// These partitions of a three-node cluster isolate n0 and n2, respectively.
	without0 = `["isolated",{"n0":["n1","n2"],"n1":["n0"],"n2":["n0"]}]`
	without2 = `["isolated",{"n2":["n0","n1"],"n0":["n2"],"n1":["n2"]}]`
	deaf0    = `["isolated",{"n0":["n1","n2"],"n1":[],"n2":[]}]`                   // n0 can send but not receive
	chain    = `["isolated",{"n0":["n2"],"n1":[],"n2":["n0"]}]`                    // n0 reaches n2 only through n1
	away     = `["isolated",{"n0":["n1","n2"],"n1":["n0","n2"],"n2":["n0","n1"]}]` // every node is isolated
)

func TestEverywhereIsTheEndOfTheCutThatKeepsAValueFromANode(t *testing.T) {
	for _, c := range []struct {
		name string
		h    history.History
		node string
		from time.Duration
		want time.Duration // 0 if the value never reaches every node
	}{
		{"before any cut", acts(without0, whole), "n0", 500 * time.Millisecond, 500 * time.Millisecond},
		{"cut off", acts(without0, whole), "n0", 1500 * time.Millisecond, 2 * time.Second},
		{"cut off, asked for first", acts(asked, without0, whole), "n0", 2500 * time.Millisecond, 3 * time.Second},
		{"on the other side", acts(without0, whole), "n1", 1500 * time.Millisecond, 2 * time.Second},
		{"after the cut", acts(without0, whole), "n1", 2500 * time.Millisecond, 2500 * time.Millisecond},
		{"for ever", acts(without0), "n1", 1500 * time.Millisecond, 0},
		{"to each in turn", acts(without0, without2), "n1", 1500 * time.Millisecond, 2 * time.Second},
		{"heard, though deaf", acts(deaf0, whole), "n0", 1500 * time.Millisecond, 1500 * time.Millisecond},
		{"deaf", acts(deaf0, whole), "n1", 1500 * time.Millisecond, 2 * time.Second},
		{"by another node", acts(chain, whole), "n0", 1500 * time.Millisecond, 1500 * time.Millisecond},
		{"one cut after another", acts(away, without2, away, without0), "n0", 1500 * time.Millisecond, 4 * time.Second},
		{"unknown node", acts(without0, whole), "n7", 500 * time.Millisecond, 0},
	} {
		at, ok := cutsOf(c.h).Everywhere(c.node, c.from)
		if c.want == 0 && ok || c.want > 0 && (!ok || at != c.want) {
			t.Errorf("%s: %v, %v; want %v", c.name, at, ok, c.want)
		}
	}
}

func TestHistoryWithoutPartitionsHasNoCuts(t *testing.T) {
	for _, h := range []history.History{nil, acts(whole), acts(asked), acts(`["isolated",{"apart":["n1"]}]`)} {
		if cutsOf(h) != nil {
			t.Errorf("%v has cuts", h)
		}
	}
}

package set

import (
	"encoding/json"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"eddy/workload/checker"
	"eddy/workload/history"
)

// TestSharedListsChangeNoResult checks on random runs that reads with shared elements give the same results as the same
// reads with full values. The nodes add values, forget some, return some twice, and reply late.
func TestSharedListsChangeNoResult(t *testing.T) {
	shared, lost := 0, 0
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 1))
		whole := growingRun(random)
		var lists history.Lists
		sharing := make(history.History, len(whole))
		for i, op := range whole {
			if op.F == "read" && op.Type == history.OK && random.IntN(20) > 0 {
				if lists.Take(strconv.Itoa(op.Process%3), &op); !op.List.IsZero() {
					shared++
				}
			}
			sharing[i] = op
		}
		node := func(process int) string { return "n" + strconv.Itoa(process%3) }
		for _, o := range []checker.Options{{}, {NodeOf: node, Strict: true}, {NodeOf: node, KillsForget: node}} {
			want, err := runChecker("add", whole, o)
			if err != nil {
				t.Fatal(err)
			}
			got, err := runChecker("add", sharing, o)
			if err != nil {
				t.Fatal(err)
			}
			a, _ := json.Marshal(want)
			b, _ := json.Marshal(got)
			if string(a) != string(b) {
				t.Fatalf("seed %d: the results are\n%s\nwith shared lists, and with whole values\n%s", seed, b, a)
			}
			lost += want.Workload.(*Results).LostCount
		}
	}
	if shared < 1000 || lost < 100 {
		t.Errorf("%d lists were shared, and %d values lost: the runs test little", shared, lost)
	}
}

// growingRun returns a random history in which six processes add values to three nodes and read them. The nodes copy
// values from each other.
func growingRun(random *rand.Rand) history.History {
	var h history.History
	var nodes [3][]string
	busy := map[int]history.Op{}
	next := 0
	for range 150 {
		op := history.Op{Index: len(h), Process: random.IntN(6), Time: time.Duration(len(h)) * 3 * time.Millisecond}
		node := &nodes[op.Process%3]
		started, open := busy[op.Process]
		switch {
		case random.IntN(30) == 0:
			op = history.Op{Index: len(h), Time: op.Time, Type: history.Info, Process: history.Nemesis, F: "kill", Value: json.RawMessage(`{"n0":"killed"}`)}
			nodes[0] = nodes[0][:len(nodes[0])*random.IntN(3)/2]
		case open:
			delete(busy, op.Process)
			op.Type, op.F, op.Value = history.OK+history.Type(random.IntN(9)/7), started.F, started.Value
			if op.F == "read" {
				op.Value = json.RawMessage("[" + strings.Join((*node)[:len(*node)-min(len(*node), random.IntN(8)/7)], ", ") + "]")
			} else if random.IntN(9) > 0 {
				*node = append(*node, string(op.Value))
			}
		default:
			op.Type, op.F = history.Invoke, "read"
			if random.IntN(2) == 0 {
				if next++; random.IntN(20) == 0 {
					next--
				}
				op.F, op.Value = "add", json.RawMessage(strconv.Itoa(next))
			}
			busy[op.Process] = op
		}
		h = append(h, op)
		if from := nodes[random.IntN(3)]; len(from) > 0 {
			*node = append(*node, from[random.IntN(len(from))])
			if random.IntN(3) > 0 && len(*node) > 1 { // usually drop the value if it is a duplicate
				last := len(*node) - 1
				if slices.Contains((*node)[:last], (*node)[last]) {
					*node = (*node)[:last]
				}
			}
		}
	}
	return h
}

package planted

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/testscale"
)

// logNode is a kafka node with configurable ways to choose offsets, store
// entries and answer polls. The zero value is correct: it takes offsets from a
// counter in lin-kv, and stores each entry under its own key.
type logNode struct {
	// offsets is "memory", "write" (without a cas), "no retry" (of a rejected
	// cas), "commits" (commits overwrite the counter), or "unset" (the counter
	// is never written).
	offsets string
	// entries is "memory", "joined" (store keys have no separator), "last"
	// (only one entry per log is kept), "late", or "after reply".
	entries string
	// polls is "reversed", "gaps" (continue after a missing entry), "from 0",
	// or "shifted" (offsets are one too high).
	polls string
}

func (c logNode) program(n *node) func(*message) {
	next, memory := map[string]int{}, map[string]json.RawMessage{}
	name := func(key string, offset int) string {
		switch c.entries {
		case "joined":
			return fmt.Sprintf("%s%d", key, offset)
		case "last":
			return "log/" + key
		}
		return fmt.Sprintf("entry/%s/%d", key, offset)
	}
	var allocate func(key string, done func(offset int))
	allocate = func(key string, done func(int)) {
		if c.offsets == "memory" {
			next[key]++
			done(next[key] - 1)
			return
		}
		n.read("next/"+key, func(old *message) {
			offset := decode[int](old.Value)
			if c.offsets == "unset" {
				done(offset)
				return
			}
			if c.offsets == "write" {
				n.write("next/"+key, offset+1, nil, func() { done(offset) })
				return
			}
			cas := object{"type": "cas", "key": "next/" + key, "from": offset, "to": offset + 1, "create_if_not_exists": true}
			n.call("lin-kv", cas, func(reply *message) {
				if reply.Type == "error" && c.offsets != "no retry" {
					allocate(key, done)
				} else {
					done(offset)
				}
			})
		})
	}
	put := func(key string, offset, msg int, done func()) {
		switch c.entries {
		case "memory":
			memory[name(key, offset)] = encode(msg)
			done()
		case "last":
			n.write(name(key, offset), [][2]int{{offset, msg}}, nil, done)
		case "after reply":
			done()
			n.after(time.Duration(1-offset%2)*300*time.Millisecond, func() { n.write(name(key, offset), msg, nil, func() {}) })
		case "late":
			n.after(time.Duration(1-offset%2)*300*time.Millisecond, func() { n.write(name(key, offset), msg, nil, done) })
		default:
			n.write(name(key, offset), msg, nil, done)
		}
	}
	var collect func(key string, offset, end int, found [][2]int, done func([][2]int))
	collect = func(key string, offset, end int, found [][2]int, done func([][2]int)) {
		take := func(value json.RawMessage) {
			switch {
			case c.entries == "last":
				done(slices.DeleteFunc(decode[[][2]int](value), func(e [2]int) bool { return e[0] < offset }))
			case value != nil:
				collect(key, offset+1, end, append(found, [2]int{offset, decode[int](value)}), done)
			case c.polls == "gaps":
				collect(key, offset+1, end, found, done)
			default:
				done(found)
			}
		}
		switch {
		case offset >= end:
			done(found)
		case c.entries == "memory":
			take(memory[name(key, offset)])
		default:
			n.read(name(key, offset), func(reply *message) { take(reply.Value) })
		}
	}
	poll := func(m *message) {
		found := object{}
		if len(m.Offsets) == 0 {
			n.reply(m, object{"msgs": found})
		}
		for _, key := range slices.Sorted(maps.Keys(m.Offsets)) {
			from := m.Offsets[key]
			if c.polls == "from 0" {
				from = 0
			}
			collect(key, from, from+8, nil, func(entries [][2]int) {
				if c.polls == "reversed" {
					slices.Reverse(entries)
				}
				for i := 0; c.polls == "shifted" && i < len(entries); i++ {
					entries[i][0]++
				}
				if found[key] = append([][2]int{}, entries...); len(found) == len(m.Offsets) {
					n.reply(m, object{"msgs": found})
				}
			})
		}
	}
	return func(m *message) {
		switch m.Type {
		case "send":
			key := decode[string](m.Key)
			allocate(key, func(offset int) { put(key, offset, m.Msg, func() { n.reply(m, object{"offset": offset}) }) })
		case "poll":
			poll(m)
		case "commit_offsets":
			for _, key := range slices.Sorted(maps.Keys(m.Offsets)) {
				if c.offsets == "commits" {
					n.write("next/"+key, m.Offsets[key], nil, func() {})
				}
			}
			n.reply(m, object{})
		default:
			n.reply(m, object{"offsets": object{}})
		}
	}
}

// logCauses has a pattern for each cause that an explanation of a kafka run can name.
var logCauses = map[string]string{
	"no communication": `Neither node sent a message|never sent a message to another node`,
	"no cas":           `Unlike a cas, a write succeeds`,
	"rejected cas":     `rejected (a|the) cas`,
	"collision":        `It was handling .* and no send to key|has the same name in the store|had asked it to commit`,
	"overwritten":      `That removed|stored it in .* overwrote .* of lin-kv at [\d.]+ s\.$`,
	"not stored":       `wrote only single numbers|No node wrote to a store|No node changed a store|No node wrote that key`,
	"stored late":      `stored it in .* only at`,
	"left out":         `left the entry out|did not read that key`,
	"unsorted":         `must increase`,
	"too early":        `returned the earlier offset`,
	"other offset":     `although n\d acknowledged it with offset \d+ at [\d.]+ s\.( n\d acknowledged [^;]*\d s\.)?$`,
	"kill":             `In between, n\d was killed`,
	"stale":            `may return stale values`,
}

func TestClassicKafkaMistakesAreNamed(t *testing.T) {
	for _, c := range []struct {
		node   logNode
		nodes  int
		faults string
		want   string // the only true cause
	}{
		{logNode{offsets: "memory", entries: "memory"}, 2, "", "no communication"},
		{logNode{offsets: "memory", entries: "memory"}, 1, "kill", "kill"},
		{logNode{offsets: "write"}, 2, "", "no cas"},
		{logNode{offsets: "no retry"}, 2, "", "rejected cas"},
		{logNode{offsets: "commits"}, 2, "", "collision"},
		{logNode{entries: "memory"}, 2, "", "not stored"},
		{logNode{entries: "joined"}, 2, "", "collision"},
		{logNode{entries: "last"}, 2, "", "overwritten"},
		{logNode{entries: "late", polls: "gaps"}, 2, "", "stored late"},
		{logNode{entries: "after reply", polls: "gaps"}, 2, "", "stored late"},
		{logNode{offsets: "unset"}, 2, "", "not stored"},
		{logNode{polls: "reversed"}, 1, "", "unsorted"},
		{logNode{polls: "from 0"}, 1, "", "too early"},
		{logNode{polls: "shifted"}, 1, "", "other offset"},
	} {
		t.Run(fmt.Sprint(c.node, c.faults), func(t *testing.T) {
			s := scenario{workload: "kafka", program: c.node.program, faults: c.faults, nodes: c.nodes}
			failures, named := 0, 0
			for seed := range testscale.Seeds(3, 3, 3) {
				o := s.options(seed + 1)
				o.LatencyMs, o.TimeLimit = 5, 3*time.Second
				if c.node.entries == "joined" { // Key 1 at offset 10 must collide with key 11 at offset 0.
					o.Rate, o.Concurrency, o.LatencyMs, o.Operations.MaxWritesPerKey = 200, "4n", 0, 12
				}
				texts, _, failed := s.explanations(t, o)
				if !failed {
					continue
				}
				for _, text := range texts {
					failures++
					for cause, pattern := range logCauses {
						if found := regexp.MustCompile(pattern).MatchString(text); found && cause == c.want {
							named++
						} else if found {
							t.Errorf("seed %d: the cause %q is false in\n%s", o.Seed, cause, text)
						}
					}
				}
				if *show {
					t.Logf("seed %d: %s", o.Seed, strings.Join(slices.Compact(texts[:]), "\n"))
				}
			}
			if failures == 0 || 3*named < 2*failures {
				t.Errorf("%d of %d explanations name the cause %q", named, failures, c.want)
			}
		})
	}
}

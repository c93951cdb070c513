//go:build check

package planted

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"eddy/internal/explain/claim"
	"eddy/internal/test/testscale"
)

// logNode is a kafka node with configurable ways to choose offsets, store
// entries and answer polls. The zero value is correct: it takes offsets from a
// counter in lin-kv, and stores each entry under its own key.
type logNode struct {
	// offsets is "memory", "write" (without a cas), "no retry" (of a rejected
	// cas), "commits" (commits overwrite the counter), "cached" (the reply has
	// the node's latest offset), or "unset" (the counter is never written).
	offsets string
	// entries is "memory", "joined" (store keys have no separator), "last"
	// (only one entry per log is kept), "late", "after reply", "offset first"
	// (like "joined", with the offset before the log's key), "zero" (the message
	// is lost), or "refused" (some sends fail after the entry is stored).
	entries string
	// polls is "reversed", "gaps" (continue after a missing entry), "from 0",
	// "shifted" (offsets are one too high), or "elsewhere" (reads other keys).
	polls string
}

func (c logNode) program(n *node) func(*message) {
	next, memory := map[string]int{}, map[string]json.RawMessage{}
	name := func(key string, offset int) string {
		switch c.entries {
		case "joined":
			return fmt.Sprintf("%s%d", key, offset)
		case "offset first":
			return fmt.Sprintf("%d%s", offset, key)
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
				} else if c.offsets == "cached" {
					next[key] = max(next[key], offset)
					n.after(100*time.Millisecond, func() { done(next[key]) })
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
		case "zero":
			n.write(name(key, offset), 0, nil, done)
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
		case c.polls == "elsewhere":
			n.read("other/"+key, func(reply *message) { take(reply.Value) })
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
			allocate(key, func(offset int) {
				put(key, offset, m.Msg, func() {
					if c.entries == "refused" && offset == 1 {
						n.fail(m, 22)
					} else {
						n.reply(m, object{"offset": offset})
					}
				})
			})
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

// logCauses has the claim for each cause that an explanation of a kafka run can name.
var logCauses = map[string]want{
	"no communication": {rule: "wrong log", mechanism: claim.Isolation},
	"no cas":           {rule: "wrong log", mechanism: claim.LostUpdate, detail: "no cas", facts: `"next/`},
	"rejected cas":     {rule: "wrong log", mechanism: claim.RejectedCAS, facts: `"next/`},
	"collision":        {rule: "wrong log", mechanism: claim.KeyCollision, facts: `"next/`},
	"overwritten":      {rule: "wrong log", mechanism: claim.LostUpdate, detail: "overwrite", facts: `"log/`},
	"stored late":      {rule: "wrong log", mechanism: claim.Late, detail: "stored late", facts: `"entry/`},
	"left out":         {rule: "wrong log", mechanism: claim.WrongReply, detail: "not read", facts: `"log/`},
	"aborted":          {rule: "wrong log", mechanism: claim.WrongReply, detail: "aborted", facts: `"entry/`},
	"unsorted":         {rule: "wrong log", mechanism: claim.WrongReply, detail: "unsorted"},
	"too early":        {rule: "wrong log", mechanism: claim.WrongReply, detail: "too early"},
	"other offset":     {rule: "wrong log", mechanism: claim.WrongReply, detail: "wrong entry", facts: `offset \d+\D+ n\d \D+ offset \d+`},
	"kill":             {rule: "wrong log", mechanism: claim.Kill},
}

func TestClassicKafkaMistakesAreNamed(t *testing.T) {
	for _, c := range []struct {
		node   logNode
		nodes  int
		faults string
		want   string // the only true cause; empty if no rule names it
	}{
		{logNode{offsets: "memory", entries: "memory"}, 2, "", "no communication"},
		{logNode{offsets: "memory", entries: "memory"}, 1, "kill", "kill"},
		{logNode{offsets: "write"}, 2, "", "no cas"},
		{logNode{offsets: "no retry"}, 2, "", "rejected cas"},
		{logNode{offsets: "commits"}, 2, "", "collision"},
		{logNode{entries: "memory"}, 2, "", "no communication"},
		{logNode{entries: "joined"}, 2, "", ""},
		{logNode{entries: "offset first"}, 2, "", ""},
		{logNode{entries: "last"}, 2, "", "overwritten"},
		{logNode{entries: "late", polls: "gaps"}, 2, "", "stored late"},
		{logNode{entries: "after reply", polls: "gaps"}, 2, "", "stored late"},
		{logNode{offsets: "unset"}, 2, "", ""},
		{logNode{entries: "last", polls: "elsewhere"}, 2, "", "left out"},
		{logNode{entries: "zero"}, 2, "", ""},
		{logNode{entries: "refused"}, 2, "", "aborted"},
		{logNode{offsets: "cached"}, 1, "", ""},
		{logNode{polls: "reversed"}, 1, "", "unsorted"},
		{logNode{polls: "from 0"}, 1, "", "too early"},
		{logNode{polls: "shifted"}, 1, "", "other offset"},
	} {
		t.Run(fmt.Sprint(c.node, c.faults), func(t *testing.T) {
			s := scenario{workload: "kafka", program: c.node.program, faults: c.faults, nodes: c.nodes}
			failures, named := 0, 0
			for seed := range uint64(3) {
				if failures > 0 && seed >= testscale.Seeds(1, 1, 3) {
					break
				}
				o := s.options(seed + 1)
				o.LatencyMs, o.TimeLimit = 5, 3*time.Second
				if c.node.entries == "joined" || c.node.entries == "offset first" { // Key 1 at offset 10 must collide with key 11 at offset 0.
					o.Rate, o.Concurrency, o.LatencyMs, o.Operations.MaxWritesPerKey = 200, "4n", 0, 12
				}
				if c.want == "" {
					s.expectFacts(t, o)
					return
				}
				both, _, failed := s.explanations(t, o)
				if !failed {
					continue
				}
				for _, e := range both {
					failures++
					if e.is(logCauses[c.want]) {
						named++
					} else if e.Cause.Mechanism != "" && e.Cause.Detail != "skipped" { // A skipped entry is only the symptom.
						t.Errorf("seed %d: the cause %q (%s) is false in\n%s", o.Seed, e.Cause.Mechanism, e.Cause.Detail, e)
					}
				}
				if *show {
					t.Logf("seed %d: %s", o.Seed, both)
				}
			}
			if failures == 0 || 3*named < 2*failures {
				t.Errorf("%d of %d explanations name the cause %q", named, failures, c.want)
			}
		})
	}
}

// memoryLog returns a kafka node that keeps its logs in memory, and leaves the sends to the function that sender returns.
// A message of type "append" counts as a send.
func memoryLog(sender func(n *node, logs map[string][][2]int) func(key string, m *message)) program {
	return func(n *node) func(*message) {
		logs := map[string][][2]int{}
		send := sender(n, logs)
		return func(m *message) {
			switch m.Type {
			case "send", "append":
				send(decode[string](m.Key), m)
			case "poll":
				found := object{}
				for key, from := range m.Offsets {
					found[key] = append([][2]int{}, logs[key][min(from, len(logs[key])):]...)
				}
				n.reply(m, object{"msgs": found})
			case "commit_offsets":
				n.reply(m, object{})
			default:
				n.reply(m, object{"offsets": object{}})
			}
		}
	}
}

// lateLength appends a message, and takes its offset from the length of the log only later.
func lateLength(n *node, logs map[string][][2]int) func(string, *message) {
	return func(key string, m *message) {
		logs[key] = append(logs[key], [2]int{len(logs[key]), m.Msg})
		n.after(80*time.Millisecond, func() { n.reply(m, object{"offset": len(logs[key]) - 1}) })
	}
}

// sharedCounter takes the offsets of all keys from one counter. From the tenth send on, it reads the counter again before
// it replies. Sends to a key that already has an open send fail.
func sharedCounter(n *node, logs map[string][][2]int) func(string, *message) {
	next, open := 0, map[string]bool{}
	return func(key string, m *message) {
		if open[key] {
			n.fail(m, 11)
			return
		}
		next++
		if logs[key] = append(logs[key], [2]int{next, m.Msg}); next < 10 {
			n.reply(m, object{"offset": next})
			return
		}
		open[key] = true
		n.after(80*time.Millisecond, func() {
			open[key] = false
			n.reply(m, object{"offset": next})
		})
	}
}

// racyLeader forwards all sends to n0, which behaves like lateLength for those of other nodes and rejects its own.
func racyLeader(n *node, logs map[string][][2]int) func(string, *message) {
	return func(key string, m *message) {
		switch {
		case m.Type == "append":
			logs[key] = append(logs[key], [2]int{len(logs[key]), m.Msg})
			n.after(80*time.Millisecond, func() { n.reply(m, object{"token": len(logs[key]) - 1}) })
		case n.id == "n0":
			n.fail(m, 11)
		default:
			n.call("n0", object{"type": "append", "key": key, "msg": m.Msg},
				func(reply *message) { n.reply(m, object{"offset": reply.Token}) })
		}
	}
}

// deafFollower forwards a send to n0 and waits for the reply, but ignores its offset.
func deafFollower(n *node, logs map[string][][2]int) func(string, *message) {
	return func(key string, m *message) {
		if n.id != "n0" {
			n.call("n0", object{"type": "append", "key": key, "msg": m.Msg}, func(*message) { n.reply(m, object{"offset": -2}) })
			return
		}
		offset := len(logs[key])
		logs[key] = append(logs[key], [2]int{offset, m.Msg})
		n.after(80*time.Millisecond, func() { n.reply(m, object{"offset": offset}) })
	}
}

// hastyFollower forwards a send to n0, and does not wait for its offset.
func hastyFollower(n *node, logs map[string][][2]int) func(string, *message) {
	return func(key string, m *message) {
		if n.id != "n0" {
			n.send("n0", object{"type": "append", "key": key, "msg": m.Msg})
			n.reply(m, object{"offset": 0})
		} else if logs[key] = append(logs[key], [2]int{len(logs[key]), m.Msg}); m.Type == "send" {
			n.reply(m, object{"offset": len(logs[key]) - 1})
		}
	}
}

// sharedBuffer gives each send the right offset, but stores the message of the latest send to the key. It is correct
// during the first second.
func sharedBuffer(n *node, logs map[string][][2]int) func(string, *message) {
	latest := map[string]int{}
	return func(key string, m *message) {
		latest[key] = m.Msg
		n.after(80*time.Millisecond, func() {
			offset, stored := len(logs[key]), latest[key]
			if n.now() < time.Second {
				stored = m.Msg
			}
			logs[key] = append(logs[key], [2]int{offset, stored})
			n.write(key, logs[key], nil, func() { n.reply(m, object{"offset": offset}) })
		})
	}
}

// swappedPairs stores each entry as [message, offset].
func swappedPairs(n *node, logs map[string][][2]int) func(string, *message) {
	return func(key string, m *message) {
		logs[key] = append(logs[key], [2]int{m.Msg, len(logs[key])})
		n.reply(m, object{"offset": len(logs[key]) - 1})
	}
}

// slowShift is slow enough for sends to overlap, but its only mistake is to acknowledge offsets that are one too high.
func slowShift(n *node, logs map[string][][2]int) func(string, *message) {
	return func(key string, m *message) {
		n.after(200*time.Millisecond, func() {
			logs[key] = append(logs[key], [2]int{len(logs[key]), m.Msg})
			n.reply(m, object{"offset": len(logs[key])})
		})
	}
}

// lateAppend assigns an offset immediately, but delays appending the entry if that offset is even.
func lateAppend(n *node, logs map[string][][2]int) func(string, *message) {
	next := map[string]int{}
	return func(key string, m *message) {
		offset := next[key]
		next[key]++
		n.after(time.Duration(1-offset%2)*200*time.Millisecond, func() {
			logs[key] = append(logs[key], [2]int{offset, m.Msg})
			n.write(key, logs[key], nil, func() { n.reply(m, object{"offset": offset}) })
		})
	}
}

// slowPrepend is slow enough for sends to overlap, but its only mistake is to keep each log in reverse order.
func slowPrepend(n *node, logs map[string][][2]int) func(string, *message) {
	return func(key string, m *message) {
		offset := len(logs[key])
		logs[key] = slices.Insert(logs[key], 0, [2]int{offset, m.Msg})
		n.after(200*time.Millisecond, func() { n.reply(m, object{"offset": offset}) })
	}
}

// sortsByMessage lets some sends overtake others, which is harmless, but then sorts each log by its messages.
func sortsByMessage(n *node, logs map[string][][2]int) func(string, *message) {
	return func(key string, m *message) {
		n.after(time.Duration(m.Msg%2)*200*time.Millisecond, func() {
			offset := len(logs[key])
			logs[key] = append(logs[key], [2]int{offset, m.Msg})
			slices.SortFunc(logs[key], func(a, b [2]int) int { return a[1] - b[1] })
			n.reply(m, object{"offset": offset})
		})
	}
}

// placeholder publishes an entry before it fills in the message. It is correct during the first second.
func placeholder(n *node, logs map[string][][2]int) func(string, *message) {
	return func(key string, m *message) {
		offset := len(logs[key])
		if logs[key] = append(logs[key], [2]int{offset, m.Msg}); n.now() >= time.Second {
			logs[key][offset][1] = -1
		}
		n.after(80*time.Millisecond, func() {
			logs[key][offset][1] = m.Msg
			n.reply(m, object{"offset": offset})
		})
	}
}

func TestFactsAboutSendsAndPollsAreTrue(t *testing.T) {
	for name, c := range map[string]struct {
		program program
		nodes   int
	}{
		"race on one node":   {memoryLog(lateLength), 1},
		"race on the leader": {memoryLog(racyLeader), 2},
		"reply not awaited":  {memoryLog(hastyFollower), 2},
		"other message":      {memoryLog(sharedBuffer), 1},
		"swapped pairs":      {memoryLog(swappedPairs), 1},
		"shared counter":     {memoryLog(sharedCounter), 1},
		"late append":        {memoryLog(lateAppend), 1},
		"order, not a race":  {memoryLog(slowPrepend), 1},
		"sorted by message":  {memoryLog(sortsByMessage), 1},
		"placeholder":        {memoryLog(placeholder), 1},
		"offset replaced":    {memoryLog(deafFollower), 2},
		"shift, not a race":  {memoryLog(slowShift), 1},
	} {
		t.Run(name, func(t *testing.T) {
			s := scenario{workload: "kafka", program: c.program, nodes: c.nodes}
			o := s.options(1)
			o.Concurrency, o.TimeLimit = "4n", 2*time.Second
			s.expectFacts(t, o)
		})
	}
}

func TestPollWhoseCommitFailsIsNotCalledEmpty(t *testing.T) {
	for reply, commit := range map[string]func(*node, *message){
		`^[^{]*$`:                         func(*node, *message) {},
		`{"code":13,`:                     func(n *node, m *message) { n.fail(m, 13) },
		`"offsets":{},"type":"commit_off`: func(n *node, m *message) { n.reply(m, object{"offsets": object{}}) },
	} {
		s := scenario{workload: "kafka", nodes: 1, program: func(n *node) func(*message) {
			handle := forwardingLog(1)(n)
			return func(m *message) {
				if m.Type == "commit_offsets" {
					commit(n, m)
				} else {
					handle(m)
				}
			}
		}}
		both, _, _ := s.explanations(t, s.options(1))
		both[0].expect(t, want{rule: "wrong log", mechanism: claim.WrongReply, detail: "failed commit", facts: reply})
	}
}

func TestRejectedCommitMakesOnlyOfficialClientsSkip(t *testing.T) {
	s := scenario{workload: "kafka", nodes: 1, program: func(n *node) func(*message) {
		handle, commits := logNode{offsets: "memory", entries: "memory"}.program(n), 0
		return func(m *message) {
			if m.Type == "commit_offsets" {
				commits++
				if commits%4 == 0 {
					n.fail(m, 22)
					return
				}
			}
			handle(m)
		}
	}}
	o := s.options(1)
	o.Rate, o.TimeLimit = 200, 3*time.Second
	if both, _, failed := s.explanations(t, o); failed {
		t.Errorf("the usual clients must poll the messages again: %s", both[0])
	}
	o.Operations.OfficialClients = true
	both, _, failed := s.explanations(t, o)
	if !failed {
		t.Fatal("the run with official clients is valid")
	}
	both[0].expect(t, want{rule: "wrong log", mechanism: claim.WrongReply, detail: "failed commit", facts: `{"code":22,.* skip`})
}

func TestSendsInSequenceAreNotLeftToLookLikeARace(t *testing.T) {
	// The node stores its messages at the offsets 0, 1, 2, …, and acknowledges one of them with a wrong offset.
	for _, c := range []struct {
		stored, acknowledged int
	}{{0, 1}, {1, 0}} {
		s := scenario{workload: "kafka", nodes: 1, program: memoryLog(func(n *node, logs map[string][][2]int) func(string, *message) {
			return func(key string, m *message) {
				offset := len(logs[key])
				if logs[key] = append(logs[key], [2]int{offset, m.Msg}); offset == c.stored {
					offset = c.acknowledged
				}
				n.reply(m, object{"offset": offset})
			}
		})}
		o := s.options(1)
		o.TimeLimit = 2 * time.Second
		both, _, _ := s.explanations(t, o)
		for _, e := range both {
			e.expect(t, want{rule: "wrong log", detail: "sends in sequence"})
		}
	}
}

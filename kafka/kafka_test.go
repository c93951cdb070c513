package kafka

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

// configs returns the configurations that must meet every guarantee.
func configs() map[string]Config {
	return map[string]Config{
		"owner":          {Strategy: Owner},
		"cas":            {Strategy: CAS},
		"cas, small":     {Strategy: CAS, ChunkBytes: 100},
		"fallback":       {Strategy: Fallback},
		"leaderless":     {Strategy: Leaderless},
		"leaderless all": {Strategy: Leaderless, Acks: AcksAll},
	}
}

func TestLogsConverge(t *testing.T) {
	for name, config := range configs() {
		n := newNetwork(t, 1, 3, config)
		var want []string
		for i := range 30 {
			for _, key := range []string{"a", "b/", ""} {
				value := fmt.Sprintf(`{"n":%d,"k":%q}`, i, key)
				offset := n.send(n.IDs[i%3], key, value)
				if key == "b/" {
					want = append(want, fmt.Sprintf("%d:%s", offset, value))
				}
			}
		}
		slices.SortFunc(want, func(a, b string) int { return cmp.Compare(offsetIn(a), offsetIn(b)) })
		n.Run(5 * time.Second)

		for _, on := range n.IDs {
			if got := n.pollAll(on, "b/"); !slices.Equal(got, want) {
				t.Errorf("%s: %s has\n%s\nwant\n%s", name, on, strings.Join(got, "\n"), strings.Join(want, "\n"))
			}
		}
	}
}

// offsetIn returns the offset of an entry that is formatted as offset:value.
func offsetIn(entry string) int {
	text, _, _ := strings.Cut(entry, ":")
	offset, _ := strconv.Atoi(text)
	return offset
}

func TestIdleClusterSendsNothing(t *testing.T) {
	for name, config := range configs() {
		n := newNetwork(t, 1, 3, config)
		for i := range 10 {
			n.send(n.IDs[i%3], "a", "1")
			n.call(n.IDs[i%3], `"type":"commit_offsets","offsets":{"a":1}`)
		}
		n.Run(10 * time.Second)

		before := n.Sent
		n.Run(time.Hour)
		if n.Sent != before {
			t.Errorf("%s: %d messages in an idle hour, want 0", name, n.Sent-before)
		}
	}
}

func TestCommitsReplicateMonotonically(t *testing.T) {
	configs := configs()
	for name, config := range configs {
		n := newNetwork(t, 1, 3, config)
		for i, offset := range []int64{5, 9, 3, 0} {
			n.call(n.IDs[i%3], fmt.Sprintf(`"type":"commit_offsets","offsets":{"a":%d,"b":%d}`, offset, i))
		}
		n.Run(2 * time.Second)

		want := map[string]int64{"a": 9, "b": 3}
		for _, on := range n.IDs {
			got := n.call(on, `"type":"list_committed_offsets","keys":["a","b","c","a"]`).Offsets
			if !maps.Equal(got, want) {
				t.Errorf("%s: committed offsets on %s = %v, want %v", name, on, got, want)
			}
		}
	}
}

func TestInvalidRequestErrors(t *testing.T) {
	configs := configs()
	configs["local"] = Config{Strategy: Local}
	for name, config := range configs {
		nodes := 2
		if config.Strategy == Local {
			nodes = 1
		}
		n := newNetwork(t, 1, nodes, config)

		for fields, reason := range map[string]string{
			`"type":"send","key":"a"`:                                "msg",
			`"type":"send","msg":1`:                                  "key",
			`"type":"send","key":7,"msg":1`:                          "string",
			`"type":"send","key":null,"msg":1`:                       "string",
			`"type":"poll"`:                                          "offsets",
			`"type":"poll","offsets":[1]`:                            "offsets",
			`"type":"poll","offsets":{"a":"1"}`:                      "offsets",
			`"type":"poll","offsets":{"a":1.5}`:                      "offsets",
			`"type":"poll","offsets":{"a":-1}`:                       "-1",
			`"type":"commit_offsets","offsets":{"a":-7}`:             "-7",
			`"type":"commit_offsets","offsets":{"a":1e30}`:           "offsets",
			`"type":"list_committed_offsets"`:                        "keys",
			`"type":"list_committed_offsets","keys":{"a":1}`:         "keys",
			`"type":"list_committed_offsets","keys":["a",1]`:         "keys",
			`"type":"poll","offsets":{"a":123456789012345678901234}`: "offsets",
		} {
			s := n.call("n0", fields)
			if s.Type != "error" {
				t.Errorf("%s: request %s got %s, want an error", name, fields, s.Type)
				continue
			}
			if s.Code != maelstrom.MalformedRequest {
				t.Errorf("%s: request %s got error %d, want %d", name, fields, s.Code, maelstrom.MalformedRequest)
			}
			if !strings.Contains(s.Text, reason) {
				t.Errorf("%s: request %s got the error %q, want one with %q", name, fields, s.Text, reason)
			}
		}

		if s := n.call("n0", `"type":"poll","offsets":{}`); s.Type != "poll_ok" {
			t.Errorf("%s: an empty poll got %+v, want poll_ok", name, s)
		}
	}
}

func TestLocalRejectsMultipleNodes(t *testing.T) {
	n := newNetwork(t, 1, 2, Config{Strategy: Local})
	if err := n.Nodes["n0"].Err(); err == nil || !strings.Contains(err.Error(), "2 nodes") {
		t.Errorf("node error = %v, want an error that mentions 2 nodes", err)
	}
}

func TestSendAcceptsAnyJSON(t *testing.T) {
	values := []string{
		`null`, `"é\n\"\u0000"`, `123456789012345678901234567890`, `1.50e-7`, `[[],{"a":{"b":[true,null]}}]`,
		`" a  b "`, `""`, `-0.0`,
	}
	configs := configs()
	configs["local"] = Config{Strategy: Local}
	for name, config := range configs {
		nodes := 2
		if config.Strategy == Local {
			nodes = 1
		}
		n := newNetwork(t, 1, nodes, config)

		for i, v := range values {
			n.send(n.IDs[i%nodes], "k", v)
		}
		n.send("n0", "k", "[ 1,\t{ \"x\" : 2 } ]")
		n.Run(3 * time.Second)

		var got []string
		for _, entry := range n.pollAll(n.IDs[nodes-1], "k") {
			_, value, _ := strings.Cut(entry, ":")
			got = append(got, value)
		}
		for _, v := range append(values, `[1,{"x":2}]`) {
			if !slices.Contains(got, v) {
				t.Errorf("%s: a poll returned %v, want %s among them", name, got, v)
			}
		}
	}
}

func TestPollRespectsLimits(t *testing.T) {
	const pollCount, pollBytes, sends, longBytes = 10, 1000, 100, 400
	n := newNetwork(t, 1, 1, Config{Strategy: Local, PollCount: pollCount, PollBytes: pollBytes})
	for i := range sends {
		n.send("n0", []string{"a", "b"}[i%2], `"0123456789"`)
		n.send("n0", "long", `"`+strings.Repeat("x", longBytes)+`"`)
	}

	s := n.call("n0", `"type":"poll","offsets":{"a":3,"b":0}`)
	for _, key := range []string{"a", "b"} {
		if got := entries(s, key); len(got) != pollCount/2 {
			t.Fatalf("a poll of two keys returned %v for %s, want %d entries", got, key, pollCount/2)
		}
	}
	if first := entries(s, "a")[0]; !strings.HasPrefix(first, "3:") {
		t.Errorf("the poll of a begins with %s, want offset 3", first)
	}

	if got := entries(n.call("n0", pollFields("long", 0)), "long"); len(got) != pollBytes/longBytes {
		t.Errorf("a poll returned %d entries of %d bytes, want %d", len(got), longBytes, pollBytes/longBytes)
	}
	if got := n.pollAll("n0", "long"); len(got) != sends {
		t.Errorf("successive polls returned %d entries, want %d", len(got), sends)
	}
}

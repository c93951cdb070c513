package counter

import (
	"encoding/json"
	"fmt"
	"math/big"
	"strings"
	"testing"
	"time"

	"eddy/actor/node/nodetest"
)

func TestSumsConverge(t *testing.T) {
	forEachStrategy(t, func(l *lab) {
		l.expectReads("0")
		l.expect("add_ok", l.add("n0", 5), l.add("n1", -7), l.add("n2", 4), l.add("n1", 0), l.add("n1", 1))
		l.Run(10 * time.Second)
		l.expectReads("3")
	})
}

// An ID may look like the JSON encoding of another.
func TestNodeIDsWithJSONEscapes(t *testing.T) {
	for name, config := range strategies {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, PNCounter(config), `a"b`, `a\"b`, `n\`, "é\t")
			for i, id := range l.IDs {
				l.add(id, 1<<i)
			}
			l.Run(10 * time.Second)
			l.expectReads("15")
		})
	}
}

func TestIdleClusterSendsNothing(t *testing.T) {
	forEachStrategy(t, func(l *lab) {
		const maxHandshakeMessages = 12 // a hello and its reply, each way on three links
		l.Run(time.Minute)
		handshakeMessages := l.Sent
		if handshakeMessages > maxHandshakeMessages {
			t.Errorf("the handshake took %d messages, want at most %d", handshakeMessages, maxHandshakeMessages)
		}

		l.Run(time.Hour)
		if l.Sent != handshakeMessages {
			t.Errorf("%d messages before the first client request, want none", l.Sent-handshakeMessages)
		}

		l.expect("add_ok", l.add("n0", 5))
		l.Run(10 * time.Second)
		l.expectReads("5")

		l.Run(time.Minute)
		before := l.Sent
		l.Run(time.Hour)
		if l.Sent != before {
			t.Errorf("%d messages in an idle hour, want none", l.Sent-before)
		}
	})
}

func TestZeroDeltaIsNoOp(t *testing.T) {
	forEachStrategy(t, func(l *lab) {
		l.expect("add_ok", l.add("n0", 0))
		for key, value := range l.store() {
			if strings.HasPrefix(key, shardKey("")) {
				t.Errorf("%s was written as %s, want no write", key, value)
			}
		}
		l.expectReads("0")
	})
}

func TestSumsAreExactBeyondFloat64Precision(t *testing.T) {
	forEachStrategy(t, func(l *lab) {
		l.add("n0", 9007199254740992) // 2^53, above which a float64 has no odd integers
		l.add("n1", 1)
		l.Run(10 * time.Second)
		l.expectReads("9007199254740993")
	})
}

func TestAddRejectsOverflow(t *testing.T) {
	forEachStrategy(t, func(l *lab) {
		l.expect("add_ok", l.add("n0", "9223372036854775806"))
		l.Run(10 * time.Second)
		l.expectReads("9223372036854775806")

		l.expect("error 22", l.add("n0", 2), l.add("n1", 2))
		l.expect("add_ok", l.add("n1", 1))
		l.Run(10 * time.Second)
		l.expectReads("9223372036854775807")

		l.expect("error 22", l.add("n0", 1), l.add("n2", "9223372036854775807"))
		l.expect("add_ok", l.add("n2", -1))
		l.Run(10 * time.Second)
		l.expectReads("9223372036854775806")
	})
}

func TestSumStopsAtMinInt64(t *testing.T) {
	forEachStrategy(t, func(l *lab) {
		l.expect("add_ok", l.add("n0", "-9223372036854775808"))
		l.Run(10 * time.Second)
		l.expectReads("-9223372036854775808")

		l.expect("error 22", l.add("n1", -1))
		l.expect("add_ok", l.add("n0", "9223372036854775807"), l.add("n0", "9223372036854775807"),
			l.add("n0", "-9223372036854775807"))
		l.Run(10 * time.Second)
		l.expectReads("-1")
	})
}

// Concurrent adds on two nodes may overflow together. No read may return a wrong sum then.
func TestReadRejectsOverflow(t *testing.T) {
	forEachStrategy(t, func(l *lab) {
		l.expect("add_ok", l.add("n0", "9223372036854775807"), l.add("n1", "9223372036854775807"))
		l.Run(10 * time.Second)
		l.expectReads("error 22")

		l.expect("add_ok", l.add("n2", "-9223372036854775807"))
		l.Run(10 * time.Second)
		l.expectReads("9223372036854775807")
	})
}

func TestAddRejectsNonIntegers(t *testing.T) {
	forEachStrategy(t, func(l *lab) {
		for _, delta := range []string{"1.0", "1e3", `"1"`, "null", "true", "[]", "9223372036854775808"} {
			l.expect("error 12", l.add("n0", delta))
		}
		l.expect("error 12", l.Ask("n0", `"type":"add"`))
		l.expectReads("0")
	})
}

func TestGCounterRejectsNegativeDeltas(t *testing.T) {
	for name, config := range strategies {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, GCounter(config), "n0", "n1")
			l.expect("error 12", l.add("n0", -1), l.add("n1", "-9223372036854775808"))
			l.expect("add_ok", l.add("n0", 3), l.add("n0", 0))
			l.Run(10 * time.Second)
			l.expectReads("3")
		})
	}
}

func TestSingleNodeRepliesImmediately(t *testing.T) {
	for name, config := range strategies {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, PNCounter(config), "n7")
			l.expect("add_ok", l.add("n7", 3))
			l.expectReads("3")
			if config.Strategy != Store && l.Sent != 0 {
				t.Errorf("a single node sent %d messages, want none", l.Sent)
			}
		})
	}
}

// A partitioned node acknowledges adds, and all nodes count them once the partition heals.
func TestPartitionLosesNoAdds(t *testing.T) {
	forEachStrategy(t, func(l *lab) {
		l.expectReads("0")
		l.Route = func(m *nodetest.Message) []time.Duration {
			if m.Src != "seq-kv" && m.Dest != "seq-kv" && (m.Src == "n0") != (m.Dest == "n0") {
				return []time.Duration{}
			}
			return nil
		}
		l.expect("add_ok", l.add("n0", 1), l.add("n1", 10), l.add("n2", 100))
		l.Run(20 * time.Second)

		own := l.read("n0")
		l.Run(3 * time.Second)
		if got := l.describeReply(own); got != "1" && got != "111" {
			t.Errorf("the partitioned node returned %s, want 1 or 111", got)
		}

		l.Route = nil
		l.Run(10 * time.Second)
		l.expectReads("111")
	})
}

func TestShardJoinAndEncoding(t *testing.T) {
	a := shard{}.withDelta(5).withDelta(-3)
	b := a.withDelta(-4)
	if !b.covers(a) {
		t.Errorf("%v does not cover the earlier %v, want it to", b, a)
	}
	if a.covers(b) {
		t.Errorf("%v covers the later %v, want it not to", a, b)
	}

	for _, c := range []struct {
		name      string
		got, want shard
	}{
		{"a.join(b)", a.join(b), b},
		{"b.join(a)", b.join(a), b},
		{"b.minus(a)", b.minus(a), shard{}.withDelta(-4)},
		{"a.plus(b.minus(a))", a.plus(b.minus(a)), b},
	} {
		if !c.got.equal(c.want) {
			t.Errorf("%s = %v, want %v", c.name, c.got, c.want)
		}
	}

	text, err := json.Marshal(map[string]shard{"b": b, "none": {}})
	if err != nil {
		t.Errorf("cannot encode the shards: %v", err)
	}
	if want := `{"b":[5,7],"none":[0,0]}`; string(text) != want {
		t.Errorf("the shards are encoded as %s, want %s", text, want)
	}

	sum := big.NewInt(100)
	b.addTo(sum)
	if sum.Int64() != 98 {
		t.Errorf("100 + 5 - 7 = %v, want 98", sum)
	}

	var back shard
	for _, wrong := range []string{`[1]`, `[1,2,3]`, `[-1,0]`, `5`, `["1","2"]`, `[1.5,0]`, `[[1,2]]`, `[]`} {
		if err := json.Unmarshal([]byte(wrong), &back); err == nil {
			t.Errorf("%s was accepted as the shard %v, want an error", wrong, back)
		}
	}

	const eighteenDigits = 999999999999999999
	if err := json.Unmarshal(fmt.Appendf(nil, `[%d, 0]`, int64(eighteenDigits)), &back); err != nil {
		t.Fatalf("cannot decode a shard of 18 digits: %v", err)
	}
	if back.up.Int64() != eighteenDigits {
		t.Errorf("the additions are %v, want %d", back.up, int64(eighteenDigits))
	}
	if back.down.Sign() != 0 {
		t.Errorf("the subtractions are %v, want 0", back.down)
	}

	const twoTo128 = "340282366920938463463374607431768211456"
	if err := json.Unmarshal([]byte(`[`+twoTo128+`,7]`), &back); err != nil {
		t.Fatalf("cannot decode a shard beyond 64 bits: %v", err)
	}
	if got := back.up.String(); got != twoTo128 {
		t.Errorf("the additions are %s, want %s", got, twoTo128)
	}
}

func TestConfigErrorNamesFlags(t *testing.T) {
	for _, c := range []struct {
		config Config
		want   string
	}{
		{Config{Strategy: "raft"}, "strategy raft: unknown value; choose one of crdt, seq-kv"},
		{Config{Topology: "line"}, "topology line: unknown value; choose one of star, mesh"},
		{Config{Write: Through}, "write through cannot be used with strategy crdt"},
		{Config{Read: FromOwners}, "read owners cannot be used with strategy crdt"},
		{Config{MaxAge: time.Second}, "max-age 1s cannot be used with strategy crdt"},
		{Config{Strategy: Store, Topology: Star}, "topology star cannot be used with strategy seq-kv"},
		{Config{Strategy: Store, Interval: time.Second}, "interval 1s cannot be used with write through"},
		{Config{Strategy: Store, Patience: time.Second}, "patience 1s cannot be used with read store"},
		{Config{Interval: -1}, "interval -1ns: expected a time above 0"},
		{Config{WaitingMax: -1}, "waiting-max -1: expected a whole number above 0"},
	} {
		if err := c.config.Check(); err == nil || !strings.HasPrefix(err.Error(), c.want) {
			t.Errorf("%+v: got the error %v, want %q", c.config, err, c.want)
		}
	}

	for name, config := range strategies {
		if err := config.Check(); err != nil {
			t.Errorf("%s: got the error %v, want none", name, err)
		}
	}
}

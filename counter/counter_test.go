package counter

import (
	"encoding/json"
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
		l.Run(time.Minute)
		handshakeMessages := l.Sent
		if handshakeMessages > 12 { // a hello and its reply, each way on three links
			t.Errorf("handshake of three nodes took %d messages, want at most 12", handshakeMessages)
		}
		l.Run(time.Hour)
		if l.Sent != handshakeMessages {
			t.Errorf("%d messages before the first client request", l.Sent-handshakeMessages)
		}
		l.expect("add_ok", l.add("n0", 5))
		l.Run(10 * time.Second)
		l.expectReads("5")
		l.Run(time.Minute)
		before := l.Sent
		l.Run(time.Hour)
		if l.Sent != before {
			t.Errorf("%d messages in an idle hour", l.Sent-before)
		}
	})
}

func TestZeroDeltaIsNoOp(t *testing.T) {
	forEachStrategy(t, func(l *lab) {
		l.expect("add_ok", l.add("n0", 0))
		for key, value := range l.store() {
			if strings.HasPrefix(key, shardKey("")) {
				t.Errorf("%s was written: %s", key, value)
			}
		}
		l.expectReads("0")
	})
}

func TestSumsAreExactBeyondFloat64Precision(t *testing.T) {
	forEachStrategy(t, func(l *lab) {
		l.add("n0", 9007199254740992)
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
		l.expect("add_ok", l.add("n0", "9223372036854775807"), l.add("n0", "9223372036854775807"), l.add("n0", "-9223372036854775807"))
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
				t.Errorf("%d messages", l.Sent)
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
			t.Errorf("the partitioned node returned %s", got)
		}
		l.Route = nil
		l.Run(10 * time.Second)
		l.expectReads("111")
	})
}

func TestShardJoinAndEncoding(t *testing.T) {
	a := shard{}.withDelta(5).withDelta(-3)
	b := a.withDelta(-4)
	if !b.covers(a) || a.covers(b) || !a.join(b).equal(b) || !b.join(a).equal(b) || !b.minus(a).equal(shard{}.withDelta(-4)) || !a.plus(b.minus(a)).equal(b) {
		t.Error(a, b)
	}
	text, err := json.Marshal(map[string]shard{"b": b, "none": {}})
	if err != nil || string(text) != `{"b":[5,7],"none":[0,0]}` {
		t.Errorf("%s, %v", text, err)
	}
	sum := big.NewInt(100)
	if b.addTo(sum); sum.Int64() != 98 {
		t.Error(sum)
	}
	var back shard
	for _, wrong := range []string{`[1]`, `[1,2,3]`, `[-1,0]`, `5`, `["1","2"]`, `[1.5,0]`, `[[1,2]]`, `[]`} {
		if err := json.Unmarshal([]byte(wrong), &back); err == nil {
			t.Errorf("%s was accepted as a shard: %v", wrong, back)
		}
	}
	if err := json.Unmarshal([]byte(`[999999999999999999, 0]`), &back); err != nil || back.up.Int64() != 999999999999999999 || back.down.Sign() != 0 {
		t.Error(back, err)
	}
	if err := json.Unmarshal([]byte(`[340282366920938463463374607431768211456,7]`), &back); err != nil || back.up.String() != "340282366920938463463374607431768211456" {
		t.Error(back, err)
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
			t.Errorf("%+v: %v, want %s", c.config, err, c.want)
		}
	}
	for name, config := range strategies {
		if err := config.Check(); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

package node_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/nodetest"
	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
)

// store is a cluster of probes n1, n2, ... with all four services.
type store struct {
	*nodetest.Cluster
	probes []*probe
}

func newStore(t testing.TB, seed uint64, nodes int) *store {
	s := &store{Cluster: nodetest.Empty(t, seed, nil)}
	for i := range nodes {
		p := &probe{singleNode: &singleNode{simulator: s.Simulator}}
		s.probes = append(s.probes, p)
		s.IDs = append(s.IDs, fmt.Sprint("n", i+1))
		s.Service = p.service
		s.Start(s.IDs[i])
	}
	s.Run(0)
	return s
}

// requests collects what the first node sends from now on.
func (s *store) requests() *[]*nodetest.Message {
	var all []*nodetest.Message
	s.OnMessage = func(m *nodetest.Message) {
		if m.Src == "n1" {
			all = append(all, m)
		}
	}
	return &all
}

// kvCall makes a call from an actor. The call's outcome must become a message through end.
type kvCall func(c *actor.Context[any], n *node.Node, wrap func(value any, err error) any)

// each makes a call in the actor of the first probe and waits for its outcome.
func (s *store) each(t testing.TB, call kvCall) (string, error) {
	return s.on(t, s.probes[0], call)
}

func (s *store) on(t testing.TB, p *probe, call kvCall) (string, error) {
	t.Helper()
	before := len(p.calls)
	p.do(func(c *actor.Context[any]) {
		call(c, p.node, func(value any, err error) any {
			text, _ := json.Marshal(value)
			return outcomeOf{value: string(text), err: err}
		})
	})

	s.Simulator.RunWhile(func() bool { return len(p.calls) == before })
	if len(p.calls) != before+1 {
		t.Fatalf("the call has %d outcomes, want 1", len(p.calls)-before)
	}
	return p.calls[before].value, p.calls[before].err
}

func (s *store) write(t testing.TB, p *probe, kv func(*node.Node) node.KV, key, value any) error {
	_, err := s.on(t, p, func(c *actor.Context[any], n *node.Node, wrap func(any, error) any) {
		node.Write(c, kv(n), key, value, node.KVOptions{}, func(err error) any { return wrap(nil, err) })
	})
	return err
}

func (s *store) read(t testing.TB, p *probe, kv func(*node.Node) node.KV, key any) (string, error) {
	return s.on(t, p, func(c *actor.Context[any], n *node.Node, wrap func(any, error) any) {
		node.Read(c, kv(n), key, node.KVOptions{}, func(a actor.Answer[wire.Raw]) any { return wrap(a.Value, a.Err) })
	})
}

func (s *store) readFresh(t testing.TB, p *probe, kv func(*node.Node) node.KV, key any) (string, error) {
	return s.on(t, p, func(c *actor.Context[any], n *node.Node, wrap func(any, error) any) {
		node.ReadFresh(c, kv(n), key, node.KVOptions{}, func(a actor.Answer[wire.Raw]) any {
			return wrap(a.Value, a.Err)
		})
	})
}

func (s *store) cas(t testing.TB, kv func(*node.Node) node.KV, key, from, to any, create bool) error {
	_, err := s.each(t, func(c *actor.Context[any], n *node.Node, wrap func(any, error) any) {
		node.CompareAndSet(c, kv(n), key, from, to, create, node.KVOptions{}, func(err error) any {
			return wrap(nil, err)
		})
	})
	return err
}

// canonical is the form in which two equal values are equal.
func canonical(value string) string { return string(jsontext.AppendCanonical(nil, []byte(value))) }

// code returns the code of an error, or -1 if it has none.
func code(err error) int {
	if coded, ok := errors.AsType[*node.Error](err); ok {
		return coded.Code
	}
	return -1
}

func TestAllServicesAcceptAnyJSON(t *testing.T) {
	for name, kv := range map[string]func(*node.Node) node.KV{
		"lin-kv": (*node.Node).LinKV,
		"seq-kv": (*node.Node).SeqKV,
	} {
		s := newStore(t, 1, 1)
		for i, key := range anyJSON {
			value := anyJSON[(i+5)%len(anyJSON)]
			if err := s.write(t, s.probes[0], kv, wire.Raw(key), wire.Raw(value)); err != nil {
				t.Fatalf("%s: write %s to %s: got %v, want no error", name, value, key, err)
			}

			got, err := s.read(t, s.probes[0], kv, wire.Raw(key))
			if err != nil || canonical(got) != canonical(value) {
				t.Errorf("%s: read %s (%v) from %s, want %s", name, got, err, key, value)
			}

			if err := s.cas(t, kv, wire.Raw(key), wire.Raw(value), wire.Raw(key), mustExist); err != nil {
				t.Errorf("%s: compare and set of %s from %s: got %v, want no error", name, key, value, err)
			}
		}
	}
}

func TestKeysMayBeGoValues(t *testing.T) {
	type pair struct {
		A int    `json:"a"`
		B string `json:"b"`
	}
	s := newStore(t, 1, 1)
	keys := []any{1, "1", nil, true, 1.5, []int{1, 2}, pair{1, "x"}, map[string]any{"k": []any{nil}}, int64(1) << 60}
	for _, key := range keys {
		if err := s.write(t, s.probes[0], (*node.Node).LinKV, key, key); err != nil {
			t.Fatal(err)
		}
		want, _ := json.Marshal(key)
		got, err := s.read(t, s.probes[0], (*node.Node).LinKV, key)
		if err != nil || canonical(got) != canonical(string(want)) {
			t.Errorf("read %s (%v) from %v, want %s", got, err, key, want)
		}
	}

	got, err := s.each(t, func(c *actor.Context[any], n *node.Node, wrap func(any, error) any) {
		node.Read(c, n.LinKV(), pair{1, "x"}, node.KVOptions{}, func(a actor.Answer[pair]) any {
			return wrap(a.Value, a.Err)
		})
	})
	if want := `{"a":1,"b":"x"}`; err != nil || got != want {
		t.Errorf("read the struct %s (%v), want %s", got, err, want)
	}
}

func TestReadIntoWrongTypeIsAnError(t *testing.T) {
	s := newStore(t, 1, 1)
	_ = s.write(t, s.probes[0], (*node.Node).LinKV, "k", "text")
	_, err := s.each(t, func(c *actor.Context[any], n *node.Node, wrap func(any, error) any) {
		node.Read(c, n.LinKV(), "k", node.KVOptions{}, func(a actor.Answer[int]) any { return wrap(a.Value, a.Err) })
	})
	if _, ok := errors.AsType[*wire.FieldError](err); !ok {
		t.Errorf("a text read as a number gives %v, want a *wire.FieldError", err)
	}
}

func TestServiceErrorsKeepCodes(t *testing.T) {
	for _, kv := range []func(*node.Node) node.KV{(*node.Node).LinKV, (*node.Node).SeqKV} {
		s := newStore(t, 1, 1)
		if _, err := s.read(t, s.probes[0], kv, "k"); code(err) != codeKeyMissing {
			t.Errorf("read of a missing key: got %v, want error %d", err, codeKeyMissing)
		}
		if err := s.cas(t, kv, "k", 0, 1, mustExist); code(err) != codeKeyMissing {
			t.Errorf("compare-and-set of a missing key: got %v, want error %d", err, codeKeyMissing)
		}

		if err := s.cas(t, kv, "k", 0, 1, createIfMissing); err != nil {
			t.Errorf("compare-and-set that creates the key: got %v, want no error", err)
		}
		if err := s.cas(t, kv, "k", 0, 2, createIfMissing); code(err) != codePreconditionFailed {
			t.Errorf("compare-and-set from another value: got %v, want error %d", err, codePreconditionFailed)
		}

		if err := s.cas(t, kv, "k", 1, 2, mustExist); err != nil {
			t.Errorf("compare-and-set from the current value: got %v, want no error", err)
		}
		if got, err := s.readFresh(t, s.probes[0], kv, "k"); got != "2" || err != nil {
			t.Errorf("read %s (%v), expected 2", got, err)
		}
	}
}

func TestLWWKVRejectsCreate(t *testing.T) {
	s := newStore(t, 1, 1)
	sent := s.requests()
	if err := s.cas(t, (*node.Node).LWWKV, "k", 0, 1, createIfMissing); code(err) != codeNotSupported {
		t.Errorf("got %v, want error %d", err, codeNotSupported)
	}
	if len(*sent) > 0 {
		t.Errorf("the node sent %s, want no request", (*sent)[0].Data)
	}
}

func TestCreateFieldIsSentOnlyWhenSet(t *testing.T) {
	s := newStore(t, 1, 1)
	sent := s.requests()
	_ = s.cas(t, (*node.Node).LinKV, "k", 0, 1, mustExist)
	_ = s.cas(t, (*node.Node).LinKV, "k", 0, 1, createIfMissing)

	all := *sent
	want := []string{"from", "key", "msg_id", "to", "type"}
	if got := slices.Sorted(maps.Keys(all[0].Body)); !slices.Equal(got, want) {
		t.Errorf("the first request has the fields %q, want %q", got, want)
	}
	if all[1].Text("create_if_not_exists") != "true" {
		t.Errorf("the second request is %s, want create_if_not_exists to be true", all[1].Data)
	}
}

// staleness writes 1 to 10 by one node; after each, another reads. It counts how often that reads less than was
// acknowledged before.
func staleness(t *testing.T, seed uint64, read func(s *store, p *probe) (string, error)) (stale int) {
	s := newStore(t, seed, 2)
	for i := 1; i <= 10; i++ {
		if err := s.write(t, s.probes[0], (*node.Node).SeqKV, "x", i); err != nil {
			t.Fatal(err)
		}
		if got, err := read(s, s.probes[1]); got != fmt.Sprint(i) || err != nil {
			stale++
		}
	}
	return stale
}

func TestReadFreshIsNeverStale(t *testing.T) {
	const seeds, minStaleSeeds = 200, 150
	read := func(s *store, p *probe) (string, error) { return s.read(t, p, (*node.Node).SeqKV, "x") }
	readFresh := func(s *store, p *probe) (string, error) { return s.readFresh(t, p, (*node.Node).SeqKV, "x") }

	staleSeeds := 0
	for seed := range uint64(seeds) {
		if staleness(t, seed, read) > 0 {
			staleSeeds++
		}
		if n := staleness(t, seed, readFresh); n > 0 {
			t.Errorf("seed %d: %d of 10 fresh reads are stale, want none", seed, n)
		}
	}

	// The test proves nothing unless the fake seq-kv returns stale values.
	if staleSeeds < minStaleSeeds {
		t.Errorf("a plain read is stale in %d of %d seeds, want at least %d", staleSeeds, seeds, minStaleSeeds)
	}
}

func TestReadFreshIsAWriteThenARead(t *testing.T) {
	s := newStore(t, 1, 1)
	sent := s.requests()
	for range 3 {
		_, _ = s.readFresh(t, s.probes[0], (*node.Node).SeqKV, "x")
	}

	values := map[string]bool{}
	for i, m := range *sent {
		if i%2 == 0 {
			values[m.Text("value")] = true
		}
		if want := []string{"write", "read"}[i%2]; m.Type() != want || m.Dest != "seq-kv" {
			t.Errorf("message %d is %s, want a %s to seq-kv", i, m.Data, want)
		}
	}

	if len(*sent) != 6 {
		t.Errorf("3 fresh reads sent %d messages, want 6", len(*sent))
	}
	if len(values) != 3 {
		t.Errorf("3 fresh reads wrote the values %v, want 3 different ones", values)
	}
}

func TestReadFreshReportsWriteErrorAndTimeout(t *testing.T) {
	p := newProbe(1, node.Options{})
	fresh := func(name string) {
		p.do(func(c *actor.Context[any]) {
			node.ReadFresh(c, p.node.SeqKV(), "x", node.KVOptions{Within: 500 * ms}, func(a actor.Answer[int]) any {
				return outcomeOf{name: name, value: fmt.Sprint(a.Value), err: a.Err}
			})
		})
	}

	fresh("rejected")
	p.feedReply(0, "seq-kv", `,"type":"error","code":11,"text":"not now"`)

	fresh("half")
	p.simulator.Run(300 * ms)
	p.feedReply(1, "seq-kv", `,"type":"write_ok"`)
	p.simulator.Run(time.Hour)

	p.want(t,
		outcomeOf{"rejected", "0", node.Errorf(codeUnavailable, "not now"), 0},
		outcomeOf{"half", "0", actor.ErrTimeout, 500 * ms})
	if len(p.output) != 3 {
		t.Errorf("the node wrote %v, want two writes and one read", p.output)
	}
}

func TestRetriedCallSurvivesPartition(t *testing.T) {
	const healsAt = 3 * time.Second
	s := newStore(t, 1, 1)
	s.Cut = func(_, dest string) bool { return dest == "lin-kv" && s.Simulator.Elapsed() < healsAt }

	_, err := s.each(t, func(c *actor.Context[any], n *node.Node, wrap func(any, error) any) {
		o := node.KVOptions{Within: 20 * time.Second, Retry: node.DefaultRetry}
		node.Write(c, n.LinKV(), "x", 1, o, func(err error) any { return wrap(nil, err) })
	})
	if err != nil {
		t.Errorf("the write failed with %v, want no error", err)
	}
	if at := s.Simulator.Elapsed(); at < healsAt {
		t.Errorf("the write finished at %v, want %v or later", at, healsAt)
	}
}

func TestTimestampsIncreaseAcrossNodes(t *testing.T) {
	s := newStore(t, 1, 3)
	last := int64(-1)
	for i := range 60 {
		text, err := s.on(t, s.probes[i%3], func(c *actor.Context[any], n *node.Node, wrap func(any, error) any) {
			node.Timestamp(c, n, node.KVOptions{}, func(a actor.Answer[int64]) any { return wrap(a.Value, a.Err) })
		})

		var ts int64
		_ = json.Unmarshal([]byte(text), &ts)
		if err != nil || ts <= last {
			t.Fatalf("got the timestamp %s (%v), want one above %d", text, err, last)
		}
		last = ts
	}
}

// TestLWWReadsMayMissAnAcknowledgedWrite shows what a reader must expect, and checks that the fake behaves that way.
func TestLWWReadsMayMissAnAcknowledgedWrite(t *testing.T) {
	var missed, seen int
	for seed := range uint64(50) {
		s := newStore(t, seed, 1)
		_ = s.write(t, s.probes[0], (*node.Node).LWWKV, "x", 1)
		switch got, err := s.read(t, s.probes[0], (*node.Node).LWWKV, "x"); {
		case code(err) == codeKeyMissing:
			missed++
		case err == nil && got == "1":
			seen++
		default:
			t.Errorf("seed %d: read %s (%v), want 1 or a missing key", seed, got, err)
		}
	}

	if missed == 0 || seen == 0 {
		t.Errorf("the write was missed %d times and seen %d times, want both to happen", missed, seen)
	}
}

func TestUnreachableServiceTimesOut(t *testing.T) {
	s := newStore(t, 1, 1)
	s.Cut = func(_, dest string) bool { return dest == "lin-kv" }
	_, err := s.read(t, s.probes[0], (*node.Node).LinKV, "x")

	if !errors.Is(err, actor.ErrTimeout) {
		t.Errorf("the read failed with %v, want ErrTimeout", err)
	}
	wantErrorText(t, err, "deadline")
	if at := s.Simulator.Elapsed(); at != node.WithinDefault {
		t.Errorf("the read failed at %v, want %v", at, node.WithinDefault)
	}
}

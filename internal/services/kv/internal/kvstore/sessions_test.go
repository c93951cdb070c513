package kvstore

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"eddy/actor/node/wire"
	"eddy/internal/nodekit/limits"
)

// echo returns each transaction as its result, and counts them.
type echo struct{ executed int }

func (*echo) Check(wire.Raw) (bool, error) { return false, nil }

func (e *echo) Execute(_ map[string]wire.Raw, txn wire.Raw) wire.Raw {
	e.executed++
	return txn
}

func TestIdleSessionsLoseTheirResultsButStillRejectDuplicates(t *testing.T) {
	const limit, clients, resultBytes = 100_000, 50, 2000
	limits.RaftResultBytes.Set(t, limit)
	command := func(client, id int) *Command {
		return &Command{Client: fmt.Sprint("c", clients-client), ID: int64(id), Op: OpTxn, To: Encode(strings.Repeat("x", resultBytes))}
	}
	machine, s, restarted := &echo{}, New(), New()
	s.StateMachine = machine
	for client := range clients {
		restarted, _ = Restore(restarted.Snapshot())
		restarted.StateMachine = &echo{}
		for id := range SessionMax {
			s.Apply(command(client, id), "")
			restarted.Apply(command(client, id), "")
		}
	}
	snapshot := s.Snapshot()
	if most := limit + SessionMax*(resultBytes+clients*50); len(snapshot) > most {
		t.Errorf("the snapshot has %d bytes, want at most %d", len(snapshot), most)
	}
	if !bytes.Equal(snapshot, restarted.Snapshot()) {
		t.Error("a store that was restored from snapshots has kept other results")
	}
	if r := s.Apply(command(clients-1, 0), ""); len(r.Value) < resultBytes {
		t.Errorf("a recent duplicate gets %+v, want its result", r)
	}
	if r := s.Apply(command(0, SessionMax-1), ""); !r.Failed || r.Code != 13 || r.Text == "" {
		t.Errorf("an old duplicate gets %.100v, want error 13", r)
	}
	if machine.executed != clients*SessionMax {
		t.Errorf("%d transactions were executed, want %d", machine.executed, clients*SessionMax)
	}
}

func cas(key, from, to string) *Command {
	return &Command{Client: "c1", ID: 1, Op: OpCAS, Key: key, From: wire.Raw(from), To: wire.Raw(to), Create: true}
}

func TestOtherRequestWithAUsedIDIsRejected(t *testing.T) {
	first := cas("1", "2", `{"a":1,"b":"x"}`)
	withoutCreate := *first
	withoutCreate.Create = false
	write := withoutCreate
	write.Op = OpWrite
	write.From = nil

	s := New()
	s.Apply(first, "")
	restored, err := Restore(s.Snapshot())
	if err != nil {
		t.Fatal(err)
	}

	others := []*Command{
		cas("2", "2", string(first.To)), cas("1", "3", string(first.To)), cas("1", "2", "3"), &withoutCreate, &write,
	}
	for _, store := range []*Store{s, restored} {
		before := store.Snapshot()
		for _, other := range others {
			if r := store.Apply(other, ""); !r.Failed || r.Code != 12 {
				t.Errorf("%s gets %+v, want error 12", Encode(other), r)
			}
		}
		if r := store.Apply(cas("1", "2", `{"b": "\u0078", "a": 1}`), ""); r.Failed {
			t.Errorf("a duplicate in another spelling gets %+v, want the first result", r)
		}
		if after := store.Snapshot(); !bytes.Equal(after, before) {
			t.Errorf("the state has changed from %s to %s, which it does not in earlier releases", before, after)
		}
	}
}

// The snapshots are stored data, so their fingerprints must stay valid.
func TestSnapshotsWithAndWithoutFingerprints(t *testing.T) {
	const format = `{"values":null,"sessions":[{"client":"c1","floor":-1,"last":[{"id":1,"result":{}%s}]}]}`
	for field, wantCode := range map[string]int{"": 0, `,"request":6288998069876358850`: 12} {
		s, err := Restore(fmt.Appendf(nil, format, field))
		if err != nil {
			t.Fatal(err)
		}
		if r := s.Apply(cas("1", "2", "3"), ""); r.Failed {
			t.Errorf("with %q, a duplicate gets %+v, want the first result", field, r)
		}
		if r := s.Apply(cas("1", "2", "4"), ""); r.Code != wantCode || len(s.Values) > 0 {
			t.Errorf("with %q, another request gets %+v and leaves %s, want code %d", field, r, s.Values, wantCode)
		}
	}
}

func TestTransactionsThatMayNotBeTheRequestAreNotCompared(t *testing.T) {
	s := New()
	s.StateMachine = &echo{}
	for _, txn := range []string{`{"at":1}`, `{"at":2}`} {
		r := s.Apply(&Command{Client: "c1", ID: 1, Op: OpTxn, To: wire.Raw(txn)}, "")
		if string(r.Value) != `{"at":1}` {
			t.Errorf("%s gets %+v, want the first result", txn, r)
		}
	}
}

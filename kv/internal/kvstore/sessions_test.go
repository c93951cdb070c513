package kvstore

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"eddy/actor/node/wire"
	"eddy/internal/limits"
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

package kvstore

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	pb "go.etcd.io/raft/v3/raftpb"

	"eddy/actor/node"
	"eddy/actor/node/wire"
)

// Store is the replicated state machine. It holds the value of each key and the recent results of each client. Only
// commands change it, so it is identical on all replicas that have applied the log up to the same index.
type Store struct {
	Values       map[string]wire.Raw // indexed by the key's canonical form
	sessions     map[string]*session // indexed by client name
	uses         uint64              `eddy:"-"` // the highest session.usedAt
	resultBytes  int                 `eddy:"-"` // total size of the results in the sessions
	proposers    []*proposer         // replaces sessions for a stateful.Machine; in order of their first entries
	StateMachine StateMachine        // executes transactions; not part of the state
}

// StateMachine executes transactions; see [eddy/internal/services/kv.StateMachine].
type StateMachine interface {
	Check(txn wire.Raw) (reads bool, err error)
	Execute(values map[string]wire.Raw, txn wire.Raw) wire.Raw
}

// Command is one request in the log. Client and ID identify it, because clients number their requests. A command
// without a Client is not deduplicated.
type Command struct {
	Client string   `json:"client,omitempty"`
	ID     int64    `json:"id,omitempty"`
	Op     Op       `json:"op"`
	Key    string   `json:"key"` // the key in canonical form
	From   wire.Raw `json:"from,omitempty"`
	To     wire.Raw `json:"to,omitempty"`
	Create bool     `json:"create,omitempty"`

	// These fields identify the pending request on the node that proposed the command.
	Origin      uint64 `json:"origin"`
	Serial      uint64 `json:"serial"`
	Incarnation uint64 `json:"incarnation"`
}

// Check converts the key to its canonical form, and reports whether the command is read-only. Any error is meant for
// the client.
func (c *Command) Check(m StateMachine) (reads bool, err error) {
	if c.Op == OpTxn {
		return m.Check(c.To)
	}
	key, err := wire.Canonical(wire.Raw(c.Key))
	c.Key = string(key)
	return c.Op == OpRead, err
}

// Op is the kind of a command.
type Op string

const (
	OpRead  Op = "read"
	OpWrite Op = "write"
	OpCAS   Op = "cas"
	OpTxn   Op = "txn" // To holds the transaction; see StateMachine
)

// Result is the outcome of a command: a value, or an error in Maelstrom's protocol.
type Result struct {
	Code   int      `json:"code,omitempty"`
	Text   string   `json:"text,omitempty"`
	Value  wire.Raw `json:"value,omitempty"`
	Failed bool     `json:"-"` // the command failed; needed because 0 is a valid error code
}

// Failure returns a result with an error.
func Failure(code int, text string) Result { return Result{Code: code, Text: text, Failed: true} }

// New returns an empty store.
func New() *Store {
	return &Store{Values: map[string]wire.Raw{}, sessions: map[string]*session{}}
}

// IsEmpty reports whether no command has left any state.
func (s *Store) IsEmpty() bool { return len(s.Values)+len(s.sessions)+len(s.proposers) == 0 }

// ApplyEntry applies the commands of an ordinary entry, and returns them with their results.
func (s *Store) ApplyEntry(e *pb.Entry, bug Bug) ([]Command, []Result) {
	if isBatch(e.GetData()) {
		b, err := decodeBatch(e.GetData())
		must("apply a batch", err)
		return b.Commands, s.applyBatch(b, bug)
	}

	commands, err := DecodeCommands(e.GetData())
	must(fmt.Sprintf("apply entry %d", e.GetIndex()), err)
	results := make([]Result, len(commands))
	for i := range commands {
		results[i] = s.Apply(&commands[i], bug)
	}
	return commands, results
}

// Perform executes a command without deduplication.
func (s *Store) Perform(c *Command) Result {
	held, exists := s.Values[c.Key]
	missing := func() Result {
		return Failure(maelstrom.KeyDoesNotExist, fmt.Sprintf("key %s does not exist", c.Key))
	}

	switch c.Op {
	case OpRead:
		if !exists {
			return missing()
		}
		return Result{Value: held}
	case OpTxn:
		return Result{Value: s.StateMachine.Execute(s.Values, c.To)}
	case OpCAS:
		switch {
		case !exists && !c.Create:
			return missing()
		case exists && !equal(held, c.From):
			text := fmt.Sprintf("key %s holds %s, expected %s", c.Key, held, c.From)
			return Failure(maelstrom.PreconditionFailed, text)
		}
	}

	s.Values[c.Key] = c.To
	return Result{}
}

// equal reports whether a and b are the same JSON value, even if they are spelled differently.
func equal(a, b wire.Raw) bool {
	x, errX := wire.Canonical(a)
	y, errY := wire.Canonical(b)
	return errX == nil && errY == nil && string(x) == string(y)
}

// Encode encodes v as JSON without HTML escaping, so that values keep their original spelling.
func Encode(v any) []byte {
	var text bytes.Buffer
	e := json.NewEncoder(&text)
	e.SetEscapeHTML(false)
	must("encode", e.Encode(v)) // cannot fail: the values were parsed as JSON
	return bytes.TrimSuffix(text.Bytes(), []byte("\n"))
}

// DecodeCommands decodes the data of an entry. The entry that a leader appends at the start of its term has no data.
func DecodeCommands(data []byte) ([]Command, error) {
	if len(data) == 0 {
		return nil, nil
	}
	var commands []Command
	if err := json.Unmarshal(data, &commands); err != nil {
		return nil, fmt.Errorf("an entry of %d bytes does not contain valid commands: %w", len(data), err)
	}
	return commands, nil
}

// Err returns the error of a failed result.
func (r Result) Err() error { return node.Errorf(r.Code, "%s", r.Text) }

// Rejected returns the result for a request that is rejected because of err.
func Rejected(err error) Result {
	if e, ok := errors.AsType[*node.Error](err); ok {
		return Failure(e.Code, e.Text)
	}
	return Failure(maelstrom.MalformedRequest, err.Error())
}

// HoldsTransactions infers from the results in the sessions, where only transactions have a value, whether the store
// belongs to a transaction service. It returns known = false if no request has succeeded.
func (s *Store) HoldsTransactions() (holds, known bool) {
	for _, client := range s.sessions {
		for _, done := range client.last {
			if !done.Result.Failed {
				return done.Result.Value != nil, true
			}
		}
	}
	return false, false
}

func must(do string, err error) {
	if err != nil {
		panic(fmt.Sprintf("kv: %s: %v", do, err))
	}
}

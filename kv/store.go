package kv

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	pb "go.etcd.io/raft/v3/raftpb"

	"eddy/actor/node/wire"
	"eddy/internal/text/jsontext"
)

// store is the replicated state machine. It holds the value of each key and the recent results of each client. Only
// commands change it, so it is identical on all replicas that have applied the log up to the same index.
type store struct {
	values       map[string]wire.Raw // indexed by the key's canonical form
	sessions     map[string]*session // indexed by client name
	proposers    []*proposer         // replaces sessions for a stateful.Machine; in order of their first entries
	stateMachine StateMachine        // executes transactions; not part of the state
}

// session holds a client's recent requests and their results, to deduplicate commands. A command can appear in the log
// twice if its node did not know that the first proposal had succeeded.
type session struct {
	last  []completed // the most recent requests, in the order in which they were applied
	floor int64       // the highest request ID that was evicted from last
}

type completed struct {
	ID     int64  `json:"id"`
	Result result `json:"result"`
}

// sessionMax is the number of requests remembered for each client. It exceeds the number that a client has in flight,
// because clients wait for each reply.
const sessionMax = 16

// command is one request in the log. Client and ID identify it, because clients number their requests. A command
// without a Client is not deduplicated.
type command struct {
	Client string   `json:"client,omitempty"`
	ID     int64    `json:"id,omitempty"`
	Op     op       `json:"op"`
	Key    string   `json:"key"` // the key in canonical form
	From   wire.Raw `json:"from,omitempty"`
	To     wire.Raw `json:"to,omitempty"`
	Create bool     `json:"create,omitempty"`

	// These fields identify the pending request on the node that proposed the command; see requests.
	Origin      uint64 `json:"origin"`
	Serial      uint64 `json:"serial"`
	Incarnation uint64 `json:"incarnation"`
}

// check converts the key to its canonical form, and reports whether the command is read-only. Any error is meant for
// the client.
func (c *command) check(m StateMachine) (reads bool, err error) {
	if c.Op == opTxn {
		return m.Check(c.To)
	}
	key, err := wire.Canonical(wire.Raw(c.Key))
	c.Key = string(key)
	return c.Op == opRead, err
}

type op string

const (
	opRead  op = "read"
	opWrite op = "write"
	opCAS   op = "cas"
	opTxn   op = "txn" // To holds the transaction; see StateMachine
)

// result is the outcome of a command: a value, or an error in Maelstrom's protocol.
type result struct {
	Code  int      `json:"code,omitempty"`
	Text  string   `json:"text,omitempty"`
	Value wire.Raw `json:"value,omitempty"`
	err   bool     // the command failed; needed because 0 is a valid error code
}

func failed(code int, text string) result { return result{Code: code, Text: text, err: true} }

func newStore() *store {
	return &store{values: map[string]wire.Raw{}, sessions: map[string]*session{}}
}

func (s *store) isEmpty() bool { return len(s.values)+len(s.sessions)+len(s.proposers) == 0 }

func (s *store) applyEntry(e *pb.Entry, bug Bug) ([]command, []result) {
	if isBatch(e.GetData()) {
		b, err := decodeBatch(e.GetData())
		must("apply a batch", err)
		return b.commands, s.applyBatch(b, bug)
	}
	commands, err := decodeCommands(e.GetData())
	must(fmt.Sprintf("apply entry %d", e.GetIndex()), err)
	results := make([]result, len(commands))
	for i := range commands {
		results[i] = s.apply(&commands[i], bug)
	}
	return commands, results
}

// apply executes a command from the log, unless it is a duplicate, and returns its result.
func (s *store) apply(c *command, bug Bug) result {
	if c.Op == opRead || c.Client == "" {
		return s.perform(c)
	}
	of := s.sessions[c.Client]
	if of == nil {
		of = &session{floor: -1}
		s.sessions[c.Client] = of
	}
	if bug != CASTwice {
		for _, done := range of.last {
			if done.ID == c.ID {
				return done.Result
			}
		}
		if c.ID <= of.floor {
			return failed(maelstrom.Crash, fmt.Sprintf("request %d of %s is too old to determine whether it took effect", c.ID, c.Client))
		}
	}
	r := s.perform(c)
	of.last = append(of.last, completed{c.ID, r})
	if len(of.last) > sessionMax {
		of.floor = max(of.floor, of.last[0].ID)
		of.last = slices.Delete(of.last, 0, 1)
	}
	return r
}

func (s *store) perform(c *command) result {
	held, exists := s.values[c.Key]
	missing := func() result {
		return failed(maelstrom.KeyDoesNotExist, fmt.Sprintf("key %s does not exist", c.Key))
	}
	switch c.Op {
	case opRead:
		if !exists {
			return missing()
		}
		return result{Value: held}
	case opTxn:
		return result{Value: s.stateMachine.Execute(s.values, c.To)}
	case opCAS:
		switch {
		case !exists && !c.Create:
			return missing()
		case exists && !equal(held, c.From):
			return failed(maelstrom.PreconditionFailed, fmt.Sprintf("key %s holds %s, expected %s", c.Key, held, c.From))
		}
	}
	s.values[c.Key] = c.To
	return result{}
}

// equal reports whether a and b are the same JSON value, even if they are spelled differently.
func equal(a, b wire.Raw) bool {
	x, errX := wire.Canonical(a)
	y, errY := wire.Canonical(b)
	return errX == nil && errY == nil && string(x) == string(y)
}

// A snapshot is a JSON object. Its field "values" lists the store's key-value pairs, and its field "sessions" lists
// imageSessions. Both lists are sorted, so equal stores have equal snapshots.
type imageSession struct {
	Client string           `json:"client"`
	Floor  int64            `json:"floor"`
	Last   []imageCompleted `json:"last"`
}

type imageCompleted struct {
	completed
	Failed bool `json:"failed,omitempty"`
}

const snapshotStart = `{"values":`

func (s *store) snapshot() []byte {
	data := []byte(snapshotStart)
	for _, key := range slices.Sorted(maps.Keys(s.values)) {
		data = s.appendPair(data, key)
	}
	return s.finishSnapshot(data)
}

// appendSeparator appends what precedes the next pair of a snapshot.
func appendSeparator(data []byte) []byte {
	if len(data) == len(snapshotStart) {
		return append(data, '[')
	}
	return append(data, ',')
}

func (s *store) appendPair(data []byte, key string) []byte {
	data = append(append(appendSeparator(data), `{"key":`...), key...)
	return append(append(append(data, `,"value":`...), s.values[key]...), '}')
}

// finishSnapshot appends what follows the last pair of a snapshot.
func (s *store) finishSnapshot(data []byte) []byte {
	if len(data) == len(snapshotStart) {
		data = append(data, "null"...)
	} else {
		data = append(data, ']')
	}
	var sessions []imageSession
	for _, client := range slices.Sorted(maps.Keys(s.sessions)) {
		of := s.sessions[client]
		kept := imageSession{Client: client, Floor: of.floor}
		for _, done := range of.last {
			kept.Last = append(kept.Last, imageCompleted{done, done.Result.err})
		}
		sessions = append(sessions, kept)
	}
	return append(append(append(data, `,"sessions":`...), encode(sessions)...), '}')
}

func restoreStore(data []byte) (*store, error) {
	s := newStore()
	if len(data) == 0 {
		return s, nil
	}
	if !wire.Valid(data) {
		return nil, fmt.Errorf("a snapshot of %d bytes is not valid JSON", len(data))
	}
	data = bytes.Clone(data) // the store's values will alias this buffer
	for part := jsontext.In(data); part.Next(); {
		switch string(part.Name) {
		case "values":
			s.values = make(map[string]wire.Raw, bytes.Count(part.Value, []byte(`{"key":`)))
			for pair := jsontext.In(part.Value); pair.Next(); {
				s.restorePair(pair.Value)
			}
		case "sessions":
			if err := s.restoreSessions(part.Value); err != nil {
				return nil, fmt.Errorf("cannot decode the sessions in a snapshot of %d bytes: %w", len(data), err)
			}
		}
	}
	return s, nil
}

func (s *store) restorePair(pair []byte) {
	var key, value []byte
	for field := jsontext.In(pair); field.Next(); {
		switch string(field.Name) {
		case "key":
			key = field.Value
		case "value":
			value = slices.Clip(field.Value)
		}
	}
	s.values[string(key)] = value
}

func (s *store) restoreSessions(list []byte) error {
	var sessions []imageSession
	if err := json.Unmarshal(list, &sessions); err != nil {
		return err
	}
	for _, kept := range sessions {
		s.restoreSession(kept)
	}
	return nil
}

func (s *store) restoreSession(kept imageSession) {
	of := &session{floor: kept.Floor}
	for _, done := range kept.Last {
		done.Result.err = done.Failed
		of.last = append(of.last, done.completed)
	}
	s.sessions[kept.Client] = of
}

// encode encodes v as JSON without HTML escaping, so that values keep their original spelling.
func encode(v any) []byte {
	var text bytes.Buffer
	e := json.NewEncoder(&text)
	e.SetEscapeHTML(false)
	must("encode", e.Encode(v)) // cannot fail: the values were parsed as JSON
	return bytes.TrimSuffix(text.Bytes(), []byte("\n"))
}

// decodeCommands decodes the data of an entry. The entry that a leader appends at the start of its term has no data.
func decodeCommands(data []byte) ([]command, error) {
	if len(data) == 0 {
		return nil, nil
	}
	var commands []command
	if err := json.Unmarshal(data, &commands); err != nil {
		return nil, fmt.Errorf("an entry of %d bytes does not contain valid commands: %w", len(data), err)
	}
	return commands, nil
}

package kvstore

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
)

// A snapshot is a JSON object. Its field "values" lists the store's key-value pairs, and its field "sessions" lists
// imageSessions. The pairs are sorted by key and the sessions by their last use, so equal stores have equal snapshots.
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

// Snapshot encodes the values and the sessions.
func (s *Store) Snapshot() []byte {
	data := []byte(snapshotStart)
	for _, key := range slices.Sorted(maps.Keys(s.Values)) {
		data = s.appendPair(data, key)
	}
	return s.finishSnapshot(data)
}

// appendSeparator appends the byte that precedes the next pair of a snapshot.
func appendSeparator(data []byte) []byte {
	if len(data) == len(snapshotStart) {
		return append(data, '[')
	}
	return append(data, ',')
}

func (s *Store) appendPair(data []byte, key string) []byte {
	data = appendSeparator(data)
	data = append(data, `{"key":`...)
	data = append(data, key...)
	data = append(data, `,"value":`...)
	data = append(data, s.Values[key]...)
	return append(data, '}')
}

// finishSnapshot closes the list of pairs in a snapshot, and appends the sessions.
func (s *Store) finishSnapshot(data []byte) []byte {
	if len(data) == len(snapshotStart) {
		data = append(data, "null"...)
	} else {
		data = append(data, ']')
	}

	var sessions []imageSession
	for _, name := range s.clientsByUse() {
		client := s.sessions[name]
		kept := imageSession{Client: name, Floor: client.floor}
		for _, done := range client.last {
			kept.Last = append(kept.Last, imageCompleted{done, done.Result.Failed})
		}
		sessions = append(sessions, kept)
	}

	data = append(data, `,"sessions":`...)
	data = append(data, Encode(sessions)...)
	return append(data, '}')
}

// Restore is the inverse of [Store.Snapshot].
func Restore(data []byte) (*Store, error) {
	s := New()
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
			s.Values = make(map[string]wire.Raw, bytes.Count(part.Value, []byte(`{"key":`)))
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

func (s *Store) restorePair(pair []byte) {
	var key, value []byte
	for field := jsontext.In(pair); field.Next(); {
		switch string(field.Name) {
		case "key":
			key = field.Value
		case "value":
			value = slices.Clip(field.Value)
		}
	}
	s.Values[string(key)] = value
}

func (s *Store) restoreSessions(list []byte) error {
	var sessions []imageSession
	if err := json.Unmarshal(list, &sessions); err != nil {
		return err
	}
	for _, kept := range sessions {
		s.restoreSession(kept)
	}
	return nil
}

func (s *Store) restoreSession(kept imageSession) {
	s.uses++
	client := &session{floor: kept.Floor, usedAt: s.uses}
	for _, done := range kept.Last {
		done.Result.Failed = done.Failed
		client.last = append(client.last, done.completed)
		s.resultBytes += done.Result.size()
	}
	s.sessions[kept.Client] = client
}

package kvstore

import (
	"crypto/sha256"
	"encoding/binary"

	"eddy/actor/node/wire"
)

// fingerprint is a hash of a client's request in canonical form, or 0 if the request is unknown. It distinguishes a
// duplicate from another request with the same ID. Snapshots store fingerprints, so their computation must not change.
type fingerprint uint64

// differsFrom reports whether two requests are known to differ.
func (f fingerprint) differsFrom(other fingerprint) bool { return f != other && f != 0 && other != 0 }

// requestFinder is the optional method of a [StateMachine]; see [eddy/internal/services/kv.StateMachine].
type requestFinder interface {
	ClientRequest(txn wire.Raw) wire.Raw
}

// fingerprintOf returns the fingerprint of the request that a command came from. It depends only on the log, so it is
// the same on all replicas, whichever release has proposed the command.
func (s *Store) fingerprintOf(c *Command) fingerprint {
	to := c.To
	if c.Op == OpTxn {
		finder, ok := s.StateMachine.(requestFinder)
		if !ok {
			return 0 // Two copies of a request may have become different transactions.
		}
		to = finder.ClientRequest(c.To)
	}

	text := append(make([]byte, 0, 128), c.Op...)
	if c.Create {
		text = append(text, '+')
	}
	text = append(append(text, 0), c.Key...) // No JSON text contains the byte 0.
	text = append(append(text, 0), canonical(c.From)...)
	text = append(append(text, 0), canonical(to)...)

	sum := sha256.Sum256(text)
	return fingerprint(max(binary.BigEndian.Uint64(sum[:]), 1))
}

// canonical returns the canonical form of a value, or the value itself if it has none.
func canonical(value wire.Raw) []byte {
	if len(value) == 0 {
		return nil
	}
	if form, err := wire.Canonical(value); err == nil {
		return form
	}
	return value
}

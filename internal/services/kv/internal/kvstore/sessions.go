package kvstore

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/internal/nodekit/limits"
)

// The request IDs in a session decide whether a command is executed, so all releases must keep the same ones, and a
// session is never removed. The results and the fingerprints only serve the replies, so a store may be without them.

// session holds a client's recent requests and their results, to deduplicate commands. A command can appear in the log
// twice if its node did not know that the first proposal had succeeded.
type session struct {
	last  []completed // the most recent requests, in the order in which they were applied
	floor int64       // the highest request ID that was evicted from last

	usedAt uint64 `eddy:"-"` // orders the sessions by their last command
}

type completed struct {
	ID     int64  `json:"id"`
	Result Result `json:"result"`
	// Request is the fingerprint of the request. It is 0 if that is unknown, as in the snapshot of an earlier release.
	Request fingerprint `json:"request,omitempty" eddy:"-"`
}

// SessionMax is the number of requests remembered for each client. It exceeds the number that a client has in flight,
// because clients wait for each reply.
const SessionMax = 16

func (r *Result) size() int { return len(r.Value) + len(r.Text) }

// Apply executes a command from the log, unless its client has used its ID before, and returns its result.
func (s *Store) Apply(c *Command, bug Bug) Result {
	if c.Op == OpRead || c.Client == "" {
		return s.Perform(c)
	}

	client := s.useSession(c.Client)
	request := s.fingerprintOf(c)
	if bug != casTwice {
		i := slices.IndexFunc(client.last, func(done completed) bool { return done.ID == c.ID })
		if i >= 0 && request.differsFrom(client.last[i].Request) {
			// The error is definite: the ID stays in the session or below its floor, so no later copy is executed.
			text := fmt.Sprintf("%s has already used msg_id %d for another request, so this one has no effect: "+
				"use a new msg_id or client name, even after a restart", c.Client, c.ID)
			return Failure(maelstrom.MalformedRequest, text)
		}
		if i >= 0 && !client.last[i].discarded() {
			return client.last[i].Result
		}
		if i >= 0 || c.ID <= client.floor {
			text := fmt.Sprintf("request %d of %s is too old to determine whether it took effect", c.ID, c.Client)
			return Failure(maelstrom.Crash, text)
		}
	}

	r := s.Perform(c)
	s.remember(client, completed{c.ID, r, request})
	return r
}

// useSession returns the session of a client, which it creates if necessary, and marks it as the most recently used.
func (s *Store) useSession(name string) *session {
	client := s.sessions[name]
	if client == nil {
		client = &session{floor: -1}
		s.sessions[name] = client
	}

	s.uses++
	client.usedAt = s.uses
	return client
}

// remember adds a completed request to a session, and evicts the oldest one if the session is full.
func (s *Store) remember(client *session, done completed) {
	client.last = append(client.last, done)
	s.resultBytes += done.Result.size()

	if len(client.last) > SessionMax {
		client.floor = max(client.floor, client.last[0].ID)
		s.resultBytes -= client.last[0].Result.size()
		client.last = slices.Delete(client.last, 0, 1)
	}
	s.discardResults(client)
}

func (c *completed) discarded() bool { return c.Result.Failed && c.Result.size() == 0 }

// discardResults keeps the results of all sessions except current within their limit. It begins with the session that
// has been idle longest, and frees half of the limit, so that it rarely has to sort them.
func (s *Store) discardResults(current *session) {
	limit := limits.RaftResultBytes.Get()
	own := 0
	for i := range current.last {
		own += current.last[i].Result.size()
	}
	if s.resultBytes-own <= limit {
		return
	}

	for _, client := range s.clientsByUse() {
		if s.resultBytes-own <= limit/2 {
			return
		}
		for i, done := range s.sessions[client].last {
			if size := done.Result.size(); size > 0 {
				s.resultBytes -= size
				s.sessions[client].last[i].Result = Failure(maelstrom.Crash, "")
			}
		}
	}
}

// clientsByUse returns the names of the sessions in the order of their last commands.
func (s *Store) clientsByUse() []string {
	return slices.SortedFunc(maps.Keys(s.sessions), func(a, b string) int {
		return cmp.Compare(s.sessions[a].usedAt, s.sessions[b].usedAt)
	})
}

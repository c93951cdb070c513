//go:build check

package planted

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/cluster/network"
)

// store tracks the provenance of the values in lin-kv. A value consists of parts, such as the adds that make up a sum.
// A node declares the parts of each value that it writes, so the store knows exactly which write dropped which part.
type store struct {
	requests map[string]storeRequest // keyed by node and msg_id
	declared []string                // parts of the write that is being sent
	parts    map[string][]string     // current parts, by key
	seen     map[string][]string     // parts that a read returned, by node and msg_id
	dropped  []droppedPart
}

type storeRequest struct {
	key   string
	parts []string
}

type droppedPart struct {
	entry
	key string
}

func newStore() store {
	return store{requests: map[string]storeRequest{}, parts: map[string][]string{}, seen: map[string][]string{}}
}

func (s *store) observe(at time.Duration, m *network.Message) {
	if m.Src != "lin-kv" && m.Dest != "lin-kv" {
		return
	}
	body := decode[message](m.Body)
	if m.Dest == "lin-kv" {
		s.requests[fmt.Sprint(m.Src, "/", body.MsgID)] = storeRequest{string(body.Key), s.declared}
		return
	}
	id := fmt.Sprint(m.Dest, "/", body.InReplyTo)
	switch request := s.requests[id]; body.Type {
	case "read_ok":
		s.seen[id] = s.parts[request.key]
	case "write_ok":
		for _, part := range s.parts[request.key] {
			if !slices.Contains(request.parts, part) {
				s.dropped = append(s.dropped, droppedPart{entry{cause: overwritten, node: m.Dest, subject: part,
					at: at}, request.key})
			}
		}
		s.parts[request.key] = request.parts
	}
}

// lostUpdates returns the writes that dropped a part. Sets and counters are
// checked by their final state, so their parts count only if no later write
// restored them. The parts of other workloads have the form key/name.
func (s *store) lostUpdates() (all []entry) {
	for _, d := range s.dropped {
		if key, _, keyed := strings.Cut(d.subject, "/"); keyed {
			d.subject = key
			all = append(all, d.entry)
		} else if !slices.Contains(s.parts[d.key], d.subject) {
			all = append(all, d.entry)
		}
	}
	return all
}

// read reads a key from lin-kv. The reply includes the parts of the value.
func (n *node) read(key string, done func(reply *message)) {
	n.call("lin-kv", object{"type": "read", "key": key}, func(reply *message) {
		reply.Parts = n.store.seen[fmt.Sprint(n.id, "/", reply.InReplyTo)]
		done(reply)
	})
}

// write writes a value, which consists of the given parts, to lin-kv.
func (n *node) write(key string, value any, parts []string, done func()) {
	n.store.declared = parts
	n.call("lin-kv", object{"type": "write", "key": key, "value": value}, func(*message) { done() })
}

// with returns a copy of parts with part appended.
func with(parts []string, part any) []string {
	return append(slices.Clone(parts), fmt.Sprint(part))
}

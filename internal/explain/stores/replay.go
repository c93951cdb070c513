// Package stores replays the requests that nodes sent to Maelstrom's key-value stores, and finds three kinds of
// problem: a reply from a stale state, a write that overwrote a value its node had not read, and an add that was
// acknowledged although its cas had been rejected.
//
// It reads only the run's network journal. The model knows only the requests of clients, so this package pairs
// those of the nodes with their replies.
package stores

import (
	"slices"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/explain/claim"
	"eddy/internal/stored/model"
	"eddy/trace"
	"eddy/workload/history"
)

// Version is a value that a key held at some time.
type Version struct {
	Value string // empty if the key did not exist
	Node  string // the node that wrote it
	Since time.Duration
}

// Access is a request that a store has replied to.
type Access struct {
	At     time.Duration // time of the reply
	Node   string
	Store  string
	Key    string
	Type   string   // read, write or cas
	Reply  string   // name of the reply message
	Value  string   // the value read or written; empty if the key does not exist
	Wrote  bool     // whether this is a successful write, or a cas that changed the value
	Held   *Version // the key's value before the access; nil if it had never been written
	Knew   *Version // the value that the node had last read or written; nil if none
	From   string   // the value that a cas expects
	Failed bool     // whether the store replied with an error

	requested time.Duration // when the node sent it
	uncertain bool
	repeated  bool // whether a later write of the same value may have taken effect instead
}

type key struct{ store, name string }

// knowledge identifies one node's view of one key.
type knowledge struct {
	node string
	key
}

// pending is an access that awaits its reply, together with its key in replay.open.
type pending struct {
	id     string
	access *Access
}

// replay holds the state of the stores, and the version of each key that each node has last seen.
type replay struct {
	held  map[key][]*Version // recent versions of each key, oldest first
	knows map[knowledge]*Version
	open  map[string]*Access   // unanswered requests, keyed by node and msg_id
	sent  map[int64]pending    // requests in flight, keyed by network ID
	reads map[int64]*knowledge // read replies in flight, keyed by network ID
	saw   map[int64]*Version
	past  pastStates
}

// versionsMax is the number of versions that are kept for each key. seq-kv
// answers from one of its last 32 states.
const versionsMax = 32

// Replay calls each for every request to a key-value store, in the order of the
// store's replies, which is also the order in which the store executed them.
// The replay stops at the point from which only a sample of the messages was
// recorded.
func Replay(r *model.Run, each func(a *Access)) error {
	return ReplayUntil(r, claim.Forever, each)
}

// ReplayUntil is like [Replay], but includes only the replies up to and
// including the given time.
func ReplayUntil(r *model.Run, until time.Duration, each func(a *Access)) error {
	p := replay{
		held:  make(map[key][]*Version),
		knows: make(map[knowledge]*Version),
		open:  make(map[string]*Access),
		sent:  make(map[int64]pending),
		reads: make(map[int64]*knowledge),
		saw:   make(map[int64]*Version),
		past:  pastStates{doubts: make(map[key]*doubt), current: make(map[string]time.Duration)},
	}

	journal := claim.Recording{Run: r}
	for m := range journal.Messages(0, until) {
		switch {
		case m.Kind != trace.MessageSent && isStore(m.Dest):
			// Requests may share a msg_id or have none. A store replies to each before it receives the next.
			if q, known := p.sent[m.ID]; known && m.Kind == trace.MessageReceived {
				p.open[q.id] = q.access
			}
			delete(p.sent, m.ID)
		case m.Kind == trace.MessageReceived:
			if who := p.reads[m.ID]; who != nil {
				p.knows[*who] = p.saw[m.ID]
				delete(p.reads, m.ID)
				delete(p.saw, m.ID)
			}
		case m.Kind == trace.MessageSent && isStore(m.Dest):
			p.request(m)
		case m.Kind == trace.MessageSent && isStore(m.Src):
			if a := p.reply(m); a != nil {
				each(a)
			}
		}
	}
	return journal.Err
}

func isStore(id string) bool { return wire.IsService(id) && strings.HasSuffix(id, "-kv") }

// request records a request that a node has sent to a store.
func (p *replay) request(m *trace.Message) {
	a := &Access{Node: m.Src, Store: m.Dest, Key: canonical(m.Body, "key"), requested: m.At}
	a.Type, _ = jsontext.Text(jsontext.Field(m.Body, "type"))
	who := knowledge{m.Src, key{a.Store, a.Key}}
	a.Knew = p.knows[who]

	switch a.Type {
	case "write":
		a.Value = canonical(m.Body, "value")
		// Record the write before the store applies it, because the node's next
		// write may follow immediately.
		p.knows[who] = &Version{Value: a.Value, Node: a.Node, Since: m.At}
	case "cas":
		a.From = canonical(m.Body, "from")
		a.Value = canonical(m.Body, "to")
	}

	id := m.Src + "/" + string(jsontext.NonNull(m.Body, "msg_id"))
	p.open[id] = a
	p.sent[m.ID] = pending{id, a}
}

// reply returns the access that a store's message replies to, or nil.
func (p *replay) reply(m *trace.Message) *Access {
	id := m.Dest + "/" + string(jsontext.NonNull(m.Body, "in_reply_to"))
	a := p.open[id]
	if a == nil {
		return nil
	}
	delete(p.open, id)

	at := key{a.Store, a.Key}
	a.At = m.At
	a.Reply = m.Name()
	versions := p.held[at]
	if len(versions) > 0 {
		a.Held = versions[len(versions)-1]
	}

	typ, _ := jsontext.Text(jsontext.Field(m.Body, "type"))
	a.uncertain = p.past.doubts[at] != nil || a.Store == "lww-kv"
	a.Failed = typ == "error"

	switch {
	case typ == "write_ok" || typ == "cas_ok":
		// A cas from a value to the same value changes nothing unless it
		// creates the key, because seq-kv may compare it with an old state.
		a.Wrote = a.Type == "write" || a.From != a.Value || a.Held == nil
		if a.Wrote {
			p.write(a, versions)
		}
	case a.Type == "read":
		a.Value = canonical(m.Body, "value")
		p.past.read(a)
		p.reads[m.ID] = &knowledge{a.Node, at}
		p.saw[m.ID] = versionWith(versions, a.Value)
	}
	return a
}

// write applies a successful write or cas. versions holds the earlier values of its key.
func (p *replay) write(a *Access, versions []*Version) {
	if a.Store == "seq-kv" {
		p.past.write(a, versions)
	}

	at := key{a.Store, a.Key}
	if a.Held == nil || a.Held.Value != a.Value {
		versions = append(versions, &Version{a.Value, a.Node, a.At})
		p.held[at] = versions[max(0, len(versions)-versionsMax):]
	}
	if a.Type == "cas" {
		p.knows[knowledge{a.Node, at}] = versions[len(versions)-1]
	}
}

// versionWith returns the latest version that has the given value, or else a new version whose writer is unknown.
func versionWith(versions []*Version, value string) *Version {
	for _, v := range slices.Backward(versions) {
		if v.Value == value {
			return v
		}
	}
	return &Version{Value: value}
}

func canonical(body []byte, field string) string {
	value := jsontext.Field(body, field)
	if value == nil {
		return ""
	}
	return history.Canonical(value)
}

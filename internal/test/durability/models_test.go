//go:build check

package durability

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor/node/nodetest"
)

// model records the writes that a service has acknowledged. Any other write may or may not have taken effect,
// and so may a write that a rollback has abandoned.
type model interface {
	// write performs write number n on a node, and reports whether all its requests succeeded.
	write(c *cluster, id string, n int) bool
	// read returns a node's state in a form that is comparable between nodes, or an error if a write is missing.
	read(c *cluster, id string) (state string, err error)
}

// writeSet is a set of write numbers, with one bit for each. Later writes have lower bits.
type writeSet int64

// writesMax is the highest number in a writeSet. Every set is exact as a JSON number.
const writesMax = 52

func only(n int) writeSet         { return 1 << (writesMax - n) }
func upTo(n int) writeSet         { return only(0) - only(n) }
func (s writeSet) has(n int) bool { return n <= writesMax && s&only(n) != 0 }

func newModel(service string) model {
	return map[string]model{
		"unique-ids":      ids{},
		"broadcast":       &collection{add: `"type":"broadcast","message":%d`, list: listField("messages")},
		"g-set":           &collection{add: `"type":"add","element":%d`, list: listField("value")},
		"g-counter":       &sum{sign: 1},
		"pn-counter":      &sum{sign: -1},
		"kafka":           &logs{entries: map[string][][2]int64{}, committed: map[string]int64{}},
		"txn-rw-register": &registers{set: `"type":"txn","txn":[["w",%q,%d]]`, get: readInTxn},
		"lin-kv": &registers{set: `"type":"write","key":%q,"value":%d`, get: func(c *cluster, id, key string) string {
			fields := fmt.Sprintf(`"type":"read","key":%q`, key)
			if m := c.Call(id, fields); m != nil && (m.Type() == "read_ok" || m.Int("code") == maelstrom.KeyDoesNotExist) {
				return m.Text("value")
			}
			c.t.Fatalf("%s does not serve %s", id, fields)
			return ""
		}},
		"txn-list-append": &collection{add: `"type":"txn","txn":[["append","list",%d]]`, list: func(c *cluster, id string) []int {
			return decode[[]int](c, readInTxn(c, id, "list"))
		}},
		"lock": &locks{},
	}[service]
}

func decode[T any](c *cluster, text string) (value T) {
	if err := json.Unmarshal([]byte(text), &value); err != nil {
		c.t.Fatalf("cannot decode %q: %v", text, err)
	}
	return value
}

func readInTxn(c *cluster, id, key string) string {
	m := c.Must(id, fmt.Sprintf(`"type":"txn","txn":[["r",%q,null]]`, key))
	return string(decode[[1][3]json.RawMessage](c, m.Text("txn"))[0][2])
}

// listField returns a function that reads a set from the given field of a read reply.
func listField(name string) func(*cluster, string) []int {
	return func(c *cluster, id string) []int {
		return slices.Sorted(slices.Values(decode[[]int](c, c.Must(id, `"type":"read"`).Text(name))))
	}
}

// ids holds the IDs that have been generated.
type ids map[string]bool

func (seen ids) write(c *cluster, id string, _ int) bool {
	m := c.request(id, `"type":"generate"`)
	if m == nil {
		return false
	}
	if seen[m.Text("id")] {
		c.t.Errorf("%s generated the ID %s again", id, m.Text("id"))
	}
	seen[m.Text("id")] = true
	return true
}

func (ids) read(*cluster, string) (string, error) { return "", nil }

// collection models a set or a list.
type collection struct {
	add   string // format of the request that adds an element
	list  func(c *cluster, id string) []int
	added []int
}

func (s *collection) write(c *cluster, id string, n int) bool {
	if c.request(id, s.add, n) == nil {
		return false
	}
	s.added = append(s.added, n)
	return true
}

func (s *collection) read(c *cluster, id string) (string, error) {
	all := s.list(c, id)
	added := slices.DeleteFunc(slices.Clone(s.added), c.abandoned.has)
	acknowledged := slices.DeleteFunc(slices.Clone(all), func(n int) bool { return !slices.Contains(added, n) })
	if !slices.Equal(acknowledged, added) {
		return "", fmt.Errorf("the elements are %v, but %v were acknowledged", all, added)
	}
	return fmt.Sprint(all), nil
}

// sum models a counter. Each write adds its own bit. Later deltas are smaller, so they never make up for a lost one.
type sum struct{ sign, added, unknown int64 }

func (s *sum) write(c *cluster, id string, n int) bool {
	bit := int64(only(n))
	if c.request(id, `"type":"add","delta":%d`, s.sign*bit) == nil {
		s.unknown |= bit
		return false
	}
	s.added |= bit
	return true
}

func (s *sum) read(c *cluster, id string) (string, error) {
	value := s.sign * c.Must(id, `"type":"read"`).Int("value")
	abandoned := int64(c.abandoned)
	if added := s.added &^ abandoned; value&^(s.unknown|s.added&abandoned) != added {
		return "", fmt.Errorf("the sum is %b, but %b was acknowledged", value, added)
	}
	return fmt.Sprint(value), nil
}

// registers models a key-value store. Each write overwrites its node's key, which shows a reused timestamp, and
// creates a key of its own.
type registers struct {
	set    string // format of the request that writes a key
	get    func(c *cluster, id, key string) string
	keys   []string
	writes map[string][]attempt
}

// attempt is a write of its number to a register.
type attempt struct {
	n            int
	acknowledged bool
}

func (r *registers) write(c *cluster, id string, n int) bool {
	if r.writes == nil {
		r.writes = map[string][]attempt{}
	}
	for _, key := range []string{id, strconv.Itoa(n)} {
		acknowledged := c.request(id, r.set, key, n) != nil
		r.writes[key] = append(r.writes[key], attempt{n, acknowledged})
		if !acknowledged {
			return false
		}
		if !slices.Contains(r.keys, key) {
			r.keys = append(r.keys, key)
		}
	}
	return true
}

func (r *registers) read(c *cluster, id string) (string, error) {
	var values []string
	for _, key := range r.keys {
		allowed := []string{"", "null"} // the last value that must have taken effect, and all later ones
		for _, w := range r.writes[key] {
			if w.acknowledged && !c.abandoned.has(w.n) {
				allowed = nil
			}
			allowed = append(allowed, strconv.Itoa(w.n))
		}
		value := r.get(c, id, key)
		if !slices.Contains(allowed, value) {
			return "", fmt.Errorf("key %s is %s, expected one of %v", key, value, allowed)
		}
		values = append(values, value)
	}
	return strings.Join(values, ","), nil
}

// logs models kafka. Each write appends to the keys of logKeys, and to a key of its own, whose offset it commits.
type logs struct {
	keys      []string
	entries   map[string][][2]int64 // offsets and messages
	committed map[string]int64
}

// logKeys are several keys, so that they have different owners.
var logKeys = []string{"a", "b", "c", "d"}

func (l *logs) write(c *cluster, id string, n int) bool {
	all := true
	for _, key := range logKeys {
		all = l.send(c, id, key, n) != nil && all
	}
	own := strconv.Itoa(n)
	m := l.send(c, id, own, n)
	if m == nil || c.request(id, `"type":"commit_offsets","offsets":{%q:%d}`, own, m.Int("offset")) == nil {
		return false
	}
	l.committed[own] = m.Int("offset")
	return all
}

func (l *logs) send(c *cluster, id, key string, n int) *nodetest.Message {
	if !slices.Contains(l.keys, key) {
		l.keys = append(l.keys, key)
	}
	m := c.request(id, `"type":"send","key":%q,"msg":%d`, key, n)
	if m != nil {
		l.entries[key] = append(l.entries[key], [2]int64{m.Int("offset"), int64(n)})
	}
	return m
}

// reusedOffset reports whether one of the newer writes was acknowledged at the same offset of a key as an older one.
func (l *logs) reusedOffset(newer, older writeSet) bool {
	for _, entries := range l.entries {
		for _, e := range entries {
			collides := func(other [2]int64) bool { return other[0] == e[0] && older.has(int(other[1])) }
			if newer.has(int(e[1])) && slices.ContainsFunc(entries, collides) {
				return true
			}
		}
	}
	return false
}

// poll returns all entries of a key.
func poll(c *cluster, id, key string) (all [][2]int64) {
	for from := int64(0); ; from = all[len(all)-1][0] + 1 {
		m := c.Must(id, fmt.Sprintf(`"type":"poll","offsets":{%q:%d}`, key, from))
		more := decode[map[string][][2]int64](c, m.Text("msgs"))[key]
		if len(more) == 0 {
			return all
		}
		all = append(all, more...)
	}
}

func (l *logs) read(c *cluster, id string) (state string, err error) {
	for _, key := range l.keys {
		polled := poll(c, id, key)
		for _, e := range l.entries[key] {
			if !slices.Contains(polled, e) && !c.abandoned.has(int(e[1])) {
				return "", fmt.Errorf("key %s has the entries %v, but %v was acknowledged", key, polled, e)
			}
		}
		listed := c.Must(id, fmt.Sprintf(`"type":"list_committed_offsets","keys":[%q]`, key)).Text("offsets")
		want, committed := l.committed[key]
		if committed && !c.abandoned.has(decode[int](c, key)) && listed != fmt.Sprintf(`{%q:%d}`, key, want) {
			return "", fmt.Errorf("the committed offsets are %s, but offset %d of key %s was acknowledged", listed, want, key)
		}
		state += fmt.Sprint(polled, listed)
	}
	return state, nil
}

// locks models the lock service. Each write briefly acquires a shared lock, whose tokens must increase, and keeps a
// lock of its own.
type locks struct {
	shared, held []grant
	interrupted  int // the last write that could not release the shared lock; a rollback can undo a release too
}

// grant is the token that write number n has obtained.
type grant struct {
	n     int
	token int64
}

func (l *locks) write(c *cluster, id string, n int) bool {
	const acquire = `"type":"acquire","lock":"shared","ttl_ms":1000`
	m := c.request(id, acquire)
	if m == nil && slices.ContainsFunc(l.shared, func(g grant) bool { return g.n == l.interrupted || c.abandoned.has(g.n) }) {
		c.Run(2 * time.Second) // A node measures a lease from the first request that it has blocked.
		m = c.request(id, acquire)
	}
	if m == nil {
		return false
	}
	token := m.Int("token")
	for _, g := range l.shared {
		if token <= g.token && !c.abandoned.has(g.n) {
			c.t.Errorf("%s granted token %d after token %d", id, token, g.token)
		}
	}
	l.shared = append(l.shared, grant{n, token})
	if c.request(id, `"type":"release","lock":"shared","token":%d`, token) == nil {
		l.interrupted = n
		return false
	}
	m = c.request(id, `"type":"acquire","lock":"%d","ttl_ms":600000`, n)
	if m != nil {
		l.held = append(l.held, grant{n, m.Int("token")})
	}
	return m != nil
}

func (l *locks) read(c *cluster, id string) (state string, err error) {
	for _, g := range l.held {
		if c.request(id, `"type":"renew","lock":"%d","token":%d`, g.n, g.token) != nil {
			state += fmt.Sprint(g)
		} else if !c.abandoned.has(g.n) {
			return "", fmt.Errorf("a lock is no longer held: %s", c.failure)
		}
	}
	return state, nil
}

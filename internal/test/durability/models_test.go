package durability

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"eddy/actor/node/nodetest"
)

// model records the writes that a service has acknowledged. Any other write may or may not have taken effect.
type model interface {
	// write performs write number n on a node, and reports whether all its requests succeeded.
	write(c *cluster, id string, n int) bool
	// read returns a node's state in a form that is comparable between nodes, or an error if a write is missing.
	read(c *cluster, id string) (state string, err error)
}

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
			return c.Must(id, fmt.Sprintf(`"type":"read","key":%q`, key)).Text("value")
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
	acknowledged := slices.DeleteFunc(slices.Clone(all), func(n int) bool { return !slices.Contains(s.added, n) })
	if !slices.Equal(acknowledged, s.added) {
		return "", fmt.Errorf("the elements are %v, but %v were acknowledged", all, s.added)
	}
	return fmt.Sprint(all), nil
}

// sum models a counter. Each write adds its own bit. Later deltas are smaller, so they never make up for a lost one.
type sum struct{ sign, added, unknown int64 }

func (s *sum) write(c *cluster, id string, n int) bool {
	bit := int64(1) << (24 - n)
	if c.request(id, `"type":"add","delta":%d`, s.sign*bit) == nil {
		s.unknown |= bit
		return false
	}
	s.added |= bit
	return true
}

func (s *sum) read(c *cluster, id string) (string, error) {
	value := s.sign * c.Must(id, `"type":"read"`).Int("value")
	if value&^s.unknown != s.added {
		return "", fmt.Errorf("the sum is %b, but %b was acknowledged", value, s.added)
	}
	return fmt.Sprint(value), nil
}

// registers models a key-value store. Each write overwrites its node's key, which shows a reused timestamp, and
// creates a key of its own.
type registers struct {
	set     string // format of the request that writes a key
	get     func(c *cluster, id, key string) string
	keys    []string
	allowed map[string][]string // for each key, the last acknowledged value and those with an unknown outcome
}

func (r *registers) write(c *cluster, id string, n int) bool {
	if r.allowed == nil {
		r.allowed = map[string][]string{}
	}
	value := strconv.Itoa(n)
	for _, key := range []string{id, value} {
		if c.request(id, r.set, key, n) == nil {
			r.allowed[key] = append(r.allowed[key], value)
			return false
		}
		r.allowed[key] = []string{value}
		if !slices.Contains(r.keys, key) {
			r.keys = append(r.keys, key)
		}
	}
	return true
}

func (r *registers) read(c *cluster, id string) (string, error) {
	var values []string
	for _, key := range r.keys {
		value := r.get(c, id, key)
		if !slices.Contains(r.allowed[key], value) {
			return "", fmt.Errorf("key %s is %s, expected one of %v", key, value, r.allowed[key])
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
			if !slices.Contains(polled, e) {
				return "", fmt.Errorf("key %s has the entries %v, but %v was acknowledged", key, polled, e)
			}
		}
		listed := c.Must(id, fmt.Sprintf(`"type":"list_committed_offsets","keys":[%q]`, key)).Text("offsets")
		want, committed := l.committed[key]
		if committed && listed != fmt.Sprintf(`{%q:%d}`, key, want) {
			return "", fmt.Errorf("the committed offsets are %s, but offset %d of key %s was acknowledged", listed, want, key)
		}
		state += fmt.Sprint(polled, listed)
	}
	return state, nil
}

// locks models the lock service. Each write briefly acquires a shared lock, whose tokens must increase, and keeps a
// lock of its own.
type locks struct {
	token int64    // the last token of the shared lock
	held  []string // the name and token of each lock that is kept, as fields of a request
}

func (l *locks) write(c *cluster, id string, n int) bool {
	m := c.request(id, `"type":"acquire","lock":"shared","ttl_ms":1000`)
	if m == nil {
		return false
	}
	if m.Int("token") <= l.token {
		c.t.Errorf("%s granted token %d after token %d", id, m.Int("token"), l.token)
	}
	l.token = m.Int("token")
	if c.request(id, `"type":"release","lock":"shared","token":%d`, l.token) == nil {
		return false
	}
	m = c.request(id, `"type":"acquire","lock":"%d","ttl_ms":600000`, n)
	if m != nil {
		l.held = append(l.held, fmt.Sprintf(`"lock":"%d","token":%d`, n, m.Int("token")))
	}
	return m != nil
}

func (l *locks) read(c *cluster, id string) (string, error) {
	for _, lock := range l.held {
		if c.request(id, `"type":"renew",%s`, lock) == nil {
			return "", fmt.Errorf("a lock is no longer held: %s", c.failure)
		}
	}
	return "", nil
}

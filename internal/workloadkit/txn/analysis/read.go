package analysis

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"eddy/workload/checker"
	"eddy/workload/history"
)

// Data is the kind of data that the transactions of a history operate on.
type Data uint8

// These are the kinds of data that [Check] supports.
const (
	Registers Data = iota + 1 // "w" replaces a key's value
	Lists                     // "append" adds to the end of a key's list
)

// writeName returns the name of the write operation in histories.
func (d Data) writeName() string {
	if d == Lists {
		return "append"
	}
	return "w"
}

// transaction is the parsed form of one transaction in a history.
type transaction struct {
	op        *history.Op // the completion, or the invocation if it never completed
	outcome   history.Type
	began     time.Duration
	invoked   int // position of the invocation in the history
	completed int // position of the completion, or -1 if there is none
	mops      []mop
}

// happened reports whether the transaction may have taken effect.
func (t *transaction) happened() bool { return t.outcome != history.Fail }

// mop is a micro-operation, which is one read or write in a transaction.
type mop struct {
	read  bool
	known bool    // for a read, whether its result is known
	null  bool    // a read returned null rather than an empty list
	key   int32   // key number; see the type values
	value int32   // the version written, or read from a register; initial if there is none
	list  []int32 // the versions that a read of a list returned
}

// last returns the version that a read saw. For a list, that is its last element.
func (m *mop) last(d Data) int32 {
	if d == Registers {
		return m.value
	}
	if len(m.list) == 0 {
		return initial
	}
	return m.list[len(m.list)-1]
}

// initial is the version of a key before the first write.
const initial = int32(-1)

// values assigns numbers to keys and to versions. A version is one value of one key. Keys and values are compared by
// their canonical form.
type values struct {
	names    checker.Interner // the keys
	texts    checker.Interner // the values of all keys
	versions []version

	// dense and others map a key and a value to a version number. They are needed only while the history is parsed. An
	// entry in dense holds the version number plus 1, or 0 if there is none. The map others holds the versions that
	// would make a key's slice in dense much longer than its number of versions.
	dense  [][]int32
	others map[version]int32
}

type version struct {
	key  int32
	text int32
}

func (v *values) key(raw json.RawMessage) int32 {
	id := v.names.ID(raw)
	if int(id) == len(v.dense) {
		v.dense = append(v.dense, nil)
	}
	return id
}

func (v *values) version(key int32, raw json.RawMessage) int32 {
	of := version{key, v.texts.ID(raw)}
	dense := v.dense[key]
	if int(of.text) < len(dense) && dense[of.text] > 0 {
		return dense[of.text] - 1
	}
	if id, known := v.others[of]; known {
		return id
	}

	id := int32(len(v.versions))
	v.versions = append(v.versions, of)

	const denseMin = 16
	if int(of.text) >= 2*len(dense)+denseMin {
		v.others[of] = id
		return id
	}
	if n := int(of.text) + 1 - len(dense); n > 0 {
		v.dense[key] = append(dense, make([]int32, n)...)
	}
	v.dense[key][of.text] = id + 1
	return id
}

// text returns a version's value as JSON.
func (v *values) text(id int32) string {
	if id == initial {
		return "null"
	}
	return v.texts.Texts[v.versions[id].text]
}

// reader parses the operations of a history into transactions.
type reader struct {
	data Data
	values

	txn   []mop   // operations of the transaction being parsed
	list  []int32 // elements of the read being parsed
	kept  slab[mop]
	lists slab[int32]
}

// slab copies short slices, packing many of them into one allocation.
type slab[T any] struct{ free []T }

const slabLength = 1 << 12

func (s *slab[T]) copy(part []T) []T {
	if len(part) > len(s.free) {
		s.free = make([]T, max(len(part), slabLength))
	}
	n := copy(s.free, part)
	kept := s.free[:n:n]
	s.free = s.free[n:]
	return kept
}

// read returns the transactions of a history in order of completion. Transactions that never completed come last.
func (r *reader) read(h history.History, pairs history.Pairing) ([]transaction, error) {
	r.others = map[version]int32{}
	all := make([]transaction, 0, len(h)/2+1)
	add := func(op *history.Op, outcome history.Type, invoked, completed int) error {
		t := transaction{op: op, outcome: outcome, began: h[invoked].Time, invoked: invoked, completed: completed}
		if err := r.mops(&t); err != nil {
			return fmt.Errorf("operation %d: %w", op.Index, err)
		}
		all = append(all, t)
		return nil
	}

	for i := range h {
		op := &h[i]
		if op.Process == history.Nemesis || op.Type == history.Invoke {
			continue
		}
		invoked, _ := pairs.Of(i)
		if err := add(op, op.Type, invoked, i); err != nil {
			return nil, err
		}
	}

	for i := range h {
		op := &h[i]
		if op.Process == history.Nemesis || op.Type != history.Invoke {
			continue
		}
		if _, completed := pairs.Of(i); !completed {
			if err := add(op, history.Info, i, -1); err != nil {
				return nil, err
			}
		}
	}
	return all, nil
}

// mops parses the operations of a transaction.
func (r *reader) mops(t *transaction) error {
	raw := t.op.Value
	if len(raw) == 0 || raw[0] != '[' {
		return fmt.Errorf(`its value is %.60s: expected a transaction such as [["r",1,null],[%q,2,3]]`,
			orNull(raw), r.data.writeName())
	}

	var failed error
	r.txn = r.txn[:0]
	history.EachElement(raw, func(element json.RawMessage) bool {
		m, err := r.mop(element, t.outcome == history.OK)
		r.txn = append(r.txn, m)
		failed = err
		return err == nil
	})
	t.mops = r.kept.copy(r.txn)
	return failed
}

func (r *reader) mop(raw json.RawMessage, ok bool) (mop, error) {
	name, key, value, whole := history.Mop(raw)
	if !whole {
		return mop{}, fmt.Errorf(`%.60s is neither a read nor a write: expected ["r",key,value] or [%q,key,value]`,
			raw, r.data.writeName())
	}

	m := mop{key: r.key(key), value: initial}
	f := strings.Replace(string(name), `":`, `"`, 1) // keywords may keep their colon
	switch {
	case f == `"r"`:
		m.read = true
		m.known = ok
		return m, r.result(&m, value)
	case f == `"`+r.data.writeName()+`"`:
		if r.data == Registers && string(value) == "null" {
			return m, fmt.Errorf("%.60s writes null, which is the value of an unwritten key: expected another value",
				raw)
		}
		m.value = r.version(m.key, value)
		return m, nil
	default:
		return m, fmt.Errorf(`%.60s is neither a read nor a write: expected "r" or %q, not %.20s; `+
			`is this history from another workload?`, raw, r.data.writeName(), f)
	}
}

// result parses the value that a read returned.
func (r *reader) result(m *mop, raw json.RawMessage) error {
	switch {
	case string(raw) == "null" || !m.known:
		m.null = r.data == Lists
	case r.data == Registers:
		m.value = r.version(m.key, raw)
	case raw[0] != '[':
		return fmt.Errorf("a read of key %s returned %.60s: expected a list or null", r.names.Texts[m.key], raw)
	default:
		r.list = r.list[:0]
		history.EachElement(raw, func(element json.RawMessage) bool {
			r.list = append(r.list, r.version(m.key, element))
			return true
		})
		m.list = r.lists.copy(r.list)
	}
	return nil
}

func orNull(raw json.RawMessage) json.RawMessage {
	if len(raw) == 0 {
		return json.RawMessage("null")
	}
	return raw
}

package serial

import (
	"slices"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/internal/services/txn"
)

// transaction is a client's list of operations, which are executed in order. See txn-list-append in Maelstrom's
// doc/workloads.md.
type transaction []txn.Mop

// parse parses a transaction. Any error is meant for the client.
func parse(text wire.Raw) (transaction, error) {
	var all []wire.Raw
	if err := wire.Unmarshal(text, &all); err != nil {
		return nil, node.Errorf(maelstrom.MalformedRequest, "txn: %.80s is not a list of operations", text)
	}

	t := make(transaction, len(all))
	for i, one := range all {
		var err error
		if t[i], err = txn.ParseMop(one, "append"); err != nil {
			return nil, err
		}
	}
	return t, nil
}

// reads reports whether a transaction is read-only.
func (t transaction) reads() bool {
	return !slices.ContainsFunc(t, func(m txn.Mop) bool { return !m.Reads() })
}

// lists is the state that transactions operate on: JSON lists, indexed by the canonical form of their keys.
type lists interface {
	get(key string) wire.Raw // returns nil if the key has no list
	put(key string, list wire.Raw)
}

// overlay buffers changes on top of other lists, without writing them through.
type overlay struct {
	below   func(key string) wire.Raw
	changed map[string]wire.Raw
}

func over(below func(key string) wire.Raw) overlay { return overlay{below, map[string]wire.Raw{}} }

func (o overlay) get(key string) wire.Raw {
	if list, changed := o.changed[key]; changed {
		return list
	}
	return o.below(key)
}

func (o overlay) put(key string, list wire.Raw) { o.changed[key] = list }

// execute executes the transaction and returns the result for the client.
func (t transaction) execute(on lists) wire.Raw {
	result := wire.Raw{'['}
	for i, m := range t {
		if i > 0 {
			result = append(result, ',')
		}

		value := m.Value
		if m.Reads() {
			value = on.get(m.Name)
			if value == nil {
				value = wire.Raw("null")
			}
		} else {
			on.put(m.Name, extended(on.get(m.Name), value))
		}
		result = m.AppendResult(result, value)
	}
	return append(result, ']')
}

// extended returns a copy of a list with one element appended. It copies because earlier trees may still use the list.
func extended(list, element wire.Raw) wire.Raw {
	longer := make(wire.Raw, 0, len(list)+len(element)+2)
	if len(list) <= len("[]") {
		longer = append(longer, '[')
	} else {
		longer = append(append(longer, list[:len(list)-1]...), ',')
	}
	return append(append(longer, element...), ']')
}

package txn

import (
	"fmt"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor/node"
	"eddy/actor/node/wire"
)

// Mop is a micro-operation, one step of a transaction that reads or changes a key. See Maelstrom's doc/workloads.md.
type Mop struct {
	F     string   // "r" for a read, or the name of the mutating operation, such as "w"
	Key   wire.Raw // the key as the client wrote it
	Name  string   // the key's canonical form
	Value wire.Raw
}

// ParseMop parses a micro-operation for a service that supports "r" and the mutating operation named by change. Any
// error is meant for the client.
func ParseMop(mop wire.Raw, change string) (Mop, error) {
	var m Mop
	var parts []wire.Raw
	if err := wire.Unmarshal(mop, &parts); err != nil || len(parts) != 3 {
		return m, malformed(`%.80s is not an operation: expected ["r",key,null] or [%q,key,value]`, mop, change)
	}
	if err := wire.Unmarshal(parts[0], &m.F); err != nil {
		return m, malformed(`%.80s is not an operation: expected "r" or %q at its start`, mop, change)
	}
	if m.F != "r" && m.F != change {
		return m, node.Errorf(maelstrom.NotSupported,
			"txn: %q is not an operation of this service: expected r or %s", m.F, change)
	}

	name, err := wire.Canonical(parts[1])
	if err != nil {
		return m, malformed("the key %.80s: %v", parts[1], err)
	}

	m.Key = parts[1]
	m.Name = string(name)
	m.Value = parts[2]
	return m, nil
}

func malformed(format string, args ...any) error {
	return node.Errorf(maelstrom.MalformedRequest, "txn: %s", fmt.Sprintf(format, args...))
}

// Reads reports whether the operation is a read.
func (m *Mop) Reads() bool { return m.F == "r" }

// AppendResult appends the completed operation to dst as JSON, with the value that it read or wrote.
func (m *Mop) AppendResult(dst, value []byte) []byte {
	dst = append(dst, `["`...)
	dst = append(dst, m.F...)
	dst = append(dst, `",`...)
	dst = append(dst, m.Key...)
	dst = append(dst, ',')
	dst = append(dst, value...)
	return append(dst, ']')
}

package txn

import (
	"bytes"

	"eddy/actor/node/wire"
)

// execution is the outcome of a transaction whose writes have not been applied yet.
type execution struct {
	reply  answered
	writes []written // in the order of the transaction
}

type written struct {
	write
	name string // the key's canonical form
	last bool   // this is the transaction's last write to the key
}

// execute executes a transaction without changing the registers. Reads see the transaction's own writes. Any error is
// meant for the client.
func (r *registers) execute(txn []wire.Raw) (execution, error) {
	x := execution{reply: answered{'['}}
	own := map[string]int{} // index of the last write to each key
	for i, mop := range txn {
		m, err := ParseMop(mop, "w")
		if err != nil {
			return x, err
		}

		value := m.Value
		last, wrote := own[m.Name]
		switch {
		case !m.Reads():
			if wrote {
				x.writes[last].last = false
			}
			own[m.Name] = len(x.writes)
			x.writes = append(x.writes, written{write{bytes.Clone(m.Key), bytes.Clone(value)}, m.Name, true})
		case wrote:
			value = x.writes[last].value
		default:
			value = r.read(m.Name)
		}

		if i > 0 {
			x.reply = append(x.reply, ',')
		}
		x.reply = m.AppendResult(x.reply, value)
	}

	x.reply = append(x.reply, ']')
	return x, nil
}

package kvstore

import (
	"eddy/actor/node/wire"
	"eddy/internal/actorkit/describe"
)

// DescribeCommands describes the data of an ordinary entry for a trace.
func DescribeCommands(d *describe.Description, data []byte) {
	var b Batch
	var err error
	if isBatch(data) {
		b, err = decodeBatch(data)
	} else {
		b.Commands, err = DecodeCommands(data)
	}
	d.AddIf(err != nil, "[invalid] entry")
	d.AddIf(len(data) == 0, "[empty] entry")
	d.Each("commands", len(b.Commands), func(i int) {
		switch c := &b.Commands[i]; c.Op {
		case OpRead:
			d.Add("{op} key {key}", c.Op, wire.Raw(c.Key))
		case OpWrite:
			d.Add("{op} key {key} = {value}", c.Op, wire.Raw(c.Key), c.To)
		case OpCAS:
			d.Add("{op} key {key} from {from} to {to}", c.Op, wire.Raw(c.Key), c.From, c.To)
		default:
			d.Add("{txn}", c.To)
		}
	})
}

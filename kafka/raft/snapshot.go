package raft

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/servicekit/stateful"
	"eddy/kafka/internal/protocol"
)

var _ stateful.Machine = (*machine)(nil)

// logHeader precedes the blocks of a log in a snapshot. It is a block too: stateful.Mark and a JSON object.
type logHeader struct {
	Key       string `json:"key"`
	Start     int64  `json:"start"`
	End       int64  `json:"end"`
	Committed int64  `json:"committed"`
	Blocks    int    `json:"blocks"`
}

var headerShape = wire.MustShapeOf[logHeader]()

func encodeHeader(l *log) []byte {
	text := jsontext.AppendString([]byte(string(stateful.Mark)+`{"key":`), l.key)
	text = jsontext.Object(text).Int("start", l.start).Int("end", l.end).Int("committed", l.committed).
		Int("blocks", int64(len(l.blocks)))
	return append(text, '}')
}

// Snapshot implements [stateful.Machine]. It copies no entries.
func (m *machine) Snapshot() stateful.Blocks {
	blocks := make(stateful.Blocks, 0, 2*len(m.logs))
	for _, l := range m.logs {
		if l.header == nil {
			l.header = encodeHeader(l)
		}
		blocks = append(blocks, l.header)
		for _, b := range l.blocks {
			blocks = append(blocks, slices.Clip(b.data))
		}
	}
	return blocks
}

// Restore implements [stateful.Machine]. It neither copies nor reads the entries.
func (m *machine) Restore(blocks stateful.Blocks) error {
	before := m.byKey
	m.logs = nil
	m.byKey = make(map[string]*log)

	for len(blocks) > 0 {
		var h logHeader
		if err := headerShape.Unmarshal(blocks[0][1:], &h); err != nil {
			return fmt.Errorf("the header of a log in a snapshot is invalid: %w", err)
		}
		if h.Blocks < 0 || h.Blocks >= len(blocks) {
			return fmt.Errorf("the log of key %q has %d blocks, but the snapshot ends after %d",
				h.Key, h.Blocks, len(blocks)-1)
		}

		l := m.logOf(h.Key)
		*l = log{key: h.Key, start: h.Start, end: h.End, committed: h.Committed, header: blocks[0]}
		for _, data := range blocks[1 : 1+h.Blocks] {
			digits, _, _ := bytes.Cut(data[1:], []byte(separator))
			first, err := strconv.ParseInt(string(digits), 10, 64)
			if err != nil {
				return fmt.Errorf("a block of key %q in a snapshot begins with %.20q, expected an offset",
					h.Key, digits)
			}
			l.blocks = append(l.blocks, block{first, slices.Clip(data)})
		}

		blocks = blocks[1+h.Blocks:]
		m.traceRestored(before[h.Key], l)
	}
	return nil
}

// traceRestored records what a snapshot has added to a log. before is nil for a new key.
func (m *machine) traceRestored(before, after *log) {
	if m.tracer == nil || !m.tracer.Traced() {
		return
	}

	before = cmp.Or(before, &log{committed: noCommit})
	for offset := max(before.end, after.start); offset < after.end; offset++ {
		protocol.TraceEntry(m.tracer, after.key, offset)
	}
	if after.committed > before.committed {
		protocol.TraceCommitted(m.tracer, after.key, after.committed)
	}
}

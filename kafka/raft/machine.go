package raft

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/servicekit/stateful"
	"eddy/kafka/internal/protocol"
)

// machine is the replicated state machine, which holds every log. No setting affects the offsets that it assigns, so
// nodes may differ in their settings.
type machine struct {
	config Config          `eddy:"-"`
	logs   []*log          // in order of creation
	byKey  map[string]*log `eddy:"-"`
	tracer stateful.Tracer `eddy:"-"` // nil until the replica has started
}

func newMachine(config Config) *machine {
	return &machine{config: config, byKey: make(map[string]*log)}
}

// TraceTo implements [stateful.Traced].
func (m *machine) TraceTo(replica stateful.Tracer) { m.tracer = replica }

// Check implements [kv.StateMachine]. Commands come only from the broker, which has validated the requests.
func (*machine) Check(command wire.Raw) (reads bool, err error) {
	return bytes.HasPrefix(command, []byte(verbPoll)) || bytes.HasPrefix(command, []byte(verbList)), nil
}

// Staleness implements [stateful.Machine].
func (m *machine) Staleness(command []byte) time.Duration {
	if bytes.HasPrefix(command, []byte(verbPoll)) {
		return m.config.Refresh
	}
	return 0
}

// Execute implements [kv.StateMachine]. It returns the encoded fields of the reply to the client.
func (m *machine) Execute(_ map[string]wire.Raw, command wire.Raw) wire.Raw {
	verb, object, _ := bytes.Cut(command, []byte(" "))
	switch string(verb) {
	case verbSend:
		return m.send(decodeSend(object))
	case verbCommit:
		m.commit(decodeOffsets(object))
		return nil
	case verbPoll:
		return m.poll(decodeOffsets(object))
	case verbList:
		return m.list(decodeOffsets(object))
	}
	panic(fmt.Sprintf("kafka: the Raft log has the unknown command %.40q: use the version of eddy that wrote it", verb))
}

// logOf returns the log of a key, and creates it if necessary.
func (m *machine) logOf(key string) *log {
	l := m.byKey[key]
	if l == nil {
		l = &log{key: key, committed: noCommit}
		m.byKey[key] = l
		m.logs = append(m.logs, l)
	}
	return l
}

func (m *machine) send(key string, value []byte) []byte {
	l := m.logOf(key)
	offset := l.append(value)
	protocol.TraceEntry(m.tracer, key, offset)
	if offset <= l.committed {
		l.trim(int64(m.config.Retention))
	}
	return protocol.Offset(offset).AppendFields(nil)
}

func (m *machine) commit(offsets []keyOffset) {
	for _, o := range offsets {
		l := m.logOf(o.key)
		advanced := l.commit(o.offset)
		if advanced {
			protocol.TraceCommitted(m.tracer, o.key, l.committed)
			l.trim(int64(m.config.Retention))
		}
	}
}

func (m *machine) poll(offsets []keyOffset) []byte {
	countMax := protocol.Share(m.config.PollCount, len(offsets))
	bytesMax := protocol.Share(m.config.PollBytes, len(offsets))
	var pages []protocol.KeyValue
	for _, o := range offsets {
		if l := m.byKey[o.key]; l != nil && o.offset < l.end {
			pages = append(pages, protocol.KeyValue{Key: o.key, Value: l.appendPage(nil, o.offset, countMax, bytesMax)})
		}
	}

	reply := []byte(`"msgs":{`)
	for _, p := range protocol.Fit(pages, m.config.PollBytes) {
		reply = append(protocol.AppendKey(reply, p.Key), p.Value...)
	}
	return append(reply, '}')
}

func (m *machine) list(keys []keyOffset) []byte {
	reply := []byte(`"offsets":{`)
	for _, k := range keys {
		if l := m.byKey[k.key]; l != nil && l.committed != noCommit {
			reply = strconv.AppendInt(protocol.AppendKey(reply, k.key), l.committed, 10)
		}
	}
	return append(reply, '}')
}

const shownLogs = 20

// View implements [stateful.Machine]. It shows the newest logs.
func (m *machine) View() string {
	lines := []string{fmt.Sprintf("%d keys", len(m.logs))}
	if len(m.logs) > shownLogs {
		lines = append(lines, "…")
	}
	for _, l := range m.logs[max(len(m.logs)-shownLogs, 0):] {
		line := fmt.Sprintf("%q: %d entries from offset %d", l.key, l.end-l.start, l.start)
		if l.committed != noCommit {
			line += fmt.Sprintf(", committed up to %d", l.committed)
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "\n")
}

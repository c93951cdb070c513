package explain

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/text/jsontext"
	"eddy/testbench"
	"eddy/testbench/cluster/network"
	"eddy/testbench/stored"
	"eddy/workload"
)

// follow repeats the run with one add marked, and returns where the mark
// appeared in reads and messages up to the given read.
func (m *marking) follow(read int, a add) (*sightings, map[int]int64, bool) {
	s := &sightings{marking: m, files: make(stored.Memory), carriers: make(map[int64]bool)}
	recording, err := stored.NewRecordingTo(s.files.Create, 0)
	if err != nil {
		return nil, nil, false
	}
	s.Recorder = recording
	counts, same := m.run(read, map[int]int64{a.nth: m.mark()}, s)
	if err := recording.Close(); err != nil || !same {
		return nil, nil, false
	}
	for i, op := range m.out.History {
		if count, isRead := counts[i]; isRead {
			s.shown = append(s.shown, sighting{op.Time, m.out.Meta.NodeOf(op.Process), count / m.mark(), true})
		}
	}
	slices.SortStableFunc(s.shown, func(a, b sighting) int { return cmp.Compare(a.at, b.at) })
	return s, counts, true
}

// sightings records where a marked add appears during a run.
type sightings struct {
	testbench.Recorder
	marking   *marking
	files     stored.Memory
	shown     []sighting     // ordered by time
	usesStore bool           // whether any node sent a request to a store
	received  []delivery     // deliveries to all nodes
	carriers  map[int64]bool // network IDs of the messages that carry the add, except those to clients
	lost      []delivery     // replies that were lost
}

// sighting is a read or message that reveals how many times a node has counted
// the add.
type sighting struct {
	at    time.Duration
	node  string
	times int64
	read  bool // true for a read, false for a message
}

// delivery is a message that a node received, or that was lost.
type delivery struct {
	at                  time.Duration
	id                  int64
	src, dest, typ      string
	request, answeredTo string // msg_id and in_reply_to
	carries             bool
}

func (s *sightings) delivery(at time.Duration, m *network.Message) delivery {
	return delivery{at, m.ID, m.Src, m.Dest, workload.ParseReply(m.Body).Type,
		string(jsontext.NonNull(m.Body, "msg_id")), string(jsontext.NonNull(m.Body, "in_reply_to")), s.carriers[m.ID]}
}

// has is the value of a field that is added to each recorded message that
// carries the marked add, so that package timeline can trace the add like any
// other value.
const has = `"the add"`

func (s *sightings) Sent(at time.Duration, m *network.Message) {
	if times := s.marking.times(m.Body); times > 0 {
		if !wire.IsClient(m.Dest) {
			s.carriers[m.ID] = true
		}
		if wire.IsNode(m.Src) {
			s.shown = append(s.shown, sighting{at: at, node: m.Src, times: times})
		}
		changed := *m
		changed.Body, changed.Reply = append([]byte(`{"has":`+has+","), m.Body[1:]...), nil
		m = &changed
	}
	s.usesStore = s.usesStore || wire.IsService(m.Dest)
	s.Recorder.Sent(at, m)
}

func (s *sightings) Received(at time.Duration, m *network.Message) {
	if wire.IsNode(m.Dest) {
		s.received = append(s.received, s.delivery(at, m))
	}
	s.Recorder.Received(at, m)
}

func (s *sightings) Lost(at time.Duration, m *network.Message, why string) {
	if d := s.delivery(at, m); d.answeredTo != "" {
		s.lost = append(s.lost, d)
	}
	s.Recorder.Lost(at, m, why)
}

// words describes a message, as in "gossip from n1 (message n1:17)".
func words(d delivery) string {
	if wire.IsNode(d.src) {
		return fmt.Sprintf("%s from %s (message %s:%d)", d.typ, d.src, d.src, d.id)
	}
	return d.typ + " from " + d.src
}

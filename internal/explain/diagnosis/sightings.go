package diagnosis

import (
	"fmt"
	"strconv"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/cluster/network"
	"eddy/internal/explain/claim"
	"eddy/internal/stored"
	"eddy/internal/stored/model"
	"eddy/internal/traceview/timeline"
	"eddy/testbench"
	"eddy/trace"
	"eddy/workload"
)

// follow repeats the run with one add marked, and returns where the mark
// appeared in reads and messages up to the given read.
func (m *marking) follow(read int, a add) (*sightings, map[int]int64, bool) {
	files := make(stored.Memory)
	recording, err := stored.NewRecordingTo(files.Create, 0)
	if err != nil {
		return nil, nil, false
	}

	s := &sightings{Recorder: recording, marking: m, sent: make(map[int64]time.Duration)}
	counts, same := m.run(read, map[int]int64{a.nth: m.mark()}, s)
	if err := recording.Close(); err != nil || !same {
		return nil, nil, false
	}

	held, err := trace.Held(files.Texts(), nil)
	s.run = model.Of(held)
	return s, counts, err == nil
}

// sightings records where a marked add appears during a run.
type sightings struct {
	testbench.Recorder
	marking   *marking
	run       *model.Run
	usesStore bool                    // whether any node sent a request to a store
	received  []delivery              // deliveries of the add to nodes
	sent      map[int64]time.Duration // when each message was sent, keyed by network ID
	lost      []delivery              // replies that were lost
}

// delivery is a message that a node received, or that was lost.
type delivery struct {
	at, sent           time.Duration
	id                 int64
	src, dest, typ     string
	request, inReplyTo string // msg_id and in_reply_to
	times              int64  // how many times the message includes the add
}

func (s *sightings) delivery(at time.Duration, m *network.Message) delivery {
	return delivery{
		at:        at,
		sent:      s.sent[m.ID],
		id:        m.ID,
		src:       m.Src,
		dest:      m.Dest,
		typ:       workload.ParseReply(m.Body).Type,
		request:   string(jsontext.NonNull(m.Body, "msg_id")),
		inReplyTo: string(jsontext.NonNull(m.Body, "in_reply_to")),
		times:     s.marking.times(m.Body),
	}
}

// has is the value of a field that is added to each recorded message that
// carries the marked add, so that package timeline can trace the add like any
// other value.
const has = `"the add"`

func (s *sightings) Sent(at time.Duration, m *network.Message) {
	s.sent[m.ID] = at
	if s.marking.times(m.Body) > 0 {
		changed := *m
		changed.Body = append([]byte(`{"has":`+has+","), m.Body[1:]...)
		changed.Reply = nil
		m = &changed
	}

	s.usesStore = s.usesStore || wire.IsService(m.Dest)
	s.Recorder.Sent(at, m)
}

func (s *sightings) Received(at time.Duration, m *network.Message) {
	if wire.IsNode(m.Dest) && s.marking.times(m.Body) > 0 {
		s.received = append(s.received, s.delivery(at, m))
	}
	s.Recorder.Received(at, m)
}

func (s *sightings) Lost(at time.Duration, m *network.Message, why string) {
	if d := s.delivery(at, m); d.inReplyTo != "" {
		s.lost = append(s.lost, d)
	}
	s.Recorder.Lost(at, m, why)
}

// words describes a message, as in "gossip from n1 (message n1/17)".
func (c *miscount) words(d delivery) string {
	if sent := c.sending(d); sent != nil && sent[0].Name != "" && wire.IsNode(d.src) {
		return fmt.Sprintf("%s from %s (message %s)", d.typ, d.src, sent[0].Name)
	}
	return d.typ + " from " + d.src
}

// useStoredNames gives transfers of the marked run, which has no trace, the names that they have in the stored run. A
// name becomes empty if that run has none.
func (c *miscount) useStoredNames(transfers []timeline.Transfer) {
	names := make(map[string]string) // by the name in an untraced run
	for m := range c.Messages(0, claim.Forever) {
		if m.Kind == trace.MessageSent && m.At == c.seen.sent[m.ID] {
			names[m.Src+":"+strconv.FormatInt(m.ID, 10)] = m.Name()
		}
	}

	for i := range transfers {
		transfers[i].Name = names[transfers[i].Name]
	}
}

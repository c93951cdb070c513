package claim

import (
	"slices"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/cluster/sockets"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/carriers"
	"eddy/trace"
)

// traffic describes how the nodes usually propagate values. It is the baseline
// for claims about a single value: a node can be blamed for not sending a value
// only if the recording shows how other values were sent.
type traffic struct {
	sockets bool
	values  map[string]*control // the first values that clients added
}

// control records how one of the baseline values was propagated.
type control struct {
	origin string
	added  time.Duration
	spread bool                     // whether a node other than origin returned it to a client
	sent   map[link][]time.Duration // the first transmissions on each link
}

type link struct{ src, dest string }

// These limits keep the size of the traffic summary independent of the length
// of the run.
const (
	controlsMax      = 500
	transmissionsMax = 3
)

// usualTraffic returns the summary of the run's traffic. The first call reads the journal.
func (r *Recording) usualTraffic() (*traffic, error) {
	if r.traffic != nil {
		return r.traffic, nil
	}

	t := &traffic{values: make(map[string]*control)}
	rule, err := r.Run.Files().Carriers()
	if err == nil {
		err = r.Run.Messages(func(m *model.Message) error {
			t.add(m.Message, r.Run.Files().Values, rule)
			return nil
		})
	}
	if err != nil {
		return nil, err
	}

	r.traffic = t
	return t, nil
}

// add updates the summary with a message. fields names the fields in which
// clients send values.
func (t *traffic) add(m *trace.Message, fields []string, rule *carriers.Rule) {
	if wire.IsService(m.Src) || wire.IsService(m.Dest) {
		return
	}

	if wire.IsClient(m.Src) {
		for _, field := range fields {
			value := string(jsontext.Field(m.Body, field))
			if value != "" && t.values[value] == nil && len(t.values) < controlsMax {
				t.values[value] = &control{origin: m.Dest, added: m.At, sent: make(map[link][]time.Duration)}
			}
		}
		return
	}

	if typ, _ := jsontext.Text(jsontext.Field(m.Body, "type")); sockets.IsPacket(typ) {
		t.sockets = true
		return
	}
	if len(t.values) == 0 {
		return
	}

	on := link{m.Src, m.Dest}
	toClient := wire.IsClient(m.Dest)
	rule.EachEvenIfQuoted(m.Body, func(number int, kind carriers.Kind) {
		switch c := t.values[rule.Values()[number]]; {
		case c == nil:
		case toClient:
			c.spread = c.spread || m.Src != c.origin
		case kind != carriers.Other && len(c.sent[on]) < transmissionsMax && !slices.Contains(c.sent[on], m.At):
			c.sent[on] = append(c.sent[on], m.At)
		}
	})
}

// opaque reports whether values travel in a form that the recording does not show: over the nodes' own sockets, through
// a store, or in an encoding such as a bitmap.
func (t *traffic) opaque() bool {
	spread := 0 // the number of values that reached another node
	seen := 0   // the number of those that a message between nodes shows
	for _, c := range t.values {
		if c.spread {
			spread++
			seen += min(1, len(c.sent))
		}
	}
	return t.sockets || 2*seen < spread
}

// routine reports whether the action is part of the node's usual work. It
// returns false if other values with the same origin reach the peer, but never
// from this node.
func (t *traffic) routine(a *Action) bool {
	others := false
	for _, c := range t.values {
		if c.origin != a.Origin {
			continue
		}
		for on := range c.sent {
			if on == (link{a.Node, a.Peer}) {
				return true
			}
			others = others || on.dest == a.Peer
		}
	}
	return !others
}

// samplesMin is the number of samples needed to estimate how soon a node
// usually sends a value.
const samplesMin = 3

// due returns the time by which a node that behaves as usual would have sent
// the value, or [Forever] if that is unknown. If the action is a retransmission
// and nodes never retransmit, it returns a time before the action's period.
func (t *traffic) due(a *Action) time.Duration {
	var delays []time.Duration
	for _, c := range t.values {
		for on, times := range c.sent {
			switch {
			case a.Retransmit && len(times) > 1:
				delays = append(delays, times[len(times)-1]-times[len(times)-2])
			case !a.Retransmit && (on.src == a.Node || on.src == c.origin):
				delays = append(delays, times[0]-c.added)
			}
		}
	}

	switch {
	case a.Retransmit && len(delays) == 0 && len(t.values) > 0:
		return a.From - 1
	case len(delays) < samplesMin:
		return Forever
	}

	slices.Sort(delays)
	return a.From + 2*delays[len(delays)*9/10] + Slack // Ignore the longest delays, which may include a restart.
}

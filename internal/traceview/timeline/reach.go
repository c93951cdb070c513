package timeline

import (
	"fmt"
	"slices"

	"eddy/actor/node/wire"
	"eddy/internal/base/prose"
	"eddy/internal/explain/claim"
	"eddy/internal/stored/model"
	"eddy/trace"
	"eddy/workload/report"
)

// holdersNamed is the largest number of nodes that a description of a value's reach lists.
const holdersNamed = 6

// reach describes how far a value spread. It is the last resort if no single link can be blamed, for example because
// no message ever travels from the nodes that have the value towards the one that misses it. It returns nil if the
// value may have spread further in a form that was not recognised.
func (m *absence) reach() []claim.Claim {
	k := m.checker
	if m.key != "" || len(m.links) == 0 || len(k.Kills("", 0, claim.Forever)) > 0 {
		return nil
	}

	var holders []string
	for _, a := range m.Learned {
		if !slices.Contains(holders, a.Node) {
			holders = append(holders, a.Node)
		}
	}

	var lost []Transfer // on the way to other nodes
	for _, t := range m.Transfers {
		switch {
		case slices.Contains(holders, t.Dest):
		case t.Lost == "":
			return nil
		default:
			lost = append(lost, t)
		}
	}

	// Every message that left the holders with an equal number, in whatever field, must be one of the lost ones.
	outgoing := 0
	err := k.Run.Messages(func(msg *model.Message) error {
		if !wire.IsNode(msg.Src) || wire.IsClient(msg.Dest) {
			return nil
		}
		if slices.Contains(holders, msg.Dest) || !slices.Contains(holders, msg.Src) {
			return nil
		}

		if _, found := findAnywhere(msg.Body, []byte(m.Value)); found {
			outgoing++
		}
		return nil
	})
	if err != nil || outgoing != len(lost) {
		return nil
	}

	text := fmt.Sprintf("it reached only %d nodes", len(holders))
	if len(holders) <= holdersNamed {
		text = "it reached only " + prose.And(holders)
	}

	if len(lost) == 0 {
		text += ", and was never sent to any other node"
	} else {
		t := lost[0]
		text += fmt.Sprintf(". %s sent it to %s at %s, but the message was %s."+
			" In total, it was sent to other nodes in %s, and never arrived",
			t.Src, t.Dest, report.Seconds(t.Written), trace.LossWords(t.Lost),
			report.Plural(len(lost), "message", "messages"))
	}

	return []claim.Claim{{
		Mechanism: claim.NotSent,
		Detail:    string(NotSent),
		Text:      text,
		Events:    []claim.Event{m.eventOf(m.Learned[0])},
		Omission:  &claim.Action{Until: claim.Forever},
	}}
}

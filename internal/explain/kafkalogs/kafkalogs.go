// Package kafkalogs explains failed runs of the kafka workload from their messages.
//
// It first finds the earliest wrong reply to a client: a second send with the
// same offset, or a poll that contradicts the sends. A user can verify such a
// reply without understanding the checker. It then looks at what the nodes read
// from and wrote to the key-value stores for the sends concerned. Messages do
// not show which request a store access belongs to, so the text states only
// what a node did while a request was open.
package kafkalogs

import (
	"slices"

	"eddy/internal/explain/claim"
)

// finding is a wrong reply, and what the messages show about its cause.
type finding struct {
	text  string // one or more complete sentences
	kind  string // becomes the detail of the claim if no cause is found
	reply *request
	send  *request // the send whose entry the reply is missing or contradicts; may be nil
	// causes holds the possible continuations of text, the most specific one first.
	causes []claim.Claim
	// evident is set if the wrong reply makes the mistake obvious by itself, as
	// an unsorted poll does.
	evident bool
}

// Claims proposes explanations for the first wrong reply. It considers only replies that can lead to one of the given
// anomalies, which the checker has found. If the last claim has no mechanism, it gives only the facts.
func Claims(r *claim.Recording, anomalies []string) []claim.Claim {
	t := readTraffic(r)
	t.anomalies = anomalies
	f := t.firstWrongReply()
	if f == nil {
		return nil
	}

	last := claim.Claim{Detail: f.kind}
	if f.evident {
		last.Mechanism = claim.WrongReply
	}

	all := append(f.causes, last)
	for i := range all {
		c := &all[i]
		c.Text = f.text + c.Text
		c.Request = f.reply.ID

		// The timeline of a send shows what became of its entry. A poll's timeline helps only if the poll itself went
		// wrong.
		blamesPoll := i < len(f.causes) && (c.Mechanism == claim.StaleRead || c.Mechanism == claim.WrongReply)
		if f.send != nil && !blamesPoll {
			c.Send = f.send.ID
		}
		if !t.usesStore { // Otherwise the text lists the accesses.
			c.Open = claim.Span{Node: f.reply.node, From: f.reply.Sent, Until: f.reply.replied}
		}

		reply := claim.Event{Kind: claim.Sent, At: f.reply.replied, Src: f.reply.node, Name: f.reply.ID}
		c.Events = append(c.Events, reply)
	}
	return all
}

// found reports whether the checker has found one of the anomalies.
func (t *traffic) found(anomalies ...string) bool {
	return slices.ContainsFunc(anomalies, func(a string) bool { return slices.Contains(t.anomalies, a) })
}

// Package logs explains failed runs of the kafka workload from their messages.
//
// It first finds the earliest wrong reply to a client: a second send with the
// same offset, or a poll that contradicts the sends. A user can verify such a
// reply without understanding the checker. It then looks at what the nodes read
// from and wrote to the key-value stores for the sends concerned. Messages do
// not show which request a store access belongs to, so the text states only
// what a node did while a request was open.
package logs

import (
	"fmt"
	"slices"
	"time"

	"eddy/testbench/explain/internal/claim"
	"eddy/workload/report"
)

// finding is a wrong reply, and what the messages show about its cause.
type finding struct {
	text  string // one or more complete sentences
	reply *request
	// causes holds the possible continuations of text, the most specific one first.
	causes []claim.Claim
	// evident is set if the wrong reply makes the mistake obvious by itself, as
	// an unsorted poll does.
	evident bool
}

// Claims proposes explanations for the first wrong reply. It considers only replies that can lead to one of the given
// anomalies, which the checker has found. If the last claim has no mechanism, it gives only the facts.
func Claims(r *claim.Recording, anomalies []string) ([]claim.Claim, error) {
	t, err := readTraffic(r)
	if err != nil {
		return nil, err
	}
	t.anomalies = anomalies
	f, err := t.firstWrongReply()
	if f == nil || err != nil {
		return nil, err
	}
	all := f.causes
	if f.evident {
		all = append(all, claim.Claim{Mechanism: claim.WrongReply})
	} else {
		all = append(all, claim.Claim{})
	}
	for i := range all {
		all[i].Text, all[i].Request = f.text+all[i].Text, f.reply.name
		if !t.usesStore { // Otherwise the text lists the accesses.
			all[i].Open = claim.Span{Node: f.reply.node, From: f.reply.sent, Until: f.reply.replied}
		}
		all[i].Events = append(all[i].Events, claim.Event{Kind: claim.Sent, At: f.reply.replied, Src: f.reply.node})
	}
	return all, t.err
}

// found reports whether the checker has found one of the anomalies.
func (t *traffic) found(anomalies ...string) bool {
	return slices.ContainsFunc(anomalies, func(a string) bool { return slices.Contains(t.anomalies, a) })
}

// killOf proposes as the cause the last kill of a node in the given period.
func (t *traffic) killOf(node string, from, until time.Duration) []claim.Claim {
	kills := t.Kills(node, from, until)
	if len(kills) == 0 {
		return nil
	}
	kill := kills[len(kills)-1]
	return []claim.Claim{{Mechanism: claim.Kill, Fault: &kills[0], Events: []claim.Event{kill},
		Text: fmt.Sprintf(" In between, %s was killed at %s.", node, report.Seconds(kill.At))}}
}

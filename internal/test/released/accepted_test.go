//go:build check

package released

import "strings"

// difference is a metric that may be worse than in a release.
type difference struct {
	release string // the entry has no effect once a later release exists, and should then be deleted
	metric  string
	applies func(setting) bool
	reason  string
}

// accepted lists the differences that are the price of a deliberate change. Restrict each to the settings that its
// reason explains.
var accepted = []difference{{
	release: "ea880980", metric: "p99 latency in ms",
	applies: func(s setting) bool {
		usesRaft := s.service == "lin-kv" || s.service == "lock" || s.strategy == "raft"
		isCutOff := strings.Contains(s.actions, "cut") || strings.Contains(s.actions, "deafen")
		return usesRaft && s.clientsPerNode > 32 && isCutOff
	},
	reason: "the slowest successes are the requests that wait at a Raft node when its cut heals. They can be older now, " +
		"because no window rejects them early, and because the earlier deadline shifts the waves in which clients retry",
}, {
	release: "ea880980", metric: "failures in %",
	applies: func(s setting) bool {
		return s.strategy == "chunks" && s.nodes == 5 && s.clientsPerNode == 300 && strings.Contains(s.actions, "latency 300")
	},
	reason: "on this slow network, a third of the transactions fail in either release. The window now rejects requests " +
		"earlier and for longer, although that does not help here, so about 39 % fail instead of 33 %",
}}

// acceptance returns the reason for which a metric may be worse than in the release, or an empty string.
func acceptance(list []difference, release, metric string, s setting) string {
	for _, d := range list {
		if d.release == release && d.metric == metric && d.applies(s) {
			return d.reason
		}
	}
	return ""
}

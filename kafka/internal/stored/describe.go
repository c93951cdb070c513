package stored

import (
	"eddy/internal/actorkit/describe"
	"eddy/kafka/internal/exchange"
)

// This file describes the messages and the decisions for traces; see package describe.

var topicNames = [numTopics]string{"entries", "committed offset", "start", "skipped entries"}

func (m storeReply) Describe(d *describe.Description) {
	d.Outcome(m.err, "request to lin-kv for the {topic} of key {key}", topicNames[m.topic], m.key)
}

func (t timerStoreRetry) Describe(d *describe.Description) {
	d.Add("retry the request for the {topic} of key {key}", topicNames[t.topic], t.key)
}

func (s *Strategy) LogDecisions(d *describe.Decisions) { s.peers.LogSilence(d) }

func (s *Strategy) logBypass(owner int, bypassed bool) {
	if s.decisions != nil && s.config.Fallback && owner != exchange.ThisNode {
		s.decisions.Bypass(s.peers.IDs()[owner], bypassed)
	}
}

func (s *Strategy) Offsets(key string) (end, committed int64) {
	return s.logs[key].chain.next, s.logs[key].chain.committed
}

package storm

import (
	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
)

// With latency or jitter, thousands of retry loops take turns, so each of them is slow to reach copiesMin. Their
// retries are therefore also counted together. A retry is futile if it repeats a request that has only been rejected,
// and its flow has made no progress since.

// addRetry counts a copy of c if it is a futile retry. Reads of a store do not count, because nodes poll keys that do
// not exist yet.
func (t *tally) addRetry(c *content, body []byte) {
	f := t.flows[c.flowKey]
	onlyRejected := c.rejected > 0 && c.rejected == c.replies
	polls := c.typ == "read" && wire.IsService(c.dest)
	if f == nil || !onlyRejected || polls {
		return
	}

	f.futile++
	t.futile++
	c.futile = true
	if c.example == "" {
		c.example = jsontext.Abbreviate(body, exampleBytesMax)
	}
}

// addSuccess notes a successful reply to c. Its flow has made progress if c had been rejected before. With a store, any
// success is progress, because the loser of a cas retries with other values.
func (t *tally) addSuccess(c *content) {
	if f := t.flows[c.flowKey]; f != nil && (c.failing > 0 || wire.IsService(c.dest)) {
		t.futile -= f.futile
		t.excused = min(t.excused, t.futile)
		f.futile = 0
	}
	c.failing = 0
	c.futile = false
}

// retriesInVain reports whether futile retries are a large part of the traffic. A quarter suffices, because a loop may
// send other requests too.
func (t *tally) retriesInVain() bool { return 4*t.futile >= t.compared }

// keepsRetrying reports whether there have been enough futile retries since the last fault to count as repetition.
func (t *tally) keepsRetrying(factor float64) bool {
	return float64(t.futile-t.excused) >= factor*repeatsMin && t.retriesInVain()
}

// retryLoops describes a storm of futile retries, and quotes the most frequent one. It returns nil for other storms.
func (t *tally) retryLoops() *Storm {
	c, _ := t.mostFrequent(func(c *content) bool { return c.futile })
	if c == nil || !t.retriesInVain() {
		return nil
	}

	s := t.repeated(c)
	if r := t.mostRejected(c.src, c.count); r != nil {
		s.Text += ". In all, " + r.describe("")
	}
	return s
}

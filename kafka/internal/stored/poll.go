package stored

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"eddy/kafka/internal/mailbox"
	"eddy/kafka/internal/msglog"
	"eddy/kafka/internal/pending"
)

const (
	// pollTimeout is the time after which a poll takes its missing pages from the cache.
	pollTimeout = time.Second
	// firstFetches is the number of keys that a poll fetches first. Each page that arrives allows two more, so a poll
	// of many keys adds little to a long queue for lin-kv.
	firstFetches = 32
)

// poll is a client's poll that is waiting for the pages of its keys.
type poll struct {
	strategy *Strategy
	request  mailbox.Poll
	limit    msglog.Budget // the limits of each page
	keys     []string      // in the order in which they are fetched
	waiting  *pending.Request

	hasArrived []bool // by key
	fetched    int    // the number of keys whose fetch has begun
	allowed    int    // the number of keys whose fetch may begin
	isFetching bool   // fetchMore is running
}

func (s *Strategy) Poll(c *mailbox.Context, m mailbox.Poll) {
	keys := slices.Sorted(maps.Keys(m.Body.Offsets))
	if len(keys) > firstFetches { // If the poll times out, the next one continues with the keys that it has not read.
		slices.SortStableFunc(keys, func(a, b string) int {
			return cmp.Compare(s.log(a).refreshedAt, s.log(b).refreshedAt)
		})
	}

	p := &poll{
		strategy:   s,
		request:    m,
		limit:      s.config.Poll.Share(len(keys)),
		keys:       keys,
		hasArrived: make([]bool, len(keys)),
		allowed:    firstFetches,
	}
	p.waiting = s.pending.Gather(c, &p.request, len(keys), min(pollTimeout, mailbox.TimeLeft(c, m)), p.finish)
	p.fetchMore(c)
}

// fetchMore fetches the keys that are allowed. A fresh page arrives before its fetch returns.
func (p *poll) fetchMore(c *mailbox.Context) {
	if p.isFetching {
		return
	}

	p.isFetching = true
	for p.fetched < min(p.allowed, len(p.keys)) {
		i := p.fetched
		p.fetched++
		p.strategy.log(p.keys[i]).fetch(c, p.part(i, func(pages []mailbox.KeyValue) {
			p.hasArrived[i] = true
			p.allowed += 2
			p.waiting.Deliver(i, pages, nil)
			p.fetchMore(c)
		}))
	}
	p.isFetching = false
}

// part returns the poll of the key with index i. It passes that key's page to done, or no page if there are no entries.
func (p *poll) part(i int, done func([]mailbox.KeyValue)) pendingPoll {
	return pendingPoll{p.request.Body.Offsets[p.keys[i]], p.limit, func(page []byte) {
		if page == nil {
			done(nil)
			return
		}
		done([]mailbox.KeyValue{{Key: p.keys[i], Value: page}})
	}}
}

// finish replies with the pages that have arrived, and takes the others from the cache.
func (p *poll) finish(pages []mailbox.KeyValue, _ error) {
	p.fetched = len(p.keys)
	for i, key := range p.keys {
		if !p.hasArrived[i] {
			part := p.part(i, func(cached []mailbox.KeyValue) { pages = append(pages, cached...) })
			part.serve(p.strategy.log(key).chain)
		}
	}
	p.request.Finish(pages, p.strategy.config.Poll.Bytes)
}

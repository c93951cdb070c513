package lock

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// Results records whether each lock had at most one holder at a time.
type Results struct {
	Valid        checker.Verdict `json:"valid?"`
	GrantCount   int             `json:"grant-count"`   // successful acquires
	HeldCount    int             `json:"held-count"`    // acquires that failed because the lock was held
	RenewCount   int             `json:"renew-count"`   // successful renews
	ReleaseCount int             `json:"release-count"` // successful releases

	// The following fields count the anomalies of each kind.
	OverlapCount int `json:"overlap-count"` // leases that started during another lease on the same lock
	OrderCount   int `json:"order-count"`   // tokens lower than one that was granted earlier
	RepeatCount  int `json:"repeat-count"`  // tokens granted more than once
	StaleCount   int `json:"stale-count"`   // renews and releases that succeeded with a superseded token
	// Stuck lists the locks that no client could acquire in the final phase.
	Stuck []string `json:"stuck"`
}

// Verdict returns Invalid if there is any anomaly.
func (r *Results) Verdict() checker.Verdict { return r.Valid }

// These are the values of Witness.Kind that the lock checker uses.
const (
	kindOverlap = "overlap"
	kindOrder   = "order"
	kindRepeat  = "repeat"
	kindStale   = "stale"
	kindStuck   = "stuck"
)

// grant is a successful acquire. The client holds the lock from the completion of the acquire until the lease expires
// or a release is invoked.
type grant struct {
	token         int64
	invoked, done *history.Op
	until         time.Duration
}

// use is a successful renew or release.
type use struct {
	token         int64
	invoked, done *history.Op
}

// lock holds the operations on one lock.
type lock struct {
	name   string
	grants []*grant
	uses   []use
	final  *history.Op // the last acquire after recovery
	usable bool        // an acquire after recovery succeeded
}

// check checks the history of each lock, using the times that the clients recorded.
func check(
	h history.History, pairs history.Pairing, _ checker.Options,
) (checker.WorkloadResults, []checker.Witness, error) {
	c := collection{results: &Results{Stuck: []string{}}, locks: map[string]*lock{}}
	for i := range h {
		if h[i].Process == history.Nemesis || h[i].Type != history.Invoke {
			continue
		}
		end, ended := pairs.Of(i)
		if !ended {
			continue
		}
		if err := c.take(&h[i], &h[end]); err != nil {
			return nil, nil, fmt.Errorf("operation %d: %w", h[end].Index, err)
		}
	}

	c.leases(h)
	for _, name := range slices.Sorted(maps.Keys(c.locks)) {
		if l := c.locks[name]; len(l.grants) > 0 || l.final != nil {
			c.checkOrder(l)
			c.checkOverlap(l)
			c.checkUses(l)
			c.checkLiveness(l)
		}
	}

	r := c.results
	r.Valid = checker.VerdictOf(r.OverlapCount+r.OrderCount+r.RepeatCount+r.StaleCount+len(r.Stuck) == 0)
	return r, c.witnesses, nil
}

// collection holds the operations on all locks, and the results of checking them.
type collection struct {
	results   *Results
	locks     map[string]*lock
	witnesses []checker.Witness
}

// take records an operation, given its invocation and its completion.
func (c *collection) take(invoke, end *history.Op) error {
	if len(end.Value) == 0 {
		return fmt.Errorf(`%s has no value: expected an object such as {"lock":"a","token":1,"ttl_ms":1000}`, end.F)
	}
	v, err := readValue(end.Value)
	if err != nil || v.Lock == "" {
		return fmt.Errorf("the value of %s is %.200s: expected an object with a lock name and, if applicable, a token",
			end.F, end.Value)
	}

	l := c.locks[v.Lock]
	if l == nil {
		l = &lock{name: v.Lock}
		c.locks[v.Lock] = l
	}
	ok := end.Type == history.OK
	if invoke.F == fAcquire && invoke.Final {
		l.final = end
		l.usable = l.usable || ok
	}

	switch {
	case !ok:
		if end.F == fAcquire && bytes.Contains(end.Error, []byte("precondition-failed")) {
			c.results.HeldCount++
		}
	case end.F == fAcquire:
		c.results.GrantCount++
		until := invoke.Time + time.Duration(v.TTLMs)*time.Millisecond
		l.grants = append(l.grants, &grant{v.Token, invoke, end, until})
	default:
		if end.F == fRenew {
			c.results.RenewCount++
		} else {
			c.results.ReleaseCount++
		}
		l.uses = append(l.uses, use{v.Token, invoke, end})
	}
	return nil
}

// leases computes when each grant ends. A successful renew extends the lease. The invocation of a release ends it,
// whatever the release's outcome.
func (c *collection) leases(h history.History) {
	type held struct {
		lock  string
		token int64
	}
	by := map[held]*grant{}
	for _, l := range c.locks {
		for _, g := range l.grants {
			by[held{l.name, g.token}] = g
		}
		for _, u := range l.uses {
			// Even a late renew extends the lease, because its success proves that no other client took the lock in
			// the meantime.
			if g := by[held{l.name, u.token}]; g != nil && u.done.F == fRenew {
				g.until = max(g.until, u.invoked.Time+leaseMs*time.Millisecond)
			}
		}
	}

	for _, op := range h {
		if op.Type != history.Invoke || op.F != fRelease {
			continue
		}
		v, _ := readValue(op.Value)
		if g := by[held{v.Lock, v.Token}]; g != nil {
			g.until = min(g.until, op.Time)
		}
	}
}

func byCompletion(a, b *grant) int { return cmp.Compare(a.done.Time, b.done.Time) }
func byInvocation(a, b *grant) int { return cmp.Compare(a.invoked.Time, b.invoked.Time) }

// highest returns a function that finds, among the grants completed before a given time, the one with the highest
// token, or nil.
func (l *lock) highest() func(before time.Duration) *grant {
	completed := slices.SortedStableFunc(slices.Values(l.grants), byCompletion)
	top := slices.Clone(completed)
	for i := 1; i < len(top); i++ {
		if top[i].token <= top[i-1].token {
			top[i] = top[i-1]
		}
	}

	return func(before time.Duration) *grant {
		n, _ := slices.BinarySearchFunc(completed, before, func(g *grant, at time.Duration) int {
			return cmp.Compare(g.done.Time, at)
		})
		if n == 0 {
			return nil
		}
		return top[n-1]
	}
}

// checkOrder finds tokens that were granted twice or out of order. A grant is out of order if a higher token had been
// granted before its acquire was invoked.
func (c *collection) checkOrder(l *lock) {
	first := map[int64]*grant{}
	for _, g := range l.grants {
		if before := first[g.token]; before != nil {
			c.results.RepeatCount++
			note := fmt.Sprintf("token %d of lock %s was granted twice", g.token, l.name)
			c.witness(kindRepeat, l, note, before.done, g.done)
			continue
		}
		first[g.token] = g
	}

	highest := l.highest()
	for _, g := range slices.SortedStableFunc(slices.Values(l.grants), byInvocation) {
		if h := highest(g.invoked.Time); h != nil && g.token < h.token {
			c.results.OrderCount++
			note := fmt.Sprintf("token %d of lock %s was granted after the higher token %d", g.token, l.name, h.token)
			c.witness(kindOrder, l, note, h.done, g.done)
		}
	}
}

// checkOverlap finds overlapping leases.
func (c *collection) checkOverlap(l *lock) {
	var longest *grant // among the earlier grants, the one that ends last
	for _, g := range slices.SortedStableFunc(slices.Values(l.grants), byCompletion) {
		if g.until <= g.done.Time {
			continue // the lease expired before the reply arrived
		}
		if longest != nil && g.done.Time < longest.until && g.token != longest.token {
			c.results.OverlapCount++
			note := fmt.Sprintf("lock %s was granted to token %d while token %d held it until %s",
				l.name, g.token, longest.token, report.Seconds(longest.until, g.done.Time))
			c.witness(kindOverlap, l, note, longest.done, g.done)
		}
		if longest == nil || g.until > longest.until {
			longest = g
		}
	}
}

// checkUses finds renews and releases that succeeded although a later token had been granted before their invocation.
func (c *collection) checkUses(l *lock) {
	highest := l.highest()
	for _, u := range l.uses {
		if h := highest(u.invoked.Time); h == nil || h.token <= u.token {
			continue
		}
		c.results.StaleCount++
		if len(c.witnesses) >= checker.WitnessesMax {
			continue
		}

		supersedes := func(g *grant) bool { return g.token > u.token && g.done.Time < u.invoked.Time }
		later := l.grants[slices.IndexFunc(l.grants, supersedes)]
		note := fmt.Sprintf("%s of lock %s was accepted with token %d after token %d was granted",
			u.done.F, l.name, u.token, later.token)
		c.witness(kindStale, l, note, later.done, u.done)
	}
}

// checkLiveness reports the lock as stuck if all of its final acquires failed.
func (c *collection) checkLiveness(l *lock) {
	if l.final != nil && !l.usable {
		c.results.Stuck = append(c.results.Stuck, l.name)
		c.witness(kindStuck, l, fmt.Sprintf("lock %s could not be acquired after recovery", l.name), l.final)
	}
}

func (c *collection) witness(kind string, of *lock, note string, ops ...*history.Op) {
	if len(c.witnesses) == checker.WitnessesMax {
		return
	}

	text, _ := json.Marshal(of.name)
	w := checker.Witness{Kind: kind, Value: text, Note: note, Keys: []string{of.name}}
	for _, op := range ops {
		w.Events = append(w.Events, *checker.EventOf(*op))
	}
	c.witnesses = append(c.witnesses, w)
}

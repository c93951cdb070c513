//go:build check

package overload

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor/node"
	"eddy/cli/builtin"
	"eddy/internal/cluster/network"
	"eddy/testbench/engine/sim"
)

const (
	// pairLength is how long the clients of a pair work. Faults begin in the first third of that time.
	pairLength = 66 * time.Second
	// maxDegradation is how long admission may make a node worse that is not overloaded.
	maxDegradation = 30 * time.Second
	// noTimeout is the value of [node.Options.ClientTimeout] with which a node rejects nothing, but its requests
	// still have their deadlines.
	noTimeout = 0
)

// pair holds two runs that differ only in whether their nodes may reject requests.
type pair struct {
	about         string
	with, without *requests
	// limit names the documented limit under which admission may do lasting harm. It is empty if there is none.
	limit string
	// luckyFrom and luckyTo enclose the time in which the elections of Raft decide how many requests are served.
	luckyFrom, luckyTo time.Duration
}

func TestAdmissionDoesNoLastingHarmToIdleNodes(t *testing.T) {
	pairs, alike, longest := 0, 0, time.Duration(0)
	all := seeds(10, 16, 36, 500)
	// The first six have found limits that lasted: on barriers, locks and a slow store. In the last, requests for a
	// lock wait for admission, so that their deadlines come early.
	for _, seed := range []uint64{15, 20, 33, 67, 248, 433, 1250188} {
		if *onlySeed == 0 && !slices.Contains(all, seed) {
			all = append(all, seed)
		}
	}
	for _, seed := range all {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 2))
			var p pair
			if r.IntN(4) == 0 {
				p = runService(t, seed, r)
			} else {
				p = runProgram(t, seed, r)
			}
			with, without, degraded := p.with.summary(0, pairLength), p.without.summary(0, pairLength), p.degradation()
			t.Logf("%s: %v with admission, %v without, %d limited, harm for %v", p.about, with, without, p.with.limited, degraded)
			switch {
			case degraded <= maxDegradation:
			case p.limit != "":
				t.Logf("accepted: %s", p.limit)
			default:
				t.Errorf("admission makes the node worse for %v", degraded)
			}
			if pairs, longest = pairs+1, max(longest, degraded); 100*min(with.served, without.served) >= 98*max(with.served, without.served) {
				alike++
			}
		})
	}
	t.Logf("%d of %d pairs serve within 2 %% of each other. The longest harm lasts for %v.", alike, pairs, longest)
}

// degradation returns the total time in which admission lets the nodes serve clearly fewer requests, or as many much
// more slowly.
func (p pair) degradation() (total time.Duration) {
	const span = 3 * time.Second
	for from := time.Duration(0); from < pairLength; from += span {
		if from+span > p.luckyFrom && from < p.luckyTo {
			continue
		}
		with, without := p.with.summary(from, from+span), p.without.summary(from, from+span)
		tolerance := 2 + without.served/10
		isSlower := with.median > 2*without.median+100*time.Millisecond && without.served > 0
		if with.served < without.served-tolerance || isSlower && with.served <= without.served+tolerance {
			total += span
		}
	}
	return total
}

// drawFaults returns up to three faults of different nodes. A fault of a peer of n0 may last until the end.
func drawFaults(r *rand.Rand, nodes int) (faults []fault) {
	for _, i := range r.Perm(nodes)[:min(r.IntN(4), nodes)] {
		f := fault{kind: pick(r, "pause", "pause", "cut", "cut", "slow"), node: fmt.Sprint("n", i), from: drawDuration(r, 2*time.Second, pairLength/3)}
		if nodes == 1 {
			f.kind = "pause"
		}
		if f.to = f.from + drawDuration(r, 500*time.Millisecond, 15*time.Second); i > 0 && f.kind != "pause" && r.IntN(2) == 0 {
			f.to = pairLength
		}
		faults = append(faults, f)
	}
	return faults
}

// runProgram runs a drawn program. It also checks that a declared type of request meets no limit.
func runProgram(t *testing.T, seed uint64, r *rand.Rand) pair {
	p := pick(r, programs...)(r)
	faults, latency := drawFaults(r, p.nodes), drawDuration(r, time.Millisecond, 200*time.Millisecond)
	noise := drawNoise(rand.New(rand.NewPCG(seed, 3)))
	run := func(timeout time.Duration, serve func(*node.Node)) *requests {
		c := newCluster(seed, p.nodes, timeout, serve)
		c.latency = latency
		c.addNoise(noise, rand.New(rand.NewPCG(seed, 4)))
		for _, f := range faults {
			c.inject(f)
		}
		p.clients(c)
		seen := c.run(pairLength)
		if remedy := fmt.Sprintf("n.MayWait(%q)", p.waits); seen.limited > 0 && !c.hasLoggedRemedy(remedy) {
			t.Errorf("%d requests are limited, but no warning names %s", seen.limited, remedy)
		}
		return seen
	}
	about := fmt.Sprintf("%s, latency %v, faults %v, noise %v", p.about, latency, faults, noise)
	result := pair{about: about, with: run(clientTimeout, p.serve), without: run(noTimeout, p.serve)}
	if p.isDeliberate && noise.lateEvery > 0 {
		result.limit = "without MayWait, requests that wait on purpose look like a backlog while other calls get late replies"
	}
	if p.isTooSlow {
		result.limit = "a store that replies to most calls too late looks like one with a backlog"
	}
	if slices.Equal(result.with.all, result.without.all) { // There is no limit even without the declaration.
		return result
	}
	declared := pair{without: result.without, with: run(clientTimeout, func(n *node.Node) {
		n.MayWait(p.waits)
		p.serve(n)
	})}
	if _, share := declared.with.offered(0, pairLength); declared.with.limited > 0 || declared.degradation() > 0 {
		t.Errorf("after MayWait, %d requests are limited, %.0f %% are served, and the harm lasts for %v", declared.with.limited, 100*share, declared.degradation())
	}
	return result
}

// runService runs one of Eddy's services with its default flags. It also checks that each request gets a reply in time.
func runService(t *testing.T, seed uint64, r *rand.Rand) pair {
	s := scenario{workload: pick(r, builtin.Services()...).Workload.Name, seed: seed, nodes: pick(r, 1, 2, 3, 3, 5)}
	if other := pick(r, subjects...); other.flags != starter && r.IntN(2) == 0 {
		s.subject = other
	}
	s.latencyMs, s.distribution = pick[int64](r, 1, 5, 20), pick(r, network.Distributions()...)
	clients, rate, burstAt := 2*((drawClients(r)+1)/2), logUniform(r, 10, 300), drawDuration(r, time.Second, pairLength/2)
	script := fmt.Sprintf("%v rate %.0f; %v rate %.0f; %v end", burstAt, rate*pick(r, 1.0, 20), burstAt+200*time.Millisecond, rate, pairLength)
	faults := drawFaults(r, s.nodes)
	script += actionsOf(faults, s)
	run := func(rejects bool) *requests {
		service, o := s.build(t)
		o.OpenLoop, o.Concurrency, o.Rate, o.TimeLimit, o.Actions = false, fmt.Sprint(clients, "n"), rate, 2*pairLength, parse(t, script)
		seen := newRequests(&o)
		config := sim.Simulation{Options: o, Actors: sim.Actors{Service: service}}.Config(nil)
		options := node.Options{ClientTimeout: noTimeout}
		if rejects {
			options.ClientTimeout = seen.timeout
		}
		config.Start = startWith(service, options)
		s.runUntil(t, o, config, &operationCounter{requests: seen, to: pairLength})
		return seen
	}
	p := pair{with: run(true), without: run(false), about: fmt.Sprintf("%s %s, %d nodes with %d clients each, latency %d ms %v, %s",
		s.workload, s.flags, s.nodes, clients, s.latencyMs, s.distribution, script)}
	// A slow network has a latency of at least Raft's election timeout, so leaders come and go (docs/lin-kv.md). Two
	// runs then differ that much even if neither rejects a request.
	for _, f := range faults {
		if f.kind == "slow" && s.usesRaft() {
			p.luckyFrom, p.luckyTo = min(cmp.Or(p.luckyFrom, f.from), f.from), max(p.luckyTo, f.to)
		}
	}
	p.with.expectReplies(t, func(q request) bool {
		return q.sent < pairLength-p.with.timeout && !slices.ContainsFunc(faults, func(f fault) bool {
			const setUp = 4 * time.Second // Actions count from the end of the set-up.
			return f.kind == "pause" && f.node == q.node && f.from-p.with.timeout <= q.sent && q.sent <= f.to+setUp
		})
	})
	return p
}

// actionsOf returns the actions of the test bench that inject the faults. A slow node slows down the whole network.
func actionsOf(faults []fault, s scenario) (script string) {
	slices.SortFunc(faults, func(a, b fault) int { return cmp.Compare(a.to, b.to) })
	cut := func(f fault, at time.Duration) string {
		var others []string
		for i := range s.nodes {
			if id := fmt.Sprint("n", i); id != f.node {
				others = append(others, id)
			}
		}
		return fmt.Sprintf("; %v cut %s %s", at, f.node, strings.Join(others, ","))
	}
	for i, f := range faults {
		switch f.kind {
		case "pause":
			script += fmt.Sprintf("; %v pause %s; %v resume %[2]s", f.from, f.node, f.to)
		case "slow":
			script += fmt.Sprintf("; %v latency %d; %v latency %d", f.from, 100*s.nodes, f.to, s.latencyMs)
		case "cut":
			script += cut(f, f.from) + fmt.Sprintf("; %v heal", f.to)
			for _, longer := range faults[i+1:] {
				if longer.kind == "cut" && longer.from < f.to {
					script += cut(longer, f.to)
				}
			}
		}
	}
	return script
}

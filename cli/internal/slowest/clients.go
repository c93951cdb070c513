package slowest

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"eddy/testbench/stored"
	"eddy/trace"
	"eddy/workload/history"
)

// Maelstrom's history, from which reports take their latencies, begins an operation before the client sends its
// request, and completes it after the reply has arrived. This file adds that time to the requests. The history does not
// name clients or messages, so requests are matched with operations by their times.

// operation is an operation of the history.
type operation struct {
	invoked, completed time.Duration
}

// thread is one of Maelstrom's workers. It executes one operation at a time, and sends their requests to one node.
type thread []operation

// threadsOf returns the threads of a run by their nodes. It returns nil unless Maelstrom has made the run, because the
// other engines record an operation and its messages at the same moments.
func threadsOf(r *trace.Run) (map[string][]thread, error) {
	made, _, _ := stored.ReadManifest(r.Dir) // Opening the run has reported a malformed file.
	workers, err := made.Layout().Workers()
	if made.Engine != "Maelstrom" || err != nil {
		return nil, nil
	}
	h, err := r.OpsSharing()
	if err != nil {
		return nil, err
	}
	all := make(map[int]thread)
	for _, op := range h {
		switch t := all[op.Process%workers]; {
		case op.Process == history.Nemesis:
		case op.Type == history.Invoke:
			all[op.Process%workers] = append(t, operation{invoked: op.Time})
		case len(t) > 0:
			t[len(t)-1].completed = op.Time
		}
	}
	byNode, nodeOf := make(map[string][]thread), made.Layout().NodeOf()
	for _, worker := range slices.Sorted(maps.Keys(all)) {
		byNode[nodeOf(worker)] = append(byNode[nodeOf(worker)], all[worker])
	}
	return byNode, nil
}

// around returns the operation during which a request was open, or nil.
func (t thread) around(r *Request) *operation {
	i, _ := slices.BinarySearchFunc(t, r.At+1, func(op operation, at time.Duration) int { return cmp.Compare(op.invoked, at) })
	if i == 0 || t[i-1].completed+slack < r.At+r.Latency || t[i-1].completed-t[i-1].invoked < r.Latency {
		return nil
	}
	return &t[i-1]
}

// requestsCompared is how many requests of a client identify its thread.
const requestsCompared = 64

// misfit measures how badly the operations of a thread fit the requests of a client.
func (t thread) misfit(requests []*Request) (sum time.Duration) {
	for _, r := range requests[:min(len(requests), requestsCompared)] {
		if op := t.around(r); op == nil {
			sum += time.Hour
		} else if r.Latency > 0 {
			sum += op.completed - op.invoked - r.Latency
		}
	}
	return sum
}

// addClientTimes sets the time inside the client for each request that is the only one of its operation.
func addClientTimes(threads map[string][]thread, requests []*Request) {
	byClient := make(map[place][]*Request)
	for _, r := range requests {
		client, _, _ := strings.Cut(r.ID, "/")
		byClient[place{r.Node, client}] = append(byClient[place{r.Node, client}], r)
	}
	for client, own := range byClient {
		if len(threads[client.node]) == 0 {
			continue
		}
		best := slices.MinFunc(threads[client.node], func(a, b thread) int { return cmp.Compare(a.misfit(own), b.misfit(own)) })
		byOperation := make(map[*operation][]*Request)
		for _, r := range own {
			byOperation[best.around(r)] = append(byOperation[best.around(r)], r)
		}
		for op, sent := range byOperation {
			if r := sent[0]; op != nil && len(sent) == 1 {
				inClient := op.completed - op.invoked - r.Latency
				r.beforeSend = min(r.At-op.invoked, inClient)
				r.afterReply = inClient - r.beforeSend
			}
		}
	}
}

// total returns the latency of a request that has not been explained yet, including the time inside the client.
func (r *Request) total() time.Duration { return r.beforeSend + r.Latency + r.afterReply }

// includeClient extends an explained request by the time inside the client.
func (r *Request) includeClient() {
	const where = "inside Maelstrom's client"
	if r.afterReply > 0 {
		r.Path = append(r.Path, Segment{Part: Network, Where: where, At: r.At + r.Latency, Took: r.afterReply})
	}
	if r.beforeSend > 0 {
		r.Path = slices.Insert(r.Path, 0, Segment{Part: Network, Where: where, At: r.At - r.beforeSend, Took: r.beforeSend})
	}
	r.Parts[Network] += r.beforeSend + r.afterReply
	r.At, r.Latency = r.At-r.beforeSend, r.total()
}

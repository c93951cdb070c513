package timeline

import (
	"bytes"
	"cmp"
	"slices"

	"eddy/internal/base/prose"
	"eddy/internal/stored/model"
	"eddy/workload/report"
)

// These constants keep an interleaving short.
const (
	rivalsShown      = 3  // other requests
	turnsShown       = 4  // steps of one request at one resource
	interleavedLines = 14 // all lines, including their headings
)

// interleaving holds the steps that other requests took at the resources of the followed one, while that was open.
type interleaving struct {
	own       uint64 // the root of the followed message
	resources []*resource
	requests  map[uint64]*model.Exchange // by root; a root without an entry is a timer, or is not in the trace
	omitted   int                        // the number of rivals that are not shown
}

// rival is a request or a timer that has used a resource concurrently with the followed request.
type rival struct {
	root     uint64
	crosses  bool // at some resource, one of the two took a step between two steps of the other
	likeness int  // see [likeness]
	distance int  // the smallest number of steps between one of its steps and the followed request's last step
}

// addInterleaving finds the other requests that a timeline shows.
func (s *Timeline) addInterleaving(m *model.Run, f *family) error {
	resources, own, err := s.resourcesOf(m, f)
	if err != nil || len(resources) == 0 {
		return err
	}

	in := &interleaving{own: own, resources: resources, requests: make(map[uint64]*model.Exchange)}
	roots := make(map[uint64]bool)
	for _, r := range resources {
		for _, t := range r.turns {
			roots[t.root] = true
		}
	}

	isRoot := func(q *model.Request, _ []byte) bool { return roots[f.hash([]byte(q.ID))] }
	err = m.Exchanges(isRoot, func(x *model.Exchange) error {
		x.Reply = bytes.Clone(x.Reply)
		in.requests[f.hash([]byte(x.ID))] = x
		return nil
	})

	if rivals := in.rivals(); len(rivals) > 0 {
		in.choose(rivals)
		s.interleaving = in
	}
	return err
}

// rivals returns all rivals, beginning with those that are most likely to use the same state as the followed request.
func (in *interleaving) rivals() []*rival {
	found := make(map[uint64]*rival)
	own := in.requests[in.own]
	for _, r := range in.resources {
		positions := r.positions()
		ours := positions[in.own]
		for root, theirs := range positions {
			if root == in.own {
				continue
			}

			crosses := theirs[0] < ours[len(ours)-1] && ours[0] < theirs[len(theirs)-1]
			overlaps := own != nil && in.requests[root] != nil && own.Overlaps(in.requests[root].Request)
			if !crosses && !overlaps {
				continue
			}

			distance := r.distance(r.nearest(theirs, 1)[0])
			if found[root] == nil {
				found[root] = &rival{root: root, likeness: likeness(own, in.requests[root]), distance: distance}
			}
			found[root].crosses = found[root].crosses || crosses
			found[root].distance = min(found[root].distance, distance)
		}
	}

	var all []*rival // The roots are random hashes, so only the steps give a deterministic order.
	for _, r := range in.resources {
		for _, t := range r.turns {
			if found[t.root] != nil {
				all = append(all, found[t.root])
				delete(found, t.root)
			}
		}
	}

	slices.SortStableFunc(all, func(a, b *rival) int {
		return cmp.Or(b.likeness+count(b.crosses)-a.likeness-count(a.crosses), a.distance-b.distance)
	})
	return all
}

// likeness counts what two requests have in common: their type, a key, and their result. Either may be nil. Nothing is
// then known about the state that it uses, so it ranks between similar and different requests.
func likeness(a, b *model.Exchange) int {
	if a == nil || b == nil {
		return 2
	}

	keys := keysOf(a.Body)
	if len(keys) > 0 && !slices.ContainsFunc(keys, func(key string) bool { return usesKey(b.Body, key) }) {
		return 0
	}
	return 1 + count(a.Type == b.Type) + count(bytes.Equal(project(a.Reply, ""), project(b.Reply, "")))
}

func count(holds bool) int {
	if holds {
		return 1
	}
	return 0
}

// choose keeps the steps of as many rivals as fit, and the resources that they have used.
func (in *interleaving) choose(rivals []*rival) {
	n := min(len(rivals), rivalsShown)
	for n > 1 && linesOf(in.with(rivals[:n])) > interleavedLines {
		n--
	}
	in.resources = in.with(rivals[:n])
	in.omitted = len(rivals) - n

	// A race needs several steps, so the shortest list is the least informative.
	for linesOf(in.resources) > interleavedLines {
		shortest := slices.MinFunc(in.resources, func(a, b *resource) int { return len(a.turns) - len(b.turns) })
		in.resources = slices.DeleteFunc(in.resources, func(r *resource) bool { return r == shortest })
	}
}

// with returns the resources that some rivals have used, with only their steps and those of the followed request.
func (in *interleaving) with(rivals []*rival) (shared []*resource) {
	for _, r := range in.resources {
		var kept []int
		positions := r.positions()
		for _, other := range rivals {
			kept = append(kept, r.nearest(positions[other.root], turnsShown)...)
		}
		if len(kept) == 0 {
			continue
		}

		kept = append(kept, r.nearest(positions[in.own], turnsShown)...)
		slices.Sort(kept)
		excerpt := &resource{name: r.name}
		for _, i := range kept {
			excerpt.turns = append(excerpt.turns, r.turns[i])
		}
		shared = append(shared, excerpt)
	}
	return shared
}

func linesOf(resources []*resource) (lines int) {
	for _, r := range resources {
		lines += 1 + len(r.turns)
	}
	return lines
}

// has reports whether a message is among the steps at the resources.
func (in *interleaving) has(id string) bool {
	return slices.ContainsFunc(in.resources, func(r *resource) bool {
		return slices.ContainsFunc(r.turns, func(t *turn) bool { return t.id == id })
	})
}

// write lists the steps at each resource, in the order in which it took them.
func (in *interleaving) write(p *Printer) {
	p.Line("")
	for _, r := range in.resources {
		p.Line("Interleaved at %s, in this order:", r.name)
		width := 0
		for _, t := range r.turns {
			width = max(width, len(in.label(t)))
		}
		for _, t := range r.turns {
			p.Line("%12s  %-4s %-*s  %s", report.Seconds(t.at), prose.ShortName(t.node), width, in.label(t), t.text)
		}
	}

	if in.omitted > 0 {
		p.Line("%12s  and the steps of %s", "…", report.Plural(in.omitted, "other", "others"))
	}
}

// label names the request to which a step belongs.
func (in *interleaving) label(t *turn) string {
	whose := "other"
	if t.root == in.own {
		whose = "this "
	}
	if q := in.requests[t.root]; q != nil {
		return whose + " request " + q.ID + " " + prose.ShortName(q.Type)
	}
	return whose + " work"
}

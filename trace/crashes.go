package trace

import (
	"cmp"
	"slices"

	"eddy/internal/workloadkit/exits"
	"eddy/internal/workloadkit/runfiles"
	"eddy/workload/checker"
)

// Crashes returns the time and cause of each node crash, starting with the earliest. It reads them from the run's
// results, because a node's log does not record when the node exited. It returns nil if the run has no results. Under
// Maelstrom, the time is that of the node's last activity, the order is that of [Run.Exits], and all crashes but one
// are [Failure.Suspected].
func (r *Run) Crashes() (all []Failure) {
	for _, exit := range r.storedExits() {
		all = append(all, Failure{
			At:        exit.At,
			Node:      exit.Node,
			Text:      exits.Text(exit.Stderr),
			Suspected: exit.Suspected,
			earliest:  exit.Vague,
		})
	}
	return all
}

// Exits returns the exits among the problems of the run, with the times that its files show. They are ordered by when
// each node had certainly exited, because a node that logs nothing may have been idle long before its exit. Exits is
// intended for Eddy's own analyses, and is not safe for concurrent use.
func (r *Run) Exits(problems []checker.Problem) []exits.Exit {
	all := exits.List(problems, r.LastActive)
	for i, exit := range all {
		if exit.Vague {
			all[i].By = r.goneBy(exit.Node, exit.At)
		}
	}
	slices.SortStableFunc(all, func(a, b exits.Exit) int { return cmp.Compare(a.By, b.By) })
	return all
}

func (r *Run) storedExits() []exits.Exit { return r.Exits(r.storedProblems()) }

func (r *Run) storedProblems() []checker.Problem {
	results := runfiles.ReadResults(r.Dir)
	return slices.Concat(results.Problems, results.Later)
}

// Doubts returns the values that were delivered to a node which exited or stopped replying, and that it is not known to
// have kept. It is intended for Eddy's own analyses. If there is such a node, the first call reads the journal.
func (r *Run) Doubts() (*exits.Doubts, error) {
	if r.doubts != nil {
		return r.doubts, nil
	}

	problems := r.storedProblems()
	exited := r.Exits(problems)
	silent := exits.Silent(problems)
	if len(exited)+len(silent) == 0 || len(r.Values) == 0 {
		r.doubts = new(exits.Doubts)
		return r.doubts, nil
	}

	rule, err := r.Carriers()
	if err != nil {
		return nil, err
	}
	doubts := exits.NewDoubts(exited, silent, rule)
	err = r.EachMessage(func(m *Message) error {
		switch m.Kind {
		case MessageSent:
			doubts.Sent(m.ID, m.At, m.Src, m.Dest, m.Name(), m.Body)
		case MessageReceived:
			doubts.Delivered(m.ID, m.At)
		}
		return nil
	})
	if err == nil {
		r.doubts = doubts
	}
	return doubts, err
}

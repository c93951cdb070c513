package trace

import (
	"cmp"
	"fmt"
	"slices"

	"eddy/internal/exits"
	"eddy/internal/runfiles"
	"eddy/internal/text/crash"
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
			Text:      exitText(&exit),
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

func (r *Run) storedExits() []exits.Exit {
	results := runfiles.ReadResults(r.Dir)
	return r.Exits(slices.Concat(results.Problems, results.Later))
}

// Doubts returns the values that were delivered to a node shortly before its exit, and that it is not known to have
// kept. It is intended for Eddy's own analyses. If a node has exited, the first call reads the network's journal.
func (r *Run) Doubts() (*exits.Doubts, error) {
	if r.doubts != nil {
		return r.doubts, nil
	}

	exited := r.storedExits()
	if len(exited) == 0 || len(r.Values) == 0 {
		r.doubts = new(exits.Doubts)
		return r.doubts, nil
	}

	rule, err := r.Carriers()
	if err != nil {
		return nil, err
	}
	doubts := exits.NewDoubts(exited, rule)
	err = r.EachMessage(func(m *Message) error {
		switch m.Kind {
		case MessageSent:
			doubts.Sent(m.ID, m.Src, m.Dest, m.Name(), m.Body)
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

// exitText returns the error with which a node exited. It does not present an ordinary log line as that error.
func exitText(exit *exits.Exit) string {
	if reason := crash.Error(exit.Stderr); reason != "" {
		return reason
	}
	if len(exit.Stderr) == 0 {
		return "exited"
	}
	return fmt.Sprintf("exited; the last line of its log was %q", crash.Reason(exit.Stderr))
}

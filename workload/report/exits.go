package report

import (
	"fmt"

	"eddy/internal/workloadkit/alike"
	"eddy/internal/workloadkit/exits"
	"eddy/workload/checker"
)

// foldExits shortens a list of the failures of nodes, which begins with the earliest. Of the exits that are alike,
// it keeps only the first, whose text then names the other nodes.
func foldExits(failures []checker.Problem) (folded []checker.Problem) {
	type failure struct {
		checker.Problem
		error string // empty unless the node exited and has a log
	}
	var all []failure
	for _, p := range failures {
		f := failure{Problem: p}
		if p.Kind == checker.Exit && len(p.Stderr) > 0 { // The engines have merged equal exits without a log.
			f.error = exits.Text(p.Stderr)
		}
		all = append(all, f)
	}

	sameError := func(a, b failure) bool { return a.error != "" && alike.Errors(a.error, b.error) }
	for group := range alike.Groups(all, sameError) {
		var nodes []string
		way := "the same"
		for _, f := range group {
			if f.error != group[0].error {
				way = "a similar"
			}
			nodes = append(nodes, f.Node)
			nodes = append(nodes, f.Others...)
		}

		earliest := group[0].Problem
		if len(group) > 1 {
			when := "at"
			if earliest.AfterFirst {
				when = "some time after"
			}
			earliest.Text += fmt.Sprintf(" %s exited in %s way; %s was the earliest, %s %s.",
				alike.Names(nodes), way, earliest.Node, when, Seconds(earliest.First))
		}
		folded = append(folded, earliest)
	}
	return folded
}

package main

// node is a row of the comparison.
type node struct {
	name  string
	flags string // the flags of the test, which has 8 s of load by default
	bin   string // the directory of a Go package, or starter; empty for Eddy's own service
	args  string // the arguments of the node
}

const (
	library  = "./internal/perf/fidelity/testdata/node"
	mistakes = "./internal/engine/native/testdata/mistakes"
	starter  = "starter" // the broadcast project of eddy new, which runs its own commands
	tree     = "--challenge 3d --topology tree4"
)

var nodes = []node{
	{"3d, ticker of 50 ms", tree, library, "tick 50ms"},
	{"3d, ticker of 100 ms", tree, library, "tick 100ms"},
	{"3d, ticker of 300 ms", tree, library, "tick 300ms"},
	{"3d, 100 ms from `topology`", tree, library, "tick-topology 100ms"},
	{"5 nodes, retry after 200 ms", tree + " --node-count 5 --rate 20", library, "retry 200ms"},
	{"3d, retry after 210 ms", tree, library, "retry 210ms"},
	{"3d, Eddy's `paced`", "--challenge 3d", "", "--strategy paced"},
	{"3e, Eddy's `batch`, tree", "--challenge 3e", "", "--strategy batch --topology tree:4 --interval 100ms"},
	{"3e, `eddy new`", "--challenge 3e", starter, ""},
	{"5b, Eddy's `cas`", "--challenge 5b", "", "--strategy cas"},
	{"4, racy sum", "--challenge 4 --time-limit 20", mistakes, "counter-shared-sum"},
	{"5b, racy offset", "--challenge 5b --rate 300", mistakes, "log-shared-offset"},
	{"6c, dirty reads", "--challenge 6c", library, "dirty"},
}

// Package workload defines workloads. A [Workload] specifies the operations that the clients of a run perform, how they
// interpret replies, and how the history is checked. Most workloads need only a [Generator], one [Call] for each kind
// of operation, and a [checker.Checker].
//
// Each built-in workload is a subpackage that contains its generator, client, checker, results and challenges, and
// package [eddy/workload/builtin] lists them. Those that Maelstrom also has use the same names and values as Maelstrom.
// Other modules define workloads in the same way:
//
//	w := workload.Workload{
//		Name:         "ticket",
//		Checker:      checker.Checker{Fs: []string{"take"}, Check: check},
//		NewGenerator: workload.Always(workload.Repeating{F: "take"}),
//		Calls: []workload.Call{
//			{F: "take", Reply: workload.Schema{Type: "take_ok", Field: "number", Kind: workload.Integer}},
//		},
//	}
//
// A [Generator] creates operations. A [Client] turns an [Invocation] into requests, one [Step] at a time, and turns the
// replies into a [Completion]. A [Script] creates a worker's operations in the final phase. None of them performs I/O
// or reads a clock; package [eddy/testbench] drives them.
//
// The generator sets each operation's Value as JSON, and the call's Argument names the request field that holds it. The
// checker receives the history, which has an invocation and a completion for each operation. It returns the results and
// the witnesses, which are the operations that prove a failure.
package workload

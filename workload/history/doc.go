// Package history represents the history of a run: the operations of clients with their outcomes, and the injected
// faults. A [History] is a list of [Op] values, and [History.Pair] matches invocations with their completions.
//
// [ReadFile] reads Eddy's history.jsonl, Maelstrom's history.edn and other formats, which it recognises by their
// content. [ReadResults] reads Maelstrom's results.edn.
//
// The package also defines equality and order for values, which may be any JSON. Two values are equal if they have the
// same [Canonical] form, and [Compare] orders them. Like Clojure, and therefore Maelstrom, it distinguishes 1 from "1"
// and from 1.0, and ignores the order of an object's keys. Numbers are never rounded.
//
// Errors give the position in the file and what was expected there. Package [eddy/workload/checker] checks histories.
package history

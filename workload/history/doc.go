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
// # Large runs
//
// Each broadcast or g-set read returns all values, so history.jsonl stores reads of 16 KiB or more incrementally. With
// "eddy:list":3,"eddy:from":1500, the result is the first 1,500 elements of list 3 followed by "value", and it becomes
// the new list 3. See [FormatVersion]. If a node returns its values in a different order each time, every read is
// stored in full, which takes 7 GB for 100,000 operations.
//
// With more than 256 nodes, a partition is described by its nodes instead of its links: ["isolated", {"apart": [...]}]
// or ["isolated", {"ring": [...]}].
//
// # Errors
//
// Errors give the position in the file and what was expected there. Package [eddy/workload/checker] checks histories.
package history

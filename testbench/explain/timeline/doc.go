// Package timeline lists the events of a run in chronological order. [Follow] tracks a value, a message or a key,
// [List] shows the records that match a filter, and [Diff] shows two runs up to their first difference. The first two
// show the faults between the records.
//
// [TraceValue] collects everything that the files of a run record about one value, and [Explain] uses the result to
// find out why a node does not have the value.
//
// The package selects and words facts, but does not derive them. The outcome of a request, the fate of a message, the
// nodes that are missing a value, and the faults that affected a node or a link all come from package internal/model.
// A fault that a listing shows between its lines only happened at that time; one that a conclusion names has affected
// the nodes or the messages concerned. A reason for a missing value is a claim, which must pass the check of package
// internal/claim.
//
// The transcripts in testdata show each kind of conclusion for a small run.
package timeline

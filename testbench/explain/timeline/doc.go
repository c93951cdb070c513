// Package timeline lists the events of a run in chronological order. [Follow] tracks a value, a message or a key,
// [List] shows the records that match a filter, and [Diff] shows two runs up to their first difference. The first two
// show the faults between the records.
//
// [TraceValue] collects everything that the files of a run record about one value, and [Explain] uses the result to
// find out why a node does not have the value.
package timeline

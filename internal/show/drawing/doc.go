// Package drawing builds the page of a run. It turns the nodes' records, the network journal and the history (package
// trace) into charts of state over time, and into lanes, arrows, ticks and shaded regions (package picture).
//
// If there is a journal, an arrow between nodes shows when the message was sent and received, or why it was lost.
// Otherwise it shows what the two nodes recorded, and an arrow that stops halfway is a message that was never read.
//
// The page also lists the warnings and errors in the logs, in the same kinds as the summary of a run. It keeps at most
// 50 kinds of each level, the commonest and the rarest, and 10 lines of each kind, beginning with the first line of
// each node.
package drawing

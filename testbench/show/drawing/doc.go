// Package drawing builds the space-time diagram of a run. It turns the nodes' records, the network journal and the
// faults (package trace) into lanes, arrows, ticks and shaded regions (package picture).
//
// If there is a journal, an arrow between nodes shows when the message was sent and received, or why it was lost.
// Otherwise it shows what the two nodes recorded, and an arrow that stops halfway is a message that was never read.
package drawing

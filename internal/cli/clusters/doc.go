// Package clusters runs clusters of real processes in real time. Run it while nothing compiles, because the nodes have
// timeouts. It contains only tests.
package clusters

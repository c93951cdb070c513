package cluster

import (
	"slices"

	"eddy/internal/logformat/crash"
	"eddy/internal/logformat/logline"
	"eddy/internal/workloadkit/alike"
)

// logging is the port of a node whose standard error can be read while the node is running.
type logging interface {
	// LastStderr returns the last lines that the node has written to its standard error, without blank ones.
	LastStderr() []string
}

// runsOnEddy reports whether Eddy's runtime has written one of the last lines of the node's standard error. Such a
// node needs no advice about its output, which the runtime writes and flushes.
func (n *Node) runsOnEddy() bool {
	port, ok := n.Port.(logging)
	if !ok {
		return false
	}
	return slices.ContainsFunc(port.LastStderr(), func(line string) bool { return logline.FromRuntime([]byte(line)) })
}

// stderrIfSilent returns the end of a node's standard error, if the node is running but has not replied to init or
// topology. Among lines that differ only in their numbers, it keeps the last, so that the lines of a retry loop do not
// displace the error that preceded them.
func (n *Node) stderrIfSilent() []string {
	port, ok := n.Port.(logging)
	if !ok || !n.setupSilent {
		return nil
	}

	var distinct []string
	seen := make(map[string]bool)
	for _, line := range slices.Backward(crash.Condense(port.LastStderr())) {
		form := alike.WithoutNumbers(line)
		if !seen[form] {
			seen[form] = true
			distinct = append(distinct, line)
		}
	}

	slices.Reverse(distinct)
	return crash.Excerpt(distinct, stderrLines)
}

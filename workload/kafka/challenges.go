package kafka

import (
	"strconv"

	"eddy/workload"
	"eddy/workload/report"
)

// These are the allowances of the targets, which keep a slow machine from failing a correct node.
const (
	// messagesAllowed covers two nodes that each send a batch every 100 ms, which makes 400 messages at any rate, or
	// 600 if the final polls take all their time. A node that sends a message for each operation exceeds it even at a
	// tenth of the challenge's rate.
	messagesAllowed = 1000

	// failuresAllowedPerNode covers two stalls that outlast the timeouts of both clients of a node. A node that keeps
	// losing requests causes twice as many timeouts.
	failuresAllowedPerNode = 4
)

// challenges returns Fly.io's challenges with the targets that Eddy adds to them.
func challenges() []workload.Challenge {
	messages := added(report.ServerMessagesPerOp(0.1), messagesAllowed)
	return []workload.Challenge{challenge("5a", 1), challenge("5b", 2), challenge("5c", 2, messages)}
}

// challenge returns a challenge that has a target for failed operations, followed by the given targets. It is lenient,
// because a solution may let the last commit win, so that a committed offset moves backwards.
func challenge(number string, nodes int, targets ...report.Target) workload.Challenge {
	failures := added(report.NotOK(500), nodes*failuresAllowedPerNode)
	return workload.Challenge{
		Number: number,
		Flags: []string{
			"node-count=" + strconv.Itoa(nodes), "concurrency=2n",
			"time-limit=20", "rate=1000", "official-clients=true",
		},
		Targets: append([]report.Target{failures}, targets...),
		Lenient: true,
	}
}

// added marks a target as Eddy's addition to one of Fly.io's challenges, which set no numbers for kafka.
func added(t report.Target, allowance int) report.Target {
	t.SetBy = "Eddy"
	t.AddedTo = "Fly.io's challenge"
	t.Allowance = allowance
	return t
}

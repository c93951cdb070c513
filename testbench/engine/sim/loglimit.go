package sim

import (
	"cmp"
	"fmt"
	"slices"
)

// Together, the programs of a run may log logReserve bytes, logBytesPerOperation more for each operation that the
// clients have started, and logBytesPerMessageByte more for each byte of the messages that have been sent.
// [testbench.Options.MaxWork] multiplies the sum.
const (
	logReserve           = 256 << 20
	logBytesPerOperation = 64 << 10

	// Messages have a limit of their own, so logging them must not stop a run. The sender and the receiver each log a
	// message, and a logger's quoting and fields may double its size.
	logBytesPerMessageByte = 4
)

// logBudget counts the bytes that the programs of a run have logged.
type logBudget struct {
	used    int64
	allowed float64 // the limit when it was last computed; it only grows, and may exceed an int64
}

// Logged accounts for bytes that the node wrote to its standard error. It stops the run if its logs exceed their limit.
func (n *host) Logged(bytes int) {
	n.run.runner.Logged(bytes)
	n.logBytes += int64(bytes)

	budget := &n.run.logBudget
	budget.used += int64(bytes)
	if float64(budget.used) <= budget.allowed {
		return
	}

	forOperations := int64(n.run.runner.Status().Invoked) * logBytesPerOperation
	forMessages := n.run.runner.MessageBytes() * logBytesPerMessageByte
	budget.allowed = float64(n.run.maxWork) * float64(logReserve+forOperations+forMessages)
	if float64(budget.used) > budget.allowed {
		n.stopForLogs()
	}
}

// stopForLogs stops the run in the name of the node that has logged the most. A node that is down cannot stop a run, so
// the one that has written the last line then does.
func (n *host) stopForLogs() {
	most := slices.MaxFunc(n.run.nodes, func(a, b *host) int { return cmp.Compare(a.logBytes, b.logBytes) })
	detail := fmt.Sprintf("; the nodes had logged %d MiB, of which %s had written the most, %d MiB",
		n.run.logBudget.used>>20, most.id, most.logBytes>>20)
	advice := fmt.Sprintf("Apart from copies of the messages, the logs may have %d MiB, "+
		"and %d KiB more for each operation. "+
		"Check whether the nodes keep passing on the same values, or log their whole state. "+
		"If these logs are intended, add --max-work %d.",
		n.run.maxWork*(logReserve>>20), n.run.maxWork*(logBytesPerOperation>>10), 10*n.run.maxWork)

	most.Limited("log output", detail, advice)
	n.Limited("log output", detail, advice)
}

package trace

import "eddy/internal/workloadkit/exits"

// Reasons for the loss of a message, as recorded in the network's journal.
const (
	LostInPartition = "partition" // the link was cut
	LostOnTheWay    = "loss"
	LostWithNode    = "killed" // the destination node was down
)

// LossWords returns a human-readable description of why a message was lost. It also accepts reasons from other
// journals, such as Maelstrom's.
func LossWords(why string) string {
	switch why {
	case LostInPartition:
		return "lost in a partition"
	case LostOnTheWay:
		return "dropped by the network"
	case LostWithNode:
		return "lost because the receiver was down"
	case exits.Loss:
		return "delivered after the receiver's last sign of life"
	case "":
		return "lost"
	}
	return "lost: " + why
}

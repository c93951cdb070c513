package trace

// Reasons for the loss of a message, as the network's journal has them.
const (
	LostInPartition = "partition" // the link was cut
	LostOnTheWay    = "loss"
	LostWithNode    = "killed" // its receiver was down
)

// LossWords describes a loss for people. It also takes the reasons of other journals, such as Maelstrom's.
func LossWords(why string) string {
	switch why {
	case LostInPartition:
		return "lost in a partition"
	case LostOnTheWay:
		return "dropped by the network"
	case LostWithNode:
		return "lost because the receiver was down"
	case "":
		return "lost"
	}
	return "lost: " + why
}

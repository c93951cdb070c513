package nemesis

// These faults are the maintenance that operators perform. They have no [Injector], because they do not overlap with
// operations or other faults: package testbench performs each one after the cluster has been idle and healthy for a
// while, so that all data has had time to reach a second node.
const (
	FaultReplace = "replace" // restarts a node with an empty disk
	FaultRestore = "restore" // restarts a node with any of its backups
	FaultRoll    = "roll"    // stops and restarts all nodes, one at a time
	FaultRetire  = "retire"  // kills a node for the rest of the run
)

// Maintenance lists the names of the maintenance faults, which are not among those of [Known].
func Maintenance() []string { return []string{FaultReplace, FaultRestore, FaultRoll, FaultRetire} }

// BackupsMax is the number of backups that the simulator keeps for each node. A further one replaces the oldest.
const BackupsMax = 32

// Restorable is the port of a node whose disk can be copied and replaced.
type Restorable interface {
	Killable
	// BackUp copies the node's disk.
	BackUp() error
	// ReplaceDisk replaces the files of a killed node with the last copy if restore is set, and deletes them otherwise.
	ReplaceDisk(restore bool) error
}

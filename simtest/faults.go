package simtest

import "eddy/internal/cluster/nemesis"

// Faults that can be listed in [Cluster.Faults]. To configure them, set the Faults field of the options in
// [Cluster.Options].
const (
	FaultPartition  = nemesis.FaultPartition
	FaultLoss       = nemesis.FaultLoss
	FaultDuplicate  = nemesis.FaultDuplicate
	FaultReorder    = nemesis.FaultReorder
	FaultLatency    = nemesis.FaultLatency
	FaultKill       = nemesis.FaultKill
	FaultPause      = nemesis.FaultPause
	FaultSkew       = nemesis.FaultSkew
	FaultDisk       = nemesis.FaultDisk
	FaultMembership = nemesis.FaultMembership
)

// Maintenance faults, which can also be listed in [Cluster.Faults]. Each affects one node at a time, after the cluster
// has been idle and free of other faults for the recovery time.
const (
	FaultReplace = nemesis.FaultReplace // restarts a node with an empty disk
	FaultRestore = nemesis.FaultRestore // restarts a node with any of its backups
	FaultRoll    = nemesis.FaultRoll    // stops and restarts all nodes, one at a time
	FaultRetire  = nemesis.FaultRetire  // kills a node for the rest of the run
)

// Targets select the nodes that the kill, pause and membership faults affect.
const (
	TargetOne           = nemesis.TargetOne
	TargetMinorityThird = nemesis.TargetMinorityThird
	TargetMinority      = nemesis.TargetMinority
	TargetMajority      = nemesis.TargetMajority
	TargetAll           = nemesis.TargetAll
)

// Shapes of a network partition, which determine how the nodes are split.
const (
	One            = nemesis.One
	MinorityThird  = nemesis.MinorityThird
	Majority       = nemesis.Majority
	MajoritiesRing = nemesis.MajoritiesRing
	OneWay         = nemesis.OneWay
)

// Kinds of failure that the disk fault injects.
const (
	DiskFull = nemesis.DiskFull
	DiskSlow = nemesis.DiskSlow
	DiskSync = nemesis.DiskSync
	DiskFlip = nemesis.DiskFlip
)

// Package nemesis keeps the names that earlier releases exported from this path, so that existing tests continue to
// work.
//
// Deprecated: use eddy/simtest, which defines the names of faults, targets and partition shapes.
package nemesis

import (
	"encoding/json"
	"math/rand/v2"
	"time"

	"eddy/testbench/cluster/nemesis"
	"eddy/workload"
)

// These are the names of the faults.
//
// Deprecated: use eddy/simtest.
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

// These are the targets of the kill, pause and membership faults.
//
// Deprecated: use eddy/simtest.
const (
	TargetOne           = nemesis.TargetOne
	TargetMinorityThird = nemesis.TargetMinorityThird
	TargetMinority      = nemesis.TargetMinority
	TargetMajority      = nemesis.TargetMajority
	TargetAll           = nemesis.TargetAll
)

// These are the shapes of partitions.
//
// Deprecated: use eddy/simtest.
const (
	One            = nemesis.One
	MinorityThird  = nemesis.MinorityThird
	Majority       = nemesis.Majority
	MajoritiesRing = nemesis.MajoritiesRing
	OneWay         = nemesis.OneWay
)

// These are the kinds of disk fault.
//
// Deprecated: use eddy/simtest.
const (
	DiskFull = nemesis.DiskFull
	DiskSlow = nemesis.DiskSlow
	DiskSync = nemesis.DiskSync
	DiskFlip = nemesis.DiskFlip
)

// These types hold the options of the faults.
//
// Deprecated: set the fields of the options directly; there is no need to name these types.
type (
	Options           = nemesis.Options
	PartitionOptions  = nemesis.PartitionOptions
	LossOptions       = nemesis.RateOptions
	DuplicateOptions  = nemesis.RateOptions
	ReorderOptions    = nemesis.ReorderOptions
	LatencyOptions    = nemesis.LatencyOptions
	KillOptions       = nemesis.NodeOptions
	PauseOptions      = nemesis.NodeOptions
	SkewOptions       = nemesis.SkewOptions
	DiskOptions       = nemesis.DiskOptions
	MembershipOptions = nemesis.NodeOptions
)

// These types have moved.
//
// Deprecated: Use eddy/testbench/cluster/nemesis.
type (
	Cluster     = nemesis.Cluster
	DiskFaulty  = nemesis.DiskFaulty
	Fault       = nemesis.Fault
	Injector    = nemesis.Injector
	Killable    = nemesis.Killable
	Links       = nemesis.Links
	Nemesis     = nemesis.Nemesis
	NodeOptions = nemesis.NodeOptions
	Op          = nemesis.Op
	Pausable    = nemesis.Pausable
	RateOptions = nemesis.RateOptions
	Skewable    = nemesis.Skewable
)

// These constants have moved.
//
// Deprecated: Use eddy/testbench/cluster/nemesis.
const (
	NoReply       = nemesis.NoReply
	NotSupported  = nemesis.NotSupported
	PairsNodesMax = nemesis.PairsNodesMax
)

// AllShapes has moved.
//
// Deprecated: Use [nemesis.AllShapes].
func AllShapes() []string { return nemesis.AllShapes() }

// Begins has moved.
//
// Deprecated: Use [nemesis.Begins].
func Begins(f string) (fault string, end string, ok bool) { return nemesis.Begins(f) }

// Defaults has moved.
//
// Deprecated: Use [nemesis.Defaults].
func Defaults() nemesis.Options { return nemesis.Defaults() }

// DiskHarms has moved.
//
// Deprecated: Use [nemesis.DiskHarms].
func DiskHarms() []string { return nemesis.DiskHarms() }

// Ends has moved.
//
// Deprecated: Use [nemesis.Ends].
func Ends(f string) (fault string, ok bool) { return nemesis.Ends(f) }

// Known has moved.
//
// Deprecated: Use [nemesis.Known].
func Known() []string { return nemesis.Known() }

// Label has moved.
//
// Deprecated: Use [nemesis.Label].
func Label(fault string, value json.RawMessage) (label string, nodes []string) {
	return nemesis.Label(fault, value)
}

// New has moved.
//
// Deprecated: Use [nemesis.New].
func New(interval time.Duration, rng *rand.Rand) *nemesis.Nemesis { return nemesis.New(interval, rng) }

// Shapes has moved.
//
// Deprecated: Use [nemesis.Shapes].
func Shapes() []string { return nemesis.Shapes() }

// Targets has moved.
//
// Deprecated: Use [nemesis.Targets].
func Targets() []string { return nemesis.Targets() }

// Stagger has moved.
//
// Deprecated: Use [workload.Stagger].
func Stagger(rng *rand.Rand, mean time.Duration) time.Duration { return workload.Stagger(rng, mean) }

package nemesis

import (
	"encoding/json"
	"math/rand/v2"
	"time"

	"eddy/internal/base/setting"
)

// FaultDisk injects faults into the disks of nodes.
const FaultDisk = "disk"

// These are the kinds of disk fault.
const (
	DiskFull = "full" // writes fail
	DiskSlow = "slow" // syncs are slow
	// DiskSync makes syncs fail and lose their data. The node restarts when the
	// fault ends, because a later sync cannot recover the data of a failed one.
	DiskSync = "sync"
	// DiskFlip flips a bit in synced data. The node detects the corruption at
	// its next start and refuses to run, so this fault is injected only on
	// request.
	DiskFlip = "flip"
)

// DiskHarms returns all kinds of disk fault.
func DiskHarms() []string { return []string{DiskFull, DiskSlow, DiskSync, DiskFlip} }

// defaultDiskFaults returns the kinds of disk fault that are injected by default.
func defaultDiskFaults() []string { return []string{DiskFull, DiskSlow, DiskSync} }

// DiskFaulty is the port of a node whose disk can fail.
type DiskFaulty interface {
	// BreakDisk injects one of [DiskHarms] into the node's disk. slowdown is the factor for [DiskSlow]. It returns
	// false if the node has no disk.
	BreakDisk(fault string, slowdown int) bool
	// RepairDisk ends all faults of the disk, and reports whether the node must restart.
	RepairDisk() (restart bool)
}

// DiskOptions are the options of [FaultDisk].
type DiskOptions struct {
	Targets  []string // if empty, all of [Targets] are used
	Harms    []string // the kinds of fault; if empty, full, slow and sync are used
	Slowdown float64  // factor by which a slow disk slows down syncs
	Duration time.Duration
}

func (o *DiskOptions) fault() Fault {
	const diskFaultsHelp = "kinds of fault for {nemesis} disk: any of full, slow, sync, flip (default full,slow,sync)"

	return Fault{
		Name:     FaultDisk,
		Duration: &o.Duration,
		Colours:  [2]string{"#7a4a1d", "#c69764"},
		Settings: setting.List{
			namesSetting("disk-harms", diskFaultsHelp, &o.Harms, DiskHarms()),
			{
				Name:      "disk-slowdown",
				Field:     &o.Slowdown,
				Default:   100.0,
				Min:       1,
				Max:       1e6,
				Help:      "factor by which {nemesis} disk increases the sync latency of a slow disk",
				Rejection: "expected a number from 1 to 1000000",
			},
			targetsSetting(FaultDisk, &o.Targets),
		},
		DelaysReplies: true,
		PerNode:       true,
		Label:         func(json.RawMessage) string { return "bad disk" },
		New:           o.newInjector,
		Vary: func(rng *rand.Rand) {
			some(rng, &o.Targets, Targets())
			some(rng, &o.Harms, defaultDiskFaults())
		},
	}
}

func (o *DiskOptions) newInjector(c Cluster) (Injector, error) {
	kinds := o.Harms
	if len(kinds) == 0 {
		kinds = defaultDiskFaults()
	}

	err := requirePorts[Killable](c, FaultDisk)
	if err == nil {
		err = requirePorts[DiskFaulty](c, FaultDisk)
	}

	breakDisk := func(node string) json.RawMessage { return c.BreakDisk(node, one(c.Rand(), kinds), int(o.Slowdown)) }
	return newNodeFault(c, "start-disk", "stop-disk", o.Targets, breakDisk, c.RepairDisks), err
}

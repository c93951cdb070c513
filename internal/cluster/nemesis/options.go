package nemesis

import (
	"cmp"
	"slices"
)

// Options holds the options of all faults. "eddy help faults" describes what each
// fault does.
//
// To add a fault, define an options type with a fault method, add a field here,
// and add an entry to [Options.All].
type Options struct {
	Partition  PartitionOptions
	Loss       RateOptions
	Duplicate  RateOptions
	Reorder    ReorderOptions
	Latency    LatencyOptions
	Kill       NodeOptions
	Pause      NodeOptions
	Skew       SkewOptions
	Disk       DiskOptions
	Membership NodeOptions
}

// All returns the faults in the order in which a run sets them up, each bound to its options in o.
func (o *Options) All() []Fault {
	all := []Fault{
		o.Partition.fault(),
		lossFault(&o.Loss),
		duplicateFault(&o.Duplicate),
		o.Reorder.fault(),
		o.Latency.fault(),
		killFault(&o.Kill),
		pauseFault(&o.Pause),
		o.Skew.fault(),
		o.Disk.fault(),
		membershipFault(&o.Membership),
	}

	for i := range all {
		f := &all[i]
		f.Begins = cmp.Or(f.Begins, "start-"+f.Name)
		f.Ends = cmp.Or(f.Ends, "stop-"+f.Name)
		f.Settings = append(f.Settings, durationSetting(f.Name, f.Duration))
	}
	return all
}

// Named returns the faults with these names, in this order, each bound to its options in o.
func (o *Options) Named(names []string) (some []Fault) {
	all := o.All()
	for _, name := range names {
		if i := slices.IndexFunc(all, func(f Fault) bool { return f.Name == name }); i >= 0 {
			some = append(some, all[i])
		}
	}
	return some
}

// Defaults returns the options that apply if no flags are given.
func Defaults() Options {
	var o Options
	for _, f := range o.All() {
		f.Settings.Fill()
	}
	return o
}

package nemesis

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"eddy/internal/lazy"
	"eddy/internal/setting"
	"eddy/testbench/cluster/network"
)

// Fault describes one kind of fault: its options, how to create its injector, and how pictures show it.
type Fault struct {
	Name string // as in --nemesis
	// Begins and Ends are the F of its operations, start-x and stop-x unless set.
	Begins, Ends string
	// Duration points to the option that says how long the fault lasts each time. 0 means until the nemesis acts again,
	// as Maelstrom's partitions do.
	Duration *time.Duration
	Settings setting.List
	// New creates the injector for a run. It returns an error if the engine cannot inject the fault.
	New func(c Cluster) (Injector, error)

	// DelaysReplies says that a reply may come after the client's timeout through no fault of the node.
	DelaysReplies bool
	// NeedsLatency says that the fault has no effect if messages between nodes take no time.
	NeedsLatency bool

	// Label names the fault in pictures, given the value of its completion; nil for name and value.
	Label func(value json.RawMessage) string
	// PerNode says that this value is an object with a field for each affected node.
	PerNode bool
	Colours [2]string // in latency.svg, in light and dark mode

	// Rate is the probability that the fault affects a message, and Delay the longest delay of one. Nil if the fault
	// has no such option. Searches change both from their defaults.
	Rate  *float64
	Delay *time.Duration
	// Vary draws values for other options that have their defaults, for searches. It may be nil.
	Vary func(rng *rand.Rand)
	// Ordered lists the faults of ordered runs that have the effects of this one.
	Ordered []string

	// OfMessages says that the fault only changes what happens to single messages.
	OfMessages bool
}

// Cluster is the cluster as injectors see it. It must be used on its owner's goroutine only.
type Cluster interface {
	Network() *network.Network
	Nodes() []string
	Rand() *rand.Rand
	// Port returns the engine's handle of a node. Its type says which faults the engine supports, such as [Killable].
	Port(node string) any

	// Kill and the others inject a fault into a node. They return its new state as JSON, or nil if nothing changed.
	Kill(node string) json.RawMessage
	Pause(node string) json.RawMessage
	Skew(node string, ahead time.Duration) json.RawMessage
	BreakDisk(node, harm string, slowdown int) json.RawMessage
	// Restart starts all killed nodes, and the others end their fault on all nodes. They call done, now or later, with
	// the new state of each that changed.
	Restart(done func(states map[string]json.RawMessage))
	Resume(done func(states map[string]json.RawMessage))
	SetClocks(done func(states map[string]json.RawMessage))
	RepairDisks(done func(states map[string]json.RawMessage))

	// Request sends a node a client request of a type whose field node names another node. It calls done with the type
	// of the reply, the name of the error, or [NoReply].
	Request(node, request, about string, done func(reply string))
}

// Results of [Cluster.Request] besides types of replies.
const (
	NotSupported = "not-supported" // the name of error 10
	NoReply      = "no reply"
)

// known are all faults with their default options.
var known = lazy.Of(func() []Fault {
	o := Defaults()
	return o.All()
})

// Begins returns the fault that an operation begins, and the operation that ends it. Unknown faults follow the rule of
// start-x and stop-x.
func Begins(f string) (fault, end string, ok bool) {
	for _, k := range known() {
		if k.Begins == f {
			return k.Name, k.Ends, true
		}
	}
	fault, ok = strings.CutPrefix(f, "start-")
	return fault, "stop-" + fault, ok
}

// Ends returns the fault that an operation ends.
func Ends(f string) (fault string, ok bool) {
	for _, k := range known() {
		if k.Ends == f {
			return k.Name, true
		}
	}
	return strings.CutPrefix(f, "stop-")
}

// Label returns the text that pictures show for an active fault, and the affected nodes, none if it affects the whole
// cluster.
func Label(fault string, value json.RawMessage) (label string, nodes []string) {
	all := known()
	i := slices.IndexFunc(all, func(k Fault) bool { return k.Name == fault })
	if i < 0 {
		return fmt.Sprintf("%s %s", fault, value), nil
	}
	if all[i].PerNode {
		var states map[string]string
		if json.Unmarshal(value, &states) == nil {
			for node := range states {
				nodes = append(nodes, node)
			}
			slices.Sort(nodes)
		}
	}
	if all[i].Label == nil {
		return fmt.Sprintf("%s %s", fault, value), nodes
	}
	return all[i].Label(value), nodes
}

// Known lists the names of all faults.
func Known() []string {
	var names []string
	for _, f := range known() {
		names = append(names, f.Name)
	}
	return names
}

// requirePorts returns an error if the engine's nodes do not support a fault.
func requirePorts[T any](c Cluster, fault string) error {
	for _, node := range c.Nodes() {
		if _, supported := c.Port(node).(T); !supported {
			return setting.Errorf("{nemesis} %s: this engine does not support this fault", fault)
		}
	}
	return nil
}

func durationSetting(fault string, value *time.Duration) setting.Setting {
	return setting.Setting{
		Name: fault + "-duration", Field: value, Help: "duration of each " + fault + " fault (default: set by {nemesis-interval})",
		Refusal: "expected a duration, such as 3s, or 0 to use {nemesis-interval}",
	}
}

func rateSetting(name, help string, value *float64) setting.Setting {
	return setting.Setting{Name: name, Field: value, Default: 0.2, Max: 1, Help: help, Refusal: "expected a probability above 0 and up to 1"}
}

func namesSetting(name, help string, value *[]string, names []string) setting.Setting {
	return setting.Setting{Name: name, Field: value, Choices: names, Help: help, Refusal: "expected one of " + strings.Join(names, ", ")}
}

func targetsSetting(fault string, value *[]string) setting.Setting {
	return namesSetting(fault+"-targets",
		"which nodes {nemesis} "+fault+" affects: any of "+strings.Join(Targets(), ", ")+" (default: all of these)", value, Targets())
}

func one[T any](rng *rand.Rand, of []T) T { return of[rng.IntN(len(of))] }

// some draws one or more of all, in order, unless some were chosen. Half of the time it leaves the choice to the fault.
func some(rng *rand.Rand, chosen *[]string, all []string) {
	if len(*chosen) > 0 || rng.IntN(2) == 0 {
		return
	}
	kept := slices.DeleteFunc(slices.Clone(all), func(string) bool { return rng.IntN(3) > 0 })
	if len(kept) == 0 {
		kept = []string{one(rng, all)}
	}
	*chosen = kept
}

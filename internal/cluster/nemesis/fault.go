package nemesis

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"eddy/internal/base/lazy"
	"eddy/internal/base/setting"
	"eddy/internal/cluster/network"
	"eddy/internal/workloadkit/faults"
)

// Fault describes one kind of fault: its options, how to create its injector,
// and how it appears in diagrams.
type Fault struct {
	Name string // name used with --nemesis
	// Begins and Ends name the operations that begin and end the fault. They
	// default to "start-" and "stop-" followed by Name.
	Begins, Ends string
	// Duration points to the option that sets how long each occurrence of the
	// fault lasts. If the option is 0, the fault lasts until the nemesis acts
	// again, as Maelstrom's partitions do.
	Duration *time.Duration
	Settings setting.List
	// New creates the injector for a run. It returns an error if the engine cannot inject the fault.
	New func(c Cluster) (Injector, error)

	// DelaysReplies indicates that the fault can delay even a correct node's
	// reply past the client's timeout.
	DelaysReplies bool
	// NeedsLatency indicates that the fault has no effect if the latency
	// between nodes is zero.
	NeedsLatency bool

	// Label returns the fault's label in diagrams, given the completion value
	// of the operation that began it. If Label is nil, diagrams show the
	// fault's name and that value.
	Label func(value json.RawMessage) string
	// PerNode indicates that the completion value is an object with a field for
	// each affected node.
	PerNode bool
	Colours [2]string // colours in latency.svg, for light and dark mode

	// Rate points to the probability that the fault affects a message, and
	// Delay to the maximum delay that it adds. Each is nil if the fault has no
	// such option. Searches vary both from their defaults.
	Rate  *float64
	Delay *time.Duration
	// Vary chooses random values for the fault's other options, if they still
	// have their defaults. Searches call it. It may be nil.
	Vary func(rng *rand.Rand)
	// Ordered lists the faults that produce the same effects as this one in an
	// ordered run.
	Ordered []string

	// OfMessages indicates that the fault affects only individual messages.
	OfMessages bool
}

// Cluster is the interface through which injectors act on a cluster. It must be
// used only on its owner's goroutine.
type Cluster interface {
	Network() *network.Network
	Nodes() []string
	Rand() *rand.Rand
	// Port returns the engine's handle for a node. The interfaces that the
	// handle implements, such as [Killable], determine which faults the engine
	// supports.
	Port(node string) any

	// Kill, Pause, Skew and BreakDisk inject a fault into a node. They return
	// its new state as JSON, or nil if nothing changed.
	Kill(node string) json.RawMessage
	Pause(node string) json.RawMessage
	Skew(node string, ahead time.Duration) json.RawMessage
	BreakDisk(node, fault string, slowdown int) json.RawMessage
	// Restart, Resume, SetClocks and RepairDisks end the corresponding fault on
	// all nodes. They call done, immediately or later, with the new state of
	// each node that changed.
	Restart(done func(states map[string]json.RawMessage))
	Resume(done func(states map[string]json.RawMessage))
	SetClocks(done func(states map[string]json.RawMessage))
	RepairDisks(done func(states map[string]json.RawMessage))

	// Request sends node a client request of the given type, with its "node"
	// field set to about. It calls done with the type of the reply, the name of
	// the error, or [NoReply].
	Request(node, request, about string, done func(reply string))
}

// These are results that [Cluster.Request] can report instead of a reply type.
const (
	NotSupported = "not-supported" // the name of error 10
	NoReply      = "no reply"
)

// known returns all faults with their default options.
var known = lazy.Of(func() []Fault {
	o := Defaults()
	return o.All()
})

// Begins returns the fault that the operation f begins, and the operation that
// ends that fault. For an unknown fault x, the operations are assumed to be
// named start-x and stop-x.
func Begins(f string) (fault, end string, ok bool) { return faults.Begins(f) }

// Ends returns the fault that an operation ends.
func Ends(f string) (fault string, ok bool) { return faults.Ends(f) }

// Label returns the text that diagrams show for an active fault, and the
// affected nodes. nodes is empty if the fault affects the whole cluster.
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

// Known lists the names of all faults except those of [Maintenance].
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
		Name:      fault + "-duration",
		Field:     value,
		Help:      "duration of each " + fault + " fault (default: set by {nemesis-interval})",
		Rejection: "expected a duration, such as 3s, or 0 to use {nemesis-interval}",
	}
}

func rateSetting(name, help string, value *float64) setting.Setting {
	return setting.Setting{
		Name:      name,
		Field:     value,
		Default:   0.2,
		Max:       1,
		Help:      help,
		Rejection: "expected a probability greater than 0 and at most 1",
	}
}

func namesSetting(name, help string, value *[]string, names []string) setting.Setting {
	return setting.Setting{
		Name:      name,
		Field:     value,
		Choices:   names,
		Help:      help,
		Rejection: "expected one of " + strings.Join(names, ", "),
	}
}

func targetsSetting(fault string, value *[]string) setting.Setting {
	help := "which nodes {nemesis} " + fault + " affects: any of " + strings.Join(Targets(), ", ") +
		" (default: all of these)"
	return namesSetting(fault+"-targets", help, value, Targets())
}

func one[T any](rng *rand.Rand, of []T) T { return of[rng.IntN(len(of))] }

// some sets *chosen to a random, non-empty subset of all, preserving the order.
// It does nothing if *chosen is already set. Half of the time it leaves *chosen
// empty, so that the fault uses its default.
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

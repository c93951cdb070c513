package nemesis

import (
	"encoding/json"
	"math"
	"math/rand/v2"
	"time"

	"eddy/internal/base/setting"
	"eddy/internal/cluster/network"
)

// newMessageFault returns the constructor for a fault that affects all messages
// between nodes, such as loss. Such a fault is a network setting that is
// positive while the fault is active and 0 otherwise. set stores the setting in
// the network's faults.
func newMessageFault(
	name string, setting float64, set func(f *network.Faults, setting float64),
) func(Cluster) (Injector, error) {
	return func(c Cluster) (Injector, error) {
		shown, err := json.Marshal(setting)
		change := func(setting float64, value json.RawMessage, done func(json.RawMessage)) {
			f := c.Network().Faults()
			set(&f, setting)
			c.Network().SetFaults(f)
			done(value)
		}

		return &toggle{
			begins: "start-" + name,
			ends:   Op{F: "stop-" + name},
			draw:   func() json.RawMessage { return shown },
			begin:  func(value json.RawMessage, done func(json.RawMessage)) { change(setting, value, done) },
			end:    func(done func(json.RawMessage)) { change(0, nil, done) },
		}, err
	}
}

// RateOptions are the options of [FaultLoss] and [FaultDuplicate].
type RateOptions struct {
	Rate     float64 // probability that a message is affected
	Duration time.Duration
}

// fault returns a fault that affects each message with a fixed probability.
// does describes the effect for the help text, for example "is lost".
func (o *RateOptions) fault(name, does string, colours [2]string, set func(f *network.Faults, rate float64)) Fault {
	help := "probability that a message between nodes " + does + " during {nemesis} " + name
	return Fault{
		Name:       name,
		Duration:   &o.Duration,
		Rate:       &o.Rate,
		Colours:    colours,
		Settings:   setting.List{rateSetting(name+"-rate", help, &o.Rate)},
		OfMessages: true,
		Ordered:    []string{name},
		New:        newMessageFault(name, o.Rate, set),
	}
}

// FaultLoss drops messages between nodes.
const FaultLoss = "loss"

func lossFault(o *RateOptions) Fault {
	set := func(f *network.Faults, rate float64) { f.Loss = rate }
	return o.fault(FaultLoss, "is lost", [2]string{"#d1603d", "#f0883e"}, set)
}

// FaultDuplicate delivers messages between nodes twice.
const FaultDuplicate = "duplicate"

func duplicateFault(o *RateOptions) Fault {
	set := func(f *network.Faults, rate float64) { f.Duplicate = rate }
	return o.fault(FaultDuplicate, "arrives twice", [2]string{"#1b8a8a", "#39c5cf"}, set)
}

// FaultReorder delays single messages between nodes, so that later ones overtake them.
const FaultReorder = "reorder"

// ReorderOptions are the options of [FaultReorder].
type ReorderOptions struct {
	Rate     float64       // probability that a message is delayed
	Delay    time.Duration // longest delay
	Duration time.Duration
}

func (o *ReorderOptions) fault() Fault {
	const rateHelp = "probability that a message between nodes is delayed during {nemesis} reorder"

	return Fault{
		Name:          FaultReorder,
		Duration:      &o.Duration,
		Rate:          &o.Rate,
		Delay:         &o.Delay,
		Colours:       [2]string{"#7048c4", "#b392f0"},
		DelaysReplies: true,
		Settings: setting.List{
			rateSetting("reorder-rate", rateHelp, &o.Rate),
			{
				Name:      "reorder-delay",
				Field:     &o.Delay,
				Default:   500 * time.Millisecond,
				Min:       time.Millisecond,
				Max:       time.Hour,
				Help:      "maximum delay that {nemesis} reorder adds to a message",
				Rejection: "expected a duration from 1ms to 1h",
			},
		},
		OfMessages: true,
		Ordered:    []string{FaultLatency},
		New: newMessageFault(FaultReorder, o.Rate, func(f *network.Faults, rate float64) {
			f.Reorder = rate
			f.ReorderDelay = o.Delay
		}),
	}
}

// FaultLatency makes messages between nodes slower.
const FaultLatency = "latency"

// LatencyOptions are the options of [FaultLatency].
type LatencyOptions struct {
	Factor   float64 // multiplies latencies
	Duration time.Duration
}

func (o *LatencyOptions) fault() Fault {
	set := func(f *network.Faults, factor float64) { f.LatencyFactor = factor }

	return Fault{
		Name:          FaultLatency,
		Duration:      &o.Duration,
		Colours:       [2]string{"#2f6fd0", "#6cb6ff"},
		DelaysReplies: true,
		NeedsLatency:  true,
		Settings: setting.List{{
			Name:      "latency-factor",
			Field:     &o.Factor,
			Default:   10.0,
			Min:       math.Nextafter(1, 2),
			Max:       1000,
			Help:      "factor by which {nemesis} latency multiplies latencies",
			Rejection: "expected a factor greater than 1 and at most 1000",
		}},
		Vary: func(rng *rand.Rand) {
			if o.Factor == Defaults().Latency.Factor {
				o.Factor = one(rng, []float64{2, 5, 10, 30})
			}
		},
		OfMessages: true,
		Ordered:    []string{FaultLatency},
		New:        newMessageFault(FaultLatency, o.Factor, set),
	}
}

package nemesis

import (
	"encoding/json"
	"math/rand/v2"
	"time"

	"eddy/internal/base/setting"
)

// FaultSkew offsets the clocks of nodes from the true time.
const FaultSkew = "skew"

// Skewable is the port of a node whose clock can be set.
type Skewable interface {
	// SetClock sets the node's wall clock ahead of the true time, or behind it
	// if ahead is negative.
	SetClock(ahead time.Duration)
}

// SkewOptions are the options of [FaultSkew].
type SkewOptions struct {
	Targets  []string      // if empty, all of [Targets] are used
	Max      time.Duration // maximum clock offset in either direction
	Duration time.Duration
}

func (o *SkewOptions) fault() Fault {
	return Fault{
		Name:     FaultSkew,
		Duration: &o.Duration,
		Colours:  [2]string{"#bf3989", "#f778ba"},
		Settings: setting.List{
			{
				Name:      "skew-max",
				Field:     &o.Max,
				Default:   time.Minute,
				Min:       time.Millisecond,
				Max:       365 * 24 * time.Hour,
				Help:      "maximum clock offset for {nemesis} skew, in either direction",
				Rejection: "expected a duration from 1ms to a year",
			},
			targetsSetting(FaultSkew, &o.Targets),
		},
		New: o.newInjector,
		Vary: func(rng *rand.Rand) {
			some(rng, &o.Targets, Targets())
			if o.Max == Defaults().Skew.Max {
				o.Max = one(rng, []time.Duration{100 * time.Millisecond, time.Second, time.Minute})
			}
		},
	}
}

func (o *SkewOptions) newInjector(c Cluster) (Injector, error) {
	most := o.Max.Milliseconds()
	set := func(node string) json.RawMessage {
		offset := c.Rand().Int64N(2*most+1) - most
		return c.Skew(node, time.Duration(offset)*time.Millisecond)
	}

	injector := newNodeFault(c, "start-skew", "stop-skew", o.Targets, set, c.SetClocks)
	return injector, requirePorts[Skewable](c, FaultSkew)
}

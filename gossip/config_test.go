package gossip

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"eddy/internal/base/setting"
)

// WithStrategies adds the strategies that claim to survive the given faults to a map of configurations.
func WithStrategies(faults setting.Faults, configs map[string]Config) map[string]Config {
	for _, r := range strategyTable {
		if r.Claims(faults) {
			configs[r.Name] = Config{Dissemination: Dissemination(r.Name)}
		}
	}
	return configs
}

func TestInvalidConfigErrorNamesTheFlags(t *testing.T) {
	for _, c := range []struct {
		config Config
		names  []string // what the error must name
	}{
		{Config{Dissemination: "gossipy"}, []string{"strategy", "gossipy", "flood", "origin", "detour", "batch"}},
		{Config{Ack: "maybe"}, []string{"ack", "maybe", "cumulative"}},
		{Config{Topology: "torrid"}, []string{"topology", "torrid", "clusters:k"}},
		{Config{Topology: "tree"}, []string{"topology", "tree:k"}},
		{Config{Topology: "tree:0"}, []string{"tree:0", "at least 1"}},
		{Config{Topology: "clusters:x"}, []string{"clusters:k"}},
		{Config{HubInterval: time.Second}, []string{"hub-interval 1s", "clusters:k"}},
		{Config{Topology: "clusters:3", HubInterval: -1}, []string{"hub-interval", "above 0"}},
		{Config{Topology: "star:3"}, []string{"star does not take a number"}},
		{Config{Dissemination: Origin, Topology: "star"}, []string{"origin", "star", "mesh"}},
		{Config{Dissemination: Paced, Topology: "tree:2"}, []string{"paced", "tree:2", "star"}},
		{Config{Dissemination: Paced, Ack: AckEach}, []string{"paced", "each", "cumulative"}},
		{Config{Dissemination: Paced, LeafInterval: time.Second}, []string{"leaf-interval", "paced"}},
		{Config{Dissemination: Detour, Topology: "mesh"}, []string{"detour", "mesh"}},
		{Config{Dissemination: Batch, Ack: AckNone}, []string{"batch", "none"}},
		{Config{Dissemination: Flood, Interval: time.Second}, []string{"interval", "flood"}},
		{Config{Dissemination: Origin, LeafInterval: time.Second}, []string{"leaf-interval", "origin"}},
		{Config{Dissemination: Flood, Ack: AckNone, Retry: time.Second}, []string{"retry", "none"}},
		{Config{Dissemination: Flood, AckDelay: time.Second}, []string{"ack-delay", "cumulative"}},
		{Config{Dissemination: Flood, Ack: AckEach, AckDelay: time.Second}, []string{"ack-delay"}},
		{Config{Interval: -time.Second}, []string{"interval", "above 0"}},
		{Config{Retry: 2 * time.Second, RetryMax: time.Second}, []string{"retry 2s", "retry-max 1s"}},
		{Config{LatencyTarget: time.Second}, []string{"latency-target 1s", "batch", "paced"}},
		{Config{Dissemination: PushPull, Ack: AckEach}, []string{"ack each", "push-pull", "flood"}},
		{Config{Dissemination: PushPull, Topology: "given"}, []string{"given", "push-pull"}},
		{Config{BatchBytes: -1}, []string{"batch-bytes"}},
		{Config{Mailbox: -1}, []string{"mailbox"}},
	} {
		err := c.config.Check()
		if err == nil {
			t.Errorf("%+v is accepted, want an error", c.config)
			continue
		}

		for _, name := range c.names {
			if !strings.Contains(err.Error(), name) {
				t.Errorf("%+v: the error does not name %q: %v", c.config, name, err)
			}
		}
	}
}

func TestEveryStrategyHasValidDefaults(t *testing.T) {
	for _, config := range WithStrategies(0, map[string]Config{"default": {}}) {
		dissemination := config.Dissemination
		r := strategyTable.Row(string(cmp.Or(dissemination, Batch)))
		if r.Accepts("interval") && r.defaults.Interval <= 0 {
			t.Errorf("%q accepts an interval, but has no default for it", dissemination)
		}

		for _, ack := range []Ack{"", AckNone, AckEach, AckCumulative} {
			needsAcks := dissemination == Batch || dissemination == ""
			if needsAcks && ack == AckNone {
				continue
			}
			hasFixedAck := dissemination == Paced || !r.Accepts("ack")
			if hasFixedAck && ack != "" {
				continue
			}

			c, err := Config{Dissemination: dissemination, Ack: ack}.withDefaults()
			if err != nil {
				t.Errorf("%q with %q: got the error %v, want none", dissemination, ack, err)
			}
			if again, err := c.withDefaults(); err == nil && again != c {
				t.Errorf("%q with %q: filling in twice changes %+v to %+v", dissemination, ack, c, again)
			}
			if c.Ack == AckCumulative && c.Retry <= c.AckDelay {
				t.Errorf("%q with %q: retries after %v, want more than the acknowledgement's delay of %v",
					dissemination, ack, c.Retry, c.AckDelay)
			}
		}
	}
}

func TestGSetRejectsTopologyGiven(t *testing.T) {
	err := CheckGSet(Config{Topology: "given", Dissemination: Flood})
	if want := "topology given"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got the error %v, want one with %q", err, want)
	}
	if err := CheckGSet(Config{Dissemination: Batch}); err != nil {
		t.Errorf("the default topology gives the error %v, want none", err)
	}
}

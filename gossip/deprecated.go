package gossip

import "cmp"

// Default returns the default configuration, which is equivalent to the zero Config.
//
// Deprecated: Use [Config]{}.
func Default() Config { return Config{Dissemination: Batch} }

// Fault is a deliberate bug.
//
// Deprecated: Use [Bug].
type Fault = Bug

// bug returns the deliberate bug that c selects, through the current field or a deprecated one.
func (c Config) bug() Bug {
	if c.SkipRetries {
		return SkipRetries
	}
	return cmp.Or(c.Bug, c.Fault)
}

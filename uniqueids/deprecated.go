package uniqueids

// Check returns an error if s is not a known strategy.
//
// Deprecated: Use [Config.Check].
func (s Strategy) Check() error { return Config{Strategy: s}.Check() }

// configOf converts the argument of [Service] to a Config. Earlier releases accepted only a Strategy.
func configOf[C Config | Strategy](c C) Config {
	if s, is := any(c).(Strategy); is {
		return Config{Strategy: s}
	}
	return any(c).(Config)
}

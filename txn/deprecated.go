package txn

// bug returns the deliberate bug that c selects, through either Bug or the deprecated SkipRetries.
func (c Config) bug() Bug {
	if c.SkipRetries {
		return SkipRetries
	}
	return c.Bug
}

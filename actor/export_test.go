package actor

// GrowLimit lowers the number of messages at which a mailbox with the policy Grow rejects further ones.
func GrowLimit(n int32) Option {
	return func(o options) options {
		o.GrowLimit = n
		return o
	}
}

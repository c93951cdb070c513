package kafka

// Strategies returns the names of all strategies.
//
// Deprecated: [Config.Settings] describes them.
func Strategies() []string {
	return []string{string(Local), string(CAS), string(Owner), string(Fallback), string(Leaderless)}
}

// MissedInTransfer was a deliberate bug that made a peer miss an entry which arrived while the end of its log was read.
//
// Deprecated: It has no effect, because a node now reads the end of a log in one step.
const MissedInTransfer Bug = "missed-in-transfer"

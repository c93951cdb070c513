package kafka

// Strategies returns the names of all strategies.
//
// Deprecated: [Config.Settings] describes them.
func Strategies() []string {
	return []string{string(Local), string(CAS), string(Owner), string(Fallback), string(Leaderless)}
}

// MissedInTransfer is a deliberate bug that makes a peer miss an entry which arrives while its log is being sent.
//
// Deprecated: Runs rarely reach that moment, so the bug is not useful for evaluating a search.
const MissedInTransfer Bug = "missed-in-transfer"

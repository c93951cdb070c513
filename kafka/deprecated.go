package kafka

// Strategies returns the names of all strategies.
//
// Deprecated: Use [Config.Settings], which lists the strategies.
func Strategies() []string {
	return []string{string(Local), string(CAS), string(Owner), string(Fallback), string(Leaderless)}
}

// MissedInTransfer is a deliberate bug that makes a peer miss an entry which arrives while its log is being sent.
//
// Deprecated: Simulations rarely trigger this bug, so it is not useful for measuring how well they find bugs.
const MissedInTransfer Bug = "missed-in-transfer"

package replicated

import (
	"time"

	"eddy/actor/node/journal"
	"eddy/kafka/internal/msglog"
)

// Kind names a strategy of this package, as the flag --strategy does.
type Kind string

// These are the strategies; leaderless.go and assigner.go have their differences.
const (
	Leaderless Kind = "leaderless"
	Owner      Kind = "owner"
	Local      Kind = "local"
)

// Config selects and tunes a [Strategy]. The fields have the meanings of those in kafka.Config.
type Config struct {
	Strategy  Kind
	AcksAll   bool // a send is acknowledged when every node has the entry
	Retry     time.Duration
	Poll      msglog.Budget // the limits of a whole poll
	Retention int
	Journal   journal.Options
	Bugs      Bugs
}

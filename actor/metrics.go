package actor

import "time"

// Metrics describe what one actor did during an interval; see [MeterTo].
type Metrics struct {
	Path    string        `json:"actor"`
	Handled int64         `json:"handled,omitempty"` // messages, timers and replies
	Busy    time.Duration `json:"busy_ns,omitempty"` // elapsed time spent handling them
	Depth   int           `json:"depth,omitempty"`   // messages in the mailbox at the end of the interval
	Deepest int           `json:"deepest,omitempty"` // the largest depth during the interval

	// The waits are the times that messages spent in the mailbox. Above a few hundred messages per interval they come
	// from a sample.
	WaitP50 time.Duration `json:"wait_p50_ns,omitempty"`
	WaitP99 time.Duration `json:"wait_p99_ns,omitempty"`
	WaitMax time.Duration `json:"wait_max_ns,omitempty"`

	Rejected int64         `json:"rejected,omitempty"` // messages that were rejected or dropped
	Restarts int64         `json:"restarts,omitempty"`
	Stuck    time.Duration `json:"stuck_ns,omitempty"` // for at least this long, a handler has not returned
}

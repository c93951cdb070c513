package guest

import "errors"

// This file defines the failures of a simulated program for which the simulator is responsible. They are never
// reported as an exit of the node, because a real process would have kept running.

// LimitError means that a program has reached a limit of the simulator. The run stops, and its verdict is unknown.
type LimitError struct {
	Limit  string // completes the phrase "the simulator's limit of"
	Advice string // sentences that say how to get a verdict; may be empty
}

func (e *LimitError) Error() string { return "the simulator's limit of " + e.Limit }

// ErrNoStart means that the machine could not start a program. The run fails with that error.
var ErrNoStart = errors.New("the simulator could not start its program")

// WorkAdvice is the advice for the limits that --max-work multiplies.
const WorkAdvice = "If a loop polls, make it block or sleep. If the work is intended, raise the limit with --max-work."

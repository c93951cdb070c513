package claim

import (
	"math/big"
	"time"
)

// Symptom is the failure that a claim must account for.
type Symptom struct {
	At       time.Duration // when the failure became visible
	Sum      *WrongSum     // nil for other failures
	Elements []string      // the values that the checker's witness involves
	Writes   []Span        // the operations that show the failure and may have changed state
}

// Span is the period during which an operation was in progress on a node.
type Span struct {
	Node        string
	From, Until time.Duration
}

// WrongSum describes a counter read that returned an impossible sum.
type WrongSum struct {
	Got, Acknowledged *big.Int
	// Possible reports whether the checker would have accepted a sum.
	Possible func(sum *big.Int) bool
	// Offsets is set if errors can offset each other, because some adds are negative or have an unknown outcome.
	Offsets bool
}

// Fit is how well an effect accounts for a wrong sum.
type Fit uint8

// These are the degrees of fit, from worst to best.
const (
	Contradicts Fit = iota // the direction is wrong, or the effect is too large
	Contributes            // the direction is right, but the size is unknown or offset by other errors
	Partly                 // the direction is right, and the effect is smaller than the error
	Exactly                // the sum would have been right without the cause
)

// Fit compares an effect with the error of the sum.
func (s *WrongSum) Fit(e Effect) Fit {
	repairs := func(change *big.Int) bool { return change != nil && s.Possible(new(big.Int).Sub(s.Got, change)) }
	excess := new(big.Int).Sub(s.Got, s.Acknowledged)
	switch {
	case repairs(e.Change):
		return Exactly
	case e.Sign == 0 || e.Sign != excess.Sign():
		return Contradicts
	case repairs(e.Total):
		return Exactly
	case e.Change == nil:
		return Contributes
	case e.Change.CmpAbs(excess) < 0:
		return Partly
	case s.Offsets:
		return Contributes
	}
	return Contradicts
}

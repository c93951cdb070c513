package testbench

// CommonError is the error reply that most of the unsuccessful operations of a run got.
type CommonError struct {
	Text string `json:"text"` // its row of [Run.Errors]
	// Persistent is set if neither faults nor chance account for the error, so that a longer run is unlikely to help.
	Persistent bool `json:"persistent,omitempty"`
}

// The numbers of equal errors that are too many for chance. Most compare-and-sets of random values fail, so that error
// needs more.
const (
	persistentErrorsMin = 10
	persistentCASesMin  = 50
)

func (c *Conductor) commonError() CommonError {
	row, name, count := c.cluster.Inspector.Errors.Commonest()
	if 2*count <= c.entries.counts.failed+c.entries.counts.unknown {
		return CommonError{}
	}
	switch name {
	case "temporarily-unavailable", "timeout": // These are the proper replies during a fault.
		return CommonError{Text: row}
	case "precondition-failed":
		return CommonError{Text: row, Persistent: count >= persistentCASesMin}
	}
	return CommonError{Text: row, Persistent: count >= persistentErrorsMin}
}

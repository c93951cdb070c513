package testbench

// CommonError is the error reply or the malformed reply that most of a run's unsuccessful operations received.
type CommonError struct {
	Text string `json:"text"` // the error's row in [Run.Errors], or a description of the malformed reply
	// Persistent is set if neither faults nor chance account for the error, so that a longer run is unlikely to help.
	Persistent bool `json:"persistent,omitempty"`
}

// These are the numbers of identical errors that can no longer be attributed to chance. Most compare-and-set
// operations with random values fail, so the threshold for that error is higher.
const (
	persistentErrorsMin = 10
	persistentCASesMin  = 50
)

func (c *Runner) commonError() CommonError {
	row, name, count := c.cluster.Inspector.Errors.Commonest()
	if unsuccessful := c.entries.counts.failed + c.entries.counts.unknown; 2*count <= unsuccessful {
		if text, count := c.cluster.Findings.MalformedReplies(); 2*count > unsuccessful {
			return CommonError{Text: text, Persistent: true}
		}
		return CommonError{}
	}

	switch name {
	case "temporarily-unavailable", "timeout": // These errors are legitimate during a fault.
		return CommonError{Text: row}
	case "precondition-failed":
		return CommonError{Text: row, Persistent: count >= persistentCASesMin}
	}
	return CommonError{Text: row, Persistent: count >= persistentErrorsMin}
}

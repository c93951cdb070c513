package testbench

import (
	"testing"
	"time"

	"eddy/workload/checker"
	"eddy/workload/history"
)

func TestDelaysAreBlamedOnlyForTimeouts(t *testing.T) {
	const took = 22 * time.Millisecond
	for failure, blamed := range map[string]bool{
		`"net-timeout"`:                                                      true,
		`["timeout",null]`:                                                   true,
		`["crash","context deadline exceeded"]`:                              true,
		`["temporarily-unavailable","RPC timed out"]`:                        true,
		`"indeterminate: error 0 (timeout)"`:                                 true,
		`"indeterminate: no reply within the client's timeout"`:              true,
		`["temporarily-unavailable",null]`:                                   false,
		`"connection-reset"`:                                                 false,
		`"indeterminate: error 13 (crash)"`:                                  false,
		`"indeterminate: malformed reply {\"timeout\":1}"`:                   false,
		`"indeterminate: ` + checker.AlteredReply + `: operation 1 differs"`: false,
	} {
		o := smallOptions()
		r := Run{
			added:   addedDelays{{node: "n0", periods: []delayedPeriod{{until: took}}}},
			History: history.History{{Type: history.Invoke, F: "read"}, {Type: history.Info, F: "read", Time: took, Error: []byte(failure)}},
		}
		if warning := r.timeoutWarning(&o, checker.Valid); (warning != "") != blamed {
			t.Errorf("%s: the warning is %q", failure, warning)
		}
	}
}

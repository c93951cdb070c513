package stores

import (
	"fmt"
	"math/big"

	"eddy/trace"
	"eddy/workload/report"
)

// Excess returns a clause that names the first write that sets a store key to
// more than the total that clients had asked to add. It returns "" if there is
// no such write.
//
// Deprecated: Such a write need not be a mistake, because a key may hold something other than a sum.
func Excess(r *trace.Run) (text string, err error) {
	adds, err := addsOf(r, false)
	if err != nil || len(adds) == 0 {
		return "", err
	}

	asked := new(big.Int)
	err = Replay(r, func(a *Access) {
		before, change, whole := a.change()
		if text != "" || !a.Wrote || !whole {
			return
		}

		for ; len(adds) > 0 && adds[0].at <= a.At; adds = adds[1:] {
			if adds[0].delta.Sign() > 0 {
				asked.Add(asked, adds[0].delta)
			}
		}

		after := change.Add(change, before)
		if after.Cmp(asked) > 0 {
			text = fmt.Sprintf("%s changed key %s of %s from %s to %s at %s,"+
				" although clients had added only %s in total by then",
				a.Node, clip(a.Key), a.Store, before, a.Value, report.Seconds(a.At), asked)
		}
	})
	return text, err
}

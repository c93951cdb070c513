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

	requested := new(big.Int)
	err = Replay(r, func(a *Access) {
		before, change, whole := a.change()
		if text != "" || !a.Wrote || !whole {
			return
		}

		for ; len(adds) > 0 && adds[0].at <= a.At; adds = adds[1:] {
			if adds[0].delta.Sign() > 0 {
				requested.Add(requested, adds[0].delta)
			}
		}

		after := new(big.Int).Add(before, change)
		if after.Cmp(requested) > 0 {
			text = fmt.Sprintf("%s changed key %s of %s from %s to %s at %s,"+
				" although clients had added only %s in total by then",
				a.Node, clip(a.Key), a.Store, before, a.Value, report.Seconds(a.At), requested)
		}
	})
	return text, err
}

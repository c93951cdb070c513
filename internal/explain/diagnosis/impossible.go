package diagnosis

import (
	"encoding/json"
	"fmt"
	"math/big"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// impossibleRead describes the first read that returned more than the clients had sent. No loss of messages or nodes
// explains such a result. text is empty if there is no such read.
func (d *diagnosis) impossibleRead() (text string, at time.Duration) {
	switch {
	case d.witness == nil:
	case d.witness.Kind == checker.WrongSum:
		return d.impossibleSum()
	case d.isLoss():
		return d.impossibleElement()
	}
	return "", 0
}

// impossibleSum describes the first read of a counter whose result lies outside the range of the sums of all subsets
// of the adds that had been sent.
func (d *diagnosis) impossibleSum() (text string, at time.Duration) {
	least := new(big.Int)
	most := new(big.Int)
	for i := range d.History {
		op := &d.History[i]
		value, ok := integer(op.Value)
		switch {
		case !ok:
		case op.F == "add" && op.Type == history.Invoke && value.Sign() < 0:
			least.Add(least, value)
		case op.F == "add" && op.Type == history.Invoke:
			most.Add(most, value)
		case op.F == "read" && op.Type == history.OK && (value.Cmp(least) < 0 || value.Cmp(most) > 0):
			text = fmt.Sprintf("%s returned %s at %s,"+
				" although any selection of the adds sent until then has a sum from %s to %s.",
				d.NodeOf(op.Process), value, report.Seconds(op.Time), least, most)
			return text, op.Time
		}
	}
	return "", 0
}

// searchedElements is the number of elements, over all reads, that impossibleElement examines.
const searchedElements = 1_000_000

// impossibleElement describes the first read of a set that returned an integer which no client had sent by then.
func (d *diagnosis) impossibleElement() (text string, at time.Duration) {
	sent := make(map[string]bool)
	searched := 0
	for i := 0; i < len(d.History) && text == "" && searched < searchedElements; i++ {
		switch op := &d.History[i]; {
		case op.F != "read" && op.Type == history.Invoke:
			sent[string(op.Value)] = true
		case op.F == "read" && op.Type == history.OK:
			history.EachElement(op.Whole(), func(element json.RawMessage) bool {
				searched++
				if !sent[string(element)] && jsontext.IsWhole(element) {
					text = fmt.Sprintf("%s returned the value %s at %s, although no client had sent it by then.",
						d.NodeOf(op.Process), report.Clip(string(element)), report.Seconds(op.Time))
					at = op.Time
				}
				return text == ""
			})
		}
	}
	return text, at
}

package counter

import (
	"encoding/json"
	"fmt"
	"math/big"
	"slices"
)

// sumSet is the set of possible sums. It is stored as ranges, because small adds with an unknown outcome make long runs
// of consecutive sums possible.
type sumSet []sumRange // the ranges are sorted, and neither overlap nor touch

// sumRange is a range of integers, including its bounds.
type sumRange struct{ low, high *big.Int }

// sumRangesMax limits the number of ranges in a sumSet. Without a limit, n adds with an unknown outcome could produce
// 2^n ranges.
const sumRangesMax = 1 << 16

// sumsOf returns the possible sums if each of the doubtful adds may or may not have happened.
func sumsOf(certain *big.Int, doubtful []*big.Int) (sumSet, error) {
	sums := sumSet{{certain, certain}}
	for _, delta := range doubtful {
		sums = sums.withOrWithout(delta)
		if len(sums) > sumRangesMax {
			return nil, fmt.Errorf("%d adds have an unknown outcome, so the sum could lie in more than %d "+
				"separate ranges, which is too many to check", len(doubtful), sumRangesMax)
		}
	}
	return sums, nil
}

// withOrWithout returns the union of s and a copy of s in which delta is added to every sum.
func (s sumSet) withOrWithout(delta *big.Int) sumSet {
	all := make(sumSet, 0, 2*len(s))
	for _, r := range s {
		all = append(all, r, sumRange{new(big.Int).Add(r.low, delta), new(big.Int).Add(r.high, delta)})
	}
	slices.SortFunc(all, func(a, b sumRange) int { return a.low.Cmp(b.low) })

	joined := all[:1]
	for _, r := range all[1:] {
		last := &joined[len(joined)-1]
		if next := new(big.Int).Add(last.high, big.NewInt(1)); r.low.Cmp(next) > 0 {
			joined = append(joined, r)
		} else if r.high.Cmp(last.high) > 0 {
			last.high = r.high
		}
	}
	return joined
}

func (s sumSet) holds(n *big.Int) bool {
	return slices.ContainsFunc(s, func(r sumRange) bool { return r.low.Cmp(n) <= 0 && n.Cmp(r.high) <= 0 })
}

// MarshalJSON encodes the range like Maelstrom: [lowest, highest].
func (r sumRange) MarshalJSON() ([]byte, error) { return json.Marshal([2]*big.Int{r.low, r.high}) }

// UnmarshalJSON decodes the output of MarshalJSON.
func (r *sumRange) UnmarshalJSON(data []byte) error {
	var ends [2]*big.Int
	if err := json.Unmarshal(data, &ends); err != nil || ends[0] == nil || ends[1] == nil {
		return fmt.Errorf("invalid range %s: expected two integers", data)
	}
	r.low = ends[0]
	r.high = ends[1]
	return nil
}

// String formats the range as "low to high", or as a single number if the bounds are equal.
func (r sumRange) String() string {
	if r.low.Cmp(r.high) == 0 {
		return r.low.String()
	}
	return fmt.Sprintf("%s to %s", r.low, r.high)
}

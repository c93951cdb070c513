package counter

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"math"
	"math/big"
	"strconv"

	"eddy/internal/servicekit/link"
)

// shard is a part of a counter: the total of its additions and the total of its subtractions. Both only grow, which
// makes it a PN-counter made of two G-counters (Shapiro, Preguiça, Baquero, Zawirski: A comprehensive study of
// Convergent and Commutative Replicated Data Types, INRIA 7506, 2011, specifications 6 and 7). A shard is immutable,
// and the zero shard is empty.
type shard struct{ up, down *big.Int }

var zero = new(big.Int)

func orZero(n *big.Int) *big.Int {
	if n == nil {
		return zero
	}
	return n
}

// withDelta returns the shard after adding a delta, which may be negative.
func (s shard) withDelta(delta int64) shard {
	d := big.NewInt(delta)
	if delta < 0 {
		return shard{s.up, new(big.Int).Sub(orZero(s.down), d)}
	}
	return shard{new(big.Int).Add(orZero(s.up), d), s.down}
}

func (s shard) plus(t shard) shard {
	return shard{new(big.Int).Add(orZero(s.up), orZero(t.up)), new(big.Int).Add(orZero(s.down), orZero(t.down))}
}

// minus returns the amounts added to s since its earlier state t.
func (s shard) minus(t shard) shard {
	return shard{new(big.Int).Sub(orZero(s.up), orZero(t.up)), new(big.Int).Sub(orZero(s.down), orZero(t.down))}
}

// join returns the later of two states of one shard.
func (s shard) join(t shard) shard { return shard{larger(s.up, t.up), larger(s.down, t.down)} }

func larger(a, b *big.Int) *big.Int {
	if orZero(a).Cmp(orZero(b)) < 0 {
		return b
	}
	return a
}

// covers reports whether s is equal to or later than t, another state of the same shard.
func (s shard) covers(t shard) bool {
	return orZero(s.up).Cmp(orZero(t.up)) >= 0 && orZero(s.down).Cmp(orZero(t.down)) >= 0
}

func (s shard) equal(t shard) bool { return s.covers(t) && t.covers(s) }

func (s shard) empty() bool { return orZero(s.up).Sign() == 0 && orZero(s.down).Sign() == 0 }

func (s shard) addTo(sum *big.Int) {
	sum.Add(sum, orZero(s.up))
	sum.Sub(sum, orZero(s.down))
}

// String returns the shard's value.
func (s shard) String() string { return new(big.Int).Sub(orZero(s.up), orZero(s.down)).String() }

// MarshalJSON encodes the shard as [added, subtracted].
func (s shard) MarshalJSON() ([]byte, error) { return s.appendJSON(nil), nil }

func (s shard) appendJSON(dst []byte) []byte {
	dst = append(dst, '[')
	dst = orZero(s.up).Append(dst, 10)
	dst = append(dst, ',')
	dst = orZero(s.down).Append(dst, 10)
	return append(dst, ']')
}

// maxShardBytes limits the size of an encoded shard. It is enough for two totals of 2^64 adds of 64 bits each. Without
// a limit, parsing a number of one megabyte would take 10 s.
const maxShardBytes = 100

// UnmarshalJSON decodes a shard from [added, subtracted].
func (s *shard) UnmarshalJSON(data []byte) error {
	if len(data) > maxShardBytes {
		return fmt.Errorf("the shard has %d bytes: expected at most %d", len(data), maxShardBytes)
	}

	first, second, _ := bytes.Cut(data, []byte{','})
	up, upOK := parseSum(bytes.TrimPrefix(first, []byte{'['}))
	down, downOK := parseSum(bytes.TrimSuffix(second, []byte{']'}))
	if !upOK || !downOK {
		return fmt.Errorf("the shard is %.80s: expected two non-negative integers, [added, subtracted]", data)
	}
	*s = shard{up, down}
	return nil
}

// parseSum parses a non-negative decimal integer of any size.
func parseSum(text []byte) (sum *big.Int, ok bool) {
	text = bytes.TrimSpace(text)
	if n, err := strconv.ParseUint(string(text), 10, 64); err == nil { // the common case
		return new(big.Int).SetUint64(n), true
	}
	sum, ok = new(big.Int).SetString(string(text), 10)
	return sum, ok && sum.Sign() >= 0
}

var (
	maxSum = big.NewInt(math.MaxInt64)
	minSum = big.NewInt(math.MinInt64)
)

func fitsInt64(sum *big.Int) bool { return sum.Cmp(minSum) >= 0 && sum.Cmp(maxSum) <= 0 }

// owner identifies a shard by the node that accepts its adds, and the incarnation of that node that created it. It is
// written as n1-00000000075bcd15.
type owner struct {
	node        int // index of the node in the cluster
	incarnation uint64
}

// firstIncarnation returns the number by which peers know the incarnation that has created the shard.
func (o owner) firstIncarnation() int64 { return 1 + int64(o.incarnation%link.IncarnationMax) }

func (o owner) name(ids []string) string {
	return ids[o.node] + "-" + hex.EncodeToString(binary.BigEndian.AppendUint64(nil, o.incarnation))
}

// parseOwner parses the result of [owner.name].
func parseOwner(name string, n roster) (owner, bool) {
	dash := len(name) - 17
	if dash < 1 || name[dash] != '-' {
		return owner{}, false
	}
	incarnation, err := strconv.ParseUint(name[dash+1:], 16, 64)
	index, known := n.Place(name[:dash])
	return owner{index, incarnation}, known && err == nil
}

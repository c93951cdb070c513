package workload

import (
	"cmp"
	"math/bits"
	"math/rand/v2"
)

// KeyPool draws keys and values like Elle's generator (elle.txn/wr-txns). Each active key is twice as likely to be
// drawn as the one before it. The writes to a key have the values 1, 2, 3 and so on, and after its last write the key
// is replaced by a new one.
type KeyPool struct {
	keys      []int
	written   []int // number of values drawn for each key
	writesMax int
}

// keyCountDefault is the default number of keys in use.
const keyCountDefault = 10

// NewKeyPool returns a key pool for one run.
func NewKeyPool(o Options) *KeyPool {
	count := cmp.Or(o.KeyCount, keyCountDefault)
	p := &KeyPool{keys: make([]int, count), written: make([]int, count), writesMax: o.MaxWritesPerKey}
	for i := range p.keys {
		p.keys[i] = i
	}
	return p
}

// Draw returns, with equal probability, either a key to read, or a key to write and the value to write.
func (p *KeyPool) Draw(rng *rand.Rand) (key, value int, write bool) {
	for {
		write = rng.IntN(2) == 1
		i := p.index(rng)
		switch {
		case !write:
			return p.keys[i], 0, false
		case p.written[i] < p.writesMax:
			p.written[i]++
			return p.keys[i], p.written[i], true
		}
		p.replace(i)
	}
}

// index draws the index of a key. The last index has a probability of about 1/2, and every other index is half as
// likely as the next.
func (p *KeyPool) index(rng *rand.Rand) int {
	for {
		if back := bits.TrailingZeros64(rng.Uint64()); back < len(p.keys) {
			return len(p.keys) - 1 - back
		}
	}
}

func (p *KeyPool) replace(i int) {
	newest := p.keys[0]
	for _, key := range p.keys {
		newest = max(newest, key)
	}
	p.keys[i] = newest + 1
	p.written[i] = 0
}

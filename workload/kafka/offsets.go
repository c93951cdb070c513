package kafka

import (
	"slices"
	"strconv"

	"eddy/internal/base/jsontext"
)

// offsets is a map from keys to offsets that keeps the order of insertion.
type offsets struct {
	all   []keyOffset
	index map[string]int // positions in all; nil while a linear search is faster
}

type keyOffset struct {
	key    string
	offset int64
}

// unindexedMax is the largest number of keys that need no index.
const unindexedMax = 16

// find returns the position of a key, or -1.
func (o *offsets) find(key string) int {
	if o.index == nil {
		return slices.IndexFunc(o.all, func(e keyOffset) bool { return e.key == key })
	}
	if i, ok := o.index[key]; ok {
		return i
	}
	return -1
}

func (o *offsets) get(key string) (offset int64, ok bool) {
	if i := o.find(key); i >= 0 {
		return o.all[i].offset, true
	}
	return 0, false
}

func (o *offsets) set(key string, offset int64) {
	if i := o.find(key); i >= 0 {
		o.all[i].offset = offset
	} else {
		o.add(key, offset)
	}
}

// raise sets a key's offset unless the key already has a higher one.
func (o *offsets) raise(key string, offset int64) {
	if i := o.find(key); i >= 0 {
		o.all[i].offset = max(o.all[i].offset, offset)
	} else {
		o.add(key, offset)
	}
}

// add adds a new key.
func (o *offsets) add(key string, offset int64) {
	o.all = append(o.all, keyOffset{key, offset})
	if len(o.all) <= unindexedMax {
		return
	}

	if o.index == nil {
		o.index = make(map[string]int, 2*len(o.all))
	}
	for i := len(o.index); i < len(o.all); i++ {
		o.index[o.all[i].key] = i
	}
}

// request returns the unfinished body of a request that has the offsets as its field "offsets".
func (o *offsets) request(typ string) []byte {
	dst := make([]byte, 0, requestBytes+len(o.all)*len(`"1234":12345,`))
	dst = append(dst, `{"type":"`...)
	dst = append(dst, typ...)
	dst = append(dst, `","offsets":{`...)

	for i, e := range o.all {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = jsontext.AppendString(dst, e.key)
		dst = append(dst, ':')
		dst = strconv.AppendInt(dst, e.offset, 10)
	}
	return append(dst, '}')
}

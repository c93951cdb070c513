package replicated

import (
	"maps"
	"slices"

	"eddy/internal/servicekit/spans"
)

// forwardedSeqs holds the sequence numbers of the forwarded messages that have been appended, by key and by the
// incarnation that forwarded them.
type forwardedSeqs map[string]map[string]spans.Set

// add records the sequence number of an entry, or the range of an itemForwarded. It returns false if the number was
// already recorded.
func (f forwardedSeqs) add(s *item) bool {
	if s.By == "" || s.Type == itemPromise {
		return true
	}
	to := s.Seq + 1
	if s.Type == itemForwarded {
		to = s.Offset
	}

	byIncarnation := f[s.Key]
	if byIncarnation == nil {
		byIncarnation = make(map[string]spans.Set)
		f[s.Key] = byIncarnation
	}

	if byIncarnation[s.By].Has(s.Seq) {
		return false
	}
	byIncarnation[s.By] = byIncarnation[s.By].Add(s.Seq, to)
	return true
}

// records returns the sequence numbers of a key as journal records.
func (f forwardedSeqs) records(key string) (records []item) {
	for _, by := range slices.Sorted(maps.Keys(f[key])) {
		for _, s := range f[key][by] {
			records = append(records, item{Type: itemForwarded, Key: key, By: by, Seq: s.From, Offset: s.To})
		}
	}
	return records
}

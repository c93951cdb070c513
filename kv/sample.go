package kv

import "hash/crc32"

// sample is the checksum of a committed entry. Leaders of earlier releases count their terms, so two logs that they
// have written may have the same history. Their entries still differ, because each command names a random incarnation.
type sample struct {
	Index uint64 `json:"index"` // 0 if there is no sample
	Sum   uint32 `json:"sum"`
}

// sampleOf returns a sample of the last entry with data up to the given index, unless that entry has been compacted.
func sampleOf(log raftLog, index uint64) sample {
	first, err := log.FirstIndex()
	must("read the in-memory log", err)
	for index = min(index, lastPosition(log).Index); index >= first; index-- {
		if data := entriesBetween(log, index-1, index)[0].GetData(); len(data) > 0 {
			return sample{index, crc32.ChecksumIEEE(data)}
		}
	}
	return sample{}
}

// differsFrom reports whether log, which is committed up to the given index, is known to have another entry.
func (s sample) differsFrom(log raftLog, committed uint64) bool {
	if s.Index > committed {
		return false
	}
	own := sampleOf(log, s.Index)
	return own.Index != 0 && own != s
}

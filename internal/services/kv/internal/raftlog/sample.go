package raftlog

import "hash/crc32"

// Sample is the checksum of a committed entry. Leaders of earlier releases count their terms, so two logs that they
// have written may have the same history. Their entries still differ, because each command names a random incarnation.
type Sample struct {
	Index uint64 `json:"index"` // 0 if there is no sample
	Sum   uint32 `json:"sum"`
}

// SampleOf returns a sample of the last entry with data up to the given index, unless that entry has been compacted.
func SampleOf(log Log, index uint64) Sample {
	first, err := log.FirstIndex()
	must("read the in-memory log", err)
	for index = min(index, LastPosition(log).Index); index >= first; index-- {
		if data := EntriesBetween(log, index-1, index)[0].GetData(); len(data) > 0 {
			return Sample{index, crc32.ChecksumIEEE(data)}
		}
	}
	return Sample{}
}

// DiffersFrom reports whether log, which is committed up to the given index, is known to have another entry.
func (s Sample) DiffersFrom(log Log, committed uint64) bool {
	if s.Index > committed {
		return false
	}
	own := SampleOf(log, s.Index)
	return own.Index != 0 && own != s
}

package analysis

import (
	"cmp"
	"encoding/json"
	"slices"

	"eddy/workload/checker"
	"eddy/workload/history"
)

// log holds the messages of one key and their offsets. Messages are numbered from 0.
type log struct {
	key    string
	number int32  // index of this log in analyzer.logs
	next   *log   // the log that was last looked up after this one; speeds up lookups
	facts  []fact // indexed by message number

	messages checker.Interner

	at    map[int64]int32 // index in slots for each offset; valid until order is called
	slots []slot          // sorted by offset once order has been called

	tail tail
}

const none = -1

// fact holds the operations that involve a message, and its position in the log.
type fact struct {
	sent   history.Type // the outcome of the message's send, or 0 if it was never sent
	writer int32        // the operation that sent the message, or none
	reader int32        // the first successful poll that returned the message, or none
	index  int32        // the message's position in the log, or none
	first  int32        // first and last are the lowest and highest slots that hold the message, or none
	last   int32
}

// slot is an offset and its message. It has several messages only if offsets are inconsistent.
type slot struct {
	offset int64
	value  int32
	others []int32 // any further messages at this offset
}

func newLog(key string, number int32) *log {
	return &log{key: key, number: number, at: map[int64]int32{}}
}

// id returns the number of a message, assigning a new number if necessary.
func (l *log) id(raw []byte) int32 {
	id := l.messages.ID(raw)
	if int(id) == len(l.facts) {
		l.facts = append(l.facts, fact{writer: none, reader: none, index: none, first: none, last: none})
	}
	return id
}

func (l *log) list(ids []int32) []json.RawMessage {
	var all []json.RawMessage
	for _, id := range ids {
		all = append(all, l.messages.Value(id))
	}
	return all
}

// put records that a message has an offset. Until order is called, a message's index is the slot in which it was last
// placed.
func (l *log) put(offset int64, value int32) {
	f := &l.facts[value]
	if f.index != none && l.slots[f.index].offset == offset {
		return // the common case: another process has already polled it
	}

	i, known := l.at[offset]
	if !known {
		i = int32(len(l.slots))
		l.at[offset] = i
		l.slots = append(l.slots, slot{offset: offset, value: value})
	}
	if s := &l.slots[i]; s.value != value && !slices.Contains(s.others, value) {
		s.others = append(s.others, value)
	}
	f.index = i
}

// order sorts the log by offset. It must be called after all messages have been placed. If an offset has several
// messages, the smallest one is treated as the message at that position.
func (l *log) order() {
	slices.SortFunc(l.slots, func(a, b slot) int { return cmp.Compare(a.offset, b.offset) })
	for v := range l.facts {
		l.facts[v].index = none
	}

	for i := range l.slots {
		s := &l.slots[i]
		if len(s.others) > 0 {
			all := s.values()
			l.messages.Sort(all)
			s.value = all[0]
			s.others = all[1:]
		}

		l.facts[s.value].index = int32(i)
		for _, v := range s.values() {
			f := &l.facts[v]
			if f.first == none {
				f.first = int32(i)
			}
			f.last = int32(i)
		}
	}
	l.at = nil
}

// values returns all messages at the offset.
func (s *slot) values() []int32 { return append([]int32{s.value}, s.others...) }

// delta returns the distance between two messages in the log, or 1 if either position is unknown.
func (l *log) delta(from, to int32) int {
	if from == none || to == none || l.facts[from].index == none || l.facts[to].index == none {
		return 1
	}
	return int(l.facts[to].index - l.facts[from].index)
}

// between returns the messages that lie strictly between from and to in the log.
func (l *log) between(from, to int32) []int32 {
	var all []int32
	for i := l.facts[from].index + 1; i < l.facts[to].index; i++ {
		all = append(all, l.slots[i].value)
	}
	return all
}

// repeated returns the messages that appear at more than one offset.
func (l *log) repeated() []int32 {
	var all []int32
	for v, f := range l.facts {
		if f.first != f.last {
			all = append(all, int32(v))
		}
	}
	return all
}

package trace

import (
	"bytes"
	"hash/maphash"
	"sort"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/internal/logformat/logline"
)

// stamps holds the stamped lines of one log. They are written synchronously with exact times, so each of the other
// lines was written between the two stamped lines around it.
type stamps []stampedLine

type stampedLine struct {
	number  int
	at      time.Duration
	handler uint64 // a hash of the actor and the cause; 0 if the line has no cause
}

// stampsOf returns the stamped lines of a log. It ignores an error, which the caller's own pass over the log reports.
func (r *Run) stampsOf(path string) stamps {
	all := stamps{}
	seed := maphash.MakeSeed()
	number := 0
	var buffer []byte

	_ = r.eachLine(path, func(line []byte, _ bool) error {
		number++
		var stamp []byte
		buffer, stamp = logline.CutStamp(buffer[:0], line)
		if stamp == nil && bytes.HasPrefix(line, []byte(`{"level":`)) && logline.IsStampedText(line) {
			stamp = line // The line wraps plain text, and has the fields of a stamp at its top level.
		}
		if stamp == nil {
			return nil
		}

		s := stampedLine{number: number, at: time.Duration(integer(jsontext.Field(stamp, "time")) - r.began)}
		if cause := jsontext.Field(stamp, "cause"); cause != nil {
			s.handler = maphash.Bytes(seed, cause) ^ maphash.Bytes(seed, jsontext.Field(stamp, "actor"))
		}
		all = append(all, s)
		return nil
	})
	return all
}

// around returns the stamped lines before and after the line with a number. Either may be nil.
func (s stamps) around(number int) (before, after *stampedLine) {
	i := sort.Search(len(s), func(i int) bool { return s[i].number > number })
	if i > 0 {
		before = &s[i-1]
	}
	if i < len(s) {
		after = &s[i]
	}
	return before, after
}

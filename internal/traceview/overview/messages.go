package overview

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/internal/logformat/logline"
	"eddy/internal/stored/loggroup"
	"eddy/trace"
)

// logged counts the warnings or errors in the logs that have the same message. It is a row of the summary in JSON, in
// which programs look up a message by its exact text.
type logged struct {
	Level   string        `json:"level"`
	Message string        `json:"message"` // empty for plain lines, and for the lines beyond loggedMax
	Count   int           `json:"count"`
	Nodes   []string      `json:"nodes"`
	First   time.Duration `json:"first_ns"` // 0 if none of the lines has a time

	isTimed    bool
	isRecorded bool // a trace would also record these events
}

// loggedMax limits the rows of a level, because a program may put values into its messages. As many again are reserved
// for the first line of each kind, so that a rare message still gets a row.
const loggedMax = 1000

// messageCounts holds the rows of [Summary.Logged]. Its zero value is empty.
type messageCounts struct {
	rows    []*logged
	index   map[messageKey]*logged
	ofLevel [logline.Fatal + 1]int // the number of rows
}

type messageKey struct {
	level      string
	message    string // with its escapes
	kind       uint64 // identifies the kind of a plain line, which has no message apart from its values
	isRecorded bool
	isRest     bool // the key stands for the lines beyond loggedMax
}

// add takes a warning or an error that has just been counted in its kind.
func (c *messageCounts) add(e *trace.Record, kind *loggroup.Kind, isRecorded bool) {
	key := messageKey{level: e.Log.Level.String(), isRecorded: isRecorded}
	if !strings.EqualFold(e.Level, key.level) {
		key.level = strings.ToLower(e.Level)
	}
	if e.Log.Kind == logline.Plain {
		key.kind = kind.ID()
	} else {
		key.message = e.Kind
	}

	row := c.index[key]
	if row == nil {
		rows := c.ofLevel[e.Log.Level]
		if rows >= 2*loggedMax || (rows >= loggedMax && kind.Count > 1) {
			key = messageKey{level: key.level, isRecorded: isRecorded, isRest: true}
		}
		row = c.rowOf(key, e.Log.Level)
	}
	row.add(e)
}

// rowOf creates the row for a key if it does not exist.
func (c *messageCounts) rowOf(key messageKey, level logline.Level) *logged {
	if row := c.index[key]; row != nil {
		return row
	}
	if c.index == nil {
		c.index = make(map[messageKey]*logged)
	}

	row := &logged{Level: key.level, Message: jsontext.Unescape([]byte(key.message)), isRecorded: key.isRecorded}
	c.rows = append(c.rows, row)
	c.index[key] = row
	c.ofLevel[level]++
	return row
}

func (l *logged) add(e *trace.Record) {
	l.Count++
	if i, found := slices.BinarySearchFunc(l.Nodes, e.Node, trace.CompareNames); !found {
		l.Nodes = slices.Insert(l.Nodes, i, e.Node)
	}

	isFirst := !l.isTimed || e.At < l.First
	if isFirst && e.Log.Timing != logline.Untimed {
		l.First = e.At
		l.isTimed = true
	}
}

// sorted returns the rows, with the most frequent first. If the nodes were traced, it omits those that repeat records.
func (c *messageCounts) sorted(traced bool) (all []logged) {
	for _, row := range c.rows {
		if !traced || !row.isRecorded {
			all = append(all, *row)
		}
	}

	slices.SortStableFunc(all, func(a, b logged) int {
		return cmp.Or(b.Count-a.Count, cmp.Compare(a.First, b.First), cmp.Compare(a.Message, b.Message),
			cmp.Compare(a.Level, b.Level))
	})
	return all
}

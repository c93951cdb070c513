package analysis

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"iter"
	"slices"
	"strconv"

	"eddy/internal/base/jsontext"
	"eddy/workload/history"
)

// operation is the parsed form of a completion, or of a send that never completed.
type operation struct {
	at        int32 // position in the history
	ended     history.Type
	hasOffset bool // whether the offset of a send is known
	listed    bool // whether an assign listed committed offsets
	f         string

	messages []message // the message of a send, or the messages that a poll returned, grouped by key
	repeated bool      // an earlier successful poll returned the same messages
	lagging  *log      // the log with the largest lag after a poll, or nil
	lagNs    int64
	assigned []committed // the keys of an assign
}

// message is one occurrence of a message at an offset. It is kept small, because a history has many times more of
// these than operations.
type message struct {
	offset int64
	log    int32 // index of the message's log
	value  int32 // message number, or none if a poll returned the key without messages
}

// polled iterates over the keys of a poll and their messages.
func (a *analyzer) polled(o *operation) iter.Seq2[*log, []message] {
	return func(yield func(*log, []message) bool) {
		if o.f != "poll" {
			return
		}
		for rest := o.messages; len(rest) > 0; {
			l := rest[0].log
			n := 1
			for n < len(rest) && rest[n].log == l {
				n++
			}

			messages := rest[:n]
			if rest[0].value == none {
				messages = nil
			}
			if !yield(a.logs[l], messages) {
				return
			}
			rest = rest[n:]
		}
	}
}

// reader parses the operations of a history.
type reader struct {
	logs map[string]*log
	all  []*log // the logs, in order of first use
	last *log   // the log that was looked up last
	ops  []operation
	poll []message // messages of the poll being parsed

	known map[uint32]parsedPoll // parsed poll results, by the checksum of their text
}

// parsedPoll caches the parsed result of a successful poll. The final polls of all processes read the same logs from
// the start, so many results are identical.
type parsedPoll struct {
	text     []byte
	messages []message
}

func (r *reader) log(key []byte) *log {
	if l := r.last.next; l != nil && l.key == string(key) { // fast path: polls list keys in the same order
		r.last = l
		return l
	}

	l, known := r.logs[string(key)]
	if !known {
		l = newLog(string(key), int32(len(r.all)))
		r.logs[l.key] = l
		r.all = append(r.all, l)
	}
	r.last.next = l
	r.last = l
	return l
}

// read parses all completions. It also parses sends that never completed, because their messages may be in the log.
func (r *reader) read(h history.History, pairs history.Pairing) error {
	for i, op := range h {
		if op.Process == history.Nemesis {
			continue
		}
		_, completed := pairs.Of(i)
		isOpenSend := !completed && op.F == "send"
		if op.Type == history.Invoke && !isOpenSend {
			continue
		}

		o := operation{at: int32(i), ended: op.Type, f: op.F}
		if o.ended == history.Invoke {
			o.ended = history.Info
		}

		var fault string
		switch op.F {
		case "send":
			fault = r.send(&o, op)
		case "poll":
			fault = r.readPoll(&o, op)
		case "assign":
			fault = r.assign(&o, op)
		}
		if fault != "" {
			return fmt.Errorf("operation %d is a %s of %.100s: %s", op.Index, op.F, op.Value, fault)
		}
		r.ops = append(r.ops, o)
	}
	return nil
}

const sendForm = `expected [["send", key, message]] or, once acknowledged, [["send", key, [offset, message]]]`

func (r *reader) send(o *operation, op history.Op) string {
	parts, n := elements(only(op.Value), "send")
	if n != 2 {
		return sendForm
	}

	l := r.log(keyText(parts[0]))
	sent := message{log: l.number}
	text := parts[1]
	if pair, n := elements(text, ""); n == 2 {
		if string(pair[0]) != "null" {
			offset, err := strconv.ParseInt(string(pair[0]), 10, 64)
			if err != nil {
				return sendForm
			}
			sent.offset = offset
			o.hasOffset = true
		}
		text = pair[1]
	} else if op.Type == history.OK {
		return sendForm
	}

	sent.value = l.id(text)
	o.messages = []message{sent}
	return ""
}

const pollForm = `expected [["poll"]], and in the reply [["poll", {key: [[offset, message], ...], ...}]]`

func (r *reader) readPoll(o *operation, op history.Op) string {
	parts, n := elements(only(op.Value), "poll")
	switch {
	case n < 0 || n > 1:
		return pollForm
	case n == 0 && op.Type == history.OK:
		return pollForm + ". Maelstrom 0.2.3 writes the results of final polls only to history.txt: " +
			"put the same run's complete history.txt next to history.edn"
	case n == 0 || string(parts[0]) == "null":
		return ""
	}

	sum := crc32.Checksum(op.Value, crc32.MakeTable(crc32.Castagnoli))
	if same := r.known[sum]; op.Type == history.OK && bytes.Equal(same.text, op.Value) {
		o.messages = same.messages
		o.repeated = true
		return ""
	}

	if !r.readMessages(parts[0]) {
		return pollForm
	}
	o.messages = slices.Clone(r.poll)
	if op.Type == history.OK {
		r.known[sum] = parsedPoll{op.Value, o.messages}
	}
	return ""
}

// readMessages parses the messages of a poll into r.poll. It reports whether they are well formed.
func (r *reader) readMessages(messages []byte) bool {
	r.poll = r.poll[:0]
	return jsontext.Fields(messages, func(key, pairs []byte) bool {
		l := r.log(keyText(key))
		before := len(r.poll)
		ok := string(pairs) == "null" || jsontext.Elements(pairs, func(pair []byte) bool { return r.readPair(l, pair) })
		if len(r.poll) == before {
			r.poll = append(r.poll, message{log: l.number, value: none})
		}
		return ok
	})
}

// readPair parses an [offset, message] pair and adds it to the current poll. It reports whether the pair is well
// formed.
func (r *reader) readPair(l *log, pair []byte) bool {
	parts := jsontext.In(pair)
	if !parts.Next() || parts.Name != nil {
		return false
	}
	offset, err := strconv.ParseInt(string(parts.Value), 10, 64)
	if err != nil || !parts.Next() {
		return false
	}
	r.poll = append(r.poll, message{offset, l.number, l.id(parts.Value)})
	return !parts.Next()
}

// keyText returns the text between the quotes of a key. It keeps escapes, since keys are compared only with keys.
func keyText(raw []byte) []byte {
	if len(raw) > 1 && raw[0] == '"' {
		return raw[1 : len(raw)-1]
	}
	return raw
}

// only returns the single element of a list, or nil if there is not exactly one.
func only(list []byte) (element []byte) {
	if parts, n := elements(list, ""); n == 1 {
		return parts[0]
	}
	return nil
}

// elements parses a list such as ["send", key, message] that starts with the given name. It returns the first two
// elements after the name, and the total number n of elements after the name. If name is empty, all elements count.
// For any other input, n is -1.
func elements(list []byte, name string) (parts [2][]byte, n int) {
	all := jsontext.In(list)
	if name != "" && (!all.Next() || string(keyText(all.Value)) != name) {
		return parts, -1
	}

	for ; all.Next(); n++ {
		if n < len(parts) {
			parts[n] = all.Value
		}
	}
	if all.Name != nil { // the input is an object, not a list
		return parts, -1
	}
	return parts, n
}

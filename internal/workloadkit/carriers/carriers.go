// Package carriers has the rule that decides which parts of a message carry the values that clients have added to a
// set. The values are small numbers, so a count or a sequence number in a message often equals one of them.
//
// A position in a message is [Usual] if it is a field that the workload names, or a list in such a field. Programs may
// choose other names, so each value also votes for its positions in the first message in which its origin, the node
// that got it from a client, passes it on. A position is usual if it has more votes than the workload's fields, and at
// least three quarters as many as the best position. A counter gets a vote only if it happens to equal a value in that
// very message.
//
// Nodes also exchange their whole state in other lists, but they acknowledge sequence numbers in that way too. Such a
// position, or the name of a field, is [Listed] unless it has held a number that no client had sent yet, or only ever
// repeats numbers that came from its receiver. A value there counts only if the sender had it, and if the receiver's
// next read returned it; see [Rule.Confirmed].
//
// A node that relays values, such as a hub, may put them elsewhere. That position is Listed too if it has held only
// values that its sender had, and if some node first got three quarters of its values there, not counting those that
// came in a usual position. A count runs ahead of its sender's values, and a sequence number that lags behind them is
// not the first to bring them. An equal number anywhere else never counts.
package carriers

import (
	"bytes"
	"math"
	"slices"
	"strconv"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
)

// Kind classifies a position in a message. A lower kind is stronger evidence that the message carries a value.
type Kind uint8

// These are the kinds of position; see the package comment.
const (
	Usual Kind = iota
	Listed
	Other
)

// A path names a position by the steps that lead to it, as in ".batch[].value". Fields that are named after a value, a
// number or a node all have the same step, because such names are data.
const (
	elementStep = "[]"
	dataStep    = ".*"
	nameStep    = "{}" // the name of such a field, rather than its value
)

// These constants limit the values that vote, the positions that get votes, and the numbers whose echoes are noticed.
const (
	votersMax = 200
	pathsMax  = 1000
	echoesMax = 1000
)

// Rule classifies the positions in the messages of one run.
type Rule struct {
	fields     []string
	usual      map[string]bool    // by path
	relayed    map[string]bool    // by path; see [relays]
	values     []string           // the values that clients have sent, as JSON
	numbers    map[string]int     // the index of each one in values
	containers bool               // whether a value is a list or an object
	refuted    map[string]bool    // by path, the lists that hold something other than values
	readers    map[string]*reader // by node

	origins     map[string]string              // the origin of each value that has not voted yet, keyed without quotes
	votes       map[string]int                 // by path
	lastRequest map[string]time.Duration       // by client, when it sent its last request
	sent        map[[2]string]*[echoesMax]bool // by sender and receiver, the numbers that have been in a message
	news        map[string]bool                // by list path, whether it has held a number not from its receiver
	relays      relays
}

// reader holds the state that is derived from the reads of one node.
type reader struct {
	last time.Duration // when its latest read began
	// missedAt has, by the number of a value, when the last read began that came before the first one with the value.
	missedAt []time.Duration
	shownAt  []time.Duration // by the number of a value, the time of the first reply with it
	list     []byte          // the list in its latest reply
}

// unread returns a list without the numbers at its start that the previous list began with too. Reads are long, and
// usually differ only at their ends.
func (n *reader) unread(list []byte) []byte {
	same := 0
	limit := min(len(list), len(n.list))
	for same < limit && list[same] == n.list[same] {
		isPartOfNumbers := list[same] <= '9' && list[same] != '"'
		if same > 0 && !isPartOfNumbers {
			break
		}
		same++
	}

	n.list = append(n.list[:same], list[same:]...)
	start := max(0, bytes.LastIndexByte(list[:same], ',')) + 1
	return append([]byte{'['}, list[start:]...)
}

// never is the entry of [reader.missedAt] for a value that no read has returned.
const never = time.Duration(math.MaxInt64)

// slack is the time that a node may need to act on a message.
const slack = 10 * time.Millisecond

// Add takes a message that has been sent. Unless the result is nil, it must be called when the message arrives.
type Add func(at time.Duration, src, dest string, body []byte) (arrived func())

// Learn returns the rule for a run whose workload has its values in the given fields. It calls read once, which must
// pass every message of the run to its argument, in the order in which they were sent.
func Learn(fields []string, read func(Add) error) (*Rule, error) {
	r := &Rule{
		fields:      fields,
		usual:       make(map[string]bool),
		numbers:     make(map[string]int),
		refuted:     make(map[string]bool),
		readers:     make(map[string]*reader),
		origins:     make(map[string]string),
		votes:       make(map[string]int),
		lastRequest: make(map[string]time.Duration),
		sent:        make(map[[2]string]*[echoesMax]bool),
		news:        make(map[string]bool),
		relays:      relays{first: make(map[string]map[int][]string), ahead: make(map[string]bool)},
	}
	if len(fields) == 0 {
		return r, nil
	}

	err := read(r.add)
	for path, hasNews := range r.news {
		r.refuted[path] = r.refuted[path] || !hasNews
	}

	r.countVotes()
	r.relayed = r.relays.positions(r.usual)
	r.relays = relays{}
	return r, err
}

// countVotes marks the usual positions: those of the workload's fields, and those that have won enough votes.
func (r *Rule) countVotes() {
	named := 0 // the votes for the workload's fields
	for _, field := range r.fields {
		for _, path := range []string{"." + field, "." + field + elementStep} {
			r.usual[path] = true
			named += r.votes[path]
		}
	}

	most := 0
	for _, votes := range r.votes {
		most = max(most, votes)
	}

	for path, votes := range r.votes {
		if votes > named && 4*votes >= 3*most {
			r.usual[path] = true
		}
	}
}

func (r *Rule) add(at time.Duration, src, dest string, body []byte) (arrived func()) {
	switch {
	case wire.IsClient(src):
		r.lastRequest[src] = at
		r.addRequest(dest, body)
	case wire.IsClient(dest):
		r.addReply(src, r.lastRequest[dest], at, body)
	case wire.IsNode(src) && wire.IsNode(dest) && r.isVoting():
		return r.vote(src, dest, body)
	}
	return nil
}

func (r *Rule) isVoting() bool { return len(r.origins) > 0 || len(r.values) < votersMax }

func (r *Rule) addRequest(node string, body []byte) {
	for _, field := range r.fields {
		value := jsontext.Field(body, field)
		if _, known := r.numbers[string(value)]; known || value == nil {
			continue
		}

		r.numbers[string(value)] = len(r.values)
		r.values = append(r.values, string(value))
		r.containers = r.containers || isContainer(value)
		if len(r.values) <= votersMax {
			r.origins[string(bytes.Trim(value, `"`))] = node
			r.relays.got(node, len(r.values)-1, []string{"." + field})
		}
	}
}

// addReply notes the values in the lists of a reply. A single number, such as the code of an error, is not a value.
func (r *Rule) addReply(node string, began, at time.Duration, body []byte) {
	n := r.readers[node]
	if n == nil {
		n = &reader{last: -never}
		r.readers[node] = n
	}
	n.missedAt = append(n.missedAt, slices.Repeat([]time.Duration{never}, len(r.values)-len(n.missedAt))...)
	n.shownAt = append(n.shownAt, make([]time.Duration, len(r.values)-len(n.shownAt))...)

	for field := jsontext.In(body); field.Next(); {
		if field.Value[0] != '[' {
			continue
		}
		for list := jsontext.In(n.unread(field.Value)); list.Next(); {
			number, known := r.numbers[string(list.Value)]
			if !known || n.missedAt[number] != never {
				continue
			}

			n.missedAt[number] = n.last
			n.shownAt[number] = at
			if r.isVoting() {
				r.relays.got(node, number, nil)
			}
		}
		n.last = max(n.last, began)
	}
}

// vote counts the positions of the values that a node passes on for the first time, and refutes lists. It ignores
// quotes, so that a program which turns 7 into "7" still has a usual position.
func (r *Rule) vote(node, dest string, body []byte) (arrived func()) {
	type ballot struct{ value, path string }
	var ballots []ballot
	brings := make(map[int][]string) // by the number of a value that dest is missing, its positions
	sent := r.sentOn(node, dest)
	received := r.sentOn(dest, node)

	r.walk(body, r.containers, func(path, text []byte, _ int) {
		listed := r.kindOf(path) == Listed && len(r.refuted)+len(r.news) < pathsMax
		number, known := r.numbers[string(text)]
		senderHas := known && r.relays.has(node, number)
		switch {
		case senderHas && !r.relays.has(dest, number):
			brings[number] = append(brings[number], string(path))
		case !senderHas && number < votersMax:
			r.relays.markAhead(path)
		}

		if isNumber(text) {
			if listed && !known {
				r.refuted[string(path)] = true
			}
			if n, err := strconv.Atoi(string(text)); err == nil && 0 <= n && n < echoesMax {
				sent[n] = true
				if listed && !r.news[string(path)] {
					r.news[string(path)] = !received[n]
				}
			}
		}

		text = bytes.Trim(text, `"`)
		if r.origins[string(text)] != node {
			return
		}
		if b := (ballot{string(text), string(path)}); !slices.Contains(ballots, b) {
			ballots = append(ballots, b)
		}
	})

	for _, b := range ballots {
		delete(r.origins, b.value)
		if r.votes[b.path] > 0 || len(r.votes) < pathsMax {
			r.votes[b.path]++
		}
	}

	if len(brings) == 0 {
		return nil
	}
	return func() {
		for number, paths := range brings {
			r.relays.got(dest, number, paths)
		}
	}
}

func (r *Rule) sentOn(src, dest string) *[echoesMax]bool {
	link := [2]string{src, dest}
	if r.sent[link] == nil {
		r.sent[link] = new([echoesMax]bool)
	}
	return r.sent[link]
}

// Values returns the values that clients have sent, as JSON. The index of a value is its number.
func (r *Rule) Values() []string { return r.values }

// Confirmed reports whether the reads of a node agree that a value arrived there at some time: one has returned it, and
// none that began clearly later has missed it before that.
func (r *Rule) Confirmed(node, value string, at time.Duration) bool {
	number, known := r.numbers[value]
	n := r.readers[node]
	return known && n != nil && number < len(n.missedAt) && n.missedAt[number] < at+slack
}

// FirstRead returns the time at which a node first returned a value to a client.
func (r *Rule) FirstRead(node, value string) (at time.Duration, found bool) {
	if !r.Confirmed(node, value, never-slack) {
		return 0, false
	}
	return r.readers[node].shownAt[r.numbers[value]], true
}

// Each calls f for each position in a body that equals a client's value, with the number of that value.
func (r *Rule) Each(body []byte, f func(number int, kind Kind)) {
	r.walk(body, r.containers, func(path, text []byte, _ int) {
		if number, known := r.numbers[string(text)]; known {
			f(number, r.kindOf(path))
		}
	})
}

// EachEvenIfQuoted is like [Rule.Each], but also takes "7" for the value 7, which a program may have sent by mistake.
func (r *Rule) EachEvenIfQuoted(body []byte, f func(number int, kind Kind)) {
	r.walk(body, r.containers, func(path, text []byte, _ int) {
		if number, known := r.numbers[string(text)]; known {
			f(number, r.kindOf(path))
		} else if number, known := r.numbers[string(bytes.Trim(text, `"`))]; known {
			f(number, r.kindOf(path))
		}
	})
}

// Find returns the kind of the best position in a body that equals a value, and its index if it is in a list.
func (r *Rule) Find(body []byte, value string) (kind Kind, index int, found bool) {
	if !bytes.Contains(body, bytes.Trim([]byte(value), `"`)) {
		return Other, 0, false
	}

	r.walk(body, isContainer([]byte(value)), func(path, text []byte, at int) {
		if string(text) == value && (!found || r.kindOf(path) < kind) {
			kind = r.kindOf(path)
			index = at
			found = true
		}
	})
	return kind, index, found
}

func (r *Rule) kindOf(path []byte) Kind {
	switch {
	case r.usual[string(path)]:
		return Usual
	case r.relayed[string(path)]:
		return Listed
	case r.refuted[string(path)]:
		return Other
	case bytes.HasSuffix(path, []byte(elementStep)), bytes.HasSuffix(path, []byte(nameStep)):
		return Listed
	}
	return Other
}

// walk calls visit for each scalar in a body except those of the protocol, and also for each list and object if
// containers is set. A name that is data is visited with and without its quotes. The path is valid only during a call.
func (r *Rule) walk(body []byte, containers bool, visit func(path, text []byte, index int)) {
	var quoted []byte
	var descend func(path, text []byte, index int)
	descend = func(path, text []byte, index int) {
		if len(path) > 0 && (containers || !isContainer(text)) {
			visit(path, text, index)
		}

		part := jsontext.In(text)
		for i := 0; part.Next(); i++ {
			if part.Name == nil {
				descend(append(path, elementStep...), part.Value, i)
				continue
			}

			quoted = append(quoted[:0], '"')
			quoted = append(quoted, part.Name...)
			quoted = append(quoted, '"')
			_, isValue := r.numbers[string(quoted)]

			switch {
			case len(path) == 0 && IsProtocolField(part.Name):
			case len(path) > 0 && isValue, isNumber(bytes.TrimPrefix(part.Name, []byte("n"))):
				visit(append(path, nameStep...), part.Name, 0)
				visit(append(path, nameStep...), quoted, 0)
				descend(append(path, dataStep...), part.Value, index)
			default:
				descend(append(append(path, '.'), part.Name...), part.Value, index)
			}
		}
	}

	descend(make([]byte, 0, 64), body, 0)
}

func isContainer(value []byte) bool { return len(value) > 0 && (value[0] == '[' || value[0] == '{') }

func isNumber(text []byte) bool { return len(text) > 0 && len(bytes.Trim(text, "-0123456789")) == 0 }

// IsProtocolField reports whether a field of a body belongs to Maelstrom's protocol, and therefore holds no values.
func IsProtocolField(name []byte) bool {
	switch string(name) {
	case "type", "msg_id", "in_reply_to", "topology":
		return true
	}
	return false
}

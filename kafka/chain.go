package kafka

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"eddy/actor/node/wire"
	"eddy/internal/jsontext"
	"eddy/internal/spans"
)

// chain is a node's cached copy of one key's log in lin-kv.
//
// The log is a chain of chunks, each under its own key. A chunk is an append-only sequence of lines, and is extended by
// a compare-and-set of its whole text. A line is a batch of messages that clients sent to one incarnation of one node,
// at consecutive offsets. Each node numbers its messages, and no node appends a message whose number is already in the
// log. That makes retries and competing writers harmless.
//
// A chunk that has reached its size limit gets an end line in the same compare-and-set, and never changes again. The
// next batch starts the next chunk. So a node that has the current text of the last chunk knows the whole log.
//
// A chunk is stored as a string, so lin-kv preserves the spelling of the values.
//
// With retention, a separate key records the chunk at which the log starts. Earlier chunks are replaced by goneText,
// because lin-kv cannot delete a key. The start also holds the sequence numbers of the messages in dropped chunks, so
// that a retry does not append them again.
type chain struct {
	log        log
	next       int64           // the offset of the next message
	chunk      int64           // number of the last known chunk
	text       string          // that chunk's text, as far as it is known
	seen       []seen          // the sequence numbers in the log, in the order of each incarnation's last append
	ends       []end           // the ends of the last chunk that may be dropped and of all later ones
	total      int             // the number of entries read
	start      start           // the start as last read or written
	ownOffsets map[int64]int64 // by sequence number, offsets of this incarnation's messages that the owner appended

	committed int64 // the highest committed offset known, -1 for none
}

func newChain() *chain { return &chain{ownOffsets: make(map[int64]int64), committed: -1} }

// seen holds the sequence numbers of one incarnation's messages that are in the log.
type seen struct {
	By string    `json:"by"`
	At spans.Set `json:"at"`
}

// seenMax bounds the incarnations whose sequence numbers are remembered. A message that arrives after messages from
// that many later incarnations may be appended twice.
const seenMax = 64

func (k *chain) has(by string, seq int64) bool {
	at := slices.IndexFunc(k.seen, func(s seen) bool { return s.By == by })
	return at >= 0 && k.seen[at].At.Has(seq)
}

func (k *chain) markSeen(by string, from, to int64) {
	at := slices.IndexFunc(k.seen, func(s seen) bool { return s.By == by })
	noted := seen{By: by}
	if at >= 0 {
		noted = k.seen[at]
		k.seen = slices.Delete(k.seen, at, at+1)
	} else if len(k.seen) >= seenMax {
		k.seen = slices.Delete(k.seen, 0, 1)
	}
	noted.At = noted.At.Add(from, to)
	k.seen = append(k.seen, noted)
}

// end records where a chunk ends.
type end struct {
	chunk int64 // number of the next chunk
	next  int64 // the next chunk's first offset
	total int   // the number of entries before the next chunk
}

// start records where a log starts in lin-kv. A log without one starts at chunk 0.
type start struct {
	Chunk   int64  `json:"chunk"`
	Offset  int64  `json:"offset"`
	Cleared int64  `json:"cleared"` // every chunk before this one is dropped
	Seen    []seen `json:"seen"`

	text        string // its text in lin-kv; empty if there is none
	writtenHere bool   // this node wrote it, so it drops the chunks before it
}

// goneText replaces the text of a dropped chunk.
const goneText = `{"gone":1}` + "\n"

func parseStart(text string) (s start, err error) {
	if text == "" {
		return s, nil
	}
	if err := json.Unmarshal([]byte(text), &s); err != nil {
		return s, fmt.Errorf("the start of the log cannot be read: %w", err)
	}
	s.text = text
	return s, nil
}

// begin continues from the start of the log, after the dropped chunks.
func (k *chain) begin(s start) error {
	if s.Chunk <= k.chunk {
		return fmt.Errorf("chunk %d was dropped, but the log starts with chunk %d: another program writes to lin-kv",
			k.chunk, s.Chunk)
	}
	k.setStart(s)
	k.chunk, k.text, k.ends = s.Chunk, "", nil
	k.log, k.next = log{start: s.Offset}, s.Offset
	for _, had := range s.Seen {
		for _, at := range had.At {
			k.markSeen(had.By, at.From, at.To)
		}
	}
	return nil
}

func (k *chain) setStart(s start) {
	s.Cleared = max(s.Cleared, k.start.Cleared)
	s.Seen = nil // they are in k.seen
	k.start = s
}

// trim drops committed entries, but keeps at least keep entries. It returns where the log in lin-kv may start, and
// whether that is later than its current start.
func (k *chain) trim(keep int) (s start, later bool) {
	k.log.drop(k.committed+1, keep)
	n := len(k.ends) - 1
	for n >= 0 && (k.ends[n].next > k.committed+1 || k.total-k.ends[n].total < keep) {
		n--
	}
	if n < 0 {
		return k.start, false
	}
	k.ends = slices.Delete(k.ends, 0, n)
	if k.ends[0].chunk <= k.start.Chunk {
		return k.start, false
	}
	s = start{Chunk: k.ends[0].chunk, Offset: k.ends[0].next, Cleared: k.start.Cleared, Seen: k.seen}
	text, err := json.Marshal(s)
	if err != nil {
		panic("kafka: " + err.Error()) // cannot happen with strings and numbers
	}
	s.text, s.Seen = string(text), nil
	return s, true
}

// line is a batch or the end of a chunk.
type line struct {
	End    int64      `json:"end"` // 1: the log continues in the next chunk
	By     string     `json:"by"`
	Seq    int64      `json:"seq"` // sequence number of the first value
	At     int64      `json:"at"`  // offset of the first value
	Values []wire.Raw `json:"vals"`
}

const endLine = `{"end":1}` + "\n"

var shapeOfLine = wire.MustShapeOf[line]()

func chunkKey(key string, chunk int64) string { return fmt.Sprintf("kafka/%d/%s", chunk, key) }

func startKey(key string) string { return "kafka/start/" + key }

func committedKey(key string) string { return "kafka/committed/" + key }

// extended returns the text of the current chunk with writes appended, and their number: as many as fit, and at least
// one.
func (k *chain) extended(writes []write, bytesMax int) (text string, n int) {
	dst := []byte(k.text)
	at := k.next
	for n < len(writes) && (n == 0 || len(dst) < bytesMax) {
		w := writes[n]
		if n > 0 && w.by == writes[n-1].by && w.seq == writes[n-1].seq+1 {
			dst = append(dst[:len(dst)-len("]}\n")], ',')
		} else {
			dst = append(jsontext.AppendString(append(dst, `{"by":`...), w.by), `,"seq":`...)
			dst = append(strconv.AppendInt(dst, w.seq, 10), `,"at":`...)
			dst = append(strconv.AppendInt(dst, at+int64(n), 10), `,"vals":[`...)
		}
		dst = append(append(dst, w.value...), "]}\n"...)
		n++
	}
	if len(dst) >= bytesMax {
		dst = append(dst, endLine...)
	}
	return string(dst), n
}

// learn parses the text of the current chunk. It calls found for each new message, in order, and reports whether the
// chunk is complete.
func (k *chain) learn(text string, found func(by string, seq, offset int64)) (ended bool, err error) {
	if len(text) < len(k.text) || text[:len(k.text)] != k.text {
		return false, fmt.Errorf("chunk %d no longer begins with its earlier content: another program writes to "+
			"lin-kv", k.chunk)
	}
	rest := []byte(text[len(k.text):])
	for len(rest) > 0 {
		end := bytes.IndexByte(rest, '\n')
		var l line
		if err := shapeOfLine.Unmarshal(rest[:max(end, 0)], &l); err != nil {
			return false, fmt.Errorf("chunk %d has a line that is not a batch: %w", k.chunk, err)
		}
		for i, value := range l.Values {
			k.log.put(inMemory(l.At+int64(i), value))
			k.next = l.At + int64(i) + 1
			found(l.By, l.Seq+int64(i), l.At+int64(i))
		}
		if len(l.Values) > 0 {
			k.markSeen(l.By, l.Seq, l.Seq+int64(len(l.Values)))
		}
		k.total += len(l.Values)
		ended = l.End != 0
		rest = rest[end+1:]
	}
	k.text = text
	if ended {
		k.chunk, k.text = k.chunk+1, ""
		k.ends = append(k.ends, end{k.chunk, k.next, k.total})
	}
	return ended, nil
}

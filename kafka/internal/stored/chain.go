package stored

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/servicekit/spans"
	"eddy/kafka/internal/exchange"
	"eddy/kafka/internal/msglog"
)

// chain is a node's cached copy of one key's log in lin-kv.
//
// The log is a chain of chunks, each under its own key. A chunk is an append-only sequence of lines, and is extended by
// a compare-and-set of its whole text. A line is a batch of messages that clients sent to one incarnation of one node,
// at consecutive offsets. Each node numbers its messages, and no node appends a message whose number is already in the
// log. That makes retries and competing writers harmless.
//
// A chunk that has reached its size limit gets an end line in the same compare-and-set, and never changes again. The
// next batch starts the next chunk. A node that is far behind skips to the last chunk; see seek.go.
//
// A chunk is stored as a string, so lin-kv preserves the original JSON text of the values.
//
// With retention, a separate key records the chunk at which the log starts. Earlier chunks are replaced by tombstone,
// because lin-kv cannot delete a key. The start record also holds the sequence numbers of the messages in dropped
// chunks, so that a retry does not append them again.
type chain struct {
	log        msglog.Log
	next       int64           // the offset of the next message
	chunk      int64           // number of the last known chunk
	text       string          // the cached text of that chunk
	seen       []seenSeqs      // sequence numbers in the log, by incarnation; the most recent writer is last
	ends       []chunkEnd      // the end of the newest droppable chunk, and of every later chunk
	gaps       []gap           // the chunks that were skipped and have not been read since, in order
	start      startRecord     // the start record as last read or written
	ownOffsets map[int64]int64 // offsets of local messages that the owner appended, by sequence number

	committed int64 // the highest known committed offset, or -1 if there is none

	// needsSeen reports whether seen must cover the chunks that this node has skipped. That is the case if another node
	// may append its messages, or if it writes start records. Such a node stores seen in each end line.
	needsSeen bool
}

func newChain() *chain { return &chain{ownOffsets: make(map[int64]int64), committed: -1} }

// seenSeqs holds the sequence numbers of one incarnation's messages that are in the log.
type seenSeqs struct {
	By string    `json:"by"` // name of the incarnation
	At spans.Set `json:"at"` // its sequence numbers
}

// maxIncarnations limits the number of incarnations whose sequence numbers are remembered. A message that arrives after
// messages from that many later incarnations may be appended twice.
const maxIncarnations = 64

// has reports whether the log contains message number seq of incarnation by.
func (c *chain) has(by string, seq int64) bool {
	at := slices.IndexFunc(c.seen, func(s seenSeqs) bool { return s.By == by })
	return at >= 0 && c.seen[at].At.Has(seq)
}

// markSeen records that the log contains the messages of incarnation by with sequence numbers in [from, to).
func (c *chain) markSeen(by string, from, to int64) {
	at := slices.IndexFunc(c.seen, func(s seenSeqs) bool { return s.By == by })
	seqs := seenSeqs{By: by}
	if at >= 0 {
		seqs = c.seen[at]
		c.seen = slices.Delete(c.seen, at, at+1)
	} else if len(c.seen) >= maxIncarnations {
		c.seen = slices.Delete(c.seen, 0, 1)
	}

	seqs.At = seqs.At.Add(from, to)
	c.seen = append(c.seen, seqs)
}

// chunkEnd records where a chunk ends.
type chunkEnd struct {
	chunk int64 // number of the next chunk
	next  int64 // the next chunk's first offset
}

// startRecord records where a log starts in lin-kv. A log without this record starts at chunk 0.
type startRecord struct {
	Chunk   int64      `json:"chunk"`   // number of the first retained chunk
	Offset  int64      `json:"offset"`  // first offset in that chunk
	Cleared int64      `json:"cleared"` // every chunk before this one has been replaced by a tombstone
	Seen    []seenSeqs `json:"seen"`    // sequence numbers of the messages appended so far

	text        string // the record's JSON in lin-kv; empty if the key does not exist
	writtenHere bool   // this node wrote the record, and so must drop the earlier chunks
}

// tombstone replaces the text of a dropped chunk.
const tombstone = `{"gone":1}` + "\n"

// parseStart decodes a start record. Empty text means that the log starts at chunk 0.
func parseStart(text string) (s startRecord, err error) {
	if text == "" {
		return s, nil
	}
	if err := json.Unmarshal([]byte(text), &s); err != nil {
		return s, fmt.Errorf("decode start record of log: %w", err)
	}
	s.text = text
	return s, nil
}

// skipToStart discards the cached entries and moves to the first chunk that has not been dropped.
func (c *chain) skipToStart(s startRecord) error {
	if s.Chunk <= c.chunk {
		return droppedTooEarly(c.chunk, s)
	}

	c.setStart(s)
	c.chunk = s.Chunk
	c.text = ""
	c.ends = nil
	c.gaps = nil
	c.log = msglog.StartingAt(s.Offset)
	c.next = s.Offset
	c.markAllSeen(s.Seen)
	return nil
}

func droppedTooEarly(chunk int64, s startRecord) error {
	return fmt.Errorf("chunk %d was dropped, but the log starts with chunk %d: another program writes to lin-kv",
		chunk, s.Chunk)
}

func (c *chain) markAllSeen(all []seenSeqs) {
	for _, seqs := range all {
		for _, at := range seqs.At {
			c.markSeen(seqs.By, at.From, at.To)
		}
	}
}

func (c *chain) setStart(s startRecord) {
	s.Cleared = max(s.Cleared, c.start.Cleared)
	s.Seen = nil // c.seen already holds these sequence numbers
	c.start = s
}

// trim drops committed entries, but keeps at least keep entries. It returns where the log in lin-kv may start, and
// whether that is later than its current start.
func (c *chain) trim(keep int) (s startRecord, later bool) {
	c.log.Drop(c.committed+1, keep)

	n := len(c.ends) - 1
	for n >= 0 && (c.ends[n].next > c.committed+1 || c.next-c.ends[n].next < int64(keep)) {
		n--
	}
	if n < 0 {
		return c.start, false
	}
	c.ends = slices.Delete(c.ends, 0, n)
	if c.ends[0].chunk <= c.start.Chunk {
		return c.start, false
	}

	s = startRecord{Chunk: c.ends[0].chunk, Offset: c.ends[0].next, Cleared: c.start.Cleared, Seen: c.seen}
	text, err := json.Marshal(s)
	if err != nil {
		panic("kafka: " + err.Error()) // cannot happen with strings and numbers
	}
	s.text = string(text)
	s.Seen = nil
	return s, true
}

// chunkLine is one line of a chunk: either a batch of messages or the end marker.
type chunkLine struct {
	End    int64      `json:"end"` // 1 if the log continues in the next chunk
	By     string     `json:"by"`  // the incarnation that received the values from clients
	Seq    int64      `json:"seq"` // sequence number of the first value
	At     int64      `json:"at"`  // offset of the first value
	Values []wire.Raw `json:"vals"`
	Seen   wire.Raw   `json:"seen"` // in an end line, the sequence numbers in all earlier chunks; may be missing
}

// maxEndLineBytes is the space that is allowed for an end line with the sequence numbers of maxIncarnations.
const maxEndLineBytes = 128 * maxIncarnations

// appendEndLine appends the line that completes the current chunk.
func (c *chain) appendEndLine(dst []byte) []byte {
	dst = append(dst, `{"end":1`...)
	if c.needsSeen && len(c.seen) > 0 {
		seen, _ := json.Marshal(c.seen) // cannot fail with strings and numbers
		dst = append(dst, `,"seen":`...)
		dst = append(dst, seen...)
	}
	return append(dst, "}\n"...)
}

// parseChunk decodes lines of the chunk with the given number.
func parseChunk(chunk int64, text string) (lines []chunkLine, err error) {
	for rest := []byte(text); len(rest) > 0; {
		end := bytes.IndexByte(rest, '\n')
		var l chunkLine
		if err := chunkLineShape.Unmarshal(rest[:max(end, 0)], &l); err != nil {
			return nil, fmt.Errorf("decode line of chunk %d: %w", chunk, err)
		}
		lines = append(lines, l)
		rest = rest[end+1:]
	}
	return lines, nil
}

var chunkLineShape = wire.MustShapeOf[chunkLine]()

func chunkKey(key string, chunk int64) string { return fmt.Sprintf("kafka/%d/%s", chunk, key) }

func startKey(key string) string { return "kafka/start/" + key }

func committedKey(key string) string { return "kafka/committed/" + key }

// textWithWrites returns the text of the current chunk with writes appended, and the number of writes that it includes.
// It includes as many as fit in maxBytes, but at least one.
func (c *chain) textWithWrites(writes []exchange.Write, maxBytes int) (text string, n int) {
	dst := []byte(c.text)
	for n < len(writes) && (n == 0 || len(dst) < maxBytes) {
		w := writes[n]
		continuesLine := n > 0 && w.By == writes[n-1].By && w.Seq == writes[n-1].Seq+1
		if continuesLine {
			dst = append(dst[:len(dst)-len("]}\n")], ',')
		} else {
			dst = appendLineStart(dst, w, c.next+int64(n))
		}
		dst = append(dst, w.Value...)
		dst = append(dst, "]}\n"...)
		n++
	}

	if len(dst) >= maxBytes {
		dst = c.appendEndLine(dst)
	}
	return string(dst), n
}

// appendLineStart appends the part of a [chunkLine] that precedes its first value, which comes from w.
func appendLineStart(dst []byte, w exchange.Write, offset int64) []byte {
	dst = append(dst, `{"by":`...)
	dst = jsontext.AppendString(dst, w.By)
	dst = append(dst, `,"seq":`...)
	dst = strconv.AppendInt(dst, w.Seq, 10)
	dst = append(dst, `,"at":`...)
	dst = strconv.AppendInt(dst, offset, 10)
	return append(dst, `,"vals":[`...)
}

// update adds the new lines in text, the contents of the current chunk, to the cache. It calls found for each new
// message, in order, and reports whether the chunk is complete.
func (c *chain) update(text string, found func(by string, seq, offset int64)) (ended bool, err error) {
	if len(text) < len(c.text) || text[:len(c.text)] != c.text {
		return false, fmt.Errorf("chunk %d no longer begins with its earlier content: another program writes to "+
			"lin-kv", c.chunk)
	}
	lines, err := parseChunk(c.chunk, text[len(c.text):])
	if err != nil {
		return false, err
	}

	for _, l := range lines {
		for i, value := range l.Values {
			c.log.Put(msglog.MemoryEntry(l.At+int64(i), value))
			c.next = l.At + int64(i) + 1
			found(l.By, l.Seq+int64(i), l.At+int64(i))
		}
		if len(l.Values) > 0 {
			c.markSeen(l.By, l.Seq, l.Seq+int64(len(l.Values)))
		}
		ended = l.End != 0
	}

	c.text = text
	if ended {
		c.chunk++
		c.text = ""
		c.ends = append(c.ends, chunkEnd{c.chunk, c.next})
	}
	return ended, nil
}

package kv

import (
	"hash/crc32"

	"eddy/actor/node"
)

// A Raft message that exceeds the line limit between nodes, such as a snapshot of a large store, is split into parts.
// All other messages are sent whole, so that nodes from releases without parts can understand them.

const (
	// wholeBytesMax is the size of the largest message that fits in one line, given that base64 encoding makes it a
	// third longer.
	wholeBytesMax = node.LineMaxDefault/4*3 - 1<<20
	partBytes     = 8 << 20
)

// fitted returns c with its message sizes reduced, if necessary, to what fits into payloadMax bytes of a line.
func (c Config) fitted(payloadMax int) Config {
	const headerBytesMax, sizeMin = 4096, 64 // a header is longest with a snapshot; see termStarts
	fits := max((payloadMax-min(headerBytesMax, payloadMax/2))/4*3, sizeMin)
	if c.wholeMax == 0 && fits < wholeBytesMax {
		c.wholeMax = fits
	}
	c.BatchBytes = min(c.BatchBytes, fits/4*3) // the rest is for the framing of each Raft message
	return c
}

// part is a fragment of an encoded message, which is identified by its checksum and size. A retransmitted message is
// split in the same way, so its parts fill the gaps left by earlier attempts.
type part struct {
	Sum  uint32 `json:"sum"`  // CRC-32 of the message
	Size int    `json:"size"` // size of the whole message
	At   int    `json:"at"`   // offset of this part in the message
	Data []byte `json:"data"`
}

func split(message []byte, size int) []part {
	sum := crc32.ChecksumIEEE(message)
	var parts []part
	for at := 0; at < len(message); at += size {
		parts = append(parts, part{Sum: sum, Size: len(message), At: at, Data: message[at:min(at+size, len(message))]})
	}
	return parts
}

// assembly reassembles one message from a peer out of its parts.
type assembly struct {
	sum     uint32
	size    int
	parts   map[int][]byte // data of the parts received so far, by offset
	missing int            // number of bytes still missing
}

// add adds a part, and returns the message once it is complete. A part of a different message discards the parts
// collected so far.
func (a *assembly) add(p *part) []byte {
	if len(p.Data) == 0 || p.Size < len(p.Data) {
		return nil
	}
	if a.parts == nil || a.sum != p.Sum || a.size != p.Size {
		*a = assembly{sum: p.Sum, size: p.Size, missing: p.Size, parts: make(map[int][]byte)}
	}
	if a.parts[p.At] != nil {
		return nil
	}
	a.parts[p.At] = p.Data
	if a.missing -= len(p.Data); a.missing > 0 {
		return nil
	}
	message := make([]byte, 0, a.size)
	for len(message) < a.size && a.parts[len(message)] != nil {
		message = append(message, a.parts[len(message)]...)
	}
	sum := a.sum
	*a = assembly{}
	if crc32.ChecksumIEEE(message) != sum {
		return nil // the message is corrupt; the leader will retransmit it
	}
	return message
}

package exchange

import (
	"hash/crc32"

	"eddy/actor/node"
)

// A Raft message is split into parts if it exceeds the line limit between nodes.

const (
	// WholeBytesMax is the size of the largest message that fits in one line, given that base64 encoding makes it a
	// third longer.
	WholeBytesMax = node.LineMaxDefault/4*3 - 1<<20
	PartBytes     = 8 << 20
)

// Part is a fragment of an encoded message, which is identified by its checksum and size. A retransmitted message is
// split in the same way, so its parts fill the gaps left by earlier attempts.
type Part struct {
	Sum  uint32 `json:"sum"`  // CRC-32 of the message
	Size int    `json:"size"` // size of the whole message
	At   int    `json:"at"`   // offset of this part in the message
	Data []byte `json:"data"`
}

// Split divides a message into parts of at most the given size.
func Split(message []byte, size int) []Part {
	sum := crc32.ChecksumIEEE(message)
	var parts []Part
	for at := 0; at < len(message); at += size {
		parts = append(parts, Part{Sum: sum, Size: len(message), At: at, Data: message[at:min(at+size, len(message))]})
	}
	return parts
}

// Assembly reassembles one message from a peer out of its parts.
type Assembly struct {
	sum     uint32
	size    int
	parts   map[int][]byte // data of the parts received so far, by offset
	missing int            // number of bytes still missing
}

// Add adds a part, and returns the message once it is complete. A part of a different message discards the parts
// collected so far.
func (a *Assembly) Add(p *Part) []byte {
	if len(p.Data) == 0 || p.Size < len(p.Data) {
		return nil
	}

	if a.parts == nil || a.sum != p.Sum || a.size != p.Size {
		*a = Assembly{sum: p.Sum, size: p.Size, missing: p.Size, parts: make(map[int][]byte)}
	}
	if a.parts[p.At] != nil {
		return nil
	}

	a.parts[p.At] = p.Data
	a.missing -= len(p.Data)
	if a.missing > 0 {
		return nil
	}

	message := make([]byte, 0, a.size)
	for len(message) < a.size && a.parts[len(message)] != nil {
		message = append(message, a.parts[len(message)]...)
	}

	sum := a.sum
	*a = Assembly{}
	if crc32.ChecksumIEEE(message) != sum {
		return nil // the message is corrupt; the leader will retransmit it
	}
	return message
}

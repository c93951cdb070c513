package protocol

import (
	"bytes"
	"math/rand/v2"
	"slices"

	"eddy/internal/base/jsontext"
)

// KeyValue is a key and its value in the reply to a poll or a list.
type KeyValue struct {
	Key   string
	Value []byte // as JSON
}

// envelopeBytes is reserved in the reply to a poll for everything but its keys and pages. It allows for the IDs of NATS
// clients, which may be strings.
const envelopeBytes = 128

// defaultPollBytes equals the default max_payload of a NATS server.
const defaultPollBytes = 1 << 20

// Fit shortens pages so that the reply to a poll has at most bytesMax bytes, but leaves each its first entry. Consumers
// may take a missing key for the end of its log, so Fit omits pages only if the reply would also exceed
// defaultPollBytes, and never the favoured one. It modifies the list, but not the bytes of its pages.
func Fit(pages []KeyValue, bytesMax int) []KeyValue {
	return fit(pages, bytesMax, max(defaultPollBytes-bytesMax, 0))
}

// fit is Fit for first entries that may exceed bytesMax by excess bytes in total.
func fit(pages []KeyValue, bytesMax, excess int) []KeyValue {
	space := bytesMax - envelopeBytes
	needed := 0
	for _, p := range pages {
		needed += keyBytes(p.Key) + len(p.Value)
	}
	if needed <= space || len(pages) == 0 {
		return pages
	}

	// Reserve space for the first entry of each page, and omit the pages for which there is none.
	first := favoured(pages)
	for i := range pages {
		p := &pages[(first+i)%len(pages)]
		if least := keyBytes(p.Key) + pageBytes(p.Value, 0); least <= space+excess || i == 0 {
			space -= least
		} else {
			p.Value = nil
		}
	}
	kept := slices.DeleteFunc(pages, func(p KeyValue) bool { return p.Value == nil })

	// Give the remaining space to further entries.
	for i, p := range kept {
		space += pageBytes(p.Value, 0)
		if len(p.Value) > space {
			kept[i].Value = slices.Concat(p.Value[:pageBytes(p.Value, space)-1], []byte("]"))
		}
		space -= len(kept[i].Value)
	}
	return kept
}

// favoured returns the index of the page that gets space first. It is drawn from the pages' first offsets, so it varies
// as a consumer advances, and a busy key cannot keep another one out of every reply.
func favoured(pages []KeyValue) int {
	var seed uint64
	for _, p := range pages {
		offset, _, _ := bytes.Cut(p.Value, []byte(","))
		for _, c := range offset {
			seed = seed*31 + uint64(c)
		}
	}
	return int(rand.NewPCG(seed, 0).Uint64() % uint64(len(pages)))
}

// keyBytes returns the size of a key in a reply, with its separators.
func keyBytes(key string) int {
	var buffer [64]byte
	return len(jsontext.AppendString(buffer[:0], key)) + len(":,")
}

// pageBytes returns the size of a page that is cut to as many entries as fit into limit bytes, but at least one.
func pageBytes(page []byte, limit int) int {
	size := len("[")
	for entry := jsontext.In(page); entry.Next(); {
		next := size + len(entry.Value) + len(",")
		if size > len("[") && next > limit {
			break
		}
		size = next
	}
	return size
}

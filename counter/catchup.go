package counter

import (
	"cmp"
	"slices"

	"eddy/internal/servicekit/sketch"
)

// This file keeps messages short when there are many shards, as in a cluster whose nodes have restarted often.
//
// A node that has restored many shards from its journal withholds them, and puts a sketch in its hello. The neighbour
// replies with the shards that differ, and with a sketch of its own. If it cannot decode the sketch, or runs a version
// without sketches, it replies with all its shards. Either way, the node learns which ones the neighbour is missing.
//
// Shards that do not fit into one message are sent in the order of their changes, one message per round trip.

// sketchCells returns the size of a sketch. It suffices if each node has changed one shard, and a few have restarted.
func (c *linkConfig) sketchCells() int {
	return min(32+4*len(c.ids), c.messageBytes/2/sketch.CellBytes)
}

// appendText appends the shard's name and state.
func (e *entry) appendText(dst []byte, ids []string) []byte {
	return e.appendJSON(append(dst, e.name(ids)...))
}

// toggleShards toggles the shards in a sketch, and returns their keys.
func toggleShards(table sketch.Sketch, shards []entry, ids []string) []uint64 {
	keys := make([]uint64, len(shards))
	for i := range shards {
		if !shards[i].empty() {
			keys[i] = sketch.Key(shards[i].appendText(nil, ids))
			table.Toggle(keys[i])
		}
	}
	return keys
}

// coveredBy returns the shards that a neighbour has according to its sketch, or nil if that cannot be decoded.
func (r *replica) coveredBy(text string) (covered []version) {
	if text == "" {
		return nil
	}
	table, err := sketch.Parse(text)
	if err != nil {
		return nil
	}

	keys := toggleShards(table, r.shards, r.roster.IDs())
	differs, decoded := table.Decode()
	for i, key := range keys {
		if decoded && !differs[key] {
			covered = append(covered, version{i, r.shards[i].changed})
		}
	}
	return covered
}

// selectShards returns the shards for the next message. If it leaves out any that the neighbour may be missing, it
// makes the header claim less, and request an immediate reply.
func (l *crdtLink) selectShards(s snapshot, h *stateHeader, withSketch bool) []entry {
	shards := l.missingShards(s, l.acked)

	withholds := l.transfer == transferWithheld
	if withholds || withSketch {
		table := sketch.New(l.config.sketchCells())
		toggleShards(table, s.shards, l.config.ids)
		h.Sketch = table.String()
	}
	if withholds {
		shards = slices.DeleteFunc(shards, func(e entry) bool { return e.changed <= l.config.restored })
		h.UpTo = 0
		h.Hello = true
		h.Bare = true
	}

	space := l.config.messageBytes - len(h.Sketch)
	next := transferWhole
	if l.fitting(shards, space) < len(shards) {
		slices.SortFunc(shards, func(a, b entry) int { return cmp.Compare(a.changed, b.changed) })
		shards = shards[:l.fitting(shards, space)]
		h.UpTo = min(h.UpTo, shards[len(shards)-1].changed)
		h.Hello = true
		h.Bare = true
		next = transferPartial
	}

	if !withholds {
		l.transfer = next
	}
	return shards
}

// fitting returns how many of the shards fit into the given number of bytes. The first always does.
func (l *crdtLink) fitting(shards []entry, space int) int {
	const framing = len(`"-0000000000000000":[0,0],`)
	for i, e := range shards {
		digits := (orZero(e.up).BitLen() + orZero(e.down).BitLen()) / 3
		space -= len(l.config.ids[e.node]) + framing + digits
		if space < 0 && i > 0 {
			return i
		}
	}
	return len(shards)
}

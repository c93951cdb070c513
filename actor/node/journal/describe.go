package journal

import (
	"fmt"

	"eddy/internal/actorkit/describe"
)

// This file describes the messages and the actors for traces; see package describe.

func (written) View() string { return "the journal write is durable" }

func (j job) Describe(d *describe.Description) {
	d.AddIf(!j.synced, "append {bytes} bytes to segment {segment}", len(j.data), j.segment)
	d.AddIf(j.synced, "[sync] segment {segment}", j.segment)
}

func (r changeRequest) Describe(d *describe.Description) {
	d.AddIf(r.create != 0, "create segment {create}", r.create)
	d.AddIf(r.snapshot != 0, "write a snapshot of {records} records to segment {snapshot}", len(r.records), r.snapshot)
	d.Add("keep {keep} segments, and drop {drop}", len(r.list), len(r.drop))
}

func (f fetching) Describe(d *describe.Description) { d.Add("read {records} records", len(f.at)) }
func (s scanning) Describe(d *describe.Description) { d.Add("scan segment {segment}", s.from.segment) }
func (p piece) Describe(d *describe.Description)    { d.Add("scanned {records} records", len(p.records)) }

func (w *writer) View() string {
	if w.file == nil {
		return "has not written since the start"
	}
	return fmt.Sprintf("appends to segment %d", w.segment)
}

func (k *keeper) View() string       { return "keeps the segments of " + k.header.Holds }
func (r *recordReader) View() string { return fmt.Sprintf("open segments: %d", len(r.open)) }

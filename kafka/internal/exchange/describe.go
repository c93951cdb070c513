package exchange

import (
	"eddy/actor/node/wire"
	"eddy/internal/actorkit/describe"
	"eddy/internal/servicekit/link"
)

// This file describes the messages for traces; see package describe.

func (Tick) View() string            { return "the batch window has ended" }
func (RetryLinks) View() string      { return "retry the links whose mailboxes were full" }
func (timerRetransmit) View() string { return "a retransmission or an acknowledgement is due" }

// frameBody is a frame whose items are of type Item.
type frameBody link.Frame

var _ describe.Message = (*frameBody)(nil)

func (f *frameBody) Describe(d *describe.Description) {
	(*link.Frame)(f).DescribeItems(d, describeItem)
}
func (m receivedFrame) Describe(d *describe.Description) { m.frame.DescribeItems(d, describeItem) }

func (b batch) Describe(d *describe.Description) {
	d.Add("send the batch:")
	d.Each("values", len(b.items), func(i int) { describeItem(d, b.items[i].data) })
}

func (r linkReport) Describe(d *describe.Description) {
	d.Each("values", len(r.Items), func(i int) { describeItem(d, r.Items[i]) })
	d.AddIf(r.Lost, "items for the peer were [lost]")
	d.AddIf(r.stalled, "the peer is [silent]")
	d.Add("{unacknowledged} unacknowledged", r.taken-r.settled)
}

// describeItem describes the items of all strategies, including those that package replicated defines.
func describeItem(d *describe.Description, text wire.Raw) {
	it, _ := DecodeItem(text)
	switch it.Type {
	case ItemAppend:
		d.Add("[append] {value} to key {key}", it.Value, it.Key)
	case itemAppended:
		d.Add("[appended] at offset {offset}", it.Offset)
	case itemIndefinite:
		d.Add("the append may have [failed]")
	case "e":
		d.Add("[entry] of key {key} at offset {offset}: {value}", it.Key, it.Offset, it.Value)
	case "c":
		d.Add("[commit] of key {key} up to offset {offset}", it.Key, it.Offset)
	case "s":
		d.Add("key {key} [starts] at offset {offset}", it.Key, it.Offset)
	case "p":
		d.Add("[promise] of no more entries up to offset {offset}", it.Offset)
	case "has", "holds":
		d.Add("[has] the receiver's entries up to offset {offset}", it.Offset)
	case "sample", "differs":
		d.Add("key {key} at offset {offset}: {check}", it.Key, it.Offset, it.Type)
	case "stamp":
		d.Add("the catch-up includes {writes} writes of {node}", it.ID, it.Key)
	default:
		d.AddIf(itemTexts[it.Type] != "", itemTexts[it.Type])
		d.AddIf(itemTexts[it.Type] == "", "unknown item {item}", text)
	}
}

// itemTexts describes the items whose fields are only bookkeeping.
var itemTexts = map[string]string{
	"ask":      "[asks] which entries the receiver has",
	"want":     "[wants] a catch-up",
	"sent":     "the catch-up is [complete]",
	"digest":   "[digest] of all logs",
	"stop":     "is [stopping]",
	"sync":     "requests a [sync]",
	"saved":    "has [saved] all items",
	"history":  "[history] of the data directory",
	"standing": "[end] of the history",
}

// LogSilence logs the peers that ignore retransmissions, and those that are back.
func (p *Peers) LogSilence(d *describe.Decisions) {
	for _, q := range p.all {
		d.Suspect(q.id, q.stalled)
	}
}

package link

import (
	"eddy/actor/node/wire"
	"eddy/internal/actorkit/describe"
)

// This file describes the messages and the decisions for traces; see package describe.

// Decider is a [Machine] that logs its decisions.
type Decider interface {
	// LogDecisions is called after each command, if decisions are logged.
	LogDecisions(d *describe.Decisions, peer string)
}

func (e envelope[C, R]) Describe(d *describe.Description) {
	d.AddIf(e.kind == kindWatch, "the owner awaits the next report")
	d.Include(e.command)
}

func (s status[R]) Describe(d *describe.Description) {
	d.Add("the link to {peer} reports:", s.peer)
	d.AddIf(s.missed, "it has [missed] a command")
	d.Each("reports", len(s.reports), func(i int) {
		d.Include(s.reports[i])
		d.AddIf(!describe.Supports(s.reports[i]), "{report}", s.reports[i])
	})
}

// Describe describes a frame whose items are clients' values.
func (f *Frame) Describe(d *describe.Description) {
	d.AddIf(len(f.Items) > 0, "values {values} (up to #{last})", f.Items, f.last())
	f.describeControl(d)
}

// DescribeItems describes a frame whose items belong to a protocol.
func (f *Frame) DescribeItems(d *describe.Description, item func(*describe.Description, wire.Raw)) {
	d.AddIf(len(f.Items) > 0, "items up to #{last}:", f.last())
	d.Each("values", len(f.Items), func(i int) { item(d, f.Items[i]) })
	f.describeControl(d)
}

func (f *Frame) last() int64 { return f.First + int64(len(f.Items)) - 1 }

// describeControl describes everything but the items.
func (f *Frame) describeControl(d *describe.Description) {
	d.AddIf(f.Ack != 0, "acknowledges #{ack}", f.Ack)
	d.AddIf(f.Gap != 0, "reports a gap before #{gap}", f.Gap)
	d.AddIf(f.Hello != 0, "[hello]")
	d.AddIf(f.Challenge != 0, "[ping]")
	d.AddIf(f.Echo != 0, "[pong]")
	d.AddIf(len(f.Items) == 0 && f.Ack|f.Gap|f.Hello|f.Challenge|f.Echo == 0, "has received nothing yet")
}

package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"eddy/actor"
)

type (
	exporterMessage interface{ handle(exporter) }
	report          []actor.Metrics // the metrics of one interval
	scrape          struct{ reply actor.Reply[string] }
)

// exporter is the actor that adds up the reports, by actor path. A scrape therefore never waits for a busy actor.
type exporter map[string]actor.Metrics

func newExporter(*actor.Context[exporterMessage]) actor.Actor[exporterMessage] { return exporter{} }

func (e exporter) Receive(_ *actor.Context[exporterMessage], m exporterMessage) { m.handle(e) }

func (r report) handle(e exporter) {
	for _, m := range r {
		total := e[m.Path]
		e[m.Path] = actor.Metrics{Handled: total.Handled + m.Handled, Busy: total.Busy + m.Busy, Depth: m.Depth}
	}
}

// handle replies with the metrics in Prometheus's text format.
func (s scrape) handle(e exporter) {
	var page strings.Builder
	write := func(name, kind string, value func(actor.Metrics) any) {
		fmt.Fprintf(&page, "# TYPE %s %s\n", name, kind)
		for _, path := range slices.Sorted(maps.Keys(e)) {
			fmt.Fprintf(&page, "%s{actor=%q} %v\n", name, path, value(e[path]))
		}
	}
	write("actor_handled_total", "counter", func(m actor.Metrics) any { return m.Handled })
	write("actor_busy_seconds_total", "counter", func(m actor.Metrics) any { return m.Busy.Seconds() })
	write("actor_mailbox_depth", "gauge", func(m actor.Metrics) any { return m.Depth })
	s.reply.Send(page.String())
}

package trace

import (
	"bufio"
	"cmp"
	"io"
	"slices"
	"strconv"
	"time"

	"eddy/internal/base/jsontext"
)

// WritePerfetto writes a run in the JSON trace event format, which Perfetto and chrome://tracing read, and returns the
// number of slices. A node is a process and an actor is a thread. Each handled message, and each message that enters or
// leaves a node, is a slice with a flow arrow from its cause. Other records are instant events, and the depth of each
// mailbox is a counter. Faults are asynchronous slices of the process "faults", because they may overlap.
//
// Perfetto attaches an arrow to the slice that is open at the arrow's timestamp. In virtual time many messages are
// handled at the same instant, so every slice lasts at least a microsecond and starts after its cause. The argument
// at_ns holds the recorded time.
func WritePerfetto(w io.Writer, r *Run, f Filter) (sliceCount int, err error) {
	p := &perfetto{
		out:       bufio.NewWriterSize(w, 64<<10),
		processes: make(map[string]int),
		trackOf:   make(map[[2]string]int32),
	}
	p.out.WriteString(`{"displayTimeUnit":"ns","traceEvents":[`)

	selected := func(each func(e *Record)) error {
		_, err := r.Records(func(e *Record) error {
			if f.Lets(e) {
				each(e)
			}
			return nil
		})
		return err
	}

	if err := selected(p.collect); err != nil {
		return 0, err
	}
	p.layOut()

	next := 0
	writeNext := func(e *Record) {
		if next < len(p.events) { // a running node may have appended records since the first pass
			p.write(e, next)
			next++
		}
	}
	if err := selected(writeNext); err != nil {
		return 0, err
	}

	p.writeFaults(r, f)
	p.out.WriteString("\n]}\n")
	return p.sliceCount, p.out.Flush()
}

// sliceMin is the shortest duration of a slice.
const sliceMin = time.Microsecond

type perfetto struct {
	out        *bufio.Writer
	line       []byte
	written    int
	sliceCount int

	processes map[string]int // process IDs by node
	trackOf   map[[2]string]int32
	tracks    []track
	events    []timelinePosition // one for each record, in the order of the logs
	origin    time.Duration      // subtracted from all times, because Perfetto drops events before 0
}

// track is the thread of one actor.
type track struct {
	process int
	free    time.Duration // the end of the last slice, during the layout
}

// timelinePosition is the position of a record in the timeline.
type timelinePosition struct {
	start, took time.Duration
	clock       uint64
	id, cause   uint64 // hashes; 0 for none
	track       int32
	from        int32 // the index of the slice at which the arrow to this one starts; -1 for none
	isSlice     bool
}

func (p *perfetto) collect(e *Record) {
	hash := func(id []byte) uint64 {
		if len(id) == 0 {
			return 0
		}
		return hashOf(id)
	}

	event := timelinePosition{
		start: e.At, clock: e.Clock, id: hash(e.ID), cause: hash(e.Cause), track: p.track(e), from: -1,
	}
	event.isSlice = e.Handled() || e.Crossing()
	if e.Handled() {
		event.took = e.Took
	}

	p.events = append(p.events, event)
	p.origin = min(p.origin, e.At)
}

// track returns the index of the record's track. For a new one it writes the names of the thread and its process.
func (p *perfetto) track(e *Record) int32 {
	index, known := p.trackOf[[2]string{e.Node, e.Actor}]
	if known {
		return index
	}

	process, known := p.processes[e.Node]
	if !known {
		process = len(p.processes) + 1
		p.processes[e.Node] = process
	}
	index = int32(len(p.tracks))
	p.trackOf[[2]string{e.Node, e.Actor}] = index
	p.tracks = append(p.tracks, track{process: process, free: -1 << 62})

	if !known {
		p.end(arguments(p.begin("M", "process_name", index)).Text("name", e.Node), "}")
	}
	p.end(arguments(p.begin("M", "thread_name", index)).Text("name", e.Actor), "}")
	return index
}

// layOut moves slices so that those of a track do not overlap, and each starts after the slice that caused it.
func (p *perfetto) layOut() {
	order := make([]int32, 0, len(p.events))
	for i := range p.events {
		if p.events[i].isSlice {
			order = append(order, int32(i))
		}
	}
	slices.SortStableFunc(order, func(a, b int32) int {
		x := &p.events[a]
		y := &p.events[b]
		return cmp.Or(cmp.Compare(x.start, y.start), cmp.Compare(x.clock, y.clock))
	})

	// A message between nodes has up to three slices with one ID: it is sent, read and handled.
	latest := make(map[uint64]int32, len(order))
	for _, i := range order {
		e := &p.events[i]
		from, known := latest[e.id]
		if !known {
			from, known = latest[e.cause]
		}
		if known {
			e.from = from
			e.start = max(e.start, p.events[from].start+sliceMin)
		}

		t := &p.tracks[e.track]
		e.start = max(e.start, t.free)
		e.took = max(e.took, sliceMin)
		t.free = e.start + e.took
		if e.id != 0 {
			latest[e.id] = i
		}
	}

	p.sliceCount = len(order)
	p.layOutInstants(latest)
}

// layOutInstants moves each instant event behind the ends of its handler's arrows, because Perfetto would otherwise
// attach them to the instant event. The argument latest holds the index of the last slice of each message.
func (p *perfetto) layOutInstants(latest map[uint64]int32) {
	for i := range p.events {
		e := &p.events[i]
		if e.isSlice {
			continue
		}
		if handler, known := latest[e.cause]; known && p.events[handler].track == e.track {
			e.start = max(e.start, p.events[handler].start)
		}
		e.start += sliceMin * 3 / 4
	}
}

// write writes the events of the record with the given index.
func (p *perfetto) write(e *Record, index int) {
	event := &p.events[index]
	if !event.isSlice {
		p.writeInstant(e, event)
		return
	}

	p.writeSlice(e, event)
	if event.from >= 0 {
		p.writeArrow(&p.events[event.from], event, int64(index)+1)
	}
	if e.Handled() && e.Depth > 0 {
		start := event.start - p.origin
		p.counter(e.Actor, event.track, start, e.Depth)
		p.counter(e.Actor, event.track, start+event.took-1, e.Depth-1)
	}
}

func (p *perfetto) writeInstant(e *Record, event *timelinePosition) {
	o := p.begin("i", cmp.Or(e.About, e.Kind), event.track)
	o = p.timed(o, "ts", event.start-p.origin)
	o = o.Text("s", "t").Text("cat", e.Kind)

	o = arguments(o).
		Text("type", e.Type).
		Text("cause", string(e.Cause)).
		Text("text", e.Words())
	p.end(o, "}")
}

func (p *perfetto) writeSlice(e *Record, event *timelinePosition) {
	o := p.begin("X", cmp.Or(e.Type, e.Kind), event.track)
	o = p.timed(o, "ts", event.start-p.origin)
	o = p.timed(o, "dur", event.took)
	o = o.Text("cat", e.Kind)

	o = arguments(o).
		Text("id", string(e.ID)).
		Text("cause", string(e.Cause)).
		Text("from", cmp.Or(e.From, e.Src)).
		Text("dest", e.Dest).
		Int("at_ns", int64(e.At)).
		Int("waited_ns", int64(e.Waited)).
		Int("took_ns", int64(e.Took)).
		Int("paused_waiting_ns", int64(e.PausedWaiting)).
		Int("paused_ns", int64(e.Paused)).
		Text("text", e.Words()).
		Text("body", string(e.BodyText()))
	p.end(o, "}")
}

// writeArrow writes a flow arrow between two slices. Both ends lie strictly inside their slices, so that the order of
// events with equal timestamps does not matter.
func (p *perfetto) writeArrow(cause, effect *timelinePosition, id int64) {
	start := p.begin("s", "cause", cause.track)
	start = p.timed(start, "ts", cause.start-p.origin+sliceMin/2)
	p.end(start.Text("cat", "cause").Int("id", id), "")

	finish := p.begin("f", "cause", effect.track)
	finish = p.timed(finish, "ts", effect.start-p.origin+sliceMin/4)
	p.end(finish.Text("cat", "cause").Int("id", id).Text("bp", "e"), "")
}

func (p *perfetto) writeFaults(r *Run, f Filter) {
	end := p.origin
	for i := range p.events {
		end = max(end, p.events[i].start+p.events[i].took)
	}

	for i, fault := range r.exportedFaults(f, end) {
		track := p.track(&Record{Node: faultsNode, Actor: "nemesis"})
		p.writeFaultEvent("b", fault.Text, track, fault.From, int64(i))
		p.writeFaultEvent("e", fault.Text, track, fault.Until, int64(i))
	}
}

// writeFaultEvent writes the beginning or the end of a fault, depending on the phase.
func (p *perfetto) writeFaultEvent(phase, name string, track int32, at time.Duration, id int64) {
	o := p.begin(phase, name, track)
	o = p.timed(o, "ts", max(at-p.origin, 0))
	p.end(o.Text("cat", "fault").Int("id", id), "")
}

func (p *perfetto) counter(actor string, track int32, at time.Duration, depth int) {
	o := p.begin("C", actor+" mailbox", track)
	o = arguments(p.timed(o, "ts", at))
	p.end(strconv.AppendInt(o.Name("depth"), int64(depth), 10), "}")
}

// threadIDBase keeps thread IDs distinct from process IDs. Perfetto takes a thread with its process's ID for the main
// thread.
const threadIDBase = 1_000_000

// begin starts an event of the given phase.
func (p *perfetto) begin(phase, name string, track int32) jsontext.Object {
	return jsontext.Object(append(p.line[:0], '{')).
		Text("ph", phase).
		Text("name", name).
		Int("pid", int64(p.tracks[track].process)).
		Int("tid", threadIDBase+int64(track))
}

// timed adds a time in microseconds, the unit of the format.
func (p *perfetto) timed(o jsontext.Object, name string, d time.Duration) jsontext.Object {
	return strconv.AppendFloat(o.Name(name), float64(d)/1e3, 'f', 3, 64)
}

// arguments opens the object with an event's arguments.
func arguments(o jsontext.Object) jsontext.Object { return append(o.Name("args"), '{') }

// end closes and writes an event. The buffered writer keeps the first error for Flush.
func (p *perfetto) end(o jsontext.Object, closing string) {
	p.written++
	if p.written > 1 {
		p.out.WriteByte(',')
	}

	o = append(o, closing...)
	p.line = append(o, '}')
	p.out.WriteByte('\n')
	p.out.Write(p.line)
}

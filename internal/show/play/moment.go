package play

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"go.uber.org/zap/zapcore"

	"eddy/actor/node"
	"eddy/internal/base/prose"
	"eddy/internal/logformat/logline"
	"eddy/testbench/engine/sim"
)

// pausedRun is a run that has been advanced to a given moment, so that its
// nodes can be inspected.
type pausedRun struct {
	key     string
	at      time.Duration // everything up to this time has happened
	session *sim.Session
	logs    map[string][]LogLine // the most recent log lines of each node
}

// logLinesShown is the number of lines of a node's log that are shown.
const logLinesShown = 50

// pausedKept is the number of paused runs that are kept, in case the user
// returns to their moments.
const pausedKept = 3

// pausedAt returns the request's run, paused at the given time. It advances the
// closest cached run that is paused at or before that time, or starts a new
// one. The state is the same either way.
func (b *Bench) pausedAt(r *Request, at time.Duration) (*pausedRun, error) {
	key := cacheKey(r.arguments())
	best := -1
	for i, m := range b.paused {
		if m.key == key && m.at <= at && (best < 0 || m.at > b.paused[best].at) {
			best = i
		}
	}
	if best >= 0 {
		m := b.paused[best]
		copy(b.paused[1:best+1], b.paused[:best])
		b.paused[0] = m
		m.to(at)
		return m, nil
	}

	s, err := b.simulation(r)
	if err != nil {
		return nil, err
	}
	m, err := begin(s, key)
	if err != nil {
		return nil, err
	}

	if len(b.paused) == pausedKept {
		b.paused[pausedKept-1].session.Close()
		b.paused = b.paused[:pausedKept-1]
	}
	b.paused = slices.Insert(b.paused, 0, m)
	m.to(at)
	return m, nil
}

func begin(s sim.Simulation, key string) (*pausedRun, error) {
	m := &pausedRun{key: key, logs: make(map[string][]LogLine)}
	s.Actors.Trace = node.TraceOptions{} // The page shows only logs, so disable tracing.
	var err error
	m.session, err = sim.Begin(s.Options, s.Config(sim.LogsTo(m.log, zapcore.InfoLevel)))
	return m, err
}

func (m *pausedRun) to(at time.Duration) {
	m.session.To(at)
	m.at = at
}

// log records lines from a node's log. Lines that are not JSON, which other
// programs may write, are kept unchanged.
func (m *pausedRun) log(id string, lines []byte) {
	for text := range bytes.Lines(lines) {
		line := LogLine{Text: string(bytes.TrimSpace(text))}
		if m.session != nil { // The session is nil while the run is starting.
			line.At = int64(m.session.Now())
		}
		if fields := logFields(text); fields != nil {
			line.Level, _ = fields["level"].(string)
			line.Text = logText(fields)
		}

		all := append(m.logs[id], line)
		m.logs[id] = all[max(0, len(all)-logLinesShown):]
	}
}

// logText formats a structured log line as its event followed by its fields.
func logText(fields map[string]any) string {
	event, _ := fields["event"].(string)
	if fields[logline.StampKey] == logline.PlainMark {
		delete(fields, logline.StampKey)
		delete(fields, "logger")
	}

	text := event
	for _, name := range sortedKeys(fields) {
		switch name {
		case "event", "level", "time", "node", logline.Key, logline.StampKey:
		default:
			text += "  " + name + " " + fieldText(fields[name])
		}
	}
	return text
}

// logFields returns the fields of a log line, or nil if it is not a JSON object. Numbers keep their spelling.
func logFields(line []byte) (fields map[string]any) {
	d := json.NewDecoder(bytes.NewReader(line))
	d.UseNumber()
	if !json.Valid(line) || d.Decode(&fields) != nil {
		return nil
	}
	return fields
}

// fieldText returns a string as it is, and any other value of [logFields] as JSON.
func fieldText(value any) string {
	if text, isText := value.(string); isText {
		return text
	}

	var text strings.Builder
	e := json.NewEncoder(&text)
	e.SetEscapeHTML(false)
	_ = e.Encode(value) // A decoded value can be encoded.
	return strings.TrimSuffix(text.String(), "\n")
}

func (b *Bench) look(r *Request) (any, error) {
	if r.At == nil || *r.At < 0 {
		return nil, fmt.Errorf("the request needs a time: set the field at, in ns since the start of the run")
	}

	at := time.Duration(*r.At)
	m, err := b.pausedAt(r, at)
	if err != nil {
		return nil, err
	}
	if err := m.session.Err(); err != nil {
		return nil, err
	}

	nodes := m.session.Nodes()
	i := slices.Index(nodes, r.Node)
	if i < 0 {
		return nil, fmt.Errorf("unknown node %q%s", r.Node, prose.Suggest(r.Node, nodes))
	}

	shown := NodeView{
		At:         *r.At,
		State:      m.session.Runner().NodeState(i),
		ClockAhead: int64(m.session.Ahead(i)),
		Actors:     []ActorView{},
		Log:        append([]LogLine{}, m.logs[r.Node]...),
	}
	stats, hasActors := m.session.Stats(i)
	shown.Program = !hasActors
	for _, a := range stats {
		view := ActorView{Name: a.Path, Mailbox: a.Waiting, Handled: a.Received, View: a.View}
		shown.Actors = append(shown.Actors, view)
	}
	return shown, nil
}

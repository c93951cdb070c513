// Package zaplog writes the trace and the metrics of an actor system to a zap logger. It is for programs that use
// package actor without a node:
//
//	sys := actor.NewSystem("shop", actor.Live(), zaplog.Trace(logger))
//
// If the logger encodes JSON, `eddy trace FILE` and `eddy top FILE` read its output. The lines have the fields that
// docs/log-formats.md describes, with the name of the system as the node, and the level info.
//
// A Maelstrom node that is built on another library should use node.Instrument instead, which also applies --actor.
//
// Each actor calls the logger from its own goroutine after a handler returns, so a slow destination slows the actors
// down. [zapcore.BufferedWriteSyncer] helps with that. The logger's hooks and levels apply to these lines. Its
// sampling applies only to the program's own lines, because a trace with gaps would show wrong causes. The exception is
// a sampler inside a core whose type is a pointer and is not part of zap: put such a core inside the sampler instead.
//
// The package may import package actor and zap. Package actor itself does not import zap.
package zaplog

import (
	"cmp"
	"encoding/json"
	"errors"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/internal/fact"
	"eddy/actor/internal/logcore"
	"eddy/internal/actorkit/describe"
	"eddy/internal/actorkit/inspect"
)

// bodyMax is the number of bytes recorded of each message.
const bodyMax = 256

// Trace logs a record for every message, with its cause and its fields, and for every panic, with its stack. It also
// enables [Metrics].
func Trace(log *zap.Logger) actor.SystemOption {
	return func(s *actor.System) {
		Metrics(log)(s)
		tracing := actor.TraceTo(tracer{core: logcore.Unsampled(log.Core()), node: s.Name(), began: s.Began()}, 1)
		tracing.Name(s.Name() + ":")
		actor.WithTracing(tracing)(s)
	}
}

// Metrics logs a line with the [actor.Metrics] of all actors once per second and when the system stops, and gives their
// goroutines pprof labels. It has no effect on a simulator.
func Metrics(log *zap.Logger) actor.SystemOption {
	return func(s *actor.System) {
		switch s.Executor().(type) {
		case *actor.Simulator, *actor.Host:
			return
		}

		core := logcore.Unsampled(log.Core())
		metering := actor.MeterTo(time.Second, func(interval time.Duration, actors []actor.Metrics) {
			select {
			case <-s.Done(): // The report is late, and the program may have closed the log.
			default:
				now := time.Now()
				logcore.WriteUnsampled(core, zapcore.Entry{Time: now, Message: "metrics"}, []zap.Field{
					zap.Int64("time", now.UnixNano()), zap.String("event", "metrics"), zap.String("node", s.Name()),
					zap.Int64("interval_ns", int64(interval)), zap.Reflect("actors", actors),
				})
			}
		})

		metering.CloseWith(s)
		actor.WithMetering(metering)(s)
		actor.WithProfileLabels(s.Name)(s)
	}
}

type tracer struct {
	core  zapcore.Core
	node  string
	began time.Time
}

func (t tracer) Trail(string) actor.Trail { return &trail{tracer: t} }

// trail logs the records of one actor.
type trail struct {
	tracer
	bodies inspect.Bodies
	body   []byte // the encoded fields of the message that is being handled
	text   string // its description
}

func (t *trail) Flush() {}

// Body implements [actor.BodyTrail].
func (t *trail) Body(message any) {
	d := describe.Description{Limit: bodyMax}
	d.Set(message)
	t.text = d.Text()
	t.body = t.bodies.Append(nil, message, bodyMax)
}

// Record logs r as one entry. A node has a second, faster encoder for the same fields, in
// actor/node/internal/tracing/records.go, so a new field of a record must be added to both.
func (t *trail) Record(r *actor.Record) {
	at := t.began.Add(r.At)
	text := r.Text
	ofMessage := r.ID.Of != "" || r.Kind == actor.RecordDrop
	if ofMessage {
		text = cmp.Or(text, t.text)
		t.text = ""
	}

	// "record" distinguishes these lines from ordinary ones, which also have a level.
	f := fields{
		zap.Int64("time", at.UnixNano()), zap.String("event", string(r.Kind)), zap.Bool("record", true),
		zap.String("node", t.node), zap.String("actor", r.Path),
	}
	f = f.text("type", r.Type).text("id", r.ID.String()).text("cause", r.Cause.String()).text("from", r.From).
		number("depth", int64(r.Depth)).number("waited_ns", int64(r.Waited)).number("took_ns", int64(r.Took)).
		number("clock", int64(r.Clock)).number("count", int64(r.Count)).text("text", text).
		text("about", r.About).text("peer", r.Peer).number("first", r.First).number("last", r.Last).
		text("value", r.Value)

	if fact.IsNumber(r.About, r.Value) {
		f = append(f, logcore.JSON("number", []byte(r.Value)))
	} else if key, offset, ok := fact.Position(r.About, r.Value); ok {
		f = append(f, zap.String("key", key), zap.Int64("offset", offset))
	}
	if len(t.body) > 0 && ofMessage {
		f = append(f, zap.Reflect("body", json.RawMessage(t.body)))
		t.body = nil
	}
	if panicked, ok := errors.AsType[*actor.PanicError](r.Err); ok && r.Kind == actor.RecordPanic {
		f = f.text("stack", string(panicked.Stack))
	}

	logcore.WriteUnsampled(t.core, zapcore.Entry{Time: at, Message: string(r.Kind)}, f)
}

// fields is a list of log fields that leaves out empty values.
type fields []zap.Field

func (f fields) text(key, value string) fields {
	if value == "" {
		return f
	}
	return append(f, zap.String(key, value))
}

func (f fields) number(key string, value int64) fields {
	if value == 0 {
		return f
	}
	return append(f, zap.Int64(key, value))
}

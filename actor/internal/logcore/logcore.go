// Package logcore wraps zap loggers, so that the runtime and a program can share one log. It marks the runtime's lines,
// as package logline describes, and renames the fields of a program that would replace the fields of the line itself.
//
// The package may import zap and the packages of internal/base and internal/logformat.
package logcore

import (
	"slices"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/internal/logformat/logline"
)

// role says whose lines a core receives.
type role uint8

const (
	runtime role = iota
	program
	shared // the core encodes the lines of both, and a program may also use it directly
)

// An Origin returns the fields that name the actor that is logging, and its message.
type Origin func() []zap.Field

// Runtime returns a logger that marks its lines as the runtime's. It keeps the [Origin] of log.
func Runtime(log *zap.Logger) *zap.Logger { return change(log, func(c *core) { c.role = runtime }) }

// Program returns a logger for a program's own lines. It keeps the [Origin] of log.
func Program(log *zap.Logger) *zap.Logger { return change(log, func(c *core) { c.role = program }) }

// WithOrigin replaces the origin of a logger from [Runtime] or [Program].
func WithOrigin(log *zap.Logger, origin Origin) *zap.Logger {
	return change(log, func(c *core) { c.origin = origin })
}

// WithInfo makes a logger of the level warn also accept a program's lines at the level info. The runtime's lines of
// that level stay out, because they repeat the records of a trace.
func WithInfo(log *zap.Logger) *zap.Logger { return change(log, func(c *core) { c.info = true }) }

// Shared wraps a core from [zapcore.NewCore]. It treats lines without a mark like [Program], except that the caller may
// name the node, the actor and the cause.
func Shared(encoding zapcore.Core) zapcore.Core { return core{Core: encoding, role: shared} }

// OnStderr notes that a logger with a [Shared] core writes to standard error.
func OnStderr(log *zap.Logger) *zap.Logger {
	return log.WithOptions(zap.WrapCore(func(inner zapcore.Core) zapcore.Core {
		c, ok := inner.(core)
		if !ok {
			return inner
		}
		c.onStderr = true
		return c
	}))
}

// ErrorsReachStderr reports whether a logger is known to write its errors to standard error; see [OnStderr].
func ErrorsReachStderr(log *zap.Logger) bool {
	for c, ok := log.Core().(core); ok; c, ok = c.Core.(core) {
		if c.onStderr {
			return c.Enabled(zapcore.ErrorLevel)
		}
	}
	return false
}

func change(log *zap.Logger, set func(*core)) *zap.Logger {
	return log.WithOptions(zap.WrapCore(func(inner zapcore.Core) zapcore.Core {
		c, ok := inner.(core)
		if !ok || c.role == shared {
			c = core{Core: inner}
		}
		set(&c)
		return c
	}))
}

type core struct {
	zapcore.Core
	role     role
	origin   Origin // may be nil
	info     bool   // see [WithInfo]
	onStderr bool   // see [OnStderr]
	// nested holds the arguments of With from the first zap.Namespace on. The wrapped core receives them with each
	// line, because it would otherwise put the origin and the mark into the namespace too.
	nested []zap.Field
}

func (c core) With(fields []zap.Field) zapcore.Core {
	if c.nested == nil {
		fields = c.role.rename(fields)
		outer := outerFields(fields)
		c.Core = c.Core.With(outer)
		fields = fields[len(outer):]
	}
	if len(fields) > 0 {
		c.nested = slices.Concat(c.nested, snapshot(fields))
	}
	return c
}

func (c core) Enabled(l zapcore.Level) bool { return c.Core.Enabled(l) || c.addsLevel(l) }

// addsLevel reports whether [WithInfo] enables a level.
func (c core) addsLevel(l zapcore.Level) bool {
	return c.info && c.role == program && l == zapcore.InfoLevel && c.Core.Enabled(zapcore.WarnLevel)
}

// Check lets the wrapped core select the destinations, because its hooks, levels and sampling all act in that method.
func (c core) Check(e zapcore.Entry, to *zapcore.CheckedEntry) *zapcore.CheckedEntry {
	if c.role == shared { // It must see a line after the cores around it have added their marks.
		if c.Enabled(e.Level) {
			to = to.AddCore(e, c)
		}
		return to
	}
	if c.addsLevel(e.Level) {
		return to.AddCore(e, c)
	}

	to = c.Core.Check(e, to)
	if to == nil {
		return nil
	}
	return to.Before(e, c.complete)
}

func (c core) Write(e zapcore.Entry, fields []zap.Field) error {
	return c.Core.Write(c.complete(e, fields))
}

// complete returns the fields of a line as they are written. It does not modify its argument.
func (c core) complete(e zapcore.Entry, fields []zap.Field) (zapcore.Entry, []zap.Field) {
	if slices.ContainsFunc(fields, isMark) {
		fields = slices.Concat(c.nested, fields)
		if c.role == shared { // Its encoder writes these keys of a record itself.
			fields = slices.DeleteFunc(fields, func(f zap.Field) bool { return f.Key == "time" || f.Key == "event" })
		}
		return e, fields
	}

	var head []zap.Field
	if c.origin != nil {
		head = c.origin()
	}
	if c.role == runtime {
		return e, slices.Concat(head, fields, []zap.Field{Mark()})
	}

	if logline.IsAmbiguous(e.Message) {
		const fromRuntime = false
		head = append(head, mark(fromRuntime))
	}
	if c.nested == nil {
		fields = c.role.rename(fields)
	}
	return e, slices.Concat(head, c.nested, fields)
}

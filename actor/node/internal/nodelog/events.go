package nodelog

import (
	"errors"
	"unicode/utf8"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/actor"
)

// Observer writes the life cycle events of actors to a node's log.
type Observer struct {
	Log    *zap.Logger
	NodeID func() string // returns "" before init
}

func (o Observer) Record(e *actor.Record) {
	level := zapcore.WarnLevel
	switch e.Kind {
	case actor.RecordSpawn, actor.RecordStop:
		level = zapcore.DebugLevel
	case actor.RecordLate:
		level = zapcore.InfoLevel
	case actor.RecordPanic, actor.RecordEscalate, actor.RecordHung, actor.RecordBlocked, actor.RecordOverrideRejected:
		level = zapcore.ErrorLevel
	}
	entry := o.Log.Check(level, string(e.Kind))
	if entry == nil {
		return
	}

	var fields []zap.Field
	if id := o.NodeID(); id != "" {
		fields = append(fields, zap.String("node", id))
	}
	fields = append(fields, zap.String("actor", e.Path))
	if e.Type != "" {
		fields = append(fields, zap.String("type", e.Type))
	}
	if e.Count > 0 {
		fields = append(fields, zap.Int("count", e.Count))
	}
	if e.Text != "" && (e.Kind == actor.RecordRejected || e.Kind == actor.RecordDeadLetter) {
		fields = append(fields, zap.String("text", e.Text))
	}
	if e.Err != nil {
		fields = append(fields, zap.Error(e.Err))
	}
	if e.Kind == actor.RecordPanic {
		fields = append(fields, Stack(e.Err))
	}
	if blocked, ok := e.Err.(*actor.BlockedError); ok {
		fields = append(fields,
			zap.String("state", blocked.State), zap.String("at", blocked.Position), zap.String("stack", blocked.Stack))
	}

	entry.Write(fields...)
}

// Error returns err as a log field, truncated if it is long.
func Error(err error) zap.Field { return zap.String("error", Truncate(err.Error())) }

// Stack returns the stack of a panic as a log field, or an empty field for other errors.
func Stack(err error) zap.Field {
	var panicked *actor.PanicError
	if !errors.As(err, &panicked) {
		return zap.Skip()
	}
	return zap.ByteString("stack", panicked.Stack)
}

// maxTextBytes is the maximum length of an error message or a log field, in bytes.
const maxTextBytes = 500

// Truncate shortens text to at most maxTextBytes bytes plus an ellipsis, without splitting a character.
func Truncate(text string) string {
	if len(text) <= maxTextBytes {
		return text
	}

	end := maxTextBytes
	for end > 0 && !utf8.RuneStart(text[end]) {
		end--
	}
	return text[:end] + "..."
}

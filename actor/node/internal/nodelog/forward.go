package nodelog

import (
	"bytes"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/actor/internal/logcore"
	"eddy/internal/base/jsontext"
	"eddy/internal/logformat/logline"
)

// Forward returns a function that logs JSON lines of a trace and of metrics through log, in the form that package
// zaplog writes. Decoding the lines is slower than building their fields directly, but the two outputs cannot differ.
func Forward(log *zap.Logger) func(lines []byte) {
	core := logcore.Unsampled(log.Core())
	return func(lines []byte) {
		if !core.Enabled(zapcore.InfoLevel) {
			return
		}
		for line := range bytes.Lines(lines) {
			entry, fields := decode(line)
			entry.LoggerName = log.Name()
			logcore.WriteUnsampled(core, entry, fields)
		}
	}
}

// decode converts a line, whose level must be its first field if it has one. The time and the event are both in the
// entry and among the fields, because an encoder may round the one and rename the other.
func decode(line []byte) (entry zapcore.Entry, fields []zap.Field) {
	isRecord := true
	jsontext.EachField(line, func(key string, value []byte) {
		switch key {
		case "level":
			isRecord = false
			return
		case logline.Key:
			return
		}

		f := logcore.JSON(key, value)
		fields = append(fields, f)
		switch key {
		case "time":
			entry.Time = time.Unix(0, f.Integer)
		case "event":
			entry.Message = f.String
			if isRecord {
				fields = append(fields, zap.Bool("record", true))
			}
		}
	})
	return entry, fields
}

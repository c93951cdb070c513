package logcore

import (
	"bytes"
	"encoding/json"
	"slices"
	"strconv"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/internal/base/jsontext"
	"eddy/internal/logformat/logline"
)

// Mark returns the field that marks a line as the runtime's.
func Mark() zap.Field { return mark(true) }

// genuine distinguishes a mark from a program's field with the same key. Encoders ignore it.
type genuine struct{}

func mark(fromRuntime bool) zap.Field {
	f := zap.Bool(logline.Key, fromRuntime)
	f.Interface = genuine{}
	return f
}

func isMark(f zap.Field) bool {
	_, ok := f.Interface.(genuine)
	return ok
}

// renamedPrefix is added to the key of a program's field if that key is reserved.
const renamedPrefix = "field_"

// reserves reports whether the user of a logger must not set a key.
func (r role) reserves(key string) bool {
	switch key {
	case "level", "time", "event", "record", logline.Key:
		return r != runtime
	case "node", "actor", "cause":
		return r == program
	}
	return false
}

// rename returns the fields without reserved keys. It does not modify its argument.
func (r role) rename(fields []zap.Field) []zap.Field {
	for i, f := range outerFields(fields) {
		if f.Type == zapcore.InlineMarshalerType { // Its keys are known only once it has been encoded.
			inner := encode(f)
			if slices.ContainsFunc(inner, func(f zap.Field) bool { return r.reserves(f.Key) }) {
				return r.rename(slices.Concat(fields[:i], inner, fields[i+1:]))
			}
		}
	}

	for i, f := range fields {
		if r.reserves(f.Key) {
			fields = slices.Clone(fields)
			fields[i].Key = renamedPrefix + f.Key
		}
		if f.Type == zapcore.NamespaceType {
			break
		}
	}
	return fields
}

// outerFields returns the fields that precede the first namespace.
func outerFields(fields []zap.Field) []zap.Field {
	if i := slices.IndexFunc(fields, func(f zap.Field) bool { return f.Type == zapcore.NamespaceType }); i >= 0 {
		return fields[:i]
	}
	return fields
}

// snapshot returns fields that do not refer to the caller's memory, which may change after With has returned.
func snapshot(fields []zap.Field) (fixed []zap.Field) {
	for _, f := range fields {
		if f.Interface == nil || f.Type == zapcore.TimeType {
			fixed = append(fixed, f)
		} else {
			fixed = append(fixed, encode(f)...)
		}
	}
	return fixed
}

// encode returns a field of raw JSON for each key that f adds to a line.
func encode(f zap.Field) (fields []zap.Field) {
	config := zapcore.EncoderConfig{
		EncodeTime:     zapcore.EpochNanosTimeEncoder,
		EncodeDuration: zapcore.SecondsDurationEncoder,
	}
	line, _ := zapcore.NewJSONEncoder(config).EncodeEntry(zapcore.Entry{}, []zap.Field{f}) // An error becomes a field.
	defer line.Free()

	jsontext.EachField(bytes.Clone(line.Bytes()), func(key string, value []byte) {
		fields = append(fields, zap.Reflect(key, json.RawMessage(value)))
	})
	return fields
}

// JSON returns a field with a JSON value, which it keeps. Strings and integers get their own types, for hooks and for
// encoders other than JSON.
func JSON(key string, value []byte) zap.Field {
	if text, ok := jsontext.Text(value); ok {
		return zap.String(key, text)
	}
	if n, err := strconv.ParseInt(string(value), 10, 64); err == nil {
		return zap.Int64(key, n)
	}
	return zap.Reflect(key, json.RawMessage(value))
}

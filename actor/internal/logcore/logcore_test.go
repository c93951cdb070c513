package logcore

import (
	"strings"
	"testing"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
)

func TestProgramCannotReplaceTheFieldsOfALine(t *testing.T) {
	var out strings.Builder
	encoder := zapcore.NewJSONEncoder(zapcore.EncoderConfig{MessageKey: "event"})
	base := zap.New(Shared(zapcore.NewCore(encoder, zapcore.AddSync(&out), zap.WarnLevel)))
	own := Program(WithOrigin(Runtime(base), func() []zap.Field { return []zap.Field{zap.String("actor", "a")} }))

	node := zap.Int("node", 9)
	list := []int{1}
	nested := own.With(zap.Namespace("time"), zap.Ints("list", list))
	list[0] = 2 // The logger must have kept the old value.

	for _, c := range []struct {
		log     *zap.Logger
		message string
		field   zap.Field
		want    string
	}{
		{own, "m", node, `"actor":"a","field_node":9`},
		{own, "m", zap.Bool("runtime", true), `"actor":"a","field_runtime":true`},
		{own, "m", zap.Inline(zap.DictObject(node, zap.Int("k", 1))), `"actor":"a","field_node":9,"k":1`},
		{own.With(node), "m", zap.Skip(), `"field_node":9,"actor":"a"`},
		{own.WithLazy(node), "rejected", zap.Skip(), `"field_node":9,"actor":"a","runtime":false`},
		{nested, "panic", node, `"actor":"a","runtime":false,"field_time":{"list":[1],"node":9}`},
		{Runtime(own), "rejected", node, `"actor":"a","node":9,"runtime":true`},
		{base.With(node), "rejected", zap.Int("time", 1), `"node":9,"runtime":false,"field_time":1`},
	} {
		out.Reset()
		fields := []zap.Field{c.field}
		c.log.Info("below the level")
		c.log.Warn(c.message, fields...)

		if want := `{"event":"` + c.message + `",` + c.want + "}\n"; out.String() != want {
			t.Errorf("got %swant %s", &out, want)
		}
		if fields[0].Key != c.field.Key {
			t.Errorf("the caller's field now has the key %q, want %q", fields[0].Key, c.field.Key)
		}
	}
}

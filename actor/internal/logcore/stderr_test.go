package logcore

import (
	"io"
	"testing"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
)

func TestOnlyAMarkedLoggerWithErrorsReachesStderr(t *testing.T) {
	shared := func(level zapcore.Level) *zap.Logger {
		encoder := zapcore.NewJSONEncoder(zap.NewProductionEncoderConfig())
		return zap.New(Shared(zapcore.NewCore(encoder, zapcore.AddSync(io.Discard), level)))
	}

	for name, c := range map[string]struct {
		log  *zap.Logger
		want bool
	}{
		"a marked logger":       {OnStderr(shared(zap.WarnLevel)).With(zap.Int("a", 1)), true},
		"a logger of a file":    {shared(zap.WarnLevel), false},
		"a logger above errors": {OnStderr(shared(zap.FatalLevel)), false},
		"a program's logger":    {zap.NewNop(), false},
	} {
		if got := ErrorsReachStderr(Runtime(c.log)); got != c.want {
			t.Errorf("%s: ErrorsReachStderr is %t, want %t", name, got, c.want)
		}
	}
}

package zaplog

import (
	"testing"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
	"go.uber.org/zap/zaptest/observer"
)

func TestRecordsPassSamplersAndRespectLevels(t *testing.T) {
	sampled := func(c zapcore.Core) zapcore.Core { return zapcore.NewSamplerWithOptions(c, time.Hour, 2, 0) }
	for name, build := range map[string]func(all, errors zapcore.Core) zapcore.Core{
		"sampler": func(all, _ zapcore.Core) zapcore.Core { return sampled(all) },
		"hooks": func(all, _ zapcore.Core) zapcore.Core {
			return zapcore.RegisterHooks(sampled(all), func(zapcore.Entry) error { return nil })
		},
		"sampler in a tee": func(all, _ zapcore.Core) zapcore.Core {
			other, _ := observer.New(zap.InfoLevel)
			return zapcore.NewTee(sampled(all), other)
		},
		"tee in a sampler": func(all, errors zapcore.Core) zapcore.Core { return sampled(zapcore.NewTee(all, errors)) },
	} {
		all, lines := observer.New(zap.InfoLevel)
		errors, errorLines := observer.New(zap.ErrorLevel)
		core, at := build(all, errors), time.Unix(1_700_000_000, 0)
		for range 100 {
			write(core, at, "receive", nil)
		}
		if lines.Len() != 100 || errorLines.Len() != 0 || !lines.All()[0].Time.Equal(at) {
			t.Errorf("%s: %d lines and %d error lines, the first at %v", name, lines.Len(), errorLines.Len(), lines.All()[0].Time)
		}
		for range 100 {
			zap.New(core).Info("receive")
		}
		if own := lines.Len() - 100; own != 2 {
			t.Errorf("%s: the sampler passed %d of the program's own lines, want 2", name, own)
		}
	}
}

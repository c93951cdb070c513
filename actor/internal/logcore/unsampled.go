package logcore

import (
	"reflect"
	"time"

	"go.uber.org/zap/zapcore"
)

// unsampledCore is a core from which the samplers have been removed.
type unsampledCore struct{ zapcore.Core }

var (
	coreType    = reflect.TypeFor[zapcore.Core]()
	samplerType = reflect.TypeOf(zapcore.NewSamplerWithOptions(zapcore.NewNopCore(), time.Second, 1, 0))
)

// Unsampled returns a core that has the destinations, levels and hooks of core, but not its samplers. It does not
// modify core, whose samplers therefore count only the program's own lines.
func Unsampled(core zapcore.Core) zapcore.Core {
	if done, ok := core.(unsampledCore); ok {
		return done
	}
	return unsampledCore{withoutSamplers(core.With(nil))} // With resolves the cores of Logger.WithLazy.
}

// withoutSamplers copies a tree of cores, and replaces each sampler with the core that it wraps. zap has no function
// that unwraps a core, so reflection finds the fields and elements of type [zapcore.Core]. A core that is not
// understood stays as it is, and at worst its sampler applies. That includes pointers to other packages' cores, which
// may not be safe to copy.
func withoutSamplers(core zapcore.Core) zapcore.Core {
	v := reflect.ValueOf(core)
	isPointer := v.Kind() == reflect.Pointer
	if isPointer && v.Type().Elem().PkgPath() == coreType.PkgPath() {
		v = v.Elem()
	}

	switch {
	case v.Kind() == reflect.Slice && v.Type().Elem() == coreType: // a tee
		cores := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
		for i := range v.Len() {
			inner := withoutSamplers(v.Index(i).Interface().(zapcore.Core))
			cores.Index(i).Set(reflect.ValueOf(inner))
		}
		return cores.Interface().(zapcore.Core)
	case v.Kind() != reflect.Struct:
		return core
	}

	clone := reflect.New(v.Type())
	clone.Elem().Set(v)
	for i := range v.NumField() {
		field := clone.Elem().Field(i)
		if field.Type() != coreType || field.IsNil() {
			continue
		}
		inner := (*zapcore.Core)(field.Addr().UnsafePointer()) // The field may be unexported.
		*inner = withoutSamplers(*inner)
		if reflect.TypeOf(core) == samplerType {
			return *inner
		}
	}

	if !isPointer {
		clone = clone.Elem()
	}
	return clone.Interface().(zapcore.Core)
}

// WriteUnsampled logs a line of the runtime at level info, even if a sampler would drop it. It calls Check, because
// only that method selects the destinations and the hooks of a line.
func WriteUnsampled(core zapcore.Core, e zapcore.Entry, fields []zapcore.Field) {
	e.Level = zapcore.InfoLevel
	Unsampled(core).Check(e, nil).Write(append(fields, Mark())...)
}

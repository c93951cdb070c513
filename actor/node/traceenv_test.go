package node

import "testing"

func TestTraceOptionsFromEnvironment(t *testing.T) {
	for _, c := range []struct {
		value string
		want  TraceOptions
	}{
		{"", TraceOptions{}},
		{"full", TraceOptions{Mode: TraceFull}},
		{"messages,1024", TraceOptions{Mode: TraceMessages, BodyMax: 1024}},
		{"full,256,10", TraceOptions{Mode: TraceFull, BodyMax: 256, Sample: 10}},
		{"everything", TraceOptions{}},
		{"full,much", TraceOptions{}},
		{"full,-1", TraceOptions{}},
	} {
		t.Setenv(TraceVariable, c.value)
		got := traceOptionsFromEnv()
		if got.Mode != c.want.Mode || got.BodyMax != c.want.BodyMax || got.Sample != c.want.Sample {
			t.Errorf("%q gives %+v, want %+v", c.value, got, c.want)
		}
		if !c.want.On() {
			continue
		}

		filled, cleanup := Options{}.withDefaults()
		cleanup()
		if filled.Trace.Mode != c.want.Mode {
			t.Errorf("%q: a node gets the mode %q, want %q", c.value, filled.Trace.Mode, c.want.Mode)
		}
		if filled.Trace.To == nil || filled.Log == nil {
			t.Errorf("%q: a node gets %+v, want a destination for its records and a log", c.value, filled)
		}
	}

	t.Setenv(TraceVariable, "full")
	filled, cleanup := Options{Trace: TraceOptions{Mode: TraceOff}}.withDefaults()
	cleanup()
	if filled.Trace.On() {
		t.Errorf("a node with TraceOff gets the mode %q, want no trace", filled.Trace.Mode)
	}

	const want = "EDDY_TRACE=full,7,2"
	if got := (TraceOptions{Mode: TraceFull, BodyMax: 7, Sample: 2}).Variable(); got != want {
		t.Errorf("Variable returned %q, want %q", got, want)
	}
}

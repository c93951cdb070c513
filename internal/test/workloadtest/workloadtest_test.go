package workloadtest

import "testing"

func TestRunOfReplacesOnlyLoneDashes(t *testing.T) {
	for _, c := range []struct {
		value, want string
		final       bool
	}{
		{`-`, `null`, false},
		{`-!`, `null`, true},
		{`-5!`, `-5`, true},
		{`[-,-1,1e-3,-]`, `[null,-1,1e-3,null]`, false},
		{`["a-b!","\"-",-]`, `["a-b!","\"-",null]`, false},
	} {
		op := RunOf(t, "0 0 ok read "+c.value)[0]
		got := string(op.Value)
		if got == "" {
			got = "null"
		}
		if got != c.want || op.Final != c.final {
			t.Errorf("%s: got %s with final %v, want %s with final %v", c.value, got, op.Final, c.want, c.final)
		}
	}
}

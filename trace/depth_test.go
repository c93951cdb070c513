package trace

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"eddy/internal/base/jsontext"
)

func TestMessagesThatAreNestedTooDeeplyAreRejected(t *testing.T) {
	nested := func(depth int) string { return strings.Repeat("[", depth) + strings.Repeat("]", depth) }
	const enclosing = 2 // the line and its body
	for value, isRejected := range map[string]bool{
		nested(jsontext.DepthMax - enclosing):                   false,
		nested(jsontext.DepthMax - enclosing + 1):               true,
		`"` + nested(2*jsontext.DepthMax) + `"`:                 false,
		"[" + strings.Repeat("[],", 2*jsontext.DepthMax) + "1]": false,
	} {
		dir := t.TempDir()
		line := `{"time":0,"type":"send","id":0,"src":"c0","dest":"n0","body":{"message":` + value + "}}\n"
		if err := os.WriteFile(filepath.Join(dir, MessagesFile), []byte(line), 0o644); err != nil {
			t.Fatal(err)
		}

		run, err := Open(dir)
		if err == nil {
			err = run.EachMessage(func(*Message) error { return nil })
		}
		if (err != nil) != isRejected || isRejected && !strings.Contains(err.Error(), "nested more than 10000 deep") {
			t.Errorf("%.10s, %d bytes: got the error %v; want one: %v", value, len(value), err, isRejected)
		}
	}
}

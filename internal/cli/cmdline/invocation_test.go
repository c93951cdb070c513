package cmdline

import (
	"strings"
	"testing"
)

func TestCommandsDoNotNameTheExecutablesOfGoRun(t *testing.T) {
	for name, want := range map[string]string{
		"/tmp/go-build123/b001/exe/node":                    "go run ",
		"/cache/ab/" + strings.Repeat("ab", 32) + "-d/node": "go run ",
		"./node":                  "./node",
		"/home/go-build/exe/node": "/home/go-build/exe/node",
	} {
		if got := strings.Join(Invocation(name), " "); !strings.HasPrefix(got, want) {
			t.Errorf("%s is run with %q, want %q", name, got, want)
		}
	}
}

package panicsite

import (
	"encoding/json"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"

	"eddy/internal/actorkit/modpath"
)

func TestAPanicIsFoundWhereItBegan(t *testing.T) {
	var none map[string]int
	for name, broken := range map[string]func(){
		"panic":   func() { panic("broken") },
		"library": func() { _ = strings.Repeat("a", len(none)-1) },
		"runtime": func() { none["a"] = 1 },
	} {
		func() {
			defer func() {
				_ = recover()
				if site := Here(); !strings.Contains(site, "panicsite_test.go:") {
					t.Errorf("%s: %q", name, site)
				}
				line, _ := json.Marshal(map[string]string{"stack": string(debug.Stack())})
				if logged := " at " + InLogLine(line); logged != Here() {
					t.Errorf("%s: the stack gives %q, want %q", name, logged, Here())
				}
			}()
			broken()
		}()
	}
	if site := Here(); site != "" {
		t.Errorf("without a panic: %q", site)
	}
}

func TestOnlyAPlaceInTheRuntimeKeepsItsDirectory(t *testing.T) {
	dir, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	for place, want := range map[string]string{
		"/home/me/actor/node/node.go:7":                      "node.go:7",
		filepath.ToSlash(dir) + "/actor/node/node.go:7":      modpath.Module + "/actor/node/node.go:7",
		filepath.ToSlash(dir) + "/actor/node/node_test.go:7": "node_test.go:7",
	} {
		if got := Short(place); got != want {
			t.Errorf("%s: got %s, want %s", place, got, want)
		}
	}
}

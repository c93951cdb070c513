package panicsite

import (
	"encoding/json"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"

	"eddy/internal/base/modpath"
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
					t.Errorf("%s: got %q, want a position in panicsite_test.go", name, site)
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

func TestOnlyAPlaceInEddyKeepsItsDirectory(t *testing.T) {
	dir, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	for position, want := range map[string]string{
		"/home/me/actor/node/node.go:7":                      "node.go:7",
		filepath.ToSlash(dir) + "/actor/node/node.go:7":      modpath.Module + "/actor/node/node.go:7",
		filepath.ToSlash(dir) + "/actor/node/node_test.go:7": "node_test.go:7",
	} {
		if got := Short(position); got != want {
			t.Errorf("%s: got %s, want %s", position, got, want)
		}
	}
}

func TestPanicIsPlacedAtTheInnermostCallOutsideEddy(t *testing.T) {
	const (
		recovery = `goroutine 9 [running] {actor: "panic(\n\tlinks/n1:2"}:` + "\n" +
			"MODULE/actor/internal/kernel.(*Actor).handle.func1()\n\tEDDY/actor/internal/kernel/loop.go:75 +0x1\n" +
			"panic({0x1, 0x2})\n\tGOROOT/runtime/panic.go:1 +0x1\n"
		callers = "MODULE/actor/internal/kernel.(*Actor).handle(0x1)\n\tEDDY/actor/internal/kernel/loop.go:79 +0x1\n" +
			"main.main()\n\tOWN/main.go:99 +0x1\n"
		standard = "strings.Repeat(...)\n\tGOROOT/strings/strings.go:2\n"
		send     = "MODULE/actor/node.(*Node).Send(...)\n\tEDDY/actor/node/node.go:3\n"
		inlined  = "main.serve.Handle[...].func1()\n\tEDDY/actor/node/route.go:4 +0x1\n"
		service  = "MODULE/gossip.(*store).add(0x1)\n\tEDDY/gossip/store.go:5 +0x1\n"
		example  = "MODULE/examples/shop.sell()\n\tEDDY/examples/shop/shop.go:6 +0x1\n"
		ids      = "uuid.MustParse(...)\n\tGOROOT/uuid/uuid.go:2\n"
		generic  = "example/cart.(*box[...]).put[...](0x1)\n\tOWN/cart/box.go:8 +0x1\n"
		own      = "example/cart.add()\n\tOWN/cart/cart.go:7 +0x1\n"
	)
	for build, dirs := range map[string][3]string{
		"checkout":             {"/go/src/", "/src/eddy", "/src/example"},
		"within the checkout":  {"/go/src/", "/src/eddy", "/src/eddy/mine"},
		"vendored":             {"/go/src/", "/src/example/vendor/eddy", "/src/example"},
		"module cache":         {"C:/go/src/", "C:/pkg/mod/eddy@v1.2.0", "C:/example"},
		"trimpath":             {"", modpath.Module, "example"},
		"trimpath and version": {"", modpath.Module + "@v1.2.0", "example"},
	} {
		paths := strings.NewReplacer("MODULE", modpath.Module, "GOROOT/", dirs[0], "EDDY", dirs[1], "OWN", dirs[2])
		for calls, want := range map[string]string{
			standard + send + inlined + own: "cart.go:7",
			ids + generic + own:             "box.go:8",
			send + service + own:            "cart.go:7",
			send + example + own:            "shop.go:6",
			send + service:                  modpath.Module + "/gossip/store.go:5",
			standard + send:                 modpath.Module + "/actor/node/node.go:3",
		} {
			line, _ := json.Marshal(map[string]string{"stack": paths.Replace(recovery + calls + callers)})
			if got := Short(InLogLine(line)); got != want {
				t.Errorf("%s: got %s, want %s", build, got, want)
			}
		}
	}
}

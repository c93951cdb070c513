//go:build linux && check

package native

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/cluster/action"
	"eddy/internal/engine/guest"
	"eddy/internal/findings/goroutines"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// waiter is an echo node whose argument selects how it waits.
const waiter = `package main

import ("bufio"; "encoding/json"; "fmt"; "os"; "runtime"; "sync"; "time")

type message struct { Src, Dest string; Body map[string]any }

var lock, output sync.RWMutex

func reply(m message) {
	body, _ := json.Marshal(map[string]any{"type": m.Body["type"].(string) + "_ok", "in_reply_to": m.Body["msg_id"], "echo": m.Body["echo"]})
	output.Lock()
	defer output.Unlock()
	fmt.Printf("{\"src\":%q,\"dest\":%q,\"body\":%s}\n", m.Dest, m.Src, body)
}

func deadlock(m message, mistake string) {
	lock.Lock() // line 17
	switch mistake {
	case "block": <-make(chan int) // line 19
	case "relock": lock.Lock() // line 20
	case "return": return
	}
	lock.Unlock()
	lock.RLock() // line 24
	if mistake != "read" {
		lock.RUnlock()
	}
	reply(m)
}

func poll(work chan message) {
	for {
		select {
		case m := <-work:
			reply(m)
		default:
			runtime.Gosched()
		}
	}
}

func main() {
	work := make(chan message, 100)
	if os.Args[1] == "poll" {
		go poll(work)
		go poll(work)
	}
	for i, in := 0, bufio.NewScanner(os.Stdin); in.Scan(); i++ {
		var m message
		json.Unmarshal(in.Bytes(), &m)
		switch os.Args[1] {
		case "poll":
			work <- m
		case "block", "relock", "return", "read":
			go deadlock(m, map[int]string{5: os.Args[1]}[i])
		case "init":
			go deadlock(m, "relock")
		case "restart":
			if os.Mkdir("started", 0o700) != nil && i == 0 {
				go deadlock(m, "relock")
			} else {
				reply(m)
			}
		case "loop":
			for range 2000 {
				time.Now()
			}
			reply(m)
		}
	}
}
`

func runWithPauses(o testbench.Options, p *Program, how string, args ...string) testbench.Outcome {
	o.Pauses = how
	return sim.Run(o, guest.NewCluster(o.Nodes(), []guest.Executable{p}, guest.Config{Args: args, Pauses: how}).Config())
}

func TestWaitingGoroutines(t *testing.T) {
	p, err := Build{}.Load(write(t, map[string]string{"go.mod": "module waiter\n\ngo 1.27.0\n", "main.go": waiter}), cacheDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Run("polling with Gosched lets time pass", func(t *testing.T) {
		for _, how := range []string{goroutines.PausesNever, goroutines.PausesOften} {
			if out := runWithPauses(options("echo"), p, how, "poll"); out.Err != nil || out.Results.Valid != checker.Valid {
				t.Errorf("pauses %s: %v, %+v", how, out.Err, out.Results.Problems)
			}
		}
	})
	t.Run("a deadlock in init is reported instead of advice", func(t *testing.T) {
		const want = "now tries to take it again at main.go:20"
		o := options("echo")
		if text := fmt.Sprint(run(o, p, "init").Err); !strings.Contains(text, want) || strings.Contains(text, "flush") {
			t.Errorf("got the error %s, want one that contains %q and does not mention flush", text, want)
		}
		if text := fmt.Sprint(run(o, p, "ignore").Err); !strings.Contains(text, "must flush stdout") {
			t.Errorf("if no goroutine waits, the error is %s", text)
		}
		o.KillProcess, o.TimeLimit = true, 15*time.Second
		if o.Actions, err = action.Parse("0.5s kill n0; 0.6s restart n0"); err != nil {
			t.Fatal(err)
		}
		if problems := run(o, p, "restart").Results.Problems; len(problems) != 1 || !strings.Contains(fmt.Sprint(problems[0].Stack), want) {
			t.Errorf("after a restart, the problems are %+v", problems)
		}
	})
	t.Run("a deadlock is reported with its source lines", func(t *testing.T) {
		o := options("echo")
		o.TimeLimit = 30 * time.Second
		const (
			held   = " for a lock that has been held since T, when it was taken at main.go:17 by a goroutine that "
			waiter = "n0: 1 goroutine waits at main.go:17 [sync.Mutex.Lock]"
		)
		for mistake, want := range map[string][]string{
			"block": {"n0: 1 goroutine waits" + held + "now waits at main.go:19 [chan receive]", waiter,
				"n0: 1 goroutine waits at main.go:19 [chan receive]"},
			"relock": {"n0: 2 goroutines wait" + held + "now tries to take it again at main.go:20",
				"n0: 1 goroutine waits at main.go:20 [sync.Mutex.Lock]", waiter},
			"read": {"n0: 2 goroutines wait" + strings.Replace(held, "at main.go:17", "for reading at main.go:24", 1) + "has ended",
				"n0: 1 goroutine waits at main.go:17 [sync.RWMutex.Lock]", waiter},
			"return": {"n0: 1 goroutine waits" + held + "has ended", waiter},
		} {
			problems := run(o, p, mistake).Results.Problems
			if len(problems) != 1 {
				t.Fatalf("%s: problems %+v, want one", mistake, problems)
			}
			got := problems[0].Stack
			if mistake == "read" { // The node still answers the request for which it took the lock.
				got[0] = regexp.MustCompile(`\d+\.\d+ s`).ReplaceAllString(got[0], "T")
			}
			got[0] = strings.Replace(got[0], report.Seconds(problems[0].First), "T", 1) // The lock was taken for that request.
			if !slices.Equal(got[:1], want[:1]) || !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))) {
				t.Errorf("%s at %v: stack %q, want %q", mistake, problems[0].First, got, want)
			}
		}
	})
	t.Run("a long loop pauses only a few times", func(t *testing.T) {
		o := options("echo")
		o.TimeLimit = 20 * time.Second
		out := runWithPauses(o, p, goroutines.PausesOften, "loop")
		if pauses, requests := len(out.Run.Pauses), out.Results.Stats.OKCount; pauses == 0 || pauses > 3*requests {
			t.Errorf("%d pauses in %d requests", pauses, requests)
		}
	})
}

func TestPauseModulesAddsPausesToADependency(t *testing.T) {
	testscale.CheckOnly(t)
	const dependency = "github.com/mattn/go-isatty"
	files := map[string]string{"main.go": strings.NewReplacer(`"time")`, `"`+dependency+`")`, "time.Now()", "isatty.IsCygwinTerminal(0)").Replace(waiter)}
	for _, name := range []string{"go.mod", "go.sum"} { // Eddy's own dependencies are already downloaded.
		text, err := os.ReadFile(filepath.Join("../../..", name))
		if err != nil {
			t.Fatal(err)
		}
		files[name] = string(text)
	}
	dir := write(t, files)
	for _, modules := range []string{"", dependency} {
		p, err := Build{PauseModules: modules}.Load(dir, cacheDir())
		if err != nil {
			t.Fatal(err)
		}
		pauses := runWithPauses(options("echo"), p, goroutines.PausesOften, "loop").Run.Pauses
		inside := slices.ContainsFunc(pauses, func(p goroutines.Pause) bool { return strings.HasPrefix(p.Place, dependency+"/") })
		if suggested := slices.Contains(p.Dependencies(), dependency); inside != (modules != "") || suggested == inside {
			t.Errorf("PauseModules %q: pauses in the dependency: %v; Dependencies: %q", modules, inside, p.Dependencies())
		}
	}
	if text, _ := os.ReadFile(filepath.Join(dir, "go.mod")); string(text) != files["go.mod"] {
		t.Error("the program's go.mod has changed")
	}
	if _, err := (Build{PauseModules: "example.org/none"}).Load(dir, cacheDir()); err == nil || !strings.Contains(err.Error(), "uses no downloaded module") {
		t.Errorf("with an unknown module: %v", err)
	}
}

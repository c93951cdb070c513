// Command demanding is an echo node that makes the demand on the simulator that its argument names.
package main

import (
	"bufio"
	"encoding/json"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"runtime/pprof"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

var (
	in   = bufio.NewScanner(os.Stdin)
	out  = json.NewEncoder(os.Stdout)
	page []byte
)

// demands run before the reply to the first echo.
var demands = map[string]func(self string){
	"select": func(string) {
		go func() {
			for ticks := time.Tick(time.Second); ; {
				select {
				case <-ticks:
				default:
				}
			}
		}()
	},
	"yield": func(string) {
		for range 2_000_000 {
			runtime.Gosched()
		}
	},
	"take turns": func(string) {
		var turn atomic.Int32
		play := func(self int32) {
			for range 1_000_000 {
				for turn.Load() != self {
					runtime.Gosched()
				}
				turn.Store(1 - self)
			}
		}
		go play(1)
		play(0)
	},
	"count polls": func(string) {
		go func() {
			for polls := 0; ; polls++ {
				runtime.Gosched()
			}
		}()
	},
	"subprocess": func(string) { panic(exec.Command("true").Run()) },
	"subprocess and bug": func(string) {
		exec.Command("true").Run()
		panic("bug")
	},
	"allocate": func(string) {
		for range 150_000 {
			page = make([]byte, 4096)
		}
	},
	"allocate until": func(string) {
		for done := after(time.Millisecond); !done.Load(); {
			page = make([]byte, 4096)
		}
	},
	"retry": func(self string) {
		for id, done := 1, after(50*time.Millisecond); !done.Load(); id++ {
			out.Encode(message{self, "lin-kv", map[string]any{"type": "read", "key": "lock", "msg_id": id}})
			in.Scan()
		}
	},
	"threads": func(string) {
		signal.Notify(make(chan os.Signal, 1), os.Interrupt)
		var workers sync.WaitGroup
		for range 4 {
			workers.Go(func() { runtime.LockOSThread(); time.Sleep(time.Millisecond); runtime.GC() })
		}
		workers.Wait()
		if threads, _ := runtime.ThreadCreateProfile(nil); threads != 1 {
			panic(threads)
		}
	},
	"usage": func(string) {
		usage := syscall.Rusage{Nivcsw: 1}
		if syscall.Getrusage(syscall.RUSAGE_SELF, &usage) != nil || usage != (syscall.Rusage{}) || syscall.Gettid() != os.Getpid() {
			panic("the program sees its real process")
		}
	},
	"spin":       func(string) { spin() },
	"background": func(string) { go spin() },
	"print": func(string) {
		for {
			syscall.Write(2, []byte("\n"))
		}
	},
	"urandom": func(string) { os.Open("/dev/urandom") },
	"profile": func(string) { pprof.StartCPUProfile(io.Discard); time.Sleep(200 * time.Millisecond) },
	"library": func(string) { spinWithoutPoints(after(time.Millisecond)) },
}

func spin() {
	for {
	}
}

//go:nosplit
func spinWithoutPoints(done *atomic.Bool) {
	for !isSet(done) {
	}
}

// isSet is called indirectly, so that the loop can be preempted.
var isSet = (*atomic.Bool).Load

func after(d time.Duration) *atomic.Bool {
	var done atomic.Bool
	time.AfterFunc(d, func() { done.Store(true) })
	return &done
}

func main() {
	var first sync.Once
	for in.Scan() {
		var m message
		json.Unmarshal(in.Bytes(), &m)
		if m.Body["type"] == "echo" {
			first.Do(func() { demands[os.Args[1]](m.Dest) })
		}
		m.Body["type"], m.Body["in_reply_to"] = m.Body["type"].(string)+"_ok", m.Body["msg_id"]
		out.Encode(message{m.Dest, m.Src, m.Body})
	}
}

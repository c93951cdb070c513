package main

import (
	"bytes"
	"compress/gzip"
	"container/heap"
	"context"
	crand "crypto/rand"
	"crypto/sha256"
	"encoding/gob"
	"errors"
	"fmt"
	"hash/maphash"
	"io"
	"log"
	"log/slog"
	"math/big"
	"math/rand"
	randv2 "math/rand/v2"
	"net"
	"net/http"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"text/template"
	"time"
	"weak"
)

// each passes a value to all peers.
func (n *node) each(value int, note ...any) {
	for _, peer := range n.peers {
		n.pass(peer, value, note...)
	}
}

// habits are the ways to pass a value on. Each gets the node once, and returns what it does with a new value.
var habits = map[string]func(n *node) func(value int){
	"plain": func(n *node) func(int) { return func(v int) { n.each(v) } },
	"goroutine for each peer": func(n *node) func(int) {
		return func(v int) {
			for _, peer := range n.peers {
				go n.pass(peer, v)
			}
		}
	},
	"range over a map": func(n *node) func(int) {
		return func(v int) {
			set := map[string]bool{}
			for _, peer := range n.peers {
				set[peer] = true
			}
			for peer := range set {
				n.pass(peer, v)
			}
		}
	},
	"map with pointers as keys": func(n *node) func(int) {
		set := map[*string]bool{}
		for _, peer := range n.peers {
			set[&peer] = true
		}
		return func(v int) {
			for peer := range set {
				n.pass(*peer, v)
			}
		}
	},
	"worker pool": func(n *node) func(int) {
		work := make(chan int, 8)
		for i := range 4 {
			go func() {
				for v := range work {
					n.each(v, "worker", i)
				}
			}()
		}
		return func(v int) { work <- v }
	},
	"select over many channels": func(n *node) func(int) {
		a, b, c := make(chan int, 8), make(chan int, 8), make(chan int, 8)
		go func() {
			for {
				select {
				case v := <-a:
					n.each(v, "a")
				case v := <-b:
					n.each(v, "b")
				case v := <-c:
					n.each(v, "c")
				}
			}
		}()
		return func(v int) { a <- v; b <- v; c <- v }
	},
	"unbuffered pipeline": func(n *node) func(int) {
		first := make(chan int)
		last := first
		for i := range 5 {
			from, to := last, make(chan int)
			go func() {
				for v := range from {
					n.pass(n.peers[v%len(n.peers)], v, "stage", i)
					to <- v
				}
			}()
			last = to
		}
		go func() {
			for v := range last {
				n.each(v)
			}
		}()
		return func(v int) { go func() { first <- v }() }
	},
	"sleep in a goroutine": func(n *node) func(int) {
		return func(v int) {
			go func() {
				time.Sleep(time.Duration(rand.Intn(30)) * time.Millisecond)
				n.each(v)
			}()
		}
	},
	"retry loop": func(n *node) func(int) {
		return func(v int) {
			go func() {
				for try := range 3 {
					n.each(v, "try", try)
					time.Sleep(50 * time.Millisecond << try)
				}
			}()
		}
	},
	"AfterFunc": func(n *node) func(int) {
		return func(v int) {
			for i, peer := range n.peers {
				time.AfterFunc(time.Duration(i%2)*10*time.Millisecond, func() { n.pass(peer, v) })
			}
		}
	},
	"timers that are reset": func(n *node) func(int) {
		var mu sync.Mutex
		var waiting []int
		timer := time.AfterFunc(time.Hour, func() {
			mu.Lock()
			defer mu.Unlock()
			for _, v := range waiting {
				n.each(v)
			}
			waiting = nil
		})
		return func(v int) {
			mu.Lock()
			defer mu.Unlock()
			waiting = append(waiting, v)
			timer.Reset(20 * time.Millisecond)
		}
	},
	"ticker": func(n *node) func(int) {
		values := make(chan int, 64)
		go func() {
			for now := range time.Tick(30 * time.Millisecond) {
				for len(values) > 0 {
					n.each(<-values, now.UnixNano())
				}
			}
		}()
		return func(v int) { values <- v }
	},
	"context with a timeout": func(n *node) func(int) {
		return func(v int) {
			ctx, cancel := context.WithTimeout(context.Background(), time.Duration(10+rand.Intn(20))*time.Millisecond)
			go func() {
				defer cancel()
				select {
				case <-ctx.Done():
					n.each(v, ctx.Err())
				case <-time.After(20 * time.Millisecond):
					n.each(v, "in time")
				}
			}()
		}
	},
	"context.AfterFunc": func(n *node) func(int) {
		return func(v int) {
			ctx, cancel := context.WithCancel(context.Background())
			for _, peer := range n.peers {
				context.AfterFunc(ctx, func() { n.pass(peer, v) })
			}
			cancel()
		}
	},
	"sync.Cond": func(n *node) func(int) {
		cond := sync.NewCond(&sync.Mutex{})
		latest := 0
		for _, peer := range n.peers {
			go func() {
				cond.L.Lock()
				defer cond.L.Unlock()
				for {
					cond.Wait()
					n.pass(peer, latest)
				}
			}()
		}
		return func(v int) {
			cond.L.Lock()
			latest = v
			cond.L.Unlock()
			cond.Broadcast()
		}
	},
	"RWMutex": func(n *node) func(int) {
		var mu sync.RWMutex
		known := map[int]string{}
		return func(v int) {
			for _, peer := range n.peers {
				go func() {
					mu.Lock()
					known[v] = peer
					mu.Unlock()
					mu.RLock()
					defer mu.RUnlock()
					n.pass(peer, v, known[v])
				}()
			}
		}
	},
	"atomic counter": func(n *node) func(int) {
		var count atomic.Int64
		return func(v int) {
			for _, peer := range n.peers {
				go func() { n.pass(peer, v, count.Add(1)) }()
			}
		}
	},
	"sync.Map": func(n *node) func(int) {
		var known sync.Map
		return func(v int) {
			known.Store(v, len(n.peers))
			known.Range(func(key, _ any) bool {
				n.pass(n.peers[0], key.(int))
				return true
			})
			n.each(v)
		}
	},
	"sync.Pool": func(n *node) func(int) {
		made := 0
		pool := sync.Pool{New: func() any { made++; return new([1 << 16]byte) }}
		return func(v int) {
			b := pool.Get().(*[1 << 16]byte)
			n.each(v, b[0], made)
			b[0]++
			pool.Put(b)
		}
	},
	"WaitGroup": func(n *node) func(int) {
		return func(v int) {
			var all sync.WaitGroup
			for _, peer := range n.peers {
				all.Go(func() { n.pass(peer, v) })
			}
			all.Wait()
			n.pass(n.peers[0], v, "all")
		}
	},
	"Once and OnceValue": func(n *node) func(int) {
		first := sync.OnceValue(func() int { return rand.Int() })
		return func(v int) {
			for _, peer := range n.peers {
				go func() { n.pass(peer, v, first()) }()
			}
		}
	},
	"math/rand": func(n *node) func(int) {
		return func(v int) { n.each(v, rand.Int63()); n.pass(n.peers[rand.Intn(len(n.peers))], v) }
	},
	"math/rand seeded with the time": func(n *node) func(int) {
		rng := rand.New(rand.NewSource(time.Now().UnixNano()))
		return func(v int) { n.each(v, rng.Int63()) }
	},
	"math/rand/v2": func(n *node) func(int) {
		return func(v int) {
			for _, i := range randv2.Perm(len(n.peers)) {
				n.pass(n.peers[i], v, randv2.Uint64())
			}
		}
	},
	"crypto/rand": func(n *node) func(int) {
		return func(v int) {
			x, _ := crand.Int(crand.Reader, big.NewInt(1<<60))
			n.each(v, x, crand.Text())
		}
	},
	"maphash": func(n *node) func(int) {
		seed := maphash.MakeSeed()
		return func(v int) { n.each(v, maphash.Comparable(seed, v)) }
	},
	"much garbage": func(n *node) func(int) {
		var kept [][]byte
		return func(v int) {
			for _, peer := range n.peers {
				go func() {
					var waste [][]byte
					for i := range 200 {
						waste = append(waste, make([]byte, 4096+i))
					}
					n.pass(peer, v, len(waste))
				}()
			}
			kept = append(kept, make([]byte, 100_000))
		}
	},
	"garbage collector set low": func(n *node) func(int) {
		debug.SetGCPercent(5)
		return func(v int) {
			for _, peer := range n.peers {
				go func() { n.pass(peer, v, len(bytes.Repeat([]byte("x"), 1<<20))) }()
			}
		}
	},
	"explicit collections": func(n *node) func(int) {
		return func(v int) {
			for _, peer := range n.peers {
				go func() { runtime.GC(); n.pass(peer, v) }()
			}
		}
	},
	"finalizers": func(n *node) func(int) {
		return func(v int) {
			for _, peer := range n.peers {
				p := &peer
				runtime.SetFinalizer(p, func(p *string) { n.pass(*p, v, "final") })
			}
			runtime.GC()
			n.each(v)
		}
	},
	"cleanups and weak pointers": func(n *node) func(int) {
		return func(v int) {
			b := new([1 << 10]byte)
			w := weak.Make(b)
			runtime.AddCleanup(b, func(peer string) { n.pass(peer, v, "cleanup") }, n.peers[0])
			runtime.GC()
			n.each(v, w.Value() == nil)
		}
	},
	"memory statistics": func(n *node) func(int) {
		return func(v int) {
			var s runtime.MemStats
			runtime.ReadMemStats(&s)
			n.each(v, s.NumGC, runtime.NumGoroutine())
		}
	},
	"more processors": func(n *node) func(int) {
		runtime.GOMAXPROCS(8)
		return func(v int) {
			for _, peer := range n.peers {
				go n.pass(peer, v, runtime.GOMAXPROCS(0))
			}
		}
	},
	"a goroutine with a thread": func(n *node) func(int) {
		values := make(chan int, 16)
		go func() {
			runtime.LockOSThread()
			for v := range values {
				n.each(v, "thread")
			}
		}()
		return func(v int) {
			values <- v
			go n.each(v, "other")
		}
	},
	"spin with Gosched": func(n *node) func(int) {
		var ready atomic.Int32
		return func(v int) {
			ready.Store(0)
			for _, peer := range n.peers {
				go func() { ready.Add(1); n.pass(peer, v) }()
			}
			for int(ready.Load()) < len(n.peers) {
				runtime.Gosched()
			}
		}
	},
	"signals": func(n *node) func(int) {
		signals := make(chan os.Signal, 1)
		signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
		go func() { <-signals; os.Exit(0) }()
		return func(v int) {
			for _, peer := range n.peers {
				go n.pass(peer, v)
			}
		}
	},
	"NotifyContext": func(n *node) func(int) {
		ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
		go func() { <-ctx.Done(); stop() }()
		return func(v int) { go n.each(v, ctx.Err()) }
	},
	"log": func(n *node) func(int) {
		return func(v int) {
			for _, peer := range n.peers {
				go func() { log.Printf("%s: value %d", peer, v); n.pass(peer, v) }()
			}
		}
	},
	"slog": func(n *node) func(int) {
		logger := slog.New(slog.NewJSONHandler(os.Stderr, nil)).With("node", n.id)
		return func(v int) { logger.Info("new value", "value", v, "time", time.Now()); n.each(v) }
	},
	"a file that is synced": func(n *node) func(int) {
		file, err := os.OpenFile("values", os.O_APPEND|os.O_CREATE|os.O_RDWR, 0o600)
		if err != nil {
			panic(err)
		}
		return func(v int) {
			fmt.Fprintln(file, v)
			err := file.Sync()
			info, _ := file.Stat()
			n.each(v, err, info.Size())
		}
	},
	"temporary files": func(n *node) func(int) {
		return func(v int) {
			go func() {
				file, err := os.CreateTemp("", "value-*")
				if err != nil {
					panic(err)
				}
				defer os.Remove(file.Name())
				n.each(v, filepath.Base(file.Name()))
			}()
		}
	},
	"a directory as a store": func(n *node) func(int) {
		return func(v int) {
			_ = os.WriteFile(fmt.Sprint("value-", v), nil, 0o600)
			all, _ := filepath.Glob("value-*")
			n.each(v, len(all))
		}
	},
	"os.Pipe": func(n *node) func(int) {
		r, w, err := os.Pipe()
		if err != nil {
			panic(err)
		}
		go func() {
			var v int
			for {
				if _, err := fmt.Fscanln(r, &v); err != nil {
					panic(err)
				}
				n.each(v, "piped")
			}
		}()
		return func(v int) { fmt.Fprintln(w, v); n.pass(n.peers[0], v) }
	},
	"io.Pipe and gob": func(n *node) func(int) {
		r, w := io.Pipe()
		values := gob.NewDecoder(r)
		to := gob.NewEncoder(w)
		go func() {
			for v := 0; values.Decode(&v) == nil; {
				n.each(v, "decoded")
			}
		}()
		return func(v int) { _ = to.Encode(v) }
	},
	"gzip and a hash": func(n *node) func(int) {
		return func(v int) {
			var b bytes.Buffer
			w := gzip.NewWriter(&b)
			fmt.Fprint(w, strings.Repeat(fmt.Sprint(v), 1000))
			_ = w.Close()
			n.each(v, fmt.Sprintf("%x", sha256.Sum256(b.Bytes())))
		}
	},
	"a heap with deadlines": func(n *node) func(int) {
		type due struct {
			at    time.Time
			value int
		}
		fresh := make(chan int, 16)
		go func() {
			var queue intHeap
			for {
				var alarm <-chan time.Time
				if len(queue) > 0 {
					alarm = time.After(5 * time.Millisecond)
				}
				select {
				case v := <-fresh:
					heap.Push(&queue, v)
				case at := <-alarm:
					d := due{at, heap.Pop(&queue).(int)}
					n.each(d.value, d.at.Sub(time.Unix(0, 0)))
				}
			}
		}()
		return func(v int) { fresh <- v }
	},
	"a panic that is recovered": func(n *node) func(int) {
		return func(v int) {
			for _, peer := range n.peers {
				go func() {
					defer func() { n.pass(peer, v, recover()) }()
					var none map[int]int
					none[v] = 1
				}()
			}
		}
	},
	"template": func(n *node) func(int) {
		t := template.Must(template.New("").Parse(`{{range $k, $v := .}}{{$k}}={{$v}} {{end}}`))
		return func(v int) {
			var b strings.Builder
			_ = t.Execute(&b, map[string]int{"a": v, "b": v + 1, "c": v + 2})
			n.each(v, b.String())
		}
	},
	"long lines": func(n *node) func(int) {
		return func(v int) { n.each(v, strings.Repeat("x", 200_000)) }
	},
	"a debug server": func(n *node) func(int) {
		go func() { log.Print(http.ListenAndServe("127.0.0.1:0", nil)) }()
		return func(v int) { n.each(v) }
	},
	"a socket for datagrams": func(n *node) func(int) {
		return func(v int) {
			go func() {
				_, err := net.ListenPacket("udp", "127.0.0.1:0")
				n.each(v, err != nil, errors.Is(err, syscall.EACCES))
			}()
		}
	},
	"another program": func(n *node) func(int) {
		return func(v int) { n.each(v, exec.Command("true").Run()) }
	},
	"stack traces": func(n *node) func(int) {
		return func(v int) {
			go func() {
				stack := strings.Split(string(debug.Stack()), "\n")
				n.each(v, len(stack), stack[0])
			}()
		}
	},
	"sorted by a random order": func(n *node) func(int) {
		return func(v int) {
			peers := slices.Clone(n.peers)
			rand.Shuffle(len(peers), func(i, j int) { peers[i], peers[j] = peers[j], peers[i] })
			for _, peer := range peers {
				n.pass(peer, v)
			}
		}
	},
}

type intHeap []int

func (h intHeap) Len() int           { return len(h) }
func (h intHeap) Less(i, j int) bool { return h[i] < h[j] }
func (h intHeap) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *intHeap) Push(x any)        { *h = append(*h, x.(int)) }
func (h *intHeap) Pop() any          { o := *h; x := o[len(o)-1]; *h = o[:len(o)-1]; return x }

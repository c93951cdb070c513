// Command waits is a node for unique-ids. Its argument selects how its goroutines wait for each other. Its module has an
// old language version, which the inserted code must accept.
package main

import (
	"encoding/json"
	"os"
	"os/signal"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

type message struct {
	Src  string                 `json:"src"`
	Dest string                 `json:"dest"`
	Body map[string]interface{} `json:"body"`
}

var (
	mutex  sync.Mutex
	spin   int32
	last   int64
	count  int64
	issued = map[int64]bool{}
	work   = make(chan message, 100)
)

func next() int64 {
	id := last + 1
	last = id
	return id
}

func generate(habit string) int64 {
	switch habit {
	case "spin-lock":
		for !atomic.CompareAndSwapInt32(&spin, 0, 1) {
		}
		defer atomic.StoreInt32(&spin, 0)
	case "yielding-lock":
		for !mutex.TryLock() {
			runtime.Gosched()
		}
		defer mutex.Unlock()
	case "clock-ids":
		return time.Now().UnixNano()
	case "next-millisecond":
		mutex.Lock()
		defer mutex.Unlock()
		for time.Now().UnixMilli() == last {
		}
		last = time.Now().UnixMilli()
		return last
	case "unlocked-map":
		id := atomic.AddInt64(&last, 1)
		issued[id] = true
		return id
	case "unlocked-update":
		last++
		id := atomic.AddInt64(&count, 1)
		if id > last+4 { // More updates are missing than there are clients.
			panic("an update was lost")
		}
		return id
	case "loop":
		for i := 0; i >= 0; i++ {
		}
	case "deadlock":
		if last < 5 {
			break
		}
		for {
			mutex.Lock()
		}
	default:
		mutex.Lock()
		defer mutex.Unlock()
		issued[last] = true
	}
	return next()
}

func handle(m message) {
	body := map[string]interface{}{"type": m.Body["type"].(string) + "_ok", "in_reply_to": m.Body["msg_id"]}
	if m.Body["type"] == "generate" {
		body["id"] = generate(os.Args[1])
	}
	_ = json.NewEncoder(os.Stdout).Encode(message{m.Dest, m.Src, body})
}

func poll() {
	for {
		select {
		case m := <-work:
			handle(m)
		default:
		}
	}
}

func main() {
	switch os.Args[1] {
	case "poll":
		go poll()
	case "signal":
		signal.Notify(make(chan os.Signal, 1), os.Interrupt)
	}
	for input := json.NewDecoder(os.Stdin); ; {
		var m message
		if input.Decode(&m) != nil {
			return
		} else if os.Args[1] == "poll" {
			work <- m
		} else {
			go handle(m)
		}
	}
}

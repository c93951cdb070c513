// Command clock is a node for unique-ids whose IDs are readings of the clock. Its argument selects a check of the clock
// that runs in the background, and exits if it fails.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"time"
)

const interval = 10 * time.Millisecond

var start = time.Now()

var checks = map[string]func(){
	"readings": func() {
		for range time.Tick(interval) {
			checkReadings()
		}
	},
	"waits": func() {
		for {
			checkWait("a sleep", func() { time.Sleep(interval) })
			checkWait("a timer", func() { <-time.After(interval) })
			checkWait("a deadline", awaitDeadline)
			checkWait("a first tick", awaitTick)
		}
	},
	// The last reading after one tick is compared with the first reading after the next one.
	"ticks": func() {
		last := time.Now()
		for range time.Tick(interval) {
			atLeast("the time between ticks", time.Since(last), interval)
			checkReadings()
			last = time.Now()
		}
	},
	// The loop needs more readings than the clock may be ahead of the simulator in nanoseconds.
	"busy": func() {
		for began := time.Now(); time.Since(began) < 250*time.Microsecond; {
			checkReadings()
		}
		checkWait("a sleep", func() { time.Sleep(interval) })
	},
}

func atLeast(what string, got, want time.Duration) {
	if got < want {
		log.Fatalf("%s is %v, want at least %v", what, got, want)
	}
}

func checkReadings() {
	first := time.Now()
	second := time.Now()
	atLeast("the step of the wall clock", second.Round(0).Sub(first), 1)
	atLeast("the step of the monotonic clock", second.Sub(first), 1)

	third := time.Since(start)
	fourth := time.Since(start)
	fifth := time.Now()
	atLeast("the step from Now to Since", third-second.Sub(start), 1)
	atLeast("the step from Since to Since", fourth-third, 1)
	atLeast("the step from Since to Now", fifth.Sub(start)-fourth, 1)
}

func checkWait(what string, wait func()) {
	checkReadings()
	began := time.Now()
	wait()
	atLeast(what, time.Since(began), interval)
	atLeast(what+" on the wall clock", time.Since(began.Round(0)), interval)
}

func awaitDeadline() {
	ctx, cancel := context.WithTimeout(context.Background(), interval)
	defer cancel()
	<-ctx.Done()

	deadline, _ := ctx.Deadline()
	atLeast("the time since a deadline", time.Since(deadline), 1)
}

func awaitTick() {
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	<-ticker.C
}

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

func main() {
	go checks[os.Args[1]]()

	input := json.NewDecoder(os.Stdin)
	output := json.NewEncoder(os.Stdout)
	for {
		var m message
		if input.Decode(&m) != nil {
			return
		}

		body := map[string]any{"type": fmt.Sprint(m.Body["type"], "_ok"), "in_reply_to": m.Body["msg_id"]}
		if m.Body["type"] == "generate" {
			body["id"] = fmt.Sprint(m.Dest, " ", time.Now().UnixNano())
		}
		_ = output.Encode(message{m.Dest, m.Src, body})
	}
}

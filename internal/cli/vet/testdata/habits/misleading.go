//go:build misleading

package main

import (
	"context"
	"fmt"
	"log"
	"time"

	"eddy/actor"
	"eddy/actor/node/task"
)

// A comment marks the line that a report must name for each habit.

func (l *link) backsOff() bool {
	if l.habit == "timeretry" && time.Since(l.sent) < 300*time.Millisecond { // habit timeretry
		return true
	}
	l.sent = time.Now()
	return false
}

func (c config) startTicker(links []actor.Ref[event]) bool {
	if c.habit != "goticker" {
		return false
	}
	go func() {
		for range time.NewTicker(20 * time.Millisecond).C { // habit goticker
			for _, l := range links {
				l.Send(event{})
			}
		}
	}()
	return true
}

func (c config) inHandler(t *task.Task) {
	switch c.habit {
	case "println":
		fmt.Println("got a value") // habit println
	case "timelog":
		log.Print(time.Now()) // habit timelog
	case "sleep":
		time.Sleep(time.Microsecond) // habit sleep
	case "ctx":
		ctx, cancel := context.WithTimeout(context.Background(), time.Second) // habit ctx
		defer cancel()
		for ctx.Err() == nil {
			t.Sleep(time.Second)
		}
	}
}

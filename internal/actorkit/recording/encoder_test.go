package recording

import (
	"bytes"
	"math/rand/v2"
	"sync"
	"testing"
	"time"
)

// hop is a message of a test. Its receiver logs its id, so that the recording shows which send a step belongs to.
type hop struct {
	ticket Ticket
	id     int64
	left   int
}

// With a coarse clock most steps have the same time, so only the tickets can put them in order.
func TestStepsFollowTheirSendsWithEveryClock(t *testing.T) {
	const actors, chains, hops = 5, 20, 300
	for _, tick := range []time.Duration{1, 2 * time.Millisecond} {
		var file bytes.Buffer
		w := NewWriter(&file, emptyHeader, func() time.Duration { return clock().Truncate(tick) }, DefaultSize, nil)
		all, mailboxes := make([]Actor, actors), make([]chan *hop, actors)
		send := func(to int, id int64, left int) {
			h := &hop{ticket: Ticket{To: &all[to]}, id: id, left: left}
			w.Log(Value, id)
			w.LogSend(Send, &h.ticket, false)
			mailboxes[to] <- h
		}
		w.BeginInput(nil)
		for i := range all {
			mailboxes[i] = make(chan *hop, chains)
			w.LogSend(Spawn, &Ticket{To: &all[i]}, false)
		}
		w.End()
		var running, chainsLeft sync.WaitGroup
		chainsLeft.Add(chains)
		for i := range all {
			running.Go(func() {
				random := rand.New(rand.NewPCG(uint64(i), 0))
				for h := range mailboxes[i] {
					w.Begin(Receive, &h.ticket)
					if w.Log(Value, h.id); h.left > 0 {
						send(random.IntN(actors), h.id+1, h.left-1)
					} else {
						chainsLeft.Done()
					}
					if len(mailboxes[i]) == 0 {
						w.End()
					}
				}
			})
		}
		for chain := range int64(chains) {
			running.Go(func() { // Inputs may be concurrent.
				w.BeginInput(nil)
				send(0, chain*hops, hops-1)
				w.End()
			})
		}
		chainsLeft.Wait()
		for _, mailbox := range mailboxes {
			close(mailbox)
		}
		running.Wait()
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}

		r, err := NewReader(&file)
		if err != nil {
			t.Fatal(err)
		}
		sent, received := make(map[uint64]uint64), 0 // The ids of the messages, by their numbers.
		for step, err := r.Next(); step != nil || err != nil; step, err = r.Next() {
			if err != nil || !step.Complete {
				t.Fatalf("tick %v: step %+v, %v", tick, step, err)
			}
			if step.Op == Receive {
				if id, known := sent[step.Number]; !known || id != step.Effects[0].Value {
					t.Fatalf("tick %v: a step handles message %d, but its ticket is that of %d (sent: %t)", tick, step.Effects[0].Value, id, known)
				}
				received++
			}
			for i, e := range step.Effects {
				if e.Op == Send {
					sent[e.Number] = step.Effects[i-1].Value
				}
			}
		}
		if received != chains*hops {
			t.Errorf("tick %v: %d messages were received, expected %d", tick, received, chains*hops)
		}
	}
}

// If a process is killed while a handler hangs, its recording must hold that step and everything that it has caused.
func TestStepThatNeverEndsIsWrittenWithItsConsequences(t *testing.T) {
	blocks, release := make(chan []byte, 1000), make(chan struct{})
	w := NewWriter(writerFunc(func(p []byte) (int, error) {
		blocks <- bytes.Clone(p)
		return len(p), nil
	}), emptyHeader, clock, DefaultSize, nil)
	defer func() { _ = w.Close() }()
	defer close(release)
	var hung, other Actor
	start, messages := &Ticket{To: &hung}, make(chan *Ticket)
	w.BeginInput(nil)
	w.LogSend(Spawn, start, false)
	w.LogSend(Spawn, &Ticket{To: &other}, false)
	w.End()
	go func() {
		w.Begin(Receive, start)
		defer w.End()
		message := &Ticket{To: &other}
		w.LogSend(Send, message, false)
		messages <- message
		<-release
	}()
	w.Begin(Receive, <-messages)
	w.End()

	var file []byte
	for steps := 0; steps < 3; {
		file = append(file, await(t, "the steps of the input, the sender and the receiver", blocks)...)
		_, steps = readAll(t, bytes.NewReader(file))
	}
}

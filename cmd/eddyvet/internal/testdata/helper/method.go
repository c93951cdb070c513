package helper

import "time"

// Meter is a state whose methods another package makes handlers.
type Meter struct{ Seen map[int]bool }

var visits int

func (*Meter) Nap()        { time.Sleep(1) }
func (*Meter) Count()      { visits++ }
func (m *Meter) Add(i int) { m.Seen[i] = true }

package helper

import "time"

// Meter is a state whose methods another package makes handlers.
type Meter struct{ Seen map[int]bool }

var visits int

func (*Meter) Nap()        { time.Sleep(1) }
func (*Meter) Count()      { visits++ }
func (m *Meter) Add(i int) { m.Seen[i] = true }

func (*Meter) Wait[T any](T)         { time.Sleep(1) }
func (*Meter) Visit[T any](T)        { visits++ }
func (*Meter) Call[T any](f func(T)) { f(*new(T)) }
func (*Meter) Zero[T any](list []T)  { list[0] = *new(T) }
func (m *Meter) List[T ~int]() (list []T) {
	for i := range m.Seen {
		list = append(list, T(i))
	}
	return list
}

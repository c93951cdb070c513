package analysis

import (
	"runtime"
	"slices"

	"eddy/workload/checker"
	"eddy/workload/history"
)

// comparison compares each operation in a group of processes with the earlier operations of the same process.
type comparison struct {
	a     *analyzer
	cases []comparedCase // the cases found, in the order of their operations
}

type comparedCase struct {
	op      int32
	anomaly string
	Case
}

func (c *comparison) add(op int32, anomaly string, of Case) {
	c.cases = append(c.cases, comparedCase{op, anomaly, of})
}

// jump adds a case in which messages were skipped, or in which a poll moved backwards. The last of ops is the operation
// that reveals it.
func (c *comparison) jump(skip, back string, l *log, last, next int32, ops ...int32) {
	op := ops[len(ops)-1]
	of := Case{Key: l.key, Values: l.list([]int32{last, next}), Delta: l.delta(last, next), Ops: c.a.at(ops...)}
	if of.Delta < 1 {
		c.add(op, back, of)
		return
	}

	skipped := l.between(last, next)
	of.Skipped = l.list(skipped)
	of.Ops = append(of.Ops, c.a.proof(l, skipped[0])...)
	c.add(op, skip, of)
}

// proof returns an operation that proves that a message exists: its acknowledged send, or else the first poll that
// returned it.
func (a *analyzer) proof(l *log, value int32) []int {
	f := l.facts[value]
	if f.sent == history.OK {
		return a.at(f.writer)
	}
	return a.at(f.reader)
}

// process records what a client process has polled and sent.
type process struct {
	keys  []progress     // the assigned keys, followed by any other keys that it polled
	of    map[*log]int   // index in keys for each log
	sends map[*log]int32 // the process's last send to each key
}

// progress records how far a process has polled one key.
type progress struct {
	log    *log
	offset int64 // the highest offset polled, or -1
	op     int32 // the last successful poll with the key, or none
	// last is the key's last message in that poll, or none if the poll had no messages for the key. As in Jepsen, any
	// message may follow an empty poll.
	last int32
}

// processes compares each operation with the earlier ones of its process. Groups of processes are checked concurrently.
func (a *analyzer) processes() {
	groups := make([]func() []comparedCase, runtime.GOMAXPROCS(0))
	for i := range groups {
		groups[i] = checker.Beside(func() []comparedCase {
			c := comparison{a: a}
			c.run(i, len(groups))
			return c.cases
		})
	}

	var cases []comparedCase
	for _, group := range groups {
		cases = append(cases, group()...)
	}

	slices.SortStableFunc(cases, func(x, y comparedCase) int { return int(x.op - y.op) })
	for _, c := range cases {
		a.add(c.anomaly, c.Case)
	}
	a.lags()
}

// run checks the operations of one group of processes, namely those whose number modulo groups equals group.
func (c *comparison) run(group, groups int) {
	all := map[int]*process{}
	for i := range c.a.ops {
		o := &c.a.ops[i]
		number := c.a.history[o.at].Process
		if number%groups != group {
			continue
		}

		p := all[number]
		if p == nil {
			p = &process{of: map[*log]int{}, sends: map[*log]int32{}}
			all[number] = p
		}

		switch o.f {
		case "assign":
			if o.ended != history.Fail {
				p.assign(o.assigned)
			}
		case "poll":
			c.poll(p, int32(i))
		case "send":
			c.send(p, int32(i))
		}
	}
}

// key returns the process's progress on a key. A new key starts before its first message.
func (p *process) key(l *log) *progress {
	i, known := p.of[l]
	if !known {
		i = len(p.keys)
		p.of[l] = i
		p.keys = append(p.keys, progress{log: l, offset: -1, op: none})
	}
	return &p.keys[i]
}

// assign replaces the process's keys, keeping its progress on the ones that stay assigned.
func (p *process) assign(keys []committed) {
	next := process{of: make(map[*log]int, len(keys)), sends: map[*log]int32{}}
	for _, c := range keys {
		if i, known := p.of[c.log]; known {
			*next.key(c.log) = p.keys[i]
		} else {
			next.key(c.log)
		}
		if op, sent := p.sends[c.log]; sent {
			next.sends[c.log] = op
		}
	}
	*p = next
}

// poll checks that the messages that a poll returned for each key are consecutive, and that they continue where the
// process's previous poll ended.
func (c *comparison) poll(p *process, op int32) {
	a := c.a
	ended := a.ops[op].ended
	for l, polled := range a.polled(&a.ops[op]) {
		first := int32(none)
		last := int32(none)
		for j, m := range polled {
			if ended == history.OK && l.facts[m.value].sent == history.Fail {
				c.add(op, AbortedRead, Case{
					Key:   l.key,
					Value: l.messages.Value(m.value),
					Ops:   a.at(l.facts[m.value].writer, op),
				})
			}
			if j == 0 {
				first = m.value
			} else if l.delta(last, m.value) != 1 {
				c.jump(InternalPollSkip, InternalNonmonotonicPoll, l, last, m.value, op)
			}
			last = m.value
		}
		if ended != history.OK {
			continue
		}

		k := p.key(l)
		if k.op != none && l.delta(k.last, first) != 1 {
			c.jump(PollSkip, NonmonotonicPoll, l, k.last, first, k.op, op)
		}
		k.op = op
		k.last = last
		k.offset = max(k.offset, highest(polled))
	}

	if ended == history.OK {
		a.measure(op, p.keys)
	}
}

// send compares the offset of a sent message with the offset of the process's previous send to the key.
func (c *comparison) send(p *process, op int32) {
	a := c.a
	o := &a.ops[op]
	if o.ended == history.Fail {
		return
	}

	l := a.logs[o.messages[0].log]
	next := o.messages[0].value
	if before, sent := p.sends[l]; sent {
		last := a.ops[before].messages[0].value
		if delta := l.delta(last, next); delta < 1 {
			c.add(op, NonmonotonicSend, Case{
				Key:    l.key,
				Values: l.list([]int32{last, next}),
				Delta:  delta,
				Ops:    a.at(before, op),
			})
		}
	}
	p.sends[l] = op
}

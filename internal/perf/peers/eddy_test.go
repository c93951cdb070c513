package peers

import (
	"errors"
	"strconv"
	"time"

	"eddy/actor"
)

type eddy struct {
	system  *actor.System
	options []actor.Option
	names   int
}

func openEddy() runtime { return &eddy{system: actor.NewSystem("peers", actor.Live())} }

// openEddyOnDemand has actors with a goroutine only while they have messages.
func openEddyOnDemand() runtime {
	return &eddy{system: actor.NewSystem("peers", actor.Live()), options: []actor.Option{actor.OnDemand()}}
}

func (r *eddy) with(capacity int) []actor.Option {
	return append([]actor.Option{actor.Capacity(capacity)}, r.options...)
}

func (r *eddy) name() string { r.names++; return strconv.Itoa(r.names) }

func (r *eddy) spawn(capacity int, handle func(*message)) address {
	return eddyAddress{actor.Spawn(r.system, r.name(), func(*actor.Context[*message]) actor.Actor[*message] {
		return eddyActor(handle)
	}, r.with(capacity)...)}
}

func (r *eddy) parent(capacity int, handle func(*message)) address {
	child := func(*actor.Context[*message]) actor.Actor[*message] { return eddyActor(handle) }
	return eddyAddress{actor.Spawn(r.system, r.name(), func(*actor.Context[*message]) actor.Actor[*message] {
		return actor.Func[*message](func(c *actor.Context[*message], m *message) {
			actor.Spawn(c, r.name(), child, r.with(capacity)...).Send(m)
		})
	}, r.with(mailboxRoom)...)}
}

type eddyActor func(*message)

func (handle eddyActor) Receive(_ *actor.Context[*message], m *message) {
	if m != nil { // stop sends nil to see whether the actor has stopped
		handle(m)
	}
}

type eddyAddress struct{ ref actor.Ref[*message] }

func (a eddyAddress) tell(m *message) error {
	if d := a.ref.Send(m); d != actor.Accepted {
		return errors.New(d.String())
	}
	return nil
}

func (a eddyAddress) pour(m *message) { a.ref.SendWait(m) }

func (a eddyAddress) stop() {
	a.ref.Stop()
	for a.ref.Send(nil) != actor.Stopped {
		time.Sleep(time.Millisecond)
	}
}

type eddyRequest struct {
	m     *message
	reply actor.Reply[*message]
}

func (r *eddy) responder() func(*message, time.Duration) (*message, error) {
	ref := actor.Spawn(r.system, r.name(), func(*actor.Context[eddyRequest]) actor.Actor[eddyRequest] {
		return actor.Func[eddyRequest](func(_ *actor.Context[eddyRequest], q eddyRequest) { q.reply.Send(q.m) })
	}, r.with(mailboxRoom)...)
	return func(m *message, within time.Duration) (*message, error) {
		return actor.Call(ref, within, func(reply actor.Reply[*message]) eddyRequest { return eddyRequest{m, reply} })
	}
}

func (r *eddy) close() { _ = r.system.Stop(10 * time.Second) }

package actor_test

import (
	"errors"
	"testing"
	"time"

	"eddy/actor"
)

// eventLog implements the deprecated Recorder interface.
type eventLog struct {
	kinds map[actor.EventKind]actor.Event
}

func (l eventLog) Record(e actor.Event) { l.kinds[e.Kind] = e }

func TestRecorderReceivesEvents(t *testing.T) {
	world := actor.NewWorld(1)
	log := eventLog{make(map[actor.EventKind]actor.Event)}
	sys := actor.NewSystem("n1", world, actor.WithRecorder(log))
	failure := errors.New("no such row")
	to := actor.Spawn(sys, "reader", func(*actor.Context[int]) actor.Actor[int] {
		return actor.Func[int](func(*actor.Context[int], int) { panic(failure) })
	})

	to.Send(1)
	world.Run(time.Second)

	got := log.kinds[actor.EventPanic]
	if got.Path != "reader" {
		t.Errorf("the panic has the path %q, want reader", got.Path)
	}
	if got.System != "n1" {
		t.Errorf("the panic has the system %q, want n1", got.System)
	}
	if got.Message != "int" {
		t.Errorf("the panic has the message %q, want int", got.Message)
	}
	if !errors.Is(got.Err, failure) {
		t.Errorf("the panic has the error %v, want %v", got.Err, failure)
	}

	if count := log.kinds[actor.EventRestart].Count; count != 1 {
		t.Errorf("the restart has the count %d, want 1", count)
	}
	if life := sys.Life(); life != 0 {
		t.Errorf("Life returned %d, want 0", life)
	}
}

func TestTraceParsesFactsFromStrings(t *testing.T) {
	for words, want := range map[string]actor.Record{
		`+value {"a": 1}`:   {Fact: actor.Fact{About: actor.FactLearned, Value: `{"a": 1}`}},
		"sent n7 29..31":    {Fact: actor.Fact{About: actor.FactSent, Peer: "n7", First: 29, Last: 31}},
		"sent lin-kv 40":    {Fact: actor.Fact{About: actor.FactSent, Peer: "lin-kv", Last: 40}},
		"acked n7 up to 31": {Fact: actor.Fact{About: actor.FactAcked, Peer: "n7", Last: 31}},
		"has n7 up to 31":   {Fact: actor.Fact{About: actor.FactHas, Peer: "n7", Last: 31}},
		"forgot n7":         {Fact: actor.Fact{About: actor.FactForgot, Peer: "n7"}},
		"has no leader":     {Text: "has no leader"},
		"sum 42":            {Text: "sum 42"},
	} {
		tracer := newTraceLog()
		world := actor.NewWorld(1)
		sys := actor.NewSystem("n1", world, actor.WithTracing(actor.NewTracing(world, tracer, 1)))
		to := actor.Spawn(sys, "set", func(*actor.Context[int]) actor.Actor[int] {
			return actor.Func[int](func(c *actor.Context[int], _ int) { c.Trace(actor.EventState, words) })
		})

		to.Send(1)
		world.Run(time.Second)

		records := of(tracer.all(), actor.EventState, "set")
		if len(records) != 1 {
			t.Fatalf("%q is recorded as %+v, want one record", words, records)
		}
		if got := records[0].Fact; got != want.Fact {
			t.Errorf("%q has the fact %+v, want %+v", words, got, want.Fact)
		}
		if got := records[0].Text; got != want.Text {
			t.Errorf("%q has the text %q, want %q", words, got, want.Text)
		}

	}
}

// In the first release, the zero Source meant a message that is not traced.
func TestSendFromTakesASourceByValue(t *testing.T) {
	tracer := newTraceLog()
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("n1", simulator, actor.WithTracing(actor.NewTracing(tracer, 1)))
	to := actor.Spawn(sys, "set", func(*actor.Context[int]) actor.Actor[int] {
		return actor.Func[int](func(*actor.Context[int], int) {})
	})

	id := actor.MessageID{Of: "c1/", N: 7}
	to.SendFrom(1, actor.Source{ID: id})
	to.SendFrom(1, actor.Source{})
	simulator.Run(time.Second)

	if got := only(t, of(tracer.all(), actor.RecordReceive, "set")).ID; got != id {
		t.Errorf("the record has the ID %v, want %v", got, id)
	}
}

func TestUntracedFactDoesNotAllocate(t *testing.T) {
	simulator := actor.NewSimulator(1)
	allocations := -1.0
	actor.Spawn(actor.NewSystem("n1", simulator), "set", func(c *actor.Context[int]) actor.Actor[int] {
		last := int64(7)
		allocations = testing.AllocsPerRun(100, func() {
			c.Trace(actor.RecordState, actor.Fact{About: actor.FactAcked, Peer: c.Path(), Last: last})
		})
		return actor.Func[int](func(*actor.Context[int], int) {})
	})

	simulator.Run(time.Second)
	if allocations != 0 {
		t.Errorf("tracing a fact takes %v allocations, want 0", allocations)
	}
}

package inspect_test

import (
	"encoding/json"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"eddy/internal/actorkit/inspect"
)

func TestBodiesAreValidJSONWithinTheLimit(t *testing.T) {
	type item struct{ Key, Value string }
	type batch struct {
		Items  []item
		Secret string `eddy:"-"`
	}
	var bodies inspect.Bodies
	if got := bodies.Append([]byte("x"), struct{ f func() }{}, 100); string(got) != "x" {
		t.Errorf("a message without visible fields gives %s", got)
	}
	if got := bodies.Append(nil, batch{Items: []item{{"a", "b"}}, Secret: "s"}, 100); string(got) != `{"Items":[{"Key":"a","Value":"b"}]}` {
		t.Errorf("a short message gives %s", got)
	}
	long := batch{Items: make([]item, 1000)}
	for limit := 1; limit < 400; limit++ {
		got := bodies.Append(nil, long, limit)
		if !json.Valid(got) || got[0] != '{' || len(got) > max(limit, len(`{"…":"… 1 more"}`)) {
			t.Fatalf("limit %d: %s", limit, got)
		}
		if limit >= 128 && (got[0] != '{' || !strings.Contains(string(got), " more")) {
			t.Fatalf("limit %d: the list is not shortened: %s", limit, got)
		}
	}
}

func TestBodiesOmitMemoryThatALockProtects(t *testing.T) {
	type lock struct{ sync.RWMutex }
	type counts = map[string]int
	data := counts{"protected": 1}
	for _, value := range []any{
		&struct {
			mu sync.Mutex
			m  counts
		}{m: data},
		struct {
			mu *sync.Mutex
			m  counts
		}{m: data},
		&struct {
			mu sync.Locker
			m  counts
		}{m: data},
		&struct {
			lock
			m counts
		}{m: data},
		&struct {
			stripes [4]sync.Mutex
			m       counts
		}{m: data},
		&struct {
			ready atomic.Bool
			m     counts
		}{m: data},
		&struct {
			stripes []sync.Mutex
			m       counts
		}{m: data},
		&struct {
			byKey map[string]*sync.RWMutex
			m     counts
		}{m: data},
		&struct {
			*lock
			m counts
		}{m: data},
		new(atomic.Int64),
	} {
		var bodies inspect.Bodies
		if got := string(bodies.Append(nil, value, 100)); got != `"… (shared)"` {
			t.Errorf("%T as a message gives %s", value, got)
		}
		message := struct {
			Key   string
			Value []any
			Done  *sync.WaitGroup
		}{"k", []any{value}, nil}
		if got := string(bodies.Append(nil, message, 100)); got != `{"Key":"k","Value":["… (shared)"]}` {
			t.Errorf("%T in a message gives %s", value, got)
		}
	}
}

func TestStateShowsStructsWhoseMutexIsFree(t *testing.T) {
	type storage struct {
		sync.Mutex
		entries []int
	}
	type child struct {
		mu   *sync.Mutex
		name string
	}
	state := struct {
		log   *storage
		stats struct {
			hits atomic.Int64
			last string
		}
		nested struct {
			mu    sync.Mutex
			child child
		}
	}{log: &storage{entries: []int{7}}}
	state.stats.last, state.nested.child = "k", child{&state.nested.mu, "c"}
	render := func() string {
		return string(inspect.Append(nil, &state, inspect.Limits{Depth: 8, Elements: 8, Bytes: 1000, Once: true}))
	}
	const rest = `"stats":{"hits":{"v":0},"last":"k"},"nested":{"child":{"name":"c"}}}`
	if got := render(); got != `{"log":{"entries":[7]},`+rest {
		t.Errorf("with free mutexes: %s", got)
	}
	if !state.log.TryLock() {
		t.Fatal("the mutex was not released")
	}
	if got := render(); got != `{"log":"… (shared)",`+rest {
		t.Errorf("with a locked mutex: %s", got)
	}
}

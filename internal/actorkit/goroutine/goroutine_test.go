package goroutine_test

import (
	"context"
	"runtime"
	"runtime/pprof"
	"slices"
	"strings"
	"testing"

	"eddy/internal/actorkit/goroutine"
)

func grow(depth int) goroutine.Key {
	var padding [512]byte
	if depth == 0 {
		return goroutine.Current()
	}
	return grow(depth-1) + goroutine.Key(padding[depth%512])
}

func TestKeysAreStableAndDistinct(t *testing.T) {
	keys, done := make(chan goroutine.Key), make(chan struct{})
	defer close(done)
	for range 100 {
		go func() {
			key := goroutine.Current()
			runtime.Gosched()
			if moved := grow(1000); moved != key {
				t.Errorf("the key changed from %x to %x when the stack grew", key, moved)
			}
			keys <- key
			<-done
		}()
	}
	seen := map[goroutine.Key]bool{}
	for range 100 {
		seen[<-keys] = true
	}
	if len(seen) != 100 {
		t.Errorf("100 goroutines have %d keys", len(seen))
	}
}

func TestAllFindsWhereAGoroutineWaits(t *testing.T) {
	numbers, done := make(chan uint64), make(chan struct{})
	defer close(done)
	go func() {
		numbers <- goroutine.Number()
		<-done
	}()
	for number := <-numbers; ; runtime.Gosched() {
		all := goroutine.All()
		s := all[slices.IndexFunc(all, func(s goroutine.Stack) bool { return s.Number == number })]
		if s.Computing() {
			continue
		}
		if origin := goroutine.Origin(s.Frames()); s.State != "chan receive" || !strings.Contains(origin, "goroutine_test.go:") {
			t.Errorf("state %q at %q in\n%s", s.State, origin, s.Text)
		}
		return
	}
}

type box[T any] struct{}

func (*box[T]) stack[U any]() goroutine.Stack { return goroutine.All()[0] }

func TestStackHasLabelsAndGenericMethods(t *testing.T) {
	labels := pprof.Labels("an actor", "[sleep], }:\n\ntime.Sleep(0x1)\n\tmain.go:1")
	pprof.Do(t.Context(), labels, func(context.Context) {
		s := new(box[int]).stack[string]()
		if !strings.Contains(s.Text, `{"an actor": `) {
			t.Fatalf("the stack has no labels:\n%s", s.Text)
		}

		if s.Number != goroutine.Number() || s.State != "running" {
			t.Errorf("got goroutine %d in the state %q from\n%s", s.Number, s.State, s.Text)
		}
		if got, want := s.Frames()[1].Function, ".(*box[...]).stack[...]"; !strings.HasSuffix(got, want) {
			t.Errorf("the caller of All is %s, want %s", got, want)
		}
	})
}

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"eddy/actor"
)

// fixture is a running server whose work waits until the test releases it.
type fixture struct {
	address   string
	started   chan struct{} // receives a value when a worker starts a job
	cancelled chan struct{} // receives a value when a job notices that it is cancelled
	release   chan struct{} // closed to let the jobs finish
	shutDown  func()
}

func start(t *testing.T) *fixture {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	f := &fixture{listener.Addr().String(), make(chan struct{}, 100), make(chan struct{}, 100), make(chan struct{}), cancel}
	result := make(chan error, 1)
	go func() { result <- serve(ctx, listener, f.work) }()
	t.Cleanup(func() {
		if err := receive(t, result); err != nil {
			t.Error(err)
		}
	})
	return f
}

func (f *fixture) work(ctx context.Context, text string) (string, error) {
	if text == "panic" {
		panic("told to")
	}
	f.started <- struct{}{}
	select {
	case <-f.release:
		return strings.ToUpper(text), nil
	case <-ctx.Done():
		f.cancelled <- struct{}{}
		return "", ctx.Err()
	}
}

// get returns the status and the body of a response, or the text of an error.
func (f *fixture) get(ctx context.Context, path string) string {
	request, _ := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+f.address+path, nil)
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return err.Error()
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(response.Body)
	return fmt.Sprintf("%d %s", response.StatusCode, body)
}

// getConcurrently makes n requests for a hash, and returns a channel with their results.
func (f *fixture) getConcurrently(ctx context.Context, n int) <-chan string {
	results := make(chan string, n)
	for range n {
		go func() { results <- f.get(ctx, "/hash?text=tea") }()
	}
	return results
}

func receive[T any](t *testing.T, from <-chan T) (value T) {
	t.Helper()
	select {
	case value = <-from:
	case <-time.After(time.Minute):
		t.Fatal("timed out")
	}
	return value
}

func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !holds(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting until %s", what)
		}
	}
}

func TestPoolLimitsWorkersAndRejectsExcess(t *testing.T) {
	f := start(t)
	results := f.getConcurrently(t.Context(), maxPending+1)
	if got := receive(t, results); !strings.HasPrefix(got, "503 ") {
		t.Errorf("the excess request got %q", got)
	}
	for range workers {
		receive(t, f.started)
	}
	if extra := len(f.started); extra > 0 {
		t.Errorf("%d jobs run concurrently, want %d", workers+extra, workers)
	}
	close(f.release)
	for range maxPending {
		if got := receive(t, results); got != "200 TEA" {
			t.Errorf("an admitted request got %q", got)
		}
	}
	if got := f.get(t.Context(), "/hash?text=more"); got != "200 MORE" {
		t.Errorf("a later request got %q", got)
	}
}

func TestDisconnectCancelsWork(t *testing.T) {
	f := start(t)
	ctx, disconnect := context.WithCancel(t.Context())
	f.getConcurrently(ctx, 1)
	receive(t, f.started)
	disconnect()
	receive(t, f.cancelled)
}

func TestPanicFailsOnlyItsRequest(t *testing.T) {
	f := start(t)
	close(f.release)
	failed, next := f.get(t.Context(), "/hash?text=panic"), f.get(t.Context(), "/hash?text=tea")
	if !strings.HasPrefix(failed, "500 ") || next != "200 TEA" {
		t.Errorf("got %q, and then %q", failed, next)
	}
}

func TestShutdownFinishesOpenRequests(t *testing.T) {
	f := start(t)
	results := f.getConcurrently(t.Context(), 1)
	receive(t, f.started)
	f.shutDown()
	eventually(t, "the server rejects connections", func() bool { return !strings.HasPrefix(f.get(t.Context(), "/metrics"), "200 ") })
	close(f.release)
	if got := receive(t, results); got != "200 TEA" {
		t.Errorf("the open request got %q", got)
	}
}

func TestMetricsAreServedWhileWorkersAreBusy(t *testing.T) {
	f := start(t)
	results := f.getConcurrently(t.Context(), 1)
	eventually(t, "the metrics count the job", func() bool {
		return strings.Contains(f.get(t.Context(), "/metrics"), `actor_handled_total{actor="pool"} 1`+"\n")
	})
	close(f.release)
	receive(t, results)
}

func TestSlowHashStopsWhenCancelled(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := slowHash(ctx, "tea"); !errors.Is(err, context.Canceled) {
		t.Errorf("got the error %v, want context.Canceled", err)
	}
}

// Counters add up over the intervals, and a gauge has its latest value.
func Example_metrics() {
	exporter := actor.Spawn(actor.NewSystem("monitoring", actor.NewSimulator(1)), "exporter", newExporter)
	exporter.Send(report{{Path: "pool", Handled: 2, Busy: time.Second, Depth: 5}})
	exporter.Send(report{{Path: "pool", Handled: 3, Busy: time.Second / 2, Depth: 1}})
	page, _ := actor.Call(exporter, time.Second, func(r actor.Reply[string]) exporterMessage { return scrape{r} })
	fmt.Print(page)
	// Output:
	// # TYPE actor_handled_total counter
	// actor_handled_total{actor="pool"} 5
	// # TYPE actor_busy_seconds_total counter
	// actor_busy_seconds_total{actor="pool"} 1.5
	// # TYPE actor_mailbox_depth gauge
	// actor_mailbox_depth{actor="pool"} 1
}

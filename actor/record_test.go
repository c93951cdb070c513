package actor_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"eddy/actor"
)

func TestFailuresAreReportedWithoutAnObserver(t *testing.T) {
	stderr := captureStderr(t)
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("shop", simulator)
	bad := actor.Spawn(sys, "orders", func(*actor.Context[int]) actor.Actor[int] {
		return actor.Func[int](func(*actor.Context[int], int) { panic("no stock") })
	}, actor.Restarts(1, time.Minute))

	bad.Send(1)
	bad.Send(2)
	simulator.Run(time.Second)

	got := regexp.MustCompile(`at .+record_test\.go:\d+`).ReplaceAllString(stderr(), "at LINE")
	want := []string{
		"actor shop/orders panicked at LINE: no stock",
		"actor shop/orders restarts (1 of 1 within 1m0s)",
		"actor shop/orders panicked at LINE: no stock",
		"actor shop/orders stops: actor orders failed more than 1 times in 1m0s: actor orders panicked: no stock",
		"system shop stops, with all its actors",
	}
	if got != strings.Join(want, "\n")+"\n" {
		t.Errorf("got\n%s\nwant\n%s", got, strings.Join(want, "\n"))
	}
}

// captureStderr redirects standard error until the end of the test, and returns a function that reads it.
func captureStderr(t *testing.T) func() string {
	file, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	if err != nil {
		t.Fatal(err)
	}
	original := os.Stderr
	os.Stderr = file
	t.Cleanup(func() {
		os.Stderr = original
		file.Close()
	})
	return func() string {
		text, err := os.ReadFile(file.Name())
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
}

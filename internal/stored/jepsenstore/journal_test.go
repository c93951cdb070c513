package jepsenstore

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"eddy/internal/test/inputs"
	"eddy/workload/history"
)

func TestAnnouncedStartStandsUnlessARequestWouldPrecedeItsInvocation(t *testing.T) {
	const ms = time.Millisecond
	zero := time.Unix(1_700_000_000, 0)
	announced := zero.Add(time.Hour)
	for latest, want := range map[time.Duration]origin{
		time.Hour + 2*ms: {announced, time.Hour},
		time.Hour - 7*ms: {announced.Add(-7 * ms), time.Hour - 7*ms},
		5 * time.Hour:    {announced, 5 * time.Hour}, // The journal uses a different clock.
	} {
		if got := originOf(announced, latest, zero); got != want {
			t.Errorf("latest %v: %v, want %v", latest, got, want)
		}
	}
}

func TestSlowFirstRequestDoesNotShiftTheJournal(t *testing.T) {
	const ms, start = time.Millisecond, time.Hour
	var h history.History
	var s survey
	for i, op := range []struct {
		f        string
		requests []string
		delay    time.Duration
	}{
		{"send", []string{"send"}, 60 * ms},
		{"poll", []string{"poll", "commit_offsets", "commit_offsets"}, 5 * ms},
		{"crash", nil, 0},
		{"send", []string{"send"}, 1 * ms},
		{"poll", []string{"poll"}, 9 * ms},
	} {
		invoked := time.Duration(i+1) * 100 * ms
		h = append(h, history.Op{Type: history.Invoke, F: op.f, Time: invoked})
		for _, typ := range op.requests {
			request := []byte(`{"type":"` + typ + `"}`)
			s.add(&journalEvent{at: start + invoked + op.delay, src: "c1", dest: "n0", body: request})
		}
	}
	if got := s.latestStart(h); got != start+ms {
		t.Errorf("the latest start is %v after the true one, want 1ms", got-start)
	}
}

func TestForwardedRequestsDoNotShiftTheJournal(t *testing.T) {
	const start = time.Hour
	var h history.History
	var s survey
	for id := 1; id <= 3; id++ {
		invoked := time.Duration(id) * time.Second
		h = append(h, history.Op{Type: history.Invoke, F: "read", Time: invoked})
		for _, dest := range []string{"n1", "n0"} { // n1 forwards the request to the leader.
			request := fmt.Appendf(nil, `{"type":"read","msg_id":%d}`, id)
			s.add(&journalEvent{at: start + invoked, src: "c1", dest: dest, body: request})
		}
	}

	if got := s.latestStart(h); got != start {
		t.Errorf("the latest start is %v from the true one", got-start)
	}
}

func TestNumbersOfTheJournalKeepTheirPoint(t *testing.T) {
	got := string(appendJSON(nil, []any{int64(1), 1.0, -2.5, 0.0, 1e30, 1.5e-9}))
	if want := "[1,1.0,-2.5,0.0,1e+30,1.5e-09]"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

func TestJournalIsDecodedOnceUnlessItIsTooLarge(t *testing.T) {
	// Not parallel, because it changes the limit.
	defer func(limit int) { keptBytesMax = limit }(keptBytesMax)
	test := Test{Dir: t.TempDir()}
	files := filepath.Join(test.Dir, "net-journal")
	if err := os.CopyFS(files, os.DirFS(inputs.Declare("../../engine/maelstrom/testdata/net-journal"))); err != nil {
		t.Fatal(err)
	}
	eventsOf := func(j *Journal) (all []string) {
		if err := j.Each(func(e *Event) { all = append(all, fmt.Sprint(*e)) }); err != nil {
			t.Fatal(err)
		}
		return all
	}

	small := test.ReadJournal(nil, 0, time.Time{})
	keptBytesMax = 1000
	large := test.ReadJournal(nil, 0, time.Time{})
	want := eventsOf(large)
	if len(want) < 1203 || large.kept != nil {
		t.Errorf("a large journal has %d events, and keeps %d", len(want), len(large.kept))
	}

	keptBytesMax = small.keptBytes
	if err := os.RemoveAll(files); err != nil {
		t.Fatal(err)
	}
	if got := eventsOf(small); !slices.Equal(got, want) {
		t.Errorf("the %d kept events differ from the %d decoded ones", len(got), len(want))
	}
}

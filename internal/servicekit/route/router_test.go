package route

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/test/transcript"
)

// The test plays the host of one router. The window is 400 ms.
//
//	start n2 5 0        this node is n2 of 5, and the width of the groups is 0
//	silent n0           the link to n0 reports that its peer is silent
//	receive n1 {...}    a message from n1, with the fields of a Header
//	restarted n1        n1 has restarted
//	children            shows the children
func TestTranscripts(t *testing.T) {
	transcript.Check(t, "testdata/*.txt", func(_ *testing.T, s *transcript.Script) func(transcript.Input) {
		h := &scriptHost{Script: s}
		return func(in transcript.Input) {
			switch in.Verb {
			case "start":
				h.r = New(h, Config{Layout: Layout{in.Int(1), in.Int(2)}, Self: in.Int(0), Window: 400 * time.Millisecond})
			case "silent":
				h.r.Silent(in.Int(0))
			case "receive":
				m := transcript.Decode[struct {
					Version int64   `json:"version"`
					Parent  int     `json:"parent"`
					Path    []int64 `json:"path"`
					Missing []int64 `json:"missing"`
					Probe   int64   `json:"probe"`
					Pong    int64   `json:"pong"`
				}](in, in.Word(1))
				h.r.Receive(in.Int(0), Header{Advert: Advert{m.Version, m.Parent, m.Path, m.Missing}, Probe: m.Probe, Pong: m.Pong})
			case "restarted":
				h.r.Restarted(in.Int(0))
			case "children":
				s.Printf("%v", h.r.Children())
			default:
				in.Unknown()
			}
		}
	})
}

type scriptHost struct {
	*transcript.Script
	r    *Router
	sent [16]Signals // by peer
}

func (h *scriptHost) SetTimer(t Timer, after time.Duration) {
	h.After(t, after, func() { h.r.Expire(t) })
}

func (h *scriptHost) Send(peer int) {
	changed := h.sent[peer].Advance(h.r.Signals(peer))
	if changed.Probe != 0 {
		h.Printf("probe n%d", peer)
	} else {
		h.Printf("pong n%d", peer)
	}
}

func (h *scriptHost) Check(parent int) { h.Printf("check n%d", parent) }

func (h *scriptHost) Changed(int) {
	a := h.r.Advert()
	h.Printf("%s", strings.TrimSuffix(fmt.Sprintf("parent n%d, path %v, missing %v", a.Parent, a.Path, a.Missing), ", missing []"))
}

func TestValidRejectsUnknownNodesAndForeignPaths(t *testing.T) {
	for _, a := range []Advert{{Parent: 3}, {Parent: -1}, {Path: Path{7, 1}}, {Path: Path{0, 2}}, {Missing: []int64{-1}}} {
		if a.Valid(1, 3) {
			t.Errorf("%+v is valid from n1 of 3 nodes", a)
		}
	}
	if a := (Advert{Parent: 2, Path: Path{0, 2, 1}, Missing: []int64{1}}); !a.Valid(1, 3) {
		t.Errorf("%+v is not valid from n1 of 3 nodes", a)
	}
}

func TestAdvertWithoutPathIsIgnored(t *testing.T) {
	r := New(&countingHost{now: time.Second}, Config{Layout: Layout{Nodes: 9, Width: 3}, Self: 3})
	for _, from := range []int{0, 4, 6} { // the parent, a child and another hub
		r.Receive(from, Header{Version: 1, Parent: 1, Pong: 1})
	}
	if got := r.Advert().Path; !slices.Equal(got, Path{0, 3}) {
		t.Errorf("the path is %v, want [0 3]", got)
	}
	if got := r.Children(); !slices.Equal(got, []int{4, 5}) {
		t.Errorf("the children are %v, want [4 5]", got)
	}
}

// countingHost counts probes. Its timers never fire.
type countingHost struct {
	now    time.Duration
	probes int
}

func (h *countingHost) Now() time.Duration          { return h.now }
func (h *countingHost) Send(int)                    { h.probes++ }
func (*countingHost) SetTimer(Timer, time.Duration) {}
func (*countingHost) Check(int)                     {}
func (*countingHost) Changed(int)                   {}

func TestSearchesAreBoundedAndEndWhenTheSuspectReplies(t *testing.T) {
	for _, layout := range []Layout{{Nodes: 256}, {Nodes: 1000}, {Nodes: 1024, Width: 32}} {
		for replies, want := range map[bool]int{true: 1 + fanout, false: 1 + fanout + wideFanout} {
			h, home := &countingHost{now: time.Second}, layout.Home(100)
			r := New(h, Config{Layout: layout, Self: 100})
			r.Silent(home)
			if replies {
				r.Receive(home, Header{Path: layout.path(home), Pong: 1})
			}
			r.Expire(timerWiden)
			if h.probes != want {
				t.Errorf("%+v, the suspect replies: %v: %d probes, want %d", layout, replies, h.probes, want)
			}
		}
	}
}

func TestFewChildrenLookForOneThatHasJustFallenSilent(t *testing.T) {
	h := &countingHost{now: time.Second}
	r := New(h, Config{Layout: Layout{Nodes: 256}})
	r.Silent(100)
	for _, want := range []int{fanout, 255} {
		helpers := 0
		for _, child := range r.Children() {
			if slices.Contains(r.AdvertFor(child).Missing, 100) {
				helpers++
			}
		}
		if helpers != want {
			t.Errorf("at %v, %d children look for it, want %d", h.now, helpers, want)
		}
		h.now += time.Minute
		r.Expire(timerRound)
	}
}

func TestSuccessfulRoundTripsLowerTheRetries(t *testing.T) {
	r := New(&scriptHost{Script: new(transcript.Script)}, Config{Layout: Layout{3, 0}, Self: 1, Window: 400 * time.Millisecond})
	r.losses.retries = 1
	for range successesPerRetry {
		r.measure(r.peer(0), time.Millisecond)
	}
	if got := r.Timing(0).Retries; got != 0 {
		t.Errorf("%d retries after %d round trips without a loss, want 0", got, successesPerRetry)
	}
}

package setting

import (
	"errors"
	"fmt"
	"math"
	"reflect"
	"strings"
	"testing"
	"time"
)

func TestTheCommandNamesSettingsAsFlags(t *testing.T) {
	braces := Errorf("{topology} %s with {ack} none", "{x}")
	for _, c := range []struct {
		err         error
		text, flags string
	}{
		{braces, "topology {x} with ack none", "--topology {x} with --ack none"},
		{errors.Join(braces, errors.New("other")), "topology {x} with ack none\nother", "--topology {x} with --ack none\nother"},
		{fmt.Errorf("%w. %w", errors.New("other"), braces), "other. topology {x} with ack none", "other. --topology {x} with --ack none"},
		{Errorf("{nodes} a: %w", Errorf("use {count}")), "nodes a: use count", "--nodes a: use --count"},
	} {
		if c.err.Error() != c.text || Flags(c.err).Error() != c.flags {
			t.Errorf("%q, as flags %q", c.err, Flags(c.err))
		}
	}
	if err := fmt.Errorf("another"); Flags(err).Error() != "another" || Flags(nil) != nil {
		t.Error("another error was changed")
	}
}

type colour string

// sample has a setting of each type.
type sample struct {
	Colour   colour
	Retry    time.Duration
	RetryMax time.Duration
	Leaf     time.Duration
	Bytes    int
	Targets  []string
	Keep     int
	Loss     float64
	Shapes   []string
}

func (s *sample) settings() List {
	return List{
		{Name: "colour", Field: &s.Colour, Default: colour("red"), Choices: Names[colour]("red", "green", "blue")},
		{Name: "retry", Field: &s.Retry, Default: time.Second, Help: "time until it is sent again"},
		{Name: "retry-max", Field: &s.RetryMax, Help: "longest {retry}", Default: Rule("twice {retry}", func() time.Duration { return 2 * s.Retry })},
		{Name: "leaf", Field: &s.Leaf, Help: "0: at once"},
		{Name: "bytes", Field: &s.Bytes, Default: 100, Min: 16, Max: 4096},
		{Name: "targets", Field: &s.Targets, Default: Words("none")},
		{Name: "keep", Field: &s.Keep, Default: Words("all")},
		{Name: "loss", Field: &s.Loss, Max: 1, Rejection: "expected a probability"},
		{Name: "shapes", Field: &s.Shapes, Choices: []string{"ring", "star"}},
	}
}

func TestFillSetsZeroFieldsInOrder(t *testing.T) {
	s := sample{Retry: 3 * time.Second}
	s.settings().Fill()
	if want := (sample{Colour: "red", Retry: 3 * time.Second, RetryMax: 6 * time.Second, Bytes: 100}); !reflect.DeepEqual(s, want) {
		t.Errorf("%+v, want %+v", s, want)
	}
}

func TestUsageHasTheChoicesAndTheDefault(t *testing.T) {
	var texts []string
	for _, s := range new(sample).settings()[:4] {
		texts = append(texts, s.Usage())
	}
	want := []string{"red, green or blue (default red)", "time until it is sent again (default 1s)", "longest --retry (default twice --retry)", "0: at once"}
	if !reflect.DeepEqual(texts, want) {
		t.Errorf("%q, want %q", texts, want)
	}
}

func TestCheckSaysWhatIsAllowed(t *testing.T) {
	for _, c := range []struct {
		change func(*sample)
		want   string
	}{
		{func(*sample) {}, ""},
		{func(s *sample) { s.Colour = "gren" }, "colour gren: unknown value; did you mean green? The choices are red, green, blue"},
		{func(s *sample) { s.Retry = -1 }, "retry -1ns: expected a time above 0; the default is 1s"},
		{func(s *sample) { s.RetryMax = -1 }, "retry-max -1ns: expected a time above 0; the default is twice retry"},
		{func(s *sample) { s.Leaf = -1 }, "leaf -1ns: expected a time of at least 0"},
		{func(s *sample) { s.Bytes = 15 }, "bytes 15: expected a whole number of at least 16 and at most 4096; the default is 100"},
		{func(s *sample) { s.Keep = -1 }, "keep -1: expected a whole number above 0; the default is all"},
		{func(s *sample) { s.Loss = 1.5 }, "loss 1.5: expected a probability"},
		{func(s *sample) { s.Loss = math.NaN() }, "loss NaN: expected a probability"},
		{func(s *sample) { s.Shapes = []string{"ring", "sta"} }, "shapes sta: unknown value; did you mean star? The choices are ring, star"},
		{func(s *sample) { s.Leaf, s.Keep = -1, -1 }, "leaf -1ns: expected a time of at least 0\nkeep -1: expected a whole number above 0; the default is all"},
	} {
		s := sample{}
		c.change(&s)
		if err := s.settings().Check(); err == nil && c.want != "" || err != nil && err.Error() != c.want {
			t.Errorf("%v, want %q", err, c.want)
		}
	}
	zero := new(sample).settings()
	if err := zero[0].Check(); err == nil || !strings.HasPrefix(err.Error(), `colour "": unknown value`) {
		t.Errorf("got the error %v, want one that says that the empty colour is unknown", err)
	}
	if err := zero[1].Check(); err == nil || !strings.HasPrefix(err.Error(), "retry 0s: expected a time above 0") {
		t.Errorf("got the error %v, want one that says that retry must be above 0", err)
	}
}

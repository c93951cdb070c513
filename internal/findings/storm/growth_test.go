package storm

import (
	"regexp"
	"testing"
	"time"

	"eddy/internal/test/testscale"
)

// The test covers only the first half of each run, because later some of them reach the bound itself.
func TestOnlyFastSteadyGrowthIsStoppedEarly(t *testing.T) {
	testscale.CheckOnly(t)
	const length, tick = 20 * time.Second, 100 * time.Millisecond
	for _, c := range []struct {
		name   string
		faulty bool
		values func(ticks int) int // the number of messages in a tick, each with another value
		want   string
	}{
		{"resends", false, func(ticks int) int { return 60 * ticks }, `^the nodes and services sent each other at least 1\d\d,\d{3} messages .*` +
			` rising, from about [\d,]+ messages per second .* were copies of earlier ones: n0 sent the same copy to n1 at least 2\d times`},
		{"resends during a fault", true, func(ticks int) int { return 60 * ticks }, ""},
		{"slow growth", false, func(ticks int) int { return 40 * ticks }, ""},
		{"a steady flood after a slow start", false, func(ticks int) int { return 400 * min(ticks, 10) }, ""},
		{"bursts", false, func(ticks int) int { return ticks/5 + 500*ticks*(1-min(1, ticks%30)) }, ""},
	} {
		var now time.Duration
		d := New(Config{Nodes: 11, Speed: 1, Factor: 1, Calm: func(time.Duration) bool { return !c.faulty },
			Remaining: func() time.Duration { return length - now }, Loading: func() time.Duration { return length - now }})
		d.reserve[messages] = 60_000 // A smaller reserve keeps the test quick.
		text := ""
		for ; now < length/2 && text == ""; now += tick {
			for value := 0; value < c.values(int(now/tick)) && text == ""; value++ {
				if s := d.Sent(now, message(0, 1, `{"type":"copy","value":%d}`, value)); s != nil {
					text = s.Text
				}
			}
		}
		if (text == "") != (c.want == "") || !regexp.MustCompile(c.want).MatchString(text) {
			t.Errorf("%s: got %q, want a match for %q, or nothing if that is empty", c.name, text, c.want)
		}
	}
}

// The messages grow too slowly to exceed the bound before the operations end.
func TestGrowthIsStoppedForTheRecoveryOnlyIfTimersCauseIt(t *testing.T) {
	const length = 20 * time.Second
	for _, regular := range []bool{true, false} {
		var now time.Duration
		d := New(Config{Nodes: 11, Speed: 1, Factor: 1, Recovery: 10 * time.Second,
			Remaining: func() time.Duration { return length - now }, Loading: func() time.Duration { return length - now }})
		d.reserve[messages] = 60_000
		var found *Storm
		for round := 0; now < length/2 && found == nil; round++ {
			for value := 0; value < 40*round && found == nil; value++ {
				found = d.Sent(now, message(0, 1, `{"type":"copy","value":%d,"msg_id":%d}`, value, round*10_000+value))
			}
			if now += 100 * time.Millisecond; !regular {
				now += time.Duration(round%2*60-30) * time.Millisecond
			}
		}
		want := regexp.MustCompile(`at regular intervals\. Since [\d.]+ s, n1 had sent back no reply for [\d,]+ requests`)
		if (found != nil) != regular || regular && !want.MatchString(found.Text) {
			t.Errorf("regular: %v: %+v", regular, found)
		}
	}
}

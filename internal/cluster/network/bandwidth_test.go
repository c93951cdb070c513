package network

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

func TestBandwidthQueuesEachLinkSeparately(t *testing.T) {
	clock := &testClock{}
	n := New(Config{Bandwidth: 1000}, clock, rand.New(rand.NewPCG(1, 2)), nil)
	var got []string
	for _, id := range []string{"n0", "n1", "n2", "c0"} {
		n.Add(id, func(m *Message, _ time.Duration) { got = append(got, fmt.Sprint(clock.now, " ", m.Src, ">", m.Dest)) })
	}
	send := func(src, dest string, bytes int) {
		if err := n.Send(src, dest, make([]byte, bytes)); err != nil {
			t.Fatal(err)
		}
	}
	send("n0", "n1", 500)
	send("n0", "n1", 10)
	send("n2", "n1", 100)
	send("n1", "n0", 200)
	send("c0", "n1", 5000)
	clock.until(time.Second)

	send("n0", "n1", 500) // The queue of a node that goes down is lost.
	n.Down("n1")
	n.Up("n1")
	send("n0", "n1", 100)
	clock.until(2 * time.Second)
	want := []string{"0s c0>n1", "100ms n2>n1", "200ms n1>n0", "500ms n0>n1", "510ms n0>n1", "1.1s n0>n1"}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

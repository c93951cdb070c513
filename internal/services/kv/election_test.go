package kv

import (
	"fmt"
	"math/rand/v2"
	"testing"
)

// After the leader announces 7 ticks of silence, a follower campaigns 10 to 20 ticks later. From the third attempt on,
// it waits twice as long.
func TestFollowerCampaignsAfterTheAnnouncedSilenceAndATimeout(t *testing.T) {
	for seed := range uint64(100) {
		e := election{rng: rand.New(rand.NewPCG(seed, 0)), timeout: 10}
		e.reset(7)
		var campaigns []int
		lost, last := 0, 0
		for tick := 1; len(campaigns) < 4; tick++ {
			switch {
			case e.tick():
				campaigns = append(campaigns, tick-last)
				last = tick
			case e.leaderLost() && lost == 0:
				lost = tick
			}
		}
		for i, bounds := range [][2]int{{17, 26}, {10, 19}, {10, 19}, {20, 38}} {
			if n := campaigns[i]; n < bounds[0] || n > bounds[1] {
				t.Errorf("seed %d: campaigns after %v ticks, want the one at %d within %v", seed, fmt.Sprint(campaigns), i, bounds)
			}
		}
		if lost != 17 && campaigns[0] != 17 {
			t.Errorf("seed %d: the leader is lost after %d ticks, want 17", seed, lost)
		}
	}
}

package sweep

import (
	"strconv"
	"strings"
	"testing"
)

// rejecting returns a simulated sweep of mailbox sizes with the given numbers of rejected messages for each seed.
func rejecting(counts ...[]float64) Sweep {
	s := Sweep{Axes: []Axis{{Flag: "mailbox"}}}
	for i, row := range counts {
		var samples []Sample
		for _, n := range row {
			sample := figured(2, 20, 50)
			sample[RefusedMessages], sample[DeepestMailbox] = n, 40
			samples = append(samples, sample)
		}
		s.Rows = append(s.Rows, sampled([]string{strconv.Itoa(1 << i)}, samples...))
	}
	return s
}

func TestFewerRejectionsWinOnlyWhenTheSeedsProveIt(t *testing.T) {
	s := rejecting([]float64{1038, 1053}, []float64{86, 390})
	if text := s.Headline(); !strings.HasPrefix(text, "No clear difference; keep the default. About 4 --seeds could tell.") || ranks(s) != "[1–2 1–2]" {
		t.Error(s.Table())
	}
	s = rejecting([]float64{1038, 1053, 990, 1100, 1020}, []float64{86, 390, 200, 150, 240})
	if !strings.HasPrefix(s.Headline(), "Use mailbox=2.") || ranks(s) != "[2 1]" {
		t.Error(s.Table())
	}
}

func TestThereIsNoRatioToZero(t *testing.T) {
	s := rejecting([]float64{500, 600}, []float64{0, 0})
	s.Goal = Goal{Objective: RefusedMessages, Chosen: true}
	for s.Baseline = range 2 {
		if text := s.Table(); strings.Contains(text, "±") || strings.Contains(text, "ratio") != (s.Baseline == 0) {
			t.Error(text)
		}
	}
}

func TestEveryMissedBoundIsNamed(t *testing.T) {
	s := rejecting([]float64{5, 6}, []float64{0, 0})
	s.Goal = Targets{MedianMs: 10, MaxMs: 30}.Goal()
	if text := s.Headline(); !strings.Contains(text, "With mailbox=2, the cluster misses median < 10ms with 20 ms and max < 30ms with 50 ms.") {
		t.Error(text)
	}
}

func TestAServiceTimeIsNotRecommended(t *testing.T) {
	s := worlds(random(), 5, 0.01, 1, 2)
	s.Axes[0].Flag = "gossip:service-time"
	if text := s.Headline(); !strings.HasPrefix(text, "There is no setting to recommend") || !strings.Contains(text, "--vary 'gossip:mailbox=") {
		t.Error(text)
	}
}

func TestRowsWithoutTheirSeedsAreNotCalledEqual(t *testing.T) {
	s, err := Read(strings.NewReader(fileOf(t, worlds(random(), 5, 0.01, 1, 4))))
	if text := s.Headline(); err != nil || !strings.HasPrefix(text, "Use interval=1ms. With interval=2ms, the number of messages per op was") {
		t.Error(err, text)
	}
}

func TestTheLegendLocatesAQueueAtAnotherActor(t *testing.T) {
	s := onProcesses(random(), 0.01, linkMailbox, []string{"1", "64"}, metrics{DeepestMailbox: 24}, metrics{DeepestMailbox: 2})
	s.Rows[0].Seeds[0].Busiest = "n0 gossip"
	if text := s.Table(); !strings.Contains(text, "with mailbox=1, the deepest queue was at gossip\n") {
		t.Error(text)
	}
}

func TestADeeperQueueDoesNotDecideATie(t *testing.T) {
	s := onProcesses(random(), 0, "mailbox", []string{"1", "256"}, metrics{PerSecond: 228, DeepestMailbox: 6}, metrics{PerSecond: 259, DeepestMailbox: 261})
	s.Goal = Goal{Objective: PerSecond, Chosen: true}
	for i, r := range s.Rows {
		s.Rows[i] = Collect(r.Values, r.Seeds[:1])
	}
	if text := s.Headline(); text != "No clear difference; keep the default. About 4 --seeds could tell." {
		t.Error(text)
	}
}

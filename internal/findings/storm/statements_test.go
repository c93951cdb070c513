package storm

import (
	"testing"
	"time"
)

// compute reports the given millions of statements in each second of a run of the given length, in samples of a
// million. A quarter of them belong to n0 and to line 1.
func compute(length time.Duration, factor float64, millionsIn func(second int) int) *Storm {
	var now time.Duration
	d := New(Config{Nodes: 2, Speed: 1, Factor: factor, Remaining: func() time.Duration { return length - now }})
	for second := range int(length / time.Second) {
		n := millionsIn(second)
		for i := range n {
			now = time.Duration(second)*time.Second + time.Duration(i)*time.Second/time.Duration(n)
			node, position := "n1", "main.go:2"
			if i%4 == 0 {
				node, position = "n0", "main.go:1"
			}
			if s := d.Computed(now, node, position, 1e6); s != nil {
				return s
			}
		}
	}
	return nil
}

func TestComputationIsStoppedOnlyIfItCannotFinish(t *testing.T) {
	steady := func(n int) func(int) int { return func(int) int { return n } }
	listed := func(counts ...int) func(int) int {
		return func(second int) int {
			if second < len(counts) {
				return counts[second]
			}
			return 0
		}
	}
	burst := func(n, every int) func(int) int {
		return func(second int) int {
			if second%every == 0 {
				return n
			}
			return 1
		}
	}
	for _, c := range []struct {
		name       string
		length     time.Duration
		factor     float64
		millionsIn func(int) int
		want       string
	}{
		{"long and within the allowance", time.Hour, 1, steady(100), ""},
		{"within the reserve", 30 * time.Second, 1, steady(250), ""},
		{"one long computation", time.Hour, 1, burst(5000, 3600), ""},
		{"occasional computations", 30 * time.Second, 1, burst(2000, 5), ""},
		{"a warm-up", time.Hour, 1, listed(30, 200, 500, 510, 490, 505, 100), ""},
		{"a warm-up after an idle start", time.Hour, 1, listed(1, 2, 4, 8, 16, 300, 900, 900, 900), ""},
		{"growth within the reserve", 30 * time.Second, 1, func(second int) int { return second * second / 2 }, ""},
		{"a higher bound", 30 * time.Second, 10, listed(50, 100, 200, 400, 800), ""},
		{"growth", 30 * time.Second, 1, listed(50, 100, 200, 400, 800), "the nodes executed about 1,214 million statements between " +
			"0.000 s and 4.579 s. The rate had kept rising, to 464 million since 4.000 s. The busiest line was main.go:2, with 75 % " +
			"of the sampled statements"},
		{"beyond the reserve", 30 * time.Second, 1, burst(20000, 30), "the nodes executed about 10,051 million statements " +
			"between 0.000 s and 0.503 s. The busiest line was main.go:2, with 75 % of the sampled statements"},
	} {
		switch s := compute(c.length, c.factor, c.millionsIn); {
		case s == nil && c.want != "":
			t.Errorf("%s: the run was not stopped", c.name)
		case s != nil && (s.Text != c.want || s.Node != "n1" || s.Summary != "the nodes kept computing"):
			t.Errorf("%s: got %+v, want n1 to keep computing, with the text %q", c.name, s, c.want)
		}
	}
}

func TestStatementsDoNotStartTheExaminationOfMessages(t *testing.T) {
	d := detector(2, 1, time.Minute)
	if s := d.Computed(0, "n0", "", reserveStatements/2); s != nil || d.tally != nil {
		t.Errorf("the storm is %+v, and the tally is %v", s, d.tally)
	}
}

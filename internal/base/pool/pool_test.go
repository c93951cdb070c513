package pool

import (
	"slices"
	"testing"
)

func TestPoolTakesEveryJobOnce(t *testing.T) {
	for _, workers := range []int{1, 3, 100} {
		var taken []int
		Do(37, workers, func(job int) int { return job * job }, func(job, square int) bool {
			if square != job*job {
				t.Errorf("job %d gives %d", job, square)
			}
			taken = append(taken, job)
			return true
		})
		slices.Sort(taken)
		if len(taken) != 37 || taken[36] != 36 || len(slices.Compact(taken)) != 37 {
			t.Errorf("%d workers: took %v", workers, taken)
		}
	}
	Do(0, 4, func(int) int { t.Error("a job of none"); return 0 }, func(int, int) bool { return true })
}

func TestStoppedPoolHasDoneAllEarlierJobs(t *testing.T) {
	var taken []int
	ended, late := make(chan struct{}), make(chan int, 1000)
	Do(1000, 4, func(job int) int {
		select {
		case <-ended:
			late <- job
		default:
		}
		return job
	}, func(job, _ int) bool {
		taken = append(taken, job)
		if job == 20 {
			close(ended)
		}
		return job != 20
	})
	slices.Sort(taken)
	for i, job := range taken {
		if i != job {
			t.Fatalf("took %v", taken)
		}
	}
	// The other workers may have been given a job each. How many of the jobs after 20 were done before it ended the
	// pool is the scheduler's affair.
	if len(taken) < 21 || len(late) > 3 {
		t.Errorf("stopped at job 20 it took %d jobs, of which %d were begun after that", len(taken), len(late))
	}
}

// Package pool runs independent jobs concurrently on several goroutines.
package pool

// Do runs jobs 0 to jobs-1 on a number of worker goroutines. It calls take with each result on the caller's goroutine,
// in the order in which the jobs finish. Jobs start in order. After take returns false no more jobs start, but take
// still gets the results of those that are running. So if take returns false for job k, it has seen every job before k
// by the time Do returns.
func Do[R any](jobs, workers int, work func(job int) R, take func(job int, result R) (goOn bool)) {
	type done struct {
		job    int
		result R
	}
	next := make(chan int)
	results := make(chan done)

	workers = max(1, min(workers, jobs))
	for range workers {
		go func() {
			for job := range next {
				results <- done{job, work(job)}
			}
		}()
	}
	defer close(next)

	begun := 0
	running := 0
	goOn := true
	for {
		offer := next
		if !goOn || begun == jobs || running == workers {
			offer = nil
		}
		if offer == nil && running == 0 {
			return
		}

		select {
		case offer <- begun:
			begun++
			running++
		case d := <-results:
			running--
			goOn = take(d.job, d.result) && goOn
		}
	}
}

// Package pool runs independent jobs concurrently on several goroutines.
package pool

// Do does jobs 0 to jobs-1 on a number of worker goroutines. It calls take with each result on the caller's
// goroutine, in the order in which jobs end. Jobs start in order. After take returns false no more jobs start, but take
// still gets the results of those under way. So if take returns false for job k, it has seen every job before k by the
// time Do returns.
func Do[R any](jobs, workers int, work func(job int) R, take func(job int, result R) (goOn bool)) {
	type done struct {
		job    int
		result R
	}
	next, results := make(chan int), make(chan done)
	workers = max(1, min(workers, jobs))
	for range workers {
		go func() {
			for job := range next {
				results <- done{job, work(job)}
			}
		}()
	}
	defer close(next)
	begun, underWay, goOn := 0, 0, true
	for {
		offer := next
		if !goOn || begun == jobs || underWay == workers {
			offer = nil
		}
		if offer == nil && underWay == 0 {
			return
		}
		select {
		case offer <- begun:
			begun++
			underWay++
		case d := <-results:
			underWay--
			goOn = take(d.job, d.result) && goOn
		}
	}
}

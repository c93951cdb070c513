package configurations

import (
	"os"

	"eddy/testbench"
)

// notingInterrupts forwards interrupts to a run, and marks the outcome as interrupted if there was one. This is needed
// because a run that is already being checked consumes the interrupt and finishes normally, but the benchmark must
// still stop.
func notingInterrupts(interrupts <-chan os.Signal, run func(<-chan os.Signal) testbench.Outcome) testbench.Outcome {
	passed := make(chan os.Signal, 2)
	result := make(chan bool)
	go func() {
		for interrupted := false; ; interrupted = true {
			select {
			case result <- interrupted:
				return
			case signal := <-interrupts:
				select {
				case passed <- signal:
				default: // The second interrupt has already terminated the run.
				}
			}
		}
	}()

	out := run(passed)
	out.Interrupted = <-result || out.Interrupted
	return out
}

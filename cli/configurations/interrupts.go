package configurations

import (
	"os"

	"eddy/testbench"
)

// notingInterrupts passes interrupts on to a run, and marks its outcome as interrupted if there was one. A run that is
// already being checked takes an interrupt and finishes normally, but the benchmark must still end.
func notingInterrupts(interrupts <-chan os.Signal, run func(<-chan os.Signal) testbench.Outcome) testbench.Outcome {
	passed, result := make(chan os.Signal, 2), make(chan bool)
	go func() {
		for interrupted := false; ; interrupted = true {
			select {
			case result <- interrupted:
				return
			case signal := <-interrupts:
				select {
				case passed <- signal:
				default: // The second interrupt has already ended the run.
				}
			}
		}
	}()
	out := run(passed)
	out.Interrupted = <-result || out.Interrupted
	return out
}

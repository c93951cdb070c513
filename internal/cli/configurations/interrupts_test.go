package configurations

import (
	"os"
	"testing"

	"eddy/testbench"
)

func TestInterruptDuringTheCheckEndsTheBenchmark(t *testing.T) {
	for _, interrupt := range []bool{false, true} {
		interrupts := make(chan os.Signal, 1)
		out := notingInterrupts(interrupts, func(passed <-chan os.Signal) testbench.Outcome {
			if interrupt {
				interrupts <- os.Interrupt
				<-passed
			}
			return testbench.Outcome{}
		})
		if out.Interrupted != interrupt {
			t.Errorf("Interrupted is %v, want %v", out.Interrupted, interrupt)
		}
	}
}

package realtime

import (
	"os"
	"testing"
	"time"
)

// A step that hangs never receives from the interrupt channel.
func TestSecondInterruptDetectsAStepThatHangs(t *testing.T) {
	t.Parallel()
	from, to, over, hung := make(chan os.Signal), make(chan os.Signal, 1), make(chan struct{}), make(chan struct{})
	go forward(from, to, over, 0, func() { close(hung) })
	from <- os.Interrupt
	from <- os.Interrupt
	<-hung
	close(over)
}

func TestReceivedInterruptsAreForwarded(t *testing.T) {
	from, to, over := make(chan os.Signal), make(chan os.Signal, 1), make(chan struct{})
	go forward(from, to, over, 0, func() { t.Error("all interrupts were received, but the step counts as hung") })
	for range 3 {
		from <- os.Interrupt
		<-to
	}
	close(over)
}

func TestASignalThatComesTwiceAtOnceCountsOnce(t *testing.T) {
	from, to, over := make(chan os.Signal), make(chan os.Signal, 1), make(chan struct{})
	go forward(from, to, over, time.Hour, func() { t.Error("the step counts as hung") })
	from <- os.Interrupt
	<-to
	from <- os.Interrupt
	from <- os.Interrupt
	close(over)
	if len(to) != 0 {
		t.Error("the second signal was forwarded")
	}
}

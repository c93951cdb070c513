package realtime

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"os"
	"slices"
	"testing"
	"time"
)

// Lines for a node that does not read its input are queued in order, and put does not block. The stall is reported
// once.
func TestUnreadInputDoesNotBlockTheLoop(t *testing.T) {
	t.Parallel()
	from, to, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer from.Close()
	defer to.Close()
	l := newLoop()
	in := newInput(l, to)
	stalls := 0
	in.stalled = func(int, time.Duration) { stalls++ }
	in.dropped = func() { t.Error("a line was dropped") }
	lines := 0
	for ; lines < 3*stallLines || stalls == 0; lines++ {
		in.put(fmt.Appendf(nil, "%0999d\n", lines), 0)
		if lines > 3*stallLines {
			time.Sleep(time.Millisecond)
		}
	}
	go read(t, from, lines, l)
	l.run() // This returns when the reader has seen the last line.
	in.end()
	<-in.done
	if stalls != 1 {
		t.Errorf("%d reports of a stalled node, want 1", stalls)
	}
}

func read(t *testing.T, from io.Reader, count int, l *loop) {
	lines := bufio.NewScanner(from)
	for i := range count {
		if !lines.Scan() || lines.Text() != fmt.Sprintf("%0999d", i) {
			t.Errorf("line %d is %q", i, lines.Text())
			break
		}
	}
	l.events <- l.stop
}

func TestInputContinuesBeforeTheLoopHasReadAllOutput(t *testing.T) {
	l := newLoop()
	from, to := io.Pipe() // Every write to it waits for the reader.
	in := newInput(l, to)
	for range batchLinesMax {
		in.put([]byte("\n"), 0)
	}
	outputs := 0
	for range eventsMax - 1 {
		l.events <- func() { outputs++ }
	}
	l.events <- l.stop
	if _, err := io.ReadFull(from, make([]byte, batchLinesMax)); err != nil {
		t.Fatal(err)
	}
	written := <-l.urgent
	l.urgent <- func() { written(); l.stop() }
	if l.run(); in.writing || outputs > 0 {
		t.Errorf("the input continued after %d outputs: %t", outputs, !in.writing)
	}
	in.end()
	<-in.done
}

func TestInputOverTheLimitIsDropped(t *testing.T) {
	l := newLoop()
	from, to := io.Pipe()
	in := newInput(l, to)
	drops := 0
	in.dropped = func() { drops++ }
	line := bytes.Repeat([]byte("z"), waitingBytesMax/8)
	for range 20 {
		in.put(line, 0)
	}
	if drops < 5 {
		t.Errorf("%d lines dropped", drops)
	}
	from.Close()
	in.end()
	<-in.done
}

func TestLoopOrdersImmediateCallbacksWithOverdueOnes(t *testing.T) {
	l := newLoop()
	var order []int
	note := func(i int) func() { return func() { order = append(order, i) } }
	l.At(time.Millisecond, func() {
		l.At(l.Now()+1, func() { l.At(l.Now(), note(4)); l.At(l.Now(), l.stop) })
		l.At(l.Now(), note(2))
		l.At(l.Now()-1, note(1))
		l.At(l.Now(), note(3))
	})
	if l.run(); !slices.Equal(order, []int{1, 2, 3, 4}) {
		t.Errorf("got %v, want the order [1 2 3 4]", order)
	}
}

func TestLoopRunsCallbacksInOrderOfTime(t *testing.T) {
	l := newLoop()
	var order []int
	note := func(i int) func() { return func() { order = append(order, i) } }
	now := l.Now()
	l.At(now+3*time.Millisecond, note(4))
	l.At(now+2*time.Millisecond, note(2))
	l.At(now+2*time.Millisecond, note(3))
	l.At(0, note(1))
	l.At(now+4*time.Millisecond, l.stop)
	l.run()
	if !slices.Equal(order, []int{1, 2, 3, 4}) {
		t.Errorf("got %v, want the order [1 2 3 4]", order)
	}
}

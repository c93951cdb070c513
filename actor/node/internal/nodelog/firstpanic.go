package nodelog

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"eddy/actor"
)

// PrintFirstPanic returns an observer that passes each event to next, and also prints the first panic to w, in the
// words of a system that has no observer.
func PrintFirstPanic(next actor.Observer, w io.Writer) actor.Observer {
	return panicPrinter{next: next, to: w, printed: make(chan struct{}, 1)}
}

type panicPrinter struct {
	next    actor.Observer
	to      io.Writer
	printed chan struct{} // holds a value once a panic has been printed
}

func (p panicPrinter) Record(e *actor.Record) {
	p.next.Record(e)
	panicked, ok := errors.AsType[*actor.PanicError](e.Err)
	if !ok || e.Kind != actor.RecordPanic {
		return
	}

	select {
	case p.printed <- struct{}{}:
		value := strings.ReplaceAll(Truncate(fmt.Sprint(panicked.Value)), "\n", `\n`) // A report shows only this line.
		// The first line feed ends any line that the program has left incomplete.
		_, _ = fmt.Fprintf(p.to, "\nactor %s panicked at %s: %s\n", panicked.Path, panicked.Place, value)
	default:
	}
}

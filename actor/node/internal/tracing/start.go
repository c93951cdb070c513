package tracing

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"eddy/internal/actorkit/hosted"
	"eddy/internal/base/jsontext"
	"eddy/internal/base/redact"
	"eddy/internal/logformat/logline"
)

// StartLine returns the log line that begins a trace. It adds the tracer's own options to settings, and moves the
// strategy from there to a field of the line.
func (t *Tracer) StartLine(at time.Duration, service string, settings map[string]any) []byte {
	strategy, _ := settings["strategy"].(string)
	delete(settings, "strategy")

	settings["trace"] = "messages"
	if t.Full {
		settings["trace"] = "full"
	}
	settings["trace-body"] = t.BodyMax
	settings["trace-sample"] = max(t.Sample, 1)
	if len(t.Overrides) > 0 {
		settings["actor"] = t.Overrides
	}

	// People share logs, so those must not contain credentials.
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		flag := "--" + name + "="
		arg := flag + fmt.Sprint(settings[name])
		if clean := redact.Args([]string{arg})[0]; clean != arg {
			settings[name] = strings.TrimPrefix(clean, flag)
		}
	}

	encoded, _ := json.Marshal(settings) // The values are strings, integers, booleans and lists of strings.
	line := jsontext.Object(`{"level":"info"`).Int("time", t.startNanos+int64(at)).Text("event", "start").
		Text("node", t.nodeID).Text("service", service).Text("strategy", strategy).Name("settings")
	line = append(line, encoded...)
	return append(line.Name(logline.Key), "true}\n"...)
}

// Hold holds back all records until release is called with the line that must precede them. The node's actors already
// run in the meantime, so a goroutine owns the held lines.
func (t *Tracer) Hold() (release func(first []byte)) {
	if hosted.Active { // That goroutine would change the order in which the simulator runs the others.
		return t.To
	}

	collected := make(chan [][]byte)
	go func() {
		var held [][]byte
		for {
			select {
			case lines := <-t.early:
				held = append(held, lines)
			case collected <- held:
				return
			}
		}
	}()
	close(t.holding)

	return func(first []byte) {
		defer close(t.released)
		t.To(first)
		for _, lines := range <-collected {
			t.To(lines)
		}
	}
}

// emit passes lines to [Options.To], unless they must be held back.
func (t *Tracer) emit(lines []byte) {
	select {
	case <-t.holding:
		select {
		case t.early <- lines:
			return
		case <-t.released:
		}
	default:
	}
	t.To(lines)
}

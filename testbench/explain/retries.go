package explain

import (
	"fmt"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/jsontext"
	"eddy/trace"
	"eddy/workload/report"
)

// futileRetriesMin is the number of errors in a row from which the retries of a request are worth mentioning.
const futileRetriesMin = 100

// retries describes the copies of one request that have been answered with an error since the last that was not.
type retries struct {
	src, dest     string
	request, last string // the bodies of the first copy and of the last error
	first, until  time.Duration
	errors        int
}

// futileRetries returns the earliest request that a node kept repeating although every copy was rejected. The simulator
// stops such a run and describes it, but a run in real time continues. Reads do not count, because nodes poll keys that
// do not exist yet.
func (d *diagnosis) futileRetries() (i incident, found bool) {
	if d.Run == nil || d.out.Results.Stopped {
		return incident{}, false
	}
	byContent, open := make(map[string]*retries), make(map[string]*retries)
	events := 0
	_ = d.Run.EachMessage(func(m *trace.Message) error { // Other causes report a journal that cannot be read.
		if events++; events > searchedEvents || d.Run.Sampled > 0 {
			return errEnough
		}
		if m.Kind != trace.MessageSent || wire.IsClient(m.Src) || wire.IsClient(m.Dest) {
			return nil
		}
		if id := jsontext.NonNull(m.Body, "in_reply_to"); id != nil {
			key := m.Dest + " " + m.Src + " " + string(id)
			if r := open[key]; r != nil && errorCode(m.Body) == "" {
				r.errors = 0
			} else if r != nil {
				if r.errors++; r.errors == 1 {
					r.first = m.At
				}
				r.last, r.until = jsontext.Abbreviate(m.Body, bodyBytesMax), m.At
			}
			delete(open, key)
		} else if id := jsontext.NonNull(m.Body, "msg_id"); id != nil && string(jsontext.Field(m.Body, "type")) != `"read"` {
			content := m.Src + " " + m.Dest + withoutID(m.Body)
			if byContent[content] == nil {
				byContent[content] = &retries{src: m.Src, dest: m.Dest, request: jsontext.Abbreviate(trace.WithoutMark(m.Body), bodyBytesMax)}
			}
			open[m.Src+" "+m.Dest+" "+string(id)] = byContent[content]
		}
		return nil
	})
	for _, r := range byContent {
		if r.errors < futileRetriesMin {
			continue
		}
		text := fmt.Sprintf("%s kept sending %s to %s, and got an error %s times in a row from %s until at least %s. The last was %s.", r.src,
			r.request, r.dest, report.Grouped(r.errors), report.Seconds(r.first, r.until), report.Seconds(r.until, r.first), r.last)
		if !found || r.first < i.at || r.first == i.at && text < i.text {
			i, found = incident{at: r.first, text: text, mentions: []string{"repeatedly rejected a cas"}}, true
		}
	}
	return i, found
}

// withoutID returns the fields of a message other than msg_id, in a form that can be compared.
func withoutID(body []byte) string {
	var text strings.Builder
	for field := jsontext.In(trace.WithoutMark(body)); field.Next(); {
		if string(field.Name) != "msg_id" {
			fmt.Fprintf(&text, " %s:%s", field.Name, field.Value)
		}
	}
	return text.String()
}

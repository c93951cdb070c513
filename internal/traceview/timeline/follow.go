package timeline

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/internal/stored/model"
	"eddy/internal/traceview/critical"
	"eddy/internal/workloadkit/faults"
	"eddy/trace"
	"eddy/workload/report"
)

// Timeline lists what happened to a message, a value or a key, in chronological
// order.
type Timeline struct {
	Of       string  `json:"of"`
	Steps    []Step  `json:"steps"`
	More     int     `json:"more,omitempty"`  // number of steps omitted because of stepsMax
	Requests int     `json:"given,omitempty"` // number of client requests that contained the value
	Has      int     `json:"has,omitempty"`   // number of nodes that have the value at the end
	Nodes    int     `json:"nodes,omitempty"`
	Missing  []Cause `json:"missing,omitempty"` // why the other nodes do not have it
	Held     []Hold  `json:"held,omitempty"`    // the nodes that held it longest before forwarding it

	// These fields describe the critical path of a client's request.
	Holds    []critical.Hold    `json:"holds,omitempty"`
	Attempts []critical.Attempt `json:"attempts,omitempty"`
	waits    []string           // the lines of the conclusion about them

	// Conclusion states what became of the subject, one line each. Faults lists the faults during the steps.
	Conclusion []string    `json:"conclusion,omitempty"`
	Faults     faults.List `json:"faults,omitempty"`

	// Omissions says why steps may be missing; see [model.Run.Omissions].
	Omissions string `json:"omissions,omitempty"`

	onPath    map[string]bool            // the nodes through which a value reached the last one, or nil
	pathLinks map[linkEnds]time.Duration // the links between them, with the time of the value's arrival
	lostTo    []string                   // the nodes that are missing the subject, and to which messages were lost
	ambiguous bool                       // the fields about a value count equal numbers, so the text omits them
	unsure    map[string]model.Absence   // the further nodes that may have the value, or may be about to get it
	ofKey     bool                       // the steps are the requests for a key
	filter    trace.Filter
	lines     int  // the number of lines for the steps; 0 for the default
	unlimited bool // all steps are written in full

	plain     []Step // the plain lines that the steps caused, which only the text shows
	morePlain int    // number of those omitted because of stepsMax

	interleaving *interleaving // nil unless a message is followed, and other requests ran concurrently

	inferred bool // the nodes did not trace their output, so its causes come from the times of messages
	unlinked bool // some steps are included only because they happened while the request was open

	howToTrace string // see [model.Run.HowToTrace]
}

// stepsMax is the maximum number of steps in a timeline.
const stepsMax = 2000

// Follow returns the timeline of a message ID, a key that clients have used, a value, or else any word. The prefix
// "value=" skips the first two, and "key=" all but the second.
func Follow(m *model.Run, of string) (*Timeline, error) {
	s, err := follow(m, of)
	if s == nil {
		return nil, err
	}

	s.howToTrace = m.HowToTrace()
	s.inferred = m.Files().Inferred()
	if err == nil {
		s.Omissions, err = m.Omissions()
	}
	if len(s.Steps) > 0 {
		s.Faults = m.Faults().During(s.Steps[0].At, s.Steps[len(s.Steps)-1].At)
	}
	return s, errors.Join(err, s.addRepeat(m.Files()))
}

// These prefixes make [Follow] look only for a value, or only for a key.
const (
	valuePrefix = "value="
	keyPrefix   = "key="
)

func (s *Timeline) conclude(format string, args ...any) {
	s.Conclusion = append(s.Conclusion, fmt.Sprintf(format, args...))
}

// follow tries the meanings of its argument in turn, and returns the first timeline that the run has for it.
func follow(m *model.Run, of string) (*Timeline, error) {
	if of == valuePrefix || of == keyPrefix {
		return nil, fmt.Errorf("cannot follow %s: expected something after the equals sign, as in %s9", of, of)
	}
	if key, isKey := strings.CutPrefix(of, keyPrefix); isKey {
		return followKey(m, keyName([]byte(key)))
	}

	of, onlyValue := strings.CutPrefix(of, valuePrefix)
	if !onlyValue && isMessageID(of) {
		// A key such as kafka/0/9 has the form of an ID, so an empty timeline decides nothing.
		if s, err := followMessage(m, of); err != nil || !s.Empty() {
			return s, err
		}
		if s, err := followUnrecorded(m, of); err != nil || s != nil {
			return s, err
		}
	}

	if isSet := len(m.Files().Values) > 0; !isSet { // The workloads with sets have neither keys nor sends.
		s, err := followRequests(m, of, onlyValue)
		if err != nil || s != nil {
			return s, err
		}
	}

	d, err := findValue(m, of)
	if err != nil {
		return nil, err
	}
	if d.isEmpty() {
		return followWord(m, of)
	}
	return d.timeline()
}

// followRequests returns the timeline of the requests for a key, or else of kafka's sends with a message or an offset.
// It returns nil if the run has no such key and no sends.
func followRequests(m *model.Run, of string, onlyValue bool) (s *Timeline, err error) {
	if !onlyValue {
		s, err = followKey(m, keyName([]byte(of)))
	}
	if err == nil && (onlyValue || s.Empty()) {
		s, err = followSends(m, of, !onlyValue)
	}
	if err != nil || s == nil || s.Empty() {
		return s, err
	}

	// Scripts read the fields about a value from the JSON of every timeline that is not about a message.
	s.ambiguous = true
	d, err := findValue(m, of)
	if err != nil || d.isEmpty() {
		return s, err
	}
	return s, d.summarise(s)
}

// findValue traces a value. It also tries the value as a string, since quotes are hard to type in a shell.
func findValue(m *model.Run, value string) (*ValueTrace, error) {
	d, err := TraceWrite(m, "", value)
	if err != nil || !d.isEmpty() || strings.HasPrefix(value, `"`) {
		return d, err
	}
	return TraceWrite(m, "", quote(value))
}

func quote(text string) string { return `"` + strings.ReplaceAll(text, `"`, `\"`) + `"` }

func (s *Timeline) add(step Step) {
	if len(s.Steps) >= stepsMax {
		s.More++
		return
	}
	s.Steps = append(s.Steps, step)
}

// order sorts the steps by time, breaking ties by Lamport clock.
func (s *Timeline) order() {
	slices.SortStableFunc(s.Steps, func(a, b Step) int { return compareSteps(&a, &b) })
}

// followWord collects the records that mention a word, such as a key, or an item that nodes record as a fact.
func followWord(m *model.Run, of string) (*Timeline, error) {
	s := &Timeline{Of: of}
	var last time.Duration
	var recorded []Arrival
	err := m.Files().Merged(func(e *trace.Record) error {
		if e.Kind == trace.State && strings.HasPrefix(e.About, "+") && jsontext.Unescape(e.Value) == of {
			recorded = append(recorded, Arrival{Node: e.Node, At: e.At})
		}

		isInBody := (e.Crossing() || isInternal(e)) && mentions(e.Body, of)
		if isInBody || mentions([]byte(e.Words()), of) {
			last = e.At
			s.add(stepOf(e))
		}
		return nil
	})

	s.order()
	if len(s.Steps) > 0 {
		records := report.Plural(len(s.Steps)+s.More, "record", "records")
		s.conclude("%s appears in %s, from %s to %s",
			report.Clip(of), records, report.Seconds(s.Steps[0].At), report.Seconds(last))
	}

	if err != nil || recorded == nil {
		return s, err
	}
	return s, s.addLostOnTheWay(m, recorded)
}

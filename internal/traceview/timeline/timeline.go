package timeline

import (
	"cmp"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/base/prose"
	"eddy/internal/logformat/logline"
	"eddy/internal/workloadkit/alike"
	"eddy/trace"
	"eddy/workload/report"
)

// Empty reports whether the run has no records of the value, message or key
// that was followed.
func (s *Timeline) Empty() bool {
	return len(s.Steps)+len(s.plain)+len(s.Missing)+len(s.Conclusion)+s.Has == 0
}

// WriteText writes the conclusion, and then as many steps as fit on a screen; see [Timeline.Select].
func (s *Timeline) WriteText(w io.Writer) error {
	p := NewPrinter(w)
	if s.Empty() {
		p.Line("There are no records of %s: expected a value, a message's id such as n1/17, or a key in some record.",
			s.Of)
		s.writeOmissions(p)
		return p.Err()
	}

	if !s.ambiguous {
		s.writeHolders(p)
	}
	for _, line := range s.Conclusion {
		if first, rest, found := strings.Cut(line, "; meanwhile"); found && len(line) > lineRunesMax {
			p.Line("%s;", first)
			line = "      meanwhile" + rest
		}
		p.Line("%s", line)
	}

	if p.Lines() > 0 && len(s.Steps)+len(s.plain) > 0 {
		p.Line("")
	}
	s.writeSteps(p)
	if s.showsInterleaving() {
		s.interleaving.write(p)
	}
	s.writeCaveats(p)
	s.writeOmissions(p)
	return p.Err()
}

// writeOmissions writes why the absence of a step proves nothing, if that is so.
func (s *Timeline) writeOmissions(p *Printer) {
	if s.Omissions != "" {
		p.Line("Steps may be missing, because %s.", s.Omissions)
	}
}

// writeCaveats writes which parts of the timeline are inferred rather than recorded.
func (s *Timeline) writeCaveats(p *Printer) {
	isOutputWithCause := func(step Step) bool { return step.Actor == trace.Stdout && step.Cause != "" }
	if s.inferred && slices.ContainsFunc(s.Steps, isOutputWithCause) {
		p.Line(`The nodes did not trace their output.` +
			` Except for a reply, "because of" is inferred: it names the last message received.`)
		if s.showsInterleaving() {
			p.Line("The request to which an interleaved step belongs is inferred in the same way.")
		}
	}

	if s.inferred && len(s.Missing) > 0 && !s.ambiguous {
		p.Line("%s to see which actor had a lost value last.", s.howToTrace)
	}
	if s.unlinked {
		p.Line("All of the node's calls to services while the request was open are shown." +
			" Some may belong to other requests.")
	}
}

func (s *Timeline) showsInterleaving() bool { return s.interleaving != nil && s.filter.Any() }

// writeHolders writes how many nodes have the value, and why the others do not.
func (s *Timeline) writeHolders(p *Printer) {
	on := "on"
	others := "missing on"
	if len(s.unsure) > 0 {
		on = "known to be on"
		others = "not known to be on"
	}

	if s.Nodes > 0 {
		inTime := ""
		if slices.ContainsFunc(s.Missing, func(c Cause) bool { return c.Kind == late }) {
			inTime = " in time for their last read"
		}
		p.Line("value %s is %s %d of %d nodes%s", report.Clip(s.Of), on, s.Has, s.Nodes, inTime)
	}

	sameLine := func(a, b Cause) bool { return a.Text == b.Text && s.unsure[a.Node] == s.unsure[b.Node] }
	for group := range alike.Groups(s.Missing, sameLine) {
		var nodes []string
		for _, c := range group {
			nodes = append(nodes, c.Node)
		}
		p.Line("  %s %s: %s", s.unsure[nodes[0]], strings.Join(nodes, ", "), group[0].Text)
	}

	if more := s.Nodes - s.Has - len(s.Missing); more > 0 && s.Nodes > 0 {
		p.Line("  also %s %s", others, report.Plural(more, "other node", "other nodes"))
	}
}

// loggedBytesMax is the length to which log lines are truncated.
const loggedBytesMax = 300

// pausedMin is the shortest pause that a line shows. Shorter ones are mostly the time that a program takes to read the
// clock.
const pausedMin = 100 * time.Microsecond

// String formats the step as one line.
func (s *Step) String() string {
	at := ""
	if s.timing != logline.Untimed {
		at = report.Seconds(s.At)
	}
	return fmt.Sprintf("%12s  "+columns, at, prose.ShortName(s.Node), prose.ShortName(s.Actor), s.message())
}

// columns is the format of the node, the actor and the message.
const columns = "%-4s %-18s %s"

// matches reports whether a pattern matches the step's line without its time, or the message in that line. A log line
// also matches by the part of its text that is not shown.
func (s *Step) matches(pattern *regexp.Regexp) bool {
	message := s.message()
	line := fmt.Sprintf(columns, prose.ShortName(s.Node), prose.ShortName(s.Actor), message)
	if pattern.MatchString(message) || pattern.MatchString(line) {
		return true
	}
	return s.Event == Logged && message != s.Text && pattern.MatchString(s.Text)
}

// message returns the part of the step's line that follows the columns.
func (s *Step) message() string {
	var b strings.Builder
	switch {
	case s.Event == trace.State:
		fmt.Fprintf(&b, "%s", s.Text)
	case s.isPlain:
		b.WriteString(report.NodeLine(s.Text, false))
	case s.Event == Logged:
		fmt.Fprintf(&b, "%s", jsontext.Abbreviate([]byte(s.Text), loggedBytesMax))
	case s.Actor == trace.Stdin:
		fmt.Fprintf(&b, "%s from %s", strings.TrimSpace(s.ID+" "+prose.ShortName(s.Type)), prose.ShortName(s.Peer))
	case s.Actor == trace.Stdout:
		fmt.Fprintf(&b, "%s to %s", strings.TrimSpace(s.ID+" "+prose.ShortName(s.Type)), prose.ShortName(s.Peer))
	case s.Event == trace.Receive:
		fmt.Fprintf(&b, "%s %s", s.ID, prose.ShortName(s.Type))
	default:
		fmt.Fprintf(&b, "%s", strings.TrimSpace(s.Event+" "+strings.TrimSpace(s.ID+" "+prose.ShortName(s.Type))))
	}

	if s.described() {
		fmt.Fprintf(&b, ": %s", s.Text)
	} else if s.Event != trace.State && s.Event != Logged && s.Text != "" {
		fmt.Fprintf(&b, " %s", report.Clip(s.Text))
	}
	if s.Cause != "" {
		fmt.Fprintf(&b, "  because of %s", s.Cause)
	}

	measures := []struct {
		name  string
		value string
		given bool
	}{
		{"in flight", Short(s.Flight), s.Flight > 0},
		{"waited", Short(s.Waited), s.Waited > 0},
		{"took", Short(s.Took), s.Took > 0},
		{"paused", Short(s.Paused), s.Paused >= pausedMin},
		{"depth", fmt.Sprint(s.Depth), s.Depth > 1},
	}
	for _, part := range measures {
		if part.given {
			fmt.Fprintf(&b, "  %s %s", part.name, part.value)
		}
	}

	if s.Fate == afterExit { // These words claim no order, because the message may have caused the exit.
		b.WriteString("  RECEIVER EXITED")
	} else if s.Fate != "" {
		fmt.Fprintf(&b, "  %s", strings.ToUpper(s.Fate))
	}
	if s.Body != "" && !s.described() {
		fmt.Fprintf(&b, "  %s", s.Body)
	}
	if s.Reply != "" {
		fmt.Fprintf(&b, " -> %s", s.Reply)
	}
	return b.String()
}

// described reports whether the step's text is a message's own description, which replaces its body.
func (s *Step) described() bool {
	return s.ID != "" && s.Text != "" && s.Text != trace.Panic && s.Event != trace.Drop && !wire.IsService(s.Peer)
}

// Logged is the event of a [Step] that represents a line in a service's log.
const Logged = logline.AnyEvent

// addLogged adds the lines that services logged while handling the wanted
// messages. Each line is ordered after its message.
func (s *Timeline) addLogged(r *trace.Run, wanted func(cause string) bool) error {
	clocks := make(map[string]uint64)
	for i := range s.Steps {
		clocks[s.Steps[i].ID] = max(clocks[s.Steps[i].ID], s.Steps[i].Clock)
	}

	lines := 0
	return r.EachLogLine(func(e *trace.Record) error {
		if len(e.Cause) == 0 || !wanted(string(e.Cause)) {
			return nil
		}

		lines++
		step := listed(e)
		step.Clock = clocks[step.Cause]
		step.logOrder = lines

		switch {
		case !step.isPlain:
			s.add(step)
		case e.Log.Repeats:
		case len(s.plain) < stepsMax:
			s.plain = append(s.plain, step)
		default:
			s.morePlain++
		}
		return nil
	})
}

// withPlainLines returns the steps, with the plain lines among them.
func (s *Timeline) withPlainLines() []Step {
	if len(s.plain) == 0 {
		return s.Steps
	}
	steps := slices.Concat(s.Steps, s.plain)
	slices.SortStableFunc(steps, func(a, b Step) int { return cmp.Or(compareSteps(&a, &b), a.logOrder-b.logOrder) })
	return steps
}

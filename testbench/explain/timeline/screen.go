package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"eddy/actor/node/wire"
	"eddy/internal/faults"
	"eddy/internal/model"
	"eddy/internal/text/elide"
	"eddy/trace"
	"eddy/workload/report"
)

// These constants define the screen on which a timeline should fit.
const (
	stepLinesDefault = 24
	sharedLinesMax   = 30 // for the steps and the interleaving together
	lineRunesMax     = 160
	excerptRunesMax  = 120 // for the messages between nodes in an excerpt, and the requests for a key
	faultsInline     = 4   // more faults are listed before the steps, and not between them
)

// Select keeps the steps that match a filter, and sets the number of lines that [Timeline.WriteText] gives to them.
// With 0 it writes all steps in full, and with a negative number as many as fit on a screen. The conclusion does not
// change.
func (s *Timeline) Select(f trace.Filter, lines int) {
	s.filter, s.lines, s.unlimited = f, max(lines, 0), lines == 0
	rejects := func(step Step) bool {
		e := trace.Record{At: step.At, Node: step.Node, Actor: step.Actor, Kind: step.Event, Type: step.Type, About: step.fact}
		e.Log.Level = step.level
		return !f.Lets(&e) || (f.Pattern != nil && !step.matches(f.Pattern))
	}
	s.Steps = slices.DeleteFunc(s.Steps, rejects)
	s.plain = slices.DeleteFunc(s.plain, rejects)
}

func isCrossing(s *Step) bool {
	return s.ID != "" && (s.Actor == trace.Stdin || s.Actor == trace.Stdout)
}

func isBetweenNodes(s *Step) bool { return isCrossing(s) && wire.IsNode(s.Peer) }

// These are the levels of detail of a timeline. Each also leaves out what its comment names.
const (
	allSteps        = iota
	withoutRPC      // the actor rpc, which only repeats the node's input and output
	withoutRuntime  // the actors' ordinary handling of messages, except the program's work on a followed message
	essentialSteps  // what the conclusion does not need
	withoutArrivals // the arrival of a message from another node, which repeats its departure
)

// isSubject reports whether a step shows the followed message, or one that the reason for a missing value names.
func (s *Timeline) isSubject(step *Step) bool {
	if step.ID == s.Of {
		return isCrossing(step) || !strings.Contains(s.Of, "/")
	}
	return step.Actor == trace.Stdout && s.blames(step.ID)
}

// blames reports whether the reason for a missing value names a message.
func (s *Timeline) blames(id string) bool {
	return id != "" && slices.ContainsFunc(s.Missing, func(c Cause) bool { return c.message == id })
}

// Shows reports whether a message is among the steps, and is not left out by [Timeline.WriteText].
func (s *Timeline) Shows(id string) bool {
	if !slices.ContainsFunc(s.Steps, func(step Step) bool { return step.ID == id }) {
		return false
	}
	lines, _ := s.condensed()
	isListed := slices.ContainsFunc(lines, func(line *entry) bool { return line.ID == id })
	return isListed || s.blames(id) || s.showsInterleaving() && s.interleaving.has(id)
}

// keeps reports whether a level of detail has a step.
func (s *Timeline) keeps(level int, step *Step) bool {
	isHandling := !isCrossing(step) && (s.ofKey || step.Event == trace.Receive || step.Event == trace.Tick)
	switch {
	case level == allSteps, step.isWork, s.isSubject(step):
		return true
	case level == withoutRPC:
		return !isHandling || step.Actor != model.RPC
	case level == withoutArrivals && isMessageID(s.Of) && isBetweenNodes(step) && step.Actor == trace.Stdin:
		return false
	}
	return !isHandling && (level == withoutRuntime || s.isEssential(step))
}

// condensed returns the lines of the most detailed level that fits. If none does, it leaves out the middle.
func (s *Timeline) condensed() (lines []*entry, complete bool) {
	limit := stepLinesDefault
	if s.showsInterleaving() {
		limit = min(limit, sharedLinesMax-linesOf(s.interleaving.resources))
	}
	limit = cmp.Or(s.lines, limit)
	steps := s.withPlainLines()
	for level := allSteps; level <= withoutArrivals; level++ {
		lines = nil
		repeated := make(map[Step]*entry) // the first of the messages on one link that had the same fate
		for i := range steps {
			step := &steps[i]
			link := Step{Node: step.Node, Actor: step.Actor, Peer: step.Peer, Type: step.Type, Fate: step.Fate}
			if s.ofKey {
				link.Peer = "" // Many clients send the same final requests.
			}
			switch first, last := repeated[link], len(lines)-1; {
			case !s.keeps(level, step):
			case first != nil && s.ofKey && (first.Body != step.Body || first.Reply != step.Reply):
				repeated[link] = &entry{Step: *step}
				lines = append(lines, repeated[link])
			case first != nil && !s.isSubject(step) && (level >= essentialSteps || level == withoutRuntime && step.Fate != ""):
				first.repeats, first.until = first.repeats+1, step.At
			case level >= essentialSteps && step.fact != "" && !s.onPath[step.Node] && last >= 0 && lines[last].others != nil && lines[last].Text == step.Text:
				lines[last].others, lines[last].until = append(lines[last].others, step.Node), step.At
			default:
				line := &entry{Step: *step}
				lines = append(lines, line)
				if isBetweenNodes(step) || s.ofKey && level >= essentialSteps {
					repeated[link] = line
				} else if step.fact != "" && !s.onPath[step.Node] {
					line.others = []string{step.Node}
				}
			}
		}
		if s.unlimited || len(lines) <= limit {
			return lines, level == allSteps
		}
	}
	head, hidden := limit/2, len(lines)-limit+1
	// If the gap would hide the subject, it begins after that line, which then follows a gap of its own.
	subject := slices.IndexFunc(lines, func(line *entry) bool { return s.isSubject(&line.Step) })
	switch {
	case subject < head || subject >= head+hidden || head < 2:
	case subject == head+hidden-1:
		head--
	default:
		return withGap(withGap(lines, subject+1, head+hidden), head-2, subject), false
	}
	return withGap(lines, head, head+hidden), false
}

// withGap replaces some lines with one that counts them.
func withGap(lines []*entry, from, until int) []*entry {
	gap := &entry{Step: Step{At: lines[from].At}, omitted: until - from, until: lines[until-1].At}
	return slices.Concat(lines[:from], []*entry{gap}, lines[until:])
}

// writeSteps writes the steps, with the faults between them.
func (s *Timeline) writeSteps(p *Printer) {
	between := faultLines{pending: eventsFor(s.Faults, s.filter)}
	between.write = func(e faults.Event) { between.print(p, e) }
	if len(s.Faults) > faultsInline && !s.unlimited && !s.filter.Between && !searches(s.filter) {
		between.pending = nil
		for _, line := range s.Faults.Lines(faultsInline) {
			p.Line("fault: %s", line)
		}
	}
	lines, complete := s.condensed()
	for _, line := range lines {
		between.upTo(p, line.At)
		width := lineRunesMax
		if !complete && !wire.IsClient(line.Peer) {
			width = excerptRunesMax
		}
		switch text := line.String(); {
		case line.omitted > 0:
			p.Line("%12s  %s more lines until %s", "…", report.Grouped(line.omitted), report.Seconds(line.until))
		case len(line.others) > 1:
			slices.SortFunc(line.others, trace.CompareNames)
			p.Line("%12s  %s: %s, until %s", report.Seconds(line.At), faults.Names(slices.Compact(line.others)), line.Text, report.Seconds(line.until))
		case s.ofKey && !s.unlimited && line.Actor == trace.Stdin:
			p.Line("%s", line.request())
		case s.unlimited || complete && (s.onPath == nil || wire.IsClient(line.Peer)) || utf8.RuneCountInString(text) <= width:
			p.Line("%s", text)
		default:
			p.Line("%s", line.narrow(width))
		}
	}
	between.upTo(p, faults.Forever)
	switch {
	case len(s.Steps)+len(s.plain) == 0 && !s.filter.Any():
		p.Line("No record matches the filter.")
		if searches(s.filter) {
			p.Line("--follow has only the log lines whose cause a full trace has recorded. Without it, all lines are searched.")
		}
	case !complete:
		p.Line("This is an excerpt of %s: --list 0 shows all, and --node, --type and --between select some.", report.Plural(len(s.Steps)+len(s.plain), "record", "records"))
	}
	if more := s.More + s.morePlain; more > 0 {
		p.Line("%s later records were not collected.", report.Grouped(more))
	}
}

// request formats a client's request with its reply. It omits what the bodies and the ID already say.
func (l *entry) request() string {
	text := fmt.Sprintf("%12s  %-4s %-7s %s -> %s", report.Seconds(l.At), elide.Name(l.Node), l.ID, l.Body, cmp.Or(l.Reply, strings.ToUpper(l.Fate)))
	var suffix string
	if l.repeats > 0 {
		suffix = fmt.Sprintf("  (%d times until %s)", l.repeats+1, report.Seconds(l.until))
	} else if l.Took > 0 {
		suffix = "  took " + Short(l.Took)
	}
	if l.Fate == tooLate {
		suffix += "  " + strings.ToUpper(tooLate)
	}
	if room := excerptRunesMax - len(suffix); utf8.RuneCountInString(text) > room {
		text = fmt.Sprintf("%.*s…", room-1, text)
	}
	return text + suffix
}

// narrow formats a line that is too wide. It leaves out the cause and the times in the node, and then shortens the
// contents.
func (l entry) narrow(width int) string {
	l.Cause, l.Waited, l.Took, l.Paused, l.Depth = "", 0, 0, 0, 0
	excess := utf8.RuneCountInString(l.String()) - width
	contents := &l.Body
	switch {
	case excess <= 0:
		return l.String()
	case l.described() || l.Body == "":
		contents = &l.Text
	case len(l.Reply) > len(l.Body):
		contents = &l.Reply
	}
	const runesMin = 24
	if n := utf8.RuneCountInString(*contents); n > runesMin {
		*contents = fmt.Sprintf("%.*s…", max(n-excess-1, runesMin), *contents)
	}
	return l.String()
}

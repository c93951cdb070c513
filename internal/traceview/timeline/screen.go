package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"eddy/actor/node/wire"
	"eddy/internal/base/prose"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/faults"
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
	s.filter = f
	s.lines = max(lines, 0)
	s.unlimited = lines == 0

	rejects := func(step Step) bool {
		e := trace.Record{
			At:    step.At,
			Node:  step.Node,
			Actor: step.Actor,
			Kind:  step.Event,
			Type:  step.Type,
			About: step.fact,
		}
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
	isInterleaved := s.showsInterleaving() && s.interleaving.has(id)
	return isListed || s.blames(id) || isInterleaved
}

// keeps reports whether a level of detail has a step.
func (s *Timeline) keeps(level int, step *Step) bool {
	isHandling := !isCrossing(step) && (s.ofKey || step.Event == trace.Receive || step.Event == trace.Tick)
	switch {
	case level == allSteps, step.isWork, step.isPinned, s.isSubject(step):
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
	limit = cmp.Or(s.lines, max(limit-len(s.waits), limit/2))

	steps := s.withPlainLines()
	for level := allSteps; level <= withoutArrivals; level++ {
		lines = s.linesAt(level, steps)
		if s.unlimited || len(lines) <= limit {
			return lines, level == allSteps
		}
	}
	return s.withoutMiddle(lines, limit), false
}

// linesAt returns the lines for the steps that a level of detail keeps. The lower levels of detail merge the similar
// messages on a link, and the equal facts of the nodes that are not on the value's path.
func (s *Timeline) linesAt(level int, steps []Step) (lines []*entry) {
	isBrief := level >= essentialSteps
	repeated := make(map[Step]*entry) // the first of the messages on one link that had the same delivery outcome
	for i := range steps {
		step := &steps[i]
		if !s.keeps(level, step) {
			continue
		}

		link := Step{Node: step.Node, Actor: step.Actor, Peer: step.Peer, Type: step.Type, Fate: step.Fate}
		link.isPinned = step.isPinned
		if s.ofKey {
			link.Peer = "" // Many clients send the same final requests.
		}
		first := repeated[link]
		mergesMessage := isBrief || (level == withoutRuntime && step.Fate != "")

		last := len(lines) - 1
		isFactOffPath := step.fact != "" && !s.onPath[step.Node]
		repeatsFact := isFactOffPath && last >= 0 && lines[last].others != nil && lines[last].Text == step.Text

		switch {
		case first != nil && s.ofKey && (first.Body != step.Body || first.Reply != step.Reply):
			repeated[link] = &entry{Step: *step}
			lines = append(lines, repeated[link])
		case first != nil && mergesMessage && !s.isSubject(step):
			first.repeats++
			first.until = step.At
		case isBrief && repeatsFact:
			lines[last].others = append(lines[last].others, step.Node)
			lines[last].until = step.At
		default:
			line := &entry{Step: *step}
			lines = append(lines, line)
			if isBetweenNodes(step) || (s.ofKey && isBrief) {
				repeated[link] = line
			} else if isFactOffPath {
				line.others = []string{step.Node}
			}
		}
	}
	return lines
}

// withoutMiddle shortens lines to limit, by replacing those in the middle with gaps. The subject and the pinned steps
// stay, as far as they fit.
func (s *Timeline) withoutMiddle(lines []*entry, limit int) []*entry {
	var pinned []int
	if subject := slices.IndexFunc(lines, func(line *entry) bool { return s.isSubject(&line.Step) }); subject >= 0 {
		pinned = append(pinned, subject)
	}
	for i, line := range lines {
		if line.isPinned {
			pinned = append(pinned, i)
		}
	}
	pinned = pinned[:min(len(pinned), max(limit/2-1, 0))] // Each may need a gap of its own.

	head := limit / 2
	tail := limit - head - 1
	for {
		short := withGaps(lines, func(i int) bool {
			return i < head || i >= len(lines)-tail || slices.Contains(pinned, i)
		})
		switch {
		case len(short) <= limit:
			return short
		case head > 0 && head+1 >= tail: // The end has the outcome, so it gets slightly more room.
			head--
		default:
			tail--
		}
	}
}

// withGaps replaces each sequence of several lines that are not kept with one line that counts them.
func withGaps(lines []*entry, isKept func(i int) bool) (short []*entry) {
	for from := 0; from < len(lines); {
		until := from + 1
		for !isKept(from) && until < len(lines) && !isKept(until) {
			until++
		}

		line := lines[from]
		if until-from > 1 {
			line = &entry{At: line.At, omitted: until - from, until: lines[until-1].At}
		}
		short = append(short, line)
		from = until
	}
	return short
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
		s.writeLine(p, line, complete)
	}
	between.upTo(p, faults.Forever)

	switch {
	case len(s.Steps)+len(s.plain) == 0 && !s.filter.Any():
		p.Line("No record matches the filter.")
		if searches(s.filter) {
			p.Line("--follow has only the log lines whose cause a full trace has recorded." +
				" Without it, all lines are searched.")
		}
	case !complete:
		p.Line("This is an excerpt of %s: --list 0 shows all, and --node, --type and --between select some.",
			report.Plural(len(s.Steps)+len(s.plain), "record", "records"))
	}

	if more := s.More + s.morePlain; more > 0 {
		p.Line("%s later records were not collected.", report.Grouped(more))
	}
}

// writeLine writes one line of the steps, and shortens it if it is too wide. complete is false in an excerpt.
func (s *Timeline) writeLine(p *Printer, line *entry, complete bool) {
	width := lineRunesMax
	if !complete && !wire.IsClient(line.Peer) {
		width = excerptRunesMax
	}
	keepsWidth := complete && (s.onPath == nil || wire.IsClient(line.Peer))

	switch text := line.String(); {
	case line.omitted > 0:
		p.Line("%12s  %s more lines until %s", "…", report.Grouped(line.omitted), report.Seconds(line.until))
	case len(line.others) > 1:
		slices.SortFunc(line.others, trace.CompareNames)
		nodes := faults.Names(slices.Compact(line.others))
		p.Line("%12s  %s: %s, until %s", report.Seconds(line.At), nodes, line.Text, report.Seconds(line.until))
	case s.ofKey && !s.unlimited && line.Actor == trace.Stdin:
		p.Line("%s", line.request())
	case s.unlimited || keepsWidth || utf8.RuneCountInString(text) <= width:
		p.Line("%s", text)
	default:
		p.Line("%s", line.narrow(width))
	}
}

// request formats a client's request with its reply. It omits the details that the bodies and the ID already contain.
func (l *entry) request() string {
	reply := cmp.Or(l.Reply, strings.ToUpper(l.Fate))
	text := fmt.Sprintf("%12s  %-4s %-7s %s -> %s", report.Seconds(l.At), prose.ShortName(l.Node), l.ID, l.Body, reply)

	var suffix string
	if l.repeats > 0 {
		suffix = fmt.Sprintf("  (%d times until %s)", l.repeats+1, report.Seconds(l.until))
	} else if l.Took > 0 {
		suffix = "  took " + Short(l.Took)
	}
	if l.Fate == tooLate {
		suffix += "  " + strings.ToUpper(tooLate)
	}

	if available := excerptRunesMax - len(suffix); utf8.RuneCountInString(text) > available {
		text = fmt.Sprintf("%.*s…", available-1, text)
	}
	return text + suffix
}

// narrow formats a line that is too wide. It leaves out the cause and the times in the node, and then shortens the
// contents.
func (l entry) narrow(width int) string {
	l.Cause = ""
	l.Waited = 0
	l.Took = 0
	l.Paused = 0
	l.Depth = 0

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

package ranking

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	"eddy/internal/findings/margin"
	"eddy/internal/nodekit/overrides"
	"eddy/workload/report"
)

// note is a remark on one row.
type note struct {
	text string
	// whole is set for a failure or a finding, which a terminal shows completely even if it needs several lines.
	whole bool
	// These fields mark the kinds of note that a headline may include.
	ofMisses, ofMargin, ofRate bool
	ofShards                   bool // only the best row that has such a note shows it
}

// mistakes returns notes about a row's invalid runs and about its runs with findings.
func (r *Row) mistakes() (notes []note) {
	if r.Failed > 0 {
		text := fmt.Sprintf("%d of %d invalid: %s", r.Failed, r.Runs, r.Failure)
		if i := slices.IndexFunc(r.Seeds, func(run Run) bool { return run.Failure != "" }); i >= 0 {
			text += fmt.Sprintf(" (seed %d)", r.Seeds[i].Seed)
		}
		notes = append(notes, note{text: text, whole: true})
	}

	if n := len(r.Found); n > 0 {
		text := fmt.Sprintf("%d of %d with a finding, first seed %d: %s", n, r.Runs, r.Found[0], r.Finding)
		notes = append(notes, note{text: text, whole: true})
	}
	return notes
}

// notesOn returns the notes about a row: its invalid runs and findings, a rate that it did not reach, the runs that
// missed a bound which its mean meets, its narrow latencies, and an uneven group of shards. They are followed by either
// its bottleneck or the runs and the actor in which mailboxes overflowed.
func (s Sweep) notesOn(r *Row) []note {
	notes := r.mistakes()
	if r.fellShort() {
		text := "reached only " + rateReached.amount(r.mean(rateReached)) +
			", because its clients wait for replies; its latencies are not those at --rate"
		notes = append(notes, note{text: text, whole: true, ofRate: true})
	}

	for _, b := range s.Goal.allBounds() {
		if n := b.missedBy(r); n > 0 && b.beyond(r) == 0 {
			text := fmt.Sprintf("%d of %d runs missed %s", n, len(r.measured(b.Metric)), b)
			notes = append(notes, note{text: text, whole: true, ofMisses: true})
		}
	}

	if latencies := s.narrowLatencies(r); latencies != nil {
		notes = append(notes, note{text: "narrow " + margin.List(latencies), whole: true, ofMargin: true})
	}
	if text := r.imbalance(); text != "" {
		notes = append(notes, note{text: text, whole: true, ofShards: true})
	}

	if run := r.limiting(); run != nil {
		return append(notes, r.capacityNotes(run)...)
	}
	if late := slices.DeleteFunc(slices.Clone(r.Seeds), func(run Run) bool { return !run.Late }); len(late) > 0 {
		text := fmt.Sprintf("in %d of %s, the load generator fell behind on this machine, "+
			"so the results may be worse than the nodes are", len(late), report.Plural(r.Runs, "run", "runs"))
		notes = append(notes, note{text: text, whole: true})
	}
	return append(notes, s.overflowNotes(r)...)
}

// capacityNotes returns the bottleneck that the given search has found, and any problem with the row's goodput.
func (r *Row) capacityNotes(limiting *Run) []note {
	notes := []note{{text: "limited by " + limiting.Limit}}
	noted := slices.DeleteFunc(slices.Clone(r.Seeds), func(run Run) bool { return run.GoodputNote == "" })
	if len(noted) > 0 {
		searches := report.Plural(r.Runs, "search", "searches")
		text := fmt.Sprintf("in %d of %s, %s", len(noted), searches, noted[0].GoodputNote)
		notes = append(notes, note{text: text, whole: true})
	}
	return notes
}

// overflowNotes says in how many of a row's runs mailboxes overflowed, and at which actor.
func (s Sweep) overflowNotes(r *Row) (notes []note) {
	counts := r.measured(RejectedMessages)
	bursts := slices.DeleteFunc(slices.Clone(counts), func(n float64) bool { return n == 0 })
	if len(bursts) > 0 && len(bursts) < len(counts) {
		total := int(math.Round(r.mean(RejectedMessages) * float64(len(counts))))
		messages := report.Plural(total, "message", "messages")
		text := fmt.Sprintf("%s %s, in %d of %d runs", messages, s.overflowVerb(r), len(bursts), len(counts))
		notes = append(notes, note{text: text})
	}

	run := r.mostRejecting()
	if run == nil || r.overloaded() { // The actor's count cannot be compared with admission control's rejections.
		return notes
	}

	// The table already shows the actor if the row's pattern names it.
	settings, _ := s.split(r)
	if !slices.ContainsFunc(settings, func(x actorSetting) bool { return x.names(run.Rejecting) }) {
		notes = append(notes, note{text: run.Rejecting + " " + s.overflowVerb(r) + " the most messages"})
	}
	return notes
}

// mostRejecting returns the run whose mailboxes rejected the most messages, or nil if none did.
func (r *Row) mostRejecting() (most *Run) {
	for i := range r.Seeds {
		run := &r.Seeds[i]
		rejected := run.Metrics[RejectedMessages]
		isMost := most == nil || rejected > most.Metrics[RejectedMessages]
		if rejected > 0 && run.Rejecting != "" && isMost {
			most = run
		}
	}
	return most
}

// queueLegend explains why a queue is deeper than a mailbox that its row sets. If that queue belongs to an actor that
// the row's patterns do not name, the line names it.
func (s Sweep) queueLegend(order []int) string {
	const prefix = "queued: at any actor; "
	row := order[slices.IndexFunc(order, s.queuesBeyondMailbox)]
	settings, _ := s.split(&s.Rows[row])

	var path string
	most := 0.0
	for _, run := range s.Rows[row].Seeds {
		if depth := run.Metrics[DeepestMailbox]; run.Failure == "" && depth > most {
			_, path, _ = strings.Cut(run.Busiest, " ")
			most = depth
		}
	}

	matchesPath := func(x actorSetting) bool { return overrides.Override{Pattern: x.pattern}.Matches(path) }
	if path == "" || slices.ContainsFunc(settings, matchesPath) {
		return prefix + "input that waits for space can exceed a mailbox's size"
	}
	name := cmp.Or(s.namesIn(order).keyed(row), "this setting")
	return report.OneLine(prefix + "with " + name + ", the deepest queue was at " + path)
}

// nameWidthMax is the maximum length of a row name that still leaves space for a note on the same line.
const nameWidthMax = 28

// newNotes returns the notes about a row, except for those that the headline includes.
func (s Sweep) newNotes(row int, headline reported) []note {
	return slices.DeleteFunc(s.notesOn(&s.Rows[row]), func(n note) bool {
		repeatsMisses := n.ofMisses && slices.Contains(headline.misses, row)
		repeatsMargin := n.ofMargin && slices.Contains(headline.narrow, row)
		repeatsOverload := n.ofRate && headline.overloaded[row]
		return repeatsMisses || repeatsMargin || repeatsOverload
	})
}

// notes returns the lines that appear below the table, shortened to fit width. A note that all rows have appears once.
func (r *ranking) notes(width int) (lines []string) {
	_, headline := r.summary()
	const allRows = "each row"
	rowsWith := make(map[string]int)
	for _, i := range r.order {
		for _, note := range r.newNotes(i, headline) {
			rowsWith[note.line(allRows, width)]++
		}
	}

	names := r.namesIn(r.order)
	firstUneven := slices.IndexFunc(r.order, func(i int) bool { return r.Rows[i].imbalance() != "" })
	for n, i := range r.order {
		name := cmp.Or(names.keyed(i), r.label(&r.Rows[i]))
		for _, note := range r.newNotes(i, headline) {
			if note.ofShards && n != firstUneven {
				continue
			}

			common := note.line(allRows, width)
			isShared := len(r.order) > 1 && rowsWith[common] == len(r.order)
			if !isShared {
				lines = append(lines, note.line(name, width))
			} else if n == 0 {
				lines = append(lines, common)
			}
		}
	}
	return lines
}

// line formats the note, prefixed by the name of its row. A line that is too long is cut at a clause boundary or,
// failing that, truncated with "…". After a long name, the note needs a second line anyway, so it stays whole.
func (n note) line(name string, width int) string {
	// Actor names may contain any character, including newlines.
	text := report.OneLine(strings.TrimPrefix(name+": "+n.text, ": "))
	if n.whole || utf8.RuneCountInString(name) > nameWidthMax || utf8.RuneCountInString(text) <= width {
		return text
	}

	text = folded(text, width-1)[0]
	if at := max(strings.LastIndex(text, "; "), strings.LastIndex(text, ", wh")); at > len(name) {
		return text[:at]
	}
	return text + "…"
}

// skipped returns a line for each reason why rows were skipped.
func (s Sweep) skipped() (lines []string) {
	var reasons []string
	points := make(map[string][]string)
	for _, r := range s.Rows {
		if r.Skipped == "" {
			continue
		}
		if points[r.Skipped] == nil {
			reasons = append(reasons, r.Skipped)
		}
		points[r.Skipped] = append(points[r.Skipped], s.label(&r))
	}

	for _, reason := range reasons {
		lines = append(lines, fmt.Sprintf("skipped: %s (%s)", reason, strings.Join(points[reason], "; ")))
	}
	return lines
}

package report

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/mattn/go-isatty"

	"eddy/internal/base/lazy"
	"eddy/internal/base/prose"
	"eddy/internal/logformat/mistake"
	"eddy/internal/logformat/overload"
	"eddy/internal/workloadkit/caveat"
	"eddy/workload/checker"
)

// Terminal writes the report of a run: any mistakes in the nodes' code, any overload, the verdict, the runtime events
// of actors, a table of metrics, warnings, the evidence for any failure, the run's directory, and the verdict again as
// the last line. It returns an error only if writing to w fails.
func Terminal(w io.Writer, r checker.Results, meta Meta) error {
	r = r.Regrouped()
	p := newPage(w)
	p.mistakes(mistake.Merge(meta.Actors, r.Mistakes))
	storedBusy, warnings := caveat.CutBusy(meta.Warnings) // A stored run has only its warnings.
	if busy := cmp.Or(meta.Busy, storedBusy); busy != "" {
		p.Paragraph(p.doubt(caveat.BusyTitle)+": ", caveat.BusyTitle+": ", busy, "")
		p.section()
	}
	p.overload(r.Overloads, slices.Concat(meta.Actors, r.StrictFindings))
	p.headline(r, meta)
	if strings.Contains(meta.Cause, mistake.Silence) {
		p.Line("The nodes " + mistake.Silence)
	}
	p.actors(meta.Actors)

	invariants, rules, failures, protocol := splitProblems(r.Problems)
	p.problems("The run was stopped", invariants)
	rules = slices.Concat(rules, ofKind(r.Failures, checker.BlockedHandler), ofKind(r.Failures, checker.SharedMemory))
	p.problems("Violations of the rules for actors", rules)
	p.metrics(r, meta)
	p.errorsAndFaults(meta)
	if !meta.Interrupted && !stoppedEarly(r) {
		p.targets(r, meta)
	}

	p.strictFindings(r)
	p.warnings(r, warnings, meta.NodeOf)
	p.problems("Node failures", slices.Concat(foldExits(failures), ofKind(r.Failures, checker.DataRace)))
	p.problems("Protocol violations", protocol)
	if !meta.Interrupted {
		p.witnesses(r, meta.NodeOf)
	}

	p.cause(meta)
	p.files(meta)
	if meta.Disks != "" {
		p.Row("disks", meta.Disks)
	}
	for _, step := range meta.Next {
		p.Row(step.Purpose, step.Command)
	}
	p.lastLine(r, meta)
	return p.write(w)
}

// ofKind returns the failures of one kind. Panics need no section, because they are among the events of the actors.
func ofKind(failures []checker.Problem, kind string) []checker.Problem {
	return slices.DeleteFunc(slices.Clone(failures), func(p checker.Problem) bool { return p.Kind != kind })
}

// stoppedEarly reports whether a run was stopped before its end. Its metrics then count the requests that were cut off
// as failed, so they cannot be compared with targets.
func stoppedEarly(r checker.Results) bool {
	isInvariant := func(p checker.Problem) bool { return strings.HasPrefix(p.Kind, checker.InvariantPrefix) }
	return r.Stopped || r.Interrupted || slices.ContainsFunc(r.Problems, isInvariant)
}

// errorsAndFaults writes the rows that describe the error replies to clients and the injected faults.
func (p *Page) errorsAndFaults(meta Meta) {
	for _, summary := range meta.Errors {
		p.wrappedRow("error replies", summary)
	}

	p.lines("faults", meta.Faults)
	if len(meta.MessageFaults) > 0 {
		p.wrappedRow("message faults", strings.Join(meta.MessageFaults, ", "))
	}
	if meta.Stalls != "" {
		p.wrappedRow("actor stalls", meta.Stalls)
	}

	label := "power cuts"
	for _, line := range meta.PowerCuts {
		p.wrappedRow(label, line)
		label = ""
	}
}

// strictFindings writes a section for each finding that Maelstrom does not check.
func (p *Page) strictFindings(r checker.Results) {
	const title = "not checked by Maelstrom: "
	effect := ""
	if r.Verdict() != checker.Invalid {
		effect = " With --strict this makes the run invalid."
	}

	for _, finding := range r.StrictFindings {
		p.section()
		p.Paragraph(p.doubt(title), title, finding+"."+effect, "  ")
	}
}

// CouldNotRun writes the report of a run that produced no results, and gives the reason.
func CouldNotRun(w io.Writer, reason error, meta Meta) error {
	p := newPage(w)
	p.mistakes(mistake.Merge(meta.Actors, nil))
	p.overload(nil, meta.Actors)
	for i, line := range strings.Split(reason.Error(), "\n") {
		if i == 0 {
			line = p.Bad("COULD NOT RUN") + ": " + line
		} else if !strings.HasPrefix(line, " ") {
			line = "  " + line
		}
		p.Line(line)
	}

	p.actors(meta.Actors)
	p.warnings(checker.Results{}, meta.Warnings, nil)
	p.files(meta)
	p.section()
	p.Line(subject(meta) + ": " + p.Bad("could not run"))
	return p.write(w)
}

// Page collects the text of a report.
type Page struct {
	colours bool
	text    strings.Builder
}

// newPage returns an empty page. The page uses colours if w is a terminal and the user has not disabled them
// (https://no-color.org).
func newPage(w io.Writer) *Page {
	file, ok := w.(*os.File)
	return &Page{colours: ok && isatty.IsTerminal(file.Fd()) && Colours()}
}

func (p *Page) write(w io.Writer) error {
	_, err := io.WriteString(w, p.printable(p.text.String()))
	return err
}

// Line writes text as a single line. Newlines in the text are escaped.
func (p *Page) Line(text string) {
	p.text.WriteString(strings.ReplaceAll(strings.TrimRight(text, " "), "\n", `\n`))
	p.text.WriteByte('\n')
}

// StatusLine shows the progress of a run below its other output.
type StatusLine struct {
	To       io.Writer
	Terminal bool // To is a terminal, so the line is redrawn; otherwise each status gets a new line
	visible  bool
}

// Show displays a status, replacing the previous one on a terminal.
func (s *StatusLine) Show(status string) {
	if !s.Terminal {
		fmt.Fprintln(s.To, status)
		return
	}
	const noWrap, wrap = "\x1b[?7l", "\x1b[?7h"
	fmt.Fprint(s.To, clearLine+noWrap+status+wrap)
	s.visible = true
}

const clearLine = "\r\x1b[K"

// Clear removes the status from a terminal, to make room for other output.
func (s *StatusLine) Clear() {
	if s.visible {
		fmt.Fprint(s.To, clearLine)
	}
	s.visible = false
}

// section starts a new section with a blank line.
func (p *Page) section() { p.text.WriteByte('\n') }

const labelWidth = 17

// Row writes one row of the table of metrics. The label is padded before it is coloured, because escape codes have no
// width.
func (p *Page) Row(label, text string) {
	p.Line("  " + p.Faint(padded(label, labelWidth)) + " " + text)
}

// wrappedRow is like [Page.Row], but wraps a long text.
func (p *Page) wrappedRow(label, text string) {
	label = padded(label, labelWidth)
	p.Paragraph(p.Faint(label)+" ", label+" ", text, "  ")
}

// lines writes a row with several lines. They do not wrap, so that a search finds each one whole.
func (p *Page) lines(label string, lines []string) {
	for _, line := range lines {
		p.Row(label, line)
		label = ""
	}
}

func padded(text string, width int) string {
	return text + strings.Repeat(" ", max(0, width-utf8.RuneCountInString(text)))
}

func (p *Page) headline(r checker.Results, meta Meta) {
	switch {
	case meta.Running:
		p.Line(p.doubt("RUNNING") + ": no verdict, because the test has not finished yet")
	case meta.Interrupted:
		p.Line(p.doubt("INTERRUPTED") + ": no verdict, because the test did not finish")
	default:
		p.verdictLine(r)
	}

	run := subject(meta)
	if meta.Engine != "" {
		run += " on " + prose.EngineName(meta.Engine)
	}
	if len(meta.Flags) > 0 {
		run += ", " + meta.flagLine()
	}
	p.Line(p.Faint(run))
}

// verdictLine writes the verdict of a finished run with its reasons.
func (p *Page) verdictLine(r checker.Results) {
	verdict := p.verdict(r.Verdict(), strings.ToUpper(r.Verdict().String()))
	p.Line(verdict + ": " + Reasons(r) + beyond(r) + p.reservation(r))
}

// Conclusion writes the mistakes, the verdict and the cause of a finished run, in the words of the full report. If
// there is no cause, it writes the report's first problem instead. It returns an error only if writing to w fails.
func Conclusion(w io.Writer, r checker.Results) error {
	p := newPage(w)
	p.mistakes(r.Mistakes)
	p.verdictLine(r)
	if r.Cause != "" {
		p.Paragraph(p.strong("cause")+": ", "cause: ", r.Cause, "  ")
		return p.write(w)
	}

	invariants, rules, failures, protocol := splitProblems(r.Problems)
	if problems := slices.Concat(invariants, rules, failures, protocol); len(problems) > 0 {
		first := problems[0]
		first.Text = ClipRunes(first.Text, 2*stderrRunesMax)
		p.problemText(first, "  ")
	}
	return p.write(w)
}

// reservation returns a clause to append to a verdict that may be wrong. Otherwise it returns "".
func (p *Page) reservation(r checker.Results) string {
	if r.Doubt == "" {
		return ""
	}
	return "; " + p.doubt(OneLine(r.Doubt))
}

// beyond returns a clause to append to a valid verdict if Eddy found something that Maelstrom does not check.
// Otherwise it returns "".
func beyond(r checker.Results) string {
	if r.Verdict() != checker.Valid || len(r.StrictFindings) == 0 {
		return ""
	}
	return ", but with " + Plural(len(r.StrictFindings), "finding", "findings") + " that Maelstrom does not check"
}

func subject(meta Meta) string {
	if meta.Workload == "" {
		return "run"
	}
	return meta.Workload
}

func (p *Page) verdict(v checker.Verdict, text string) string {
	switch v {
	case checker.Valid:
		return p.good(text)
	case checker.Unknown:
		return p.doubt(text)
	}
	return p.Bad(text)
}

// mistakes writes the section about mistakes in the nodes' code. It precedes the verdict, because all that follows may
// be only their symptom.
func (p *Page) mistakes(sentences []string) {
	if len(sentences) == 0 {
		return
	}

	for _, text := range mistake.Shown(sentences) {
		p.Paragraph(p.doubt(mistake.Label)+": ", mistake.Label+": ", text, "")
	}
	p.section()
}

func (p *Page) actors(sentences []string) {
	sentences = slices.DeleteFunc(mistake.Without(sentences), overload.IsWait)
	if len(sentences) == 0 {
		return
	}

	p.section()
	p.Line("  " + p.strong("What the actors did"))
	for _, text := range sentences {
		p.Paragraph("", "", text, "    ")
	}
}

func (p *Page) metrics(r checker.Results, meta Meta) {
	p.section()
	if len(meta.Strategy) > 0 {
		p.Row("strategy", strings.Join(meta.Strategy, " "))
	}

	p.operations(r.Stats)
	p.Row("ok fraction", okFraction(r))
	p.latencies(r.Latencies)
	if r.Net != nil {
		p.network(r.Net)
	}

	if f, ok := r.Workload.(FigureWriter); ok {
		f.WriteFigures(p)
	}
}

// network writes the rows that count the messages, bytes and packets of a run.
func (p *Page) network(net *checker.Net) {
	if net.Servers.MsgsPerOp != nil {
		between := Figure(float64(*net.Servers.MsgsPerOp))
		total := Figure(float64(*net.All.MsgsPerOp))
		p.Row("messages per op", fmt.Sprintf("%s between nodes (%s messages), %s in total",
			between, Grouped(net.Servers.MsgCount), total))
	}

	if net.ServerBytesPerOp > 0 {
		p.Row("bytes per op", fmt.Sprintf("%s between nodes (%s bytes)",
			Figure(float64(net.ServerBytesPerOp)), Grouped(int(net.ServerBytes))))
	}
	if net.Packets > 0 {
		p.Row("connections", Grouped(net.Packets)+" data packets on connections that the nodes opened")
	}
}

// operations writes the outcomes of operations: one row for each kind if there are several, and one for the total.
func (p *Page) operations(s checker.Stats) {
	names := slices.Sorted(maps.Keys(s.ByF))
	if len(names) > 1 {
		for _, f := range names {
			p.Row(f, endings(s.ByF[f]))
		}
	}
	p.Row("operations", endings(s.Counts))
}

func (p *Page) latencies(l checker.Latencies) {
	for _, f := range slices.Sorted(maps.Keys(l)) {
		q := l[f]
		ms := func(x float64) string { return Figure(x) + " ms" }
		text := fmt.Sprintf("median %s   p95 %s   p99 %s   max %s",
			ms(q.MedianMs), ms(q.P95Ms), ms(q.P99Ms), ms(q.MaxMs))
		if q.PerSecond > 0 {
			text += fmt.Sprintf("   %s/s", Figure(q.PerSecond))
		}
		p.Row(f+" latency", text)
	}
}

// okFraction formats the fraction of operations that succeeded. Unlike the counts of outcomes, it includes the
// operations that were open when the run ended.
func okFraction(r checker.Results) string {
	text := Percent(r.Availability.OKFraction)
	if open := openOperations(r); open > 0 {
		text += ", counting " + Plural(open, "operation", "operations") + " that never ended"
	}
	return text
}

// openOperations returns the number of operations that were open when the run ended. It is derived from the fraction
// that succeeded, so it returns 0 if none did, or if there are too many for the precision of that fraction.
func openOperations(r checker.Results) int {
	const exactMax = 1 << 22
	if r.Availability.OKFraction == 0 || r.Stats.Count > exactMax {
		return 0
	}
	invoked := int(math.Round(float64(r.Stats.OKCount) / float64(r.Availability.OKFraction)))
	return max(0, invoked-r.Stats.Count)
}

func endings(c checker.Counts) string {
	return fmt.Sprintf("%7s ok  %5s failed  %5s unknown",
		Grouped(c.OKCount), Grouped(c.FailCount), Grouped(c.InfoCount))
}

// Quantiles writes a row of latencies, or nothing if q is nil.
func (p *Page) Quantiles(label string, q *checker.Quantiles) {
	if q == nil {
		return
	}
	ms := func(n int64) string { return Grouped(int(n)) + " ms" }
	p.Row(label, fmt.Sprintf("median %s   p95 %s   p99 %s   max %s",
		ms(q.MedianMs), ms(q.P95Ms), ms(q.P99Ms), ms(q.MaxMs)))
}

func (p *Page) targets(r checker.Results, meta Meta) {
	targets := meta.Targets
	if len(targets) == 0 {
		p.withoutPauses(r.WithoutPauses) // A stored run has these metrics, but no targets.
		return
	}

	p.section()
	if len(meta.ChangedFlags) > 0 {
		text := strings.Join(meta.ChangedFlags, " ") +
			". The run differs from the official command, so the targets do not affect the exit status."
		p.Paragraph(p.doubt("not the official flags")+": ", "not the official flags: ", text, "  ")
	}

	width := 0
	for _, t := range targets {
		width = max(width, utf8.RuneCountInString(bound(t)))
	}
	label := "targets"
	for _, t := range targets {
		metric, outcome := p.outcome(t, r)
		p.Row(label, fmt.Sprintf("%s  %9s  %s", padded(bound(t), width), metric, outcome))
		label = ""
	}
	if len(r.WithoutPauses) > 0 {
		p.Row("", "from a second run with --pauses never, because the first missed a target")
	}

	name, solved := Official(r, targets)
	switch {
	case name == "" || len(meta.ChangedFlags) > 0:
	case solved:
		p.Row("", name+" is solved")
	case !meta.Strict:
		p.Row("", name+" is not solved by this run")
	}
}

// withoutPauses writes the metrics of the second run, which has decided about the targets.
func (p *Page) withoutPauses(metrics []checker.Metric) {
	var parts []string
	for _, m := range metrics {
		parts = append(parts, strings.TrimSpace(m.Name+" "+Figure(m.Value)+" "+m.Unit))
	}
	if len(parts) > 0 {
		p.wrappedRow("targets", "checked in a second run with --pauses never: "+strings.Join(parts, ", "))
	}
}

// outcome formats the measured value of a target's metric, and whether the run met the target.
func (p *Page) outcome(t Target, r checker.Results) (metric, outcome string) {
	value, measured := t.Result(r)
	if !measured {
		return "-", p.doubt("not measured")
	}

	metric = Figure(value) + unitOf(t)
	switch {
	case !t.Met(r):
		return metric, p.Bad("missed")
	case value >= t.Below:
		return metric, p.good("met") + " by its allowance"
	}
	return metric, p.good("met")
}

// Official reports whether a run is valid and meets all targets but those that were added to an official challenge. It
// also returns the name of that challenge, or "" if no target was added.
func Official(r checker.Results, targets []Target) (name string, solved bool) {
	solved = r.Verdict() == checker.Valid
	for _, t := range targets {
		name = cmp.Or(name, t.AddedTo)
		if solved && t.AddedTo == "" {
			solved = t.Met(r)
		}
	}
	return name, solved
}

func bound(t Target) string {
	text := t.Name + " < " + Figure(t.Below) + unitOf(t)
	if t.SetBy != "" {
		text += " (" + t.SetBy + "'s target)"
	}
	return text
}

func unitOf(t Target) string {
	if t.Unit == "" {
		return ""
	}
	return " " + t.Unit
}

func (p *Page) warnings(r checker.Results, warnings []string, nodeOf func(int) string) {
	if w, ok := r.Workload.(Warner); ok {
		warnings = append(slices.Clone(warnings), w.Warnings(Locator{NodeOf: nodeOf})...)
	}
	if len(warnings) == 0 {
		return
	}

	p.section()
	for _, warning := range warnings {
		p.Paragraph(p.doubt("warning")+": ", "warning: ", warning, "  ")
	}
}

// splitProblems separates broken invariants, violations of the rules for actors, nodes that exited or made no progress,
// and violations of Maelstrom's protocol.
func splitProblems(all []checker.Problem) (invariants, rules, failures, protocol []checker.Problem) {
	for _, problem := range all {
		switch {
		case strings.HasPrefix(problem.Kind, checker.InvariantPrefix):
			invariants = append(invariants, problem)
		case problem.BreaksActorRule():
			rules = append(rules, problem)
		case problem.Kind == checker.Exit || problem.Kind == checker.NoProgress || problem.Suspected:
			failures = append(failures, problem)
		default:
			protocol = append(protocol, problem)
		}
	}
	return invariants, rules, failures, protocol
}

func (p *Page) problems(heading string, problems []checker.Problem) {
	if len(problems) == 0 {
		return
	}

	p.section()
	p.Line("  " + p.strong(heading))
	for _, problem := range problems {
		p.problem(problem)
	}
}

// problemText writes a problem without its details.
func (p *Page) problemText(problem checker.Problem, indent string) {
	title := strings.TrimSpace(problem.Node + " " + problem.Kind)
	p.Paragraph(p.Bad(title)+": ", title+": ", problem.Text, indent)
}

// problem writes a problem with its details.
func (p *Page) problem(problem checker.Problem) {
	p.problemText(problem, "    ")

	if problem.Line != "" {
		p.Line("      line      " + Clip(problem.Line))
	}
	if problem.Expected != "" {
		p.Paragraph("expected  ", "expected  ", problem.Expected, "      ")
	}
	for _, line := range problem.Stack {
		p.Line("      " + ClipRunes(OneLine(line), 2*stderrRunesMax)) // A line about a lock names two positions.
	}

	if len(problem.Stderr) == 0 {
		return
	}
	p.Line("      last lines on stderr:")
	for _, line := range problem.Stderr {
		p.Line("        " + ClipRunes(line, stderrRunesMax))
	}
}

// stderrRunesMax limits the number of runes shown from each line of stderr.
const stderrRunesMax = 160

func (p *Page) files(meta Meta) {
	logged := "discarded, because the run was not stored"
	if meta.Dir != "" || meta.Logged {
		p.section()
	}
	if meta.Dir != "" {
		p.Row("files", meta.Dir)
		logged = filepath.Join(meta.Dir, "node-logs")
	}
	if meta.Logged {
		p.Row("log lines", logged)
	}
}

// lastLine writes the last line of the report, which repeats the verdict.
func (p *Page) lastLine(r checker.Results, meta Meta) {
	p.section()
	if meta.Running {
		p.Line(subject(meta) + ": " + p.doubt("running") + ", no verdict")
		return
	}
	if meta.Interrupted {
		p.Line(subject(meta) + ": " + p.Bad("interrupted") + ", no verdict")
		return
	}

	switch r.Verdict() {
	case checker.Valid:
		p.Line(subject(meta) + ": " + p.good("valid") + beyond(r) + missedTargets(r, meta) + p.reservation(r))
	case checker.Unknown:
		const consequence = ", so the test has not passed"
		p.Line(subject(meta) + ": " + p.Bad("unknown") + consequence + overlooked(r) + p.reservation(r))
	case checker.Invalid:
		p.Line(subject(meta) + ": " + p.Bad("invalid") + overlooked(r) + p.reservation(r))
	default:
		p.Line(subject(meta) + ": " + p.Bad("could not run"))
	}
}

// overlooked returns a clause to append to a failed run's verdict if Maelstrom's is valid. Otherwise it returns "".
func overlooked(r checker.Results) string {
	if !caveat.IsOverlooked(r) {
		return ""
	}
	return ", although " + caveat.Overlooked
}

// missedTargets returns a clause to append to a valid verdict if the run missed any targets. Otherwise it returns "".
func missedTargets(r checker.Results, meta Meta) string {
	missed := MissedTargets(r, Meta{Targets: meta.Targets})
	if missed == 0 {
		return ""
	}

	conjunction := "but"
	if beyond(r) != "" {
		conjunction = "and"
	}
	text := fmt.Sprintf(", %s %d of %s missed", conjunction, missed, Plural(len(meta.Targets), "target", "targets"))
	if len(meta.ChangedFlags) > 0 {
		text += " with flags that are not official"
	} else if name, solved := Official(r, meta.Targets); solved {
		text += "; " + name + " is solved, because it has no such target"
	}
	return text
}

// MissedTargets counts the targets that a run has missed. It is 0 if the run did not use the official flags.
func MissedTargets(r checker.Results, meta Meta) int { return len(Missed(r, meta)) }

// Missed describes each target that the run missed, such as "max stable latency < 600 ms". A run that was stopped early
// has missed none.
func Missed(r checker.Results, meta Meta) (missed []string) {
	if stoppedEarly(r) {
		return nil
	}

	for _, t := range meta.Targets {
		if _, measured := t.Result(r); measured && !t.Met(r) && len(meta.ChangedFlags) == 0 {
			missed = append(missed, bound(t))
		}
	}
	return missed
}

// Paragraph writes a title followed by text, indented and wrapped at 96 columns. The argument bare is the title without
// colour codes, and is used to measure its width. A text of more than 3,000 bytes is shortened.
func (p *Page) Paragraph(title, bare, text, indent string) {
	lines := prose.Paragraph(bare, text, indent)
	lines[0] = indent + title + strings.TrimPrefix(lines[0], indent+bare)
	for _, line := range lines {
		p.Line(line)
	}
}

func (p *Page) paint(code, text string) string {
	if !p.colours || text == "" {
		return text
	}
	return "\x1b[" + code + "m" + text + "\x1b[0m"
}

// painted matches the escape codes that paint adds.
var painted = lazy.Regexp(`\x1b\[(?:[012]|1;3[123])m`)

// printable is like [Printable], but preserves the page's own colour codes.
func (p *Page) printable(text string) string {
	if !p.colours {
		return Printable(text)
	}

	var b strings.Builder
	at := 0
	for _, colour := range painted().FindAllStringIndex(text, -1) {
		b.WriteString(Printable(text[at:colour[0]]) + text[colour[0]:colour[1]])
		at = colour[1]
	}
	return b.String() + Printable(text[at:])
}

func (p *Page) good(text string) string { return p.paint("1;32", text) }

// Bad returns text in bold red if the page uses colours.
func (p *Page) Bad(text string) string    { return p.paint("1;31", text) }
func (p *Page) doubt(text string) string  { return p.paint("1;33", text) }
func (p *Page) strong(text string) string { return p.paint("1", text) }

// Faint returns text dimmed if the page uses colours.
func (p *Page) Faint(text string) string { return p.paint("2", text) }

// cause writes the first thing that went wrong, and the commands that show more detail.
func (p *Page) cause(meta Meta) {
	if meta.Cause == "" && len(meta.Commands) == 0 {
		return
	}

	p.section()
	p.Line("  " + p.strong("What went wrong first"))
	if meta.Cause != "" {
		p.Paragraph("", "", meta.Cause, "    ")
	}
	for _, command := range meta.Commands {
		p.Line("      " + command)
	}
}

package report

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"eddy/internal/base/lazy"
	"eddy/internal/logformat/crash"
	"eddy/internal/logformat/logline"
	"eddy/internal/workloadkit/conclusion"
	"eddy/internal/workloadkit/exits"
	"eddy/workload/checker"
)

// Reasons explains the verdict. For a valid run it returns a summary, and for any other run it lists everything that is
// wrong, the most serious first.
func Reasons(r checker.Results) string {
	if r.Verdict() == checker.Valid {
		if r.Workload == nil {
			return "no error found"
		}
		return r.Workload.Summary()
	}
	if r.Interrupted {
		return r.Unjudged
	}
	if r.SharedVariable != "" {
		return "the nodes share a variable, which " + r.SharedVariable + " writes"
	}

	all := reasonsOf(r)
	if len(all) == 0 {
		all.add("the results give no reason")
	}
	if onlyStatistics(r) {
		return strings.Join(all, "; ") + "; the operations that succeeded show no anomaly"
	}
	return strings.Join(all, "; ")
}

// reasonsOf lists everything that is wrong with a run that is not valid, the most serious first.
func reasonsOf(r checker.Results) reasonList {
	r = r.Regrouped()
	var all reasonList
	invariants, rules, failures, protocol := splitProblems(r.Problems)
	for _, p := range invariants {
		all.add(fmt.Sprintf("the invariant %q is broken", strings.TrimPrefix(p.Kind, checker.InvariantPrefix)))
	}

	verdict := checker.Valid
	if r.Workload != nil {
		verdict = r.Workload.Verdict()
	}
	if verdict == checker.Invalid {
		all.add(r.Workload.Reason())
	}

	exited := exits.List(failures, nil)
	all.addFailures(r.Failures, len(exited) > 0)

	stopped := r.Stopped || len(invariants) > 0
	if verdict != checker.Valid && verdict != checker.Invalid && !stopped {
		all.add(r.Workload.Reason())
	}
	all.add(r.Unjudged)
	all.addStatistics(r)

	if slices.ContainsFunc(failures, func(p checker.Problem) bool { return p.Kind == checker.NoProgress }) {
		all.add("requests kept failing although no fault was active")
	}
	if len(exited) > 0 {
		all.add(countExits(exited, failures))
	}
	if n := len(rules); n > 0 {
		all.add(Plural(n, "violation", "violations") + " of the rules for actors")
	}
	if n := len(protocol); n > 0 {
		all.add(Plural(n, "protocol violation", "protocol violations"))
	}

	// A run that ended early proves nothing, but the reason why it ended matters more.
	if len(exited)+len(protocol) > 0 {
		provesNothing := func(reason string) bool { return conclusion.Is(reason, conclusion.ProvesNothing) }
		if i := slices.IndexFunc(all, provesNothing); i >= 0 {
			all = append(slices.Concat(all[:i], all[i+1:]), all[i])
		}
	}
	return all
}

// reasonList holds the reasons for a verdict.
type reasonList []string

// add appends a reason, unless it is empty or an earlier reason draws a conclusion from the same fact. The workload and
// the test bench may both draw one.
func (l *reasonList) add(reason string) {
	sameFact := func(earlier string) bool { return conclusion.Covers(earlier, reason) }
	if reason != "" && !slices.ContainsFunc(*l, sameFact) {
		*l = append(*l, reason)
	}
}

// addFailures adds the first failure of each kind. If a node has exited, its exit names the fatal panic.
func (l *reasonList) addFailures(failures []checker.Problem, hasExits bool) {
	for i, p := range failures {
		text := strings.TrimSuffix(p.Text, ".")
		switch {
		case i > 0 && failures[i-1].Kind == p.Kind:
		case p.Kind == checker.DataRace:
			first, _, _ := strings.Cut(text, "; ")
			l.add("a data race: " + first)
		case p.Kind == checker.SharedMemory:
			send, _, _ := strings.Cut(text, ". ")
			l.add("a breach of the first rule for actors: " + send + ", and that memory was modified while it was shared")
		case p.Kind == checker.BlockedHandler, !hasExits:
			l.add(text)
		}
	}
}

// addStatistics adds a reason for each kind of operation that had to succeed and never did, and one if the availability
// is too low.
func (l *reasonList) addStatistics(r checker.Results) {
	for _, f := range slices.Sorted(maps.Keys(r.Stats.ByF)) {
		counts := r.Stats.ByF[f]
		if r.Stats.Valid == checker.Invalid && counts.Valid == checker.Invalid && !slices.Contains(r.MayFail, f) {
			l.add(fmt.Sprintf("0 of %s %s operations succeeded", Grouped(counts.Count), f))
		}
	}

	if r.Availability.Valid == checker.Invalid {
		l.add(fmt.Sprintf("only %s of the operations succeeded, below the required availability",
			Percent(r.Availability.OKFraction)))
	}
}

// countExits returns a phrase with the number of nodes that exited, and of those that then only stopped replying.
func countExits(exited []exits.Exit, failures []checker.Problem) string {
	nodes := make(map[string]bool)
	for _, exit := range exited {
		nodes[exit.Node] = true
	}
	text := Plural(len(nodes), "node", "nodes") + " exited"

	if i := slices.IndexFunc(failures, func(p checker.Problem) bool { return p.Kind == exits.KindSilence }); i >= 0 {
		text += fmt.Sprintf(", and %d more stopped replying", 1+len(failures[i].Others))
	}
	return text
}

// onlyStatistics reports whether the only problem is that no operation of some kind succeeded.
func onlyStatistics(r checker.Results) bool {
	if r.Workload == nil || r.Workload.Verdict() != checker.Valid {
		return false
	}
	hasOtherReason := r.Unjudged != "" || r.Availability.Valid == checker.Invalid || len(r.Problems)+len(r.Failures) > 0
	return r.Stats.Valid == checker.Invalid && r.Stats.OKCount > 0 && !hasOtherReason
}

// Plural formats a count with a singular or plural noun, such as "1 key" or "2,000 keys".
func Plural(n int, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return Grouped(n) + " " + many
}

// TypeOf returns "a string" or "a number" for a JSON value, which must be one of the two.
func TypeOf(value []byte) string {
	if value[0] == '"' {
		return "a string"
	}
	return "a number"
}

// Grouped formats an integer with commas between thousands.
func Grouped(n int) string {
	digits := strconv.Itoa(n)
	sign := ""
	if n < 0 {
		sign = "-"
		digits = digits[1:]
	}

	for i := len(digits) - 3; i > 0; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return sign + digits
}

// Figure formats a measurement with about three significant digits.
func Figure(x float64) string {
	switch {
	case x == float64(int64(x)):
		return Grouped(int(x))
	case x >= math.MaxInt:
		return strconv.FormatFloat(x, 'f', 0, 64)
	case x >= 100:
		return Grouped(int(math.RoundToEven(x)))
	case x >= 10:
		return strconv.FormatFloat(x, 'f', 1, 64)
	}
	return strconv.FormatFloat(x, 'f', 2, 64)
}

// Brief rounds a duration for display: to 10 µs if it is below 10 ms, and to 1 ms otherwise.
func Brief(d time.Duration) time.Duration {
	if d < 10*time.Millisecond {
		return d.Round(10 * time.Microsecond)
	}
	return d.Round(time.Millisecond)
}

// Percent formats a fraction as a percentage. It never rounds up to 100%.
func Percent(fraction float32) string {
	p := math.Round(float64(fraction)*10_000) / 100
	if fraction < 1 {
		p = min(p, 99.99)
	}
	return strconv.FormatFloat(p, 'f', -1, 64) + " %"
}

// clipRunesMax is the number of runes to which [Clip] truncates text.
const clipRunesMax = 60

// Printable escapes the characters that a terminal would interpret: control characters other than newline and tab, and
// bidirectional formatting characters.
func Printable(text string) string {
	if !strings.ContainsFunc(text, isInterpreted) {
		return text
	}

	var b strings.Builder
	for _, r := range text {
		if isInterpreted(r) {
			b.WriteString(strings.Trim(strconv.QuoteRuneToASCII(r), "'"))
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}

// isInterpreted reports whether [Printable] escapes r.
func isInterpreted(r rune) bool {
	switch {
	case r < 0x20:
		return r != '\n' && r != '\t'
	case r >= 0x7f && r < 0xa0: // DEL and the C1 control characters
		return true
	case r >= 0x202a && r <= 0x202e: // bidirectional embeddings and overrides
		return true
	}
	return r >= 0x2066 && r <= 0x2069 // bidirectional isolates
}

// colour matches ANSI colour sequences.
var colour = lazy.Regexp(`\x1b\[[0-9;:]*m`)

// NodeLine prepares a line of a node's output for display. It keeps the line's colours if colours is true and removes
// them otherwise. All other control sequences are escaped.
func NodeLine(line string, colours bool) string {
	if !strings.Contains(line, "\x1b[") {
		return Printable(line)
	}

	var b strings.Builder
	at := 0
	for _, found := range colour().FindAllStringIndex(line, -1) {
		b.WriteString(Printable(line[at:found[0]]))
		if colours {
			b.WriteString(line[found[0]:found[1]])
		}
		at = found[1]
	}

	b.WriteString(Printable(line[at:]))
	if colours && at > 0 {
		b.WriteString("\x1b[0m")
	}
	return b.String()
}

// Colours reports whether to use colours on a terminal (https://no-color.org).
func Colours() bool { return os.Getenv("NO_COLOR") == "" && os.Getenv("TERM") != "dumb" }

// OneLine is like [Printable], but also escapes newlines.
func OneLine(text string) string { return strings.ReplaceAll(Printable(text), "\n", `\n`) }

// Clip makes text printable on one line, and truncates it to 60 runes followed by "...".
func Clip(text string) string { return ClipRunes(text, clipRunesMax) }

// ClipRunes is like [Clip], but truncates to the given number of runes.
func ClipRunes(text string, runesMax int) string {
	text = strings.NewReplacer("\t", " ", "\n", `\n`).Replace(Printable(text))
	if utf8.RuneCountInString(text) <= runesMax {
		return text
	}
	return string([]rune(text)[:runesMax]) + "..."
}

// Tail is an [io.Writer] that keeps only the last bytes of a program's output, for use in a report.
type Tail struct{ text []byte }

// tailBytes is the amount of output that a [Tail] keeps. It is enough for the stack trace of a stack overflow in Java.
const tailBytes = 128 << 10

// Write appends text, and may discard all but the last 128 KiB. It never fails.
func (t *Tail) Write(text []byte) (int, error) {
	t.text = append(t.text, text...)
	if len(t.text) > 2*tailBytes {
		t.text = append(t.text[:0], t.text[len(t.text)-tailBytes:]...)
	}
	return len(text), nil
}

// Lines returns the last lines written, limited to the given number; see [LastLines].
func (t *Tail) Lines(most int) []string { return LastLines(t.text, most) }

// LastLines returns the last lines of text, limited to the given number, with stamps and colour codes removed. It skips
// blank lines, and the metrics that Eddy's nodes log every second.
func LastLines(text []byte, most int) []string {
	lines := crash.Unstamp(strings.Split(strings.ToValidUTF8(string(text), "\uFFFD"), "\n"))
	for i, line := range lines {
		lines[i] = colour().ReplaceAllString(line, "")
	}

	lines = slices.DeleteFunc(lines, func(l string) bool {
		isMetrics := strings.Contains(l, `,"event":"metrics","node":`) && logline.FromRuntime([]byte(l))
		return strings.TrimSpace(l) == "" || isMetrics
	})
	return lines[max(0, len(lines)-most):]
}

// ExitStatus returns the exit status for a command: 0 for a valid run, 1 for an invalid or unknown one, and 2 if there
// are no results.
func ExitStatus(r checker.Results) int {
	switch r.Verdict() {
	case checker.Valid:
		return 0
	case checker.Invalid, checker.Unknown:
		return 1
	}
	return 2
}

// WriteJSON writes the results to a file as JSON, with Maelstrom's keys.
func WriteJSON(path string, r checker.Results) error {
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode(r); err != nil {
		return fmt.Errorf("write results to %s: %w", path, err)
	}

	if err := os.WriteFile(path, text.Bytes(), 0o644); err != nil {
		return fmt.Errorf("write results: %w", err)
	}
	return nil
}

package cluster

import (
	"bytes"
	"cmp"
	"fmt"
	"strings"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/internal/cluster/network"
	"eddy/workload"
	"eddy/workload/checker"
)

// These are the kinds of findings about nodes.
const (
	kindMalformedLine  = "malformed line"
	kindUnknownAddress = "unknown address"
	kindClosedOutput   = "closed stdout"
	kindForeignSource  = "foreign source"
	KindMalformedReply = "malformed reply"
	kindUnserved       = "unknown request"
	KindRemark         = "unusual reply"
)

// KindAlteredReply is the kind of problem in which a reply echoes operations
// that differ from the requested ones.
const KindAlteredReply = checker.AlteredReply

// These values of [Finding.About] identify the warnings that matter to the explanation of a failure.
const (
	AboutSharedLine   = "shared line"             // a line contained a second message, which was lost
	AboutForeignReply = "request of another node" // a node replied to a request that another node had received
)

// AboutLateReply is the [checker.Problem.About] of a reply to a client that had already given up.
const AboutLateReply = "late reply"

// Finding describes a mistake that a node made. It is either a problem, which
// makes the run invalid, or a warning, if Maelstrom tolerates the mistake.
type Finding struct {
	Kind     string
	About    string // distinguishes a node's findings of the same kind; if empty, What is used instead
	detail   string // becomes [checker.Problem.About] unless this is a warning; it does not affect merging
	node     string
	What     string // a clause whose subject is the node, such as "printed ..."
	Line     []byte
	Expected string
	Since    time.Duration // when the mistake began, if it was noticed only later
	Warning  bool
	Ignored  bool     // whether Maelstrom silently ignores the mistake
	stderr   []string // last lines of stderr before the node exited
	others   []string // nodes with the same finding

	first       time.Duration
	afterFirst  bool // whether first is only the earliest possible time
	othersFirst []time.Duration
	count       int
}

const (
	findingLineBytesMax = 300  // maximum length of an output line that a finding quotes
	findingsMax         = 1000 // findings beyond this limit are counted but not stored
)

// findings collects the findings of a run. A repeated finding is stored once,
// with a count.
type findings struct {
	clock   network.Clock
	List    []*Finding
	byKey   map[string]*Finding
	omitted int
}

func (l *findings) Add(n *Node, f Finding) {
	f.node = n.ID
	key := f.node + " " + f.key()
	if known := l.byKey[key]; known != nil {
		known.count++
		return
	}
	if len(l.List) == findingsMax {
		l.omitted++
		return
	}

	if l.byKey == nil {
		l.byKey = make(map[string]*Finding)
	}
	f.first = l.clock.Now()
	f.count = 1
	f.Line = bytes.Clone(f.Line) // The line may be borrowed.
	l.byKey[key] = &f
	l.List = append(l.List, &f)
}

// AddReply adds the findings about n's reply to a request of the given type, from the completion that it has caused.
func (l *findings) AddReply(n *Node, request string, done workload.Completion) {
	if done.Remark != "" {
		f := Finding{Kind: KindRemark, About: request, Warning: true, What: done.Remark + "; Maelstrom accepts this"}
		if strings.Contains(done.Remark, "Maelstrom") {
			f.About = request + " under Maelstrom"
			f.What = done.Remark
		}
		l.Add(n, f)
	}
	if done.Malformed != nil {
		l.Add(n, malformedReply(request, done.Malformed))
	}
}

// malformedReply returns a finding for a reply that is malformed or contains operations other than those requested.
func malformedReply(request string, m *workload.MalformedError) Finding {
	defects := strings.Join(m.Faults, "; ")
	if m.Altered {
		return Finding{
			Kind:     KindAlteredReply,
			About:    "altered",
			Line:     m.Body,
			Expected: "a reply that repeats the requested operations, with the reads filled in",
			What: fmt.Sprintf("replied to a %s with operations that differ from those requested, "+
				"so the outcome is unknown: %s", request, defects),
		}
	}

	// Replies with the same defects are grouped into one finding, regardless of the values they contain.
	kind := request + " "
	for _, fault := range m.Faults {
		field, quoted, _ := strings.Cut(fault, " is ")
		kind += field
		if quoted == "missing" {
			kind += " missing"
		}
		kind += ";"
	}

	return Finding{
		Kind:     KindMalformedReply,
		About:    kind,
		Line:     m.Body,
		Warning:  true,
		Expected: m.Want.String(),
		What:     fmt.Sprintf("sent a malformed reply to %s, so the outcome is unknown: %s", request, defects),
	}
}

func (f *Finding) began() time.Duration { return cmp.Or(f.Since, f.first) }

// key returns a string that is the same for equivalent findings, even if they
// concern different nodes.
func (f *Finding) key() string {
	if f.About != "" {
		return f.Kind + " " + f.About
	}
	return f.Kind + " " + f.What
}

// merged returns the findings, merging those that are equivalent across nodes
// into the first of them.
func (l *findings) merged() []*Finding {
	var all []*Finding
	first := make(map[string]*Finding)
	for _, f := range l.List {
		if same := first[f.key()]; same != nil && same.Warning == f.Warning {
			same.others = append(same.others, f.node)
			same.othersFirst = append(same.othersFirst, f.began())
			continue
		}

		each := *f
		first[f.key()] = &each
		all = append(all, &each)
	}
	return all
}

// text formats the finding as a sentence that omits its subject, the node.
func (f *Finding) text() string {
	text := fmt.Sprintf("%s (at %.3f s)", f.What, f.first.Seconds())
	switch {
	case f.count > 1:
		text = fmt.Sprintf("%s (%d times, first at %.3f s)", f.What, f.count, f.first.Seconds())
	case f.afterFirst || f.Kind == KindSilence: // A silence is recorded at the end, and its text says when it began.
		text = f.What
	}

	if len(f.others) > 0 {
		text += "; " + nodeList(f.others) + " did the same"
	}
	return text + "."
}

const nodesNamedMax = 4

func nodeList(nodes []string) string {
	if len(nodes) > nodesNamedMax {
		return fmt.Sprintf("%d other nodes", len(nodes))
	}
	return strings.Join(nodes, ", ")
}

func (f *Finding) shownLine() string { return jsontext.Abbreviate(f.Line, findingLineBytesMax) }

// Problems returns the findings that make the run invalid or, if tolerated is
// true, the findings that Maelstrom tolerates.
func (l *findings) Problems(tolerated bool) []checker.Problem {
	var problems []checker.Problem
	for _, f := range l.merged() {
		if f.Warning != tolerated {
			continue
		}

		p := checker.Problem{
			Node:        f.node,
			Kind:        f.Kind,
			Line:        f.shownLine(),
			Expected:    f.Expected,
			Text:        f.text(),
			Others:      f.others,
			Stderr:      f.stderr,
			First:       f.began(),
			OthersFirst: f.othersFirst,
			AfterFirst:  f.afterFirst,
			About:       f.detail,
		}
		if tolerated {
			p.About = f.About
		}
		problems = append(problems, p)
	}
	return problems
}

// MalformedReplies returns the number of malformed replies to clients, and a description of the first.
func (l *findings) MalformedReplies() (first string, count int) {
	for _, f := range l.List {
		if f.Kind != KindMalformedReply {
			continue
		}
		count += f.count
		if first == "" {
			first = f.node + " " + f.text()
		}
	}
	return first, count
}

// Warnings returns the findings that Maelstrom tolerates, as text.
func (l *findings) Warnings() []string {
	var warnings []string
	for _, f := range l.merged() {
		if f.Warning {
			warnings = append(warnings, f.paragraph(f.node))
		}
	}
	if l.omitted > 0 {
		warnings = append(warnings, fmt.Sprintf("%d more findings are not listed.", l.omitted))
	}
	return warnings
}

// paragraph formats the finding with all its details.
func (f *Finding) paragraph(subject string) string {
	text := subject + " " + f.text()
	if f.Ignored {
		text += " Maelstrom ignores this."
	}
	if len(f.stderr) > 0 {
		text += " Last lines on stderr:\n  " + strings.Join(f.stderr, "\n  ")
	}
	if len(f.Line) > 0 {
		text += " Line: " + f.shownLine() + "."
	}
	if f.Expected != "" {
		text += " Expected: " + f.Expected + "."
	}
	return text
}

// last describes the latest finding about node, referring to the node as "it".
// It returns "" if there is none.
func (l *findings) last(node string) string {
	for i := len(l.List) - 1; i >= 0; i-- {
		if l.List[i].node == node {
			return l.List[i].paragraph("it")
		}
	}
	return ""
}

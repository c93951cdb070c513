package model

import (
	"os"
	"path/filepath"
	"strings"

	"eddy/workload/report"
)

// PrefixDir is the subdirectory of a stored run that holds its traced prefix: a traced rerun of only its beginning.
const PrefixDir = "traced-start"

// PrefixWarning is the warning with which the views show a traced prefix.
const PrefixWarning = "This trace covers only the start of its run, " +
	"so what does not happen in it may have happened later."

// EndsEarly reports whether the files stop before the run did, so that they cannot show that something never happened.
// That holds for a traced prefix, and for a run whose later messages were only sampled.
func (m *Run) EndsEarly() bool {
	m.readJournal() // This finds the point at which the sampling began.
	return m.Manifest().Prefix || m.Files().Sampled > 0
}

// Omissions returns a clause that says what the files omit from the time that they cover: records of the nodes,
// messages of the network, or both. It is empty if nothing shows that they omit anything.
func (m *Run) Omissions() (string, error) {
	var clauses []string
	gaps, err := m.Gaps()
	if gaps != "" {
		clauses = append(clauses, gaps)
	}

	m.readJournal() // This finds the point at which the sampling began.
	if from := m.Files().Sampled; from > 0 {
		clauses = append(clauses, "only a sample of the messages was recorded from "+report.Seconds(from)+" on")
	}
	return strings.Join(clauses, ", and "), err
}

// MayOmitReply reports whether the client of a request may have received a reply that the journal does not have,
// because the sampling of messages began while the request was open.
func (m *Run) MayOmitReply(q *Request) bool {
	from := m.Files().Sampled
	hasTimedOut := q.Op != nil && q.Op.LastRequest == q && q.Error == Timeout // The history shows that.
	return from > 0 && q.Ended >= from && !q.HasReply() && !hasTimedOut
}

// IsUnfinished reports whether the run was interrupted or is still running.
func (m *Run) IsUnfinished() bool { return m.Ending().IsUnfinished() }

// TracedPrefix returns the directory of the traced prefix of a run that has no trace of its own, or "".
func (m *Run) TracedPrefix() string {
	files := m.Files()
	if files.Dir == "" || !files.Untraced() {
		return ""
	}
	dir := filepath.Join(files.Dir, PrefixDir)
	if _, err := os.Stat(dir); err != nil {
		return ""
	}
	return dir
}

// WhyUntraced returns the beginning of a sentence that says why an untraced run has no records.
func (m *Run) WhyUntraced() string {
	if m.TracedPrefix() != "" {
		return "The nodes' records are in " + PrefixDir
	}
	return "The nodes recorded nothing"
}

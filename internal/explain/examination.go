package explain

import (
	"fmt"
	"io"
	"strings"
	"time"

	"eddy/internal/cluster/action"
	"eddy/workload/report"
)

// ExaminationFile is the file in a run's directory that holds the result of
// `eddy cause`. The diagram of the run reads it.
const ExaminationFile = "cause.json"

// Examination is the content of [ExaminationFile]: a failure, and the moment at which it became inevitable.
type Examination struct {
	Failure string `json:"failure"`
	Inevitable
	Decisions []Decision `json:"decisions"` // the last decisions before the failure became inevitable, latest first
}

// Decision is an event in a run that could turn out differently with another
// seed.
type Decision struct {
	At   time.Duration `json:"at_ns"`
	Text string        `json:"text"`
	rank action.Weight // orders decisions at the same time by severity, most severe first
}

// Print writes the examination in human-readable form.
func (f *Examination) Print(to io.Writer) {
	fmt.Fprintln(to, f.Inevitable)
	if f.From.At > 0 && len(f.Decisions) > 0 {
		fmt.Fprintln(to, "\nLast events before it:")
		for _, d := range f.Decisions {
			fmt.Fprintf(to, "  %9.3f s  %s\n", d.At.Seconds(), report.OneLine(d.Text))
		}
	}

	fmt.Fprintln(to, "\nFutures that fail, by the moment from which they differ:")
	for _, m := range f.Curve {
		bar := strings.Repeat("#", 24*m.Failing/max(m.Futures, 1))
		fmt.Fprintf(to, "  %9.3f s  %-24s %d of %d\n", m.At.Seconds(), bar, m.Failing, m.Futures)
	}
}

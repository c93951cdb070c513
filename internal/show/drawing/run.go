package drawing

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"eddy/internal/base/textfile"
	"eddy/internal/explain"
	"eddy/internal/show/picture"
	"eddy/internal/stored"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/caveat"
	"eddy/trace"
	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// Of draws a run, including its verdict and the findings of `eddy cause`.
func Of(run *model.Run, part Span, workloads workload.Workloads) (*picture.Page, error) {
	page, isEmpty, err := draw(run, part)
	if err != nil {
		return nil, err
	}

	page.Title, page.Verdict = VerdictOf(run.Files(), workloads)
	couldNotRun := page.Verdict.Word == "" && page.Verdict.Cause != "" // The page then at least shows the reason.
	if isEmpty && !couldNotRun {
		return nil, errors.New("there is nothing to draw. " + run.HowToTrace())
	}
	if err := markHolds(page, run, part); err != nil {
		return nil, err
	}
	if dir := run.Files().Dir; dir != "" {
		err = MarkFutures(page, dir, part)
	}
	return page, err
}

// VerdictOf returns a run's title, which is derived from its path in the store,
// and its verdict.
func VerdictOf(run *trace.Run, workloads workload.Workloads) (title string, v picture.Verdict) {
	if run.Dir == "" {
		return strings.Join(run.Logs, " "), v
	}

	name := filepath.Base(filepath.Dir(run.Dir))
	title = name + " " + filepath.Base(run.Dir)
	r, err := stored.Results(run.Dir, workloads)
	if err != nil {
		v.Cause = stored.New("", workloads).At(run.Dir).Cause
		return title, v
	}
	v = picture.Verdict{Word: r.Verdict().String(), Reason: report.Reasons(r), Cause: r.Cause}
	doubts := caveat.OfStored(r, model.Of(run).Manifest().Warnings)
	if r.Doubt != "" {
		doubts = append(doubts, r.Doubt)
	}
	v.Doubt = strings.Join(doubts, "; ")
	if r.Verdict() != checker.Invalid {
		return title, v
	}

	v.Heading, v.Total = r.Workload.WitnessTitle()
	for _, value := range concerned(r) {
		if len(v.Values) == concernedMax {
			break
		}
		if text := string(value); len(text) <= concernedBytesMax && !slices.Contains(v.Values, text) {
			v.Values = append(v.Values, text)
		}
	}
	v.Total = max(v.Total, len(v.Values))
	return title, v
}

// These constants limit the number and the length of the values that a diagram
// lists.
const (
	concernedMax      = 1000
	concernedBytesMax = 60
)

// concerned returns the values involved in a failure. It uses the values that
// the workload names or, if there are none, the witnesses' values.
func concerned(r checker.Results) []json.RawMessage {
	if naming, names := r.Workload.(checker.FailedValuer); names {
		if values := naming.FailedValues(); len(values) > 0 {
			return values
		}
	}
	var values []json.RawMessage
	for _, w := range r.Witnesses {
		values = append(values, w.Value)
	}
	return values
}

// forksShade is the kind of shade that marks failing forked runs in a diagram.
const forksShade = "futures"

// MarkFutures annotates a run's diagram with the number of forked runs that fail at
// each time, and with the time from which all of them fail. It does nothing if
// `eddy cause` has not examined the run.
func MarkFutures(page *picture.Page, dir string, part Span) error {
	text, err := textfile.ReadFile(filepath.Join(dir, explain.ExaminationFile), textfile.ReportBytesMax)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var c explain.Examination
	if err == nil {
		err = json.Unmarshal(text, &c)
	}
	if err != nil {
		return fmt.Errorf("read the result of eddy cause: %w", err)
	}

	until := page.End
	if part.To > 0 {
		until = part.To
	}
	mark := func(from, to time.Duration, format string, args ...any) {
		from = max(from, part.From)
		to = min(to, until)
		if from < to {
			page.Shade(picture.Shade{Kind: forksShade, From: from, To: to, Label: fmt.Sprintf(format, args...)})
		}
	}

	for i, m := range c.Curve {
		if m.At >= c.From.At {
			break
		}
		to := c.From.At
		if i+1 < len(c.Curve) {
			to = min(to, c.Curve[i+1].At)
		}
		mark(m.At, to, "%d of %d futures fail", m.Failing, m.Futures)
	}

	if c.From.Futures > 1 {
		mark(c.From.At, until, "inevitable from %.3f s on: all futures fail", c.From.At.Seconds())
	}
	return nil
}

package challenges

import (
	"fmt"
	"slices"
	"strings"
)

// Summary returns a line that reports how many challenges were solved, and then lists those that need attention. all is
// the total number of challenges.
func Summary(rows []Row, all int) string {
	const failed = "failed"
	remarks := []string{failed}
	listed := make(map[string][]string) // the challenges for each remark
	verdict := "valid and within their targets"

	for _, r := range rows {
		if r.hasFailed() {
			listed[failed] = append(listed[failed], r.Challenge)
		} else if r.Status != 0 { // It has missed an unofficial target.
			verdict = "solved"
		}
		for _, remark := range r.remarks() {
			if !slices.Contains(remarks, remark) {
				remarks = append(remarks, remark)
			}
			listed[remark] = append(listed[remark], r.Challenge)
		}
	}

	solved := len(rows) - len(listed[failed])
	text := fmt.Sprintf("glomers: %d of %d challenges %s", solved, len(rows), verdict)
	if len(rows) < all {
		text = fmt.Sprintf("glomers: interrupted after %d of %d challenges, %d of them %s",
			len(rows), all, solved, verdict)
	}
	for _, remark := range remarks {
		if numbers := slices.Compact(listed[remark]); len(numbers) > 0 {
			text += "; " + remark + ": " + strings.Join(numbers, ", ")
		}
	}
	return text
}

func (r *Row) hasFailed() bool { return r.Status != 0 && !r.Solved }

// remarks returns the phrases under which the summary lists a row, apart from its failure. It may repeat a phrase.
func (r *Row) remarks() (all []string) {
	if !r.hasFailed() {
		if r.Status != 0 {
			all = append(all, r.missedUnofficial())
		}
		for _, f := range r.findings {
			all = append(all, f.Kind)
		}
	}

	if r.FindingCommand != "" { // A row that was decoded from JSON has no list of findings.
		all = append(all, ofFurtherSeed)
	}
	if r.Status == 0 && len(r.Untested) > 0 {
		all = append(all, "not fully tested")
	}
	if len(r.ChangedFlags) > 0 {
		all = append(all, "differing from the official command")
	}
	return all
}

// missedUnofficial returns the remark for a solved challenge that has missed targets.
func (r *Row) missedUnofficial() string {
	var bounds []string
	for _, t := range r.missed {
		bounds = append(bounds, bound(t))
	}
	switch len(bounds) {
	case 0: // The caller has made the row itself.
		return "missed only an unofficial target"
	case 1:
		return "missed only an unofficial target (" + bounds[0] + ")"
	}
	return "missed only unofficial targets (" + strings.Join(bounds, ", ") + ")"
}

package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"eddy/internal/logformat/overload"
	"eddy/workload/checker"
)

// These limit the length of the section about overload.
const (
	overloadReasonsShown = 3
	overloadNodesShown   = 5
	reasonRunesMax       = 160
)

// overload writes the section with which the report of an overloaded cluster begins. If no request was rejected, the
// section consists of those sentences in actors that describe input that waited for a long time.
func (p *Page) overload(all []checker.Overload, actors []string) {
	const title = "OVERLOADED"
	var paragraphs []string
	if len(all) > 0 {
		paragraphs = describeOverloads(all, actors)
	} else {
		paragraphs = slices.DeleteFunc(slices.Clone(actors), func(text string) bool { return !overload.IsWait(text) })
	}
	if len(paragraphs) == 0 {
		return
	}

	p.Paragraph(p.doubt(title)+": ", title+": ", paragraphs[0], "")
	for _, text := range paragraphs[1:] {
		p.Paragraph("", "", text, "  ")
	}
	p.section()
}

// describeOverloads returns a summary, followed by a paragraph for each of the most frequent reasons. actors
// holds the report's sentences about actors, one of which may say that a busy actor blocks.
func describeOverloads(all []checker.Overload, actors []string) []string {
	paragraphs := []string{summarizeOverloads(sumOverloads(all))}

	reasons := groupOverloads(all, func(o checker.Overload) string { return o.Reason })
	var remedies []string
	outage := false
	for _, same := range reasons[:min(len(reasons), overloadReasonsShown)] {
		text := fmt.Sprintf("%s: %s.", rejectionsByNode(same), ClipRunes(same[0].Reason, reasonRunesMax))
		if cause, ok := overload.ParseCause(same[0].Reason); ok {
			if cause.Type != "" && sumOverloads(same).AfterFault {
				outage = true
			}
			if remedy := cause.Advice(actors); !slices.Contains(remedies, remedy) {
				text += " " + remedy
				remedies = append(remedies, remedy)
			}
		}
		paragraphs = append(paragraphs, text)
	}

	if len(reasons) > overloadReasonsShown {
		rest := reasons[overloadReasonsShown:]
		rejected := Grouped(sumOverloads(slices.Concat(rest...)).Rejected)
		text := fmt.Sprintf("%s for %s.", rejected, Plural(len(rest), "other reason", "other reasons"))
		paragraphs = append(paragraphs, text)
	}
	if outage {
		paragraphs = append(paragraphs, "Faults had been injected by then. "+
			"Requests also take too long during and after an outage, whatever the load.")
	}
	return paragraphs
}

// summarizeOverloads describes how many requests were rejected in total, and when.
func summarizeOverloads(total checker.Overload) string {
	summary := fmt.Sprintf("%s rejected with error 11 %s.",
		Plural(total.Rejected, "request was", "requests were"), overloadPeriod(total))
	if total.Final > 0 {
		summary += fmt.Sprintf(" That includes %s in the final phase.", Grouped(total.Final))
	}
	if total.Unknown > 0 {
		summary += " A rejected request has no effect, but this workload counts its outcome as unknown."
	}
	return summary
}

// sumOverloads combines the counts and the periods of at least one overload.
func sumOverloads(all []checker.Overload) checker.Overload {
	sum := all[0]
	for _, o := range all[1:] {
		sum.Rejected += o.Rejected
		sum.Unknown += o.Unknown
		sum.Final += o.Final
		sum.First = min(sum.First, o.First)
		sum.Last = max(sum.Last, o.Last)
		sum.AfterFault = sum.AfterFault && o.AfterFault
	}
	return sum
}

// groupOverloads groups overloads by a key. The group with the most rejections comes first.
func groupOverloads(all []checker.Overload, key func(checker.Overload) string) (groups [][]checker.Overload) {
	index := make(map[string]int)
	counts := make(map[string]int)
	for _, o := range all {
		k := key(o)
		if _, known := index[k]; !known {
			index[k] = len(groups)
			groups = append(groups, nil)
		}
		groups[index[k]] = append(groups[index[k]], o)
		counts[k] += o.Rejected
	}

	slices.SortStableFunc(groups, func(a, b []checker.Overload) int {
		return cmp.Compare(counts[key(b[0])], counts[key(a[0])])
	})
	return groups
}

func overloadPeriod(o checker.Overload) string {
	if o.First == o.Last {
		return "at " + Seconds(o.First)
	}
	return "between " + Seconds(o.First, o.Last) + " and " + Seconds(o.Last, o.First)
}

// rejectionsByNode lists the nodes with the most rejections, as in "70 by n1, 30 by n0".
func rejectionsByNode(all []checker.Overload) string {
	nodes := groupOverloads(all, func(o checker.Overload) string { return o.Node })
	var parts []string
	for _, same := range nodes[:min(len(nodes), overloadNodesShown)] {
		parts = append(parts, Grouped(sumOverloads(same).Rejected)+" by "+Clip(cmp.Or(same[0].Node, "a node")))
	}

	if len(nodes) > overloadNodesShown {
		rest := nodes[overloadNodesShown:]
		rejected := Grouped(sumOverloads(slices.Concat(rest...)).Rejected)
		parts = append(parts, rejected+" by "+Plural(len(rest), "other node", "other nodes"))
	}
	return strings.Join(parts, ", ")
}

package prose

import (
	"fmt"
	"slices"
	"strings"
)

// Suggest returns the end of an error about an unknown name: the most similar known name, if one is similar, and the
// list of all.
func Suggest(name string, known []string) string {
	if near := Nearest(name, known); near != "" {
		return fmt.Sprintf("; did you mean %s? The choices are %s", near, strings.Join(known, ", "))
	}
	return "; choose one of " + strings.Join(known, ", ")
}

// Nearest returns the known name with the smallest edit distance, or "" if that is more than a third of its length.
func Nearest(name string, known []string) string {
	best := ""
	distance := 0
	for _, k := range known {
		d := edits(name, k)
		isSimilar := d <= (len(k)+2)/3
		if isSimilar && (best == "" || d < distance) {
			best = k
			distance = d
		}
	}
	return best
}

// Misspelt returns the known name that is one edit away, or "".
func Misspelt(name string, known []string) string {
	if i := slices.IndexFunc(known, func(k string) bool { return edits(name, k) == 1 }); i >= 0 {
		return known[i]
	}
	return ""
}

// edits returns the optimal string alignment distance: the least number of insertions, deletions, replacements and
// swaps of neighbours that turn a into b.
func edits(a, b string) int {
	rows := make([][]int, len(a)+1)
	for i := range rows {
		rows[i] = make([]int, len(b)+1)
		rows[i][0] = i
	}
	for j := range rows[0] {
		rows[0][j] = j
	}

	for i := 1; i <= len(a); i++ {
		for j := 1; j <= len(b); j++ {
			cost := 1
			if a[i-1] == b[j-1] {
				cost = 0
			}
			rows[i][j] = min(rows[i-1][j]+1, rows[i][j-1]+1, rows[i-1][j-1]+cost)
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				rows[i][j] = min(rows[i][j], rows[i-2][j-2]+1)
			}
		}
	}

	return rows[len(a)][len(b)]
}

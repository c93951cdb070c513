package cli

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"eddy/cli/program"
)

// suited adapts a help text to the program. It fills in the program's workloads, and rewrites the examples to use the
// program's name and one of its services.
func suited(p *program.Program, text, program string) string {
	text = strings.ReplaceAll(text, "{workloads}", strings.Join(p.Workloads.Names(), ", "))
	if program != "eddy" {
		text = strings.ReplaceAll(text, "  eddy ", "  "+program+" ")
	}
	if names := p.Workloads.Names(); !slices.Contains(names, "broadcast") {
		ofChallenge := regexp.MustCompile(`(?m)^  .* --(challenge|only) .*\n`)
		text = align(strings.ReplaceAll(ofChallenge.ReplaceAllString(text, ""), " broadcast", " "+names[0]), program)
	}
	return reflowed(text)
}

// reflowed wraps the paragraphs of a help text. Indented lines stay as they are.
func reflowed(text string) string {
	var lines []string
	open := false // more words may be appended to the last line
	for _, line := range strings.Split(text, "\n") {
		if line == "" || line[0] == ' ' {
			lines, open = append(lines, line), false
			continue
		}
		for _, word := range strings.Fields(line) {
			last := len(lines) - 1
			if open && utf8.RuneCountInString(lines[last])+1+utf8.RuneCountInString(word) <= helpWidth {
				lines[last] += " " + word
				continue
			}
			lines, open = append(lines, word), true
		}
	}
	return strings.Join(lines, "\n")
}

// align lines up the descriptions that follow the example commands in one column.
func align(long, program string) string {
	lines := strings.Split(long, "\n")
	width := 0
	split := func(line string) (example, comment string, ok bool) {
		if !strings.HasPrefix(line, "  "+program+" ") {
			return "", "", false
		}
		example, comment, ok = strings.Cut(line[2:], "  ")
		return example, strings.TrimSpace(comment), ok
	}
	for _, line := range lines {
		if example, _, ok := split(line); ok {
			width = max(width, len(example))
		}
	}
	for i, line := range lines {
		if example, comment, ok := split(line); ok {
			lines[i] = fmt.Sprintf("  %-*s  %s", width, example, comment)
		}
	}
	return strings.Join(lines, "\n")
}

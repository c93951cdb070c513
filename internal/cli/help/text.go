package help

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/spf13/pflag"

	"eddy/internal/base/prose"
	"eddy/internal/cli/program"
)

// Suited adapts a help text to the program. It fills in the program's workloads, and rewrites the examples to use the
// program's name and one of its services.
func Suited(p *program.Program, text, program string) string {
	names := p.Workloads.Names()
	text = strings.ReplaceAll(text, "{workloads}", strings.Join(names, ", "))

	hasBroadcast := slices.Contains(names, "broadcast")
	if program != "eddy" || !hasBroadcast {
		// Another program has its own actors, so only the pattern for all actors is sure to match.
		renamer := strings.NewReplacer(
			"  eddy ", "  "+program+" ",
			" ./eddy ", " ./"+program+" ",
			"gossip/link/*", "**",
		)
		text = renamer.Replace(text)
	}
	if !hasBroadcast {
		challengeExample := regexp.MustCompile(`(?m)^(  #.*\n)?  .* --(challenge|only) .*\n`)
		text = challengeExample.ReplaceAllString(text, "")
		text = strings.ReplaceAll(text, " broadcast", " "+names[0])
	}
	return Reflowed(text)
}

// suitFlags makes the descriptions of flags use the program's name.
func suitFlags(flags *pflag.FlagSet, program string) {
	named := strings.NewReplacer(" eddy ", " "+program+" ", " eddy's ", " "+program+"'s ")
	flags.VisitAll(func(f *pflag.Flag) { f.Usage = named.Replace(f.Usage) })
}

// Reflowed wraps the paragraphs of a help text. Indented lines stay as they are.
func Reflowed(text string) string { return wrapped(text, helpWidth) }

// wrapped is like [Reflowed] for lines of the given width.
func wrapped(text string, width int) string {
	var lines, paragraph []string
	endParagraph := func() {
		if len(paragraph) > 0 {
			lines = append(lines, prose.Wrap(strings.Join(paragraph, " "), "", "", width)...)
			paragraph = nil
		}
	}

	for line := range strings.SplitSeq(text, "\n") {
		if line == "" || line[0] == ' ' {
			endParagraph()
			lines = append(lines, line)
			continue
		}
		paragraph = append(paragraph, line)
	}
	endParagraph()
	return strings.Join(lines, "\n")
}

// columns returns an indented line for each command and its description, with the descriptions lined up.
func columns(rows [][2]string) string {
	width := 0
	for _, row := range rows {
		width = max(width, utf8.RuneCountInString(row[0]))
	}

	var b strings.Builder
	for _, row := range rows {
		fmt.Fprintf(&b, "  %-*s   %s\n", width, row[0], row[1])
	}
	return b.String()
}

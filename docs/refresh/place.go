package main

import (
	"fmt"
	"slices"
	"strings"
)

// place is a part of a page that commands fill: a console block or a table.
type place struct {
	begin, end int // the range of the lines between its opening line and its closing line
	commands   []string
	console    bool
	filters    []string // in a console block, filter i selects the lines of command i's output that the page shows
}

// script returns the commands of a place as one text, which --only and --skip are matched against.
func (p *place) script() string { return strings.Join(p.commands, "\n") }

const (
	fence      = "```"
	console    = fence + "console"
	tableBegin = "<!-- $ "
	tableEnd   = "<!-- end -->"
	showBegin  = "<!-- show: "
	prompt     = "$ "
	continued  = "> " // begins a continuation line of a command
)

// places returns the console blocks and the tables in the lines of a page.
func places(lines []string) ([]place, error) {
	var all []place
	var filters []string
	for i := 0; i < len(lines); i++ {
		if filter, ok := strings.CutPrefix(lines[i], showBegin); ok {
			filters = append(filters, strings.TrimSuffix(filter, " -->"))
			continue
		}

		p := place{begin: i + 1, filters: filters}
		filters = nil
		closing := fence
		switch {
		case lines[i] == console:
			p.console = true
		case strings.HasPrefix(lines[i], fence):
			// A block in another language has no commands, and is skipped.
		case strings.HasPrefix(lines[i], tableBegin):
			closing = tableEnd
			p.commands = []string{strings.TrimSuffix(strings.TrimPrefix(lines[i], tableBegin), " -->")}
		default:
			continue
		}

		length := slices.Index(lines[p.begin:], closing)
		if length < 0 {
			return nil, fmt.Errorf("line %d: %q is not closed by %q", i+1, lines[i], closing)
		}
		p.end = p.begin + length

		if p.console {
			if err := p.readCommands(lines); err != nil {
				return nil, err
			}
		}
		if len(p.commands) > 0 {
			all = append(all, p)
		}
		i = p.end
	}
	return all, nil
}

// readCommands finds the commands of a console block in the lines of its page, and checks the block's form.
func (p *place) readCommands(lines []string) error {
	p.commands = commandsOf(lines[p.begin:p.end])
	if len(p.commands) == 0 || !strings.HasPrefix(lines[p.begin], prompt) {
		return fmt.Errorf("line %d: a console block begins with a command, %q and what to run", p.begin, prompt)
	}
	if len(p.filters) > len(p.commands) {
		return fmt.Errorf("line %d: %d filters for %d commands", p.begin, len(p.filters), len(p.commands))
	}
	return nil
}

// commandsOf returns the commands of a console block. Some take several lines.
func commandsOf(lines []string) []string {
	var commands []string
	open := false
	for _, line := range lines {
		switch {
		case strings.HasPrefix(line, prompt):
			commands = append(commands, line[len(prompt):])
			open = true
		case open && strings.HasPrefix(line+" ", continued): // An empty continuation line may have lost its space.
			commands[len(commands)-1] += "\n" + strings.TrimPrefix(strings.TrimPrefix(line, ">"), " ")
		default:
			open = false
		}
	}
	return commands
}

// An executor runs commands in one shell and returns the standard output of each. If both is set, the output includes
// standard error.
type executor func(commands []string, both bool) ([]string, error)

// refresh returns a page with the output of its chosen places replaced.
func refresh(page string, chosen func(commands string) bool, execute executor) (string, error) {
	lines := strings.Split(page, "\n")
	all, err := places(lines)
	if err != nil {
		return "", err
	}

	var out []string
	done := 0
	for _, p := range all {
		if !chosen(p.script()) {
			continue
		}
		printed, err := p.output(execute)
		if err != nil {
			return "", fmt.Errorf("line %d: %w", p.begin, err)
		}

		out = append(out, lines[done:p.begin]...)
		out = append(out, p.filled(printed)...)
		done = p.end
	}
	return strings.Join(append(out, lines[done:]...), "\n"), nil
}

// output runs the commands of a place, and returns the output of each, shortened by its filter.
func (p *place) output(execute executor) ([]string, error) {
	printed, err := execute(p.commands, p.console)
	if err != nil {
		return nil, err
	}

	for i, filter := range p.filters {
		printed[i], err = cut(printed[i], filter)
		if err != nil {
			return nil, err
		}
	}
	return printed, nil
}

// filled returns the new lines of a place.
func (p *place) filled(printed []string) []string {
	var lines []string
	for i, text := range printed {
		if p.console {
			lines = append(lines, shown(p.commands[i])...)
		}
		text = strings.TrimRight(text, " \n")
		if text != "" {
			lines = append(lines, strings.Split(text, "\n")...)
		}
	}
	return lines
}

// shown returns the lines of a command as they appear in a page.
func shown(command string) []string {
	lines := strings.Split(prompt+strings.ReplaceAll(command, "\n", "\n"+continued), "\n")
	for i := range lines {
		lines[i] = strings.TrimRight(lines[i], " ")
	}
	return lines
}

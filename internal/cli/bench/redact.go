package bench

import (
	"fmt"
	"slices"
	"strings"

	"eddy/internal/base/redact"
	"eddy/internal/bench/ranking"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/command"
)

// redactedAxis returns a copy of a with the credentials in its values replaced by placeholders. The placeholders are
// numbered so that the values stay distinct.
func redactedAxis(a ranking.Axis) ranking.Axis {
	values := slices.Clone(a.Values)
	for i, value := range values {
		values[i] = redactedValue(a, value)
	}
	a.Values = values
	return a
}

func redactedValue(a ranking.Axis, value string) string {
	args := cmdline.AxisArguments(a, value)
	clean := redact.Args(args)
	if value == ranking.NotApplicable || slices.Equal(args, clean) {
		return value
	}

	text := strings.Join(clean, " ")
	if a.Flag != ranking.Configurations {
		text = strings.TrimPrefix(text, "--"+a.Flag+"=")
	}
	return strings.ReplaceAll(text, redact.Mark, fmt.Sprint(redact.Mark, slices.Index(a.Values, value)+1))
}

// redactedSweep returns a copy of s that contains no credentials and is safe to store. command is the sweep's command
// line, already redacted.
func redactedSweep(s ranking.Sweep, command []string) ranking.Sweep {
	s.Command = command
	s.Axes = slices.Clone(s.Axes)
	s.Rows = slices.Clone(s.Rows)

	for i := range s.Rows {
		values := slices.Clone(s.Rows[i].Values)
		for a, value := range values {
			values[a] = redactedValue(s.Axes[a], value)
		}
		s.Rows[i].Values = values
	}
	for a := range s.Axes {
		s.Axes[a] = redactedAxis(s.Axes[a])
	}
	return s
}

// redactedArguments is like [Command.arguments], but redacts credentials.
func (c *Command) redactedArguments(args, settings, nodeArgs []string) []string {
	axes := slices.Clone(c.vary)
	for i := range axes {
		axes[i] = redactedAxis(axes[i])
	}
	return c.arguments(args, redact.Args(settings), axes, redact.Args(nodeArgs))
}

// warnOfRedaction prints a warning if credentials were redacted from a stored command, because the nodes will not
// receive the original values.
func warnOfRedaction(path string, args []string) {
	if slices.ContainsFunc(args, func(arg string) bool { return strings.Contains(arg, redact.Mark) }) {
		command.Warn([]string{fmt.Sprintf("Credentials were removed from %s, so the nodes receive %s instead. "+
			"If the nodes need them, run the command in the file's first line with the real values.",
			path, redact.Mark)})
	}
}

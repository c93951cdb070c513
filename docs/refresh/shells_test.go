package main

import (
	"regexp"
	"strings"
	"testing"
)

// misread lists the forms that bash accepts, but the default shell of macOS or Windows reads differently. They apply
// to a command whose quoted words have been removed.
var misread = []struct {
	form *regexp.Regexp
	why  string
}{
	{regexp.MustCompile(`(^| )#( |$)`), "an interactive zsh has no comments"},
	{regexp.MustCompile(` -[a-z]+=\S*\.`), "PowerShell splits a flag with one dash at its first dot"},
	{regexp.MustCompile(`set -- \$`), "zsh does not split a variable into words"},
	{regexp.MustCompile(` --(actor|vary|goal|pauses|stalls|follow)[ =]\S*[*?\[]`), "zsh rejects a pattern that matches no file"},
}

var quoted = regexp.MustCompile(`'[^']*'|"[^"]*"`)

func whyMisread(command string) string {
	bare := quoted.ReplaceAllString(command, "Q")
	for _, m := range misread {
		if m.form.MatchString(bare) {
			return m.why
		}
	}
	return ""
}

func TestCommandsCanBePastedIntoZshAndPowerShell(t *testing.T) {
	for _, wrong := range []string{"go test ./... # all", "go tool -modfile=tools/go.mod task", "eddy sim --actor log/*:mailbox=1"} {
		if whyMisread(wrong) == "" {
			t.Errorf("%s is accepted", wrong)
		}
	}
	check := func(name, command string) {
		if why := whyMisread(command); why != "" {
			t.Errorf("%s: %s: %s", name, why, command)
		}
	}
	inline := regexp.MustCompile("`((?:\\./)?(?:eddy|go|task) [^`]*|--[^`]*)`")
	for name, text := range pages(t) {
		block := ""
		for line := range strings.Lines(text) {
			line = strings.TrimSpace(line)
			if _, language, isFence := strings.Cut(line, "```"); isFence {
				block = language
			} else if block == "sh" || block == "console" && strings.HasPrefix(line, "$ ") {
				check(name, line)
			}
			for _, found := range inline.FindAllStringSubmatch(line, -1) {
				check(name, " "+found[1])
			}
		}
	}
	for name, text := range filesOf(t, ".txt") {
		for line := range strings.Lines(text) {
			if strings.HasPrefix(name, "cli/help/") && strings.HasPrefix(line, "  eddy ") {
				check(name, line)
			}
		}
	}
	for name, text := range filesOf(t, "language.json") { // These hold the commands in the READMEs of the starters.
		check(name, strings.ReplaceAll(text, `"`, " "))
	}
}

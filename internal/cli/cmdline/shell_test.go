package cmdline

import (
	"os/exec"
	"strings"
	"testing"

	"eddy/workload/report"
)

func TestShellQuotesSurviveTheReport(t *testing.T) {
	if _, err := exec.LookPath("bash"); err != nil {
		t.Skip("bash is not installed")
	}
	args := []string{"plain", "", "it's two", "line\nfeed\n", "\x1b[31m'\\n1", "tab\t", "ü\u202e\xff"}
	line := report.Printable(Shell(args))
	out, err := exec.Command("bash", "-c", `printf '%s|' `+line).Output()
	if want := strings.Join(args, "|") + "|"; err != nil || string(out) != want || strings.Contains(line, "\n") {
		t.Errorf("%s gives %q, want %q: %v", line, out, want, err)
	}
}

func TestShellQuotesWhatOnlyZshExpands(t *testing.T) {
	if got, want := Shell([]string{"=ls", "a=b", "log/*:mailbox=1"}), `'=ls' a=b 'log/*:mailbox=1'`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

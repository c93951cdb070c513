package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func everything(string) bool { return true }

// loud prints each command in capitals.
func loud(commands []string, _ bool) ([]string, error) {
	var printed []string
	for _, c := range commands {
		printed = append(printed, strings.ToUpper(c)+"\n")
	}
	return printed, nil
}

const before = "# Page\n" +
	"```console\n$ first\nstale\n$ second \\\n>\n> line\n```\n" +
	"```sh\n$ untouched\n```\n" +
	"<!-- $ table -->\nstale\n<!-- end -->\n"

func TestOutputsAreReplacedAndNothingElse(t *testing.T) {
	const after = "# Page\n" +
		"```console\n$ first\nFIRST\n$ second \\\n>\n> line\nSECOND \\\n\nLINE\n```\n" +
		"```sh\n$ untouched\n```\n" +
		"<!-- $ table -->\nTABLE\n<!-- end -->\n"
	got, err := refresh(before, everything, loud)
	if err != nil || got != after {
		t.Errorf("got the error %v and:\n%s\nwant:\n%s", err, got, after)
	}
	if again, _ := refresh(got, everything, loud); again != got {
		t.Errorf("the second time changes the page again:\n%s", again)
	}
}

func TestPlacesAreChosenByTheirCommands(t *testing.T) {
	chosen, err := choice("first|table", "table")
	if err != nil {
		t.Fatal(err)
	}
	got, err := refresh(before, chosen, loud)
	if err != nil || !strings.Contains(got, "FIRST") || strings.Contains(got, "TABLE") {
		t.Errorf("want FIRST to be refreshed, and not TABLE, got the error %v and:\n%s", err, got)
	}
}

func TestAnOpenBlockIsRefused(t *testing.T) {
	for _, page := range []string{"```console\n$ first\n", "<!-- $ table -->\n", "```console\nno command\n```\n"} {
		if _, err := refresh(page, everything, loud); err == nil {
			t.Errorf("accepted:\n%s", page)
		}
	}
}

func TestAPageShowsWhatAFilterChooses(t *testing.T) {
	printing := func(output string) executor {
		return func(commands []string, _ bool) ([]string, error) {
			return slices.Repeat([]string{output}, len(commands)), nil
		}
	}
	for filter, want := range map[string]string{
		"grep -E 'two|four'": "…\ntwo\n…\nfour",
		"head -n 2":          "one\ntwo\n…",
		"cat":                "one\ntwo\nthree\n\nfour",
	} {
		page := "<!-- show: " + filter + " -->\n```console\n$ a\n%s\n$ b\none\ntwo\nthree\n\nfour\n```\n"
		got, err := refresh(fmt.Sprintf(page, "stale"), everything, printing("one\ntwo\nthree\n\nfour\n"))
		if err != nil || got != fmt.Sprintf(page, want) {
			t.Errorf("%s: want the output %q, got the error %v and:\n%s", filter, want, err, got)
		}
	}
	for _, filter := range []string{"grep five", "tr a-z A-Z"} {
		if _, err := cut("one\ntwo\n", filter); err == nil {
			t.Errorf("%s: nothing to show, or lines that no command printed, were accepted", filter)
		}
	}
}

func TestAShellKeepsTheStatusAndHidesProgress(t *testing.T) {
	printed, err := shell([]string{"printf ' 12.5s  running  7 operations: 7 ok\\n[##..] 5 of 10 seeds, 0 failed\\n'; false", "echo $?"}, true)
	if err != nil || len(printed) != 2 || printed[0] != "" || printed[1] != "1\n" {
		t.Errorf("got %q, %v, want no progress from the first command, and the status 1 from the second", printed, err)
	}
}

func TestACommandThatIsNotThereIsNoOutput(t *testing.T) {
	_, err := shell([]string{"echo one", "./no-such-program"}, true)
	if err == nil || !strings.Contains(err.Error(), "no-such-program") {
		t.Errorf("%v; want an error that names the program", err)
	}
}

func TestCheckNamesTheLineThatIsNotWhatTheCommandPrints(t *testing.T) {
	page := filepath.Join(t.TempDir(), "page.md")
	for text, want := range map[string]string{
		"# Page\n\n```console\n$ echo one\none\n```\n":      "",
		"# Page\n\n```console\n$ echo one\ntwo\n```\n":      `line 5 is "two", and its command prints "one"`,
		"# Page\n\n```console\n$ echo one\none\ntwo\n```\n": `line 6 is "two", and its command prints "` + "```" + `"`,
	} {
		if err := os.WriteFile(page, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		err := run([]string{"--check", page})
		if want == "" && err != nil || want != "" && (err == nil || !strings.HasSuffix(err.Error(), want)) {
			t.Errorf("%q: %v; want %s", text, err, want)
		}
		if after, _ := os.ReadFile(page); string(after) != text {
			t.Errorf("%q was written: %q", text, after)
		}
	}
}

package shellwords

import (
	"errors"
	"math/rand/v2"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

func TestSplitRejectsEveryUnquotedOperator(t *testing.T) {
	for line, want := range map[string]string{
		"true && ./node":      "&&",
		"né --peers a|b --x":  "|",
		"./node 2>log":        ">",
		"./node 12>>log":      ">>",
		"./node <in":          "<",
		"make; ./node":        ";",
		"./node &":            "&",
		"make\n./node":        "\n",
		"./node $(cat a | b)": "(",
		"./node `cat a`":      "`",
	} {
		_, err := Split(line)
		if got, ok := errors.AsType[*OperatorError](err); !ok || got.Operator != want {
			t.Errorf("Split(%q) returns the error %v, want the operator %q", line, err, want)
		}
	}
}

func TestSplitKeepsQuotedOperators(t *testing.T) {
	got, err := Split(`sh -c 'a && (b)' "c|d" e\;f` + "\n")
	if want := []string{"sh", "-c", "a && (b)", "c|d", "e;f"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q and the error %v, want %q", got, err, want)
	}
	if _, err := Split("./node 'a"); err == nil {
		t.Error("an open quote is accepted")
	}
}

func TestSplitReadsBackslashesAsAShellDoes(t *testing.T) {
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip("there is no shell to compare with")
	}
	lines := []string{`"\d+" \` + "\n last", `"C:\new\table"`, `a\tb\n`}
	pieces := []string{`\`, `\`, `\\`, `"`, `"`, `'`, " ", "n", "t", "é", `\$`, "\\`", `\;`, "\\\n", `""`}
	random := rand.New(rand.NewPCG(1, 2))
	for len(lines) < 2000 {
		line := "a"
		for range random.IntN(10) {
			line += pieces[random.IntN(len(pieces))]
		}
		// After another backslash, these would start an expansion.
		expands := strings.Contains(line, `\\$`) || strings.Contains(line, "\\\\`")
		if _, err := Split(line + " z"); err == nil && !expands {
			lines = append(lines, line+" z")
		}
	}

	shell := exec.Command("sh")
	shell.Stdin = strings.NewReader(`show() { printf '[%s]' "$@"; printf '~'; }` + "\nshow " + strings.Join(lines, "\nshow "))
	out, err := shell.Output()
	if err != nil {
		t.Fatal(err)
	}

	wanted := strings.Split(string(out), "~")
	for i, line := range lines {
		words, err := Split(line)
		if got := "[" + strings.Join(words, "][") + "]"; err != nil || got != wanted[i] {
			t.Fatalf("Split(%q) returns %q and the error %v, want %q", line, got, err, wanted[i])
		}
	}
}

package shellwords

import (
	"errors"
	"slices"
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

package setting

import (
	"slices"
	"testing"
)

func TestValuesSurviveFormatting(t *testing.T) {
	want := []Value{
		{Name: "interval", Text: "482ms"},
		{Name: "empty"},
		{Name: "words", Text: "a b=c"},
		{Name: "quoted", Text: `"a"`},
		{Name: "lines", Text: "a\nb"},
		{Name: "actor", Text: "log/*:mailbox=1,shards=2"},
	}
	if got := ParseValues(FormatValues(want)); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

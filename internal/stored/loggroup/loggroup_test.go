package loggroup

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/logformat/logline"
)

func add(g *Groups, from Origin, message string) {
	g.Add(logline.Error, []byte(message), from, func(example *Example) { example.Text = message })
}

// rowsOf describes kinds by their count and their first example.
func rowsOf(kinds []*Kind) (rows []string) {
	for _, kind := range kinds {
		row := fmt.Sprint(kind.Count, " ", kind.Examples[0].Text)
		if kind.Varies {
			row += " (varies)"
		}
		if kind.IsRest {
			row = fmt.Sprint(kind.Count, " others")
		}
		rows = append(rows, row)
	}
	return rows
}

// letters returns a word without digits that differs for each number.
func letters(n int) string {
	return "x" + strings.Map(func(digit rune) rune { return digit - '0' + 'a' }, fmt.Sprint(n))
}

func TestValuesAndSourcePathsDoNotChangeAKind(t *testing.T) {
	const path = "/home/user/go/src/github.com/someone/gossip-glomers/unique-ids/"
	const preamble = "a b c d e f g h i j k l m n o p "
	for _, c := range []struct {
		a, b string
		same bool
	}{
		{"n1 has lost [] in 3ms", "n12 has lost [1 2 3] in 0.5s", true},
		{"got [{key:1 value:2}] from n1", "got [{key:1 value:2} {key:3 value:4}] from n2", true},
		{"request 550e8400-e29b-41d4-a716-4466 failed", "request 550e8400-abcd-41d4-face-4466 failed", true},
		{"source=" + path + "main.go:9 msg=slow", "source=store/log.go:12 msg=slow", true},
		{path + "main.go:9: slow", "slow", true},
		{"\x1b[31mslow\x1b[0m peer", "slow peer", true},
		{"got " + strings.Repeat("value ", 300), "got  " + strings.Repeat("value ", 300), true},

		{path + "main.go:9: the peer is slow", path + "main.go:9: the table is corrupt", false},
		{preamble + "slow", preamble + "corrupt", false},
		{"cannot open a.txt", "cannot open b.txt", false},
		{"узел упал", "узел жив", false},
		{"\x1b[31mslow", "\x1b[31mfull", false},
	} {
		var g Groups
		add(&g, OnNode("n0"), c.a)
		add(&g, OnNode("n0"), c.b)
		if same := len(g.Kinds()) == 1; same != c.same {
			t.Errorf("%q and %q are of one kind: %v", c.a, c.b, same)
		}
	}
}

func TestCommonLinesAreCountedAndHideNoRareOne(t *testing.T) {
	for name, c := range map[string]struct {
		common func(i int) string
		want   string // the row of the common lines, without its count
	}{
		"a number":       {func(i int) string { return fmt.Sprint("the block ", i) }, "the block 0"},
		"a last word":    {func(i int) string { return "the table is " + letters(i) + " now" }, "the table is xa now (varies)"},
		"a first word":   {func(i int) string { return letters(i) + " is slow" }, "xa is slow (varies)"},
		"repeated words": {func(i int) string { return "no key " + letters(i%200) }, "no key xa (varies)"},
		"two words":      {func(i int) string { return letters(i) + " to y" + letters(i) }, "xa to yxa (varies)"},
		"word or number": {func(i int) string { return "id " + letters(i) + strings.Repeat("7", i%2) }, "id xa (varies)"},
		"nothing else":   {letters, "others"},
	} {
		for _, lines := range []int{2 * kindsMax, 20 * kindsMax} {
			var g Groups
			add(&g, OnNode("n0"), "the disk is full")
			for i := range lines {
				add(&g, Origin{Node: "n0", At: time.Duration(i)}, c.common(i))
			}
			add(&g, OnNode("n1"), "the table is corrupt")

			want := []string{fmt.Sprint(lines, " ", c.want), "1 the disk is full", "1 the table is corrupt"}
			if got := rowsOf(g.Kinds()); !slices.Equal(got, want) {
				t.Errorf("%s: got %q, want %q", name, got[:min(len(got), 5)], want)
			}
		}
	}
}

func TestFoldedKindKeepsTheNodesOfItsLines(t *testing.T) {
	var g Groups
	add(&g, OnNode("n1"), "no key first")
	add(&g, OnNode("n2"), "no key second")
	for i := range 2 * kindsMax {
		add(&g, OnNode("n0"), "no key "+letters(i))
	}

	kinds := g.Kinds()
	if len(kinds) != 1 {
		t.Fatalf("got %d kinds, want 1", len(kinds))
	}
	want := []nodeCount{{"n0", 2 * kindsMax}, {"n1", 1}, {"n2", 1}}
	if got := kinds[0].nodes; !slices.Equal(got, want) {
		t.Errorf("the lines by node are %v, want %v", got, want)
	}
}

func TestDifferentMessagesAreNotFolded(t *testing.T) {
	var g Groups
	for i := range 40 {
		add(&g, OnNode("n0"), "failed to "+letters(i)+" y"+letters(i))
		add(&g, OnNode("n0"), "z"+letters(i))
	}
	if got := len(g.Kinds()); got != 80 {
		t.Errorf("got %d kinds, want 80", got)
	}
}

func TestRepeatedMessagesThatDifferInOneWordKeepTheirCounts(t *testing.T) {
	var g Groups
	var want []string
	for i := range 20 {
		for range 50 {
			add(&g, OnNode("n0"), letters(i)+" failed")
		}
		want = append(want, "50 "+letters(i)+" failed")
	}
	add(&g, OnNode("n0"), "fsync failed")

	slices.Sort(want)
	want = append(want, "1 fsync failed")
	if got := rowsOf(g.Kinds()); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestACommonMessageKeepsItsCountAmongVariants(t *testing.T) {
	var g Groups
	for i := range 3000 {
		add(&g, Origin{Node: "n0", At: time.Duration(i)}, "the peer is "+letters(i))
		add(&g, OnNode("n0"), "the peer is slow")
	}

	want := []string{"3000 the peer is xa (varies)", "3000 the peer is slow"}
	if got := rowsOf(g.Kinds()); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestRandomTextIsCountedInBoundedMemory(t *testing.T) {
	const lines = 30_000
	random := rand.New(rand.NewPCG(1, 2))
	zipf := rand.NewZipf(random, 1.1, 1, 5000)

	var g Groups
	for range lines {
		var message string
		for range 1 + random.IntN(12) {
			message += letters(int(zipf.Uint64())) + " "
		}
		add(&g, OnNode("n0"), message)

		if kinds := len(g.tables[logline.Error].kinds); kinds > kindsMax {
			t.Fatalf("the table has %d kinds", kinds)
		}
	}

	total := 0
	for _, kind := range g.Kinds() {
		total += kind.Count
	}
	if total != lines {
		t.Errorf("the kinds have %d lines, want %d", total, lines)
	}
}

func TestExamplesDoNotDependOnTheOrderOfTheLogs(t *testing.T) {
	logs := [][]Origin{
		{{Node: "n10", At: 1}, {Node: "n10", At: 2}, {Node: "n10", At: 3}},
		{{Node: "n2", At: 9}, {Node: "n2", At: 10}},
		{OnNode("n3")},
	}
	for range 2 {
		g := Groups{Examples: 4}
		for _, from := range slices.Concat(logs...) {
			add(&g, from, "slow")
		}
		kind := g.Kinds()[0]

		var got []Origin
		for _, example := range kind.Examples {
			got = append(got, example.Origin)
		}
		if kind.First.At != 1 {
			t.Errorf("the first line is %v", kind.First)
		}
		if want := "[{n10 1ns 0} {n2 9ns 0} {n3 0s 2} {n10 2ns 0}] [n2 n3 n10]"; fmt.Sprint(got, kind.Nodes()) != want {
			t.Errorf("got %v %v, want %s", got, kind.Nodes(), want)
		}
		slices.Reverse(logs)
	}
}

func TestSelectKeepsTheCommonestAndTheRarest(t *testing.T) {
	var g Groups
	for i := range 8 {
		for range i + 1 {
			add(&g, OnNode("n0"), letters(i))
		}
	}

	want := []string{"8 xh", "7 xg", "6 xf", "5 xe", "1 xa"}
	if got := rowsOf(Select(g.Kinds(), 5)); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

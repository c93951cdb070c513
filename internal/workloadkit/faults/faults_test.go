package faults

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// read reads entries of the form "SECONDS F VALUE", separated by newlines.
func read(t *testing.T, text string) List {
	t.Helper()
	var entries []Entry
	for line := range strings.Lines(strings.TrimSpace(text)) {
		words := strings.SplitN(strings.TrimSpace(line)+" ", " ", 3)
		at, err := time.ParseDuration(words[0] + "s")
		if err != nil {
			t.Fatal(err)
		}
		entries = append(entries, Entry{at, words[1], json.RawMessage(strings.TrimSpace(words[2]))})
	}
	return Read(entries)
}

func TestEachKindOfFaultIsDescribedWithItsTimesAndNodes(t *testing.T) {
	for name, c := range map[string]struct{ entries, want string }{
		"a partition lasts between completions": {`
			1 start-partition "one"
			1.5 start-partition ["isolated",{"n2":["n1","n0"],"n1":["n2"],"n0":["n2"]}]
			3 stop-partition
			3.5 stop-partition "network-healed"
			9 stop-partition
			9 stop-partition "network-healed"`,
			"1.500 s partition: n2 cut off from n0, n1; 3.500 s healed"},
		"a start that finds a restart in progress ends nothing": {`
			1 kill "by hand"
			1 kill {"n0":"killed"}
			5 start "all"
			5 start {}
			6 start "by hand, took 3s"
			6 start {"n0":"started"}`,
			"1.000 s n0 killed; 3.000 s restarted; 6.000 s ready"},
		"a partition without links": {`
			1 start-partition "minority-third"
			1 start-partition ["isolated",{"n0":[],"n1":[]}]`,
			"1.000 s partition: cuts no link"},
		"one direction": {`1 start-partition ["isolated",{"n0":["n1","n2"],"n1":[],"n2":[]}]`,
			"1.000 s partition: n0 cannot receive from n1, n2"},
		"a ring": {`
			1 start-partition "majorities-ring"
			1 start-partition ["isolated",{"n2":["n4","n3"],"n0":["n1","n3"],"n4":["n2","n1"],"n3":["n2","n0"],"n1":["n4","n0"]}]`,
			"1.000 s partition: a ring that cuts n0-n1, n0-n3, n1-n4, n2-n3, n2-n4"},
		"a large cluster": {`1 start-partition ["isolated",{"apart":["n300","n7"]}]`, "1.000 s partition: n7, n300 cut off from the others"},
		"Jepsen's partitioner": {`
			1 start
			1 start ["isolated",{"n0":["n1"],"n1":["n0"]}]
			2 stop
			2 stop "network-healed"`,
			"1.000 s partition: n0 cut off from n1; 2.000 s healed"},
		"some links heal first": {`
			1 start-partition ["isolated",{"n0":["n1","n2"],"n1":["n0"],"n2":["n0"]}]
			2 partly-stop-partition ["isolated",{"n0":["n1"],"n1":["n0"]}]
			3 stop-partition "network-healed"`,
			"1.000 s partition: n0 cut off from n1, n2; 2.000 s healed in part|2.000 s partition: n0 cut off from n2; 3.000 s healed"},
		"nodes return one by one": {`
			1 kill {"n0":"killed","n1":"killed"}
			2 partly-start {"n1":"started"}
			3 start {"n0":"started"}`,
			"1.000 s n1 killed; 2.000 s restarted|1.000 s n0 killed; 3.000 s restarted"},
		"an action during an operation of the nemesis": {`
			1 kill {"n0":"killed"}
			2 start "all"
			3 pause "by hand"
			3 pause {"n1":"paused"}
			4 start {"n0":"started"}`,
			"1.000 s n0 killed; 2.000 s restarted; 4.000 s ready|3.000 s n1 paused"},
		"a slow restart by hand": {`
			1 kill {"n0":"killed"}
			4 start "by hand, took 1.5s"
			4 start {"n0":"started"}`,
			"1.000 s n0 killed; 2.500 s restarted; 4.000 s ready"},
		"a restart fails": {`
			1 kill {"n0":"killed"}
			2 start {"n0":"started, but init is not answered"}`,
			"1.000 s n0 killed"},
		"a kill ends a pause": {`
			1 pause {"n0":"paused"}
			2 kill {"n0":"killed"}
			3 resume {}`,
			"1.000 s n0 paused; 2.000 s no longer paused|2.000 s n0 killed"},
		"no target": {"1 kill \"minority\"\n1 kill {}\n2 start \"all\"\n2 start {}", "1.000 s kill: affects no node"},
		"a repair restarts nodes": {`
			1 start-disk {"n0":"sync","n1":"slow"}
			2 kill {"n2":"killed"}
			3 stop-disk {"n0":"started","n1":"mended","n2":"started"}`,
			"1.000 s disk: n0 sync fails, n1 slow; 3.000 s disk repaired|2.000 s n2 killed; 3.000 s restarted|3.000 s n0 restarted"},
		"clocks": {`
			1 start-skew {"n0":-1.5,"n1":2}
			2 start-skew {"n0":0}
			3 stop-skew {"n1":0}`,
			"1.000 s skew: n0 1.5 s behind; 2.000 s clock corrected|1.000 s skew: n1 2 s ahead; 3.000 s clock corrected"},
		"messages": {"1 start-loss 0.2\n1 start-loss 0.2\n2 stop-loss\n2 stop-loss", "1.000 s loss: 20 % of messages lost; 2.000 s ended"},
		"membership": {`
			1 remove-members {"n0":"removed"}
			2 add-members {"n0":"no reply"}
			3 add-members {"n0":"added"}`,
			"1.000 s membership: n0 removed; 3.000 s added back"},
		"maintenance": {`
			1 kill "maintenance"
			1 kill {"n0":"killed"}
			1 replace "maintenance"
			1 replace {"n0":"replaced"}
			2 start {"n0":"started"}
			3 retire {"n1":"killed"}
			4 start {}`,
			"1.000 s n0 stopped for maintenance; 2.000 s restarted|1.000 s replace: n0 replaced|3.000 s retire: n1 killed for good"},
		"unknown and unfinished operations": {"1 bump 5\n1 bump [1]\n2 kill \"one\"", "1.000 s bump: [1]"},
	} {
		if got := strings.Join(read(t, c.entries).Lines(10), "|"); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, c.want)
		}
	}
}

func TestFaultOnManyNodesTakesOneLine(t *testing.T) {
	halves, clocks := make(map[string][]string), make(map[string]int)
	for dest := range 25 {
		clocks[fmt.Sprint("n", dest)] = dest + 1
		for src := 1 - dest%2; src < 25; src += 2 {
			halves[fmt.Sprint("n", dest)] = append(halves[fmt.Sprint("n", dest)], fmt.Sprint("n", src))
		}
	}
	cut, _ := json.Marshal([]any{"isolated", halves})
	skewed, _ := json.Marshal(clocks)
	got := read(t, fmt.Sprintf("1 start-partition %s\n2 start-skew %s", cut, skewed)).Lines(2)
	want := []string{"1.000 s partition: n1, n3, n5, n7, n9, n11, n13, n15, n17, n19, n21, n23 cut off from 13 others", "2.000 s skew: n0..n24"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestManyFaultsAreFolded(t *testing.T) {
	lines := read(t, strings.Repeat("1 kill {\"n0\":\"killed\"}\n1 start {}\n1 pause {}\n", 50)).Lines(3)
	if len(lines) != 3 || !strings.HasPrefix(lines[2], "and 98 more (kill 49, pause 49)") {
		t.Errorf("got %q, want 3 lines, the last for 49 more kills and 49 more pauses", lines)
	}
}

func TestFaultHindersOnlyItsOwnLinksAndNodes(t *testing.T) {
	for entries, want := range map[string]string{
		`1 start-partition ["isolated",{"n0":["n1"]}]`:                                        "n1>n0",
		`1 start-partition ["isolated",{"apart":["n2"]}]`:                                     "n0>n2 n1>n2 n2>n0 n2>n1",
		`1 start-partition ["isolated",{"ring":["n0","n1","n3","n2","n4","n5"]}]`:             "n0>n2 n2>n0",
		"1 start-partition \"one-way\"\n" + `1 start-partition ["isolated",{"apart":["n2"]}]`: "n0>n2 n1>n2",
		`1 pause {"n2":"paused"}`:                                                             "n0>n2 n1>n2 n2>n0 n2>n1",
		`1 start-skew {"n2":1}`:                                                               "",
		`1 kill {}`:                                                                           "",
	} {
		var got []string
		f := read(t, entries)[0]
		for _, src := range []string{"n0", "n1", "n2"} {
			for _, dest := range []string{"n0", "n1", "n2"} {
				if src != dest && f.Hinders(src, dest) {
					got = append(got, src+">"+dest)
				}
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s hinders %v, want %s", entries, got, want)
		}
	}
}

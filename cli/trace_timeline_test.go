package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"eddy/internal/stored"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

// expectOneScreen checks that a text is neither too long nor too wide.
func expectOneScreen(t *testing.T, text string) {
	t.Helper()
	lines := strings.Split(text, "\n")
	for _, line := range lines {
		if len(lines) > 50 || utf8.RuneCountInString(line) > 200 {
			t.Fatalf("this does not fit on a screen:\n%s", text)
		}
	}
}

// rows returns the number of rows that a text takes on a screen of 120 columns.
func rows(text string) (n int) {
	for line := range strings.Lines(text) {
		n += 1 + max(utf8.RuneCountInString(line)-2, 0)/120
	}
	return n
}

// firstID returns the first message ID in the output of a listing.
func firstID(t *testing.T, listing, dir string) string {
	t.Helper()
	out := eddytest.Output(t, "trace "+listing, dir)
	id := regexp.MustCompile(`\bc\d+/\d+`).FindString(out)
	if id == "" {
		t.Fatalf("no ID in\n%s", out)
	}
	return id
}

func TestEveryOutputShowsTheFaults(t *testing.T) {
	t.Parallel()
	for _, traced := range []string{"", "--trace full"} {
		report, dir := eddytest.ScriptedRun(t, "broadcast "+traced, "2.345s cut n0 n1,n2; 4.567s heal")
		const whole = `2\.345 s partition: n0 cut off from n1, n2; 4\.567 s healed`
		eddytest.ExpectMatches(t, report, "faults "+whole)
		eddytest.ExpectMatches(t, eddytest.Output(t, "check", dir), "faults "+whole)
		var again strings.Builder
		if err := stored.New("", eddy.Workloads).Report(&again, dir); err != nil {
			t.Fatal(err)
		}
		eddytest.ExpectMatches(t, again.String(), "faults "+whole)
		eddytest.ExpectMatches(t, eddytest.Output(t, "trace", dir), "Faults "+whole+` \d+ messages were lost`, `lost: \d+ from n0 to n\d`,
			`value \d+ took [^v]* during `+whole)
		eddytest.ExpectMatches(t, eddytest.Output(t, "trace --json", dir), `"kind": ?"partition", ?"from_ns": ?2345000000, ?"until_ns": ?4567000000`)
		for _, filter := range []string{"--type fault", "--event fault", "--type partition", "--type broadcast_ok", "--between 4.5s..4.6s --node n1"} {
			out := eddytest.Output(t, "trace "+filter, dir)
			if eddytest.ExpectMatches(t, out, `2\.345 s ---- fault partition: n0 cut off.* 4\.567 s ---- fault healed`); strings.Contains(out, "No ") {
				t.Errorf("%s: want no note that nothing matches, got:\n%s", filter, out)
			}
		}
		eddytest.ExpectMatches(t, eddytest.Output(t, "trace --json --between 2.3s..2.4s", dir), `"event":"fault","type":"partition","ends":false,"nodes":\["n0"\].*?"at_s":2\.345}`)
		if out := eddytest.Output(t, "trace --json --type read", dir); strings.Contains(out, "fault") || strings.Count(out, `"at_s":`) != strings.Count(out, "\n") {
			t.Errorf("expected only reads, each with its seconds:\n%s", out)
		}
		for _, export := range []string{"--perfetto", "--otlp"} {
			file := filepath.Join(t.TempDir(), "out.json")
			eddytest.Output(t, "trace "+export, file, dir)
			if text, err := os.ReadFile(file); err != nil || !strings.Contains(string(text), "partition: n0 cut off") {
				t.Errorf("%s has no fault: %v", export, err)
			}
		}
	}
}

func TestActionsThatEndOnlyAPartOfAFaultHaveTheirOwnTimes(t *testing.T) {
	t.Parallel()
	_, dir := eddytest.ScriptedRun(t, "broadcast", "0.5s lose n0 n1; 1s cut n0 n1,n2; 1.5s heal n0 n1; 2s heal; 2.5s pause n1,n2; 2.6s resume n1; 2.7s resume n2; "+
		"3s kill n1,n2; 4s restart n2; 5s restart n1; 5.5s latency 5")
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --type fault", dir), `lose: n0 sends a message to n1 that is lost`,
		`1\.500 s ---- fault healed in part.* 1\.500 s ---- fault partition: n0 cut off from n2 2\.000 s ---- fault healed`,
		`2\.600 s ---- fault n1 resumed.* 2\.700 s ---- fault n2 resumed`, `4\.000 s ---- fault n2 restarted.* 5\.000 s ---- fault n1 restarted`,
		`5\.500 s ---- fault set-latency: 5 ms`)
}

func TestManyFaultsAreFoldedUnlessTheyAreSelected(t *testing.T) {
	t.Parallel()
	report, dir := eddytest.ScriptedRun(t, "broadcast --nemesis partition,pause --nemesis-interval 0.1", "6s end")
	eddytest.ExpectMatches(t, report, `and \d+ more \(partition \d+, pause \d+\)`, "partition: cuts no link")
	expectOneScreen(t, eddytest.Output(t, "trace --type init", dir))
	expectOneScreen(t, eddytest.Output(t, "trace --follow 3", dir))
	if all := eddytest.Output(t, "trace --type fault --list 0", dir); strings.Count(all, "---- fault") < 60 {
		t.Errorf("faults are missing:\n%s", all)
	}
}

func TestPartsOfADelayAddUpAndNameTheFault(t *testing.T) {
	t.Parallel()
	sum := func(text, pattern string) (total time.Duration) {
		for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
			d, err := time.ParseDuration(strings.ReplaceAll(strings.Join(m[1:], ""), " ", ""))
			if err != nil {
				t.Fatal(err)
			}
			total += d
		}
		return total
	}
	const number = `([\d.]+ [num]?s)`
	for _, c := range testscale.Cases([]struct{ flags, actions, fault string }{
		{"--trace full", "2s kill n0; 5s restart n0", "n0 killed"},
		{"", "2s kill n0; 5s restart n0", "n0 killed"},
		{"--trace full", "2s pause n1; 5s resume n1", "n1 paused"},
		{"--trace full --node-count 25 --latency-dist exponential", "1s cut n7 n0,n1,n2,n3,n4,n5,n6,n8,n9,n10,n11,n12,n13,n14,n15,n16,n17,n18,n19,n20,n21,n22,n23,n24; 5s heal", "partition"},
	}, 2) {
		_, dir := eddytest.ScriptedRun(t, "broadcast "+c.flags, c.actions)
		slow := regexp.MustCompile(`value (\d+) took .*`).FindAllStringSubmatch(eddytest.Output(t, "trace", dir), -1)
		if len(slow) == 0 {
			t.Fatalf("%v: no slow values", c)
		}
		if top, _, _ := strings.Cut(eddytest.Output(t, "trace", dir), slow[len(slow)-1][0]); rows(top) > 40 {
			t.Errorf("%v: the slowest values are not on the first screen:\n%s", c, top)
		}
		for _, m := range slow {
			if sum(m[0], "took "+number) != sum(m[0], `\+`+number) || !strings.Contains(m[0], c.fault) {
				t.Errorf("%v: got %s, want parts that add up to the total, and the fault %q", c, m[0], c.fault)
			}
			out := eddytest.Output(t, "trace --follow "+m[1], dir)
			expectOneScreen(t, out)
			conclusion, _, _ := strings.Cut(out, "\n\n")
			total := sum(conclusion, "It took "+number)
			if !strings.HasPrefix(out, "value "+m[1]+" is on") || total == 0 || total != sum(conclusion, "held it for "+number+"|"+number+" passed") ||
				!strings.Contains(conclusion, c.fault) {
				t.Errorf("%v: want the value's story, with parts that add up to the total, and the fault %q, got:\n%s",
					c, c.fault, out)
			}
		}
	}
}

func TestSampledTraceShowsNoRestartAndNoMissingValues(t *testing.T) {
	t.Parallel()
	_, dir := eddytest.ScriptedRun(t, "broadcast --time-limit 8 --trace full --trace-sample 5", "2s cut n0 n1,n2; 5s heal")
	for _, value := range []string{"23", "24", "25", "26"} {
		out := eddytest.Output(t, "trace --follow "+value, dir)
		eddytest.ExpectMatches(t, out, `the last node, at 5\.\d+ s`)
		eddytest.ExpectNone(t, out, "restart")
	}
	_, whole := eddytest.ScriptedRun(t, "broadcast --time-limit 8 --trace full", "2s cut n0 n1,n2; 5s heal")
	if got, want := eddytest.Output(t, "trace --type fault", dir), eddytest.Output(t, "trace --type fault", whole); got != want || !strings.Contains(got, "caught up") {
		t.Errorf("the sampled trace has\n%s\nand the whole one\n%s", got, want)
	}
}

func TestValueThatIsLearnedAgainWasNotDelayed(t *testing.T) {
	t.Parallel()
	_, dir := eddytest.ScriptedRun(t, "broadcast --rate 0 --latency 0 --trace full", "1s ask n0 broadcast 7; 2s kill n1; 3s ask n0 broadcast 8; 3.5s ask n1 read; 4s restart n1")
	out := eddytest.Output(t, "trace --follow 7", dir)
	eddytest.ExpectMatches(t, out, `n1 had it at 1\.\d+ s, and got it again from n\d at [4-9]\.\d+ s, after a restart \(2\.000 s n1 killed`)
	eddytest.ExpectNone(t, out, `(took|held it for) [\d.]+ s|took 0 | 0 passed`)
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace", dir), `What stands out 1 of 6 operations got an error or no reply value 8 took [^v]* Faults 2`)
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --follow 7 --json", dir), `"at_s": ?1\b`)

	listing := eddytest.Output(t, "trace --type fault", dir)
	eddytest.ExpectMatches(t, listing, `1 read, invoked at 3\.500 s; see --follow c\d+/\d+`)
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --follow "+firstID(t, "--type fault", dir), dir), `read, sent to n1 at 3\.500 s, got no reply`)
}

func TestCatchingUpIsClaimedOnlyIfTheNodesDid(t *testing.T) {
	t.Parallel()
	// The first request is lost with its node. The later add lifts the sums beyond the total at the restart.
	store := t.TempDir()
	for _, c := range []struct{ workload, asks, want string }{
		{"broadcast", "1.5s ask n2 broadcast 7; 1.6s ask n0 broadcast 8", `1 value added before the fault ended is missing on n0..n2 in the end`},
		{"g-counter", "1.5s ask n2 add 5; 5s ask n0 add 100", `4 messages were lost`},
	} {
		eddytest.Output(t, "sim "+c.workload+" --node-count 3 --rate 0 --time-limit 6 --latency 20 --seed 1 --stalls off --trace full --store "+store,
			"--actions", "1s cut n2 n0,n1; 2s kill n2; 3s restart n2; 4s heal; "+c.asks)
		dir := filepath.Join(store, "latest")
		out := eddytest.Output(t, "trace --type fault", dir)
		eddytest.ExpectMatches(t, out, c.want)
		eddytest.ExpectNone(t, out, "caught up")
		eddytest.ExpectMatches(t, eddytest.Output(t, "trace --follow "+firstID(t, "--node n2 --actor stdin --between 1.4s..1.7s --type add,broadcast", dir), dir),
			`before 2\.000 s n2 killed`)
	}
}

func TestValueCountsForAFaultOnlyIfANodeHadItByTheEnd(t *testing.T) {
	t.Parallel()
	_, dir := eddytest.ScriptedRun(t, "broadcast --rate 0 --trace full", "0.5s pause n2; 1s cut n0 n1; 1.5s ask n2 broadcast 7; 2s heal; 4s resume n2")
	eddytest.ExpectNone(t, eddytest.Output(t, "trace --type partition", dir), "the fault ended")
}

func TestSlowRestartHasABeginningAndAnEnd(t *testing.T) {
	t.Parallel()
	report, dir := eddytest.ScriptedRun(t, "kafka --node-count 2 --trace full", "1s kill n0; 1.5s pause n1; 2s restart n0; 3s resume n1")
	eddytest.ExpectMatches(t, report, `1\.000 s n0 killed; 2\.000 s restarted; [3-9]\.\d+ s ready`)
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --node n0 --type init", dir), `2\.000 s ---- fault n0 restarted 2\.000 s n0 stdin .* ---- fault n0 ready`)
}

func TestFollowNamesTheFaultsOfARequestsNodeFirst(t *testing.T) {
	t.Parallel()
	_, dir := eddytest.ScriptedRun(t, "broadcast --rate 0", "1s pause n0; 1.1s pause n1; 1.2s kill n2; 2s ask n2 read; 3s resume n0,n1; 3s restart n2")
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --follow "+firstID(t, "--type kill", dir), dir), `during 1\.200 s n2 killed`)
}

func TestFollowGivesTheErrorOfARequestAndWhatPrecededIt(t *testing.T) {
	t.Parallel()
	_, dir := eddytest.ScriptedRun(t, "lin-kv --trace full", "2s cut n0 n1,n2")
	out := eddytest.Output(t, "trace --follow "+firstID(t, "--node n0 --type error --between 3.5s..", dir), dir)
	eddytest.ExpectMatches(t, out, `^c\d+/\d+ \w+, sent to n0 at [^{]* with error 11 \(temporarily-unavailable\): no leader`,
		`during 2\.000 s partition: n0 cut off`, `decisions of n0: .*leader: n\d -> none`, `from c\d+ \{"type":"\w+","key":`, `"code":11`)
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --type leader --node n0", dir), `leader: none -> n\d \(after \d\.\d+ s\)|leader: n\d -> none \(after \d\.\d+ s\)`,
		`meanwhile, \d+ of \d+ operations got an error or no reply on n0 \(\d+ failed.* temporarily-unavailable`)
}

func TestFollowTakesAKafkaSendToTheFirstPoll(t *testing.T) {
	t.Parallel()
	for _, traced := range []string{"", "--trace full"} {
		_, dir := eddytest.ScriptedRun(t, "kafka --node-count 2 "+traced, "1s cut n0 n1; 3s heal")
		out := eddytest.Output(t, "trace --follow "+firstID(t, "--node n0 --actor stdin --type send --between 1.5s..", dir), dir)
		expectOneScreen(t, out)
		eddytest.ExpectMatches(t, out, `to reach n1, the last node, at [34]\.`, `the partition from 1\.000 s to 3\.000 s cut that link`,
			`first returned by these polls: .*c\d+/\d+ on n1`, `n1 stdin \S+ kafka from n0`, `poll from c\d+ .*"poll_ok"`)
	}
}

func TestFollowOfAKeyOmitsEqualNumbers(t *testing.T) {
	t.Parallel()
	_, dir := eddytest.ScriptedRun(t, "lin-kv --rate 0", `1s ask n0 write [1,2]; 2s ask n1 write [2,1]; 3s ask n2 cas [1,[2,3]]; 4s ask n0 read [2,null]; 5s ask n0 read [1,null]`)
	out := eddytest.Output(t, "trace --follow 1", dir)
	if eddytest.ExpectMatches(t, out, `^key 1 had 3 requests`, `"key":1[^>]*-> \{"type":"read_ok","value":3\}`); strings.Contains(out, `"key":2`) {
		t.Errorf("another key is mixed in:\n%s", out)
	}
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --follow value=1", dir), `^These steps have a number equal to 1`)

	_, dir = eddytest.ScriptedRun(t, "kafka --rate 200 --trace full", "1s cut n0 n1; 3s heal")
	out = eddytest.Output(t, "trace --follow 9", dir)
	expectOneScreen(t, out)
	if keyed := eddytest.Output(t, "trace --follow key=9", dir); keyed != out || rows(out) > 50 {
		t.Errorf("expected the same screen twice:\n%s\n%s", out, keyed)
	}
	sends := eddytest.Output(t, "trace --follow value=9", dir)
	if eddytest.ExpectMatches(t, sends, `^9 is the message of \d+ sends`); strings.Contains(sends, "poll") {
		t.Errorf("the key is mixed in:\n%s", sends)
	}
	offset := regexp.MustCompile(`"offset":(\d+)`).FindAllStringSubmatch(eddytest.Output(t, "trace --type send_ok --between 5s..", dir), -1)[0][1]
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --follow "+offset, dir), `^\d+ is the offset of one send`, `send from c`, `\+entry \d+ `+offset)
	eddytest.ExpectMatches(t, out, `^key 9 had`, `"key":"9","msg":1\} -> \{"type":"send_ok","offset":\d`, "This is an excerpt")
	all := eddytest.Output(t, "trace --follow 9 --list 0", dir)
	if other := regexp.MustCompile(`"(key":")?[0-8]"|\+entry [0-8] `).FindString(all); other != "" || len(all) <= len(out) {
		t.Errorf("expected more lines, and no %s:\n%s", other, all)
	}
}

func TestEmptyListingOfDecisionsOrFaultsSaysSo(t *testing.T) {
	t.Parallel()
	_, dir := eddytest.ScriptedRun(t, "echo --trace full", "1s end")
	for filter, want := range map[string]string{
		"--type decision": "No actor logged a decision in this run.\n",
		"--type hub":      "No actor logged a decision about hub in this run.\n",
		"--type fault":    "The run has no faults.\n",
	} {
		if got := eddytest.Output(t, "trace "+filter, dir); got != want {
			t.Errorf("%s: %q, want %q", filter, got, want)
		}
	}
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --type decison", dir), "no message type decison")
}

func TestStalestReadNamesOnlyAPartitionThatLostMessagesOfItsNode(t *testing.T) {
	t.Parallel()
	// These nodes send messages only to seq-kv, which no partition cuts off.
	store := t.TempDir()
	report := eddytest.Output(t, "sim g-counter --node-count 3 --rate 100 --time-limit 4 --latency 20 --seed 1 --stalls off --store "+store,
		"--actions", "0s cut n0 n1,n2; 3.9s heal", "--", "--strategy", "seq-kv", "--write", "behind", "--read", "store")
	for _, text := range []string{report, eddytest.Output(t, "check", filepath.Join(store, "latest"))} {
		eddytest.ExpectMatches(t, text, "stalest read", "it may miss the adds since")
		eddytest.ExpectNone(t, text, `during .*partition|since 0\.000 s`)
	}
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --type fault", filepath.Join(store, "latest")), "has ended it affected no message$")
}

func TestLeaderThatStepsDownEndsItsSuspicions(t *testing.T) {
	t.Parallel()
	_, dir := eddytest.ScriptedRun(t, "lin-kv --rate 50 --latency 10 --trace full", "2s end")
	leader := regexp.MustCompile(`-> (n\d)`).FindStringSubmatch(eddytest.Output(t, "trace --type leader", dir))[1]
	others := strings.Trim(strings.Replace(",n0,n1,n2,", ","+leader, "", 1), ",")
	_, dir = eddytest.ScriptedRun(t, "lin-kv --rate 50 --latency 10 --trace full", "2s cut "+leader+" "+others+"; 4s heal")
	out := eddytest.Output(t, "trace --type suspected,back --node "+leader, dir)
	if begun := strings.Count(out, "-> silent"); begun == 0 || begun != strings.Count(out, "silent ->") {
		t.Errorf("not every suspicion of %s ends:\n%s", leader, out)
	}
}

func TestJSONOfAKeyAlsoHasTheFieldsAboutAValue(t *testing.T) {
	t.Parallel()
	_, dir := eddytest.ScriptedRun(t, "kafka --trace full", "6s end")
	for _, of := range []string{"9", "value=9"} {
		eddytest.ExpectMatches(t, eddytest.Output(t, "trace --json --follow "+of, dir), `"given": \d+, "has": \d, "nodes": 3, .*"held": \[.*"conclusion"`)
		eddytest.ExpectNone(t, eddytest.Output(t, "trace --follow "+of, dir), "is on . of")
	}
}

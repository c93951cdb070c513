package explain

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/kafka/analysis"
)

// kafkaCause explains a kafka run with the given anomaly and messages.
func kafkaCause(t *testing.T, anomaly string, messages ...string) string {
	t.Helper()
	r := checker.Results{Witnesses: []checker.Witness{{Kind: anomaly, Note: "key 7"}}}
	out := outcomeOf(t, r, history.History{{Type: history.Invoke, F: "send"}}, messages...)
	Of(out.Meta.Dir, out)
	return out.Meta.Cause
}

func TestRequestInTheExplanationIsFollowed(t *testing.T) {
	r := checker.Results{Witnesses: []checker.Witness{{Kind: analysis.InternalNonmonotonicPoll, Note: "key 7"}}}
	out := outcomeOf(t, r, history.History{{Type: history.Invoke, F: "send"}},
		`1 send 1 c3 n0 {"type":"poll","offsets":{"7":0},"msg_id":4}`,
		`2 send 2 n0 c3 {"type":"poll_ok","msgs":{"7":[[1,2],[0,1]]},"in_reply_to":4}`)
	if follow := Of(out.Meta.Dir, out); follow != "c3/4" {
		t.Errorf("%q is followed for: %s", follow, out.Meta.Cause)
	}
}

func TestSkippedEntryIsExplainedByItsOwnSend(t *testing.T) {
	// n0 handles two sends concurrently, and a poll of n1 skips the first.
	run := func(casReply, offset string, rest ...string) string {
		return kafkaCause(t, analysis.PollSkip, slices.Concat([]string{
			`1 send 1 c1 n0 {"type":"send","key":"7","msg":1,"msg_id":1}`,
			`2 send 2 n0 lin-kv {"type":"cas","key":"next","from":11,"to":12,"msg_id":1}`,
			`2 send 3 lin-kv n0 {` + casReply + `,"in_reply_to":1}`,
			`3 send 4 c2 n0 {"type":"send","key":"7","msg":2,"msg_id":1}`,
			`4 send 5 n0 lin-kv {"type":"cas","key":"next","from":12,"to":13,"msg_id":2}`,
			`4 send 6 lin-kv n0 {"type":"cas_ok","in_reply_to":2}`,
			`5 send 7 n0 c2 {"type":"send_ok","offset":13,"in_reply_to":1}`,
			`6 send 8 c3 n1 {"type":"poll","offsets":{"7":0},"msg_id":1}`,
			`7 send 9 n1 c3 {"type":"poll_ok","msgs":{"7":[[13,2]]},"in_reply_to":1}`,
			`8 send 10 n0 c1 {"type":"send_ok","offset":` + offset + `,"in_reply_to":1}`,
		}, rest)...)
	}
	const accepted, rejected = `"type":"cas_ok"`, `"type":"error","code":22`
	const own = `While that send was open, n0 set key "next" of lin-kv to 12 with a cas from 11 at 0.002 s. The poll was answered before`
	for _, c := range []struct{ got, want string }{
		{run(accepted, "12"), own},
		{run(rejected, "11"), `That offset is the old value in a cas of key "next" from 11 to 12 by n0, which lin-kv had rejected at 0.002 s.`},
		{run(accepted, "12", `9 send 11 n0 n1 {"type":"copy","key":"7","offset":12,"msg":1}`, `10 recv 11 n0 n1`),
			"The first message with that entry reached n1 only at 0.010 s, after the poll's reply."},
		{run(accepted, "12", `9 send 11 n0 n1 {"type":"copy","key":"7","offset":1,"msg":12}`, `10 recv 11 n0 n1`), own},
		{run(accepted, "12", `9 send 11 n0 lin-kv {"type":"write","key":"7/12","value":1,"msg_id":3}`,
			`9 send 12 lin-kv n0 {"type":"write_ok","in_reply_to":3}`),
			`n0 stored it in key "7/12" of lin-kv only at 0.009 s, after the poll's reply.`},
	} {
		if !strings.Contains(c.got, c.want) || strings.Contains(c.got, "to 13") ||
			strings.Contains(c.got, "old value") != strings.Contains(c.want, "old value") {
			t.Errorf("got %s\nwant %s", c.got, c.want)
		}
	}
}

func TestRunInWhichEveryPollIsEmpty(t *testing.T) {
	for other, want := range map[string]bool{`[]`: true, `[[0,5]]`: false} {
		got := kafkaCause(t, analysis.Unseen,
			`1 send 1 c1 n0 {"type":"send","key":"7","msg":1,"msg_id":1}`,
			`2 send 2 n0 c1 {"type":"send_ok","offset":0,"in_reply_to":1}`,
			`3 send 3 c1 n0 {"type":"poll","offsets":{"7":0,"8":0},"msg_id":2}`,
			`4 send 4 n0 c1 {"type":"poll_ok","msgs":{"7":[],"8":`+other+`},"in_reply_to":2}`)
		if strings.HasSuffix(got, "Every poll_ok of the run was empty, although 1 poll asked for messages that had already been acknowledged.") != want {
			t.Errorf("key 8 has %s: %s", other, got)
		}
	}
}

func TestListedOffsetThatNobodyCommitted(t *testing.T) {
	for committedKey, want := range map[string]bool{"8": true, "7": false} {
		got := kafkaCause(t, analysis.Unseen,
			`1 send 1 c1 n0 {"type":"send","key":"7","msg":1,"msg_id":1}`,
			`2 send 2 n0 c1 {"type":"send_ok","offset":0,"in_reply_to":1}`,
			`3 send 3 c2 n0 {"type":"commit_offsets","offsets":{"`+committedKey+`":1},"msg_id":1}`,
			`4 send 4 c1 n0 {"type":"list_committed_offsets","keys":["7"],"msg_id":2}`,
			`5 send 5 n0 c1 {"type":"list_committed_offsets_ok","offsets":{"7":1},"in_reply_to":2}`,
			`6 send 6 c1 n0 {"type":"poll","offsets":{"7":1},"msg_id":3}`,
			`7 send 7 n0 c1 {"type":"poll_ok","msgs":{},"in_reply_to":3}`)
		if strings.Contains(got, "with offset 1 for that key at 0.005 s, although no client had asked to commit") != want {
			t.Errorf("commit of key %s: %s", committedKey, got)
		}
	}
}

func TestReadOfAConcurrentRequestIsNotListedForAPoll(t *testing.T) {
	for otherNode, want := range map[string]bool{"n0": true, "n1": false} {
		got := kafkaCause(t, analysis.PollSkip,
			`1 send 1 c1 n0 {"type":"send","key":"7","msg":1,"msg_id":1}`,
			`2 send 2 n0 lin-kv {"type":"write","key":"7/0","value":1,"msg_id":1}`,
			`2 send 3 lin-kv n0 {"type":"write_ok","in_reply_to":1}`,
			`3 send 4 n0 c1 {"type":"send_ok","offset":0,"in_reply_to":1}`,
			`4 send 5 c2 `+otherNode+` {"type":"send","key":"7","msg":2,"msg_id":1}`,
			`5 send 6 c3 n1 {"type":"poll","offsets":{"7":0},"msg_id":1}`,
			`6 send 7 n1 lin-kv {"type":"read","key":"next","msg_id":1}`,
			`6 send 8 lin-kv n1 {"type":"read_ok","value":1,"in_reply_to":1}`,
			`7 send 9 n1 c3 {"type":"poll_ok","msgs":{"7":[[1,2]]},"in_reply_to":1}`,
			`8 send 10 `+otherNode+` c2 {"type":"send_ok","offset":1,"in_reply_to":1}`)
		if !strings.Contains(got, "did not read that key") || strings.Contains(got, `key "next"`) != want {
			t.Errorf("concurrent send on %s: %s", otherNode, got)
		}
	}
}

func TestASendIsAcknowledgedByTheNodeThatReplied(t *testing.T) {
	got := kafkaCause(t, analysis.InconsistentOffsets,
		`1 send 1 c1 n0 {"type":"send","key":"7","msg":1,"msg_id":1}`,
		`2 send 2 n0 n1 {"type":"forward","key":"7","msg":1}`,
		`3 send 3 c2 n1 {"type":"send","key":"7","msg":2,"msg_id":1}`,
		`4 send 4 n1 c1 {"type":"send_ok","offset":0,"in_reply_to":1}`,
		`5 send 5 n1 c2 {"type":"send_ok","offset":0,"in_reply_to":1}`)
	if !strings.Contains(got, "n1 acknowledged message 1 at 0.004 s, and n1 acknowledged message 2") || strings.Contains(got, "without a message") {
		t.Errorf("got %s", got)
	}
}

func TestSendsWithEqualTimesNeedNotOverlap(t *testing.T) {
	const reply, request = `2 send 2 n0 c1 {"type":"send_ok","offset":0,"in_reply_to":1}`,
		`2 send 3 c2 n0 {"type":"send","key":"7","msg":2,"msg_id":1}`
	for order, want := range map[[2]string]bool{{reply, request}: false, {request, reply}: true} {
		got := kafkaCause(t, analysis.InconsistentOffsets, `1 send 1 c1 n0 {"type":"send","key":"7","msg":1,"msg_id":1}`,
			order[0], order[1], `3 send 4 n0 c2 {"type":"send_ok","offset":0,"in_reply_to":1}`)
		if strings.Contains(got, "at the same time") != want {
			t.Errorf("with %s first: %s", order[0], got)
		}
	}
}

func TestAccessesOfOtherRequestsAreNotBlamedForAnOffset(t *testing.T) {
	// Both sends read the key of the commits. A third send reads the counter after the first has changed it.
	got := kafkaCause(t, analysis.InconsistentOffsets,
		`1 send 1 n1 lin-kv {"type":"write","key":"done-7","value":1,"msg_id":1}`,
		`1 send 2 lin-kv n1 {"type":"write_ok","in_reply_to":1}`,
		`2 send 3 c1 n0 {"type":"send","key":"7","msg":1,"msg_id":1}`,
		`2 send 4 c2 n0 {"type":"send","key":"7","msg":2,"msg_id":1}`,
		`2 send 5 c3 n0 {"type":"send","key":"7","msg":3,"msg_id":1}`,
		`3 send 6 n0 lin-kv {"type":"cas","key":"last-7","from":4,"to":5,"msg_id":1}`,
		`3 send 7 lin-kv n0 {"type":"cas_ok","in_reply_to":1}`,
		`4 send 8 n0 c1 {"type":"send_ok","offset":5,"in_reply_to":1}`,
		`5 send 9 c4 n1 {"type":"commit_offsets","offsets":{"7":2},"msg_id":1}`,
		`5 send 10 n1 lin-kv {"type":"write","key":"done-7","value":2,"msg_id":2}`,
		`5 send 11 lin-kv n1 {"type":"write_ok","in_reply_to":2}`,
		`6 send 12 n0 lin-kv {"type":"read","key":"done-7","msg_id":2}`,
		`6 send 13 lin-kv n0 {"type":"read_ok","value":2,"in_reply_to":2}`,
		`7 send 14 n0 lin-kv {"type":"read","key":"last-7","msg_id":3}`,
		`7 send 15 lin-kv n0 {"type":"read_ok","value":5,"in_reply_to":3}`,
		`8 send 16 n0 lin-kv {"type":"cas","key":"last-7","from":4,"to":5,"msg_id":4}`,
		`8 send 17 lin-kv n0 {"type":"error","code":22,"in_reply_to":4}`,
		`9 send 18 n0 c2 {"type":"send_ok","offset":5,"in_reply_to":1}`,
		`10 send 19 n0 c3 {"type":"send_ok","offset":6,"in_reply_to":1}`)
	if !strings.Contains(got, "rejected a cas") || strings.Contains(got, "done-7") || strings.Contains(got, "read 5") {
		t.Error(got)
	}
}

func TestSkippedEntryIsNotBlamedOnReadsThatThePollDidNotUse(t *testing.T) {
	const poll, skip = `4 send 5 c2 n1 {"type":"poll","offsets":{"7":0},"msg_id":1}`,
		`20 send 20 n1 c2 {"type":"poll_ok","msgs":{"7":[[1,2]]},"in_reply_to":1}`
	stored := func(key, value string) []string {
		return []string{`1 send 1 c1 n0 {"type":"send","key":"7","msg":1,"msg_id":1}`,
			`1 send 2 c3 n0 {"type":"send","key":"7","msg":2,"msg_id":1}`,
			`2 send 3 n0 lin-kv {"type":"write","key":"` + key + `","value":` + value + `,"msg_id":1}`,
			`2 send 4 lin-kv n0 {"type":"write_ok","in_reply_to":1}`, poll}
	}
	for name, c := range map[string]struct {
		messages    []string
		want, never string
	}{
		"concurrent poll": {append(stored("7", "[[1,2]]"),
			`5 send 6 n1 lin-kv {"type":"read","key":"7","msg_id":1}`,
			`5 send 7 lin-kv n1 {"type":"read_ok","value":[[1,2]],"in_reply_to":1}`,
			`6 send 8 n0 lin-kv {"type":"write","key":"7","value":[[0,1],[1,2]],"msg_id":2}`,
			`6 send 9 lin-kv n0 {"type":"write_ok","in_reply_to":2}`,
			`7 send 10 n1 lin-kv {"type":"read","key":"7","msg_id":2}`,
			`7 send 11 lin-kv n1 {"type":"read_ok","value":[[0,1],[1,2]],"in_reply_to":2}`, skip),
			"after n1 had read that key at 0.005 s", "left the entry out"},
		"forwarded poll": {append(stored("7/0", "1"), `5 send 6 n1 n0 {"type":"poll","offsets":{"7":0},"msg_id":1}`, skip),
			"but not 0", "did not read"},
		"index of offsets": {append(stored("offsets-7", "[0,1]"), skip), "but not 0", "stored it"},
		"late gossip": {append(stored("7/0", "1"), skip, `20 send 21 n0 n1 {"type":"known","7":[0,1]}`, `20 recv 21 n0 n1`),
			"No message from another node reached n1 from the start of that send", "first message"},
	} {
		got := kafkaCause(t, analysis.PollSkip, append(c.messages, `21 send 22 n0 c1 {"type":"send_ok","offset":0,"in_reply_to":1}`)...)
		if !strings.Contains(got, c.want) || strings.Contains(got, c.never) {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestListedOffsetAboveTheLastCommit(t *testing.T) {
	got := kafkaCause(t, analysis.Unseen,
		`1 send 1 c1 n0 {"type":"send","key":"7","msg":1,"msg_id":1}`,
		`2 send 2 n0 c1 {"type":"send_ok","offset":3,"in_reply_to":1}`,
		`3 send 3 c2 n0 {"type":"commit_offsets","offsets":{"7":2},"msg_id":1}`,
		`4 send 4 c1 n0 {"type":"list_committed_offsets","keys":["7"],"msg_id":2}`,
		`5 send 5 n0 c1 {"type":"list_committed_offsets_ok","offsets":{"7":4},"in_reply_to":2}`,
		`6 send 6 c1 n0 {"type":"poll","offsets":{"7":4},"msg_id":3}`,
		`7 send 7 n0 c1 {"type":"poll_ok","msgs":{},"in_reply_to":3}`,
		`8 send 8 c1 n0 {"type":"send","key":"7","msg":1,"msg_id":4}`) // the progress check
	if !strings.Contains(got, "although no client had asked to commit more than offset 2.") {
		t.Error(got)
	}
}

func TestRejectedCASIsNotCalledIgnoredIfItWasRetried(t *testing.T) {
	const ignored, moved = "although lin-kv had rejected the cas", "n1 stored message 5 at offset 2 instead"
	for _, c := range []struct{ retry, want string }{
		{"", ignored},
		{`[[1,4],[2,5]]`, moved},
		{`"a form that Eddy does not know"`, ""},
	} {
		messages := []string{
			`1 send 1 c1 n0 {"type":"send","key":"7","msg":4,"msg_id":1}`,
			`1 send 2 c2 n1 {"type":"send","key":"7","msg":5,"msg_id":1}`,
			`2 send 3 n0 lin-kv {"type":"cas","key":"7","from":[],"to":[[1,4]],"create_if_not_exists":true,"msg_id":1}`,
			`2 send 4 lin-kv n0 {"type":"cas_ok","in_reply_to":1}`,
			`3 send 5 n1 lin-kv {"type":"cas","key":"7","from":[],"to":[[1,5]],"msg_id":1}`,
			`3 send 6 lin-kv n1 {"type":"error","code":22,"in_reply_to":1}`,
			`4 send 7 n0 c1 {"type":"send_ok","offset":1,"in_reply_to":1}`,
		}
		if c.retry != "" {
			messages = append(messages, `5 send 8 n1 lin-kv {"type":"cas","key":"7","from":[[1,4]],"to":`+c.retry+`,"msg_id":2}`,
				`5 send 9 lin-kv n1 {"type":"cas_ok","in_reply_to":2}`)
		}
		got := kafkaCause(t, analysis.InconsistentOffsets, append(messages, `6 send 10 n1 c2 {"type":"send_ok","offset":1,"in_reply_to":1}`)...)
		for _, sentence := range []string{ignored, moved} {
			if strings.Contains(got, sentence) != (sentence == c.want) {
				t.Errorf("retry %s: got %s\nwant %q", c.retry, got, c.want)
			}
		}
	}
}

// Lines that a process writes together are recorded with the same time.
func TestMessageAfterAReplyIsNotPartOfItsRequest(t *testing.T) {
	got := kafkaCause(t, analysis.InconsistentOffsets,
		`1 send 1 c1 n0 {"type":"send","key":"7","msg":4,"msg_id":1}`,
		`1 send 2 c2 n1 {"type":"send","key":"7","msg":5,"msg_id":1}`,
		`2 send 3 n0 c1 {"type":"send_ok","offset":1,"in_reply_to":1}`,
		`2 send 4 n0 n1 {"type":"copy","key":"7","msg":4,"in_reply_to":null}`,
		`3 send 5 n1 c2 {"type":"send_ok","offset":1,"in_reply_to":1}`,
		`3 send 6 n1 n0 {"type":"copy","key":"7","msg":5,"in_reply_to":null}`)
	for _, want := range []string{"Neither node sent a message", "n0 acknowledged message 4 before it passed it to n1"} {
		if !strings.Contains(got, want) {
			t.Errorf("got %s\nwant %s", got, want)
		}
	}
}

func TestLaggingPollIsNotShownIfAnExitExplainsTheUnseenMessage(t *testing.T) {
	r := checker.Results{
		Witnesses: []checker.Witness{{Kind: analysis.Unseen, Note: "key 7: 1 message never polled", Events: []checker.Event{{Index: 1}}}},
		Problems:  []checker.Problem{{Node: "n0", Kind: checker.Exit, First: 9 * time.Millisecond, Stderr: []string{"panic: bad"}}},
	}
	out := outcomeOf(t, r, history.History{{Type: history.Invoke, F: "send"}, {Index: 1, Type: history.OK, F: "send"}},
		`1 send 1 c1 n0 {"type":"send","key":"7","msg":1,"msg_id":1}`,
		`2 send 2 n0 c1 {"type":"send_ok","offset":0,"in_reply_to":1}`,
		`3 send 3 c2 n1 {"type":"poll","offsets":{"7":0,"8":0},"msg_id":1}`,
		`4 send 4 n1 c2 {"type":"poll_ok","msgs":{"8":[[0,1]]},"in_reply_to":1}`,
		`5 send 5 n0 n1 {"type":"heartbeat"}`)
	if Of(out.Meta.Dir, out); out.Meta.Cause != "n0 panicked at 0.009 s (bad). The checker found: key 7: 1 message never polled." {
		t.Error(out.Meta.Cause)
	}
}

func TestPollThatReturnsOnlyAFirstPageIsNotBlamed(t *testing.T) {
	for entries, blamed := range map[string]bool{`[[0,1]]`: false, `[]`: true} {
		got := kafkaCause(t, analysis.Unseen,
			`1 send 1 c1 n0 {"type":"send","key":"7","msg":2,"msg_id":1}`,
			`2 send 2 n0 lin-kv {"type":"write","key":"7-1","value":2,"msg_id":1}`,
			`2 send 3 lin-kv n0 {"type":"write_ok","in_reply_to":1}`,
			`3 send 4 n0 c1 {"type":"send_ok","offset":1,"in_reply_to":1}`,
			`4 send 5 c1 n0 {"type":"poll","offsets":{"7":0},"msg_id":2}`,
			`5 send 6 n0 c1 {"type":"poll_ok","msgs":{"7":`+entries+`},"in_reply_to":2}`)
		if !strings.Contains(got, "no poll returned it") || strings.Contains(got, "did not read that key") != blamed {
			t.Errorf("the poll returned %s: %s", entries, got)
		}
	}
}

func TestCounterThatIsSetBackBetweenTwoStepsIsNamed(t *testing.T) {
	got := kafkaCause(t, analysis.InconsistentOffsets,
		`1 send 1 c1 n0 {"type":"send","key":"7","msg":1,"msg_id":1}`,
		`1 send 2 c2 n1 {"type":"send","key":"7","msg":2,"msg_id":1}`,
		`2 send 3 n0 lin-kv {"type":"cas","key":"next-7","from":4,"to":5,"create_if_not_exists":true,"msg_id":1}`,
		`2 send 4 lin-kv n0 {"type":"cas_ok","in_reply_to":1}`,
		`3 send 5 n1 lin-kv {"type":"write","key":"next-7","value":4,"msg_id":1}`,
		`3 send 6 lin-kv n1 {"type":"write_ok","in_reply_to":1}`,
		`4 send 7 n1 lin-kv {"type":"cas","key":"next-7","from":4,"to":5,"msg_id":2}`,
		`4 send 8 lin-kv n1 {"type":"cas_ok","in_reply_to":2}`,
		`5 send 9 n0 c1 {"type":"send_ok","offset":5,"in_reply_to":1}`,
		`6 send 10 n1 c2 {"type":"send_ok","offset":5,"in_reply_to":1}`)
	if !strings.HasSuffix(got, `n1 overwrote n0's 5 with 4 in key "next-7" of lin-kv at 0.003 s.`) {
		t.Error(got)
	}
}

func TestSendThatIsForwardedInTheNameOfItsClientIsFollowed(t *testing.T) {
	got := kafkaCause(t, analysis.InconsistentOffsets,
		`1 send 1 c1 n0 {"type":"send","key":"7","msg":1,"msg_id":1}`,
		`2 send 2 n0 c1 {"type":"send_ok","offset":0,"in_reply_to":1}`,
		`3 send 3 c2 n1 {"type":"send","key":"7","msg":2,"msg_id":1}`,
		`4 send 4 c2 n0 {"type":"send","key":"7","msg":2,"msg_id":1}`,
		`5 send 5 n1 c2 {"type":"send_ok","offset":0,"in_reply_to":1}`,
		`6 send 6 n0 c2 {"type":"send_ok","offset":1,"in_reply_to":1}`)
	if !strings.HasPrefix(got, "Offset 0 of key 7 was given to two") || !strings.HasSuffix(got, "got a second reply, from n0 at 0.006 s, with offset 1.") {
		t.Error(got)
	}
}

func TestOverwriteOfAThirdEntryDoesNotExplainADuplicateOffset(t *testing.T) {
	const one, other = `{"offset":1,"value":1}`, `{"offset":2,"value":3}`
	access := func(at, node, request, reply string) []string {
		return []string{
			at + ` send ` + at + `0 ` + node + ` lin-kv {` + request + `,"key":"7","msg_id":` + at + `}`,
			at + ` send ` + at + `1 lin-kv ` + node + ` {` + reply + `,"in_reply_to":` + at + `}`,
		}
	}
	got := kafkaCause(t, analysis.InconsistentOffsets, slices.Concat(
		[]string{`1 send 1 c1 n0 {"type":"send","key":"7","msg":1,"msg_id":1}`, `1 send 2 c2 n1 {"type":"send","key":"7","msg":2,"msg_id":1}`},
		access("2", "n0", `"type":"read"`, `"type":"error","code":20`),
		access("3", "n1", `"type":"write","value":[`+other+`]`, `"type":"write_ok"`),
		access("4", "n0", `"type":"write","value":[`+one+`]`, `"type":"write_ok"`),
		[]string{`4 send 3 n0 c1 {"type":"send_ok","offset":1,"in_reply_to":1}`},
		access("5", "n1", `"type":"read"`, `"type":"read_ok","value":[`+one+`]`),
		access("6", "n1", `"type":"write","value":[`+one+`,{"offset":1,"value":2}]`, `"type":"write_ok"`),
		[]string{`6 send 4 n1 c2 {"type":"send_ok","offset":1,"in_reply_to":1}`})...)
	if !strings.HasSuffix(got, "and kept both, but the send still got offset 1.") || strings.Contains(got, "Unlike a cas") {
		t.Error(got)
	}
}

func TestSkippedEntryThatWasAcknowledgedBeforeTheNextSendBegan(t *testing.T) {
	got := kafkaCause(t, analysis.InternalPollSkip, `1 send 0 c2 n0 {"type":"poll","offsets":{"7":0},"msg_id":1}`,
		`2 send 1 c1 n0 {"type":"send","key":"7","msg":5,"msg_id":1}`, `3 send 2 n0 c1 {"type":"send_ok","offset":1,"in_reply_to":1}`,
		`4 send 3 c1 n0 {"type":"send","key":"7","msg":6,"msg_id":2}`, `5 send 4 n0 c1 {"type":"send_ok","offset":2,"in_reply_to":2}`,
		`6 send 5 n0 c2 {"type":"poll_ok","msgs":{"7":[[2,6]]},"in_reply_to":1}`,
		`7 send 6 c3 n0 {"type":"poll","offsets":{"7":0},"msg_id":1}`, `8 send 7 n0 c3 {"type":"poll_ok","msgs":{"7":[[1,5],[2,6]]},"in_reply_to":1}`)
	if !strings.Contains(got, "The send that got offset 2 began only after that, at 0.004 s, and the poll was answered at 0.006 s.") {
		t.Error(got)
	}
}

func TestCopyThatArrivedButBecameVisibleLate(t *testing.T) {
	got := kafkaCause(t, analysis.InternalPollSkip,
		`1 send 1 c1 n0 {"type":"send","key":"7","msg":5,"msg_id":1}`,
		`2 send 2 n0 n1 {"type":"copy","key":"7","offset":1,"msg":5}`, `2 recv 2 n0 n1`,
		`2 send 3 n0 c1 {"type":"send_ok","offset":1,"in_reply_to":1}`,
		`3 send 4 c1 n1 {"type":"send","key":"7","msg":6,"msg_id":2}`, `3 send 5 n1 c1 {"type":"send_ok","offset":2,"in_reply_to":2}`,
		`4 send 6 c2 n1 {"type":"poll","offsets":{"7":0},"msg_id":1}`, `4 send 7 n1 c2 {"type":"poll_ok","msgs":{"7":[[2,6]]},"in_reply_to":1}`,
		`5 send 8 c3 n1 {"type":"poll","offsets":{"7":0},"msg_id":1}`, `5 send 9 n1 c3 {"type":"poll_ok","msgs":{"7":[[1,5],[2,6]]},"in_reply_to":1}`)
	const want = "A message with that entry had reached n1 from n0 at 0.002 s, before the poll. n1 did return the skipped entry at 0.005 s," +
		" so it was not lost."
	if !strings.HasSuffix(got, want) {
		t.Error(got)
	}
}

func TestEmptyPollsFromAnOffsetThatNoSendGot(t *testing.T) {
	for offset, named := range map[string]bool{"1": true, "0": false} {
		got := kafkaCause(t, analysis.Unseen,
			`1 send 1 c1 n0 {"type":"send","key":"7","msg":5,"msg_id":1}`, `1 send 2 n0 c1 {"type":"send_ok","offset":`+offset+`,"in_reply_to":1}`,
			`3 send 3 c2 n0 {"type":"poll","offsets":{"7":0},"msg_id":1}`, `3 send 4 n0 c2 {"type":"poll_ok","msgs":{},"in_reply_to":1}`)
		if !strings.Contains(got, "Every poll_ok") || strings.Contains(got, "No send to any key got offset 0") != named {
			t.Errorf("offset %s: %s", offset, got)
		}
	}
}

func TestOffsetsThatAreCountedFromTheRequestedOne(t *testing.T) {
	for msgs, relative := range map[string]bool{`[[0,5],[1,6]]`: true, `[[0,5],[2,6]]`: false} {
		got := kafkaCause(t, analysis.InconsistentOffsets,
			`1 send 1 c1 n0 {"type":"send","key":"7","msg":5,"msg_id":1}`, `1 send 2 n0 c1 {"type":"send_ok","offset":48,"in_reply_to":1}`,
			`2 send 3 c1 n0 {"type":"send","key":"7","msg":6,"msg_id":2}`, `2 send 4 n0 c1 {"type":"send_ok","offset":49,"in_reply_to":2}`,
			`3 send 5 c2 n0 {"type":"poll","offsets":{"7":48},"msg_id":1}`, `3 send 6 n0 c2 {"type":"poll_ok","msgs":{"7":`+msgs+`},"in_reply_to":1}`)
		if strings.Contains(got, "the acknowledged one minus 48") != relative {
			t.Errorf("%s: %s", msgs, got)
		}
	}
}

func TestLostUpdateOfACounterIsFoundDespiteAThirdWrite(t *testing.T) {
	got := kafkaCause(t, analysis.InconsistentOffsets, slices.Concat(
		storeAccess(1, "n1", `"type":"write","key":"next7","value":5`, `"type":"write_ok"`),
		[]string{`2 send 1 c1 n0 {"type":"send","key":"7","msg":100,"msg_id":1}`},
		storeAccess(3, "n0", `"type":"read","key":"next7"`, `"type":"read_ok","value":5`),
		[]string{`4 send 2 c2 n1 {"type":"send","key":"7","msg":200,"msg_id":1}`},
		storeAccess(5, "n1", `"type":"read","key":"next7"`, `"type":"read_ok","value":5`),
		storeAccess(6, "n1", `"type":"write","key":"next7","value":6`, `"type":"write_ok"`),
		[]string{`7 send 3 n1 c2 {"type":"send_ok","offset":6,"in_reply_to":1}`},
		storeAccess(8, "n1", `"type":"write","key":"next7","value":7`, `"type":"write_ok"`),
		storeAccess(9, "n0", `"type":"write","key":"next7","value":6`, `"type":"write_ok"`),
		[]string{`10 send 4 n0 c1 {"type":"send_ok","offset":6,"in_reply_to":1}`})...)
	if !strings.Contains(got, "changed between a read of n0 and its write at 0.009 s, which replaced 7 with 6") {
		t.Error(got)
	}
}

// storeAccess returns the messages of a request to lin-kv and its reply, all at the given millisecond.
func storeAccess(at int, node, request, reply string) []string {
	return []string{
		fmt.Sprintf(`%d send %[1]d0 %s lin-kv {%s,"msg_id":%[1]d}`, at, node, request), fmt.Sprintf(`%d recv %[1]d0 %s lin-kv`, at, node),
		fmt.Sprintf(`%d send %[1]d1 lin-kv %s {%s,"in_reply_to":%[1]d}`, at, node, reply), fmt.Sprintf(`%d recv %[1]d1 lin-kv %s`, at, node),
	}
}

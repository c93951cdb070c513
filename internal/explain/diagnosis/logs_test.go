package diagnosis

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/explain/claim"
	"eddy/internal/workloadkit/kafka/analysis"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// kafkaOutcome returns a kafka run with the given anomaly and messages.
func kafkaOutcome(t *testing.T, anomaly string, messages ...string) *testbench.Outcome {
	t.Helper()
	r := checker.Results{Witnesses: []checker.Witness{{Kind: anomaly, Keys: []string{"7"}, Note: "key 7"}}}
	return outcomeOf(t, r, history.History{{Type: history.Invoke, F: "send"}}, messages...)
}

// kafkaCause explains such a run.
func kafkaCause(t *testing.T, anomaly string, messages ...string) result {
	t.Helper()
	return explained(t, kafkaOutcome(t, anomaly, messages...))
}

func TestRequestInTheExplanationIsFollowed(t *testing.T) {
	r := checker.Results{Witnesses: []checker.Witness{{Kind: analysis.InternalNonmonotonicPoll, Keys: []string{"7"}, Note: "key 7"}}}
	out := outcomeOf(t, r, history.History{{Type: history.Invoke, F: "send"}},
		`1 send 1 c3 n0 {"type":"poll","offsets":{"7":0},"msg_id":4}`,
		`2 send 2 n0 c3 {"type":"poll_ok","msgs":{"7":[[1,2],[0,1]]},"in_reply_to":4}`)
	explained(t, out).hasDetail("unsorted").follows("c3/4")
}

func TestSkippedEntryIsExplainedByItsOwnSend(t *testing.T) {
	// n0 handles two sends concurrently, and a poll of n1 skips the first.
	run := func(casReply, offset string, rest ...string) *testbench.Outcome {
		return kafkaOutcome(t, analysis.PollSkip, slices.Concat([]string{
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
	explained(t, run(accepted, "12")).claims("wrong log", claim.Isolation).states("n0", "not sent").follows("c1/1")

	// The message may be in data of an unknown format, so only the facts remain.
	const encoded = `9 send 11 n0 n1 {"type":"sync","data":"WzFd"}`
	explained(t, run(accepted, "12", encoded)).claims("wrong log", "").states(`"next"`, "12", "11", "0.002 s").follows("c1/1")
	explained(t, run(rejected, "11", encoded)).claims("wrong log", "").states(`"next"`, "11", "12", "0.002 s")
	copied := func(fields string) *testbench.Outcome {
		return run(accepted, "12", `9 send 11 n0 n1 {"type":"copy","key":"7",`+fields+`}`, `10 recv 11 n0 n1`)
	}
	explained(t, copied(`"offset":12,"msg":1`)).claims("wrong log", claim.Late).states("n1", "0.010 s")
	explained(t, copied(`"offset":1,"msg":12`)).claims("wrong log", "").states(`"next"`)
	written := storeAccess(9, "n0", `"type":"write","key":"7/12","value":1`, `"type":"write_ok"`)
	explained(t, run(accepted, "12", written...)).claims("wrong log", claim.Late).hasDetail("stored late").
		states(`"7/12"`, "0.009 s")
}

func TestSendOfALostOrContradictedEntryIsFollowed(t *testing.T) {
	for anomaly, polled := range map[string]string{analysis.Unseen: `"7":[],"8":[[0,5]]`, analysis.InconsistentOffsets: `"7":[[0,2]]`} {
		kafkaCause(t, anomaly,
			`1 send 1 c1 n0 {"type":"send","key":"7","msg":1,"msg_id":1}`,
			`2 send 2 n0 c1 {"type":"send_ok","offset":0,"in_reply_to":1}`,
			`3 send 3 c2 n1 {"type":"poll","offsets":{"7":0,"8":0},"msg_id":2}`,
			`4 send 4 n1 c2 {"type":"poll_ok","msgs":{`+polled+`},"in_reply_to":2}`).follows("c1/1")
	}
}

func TestRunInWhichEveryPollIsEmpty(t *testing.T) {
	for other, want := range map[string]string{`[]`: "all polls empty", `[[0,5]]`: "never polled"} {
		got := kafkaCause(t, analysis.Unseen,
			`1 send 1 c1 n0 {"type":"send","key":"7","msg":1,"msg_id":1}`,
			`2 send 2 n0 c1 {"type":"send_ok","offset":0,"in_reply_to":1}`,
			`3 send 3 c1 n0 {"type":"poll","offsets":{"7":0,"8":0},"msg_id":2}`,
			`4 send 4 n0 c1 {"type":"poll_ok","msgs":{"7":[],"8":`+other+`},"in_reply_to":2}`)
		got.hasDetail(want).expect("count of polls", strings.Contains(got.Text, "1 poll"), other == `[]`)
	}
}

func TestReadOfAConcurrentRequestIsNotListedForAPoll(t *testing.T) {
	for _, otherNode := range []string{"n0", "n1"} {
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
		got.claims("wrong log", claim.WrongReply).hasDetail("not read").states(`"7/0"`, "n1").omits(`"next"`)
	}
}

func TestASendIsAcknowledgedByTheNodeThatReplied(t *testing.T) {
	out := kafkaOutcome(t, analysis.InconsistentOffsets,
		`1 send 1 c1 n0 {"type":"send","key":"7","msg":1,"msg_id":1}`,
		`2 send 2 n0 n1 {"type":"forward","key":"7","msg":1}`,
		`3 send 3 c2 n1 {"type":"send","key":"7","msg":2,"msg_id":1}`,
		`4 send 4 n1 c1 {"type":"send_ok","offset":0,"in_reply_to":1}`,
		`5 send 5 n1 c2 {"type":"send_ok","offset":0,"in_reply_to":1}`)
	explained(t, out).claims("wrong log", "").states("n1", "message 1", "0.004 s", "n1", "message 2")
}

func TestSendsWithEqualTimesNeedNotOverlap(t *testing.T) {
	const reply, request = `2 send 2 n0 c1 {"type":"send_ok","offset":0,"in_reply_to":1}`,
		`2 send 3 c2 n0 {"type":"send","key":"7","msg":2,"msg_id":1}`
	for order, want := range map[[2]string]string{{reply, request}: "sends in sequence", {request, reply}: "concurrent sends"} {
		got := kafkaCause(t, analysis.InconsistentOffsets, `1 send 1 c1 n0 {"type":"send","key":"7","msg":1,"msg_id":1}`,
			order[0], order[1], `3 send 4 n0 c2 {"type":"send_ok","offset":0,"in_reply_to":1}`)
		got.claims("wrong log", "").hasDetail(want)
	}
}

func TestAccessesOfOtherRequestsAreNotBlamedForAnOffset(t *testing.T) {
	// Both sends read the key of the commits. A third send reads the counter after the first has changed it.
	out := kafkaOutcome(t, analysis.InconsistentOffsets,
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
	explained(t, out).claims("wrong log", claim.RejectedCAS).blames("n0", `"last-7"`, "5").
		states(`"last-7"`, "0.008 s")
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
		messages  []string
		mechanism claim.Mechanism
		detail    string
	}{
		"concurrent poll": {append(stored("7", "[[1,2]]"),
			`5 send 6 n1 lin-kv {"type":"read","key":"7","msg_id":1}`,
			`5 send 7 lin-kv n1 {"type":"read_ok","value":[[1,2]],"in_reply_to":1}`,
			`6 send 8 n0 lin-kv {"type":"write","key":"7","value":[[0,1],[1,2]],"msg_id":2}`,
			`6 send 9 lin-kv n0 {"type":"write_ok","in_reply_to":2}`,
			`7 send 10 n1 lin-kv {"type":"read","key":"7","msg_id":2}`,
			`7 send 11 lin-kv n1 {"type":"read_ok","value":[[0,1],[1,2]],"in_reply_to":2}`, skip),
			claim.Late, "stored late"},
		"forwarded poll": {append(stored("7/0", "1"), `5 send 6 n1 n0 {"type":"poll","offsets":{"7":0},"msg_id":1}`, skip),
			claim.WrongReply, "skipped"},
		"index of offsets": {append(stored("offsets-7", "[0,1]"), skip), "", ""},
		"late gossip": {append(stored("7/0", "1"), skip, `20 send 21 n0 n1 {"type":"known","7":[0,1]}`, `20 recv 21 n0 n1`),
			claim.WrongReply, "skipped"},
	} {
		got := kafkaCause(t, analysis.PollSkip, append(c.messages, `21 send 22 n0 c1 {"type":"send_ok","offset":0,"in_reply_to":1}`)...)
		got.claims("wrong log", c.mechanism).expect(name, got.Cause.Detail, c.detail).states("offset 1", "message 1", "offset 0")
		if c.mechanism == claim.Late {
			got.blames("n1", `"7"`, "[[1,2]]").states("0.006 s", "n1", "0.005 s")
		}
	}
}

func TestRejectedCASIsNotCalledIgnoredIfItWasRetried(t *testing.T) {
	for retry, want := range map[string]claim.Mechanism{"": claim.RejectedCAS, `[[1,4],[2,5]]`: "", `"another form"`: ""} {
		messages := []string{
			`1 send 1 c1 n0 {"type":"send","key":"7","msg":4,"msg_id":1}`,
			`1 send 2 c2 n1 {"type":"send","key":"7","msg":5,"msg_id":1}`,
			`2 send 3 n0 lin-kv {"type":"cas","key":"7","from":[],"to":[[1,4]],"create_if_not_exists":true,"msg_id":1}`,
			`2 send 4 lin-kv n0 {"type":"cas_ok","in_reply_to":1}`,
			`3 send 5 n1 lin-kv {"type":"cas","key":"7","from":[],"to":[[1,5]],"msg_id":1}`,
			`3 send 6 lin-kv n1 {"type":"error","code":22,"in_reply_to":1}`,
			`4 send 7 n0 c1 {"type":"send_ok","offset":1,"in_reply_to":1}`,
		}
		if retry != "" {
			messages = append(messages, `5 send 8 n1 lin-kv {"type":"cas","key":"7","from":[[1,4]],"to":`+retry+`,"msg_id":2}`,
				`5 send 9 lin-kv n1 {"type":"cas_ok","in_reply_to":2}`)
		}
		out := kafkaOutcome(t, analysis.InconsistentOffsets, append(messages, `6 send 10 n1 c2 {"type":"send_ok","offset":1,"in_reply_to":1}`)...)
		explained(t, out).claims("wrong log", want).states("n1", "[[1,5]]", "0.003 s")
	}
}

// Lines that a process writes together are recorded with the same time.
func TestMessageAfterAReplyIsNotPartOfItsRequest(t *testing.T) {
	out := kafkaOutcome(t, analysis.InconsistentOffsets,
		`1 send 1 c1 n0 {"type":"send","key":"7","msg":4,"msg_id":1}`,
		`1 send 2 c2 n1 {"type":"send","key":"7","msg":5,"msg_id":1}`,
		`2 send 3 n0 c1 {"type":"send_ok","offset":1,"in_reply_to":1}`,
		`2 send 4 n0 n1 {"type":"copy","key":"7","msg":4,"in_reply_to":null}`,
		`3 send 5 n1 c2 {"type":"send_ok","offset":1,"in_reply_to":1}`,
		`3 send 6 n1 n0 {"type":"copy","key":"7","msg":5,"in_reply_to":null}`)
	explained(t, out).claims("wrong log", claim.Isolation).states("n0", "message 4", "n1", "message 5")
}

func TestLaggingPollIsNotShownIfAnExitExplainsTheUnseenMessage(t *testing.T) {
	r := checker.Results{
		Witnesses: []checker.Witness{{Kind: analysis.Unseen, Keys: []string{"7"}, Note: "key 7: 1 message never polled", Events: []checker.Event{{Index: 1}}}},
		Problems:  []checker.Problem{{Node: "n0", Kind: checker.Exit, First: 9 * time.Millisecond, Stderr: []string{"panic: bad"}}},
	}
	out := outcomeOf(t, r, history.History{{Type: history.Invoke, F: "send"}, {Index: 1, Type: history.OK, F: "send"}},
		`1 send 1 c1 n0 {"type":"send","key":"7","msg":1,"msg_id":1}`,
		`2 send 2 n0 c1 {"type":"send_ok","offset":0,"in_reply_to":1}`,
		`3 send 3 c2 n1 {"type":"poll","offsets":{"7":0,"8":0},"msg_id":1}`,
		`4 send 4 n1 c2 {"type":"poll_ok","msgs":{"8":[[0,1]]},"in_reply_to":1}`,
		`5 send 5 n0 n1 {"type":"heartbeat"}`)
	explained(t, out).claims("exited node", claim.NodeStopped).states("n0", "0.009 s", "bad", "key 7")
}

func TestPollThatReturnsOnlyAFirstPageIsNotBlamed(t *testing.T) {
	for entries, want := range map[string]string{`[[0,1]]`: "never polled", `[]`: "not read"} {
		got := kafkaCause(t, analysis.Unseen,
			`1 send 1 c1 n0 {"type":"send","key":"7","msg":2,"msg_id":1}`,
			`2 send 2 n0 lin-kv {"type":"write","key":"7-1","value":2,"msg_id":1}`,
			`2 send 3 lin-kv n0 {"type":"write_ok","in_reply_to":1}`,
			`3 send 4 n0 c1 {"type":"send_ok","offset":1,"in_reply_to":1}`,
			`4 send 5 c1 n0 {"type":"poll","offsets":{"7":0},"msg_id":2}`,
			`5 send 6 n0 c1 {"type":"poll_ok","msgs":{"7":`+entries+`},"in_reply_to":2}`)
		got.hasDetail(want).states("message 2", "offset 1", "0.004 s")
	}
}

func TestCounterThatIsSetBackBetweenTwoStepsIsNamed(t *testing.T) {
	out := kafkaOutcome(t, analysis.InconsistentOffsets,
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
	explained(t, out).claims("wrong log", claim.LostUpdate).blames("n1", `"next-7"`, "4").
		states("n1", `"next-7"`, "0.003 s")
}

func TestSendThatIsForwardedInTheNameOfItsClientIsFollowed(t *testing.T) {
	out := kafkaOutcome(t, analysis.InconsistentOffsets,
		`1 send 1 c1 n0 {"type":"send","key":"7","msg":1,"msg_id":1}`,
		`2 send 2 n0 c1 {"type":"send_ok","offset":0,"in_reply_to":1}`,
		`3 send 3 c2 n1 {"type":"send","key":"7","msg":2,"msg_id":1}`,
		`4 send 4 c2 n0 {"type":"send","key":"7","msg":2,"msg_id":1}`,
		`5 send 5 n1 c2 {"type":"send_ok","offset":0,"in_reply_to":1}`,
		`6 send 6 n0 c2 {"type":"send_ok","offset":1,"in_reply_to":1}`)
	explained(t, out).claims("wrong log", "").states("n0", "message 1", "0.002 s", "n1", "message 2", "0.005 s")
}

func TestOverwriteOfAThirdEntryDoesNotExplainADuplicateOffset(t *testing.T) {
	const one, other = `{"offset":1,"value":1}`, `{"offset":2,"value":3}`
	access := func(at, node, request, reply string) []string {
		return []string{
			at + ` send ` + at + `0 ` + node + ` lin-kv {` + request + `,"key":"7","msg_id":` + at + `}`,
			at + ` send ` + at + `1 lin-kv ` + node + ` {` + reply + `,"in_reply_to":` + at + `}`,
		}
	}
	out := kafkaOutcome(t, analysis.InconsistentOffsets, slices.Concat(
		[]string{`1 send 1 c1 n0 {"type":"send","key":"7","msg":1,"msg_id":1}`, `1 send 2 c2 n1 {"type":"send","key":"7","msg":2,"msg_id":1}`},
		access("2", "n0", `"type":"read"`, `"type":"error","code":20`),
		access("3", "n1", `"type":"write","value":[`+other+`]`, `"type":"write_ok"`),
		access("4", "n0", `"type":"write","value":[`+one+`]`, `"type":"write_ok"`),
		[]string{`4 send 3 n0 c1 {"type":"send_ok","offset":1,"in_reply_to":1}`},
		access("5", "n1", `"type":"read"`, `"type":"read_ok","value":[`+one+`]`),
		access("6", "n1", `"type":"write","value":[`+one+`,{"offset":1,"value":2}]`, `"type":"write_ok"`),
		[]string{`6 send 4 n1 c2 {"type":"send_ok","offset":1,"in_reply_to":1}`})...)
	explained(t, out).claims("wrong log", "").states("message 1", "message 2", `{"offset":1,"value":2}`, "0.006 s")
}

func TestSkippedEntryThatWasAcknowledgedBeforeTheNextSendBegan(t *testing.T) {
	out := kafkaOutcome(t, analysis.InternalPollSkip, `1 send 0 c2 n0 {"type":"poll","offsets":{"7":0},"msg_id":1}`,
		`2 send 1 c1 n0 {"type":"send","key":"7","msg":5,"msg_id":1}`, `3 send 2 n0 c1 {"type":"send_ok","offset":1,"in_reply_to":1}`,
		`4 send 3 c1 n0 {"type":"send","key":"7","msg":6,"msg_id":2}`, `5 send 4 n0 c1 {"type":"send_ok","offset":2,"in_reply_to":2}`,
		`6 send 5 n0 c2 {"type":"poll_ok","msgs":{"7":[[2,6]]},"in_reply_to":1}`,
		`7 send 6 c3 n0 {"type":"poll","offsets":{"7":0},"msg_id":1}`, `8 send 7 n0 c3 {"type":"poll_ok","msgs":{"7":[[1,5],[2,6]]},"in_reply_to":1}`)
	explained(t, out).claims("wrong log", claim.WrongReply).hasDetail("skipped").
		states("n0", "offset 2", "message 5", "offset 1", "0.003 s")
}

func TestCopyThatArrivedButBecameVisibleLate(t *testing.T) {
	out := kafkaOutcome(t, analysis.InternalPollSkip,
		`1 send 1 c1 n0 {"type":"send","key":"7","msg":5,"msg_id":1}`,
		`2 send 2 n0 n1 {"type":"copy","key":"7","offset":1,"msg":5}`, `2 recv 2 n0 n1`,
		`2 send 3 n0 c1 {"type":"send_ok","offset":1,"in_reply_to":1}`,
		`3 send 4 c1 n1 {"type":"send","key":"7","msg":6,"msg_id":2}`, `3 send 5 n1 c1 {"type":"send_ok","offset":2,"in_reply_to":2}`,
		`4 send 6 c2 n1 {"type":"poll","offsets":{"7":0},"msg_id":1}`, `4 send 7 n1 c2 {"type":"poll_ok","msgs":{"7":[[2,6]]},"in_reply_to":1}`,
		`5 send 8 c3 n1 {"type":"poll","offsets":{"7":0},"msg_id":1}`, `5 send 9 n1 c3 {"type":"poll_ok","msgs":{"7":[[1,5],[2,6]]},"in_reply_to":1}`)
	explained(t, out).claims("wrong log", claim.WrongReply).hasDetail("skipped").
		states("n1", "0.004 s", "offset 2", "n0", "message 5", "offset 1")
}

func TestOffsetsThatAreCountedFromTheRequestedOne(t *testing.T) {
	for _, msgs := range []string{`[[0,5],[1,6]]`, `[[0,5],[2,6]]`} {
		out := kafkaOutcome(t, analysis.InconsistentOffsets,
			`1 send 1 c1 n0 {"type":"send","key":"7","msg":5,"msg_id":1}`, `1 send 2 n0 c1 {"type":"send_ok","offset":48,"in_reply_to":1}`,
			`2 send 3 c1 n0 {"type":"send","key":"7","msg":6,"msg_id":2}`, `2 send 4 n0 c1 {"type":"send_ok","offset":49,"in_reply_to":2}`,
			`3 send 5 c2 n0 {"type":"poll","offsets":{"7":48},"msg_id":1}`, `3 send 6 n0 c2 {"type":"poll_ok","msgs":{"7":`+msgs+`},"in_reply_to":1}`)
		explained(t, out).claims("wrong log", claim.WrongReply).hasDetail("wrong entry").
			states("message 5", "offset 0", "offset 48")
	}
}

func TestLostUpdateOfACounterIsFoundDespiteAThirdWrite(t *testing.T) {
	out := kafkaOutcome(t, analysis.InconsistentOffsets, slices.Concat(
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
	explained(t, out).claims("wrong log", claim.LostUpdate).blames("n0", `"next7"`, "6").
		states(`"next7"`, "n0", "0.009 s", "7", "6")
}

// storeAccess returns the messages of a request to lin-kv and its reply, all at the given millisecond.
func storeAccess(at int, node, request, reply string) []string {
	return []string{
		fmt.Sprintf(`%d send %[1]d0 %s lin-kv {%s,"msg_id":%[1]d}`, at, node, request), fmt.Sprintf(`%d recv %[1]d0 %s lin-kv`, at, node),
		fmt.Sprintf(`%d send %[1]d1 lin-kv %s {%s,"in_reply_to":%[1]d}`, at, node, reply), fmt.Sprintf(`%d recv %[1]d1 lin-kv %s`, at, node),
	}
}

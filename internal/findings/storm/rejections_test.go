package storm

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/internal/cluster/network"
)

// stormOf sends the messages of successive rounds until the run is stopped. Each has the form "src dest body".
func stormOf(t *testing.T, round func(d *Detector, i int) []string) *Storm {
	t.Helper()
	d := detector(2, 1, time.Minute)
	d.reserve[messages] = 200_000
	for i := range reserveMessages {
		for _, line := range round(d, i) {
			parts := strings.SplitN(line, " ", 3)
			if s := d.Sent(0, &network.Message{Src: parts[0], Dest: parts[1], Body: []byte(parts[2])}); s != nil {
				return s
			}
		}
	}
	t.Fatal("the run was not stopped")
	return nil
}

func expectText(t *testing.T, s *Storm, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(s.Text, part) {
			t.Errorf("%q is missing from: %s", part, s.Text)
		}
	}
}

func TestRequestIsNamedInsteadOfItsAcknowledgement(t *testing.T) {
	s := stormOf(t, func(_ *Detector, i int) []string {
		return []string{fmt.Sprintf(`n0 n1 {"type":"broadcast","message":%d}`, i%10), `n1 n0 {"type":"broadcast_ok","in_reply_to":0}`}
	})
	expectText(t, s, "n0 sent the same broadcast to n1")
}

func TestReplyIsNamedIfNodesReplyToReplies(t *testing.T) {
	s := stormOf(t, func(*Detector, int) []string {
		return []string{`n0 n1 {"type":"gossip_ok"}`, `n1 n0 {"type":"gossip_ok"}`}
	})
	expectText(t, s, "n0 sent the same gossip_ok to n1")
}

func TestRejectionsAreNamedInsteadOfTheSuccessfulRead(t *testing.T) {
	for _, bodies := range []int{2, 1 << 30} {
		s := stormOf(t, func(_ *Detector, i int) []string {
			return []string{
				`n0 lin-kv {"type":"read","key":"log","msg_id":1}`,
				`lin-kv n0 {"type":"read_ok","value":[1],"in_reply_to":1}`,
				fmt.Sprintf(`n0 lin-kv {"type":"cas","key":"log","from":[2],"to":[%d],"msg_id":2}`, i%bodies),
				`lin-kv n0 {"type":"error","code":22,"text":"current value [1] is not [2]","in_reply_to":2}`,
			}
		})
		expectText(t, s, "cas requests to lin-kv", "rejected with error 22", `key "log", "from" was [2], but the store had [1]`)
	}
}

func TestReadsOfMissingKeysAreCounted(t *testing.T) {
	s := stormOf(t, func(d *Detector, i int) []string {
		if i%400 == 0 {
			d.Operation()
		}
		return []string{fmt.Sprintf(`n0 lin-kv {"type":"read","key":"%d:0","msg_id":1}`, i%400),
			`lin-kv n0 {"type":"error","code":20,"text":"key does not exist","in_reply_to":1}`}
	})
	if expectText(t, s, "of those with error 20", `:0", "`); s.PerOperation {
		t.Errorf("got %+v, want PerOperation to be false", s)
	}
}

func TestLongValuesAreShownWhereTheyDiffer(t *testing.T) {
	common := strings.Repeat("1,", 100)
	if a, b := nearDifference(common+"2", common+"3,4"); len(a) > 40 || !strings.HasSuffix(a, "1,2") || !strings.HasSuffix(b, "1,3,4") {
		t.Errorf(`got %q and %q, want short excerpts that end with "1,2" and "1,3,4"`, a, b)
	}
}

func TestRejectionsOfRepliesAreALowerBound(t *testing.T) {
	s := stormOf(t, func(_ *Detector, i int) []string {
		const format = `%s {"type":"error","code":11,"msg_id":%d,"in_reply_to":%d}`
		return []string{fmt.Sprintf(format, "n0 n1", 3*i+1, 3*i), fmt.Sprintf(format, "n1 n0", 3*i+2, 3*i+1),
			fmt.Sprintf(format, "n1 n0", 3*i+3, 3*i+1), fmt.Sprintf(format, "n0 n1", -i-1, 3*i+3)}
	})
	expectText(t, s, "rejected at least ")
}

func TestRequestsInFlightAreNotCountedAsRejected(t *testing.T) {
	s := stormOf(t, func(_ *Detector, i int) []string {
		return []string{fmt.Sprintf(`n0 lin-kv {"type":"cas","key":"k","from":0,"to":1,"msg_id":%d}`, i+1),
			fmt.Sprintf(`lin-kv n0 {"type":"error","code":22,"in_reply_to":%d}`, i+1)}
	})
	expectText(t, s, "and nearly all were rejected with error 22")
}

func TestCASThatGuessesIsStoppedBeforeTheBound(t *testing.T) {
	rounds := 0
	s := stormOf(t, func(_ *Detector, i int) []string {
		rounds++
		return []string{
			fmt.Sprintf(`n0 lin-kv {"type":"cas","key":"k","from":%d,"to":0,"msg_id":%[1]d}`, i+15),
			fmt.Sprintf(`lin-kv n0 {"type":"error","code":22,"text":"current value 14 is not %d","in_reply_to":%[1]d}`, i+15),
		}
	})
	if expectText(t, s, "but the store had 14"); rounds > repeatsMin*11/10 {
		t.Errorf("stopped after %d rounds", rounds)
	}
}

func TestSuccessfulUpdatesAreNamedBesideTheReads(t *testing.T) {
	for _, every := range []int{1, 10} {
		s := stormOf(t, func(_ *Detector, i int) []string {
			round := []string{
				fmt.Sprintf(`n0 lin-kv {"type":"read","key":%d,"msg_id":1}`, i),
				`lin-kv n0 {"type":"read_ok","value":1,"in_reply_to":1}`,
				fmt.Sprintf(`n0 lin-kv {"type":"read","key":"k%d","msg_id":2}`, i),
				`lin-kv n0 {"type":"read_ok","value":1,"in_reply_to":2}`,
			}
			for j := 0; j < 2 && i%every == 0 && i > 1000; j++ {
				round = append(round, fmt.Sprintf(`n0 lin-kv {"type":"cas","key":%d,"from":%d,"to":2,"msg_id":3}`, i, j),
					`lin-kv n0 {"type":"cas_ok","in_reply_to":3}`)
			}
			return round
		})
		expectText(t, s, "of type read to lin-kv")
		if strings.Contains(s.Text, "cas requests that succeeded") != (every == 1) {
			t.Errorf("with updates in one of %d rounds: %s", every, s.Text)
		}
	}
}

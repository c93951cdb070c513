package stores_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/explain/claim"
	"eddy/internal/explain/stores"
	"eddy/internal/stored/model"
	"eddy/internal/test/tracetest"
	"eddy/trace"
)

// requested returns a run in which nodes read and write key x of lin-kv. Each line
// has the form "node request reply". A request without a reply stays open until
// a line of the form "node - reply".
func requested(t *testing.T, lines ...string) *trace.Run { return askedOf(t, "lin-kv", lines...) }

// askedOf is like asked for the given store.
func askedOf(t *testing.T, store string, lines ...string) *trace.Run {
	var journal []string
	id, at, open, adds := 0, 0, make(map[string]int), make(map[string]int)
	say := func(src, dest, body string) {
		journal = append(journal, fmt.Sprintf("%d send %d %s %s %s", at, id, src, dest, body), fmt.Sprintf("%d recv %d %s %s", at, id, src, dest))
		id, at = id+1, at+1
	}
	for _, line := range lines {
		f := strings.Fields(line)
		request, value, _ := strings.Cut(f[1], "=")
		if request == "add" {
			adds[f[0]]++
			say("c"+f[0][1:], f[0], fmt.Sprintf(`{"type":"add","delta":%s,"msg_id":%d}`, value, adds[f[0]]))
			continue
		}
		if request == "added" {
			say(f[0], "c"+f[0][1:], fmt.Sprintf(`{"type":"add_ok","in_reply_to":%d}`, adds[f[0]]))
			continue
		}
		if request != "-" {
			open[f[0]]++
			body := map[string]string{"read": ``, "write": `,"value":` + value}[request]
			if from, to, is := strings.Cut(value, ">"); is {
				body = `,"from":` + from + `,"to":` + to
			}
			say(f[0], store, fmt.Sprintf(`{"type":%q,"key":"x"%s,"msg_id":%d}`, request, body, open[f[0]]))
		}
		if len(f) > 2 {
			typ, value, has := strings.Cut(f[2], "=")
			if has {
				value = `,"value":` + value
			}
			to := open[f[0]]
			if request == "-" && len(f) > 3 {
				fmt.Sscan(f[3], &to)
			}
			say(store, f[0], fmt.Sprintf(`{"type":%q%s,"in_reply_to":%d}`, typ, value, to))
		}
	}
	return tracetest.Untraced(t, journal...)
}

func TestAWriteOverWhatItsNodeHadNotReadLosesAnUpdate(t *testing.T) {
	for name, c := range map[string]struct {
		lines []string
		want  string
	}{
		"another's": {[]string{"n0 write=1 write_ok", "n0 read read_ok=1", "n1 read read_ok=1", "n1 write=2 write_ok", "n0 write=3 write_ok"},
			`n0 overwrote n1's 2 with 3 in key "x" of lin-kv at 0.009 s, after it had last seen 1`},
		"of a new key": {[]string{"n0 read error", "n1 read error", "n1 write=2 write_ok", "n0 write=3 write_ok"}, "n0 overwrote n1's 2 with 3"},
		"of its own": {[]string{"n0 write=1 write_ok", "n0 read", "n0 read", "n0 - read_ok=1 2", "n0 write=2", "n0 - read_ok=1 3", "n0 write=5", "n0 - write_ok 4", "n0 - write_ok 5"},
			"n0 overwrote its own 2 with 5"},
		"with the same":       {[]string{"n0 write=3 write_ok", "n0 read read_ok=3", "n1 read read_ok=3", "n1 write=4 write_ok", "n0 write=4 write_ok"}, "n0 overwrote n1's 4 with 4"},
		"read before":         {[]string{"n1 write=2 write_ok", "n0 read read_ok=2", "n0 write=3 write_ok"}, ""},
		"a cas":               {[]string{"n1 write=2 write_ok", "n0 read read_ok=2", "n1 write=4 write_ok", "n0 cas=4>5 cas_ok"}, ""},
		"never read":          {[]string{"n1 write=2 write_ok", "n0 write=3 write_ok"}, ""},
		"written from memory": {[]string{"n0 write=1", "n0 write=2", "n0 write=3", "n0 - write_ok 1", "n0 - write_ok 2", "n0 - write_ok 3"}, ""},
	} {
		lost, err := stores.LostUpdates(model.Of(requested(t, c.lines...)), time.Hour)
		switch {
		case err != nil:
			t.Error(err)
		case c.want == "" && len(lost) > 0:
			t.Errorf("%s: got %q, want no lost update", name, lost[0].LostText())
		case c.want != "" && (len(lost) != 1 || !strings.HasPrefix(lost[0].LostText(), c.want)):
			t.Errorf("%s: %d lost updates, expected %s", name, len(lost), c.want)
			for _, a := range lost {
				t.Log(a.LostText())
			}
		}
	}
}

// firstRejection returns the text of the first claim that a store has rejected an acknowledged add, or "".
func firstRejection(run *trace.Run) (string, error) {
	claims, err := stores.SumClaims(model.Of(run))
	for _, c := range claims {
		if c.Mechanism == claim.RejectedCAS {
			return c.Text, err
		}
	}
	return "", err
}

func TestAnAddThatTheStoreRefusedAndNobodyRepeatedIsNamed(t *testing.T) {
	rejected := []string{"n0 add=2", "n1 add=3", "n0 added", "n1 added", "n1 cas=0>3 cas_ok", "n0 cas=0>2 error"}
	text, err := firstRejection(requested(t, rejected...))
	if want := `n0 acknowledged the add of 2 that a client sent at 0.000 s, but lin-kv rejected its cas of key "x" from 0 to 2 at 0.007 s. In the whole run, n0 acknowledged 1 add of 2, and itself made no write of that amount`; err != nil || text != want {
		t.Errorf("got %q, %v, want %q", text, err, want)
	}
	if text, err := firstRejection(requested(t, append(rejected, "n0 cas=3>5 cas_ok")...)); err != nil || text != "" {
		t.Errorf("repeated: %s, %v", text, err)
	}
	retries := append(rejected, "n0 add=2", "n0 added", "n0 cas=0>2 error", "n0 cas=3>5 cas_ok")
	if text, err := firstRejection(requested(t, retries...)); err != nil || text != "" {
		t.Errorf("retries in the background, of which one succeeds: %s, %v", text, err)
	}
}

func TestAWriteIsBasedOnAnOldValueOnlyIfItsNodeHasReadNoNewerOne(t *testing.T) {
	start := []string{"n0 write=5 write_ok", "n0 add=2", "n0 add=4", "n0 read read_ok=5", "n0 read read_ok=5", "n0 write=7 write_ok"}
	for lost, rest := range map[int][]string{
		1: {"n0 write=9 write_ok"},
		0: {"n0 read read_ok=7", "n0 write=9 write_ok"}, // This may add 2 for a peer.
	} {
		if claims, err := stores.SumClaims(model.Of(requested(t, append(start, rest...)...))); err != nil || len(claims) != lost {
			t.Errorf("after %q: %+v, %v", rest, claims, err)
		}
	}
}

func TestRejectedAddIsNotBlamedIfAnotherNodeMayHaveWrittenIt(t *testing.T) {
	for _, c := range []struct {
		name, delivery, later string
		blamed, sized         bool
	}{
		{"forwarded", `4 recv 3 n0 n1`, `100 lost 5 n0 n1 loss`, false, false},
		{"lost", `4 lost 3 n0 n1 loss`, `100 lost 5 n0 n1 loss`, true, true},
		{"lost and retransmitted", `4 lost 3 n0 n1 loss`, `100 recv 5 n0 n1`, true, false},
	} {
		claims, err := stores.SumClaims(model.Of(tracetest.Untraced(t,
			`0 send 0 c1 n0 {"type":"add","delta":2,"msg_id":1}`,
			`1 send 1 n0 lin-kv {"type":"cas","key":"x","from":0,"to":2,"msg_id":1}`,
			`2 send 2 lin-kv n0 {"type":"error","code":22,"in_reply_to":1}`,
			`3 send 3 n0 n1 {"type":"add","delta":2}`, c.delivery,
			`5 send 4 n0 c1 {"type":"add_ok","in_reply_to":1}`,
			`99 send 5 n0 n1 {"type":"add","delta":2}`, c.later)))
		if err != nil || (len(claims) > 0) != c.blamed {
			t.Fatalf("%s: got %+v, %v; want a claim: %v", c.name, claims, err, c.blamed)
		}
		if c.blamed && ((claims[0].Effect.Change != nil) != c.sized || !strings.HasSuffix(claims[0].Text, "but none arrived")) {
			t.Errorf(`%s: got %+v, want a text that ends with "but none arrived"; want the size of the change: %v`,
				c.name, claims[0], c.sized)
		}
	}
}

func TestAWriteThatSeqKVAppliedToAPastStateOverwritesNothing(t *testing.T) {
	for cas, overwrote := range map[string]bool{"n0 cas=0>3 cas_ok": true, "n0 cas=3>6 cas_ok": false} {
		claims, err := stores.SumClaims(model.Of(askedOf(t, "seq-kv", "n1 read error", "n0 write=0 write_ok",
			"n0 add=2", "n0 cas=0>2 cas_ok", "n0 added", "n0 add=1", "n0 cas=2>3 cas_ok", "n0 added",
			"n1 write=0 write_ok", "n0 add=3", cas, "n0 added")))
		if err != nil || (len(claims) > 0) != overwrote {
			t.Errorf("after %s: %v, %v", cas, claims, err)
		}
	}
}

func TestReadAfterAWriteToAPastStateIsNotCalledStale(t *testing.T) {
	// n1 may still see the state in which the key held 0, unless it has changed the store since.
	for changer, stale := range map[string]int{"n0": 0, "n1": 1} {
		reads, err := stores.StaleReplies(model.Of(askedOf(t, "seq-kv", "n0 write=0 write_ok", changer+" cas=0>2 cas_ok",
			"n1 write=0 write_ok", "n2 read read_ok=2")))
		if err != nil || len(reads) != stale {
			t.Errorf("after a cas by %s: %v, %v", changer, reads, err)
		}
	}
}

func TestTheLargerOfTwoCausesComesFirst(t *testing.T) {
	claims, err := stores.SumClaims(model.Of(requested(t, "n1 read error", "n0 add=2", "n0 cas=0>2 cas_ok", "n0 added",
		"n0 add=1", "n0 cas=2>3 cas_ok", "n0 added", "n1 write=0 write_ok", "n0 add=9", "n0 cas=3>12 error", "n0 added")))
	if err != nil || len(claims) != 2 || claims[0].Mechanism != claim.RejectedCAS {
		t.Errorf("got %v, %v, want 2 claims, with the rejected compare-and-set first", claims, err)
	}
}

func TestAReadShowsThatAWriteOfAnOldValueTookEffect(t *testing.T) {
	for read, want := range map[string]int{"n0 read read_ok=2": 1, "n2 read read_ok=2": 0} { // n2 may still see the first 2.
		claims, err := stores.SumClaims(model.Of(askedOf(t, "seq-kv", "n0 add=2", "n0 cas=0>2 cas_ok", "n0 added",
			"n0 add=1", "n0 cas=2>3 cas_ok", "n0 added", "n1 write=2 write_ok", "n3 write=2 write_ok", read)))
		if err != nil || len(claims) != want || want > 0 && !strings.Contains(claims[0].Text, "or a later one of the same value overwrote n0's 3") {
			t.Errorf("after %s: %v, %v", read, claims, err)
		}
	}
}

func TestRequestsWithoutAnIDAreMatchedWithTheirReplies(t *testing.T) {
	const journal = `{"time":1,"type":"send","id":1,"src":"n0","dest":"lin-kv","body":{"type":"write","key":"k","value":1,"msg_id":null}}
{"time":1,"type":"send","id":2,"src":"n0","dest":"lin-kv","body":{"type":"cas","key":"k","from":5,"to":6}}
{"time":2,"type":"recv","id":1,"src":"n0","dest":"lin-kv"}
{"time":2,"type":"send","id":3,"src":"lin-kv","dest":"n0","body":{"type":"write_ok"}}
{"time":3,"type":"recv","id":2,"src":"n0","dest":"lin-kv"}
{"time":3,"type":"send","id":4,"src":"lin-kv","dest":"n0","body":{"type":"error","code":22,"in_reply_to":null}}
`
	run, err := trace.Held(map[string][]byte{trace.MessagesFile: []byte(journal)}, nil)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	if err := stores.Replay(model.Of(run), func(a *stores.Access) { got = append(got, fmt.Sprint(a.Type, " ", a.Wrote)) }); err != nil {
		t.Fatal(err)
	}
	if want := []string{"write true", "cas false"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestRetryIsNotAttributedToAnAddThatCameAfterIt(t *testing.T) {
	const journal = `{"time":1,"type":"send","id":1,"src":"c1","dest":"n0","body":{"type":"add","delta":1,"msg_id":1}}
{"time":1,"type":"send","id":2,"src":"n0","dest":"c1","body":{"type":"add_ok","in_reply_to":1}}
{"time":2,"type":"send","id":3,"src":"n0","dest":"lin-kv","body":{"type":"cas","key":"k","from":0,"to":1,"msg_id":1}}
{"time":3,"type":"send","id":4,"src":"lin-kv","dest":"n0","body":{"type":"error","code":22,"in_reply_to":1}}
{"time":4,"type":"send","id":5,"src":"n0","dest":"lin-kv","body":{"type":"cas","key":"k","from":5,"to":6,"msg_id":2}}
{"time":5,"type":"send","id":6,"src":"c1","dest":"n0","body":{"type":"add","delta":1,"msg_id":2}}
{"time":5,"type":"send","id":7,"src":"n0","dest":"c1","body":{"type":"add_ok","in_reply_to":2}}
{"time":6,"type":"send","id":8,"src":"lin-kv","dest":"n0","body":{"type":"cas_ok","in_reply_to":2}}
`
	run, err := trace.Held(map[string][]byte{trace.MessagesFile: []byte(journal)}, nil)
	if err != nil {
		t.Fatal(err)
	}
	if text, err := firstRejection(run); text != "" || err != nil {
		t.Errorf("got %q, %v, want no dropped add", text, err)
	}
}

func TestWriteOfAValueThatItsNodeHasReplacedSetsTheSumBack(t *testing.T) {
	for _, store := range []string{"seq-kv", "lin-kv"} {
		run := askedOf(t, store, "n0 write=0 write_ok",
			"n0 add=1", "n0 read read_ok=0", "n0 cas=0>1 cas_ok", "n0 write=0 write_ok", "n0 added",
			"n0 add=3", "n0 read read_ok=0", "n0 cas=0>3 cas_ok", "n0 added")

		claims, err := stores.SumClaims(model.Of(run))
		if err != nil || len(claims) != 1 {
			t.Fatalf("%s: got the claims %+v and the error %v, want one claim", store, claims, err)
		}
		for _, want := range []string{"n0 overwrote its own 1 with 0", "set the key back"} {
			if !strings.Contains(claims[0].Text, want) {
				t.Errorf("%s: %q is missing from %q", store, want, claims[0].Text)
			}
		}
	}
}

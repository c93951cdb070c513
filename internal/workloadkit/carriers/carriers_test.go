package carriers

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// learned returns the rule for messages of the form "MILLISECONDS SRC DEST BODY".
func learned(t *testing.T, messages ...string) *Rule {
	t.Helper()
	rule, err := Learn([]string{"message"}, func(add Add) error {
		for _, m := range messages {
			var ms time.Duration
			var src, dest, body string
			if _, err := fmt.Sscan(m, &ms, &src, &dest, &body); err != nil {
				return err
			}
			if arrived := add(ms*time.Millisecond, src, dest, []byte(body)); arrived != nil {
				arrived()
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return rule
}

func TestPositionIsUsualIfOriginsFirstPassValuesOnInIt(t *testing.T) {
	for form, want := range map[string]string{
		`{"message":V,"seq":S}`:             `{"message":9}`,
		`{"batch":[V],"seq":S}`:             `{"batch":[1,9]}`,
		`{"items":[{"v":V,"seq":S}]}`:       `{"items":[{"v":9}]}`,
		`{"seen":{"V":true},"seq":S}`:       `{"seen":{"9":true}}`,
		`{"by":{"n0":[V]},"acks":{"n1":S}}`: `{"by":{"n7":[9]}}`,
	} {
		var messages []string
		for v := range 10 { // The sequence number lags by one, so it comes to equal every value too.
			messages = append(messages, fmt.Sprintf(`0 c1 n0 {"message":%d}`, v), "0 n0 n1 "+strings.NewReplacer("V", fmt.Sprint(v), "S", fmt.Sprint(v-1)).Replace(form))
		}
		rule := learned(t, messages...)
		if kind, _, found := rule.Find([]byte(want), "9"); !found || kind != Usual {
			t.Errorf("%s: 9 in %s has the kind %d", form, want, kind)
		}
		if kind, _, found := rule.Find([]byte(strings.NewReplacer("V", "1", "S", "9").Replace(form)), "9"); !found || kind != Other {
			t.Errorf("%s: the sequence number has the kind %d", form, kind)
		}
	}
}

func TestOtherListCountsOnlyIfItHoldsValuesAndAReadConfirmsIt(t *testing.T) {
	rule := learned(t, `0 c1 n0 {"message":1}`, `0 c1 n0 {"message":2}`, `1 n0 n1 {"message":[1,2]}`, `2 n0 n1 {"all":[1,2],"seqs":[1,2,3]}`,
		`3 n0 n2 {"seq":1}`, `4 n2 n0 {"acks":[1]}`,
		`100 c2 n1 {"type":"read"}`, `100 n1 c2 {"messages":[]}`, `200 c2 n1 {"type":"read"}`, `200 n1 c2 {"messages":[1]}`, `201 n1 c2 {"code":2}`)
	for body, want := range map[string]Kind{`{"all":[1]}`: Listed, `{"seqs":[1]}`: Other, `{"acks":[1]}`: Other, `{"seqs":[1],"all":[1]}`: Listed} {
		if kind, _, _ := rule.Find([]byte(body), "1"); kind != want {
			t.Errorf("1 in %s has the kind %d, not %d", body, kind, want)
		}
	}
	if at := 150 * time.Millisecond; !rule.Confirmed("n1", "1", at) || rule.Confirmed("n1", "1", at/3) || rule.Confirmed("n1", "2", at) {
		t.Error("only the value 1 is confirmed, and only after the first read")
	}
}

// The leaf n1 gives each value to the hub n0, which pushes it to n2 together with numbers that resemble it.
func TestHubMayPassValuesOnInAnotherPosition(t *testing.T) {
	for push, want := range map[string]Kind{
		`{"value":V,"seq":S,"count":C}`:                     Listed,
		`{"entries":[{"origin":"n1","value":V}],"count":C}`: Listed,
		`{"packed":"xV","seq":S,"count":C}`:                 Other,
	} {
		body := func(v, s, c int) string {
			return strings.NewReplacer("V", fmt.Sprint(v), "S", fmt.Sprint(s), "C", fmt.Sprint(c)).Replace(push)
		}
		messages, read := []string{`0 c1 n1 {"message":0}`}, ""
		for v := range 20 { // A client has always sent the next value, which the count equals.
			read += fmt.Sprint(",", v)
			messages = append(messages, fmt.Sprintf(`0 c1 n1 {"message":%d}`, v+1), fmt.Sprintf(`0 n1 n0 {"message":%d}`, v),
				"0 n0 n2 "+body(v, max(v-1, 0), v+1), fmt.Sprintf(`%d n2 c2 {"messages":[%s]}`, v, read[1:]))
		}
		rule := learned(t, messages...)
		if kind, _, found := rule.Find([]byte(body(9, 1, 1)), "9"); found && kind != want {
			t.Errorf("%s: the value has the kind %d", push, kind)
		}
		if kind, _, found := rule.Find([]byte(body(1, 9, 9)), "9"); !found || kind != Other {
			t.Errorf("%s: a sequence number or a count has the kind %d", push, kind)
		}
		if at, found := rule.FirstRead("n2", "9"); !found || at != 9*time.Millisecond {
			t.Errorf("n2 first returned 9 at %v", at)
		}
	}
}

package txn

import "testing"

func TestReplyMustRepeatTheWritesThatWereAskedFor(t *testing.T) {
	const requested = `[["r",1,null],["w",9,4]]`
	for _, c := range []struct{ replied, want string }{
		{`[["r",1,7],["w",9,4]]`, ""},
		{`[ ["r", "1", null], ["w", "9", 4] ]`, ""},
		{`[["r",1,7],["w",9,5]]`, "operation 2 is [\"w\", 9, 4] in the request, but [\"w\", 9, 5] in the reply"},
		{`[["r",2,7],["w",9,4]]`, "operation 1 is [\"r\", 1, null] in the request, but [\"r\", 2, 7] in the reply"},
		{`[["w",9,4],["r",1,7]]`, ""},
		{`[["w",9,4],["r",2,7]]`, "operation 1 is [\"r\", 1, null] in the request, but [\"w\", 9, 4] in the reply"},
		{`[["r",1,7]]`, "the request has 2 operations, but the reply has 1"},
		{`[]`, "the request has 2 operations, but the reply has 0"},
	} {
		if got := alters([]byte(requested), []byte(c.replied)); got != c.want {
			t.Errorf("%s: %q, want %q", c.replied, got, c.want)
		}
	}
}

// A node may list a transaction's reads before its writes in the reply.
func TestReplyInAnotherOrderIsAcceptedWithARemark(t *testing.T) {
	const requested = `[["w",9,4],["r",1,null]]`
	const want = `replied to a transaction with its operations in a different order: operation 1 is ["w", 9, 4] in the request, but ["r", 1, 7] in the reply`
	if got := remarks([]byte(requested), []byte(`[["r",1,7],["w",9,4]]`)); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := remarks([]byte(requested), []byte(`[["w",9,4],["r",1,7]]`)); got != "" {
		t.Errorf("got %q, want no remark", got)
	}
}

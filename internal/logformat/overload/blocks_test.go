package overload

import "testing"

func TestAdviceBlamesAWaitOnlyIfItIsInTheBusyActor(t *testing.T) {
	sentences := []string{"The runtime warned on n0: " + Blocks("set/peer-n1") + "a handler calls time.Sleep."}
	const blocks = "That actor blocks, whatever the load: a handler calls time.Sleep."
	for cause, isBlocked := range map[Cause]bool{
		{Actor: "set/peer-n1"}:  true,
		{Actor: "set/peer-n12"}: true,
		{Actor: "set"}:          false,
		{Actor: "peer-n1"}:      false,
		{Type: "read"}:          false,
	} {
		want := "Remedy: " + cause.Remedy() + "."
		if isBlocked {
			want = blocks
		}
		if got := cause.Advice(sentences); got != want {
			t.Errorf("%v: got %q, want %q", cause, got, want)
		}
	}
}

package testbench

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// TestSharedListsChangeNoMessage compares runs that store lists in full with the same runs using shared lists. Some
// of the nodes' replies are deliberately wrong.
func TestSharedListsChangeNoMessage(t *testing.T) {
	reads := 0
	serve := func(n *fakeNode, src string, b body) bool {
		if b.Type != "read" {
			return false
		}
		seen := slices.Clone(n.seen)
		if n.id == "n1" {
			slices.Sort(seen)
		}
		reads++
		fields := fmt.Sprintf(`"type":"read_ok","in_reply_to":%d,"messages":[%s]`, b.MsgID, strings.Join(seen, ", "))
		switch reads % 23 {
		case 7:
			fields += `,"more":[1]`
		case 13:
			n.send(src, fields)
		case 17:
			fields = strings.Replace(fields, "read_ok", "reed_ok", 1)
		}
		if reads == 80 { // Send malformed JSON.
			fields = strings.Replace(fields, "]", ",]", 1)
		}
		n.send(src, fmt.Sprintf(`%s,"msg_id":%d`, fields, reads/2))
		return true
	}
	o := smallOptions()
	o.Rate = 40
	var transcripts, problems [2]string
	for i := range 2 {
		reads, o.ShareLists = 0, 12*i
		s := simulate(t, o, serve)
		transcripts[i], problems[i] = strings.Join(s.transcript, "\n"), fmt.Sprint(s.Problems, s.Tolerated, s.Warnings)
		if s.History.HasLists() != (i == 1) {
			t.Errorf("run %d: lists are shared: %v", i, i == 0)
		}
	}
	if reads < 90 || len(problems[0]) < 500 {
		t.Errorf("the runs test little: %d reads, and the findings %s", reads, problems[0])
	}
	if transcripts[0] != transcripts[1] {
		t.Error("the messages or operations differ")
	}
	if problems[0] != problems[1] {
		t.Errorf("the findings are\n%s\nwith shared lists, else\n%s", problems[1], problems[0])
	}
}

package explain

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/jsontext"
	"eddy/testbench"
	"eddy/testbench/explain/internal/claim"
	"eddy/trace"
	"eddy/workload/kafka/analysis"
	"eddy/workload/report"
)

// skippedBy names the poll that left out a message of kafka's logs, as a clause. It is empty if the first witness is no
// such message, or if no reply to a poll has later messages without it.
func skippedBy(run *trace.Run, out *testbench.Outcome) []claim.Claim {
	w := firstWitness(out.Results)
	if w == nil || w.Kind != analysis.LostWrite && w.Kind != analysis.Unseen && w.Kind != analysis.PollSkip && w.Kind != analysis.InternalPollSkip {
		return nil
	}
	var key, message, node string
	var offset int
	var sent bool
	for _, e := range w.Events {
		if !sent && e.Index < len(out.History) {
			key, offset, message, sent = sentTo(out.History[e.Index].Value)
		}
	}
	if !sent {
		return nil
	}
	type poll struct {
		from int
		at   time.Duration
	}
	polls := make(map[string]poll) // that should return the message, by client and msg_id
	text, replied := "", time.Duration(0)
	err := run.EachMessage(func(m *trace.Message) error {
		if text != "" || m.Kind != trace.MessageSent {
			return nil
		}
		if wire.IsClient(m.Src) {
			var asked struct {
				Offsets map[string]int `json:"offsets"`
			}
			if typ, _ := jsontext.Text(jsontext.Field(m.Body, "type")); typ != "poll" || json.Unmarshal(m.Body, &asked) != nil {
				return nil
			}
			if from, is := asked.Offsets[key]; is && from <= offset {
				polls[m.Src+"/"+string(jsontext.Field(m.Body, "msg_id"))] = poll{from, m.At}
			}
			return nil
		}
		asked, is := polls[m.Dest+"/"+string(jsontext.Field(m.Body, "in_reply_to"))]
		if !is {
			return nil
		}
		var reply struct {
			Msgs map[string][][2]json.Number `json:"msgs"`
		}
		if json.Unmarshal(m.Body, &reply) != nil {
			return nil
		}
		var offsets []int64
		for _, pair := range reply.Msgs[key] {
			at, _ := pair[0].Int64()
			offsets = append(offsets, at)
		}
		if len(offsets) > 0 && slices.Max(offsets) > int64(offset) && !slices.Contains(offsets, int64(offset)) {
			const shownMax = 4
			shown := strings.Trim(strings.ReplaceAll(fmt.Sprint(offsets[:min(shownMax, len(offsets))]), " ", ", "), "[]")
			if len(offsets) > shownMax {
				shown += " …"
			}
			node, replied = m.Src, m.At
			text = fmt.Sprintf("%s was polled for key %s from offset %d at %s, and returned the offsets %s, but not %d",
				m.Src, key, asked.from, report.Seconds(asked.at), shown, offset)
		}
		return nil
	})
	if err != nil || text == "" {
		return nil
	}
	skip := claim.Claim{Mechanism: claim.WrongReply, Text: text,
		Events: []claim.Event{{Kind: claim.Sent, At: replied, Src: node}}}
	if because, loss := lostEntry(run, node, key, offset, message); because != "" {
		lost := claim.Claim{Mechanism: claim.LostMessage, Text: text + because,
			Events: []claim.Event{loss, skip.Events[0]}, Fault: &loss}
		return []claim.Claim{lost, skip}
	}
	return []claim.Claim{skip}
}

// lostEntry describes the loss of the only message that carried an entry to a node. The text is empty if there were
// other such messages, or none.
func lostEntry(run *trace.Run, node, key string, offset int, message string) (text string, loss claim.Event) {
	var only *trace.Message
	tries, why := 0, ""
	err := run.EachMessage(func(m *trace.Message) error {
		if m.Kind == trace.MessageLost && only != nil && m.ID == only.ID {
			why, loss = m.Why, claim.Event{Kind: claim.Lost, At: m.At, Src: m.Src, Dest: m.Dest}
		}
		if m.Kind != trace.MessageSent || m.Dest != node || !wire.IsNode(m.Src) {
			return nil
		}
		var fields []string
		for part := jsontext.In(m.Body); part.Next(); {
			fields = append(fields, strings.Trim(string(part.Value), `"`))
		}
		if slices.Contains(fields, key) && slices.Contains(fields, strconv.Itoa(offset)) && slices.Contains(fields, message) {
			sent := *m
			only, tries = &sent, tries+1
		}
		return nil
	})
	if err != nil || tries != 1 || why == "" {
		return "", loss
	}
	return fmt.Sprintf(". The only message with that entry, %s from %s at %s, was %s", only.Name(), only.Src,
		report.Seconds(only.At), trace.LossWords(why)), loss
}

// sentTo returns the key, the offset and the message of an acknowledged send: [["send","9",[0,1]]].
func sentTo(value json.RawMessage) (key string, offset int, message string, ok bool) {
	var ops [][]json.RawMessage
	var placed []json.RawMessage
	if json.Unmarshal(value, &ops) != nil || len(ops) != 1 || len(ops[0]) != 3 || string(ops[0][0]) != `"send"` {
		return "", 0, "", false
	}
	if json.Unmarshal(ops[0][2], &placed) != nil || len(placed) != 2 || json.Unmarshal(placed[0], &offset) != nil {
		return "", 0, "", false
	}
	return strings.Trim(string(ops[0][1]), `"`), offset, string(placed[1]), true
}

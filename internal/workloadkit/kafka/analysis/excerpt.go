package analysis

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"eddy/internal/base/jsontext"
	"eddy/workload/history"
)

// An excerpt of a poll shows at most shownMax of the case's messages. The constant around is the number of
// neighbouring messages that are shown on each side for context.
const (
	around   = 1
	shownMax = 8
)

// Excerpt returns the value of an operation. For a poll, it keeps only the messages of the case's key that are near the
// case's own messages.
func (c *Case) Excerpt(op history.Op) json.RawMessage {
	pairs := c.pairs(op)
	if pairs == nil {
		return op.Value
	}

	key, _ := json.Marshal(c.Key)
	var text []string
	for _, pair := range pairs {
		if pair != "..." {
			text = append(text, pair)
		}
	}
	return json.RawMessage(fmt.Sprintf(`[["poll",{%s:[%s]}]]`, key, strings.Join(text, ",")))
}

// Describe describes the part of an operation that is relevant to the case.
func (c *Case) Describe(op history.Op) string {
	if op.F == "send" {
		return describeSend(op)
	}
	if op.F == "assign" && op.Extra != nil {
		return "received the committed offsets " + string(op.Extra)
	}

	pairs := c.pairs(op)
	if pairs == nil {
		return ""
	}
	return "polled " + strings.Join(pairs, " ")
}

// describeSend describes the message of a send, and its offset if that is known.
func describeSend(op history.Op) string {
	parts, n := elements(only(op.Value), "send")
	if n != 2 {
		return ""
	}

	message := string(parts[1])
	offset := ""
	if pair, n := elements(parts[1], ""); n == 2 {
		offset = string(pair[0])
		message = string(pair[1])
	}

	switch {
	case op.Type == history.Fail:
		return "failed to send " + message
	case offset == "":
		return "sent " + message
	}
	return fmt.Sprintf("sent %s, offset %s", message, offset)
}

// pairs returns the [offset, message] pairs of a poll that are relevant to the case, with "..." in place of the
// omitted ones. It returns nil if op is not a poll.
func (c *Case) pairs(op history.Op) (shown []string) {
	parts, n := elements(only(op.Value), "poll")
	if n != 1 {
		return nil
	}

	var pairs [][]byte
	jsontext.Fields(parts[0], func(key, list []byte) bool {
		if string(keyText(key)) == c.Key {
			jsontext.Elements(list, func(pair []byte) bool {
				pairs = append(pairs, pair)
				return true
			})
		}
		return true
	})

	wanted := c.wanted(pairs)
	cut := false
	for i, pair := range pairs {
		if !wanted[i] {
			cut = true
			continue
		}
		if cut {
			shown = append(shown, "...")
			cut = false
		}
		shown = append(shown, string(pair))
	}
	if cut {
		shown = append(shown, "...")
	}
	return shown
}

// wanted selects the pairs near the case's messages, or the last few pairs if the poll has none of those messages.
func (c *Case) wanted(pairs [][]byte) []bool {
	wanted := make([]bool, len(pairs))
	found := 0
	for i, pair := range pairs {
		parts, _ := elements(pair, "")
		if len(parts) != 2 || found >= shownMax || !c.involves(parts[1]) {
			continue
		}
		found++
		for j := max(0, i-around); j <= min(len(pairs)-1, i+around); j++ {
			wanted[j] = true
		}
	}

	if found == 0 {
		for i := max(0, len(pairs)-2*around-1); i < len(pairs); i++ {
			wanted[i] = true
		}
	}
	return wanted
}

// involves reports whether message is one of the case's messages.
func (c *Case) involves(message []byte) bool {
	text := history.Canonical(message)
	if c.Value != nil && string(c.Value) == text {
		return true
	}
	return slices.ContainsFunc(c.Values, func(v json.RawMessage) bool { return string(v) == text })
}

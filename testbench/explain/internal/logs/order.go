package logs

import (
	"cmp"
	"fmt"
	"strconv"

	"eddy/testbench/explain/internal/claim"
	"eddy/trace"
	"eddy/workload/report"
)

// unsorted describes a poll in which an entry does not have a higher offset than the entry before it.
func (t *traffic) unsorted(p *poll, before, e entry) *finding {
	f := &finding{reply: p.request, evident: true, text: fmt.Sprintf(
		"%s, and returned offset %d after offset %d. The offsets in a reply must increase.", p.asked(), e.offset, before.offset)}
	l := t.log(p.key)
	lower, higher := l.byMessage[e.message], l.byMessage[before.message]
	if e.offset == before.offset || !acknowledgedAs(lower, e) || !acknowledgedAs(higher, before) || !t.onlyOverlapsAreUnsorted() {
		return f
	}
	text := fmt.Sprintf(" The sends that got those offsets were open at the same time: %s, and %s.", lower.period(), higher.period())
	a, b := t.storageOf(higher, p.request).stored, t.storageOf(lower, p.request).stored
	if a != nil && b != nil && place(a) == place(b) {
		if a.At >= b.At { // Nothing shows that the sends have left the entries in the wrong order.
			return f
		}
		text += fmt.Sprintf(" The entry with offset %d was added to %s first, at %s, and the one with offset %d at %s.",
			higher.offset, place(a), report.Seconds(a.At, b.At), lower.offset, report.Seconds(b.At, a.At))
	}
	text += " Wherever an offset in a poll directly followed a higher one, their sends had overlapped."
	f.causes = []claim.Claim{{Mechanism: claim.WrongReply, Text: text}}
	return f
}

func acknowledgedAs(send *request, e entry) bool {
	return send != nil && send.ok && send.offset == e.offset
}

// period describes when an acknowledged send began and ended.
func (r *request) period() string {
	return fmt.Sprintf("the one with offset %d was sent to %s at %s and acknowledged at %s", r.offset, r.stay.node,
		report.Seconds(r.sent, r.replied), report.Seconds(r.replied, r.sent))
}

// onlyOverlapsAreUnsorted reports whether the sends of all adjacent entries that a poll returned in the wrong order were
// open at the same time. That distinguishes a race between sends from a poll that ignores the order. It returns false if
// all polls were sorted in another way: by their messages, or by their offsets as text.
func (t *traffic) onlyOverlapsAreUnsorted() bool {
	if t.Run.Sampled > 0 || t.probed != claim.Forever {
		return false
	}
	only, byMessage, asText := true, true, true
	err := t.each(func(m *trace.Message) bool {
		if r := t.polls[m.ID]; r != nil && m.Kind == trace.MessageSent {
			for _, p := range pollsOf(r, m.Body) {
				sends := t.log(p.key).byMessage
				for i := 1; i < len(p.entries) && only; i++ {
					before, e := p.entries[i-1], p.entries[i]
					byMessage = byMessage && cmp.Or(len(before.message)-len(e.message), cmp.Compare(before.message, e.message)) < 0
					asText = asText && strconv.FormatInt(before.offset, 10) < strconv.FormatInt(e.offset, 10)
					if e.offset < before.offset {
						a, b := sends[before.message], sends[e.message]
						only = a != nil && b != nil && a.stay.overlaps(b.stay)
					}
				}
			}
		}
		return only
	})
	t.err = cmp.Or(t.err, err)
	return only && !byMessage && !asText
}

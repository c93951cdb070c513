package planted

import (
	"regexp"
	"strings"
)

// readings lists the sentences that name a cause.
var readings = []reading{
	{lostMessage, `NODE sent it to n\d at TIME.* but the message was .*(never retransmitted it|did not send it to n\d again)`},
	{lostMessage, `messages? to VICTIM (was|were) lost and never retransmitted`},
	{lostMessage, `The message with the .* to VICTIM was (lost|dropped)`},
	{killed, `NODE received it at TIME, but lost it when it was killed`},
	{killed, `NODE (was|had been) killed at`},
	{killed, `The kill of (n\d(, | and ))*?(?P<node>n0).* causes this`},
	{killed, `The kill of (?P<node>n[1-9]).* causes this`},
	{crashed, `NODE panicked at [^)]*\), before it had`},
	{violation, `NODE violated the protocol`},
	{withheld, `NODE received it at TIME, but never sent it`},
	{discarded, `NODE received it at TIME, but did not (keep|include) it`},
	{discarded, `NODE returned it in a read at TIME, but no longer`},
	{discarded, `NODE received it from .* but its log does not show that it learned it`},
	{discarded, `reached NODE at TIME, but a later read there returned null`},
	{late, `NODE held it for .* before sending it`},
	{late, `too late for the transaction|had not reached n\d when|The .* reached n\d only at|is an old value|the message was in flight`},
	{overwritten, `NODE overwrote .* of lin-kv at AT`},
	{rejected, `NODE acknowledged the add of .* rejected its cas .* itself made (no write|only .* writes?) of that amount`},
	{stale, `NODE read .* from seq-kv at`},
	{repeated, `NODE counted an add of`},
	{repeated, `is in that sum (twice|\d+ times)`},
	{uncounted, `n add of .* is missing from the sum of VICTIM`},
	{isolated, `never sent each other a message|node ever sent n\d a message`},
	{mixedUp, `That is the text of another request`},
	{aborted, `that took effect anyway`},
	{skipped, `NODE read .* from there during the poll, but left the entry out`},
	{overwritten, `changed between a read of NODE and its write at AT`},
}

var (
	victimPattern = regexp.MustCompile(`(never reached|is missing on|did not reach) (?P<victim>n\d)`)
	addPattern    = regexp.MustCompile(`add of -?\d+(, which| .*?\.) (?P<acker>n\d) (had )?acknowledged (it )?at (?P<acked>\d+\.\d{3} s)`)
)

// admitsIgnorance reports whether an explanation gives only facts.
func admitsIgnorance(text string) bool {
	return strings.Contains(text, "Eddy could not determine the cause.") || strings.Contains(text, "Eddy could not confirm that the ")
}

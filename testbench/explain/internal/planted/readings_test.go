package planted

import "regexp"

// readings lists the sentences that name a cause.
var readings = []reading{
	{lostMessage, `link NODE -> n\d sent it .*(never again|gave up)`},
	{lostMessage, `messages? to VICTIM (was|were) lost, and not sent again`},
	{lostMessage, `The message that brought the .* to VICTIM was lost`},
	{killed, `NODE had it from TIME on, (and )?was killed`},
	{killed, `only NODE had it, and was killed`},
	{killed, `(In between, NODE|It) was killed at`},
	{crashed, `NODE panicked .*(only in its memory|before it had sent|before it could repeat|did not get past it)`},
	{violation, `NODE printed a line to stdout .* So `},
	{withheld, `never reached n\d: (it did not get past n\d: )?n\d has it since TIME, and link NODE -> n\d never sent it`},
	{withheld, `No node ever sent it to`},
	{discarded, `NODE received it from a client at .* it did not keep it`},
	{discarded, `brought it to NODE at TIME, which (ignored it|from then on neither)`},
	{discarded, `, and no read of NODE ever had it`},
	{discarded, `reached NODE at TIME, which ignored it`},
	{late, `link NODE -> n\d sent it at TIME, which was still under way|too late for the transaction|The .* reached n\d at|is an old value`},
	{overwritten, `NODE wrote .* over .* of lin-kv at AT`},
	{rejected, `NODE answered the add of .* but never wrote it`},
	{stale, `NODE read .* from seq-kv at`},
	{repeated, `NODE counted an add of`},
	{uncounted, `An add of .* is missing from (the sum of|every)`},
	{isolated, `never sent each other a message|No node ever sent n\d a message`},
	{mixedUp, `That is the text of another request`},
	{aborted, `it took effect nonetheless`},
	{skipped, `NODE was asked for key .* without \d+`},
	{"no node learned it", `no node recorded that it had learned it`},
	{"excess", `though clients had asked to add only`},
}

var (
	victimPattern = regexp.MustCompile(`never reached (?P<victim>n\d)`)
	addPattern    = regexp.MustCompile(`n add of -?\d+, which (?P<acker>n\d) acknowledged at (?P<acked>\d+\.\d{3} s)`)
)

// admitsIgnorance reports whether an explanation gives only facts.
func admitsIgnorance(text string) bool { return !regexp.MustCompile(`\. So `).MatchString(text) }

// Package kafka defines the kafka workload, which tests replicated logs with committed offsets. [New] returns it, and
// [Results] holds the outcome of its check.
package kafka

import (
	"encoding/json"
	"slices"
	"strconv"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// New returns the kafka workload. Clients send messages to logs and poll them; sometimes a client is assigned other
// logs, or crashes. In the final phase every worker polls all logs from the beginning, until it has seen all known
// messages.
func New() workload.Workload {
	return workload.Workload{
		Name: "kafka",
		Checker: checker.Checker{
			NamesKeys:        true,
			ChecksUnfinished: true,
			Fs:               []string{"assign", "crash", "poll", "send"},
			// The client only simulates a crash. Maelstrom's histories also contain debug-topic-partitions operations,
			// which are for debugging.
			MayFail: []string{"crash", "debug-topic-partitions"},
			Check:   check,
			Empty:   func() checker.WorkloadResults { return &Results{} },
		},
		Challenges:   challenges(),
		Final:        finalPolls,
		FinalLimit:   10 * time.Second,
		Uses:         []string{"key-count", "max-writes-per-key", "official-clients"},
		NewGenerator: newGenerator,
		NewClient:    newClient,
		Calls:        calls(),
	}
}

// calls describes the first request of each operation, and its reply.
func calls() []workload.Call {
	return []workload.Call{
		{
			F:          "assign",
			Reply:      workload.Schema{Type: "list_committed_offsets_ok", Field: "offsets", Kind: offsetsKind},
			Idempotent: true,
		},
		{
			F:       "poll",
			Example: `[["poll"]]`,
			Reply:   workload.Schema{Type: "poll_ok", Field: "msgs", Kind: messagesKind},
		},
		{
			F:       "send",
			Example: `[["send","1",7777]]`,
			Reply:   workload.Schema{Type: "send_ok", Field: "offset", Kind: offsetKind},
		},
	}
}

// These kinds validate the fields of replies.
var (
	offsetKind   = &workload.Kind{Form: "an integer", Not: "a 64-bit integer", Admits: isOffset}
	offsetsKind  = &workload.Kind{Form: "{key: offset, ...}", Not: "an object of 64-bit integers", Admits: isOffsets}
	messagesKind = &workload.Kind{
		Form:   "{key: [[offset, message], ...], ...}",
		Not:    "an object of lists of [offset, message] pairs with 64-bit offsets",
		Admits: isMessages,
	}
)

// requestBytes is enough for a usual request with its msg_id, apart from its offsets.
const requestBytes = 64

// The values of a poll when it is invoked, and when it has returned no messages.
var (
	pollValue      = json.RawMessage(`[["poll"]]`)
	emptyPollValue = json.RawMessage(`[["poll",{}]]`)
)

var commitReply = workload.Schema{Type: "commit_offsets_ok"}

// rejectedCommit is the remark about a definite error, after which Maelstrom's client would have other positions.
const rejectedCommit = "rejected a commit_offsets with a definite error; Maelstrom's client would then skip " +
	"the messages that it has just polled, which can make the run invalid there"

// skippedMessages replaces rejectedCommit for an official client.
const skippedMessages = "rejected a commit_offsets with a definite error; as in Maelstrom, the client then skips " +
	"the messages that it has just polled, which can make the run invalid with a poll-skip"

// client keeps the position of the next poll for each of its assigned keys.
type client struct {
	workload  *workload.Workload
	official  bool    // see [workload.Options.OfficialClients]
	positions offsets // the next offset to poll for each key

	inv        workload.Invocation
	key        string          // the key of a send
	message    json.RawMessage // the message of a send
	committing bool            // a poll succeeded, and the commit of its offsets is in flight
	polled     json.RawMessage // the messages returned by the poll that is being committed
	next       []keyOffset     // the positions to adopt once the commit succeeds
}

func newClient(w *workload.Workload) workload.Client { return &client{workload: w} }

// Configure applies the options of the run.
func (c *client) Configure(o workload.Options) { c.official = o.OfficialClients }

// Invoke starts an operation. A crash completes immediately with an unknown outcome, so that a new process takes over.
// An assign in the final phase starts at the beginning of each log and needs no request.
func (c *client) Invoke(inv workload.Invocation) workload.Step {
	c.inv = inv
	c.committing = false

	switch {
	case inv.F == "crash":
		return workload.Step{Done: workload.Completion{Type: history.Info}}
	case inv.F == "assign" && inv.Final:
		c.positions = offsets{}
		eachKey(inv.Value, func(key string) { c.positions.set(key, 0) })
		return workload.Step{Done: workload.Completion{Type: history.OK, Value: inv.Value}}
	case inv.F == "assign":
		return workload.Ask(append([]byte(`{"type":"list_committed_offsets","keys":`), inv.Value...))
	case inv.F == "poll":
		return workload.Ask(c.positions.request("poll"))
	}

	c.key, c.message = sendOf(inv.Value)
	body := make([]byte, 0, requestBytes)
	body = append(body, `{"type":"send","key":`...)
	body = jsontext.AppendString(body, c.key)
	body = append(body, `,"msg":`...)
	return workload.Ask(append(body, c.message...))
}

// Answered handles a reply. A poll that returned messages goes on to commit their offsets.
func (c *client) Answered(r workload.Reply) workload.Step {
	call := c.workload.Call(c.inv.F)
	if r.Type == "error" {
		return c.rejected(call, workload.ParseError(r))
	}

	want := call.Reply
	if c.committing {
		want = commitReply
	}
	field, err := want.Take(r)
	if err != nil {
		return workload.Step{Done: workload.Malformed(c.inv, err.(*workload.MalformedError))}
	}

	switch {
	case c.committing:
		return c.showPolled()
	case c.inv.F == "assign":
		c.assign()
		return workload.Step{Done: workload.Completion{Type: history.OK, Value: c.inv.Value, Extra: field}}
	case c.inv.F == "poll":
		return c.advance(field)
	}

	sent := make([]byte, 0, 32)
	sent = append(sent, '[')
	sent = append(sent, field...)
	sent = append(sent, ',')
	sent = append(sent, c.message...)
	sent = append(sent, ']')
	return workload.Step{Done: workload.Completion{Type: history.OK, Value: sendValue(c.key, sent)}}
}

// rejected completes an operation whose latest request received an error reply.
func (c *client) rejected(call *workload.Call, e workload.RPCError) workload.Step {
	done := c.workload.Failed(c.inv, call, e)
	if c.committing && done.Type == history.Fail {
		done.Remark = rejectedCommit
		if c.official {
			c.adoptPositions()
			done.Remark = skippedMessages
		}
	}
	return workload.Step{Done: done}
}

// TimedOut completes the operation, regardless of which of its requests timed out.
func (c *client) TimedOut() workload.Step { return workload.Step{Done: c.workload.TimedOut(c.inv)} }

// assign sets the client's keys. Keys that were already assigned keep their positions, and new keys start at 0.
// Maelstrom's client asks for the committed offsets too, but looks for them in the wrong part of the reply.
func (c *client) assign() {
	var next offsets
	eachKey(c.inv.Value, func(key string) {
		at, _ := c.positions.get(key)
		next.set(key, at)
	})
	c.positions = next
}

// advance handles the reply to a poll by committing the offsets that it returned. The client's positions change only
// if the commit succeeds. Otherwise the messages do not appear in the history, so they must be polled again. An
// official client skips them instead.
func (c *client) advance(messages json.RawMessage) workload.Step {
	c.polled = messages
	c.next = c.next[:0]

	var highest offsets
	eachPolled(messages, func(key string, offset int64, hasMessages bool) {
		var next int64
		if hasMessages {
			next = offset + 1
			highest.raise(key, max(0, offset))
		}
		c.next = append(c.next, keyOffset{key, next})
	})
	if len(highest.all) == 0 {
		return c.showPolled()
	}

	c.committing = true
	return workload.Ask(highest.request("commit_offsets"))
}

// adoptPositions moves the client past the messages of its last poll.
func (c *client) adoptPositions() {
	for _, e := range c.next {
		c.positions.raise(e.key, e.offset)
	}
}

// showPolled completes a poll successfully with the messages that it returned.
func (c *client) showPolled() workload.Step {
	c.adoptPositions()
	value := emptyPollValue
	if string(c.polled) != "{}" {
		value = slices.Concat([]byte(`[["poll",`), c.polled, []byte("]]"))
	}
	return workload.Step{Done: workload.Completion{Type: history.OK, Value: value}}
}

// sendValue builds the value of a send operation. In an invocation, message is the message itself. In a completion, it
// is the pair [offset, message].
func sendValue(key string, message []byte) json.RawMessage {
	value := make([]byte, 0, len(`[["send","",]]`)+len(key)+len(message))
	value = append(value, `[["send",`...)
	value = jsontext.AppendString(value, key)
	value = append(value, ',')
	value = append(value, message...)
	return append(value, "]]"...)
}

// sendOf extracts the key and the message from the value of a send operation.
func sendOf(value json.RawMessage) (key string, message json.RawMessage) {
	op := jsontext.In(value)
	op.Next()
	_, name, message, _ := history.Mop(op.Value)
	key, _ = jsontext.Text(name)
	return key, message
}

func eachKey(list json.RawMessage, f func(key string)) {
	history.EachElement(list, func(raw json.RawMessage) bool {
		key, _ := jsontext.Text(raw)
		f(key)
		return true
	})
}

func parseOffset(text []byte) int64 {
	n, err := strconv.ParseInt(string(text), 10, 64)
	if err != nil {
		panic("workload kafka: invalid offset: " + err.Error())
	}
	return n
}

// isOffset reports whether a value is an int64 other than math.MaxInt64.
func isOffset(value []byte) bool {
	_, ok := offsetOf(value)
	return ok
}

func isOffsets(value []byte) bool {
	allOffsets := true
	isObject := jsontext.EachField(value, func(_ string, offset []byte) { allOffsets = allOffsets && isOffset(offset) })
	return isObject && allOffsets
}

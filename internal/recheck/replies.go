package recheck

import (
	"errors"
	"strings"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/internal/base/lazy"
	"eddy/workload"
	"eddy/workload/history"
)

// complete returns the completion that Eddy's client would give a request with the reply r.
func complete(w *workload.Workload, request []byte, r workload.Reply) (done workload.Completion) {
	want := workload.Schema{Type: workload.ParseReply(request).Type + "_ok"}
	for _, c := range w.Calls {
		if c.Reply.Type == want.Type {
			return w.Complete(workload.Invocation{F: c.F, Value: jsontext.Field(request, c.Argument)}, r)
		}
	}

	// The request is a later step of an operation, such as kafka's commit_offsets, whose reply has no further field.
	_, err := want.Take(r)
	if malformed, ok := errors.AsType[*workload.MalformedError](err); ok && r.Type != "error" {
		done = workload.Malformed(workload.Invocation{}, malformed)
	}
	return done
}

// malformedResponse matches Maelstrom's exception for a malformed reply. Its groups capture the request and the reply.
var malformedResponse = lazy.Regexp(`(?s)^indeterminate: Malformed RPC response\..*?\n\n(.*?)\n\n` +
	`.*? instead received\n\n(.*?)\n\n`)

// malformedReply is a reply for which Maelstrom has thrown that exception.
type malformedReply struct {
	at      time.Duration
	process int
	request string // the type of the request
	done    workload.Completion
}

// rewordErrors replaces these exceptions in a history with the errors of Eddy's clients, because reports quote them. It
// returns their replies.
func rewordErrors(w *workload.Workload, h history.History) (replies []malformedReply) {
	for i := range h {
		text, _ := jsontext.Text(h[i].Error)
		found := malformedResponse().FindStringSubmatch(text)
		if found == nil {
			continue
		}

		request, requestErr := history.ReadResults(strings.NewReader(found[1]), "request")
		reply, replyErr := history.ReadResults(strings.NewReader(found[2]), "reply")
		if requestErr != nil || replyErr != nil {
			continue
		}
		if done := complete(w, request, workload.ParseReply(reply)); done.Malformed != nil {
			h[i].Error = done.Error
			replies = append(replies, malformedReply{h[i].Time, h[i].Process, workload.ParseReply(request).Type, done})
		}
	}
	return replies
}

// addMalformed reviews the malformed replies that the history quotes, for a test without checked messages.
func (v *review) addMalformed(replies []malformedReply, nodeOf func(process int) string) {
	for _, reply := range replies {
		if n := v.Cluster.ByID[nodeOf(reply.process)]; n != nil {
			add := func() { v.Cluster.Findings.AddReply(n, reply.request, reply.done) }
			v.pending = append(v.pending, reviewEvent{reply.at, add})
		}
	}
}

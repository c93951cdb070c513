package timeline

import (
	"slices"
	"time"

	"eddy/trace"
	"eddy/workload"
	"eddy/workload/report"
)

// errorReply is the error with which a node replied to a client's request with a value.
type errorReply struct {
	request string // the name of the request
	node    string
	at      time.Duration
	err     workload.RPCError
}

// requestsFollowed limits the requests with a value whose errors and log lines a timeline shows. Clients add each value
// once, but a word may be part of many requests.
const requestsFollowed = 3

// isErrorReply reports whether a record is the error reply to a client's request with the value.
func (d *ValueTrace) isErrorReply(e *trace.Record) bool {
	return slices.ContainsFunc(d.errorReplies, func(r errorReply) bool { return repliesTo(e, r.request) })
}

// concludeErrors adds the errors of the requests with the value to the conclusion.
func (d *ValueTrace) concludeErrors(s *Timeline) {
	for _, e := range d.errorReplies {
		s.conclude("%s replied to its request %s with %s at %s.", report.Printable(e.node), report.Printable(e.request),
			report.Printable(e.err.Error()), report.Seconds(e.at))
	}
}

// causedByRequests returns a function that reports whether a message descends from a client's request with the value.
// A handler that logs after a call does so because of the call's result, which need not have the value.
func (d *ValueTrace) causedByRequests() (func(id string) bool, error) {
	var families []*family
	for _, request := range d.Requests[:min(len(d.Requests), requestsFollowed)] {
		f, err := familyOf(d.model, request.Cause)
		if err != nil {
			return nil, err
		}
		families = append(families, f)
	}

	return func(id string) bool {
		return slices.ContainsFunc(families, func(f *family) bool { return f.has([]byte(id)) })
	}, nil
}

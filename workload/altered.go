package workload

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"eddy/internal/base/jsontext"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// alteredPrefix begins the error of an operation whose reply did not echo its request.
const alteredPrefix = checker.AlteredReply + ": "

func (w *Workload) echoesRequests() bool {
	return slices.ContainsFunc(w.Calls, func(c Call) bool { return c.Alters != nil })
}

// MarkAltered gives an unknown outcome to each successful operation whose value does not echo its invocation, as Eddy's
// clients do; see [Call.Alters]. Maelstrom records such a reply as if it had been requested, so a checker would find
// anomalies that never happened. MarkAltered does not modify h.
func (w *Workload) MarkAltered(h history.History) history.History {
	if !w.echoesRequests() {
		return h
	}

	marked := h
	invoked := make(map[int]*history.Op)
	for i := range h {
		op := &h[i]
		if op.Type == history.Invoke {
			invoked[op.Process] = op
		}
		call := slices.IndexFunc(w.Calls, func(c Call) bool { return c.F == op.F || len(w.Calls) == 1 })
		if op.Type != history.OK || op.Process == history.Nemesis {
			continue
		}
		if call < 0 || w.Calls[call].Alters == nil {
			continue
		}

		request := invoked[op.Process]
		reply := op.Whole()
		if request == nil || !canCompare(request.Value, reply) {
			continue
		}
		how := w.Calls[call].Alters(request.Value, reply)
		if how == "" {
			continue
		}

		if &marked[0] == &h[0] {
			marked = slices.Clone(h)
		}
		op = &marked[i]
		op.Type = history.Info
		op.Value = request.Value
		op.List = history.List{}
		op.Error = indeterminate(alteredPrefix + how)
	}
	return marked
}

// canCompare reports whether the argument of a request is present and begins like the reply. A stored history may omit
// the argument, and the checker rejects a value that does not belong to this workload.
func canCompare(argument, reply []byte) bool {
	if len(argument) == 0 || string(argument) == "null" {
		return false
	}
	return len(reply) > 0 && reply[0] == argument[0]
}

// withAltered returns the problems of options. It adds one for the altered replies in h, unless there is one already.
func (w *Workload) withAltered(h history.History, options checker.Options) []checker.Problem {
	isAltered := func(p checker.Problem) bool { return p.Kind == checker.AlteredReply }
	if !w.echoesRequests() || slices.ContainsFunc(options.Problems, isAltered) {
		return options.Problems
	}

	prefix := bytes.TrimSuffix(indeterminate(alteredPrefix), []byte(`"`))
	i := slices.IndexFunc(h, func(op history.Op) bool { return bytes.HasPrefix(op.Error, prefix) })
	if i < 0 {
		return options.Problems
	}

	text, _ := jsontext.Text(h[i].Error)
	_, how, _ := strings.Cut(text, alteredPrefix)
	p := checker.Problem{
		Kind:  checker.AlteredReply,
		First: h[i].Time,
		Text: fmt.Sprintf("replied to a %s with operations that differ from those requested, "+
			"so the outcome is unknown: %s (first at index %d of the history).", h[i].F, how, h[i].Index),
	}
	if options.NodeOf != nil {
		p.Node = options.NodeOf(h[i].Process)
	} else {
		p.Text = "a node " + p.Text
	}
	return append(slices.Clip(options.Problems), p)
}

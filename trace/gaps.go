package trace

import (
	"bytes"
	"strconv"

	"eddy/actor/node/wire"
	"eddy/internal/logformat/loggap"
	"eddy/internal/logformat/logline"
)

// Incomplete returns the paths of the logs from which records are missing. Either the log says that lines were dropped,
// or the numbers in its IDs skip some, because another tool has removed lines.
func (r *Run) Incomplete() (logs []string, err error) {
	incomplete := r.incomplete
	if incomplete == nil {
		incomplete = make(map[string]bool)
		_, err = r.visit(Visitor{}, incomplete)
	}
	for _, path := range r.Logs {
		if incomplete[path] {
			logs = append(logs, path)
		}
	}
	return logs, err
}

// marksGap reports whether a line says that other lines were dropped. The marker is near the start of its line, and
// later text may be the body of a message.
func marksGap(line []byte) bool {
	start := line[:min(len(line), 112)]
	return bytes.Contains(start, []byte(`"event":"`+loggap.Event+`"`)) && logline.FromRuntime(line)
}

// numbering follows the numbers at the end of IDs. Each actor numbers the internal messages that it handles, as in
// n1:2.1.88, and each node numbers its output, as in n1/17. Only recorded messages get a number, so a sampled trace
// skips none. The keys are the prefixes of internal IDs, and the names of nodes.
type numbering map[string]*sequence

// sequence holds the highest ID that has occurred so far.
type sequence struct {
	prefix string // changes when a node restarts
	last   int64
}

// skips takes the next record of a log, and reports whether its ID shows that an earlier one is missing.
func (n numbering) skips(e *Record) bool {
	id := e.ID
	at := bytes.LastIndexAny(id, "./:")
	if at < 0 || id[at] == ':' { // In the first releases, all actors of a node shared one counter, as in n1:88.
		return false
	}

	key := id[:at]
	isOutput := id[at] == '/'
	if isOutput && e.Actor == Stdout && e.Kind == Send {
		key = []byte(e.Node)
	} else if isOutput || bytes.IndexByte(id, ':') < 0 {
		return false
	}

	s := n[string(key)]
	if s == nil {
		s = &sequence{}
		n[string(key)] = s
	}

	// In the trace of a replay, a message to another node uses up a number, but has a hash in its ID.
	if isOutput && wire.IsNode(e.Dest) {
		s.last++
		return false
	}

	number, err := strconv.ParseInt(string(id[at+1:]), 10, 64)
	if err != nil {
		return false
	}
	if s.prefix != string(id[:at]) {
		s.prefix = string(id[:at])
		s.last = number
	}
	skipped := number > s.last+1
	s.last = max(s.last, number)
	return skipped
}

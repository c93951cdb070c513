package trace

import (
	"bytes"
	"errors"
	"strconv"

	"eddy/actor/node/wire"
	"eddy/internal/text/loggap"
	"eddy/internal/text/logline"
)

// Incomplete returns the paths of the logs from which records are missing. Either the log says that lines were dropped,
// or the numbers in its IDs skip some, because another tool has removed lines.
func (r *Run) Incomplete() (logs []string, err error) {
	marker := []byte(`"event":"` + loggap.Event + `"`)
	p := newParser()
	for _, path := range r.Logs {
		numbers := make(numbering)
		err := r.eachLine(path, func(line []byte, _ bool) error {
			// The marker is near the start of its line. Later text may be the body of a message.
			line = unwrap(line)
			if bytes.Contains(line[:min(len(line), 112)], marker) && logline.FromRuntime(line) {
				return errStop
			}
			isLogLine := mayHaveLevel(line) && p.parse(line) == lineLog // Its field id is the program's.
			if !isLogLine && numbers.skips(line) && p.parse(line) == lineRecord {
				return errStop
			}
			return nil
		})
		if errors.Is(err, errStop) {
			logs = append(logs, path)
		} else if err != nil {
			return nil, err
		}
	}
	return logs, nil
}

// numbering follows the numbers at the end of IDs. Each actor numbers the internal messages that it handles, as in
// n1:2.1.88, and each node numbers its output, as in n1/17. Only recorded messages get a number, so a sampled trace
// skips none. The keys are the prefixes of internal IDs, and the names of nodes.
type numbering map[string]*sequence

// sequence is the highest ID so far.
type sequence struct {
	prefix string // changes when a node restarts
	last   int64
}

// skips takes the next line of a log, and reports whether its ID shows that an earlier record is missing. Parsing every
// line would slow down all commands, so it only searches for the fields that it needs.
func (n numbering) skips(line []byte) bool {
	id := textAfter(line, `"id":"`)
	at := bytes.LastIndexAny(id, "./:")
	if at < 0 || id[at] == ':' { // In the first releases, all actors of a node shared one counter, as in n1:88.
		return false
	}
	key, isOutput := id[:at], id[at] == '/'
	if isOutput && string(textAfter(line, `"actor":"`)) == Stdout && string(textAfter(line, `"event":"`)) == Send {
		key = textAfter(line, `"node":"`)
	} else if isOutput || bytes.IndexByte(id, ':') < 0 {
		return false
	}
	s := n[string(key)]
	if s == nil {
		s = &sequence{}
		n[string(key)] = s
	}
	// In the trace of a replay, a message to another node uses up a number, but has a hash in its ID.
	if isOutput && wire.IsNode(string(textAfter(line, `"dest":"`))) {
		s.last++
		return false
	}
	number, err := strconv.ParseInt(string(id[at+1:]), 10, 64)
	if err != nil {
		return false
	}
	if s.prefix != string(id[:at]) {
		s.prefix, s.last = string(id[:at]), number
	}
	skipped := number > s.last+1
	s.last = max(s.last, number)
	return skipped
}

// textAfter returns the text between the first occurrence of start and the next quotation mark.
func textAfter(line []byte, start string) []byte {
	// The search omits the opening quotation mark, which is so frequent that it would be slow.
	for from := 0; ; {
		i := bytes.Index(line[from:], []byte(start[1:]))
		if i < 0 {
			return nil
		}
		if from += i + len(start) - 1; from >= len(start) && line[from-len(start)] == '"' {
			text, _, _ := bytes.Cut(line[from:], []byte(`"`))
			return text
		}
	}
}

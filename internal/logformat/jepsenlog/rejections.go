package jepsenlog

import (
	"bytes"
	"strings"
	"time"

	"eddy/internal/base/lazy"
)

// A Rejection is an exception that Maelstrom has logged for a line of a node's output. Maelstrom ignores all further
// output of that process.
type Rejection struct {
	Node   string
	At     time.Time
	Reason string // a clause that says why the line was rejected
	Line   string // the line, if it was not JSON

	// These fields are set if the line was a message with an unknown address.
	Field   string // "src" or "dest"
	Address string // the value of that field
	Message string // the message as an EDN map, if the log has it

	AfterInvocations bool // whether no operation was invoked afterwards
}

// exceptionBytesMax limits the text that is kept of an exception, which may quote a whole message.
const exceptionBytesMax = 64 << 10

var (
	notJSON        = lazy.Regexp(`^.* which was not well-formed JSON:\r?\n([^\r\n]*)`)
	malformed      = lazy.Regexp(`(?s)^[^\n]* via STDOUT:(.*?)(?:\nThis is malformed because|$)`)
	missingField   = lazy.Regexp(`(?s)\nThis is malformed because:.*?:(src|dest) missing-required-key`)
	notObject      = lazy.Regexp(`^[\w.]+: (Don't know how to create ISeq from|nth not supported on this type): `)
	invalidAddress = lazy.Regexp(`^[^{\n]*Invalid (source|dest) for message [^{]*` +
		`\{(?::id \d+, )?(:src "(.*?)", :dest "(.*?)".*)`)
	// The destination may also disappear between Maelstrom's check and the delivery.
	removedAddress = lazy.Regexp(`^[^{\n]*No such node in network: "(.*?)"`)
)

// Rejections returns the rejections of the run in dir, in order. It stops where Maelstrom begins to kill the nodes,
// which cuts their lines short and removes their addresses.
func Rejections(dir string) (all []Rejection) {
	var exceptions [][]byte
	inException := false
	beforeInvocation := 0 // the number of rejections before the latest invocation

	_ = scan(dir, func(line []byte, at time.Time) bool { // A log that cannot be read has no entries.
		// A quoted line of a node may begin with a timestamp too.
		isQuoted := inException && !at.IsZero() && !bytes.HasPrefix(line[len(stampLayout):], []byte(zoneLabel))
		if at.IsZero() || isQuoted {
			inException = inException && !bytes.HasPrefix(line, []byte("\tat "))
			if inException {
				text := &exceptions[len(all)-1]
				*text = append(*text, line[:min(len(line), exceptionBytesMax-len(*text))]...)
			}
			return true
		}

		entry := ParseEntry(line)
		node, readsOutput := bytes.CutSuffix(entry.Thread, []byte(" stdout"))
		inException = readsOutput && entry.Level == "WARN" && entry.isFrom("maelstrom.process")
		if inException {
			all = append(all, Rejection{Node: string(node), At: at})
			exceptions = append(exceptions, nil)
		}
		if typ, _ := entry.Operation(); typ == "invoke" {
			beforeInvocation = len(all)
		}
		return !entry.matches("maelstrom.db", "Tearing down ") && !entry.isShutdown()
	})

	for i := range all {
		all[i].AfterInvocations = i >= beforeInvocation
		all[i].parse(string(exceptions[i]))
	}
	return all
}

// parse sets the fields that come from the text of the exception.
func (r *Rejection) parse(exception string) {
	first, _, _ := strings.Cut(exception, "\n")
	r.Reason = "Maelstrom reports " + strings.TrimSpace(first)

	if found := notJSON().FindStringSubmatch(exception); found != nil {
		r.Line = found[1]
	} else if found := malformed().FindStringSubmatch(exception); found != nil {
		r.Reason = "Maelstrom read it as " + strings.Join(strings.Fields(found[1]), " ")
		if strings.TrimSpace(found[1]) == "{:body {}}" { // Maelstrom adds a body that is missing.
			r.Reason = "the line is empty, or has no fields"
		} else if found := missingField().FindStringSubmatch(exception); found != nil {
			r.Reason = `"` + found[1] + `" is missing; ` + r.Reason
		}
	} else if notObject().MatchString(first) { // Maelstrom fails in the same way for both, and logs neither.
		r.Reason = "the line or its body is JSON, but not an object"
	} else if found := invalidAddress().FindStringSubmatch(exception); found != nil {
		r.Message = "{" + found[2]
		if found[1] == "source" {
			r.Field = "src"
			r.Address = found[3]
		} else {
			r.Field = "dest"
			r.Address = found[4]
		}
	} else if found := removedAddress().FindStringSubmatch(exception); found != nil {
		r.Field = "dest"
		r.Address = found[1]
	}
}

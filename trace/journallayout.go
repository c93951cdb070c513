package trace

import (
	"bytes"
	"time"
)

// usualMessage reads a send or a receipt that has exactly the layout that Eddy writes, and reports whether the line is
// one. It is several times as fast as reading any JSON, and an analysis passes over the journal many times.
func (p *parser) usualMessage(line []byte) (m Message, ok bool) {
	in := layout{rest: line}
	m.At = time.Duration(in.number(`{"time":`))
	if in.skip(`,"type":"recv"`) {
		m.Kind = MessageReceived
	} else if !in.skip(`,"type":"send"`) {
		return m, false
	}
	m.ID = in.number(`,"id":`)
	src := in.text(`,"src":`)
	dest := in.text(`,"dest":`)

	if m.Kind == MessageSent && bytes.HasSuffix(in.rest, []byte("}}")) && in.skip(`,"body":`) {
		m.Body = in.rest[:len(in.rest)-1]
	} else if len(in.rest) != len("}") {
		return m, false
	}
	if in.differs {
		return m, false
	}
	m.Src = p.name(src)
	m.Dest = p.name(dest)
	return m, true
}

// layout reads fields in a fixed order.
type layout struct {
	rest    []byte
	differs bool // a field is not as expected
}

// skip reports whether the rest begins with a prefix, and removes it if so.
func (l *layout) skip(prefix string) bool {
	found := len(l.rest) >= len(prefix) && string(l.rest[:len(prefix)]) == prefix
	if found {
		l.rest = l.rest[len(prefix):]
	}
	return found
}

// number reads the integer that follows a prefix.
func (l *layout) number(prefix string) int64 {
	if !l.skip(prefix) {
		l.differs = true
	}

	negative := l.skip("-")
	var n int64
	digits := 0
	for _, c := range l.rest {
		if c < '0' || c > '9' {
			break
		}
		n = n*10 + int64(c-'0')
		digits++
	}
	l.rest = l.rest[digits:]

	if negative {
		return -n
	}
	return n
}

// text reads the string without escapes that follows a prefix, and returns it with its quotes.
func (l *layout) text(prefix string) (quoted []byte) {
	if l.skip(prefix) && len(l.rest) > 0 && l.rest[0] == '"' {
		for i := 1; i < len(l.rest) && l.rest[i] != '\\'; i++ {
			if l.rest[i] == '"' {
				quoted = l.rest[:i+1]
				l.rest = l.rest[i+1:]
				return quoted
			}
		}
	}
	l.differs = true
	return nil
}

package jepsenstore

import (
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"eddy/actor/node/wire"
)

// journalEvent is an event in Maelstrom's journal. Maelstrom records each message when it is sent and when it is
// received, in the directory net-journal. Each thread writes its own file, and event numbers are unique across files.
type journalEvent struct {
	number    int64
	at        time.Duration // time on the JVM's clock
	id        int64         // identifies the message
	src, dest string
	body      []byte // nil if the message is received
	received  bool
}

// eventBytes is the memory that an event takes without its body.
const eventBytes = 88

func (e *journalEvent) involvesClient() bool { return wire.IsClient(e.src) || wire.IsClient(e.dest) }

// eachEvent merges the events of all files in order of event number, and calls the given function for each one.
func eachEvent(paths []string, each func(*journalEvent)) error {
	var open []*journalFile
	defer func() {
		for _, f := range open {
			f.file.Close()
		}
	}()

	for _, path := range paths {
		file, err := os.Open(path)
		if err != nil {
			return err
		}
		f := &journalFile{file: file, events: newFressian(file)}
		open = append(open, f)
		if err := f.advance(); err != nil {
			return err
		}
	}

	for {
		var next *journalFile
		for _, f := range open {
			if !f.ended && (next == nil || f.next.number < next.next.number) {
				next = f
			}
		}
		if next == nil {
			return nil
		}

		each(&next.next)
		if err := next.advance(); err != nil {
			return err
		}
	}
}

// journalFile reads one file of the journal. Its field next holds the first event that has not been consumed.
type journalFile struct {
	file   *os.File
	events *fressian
	next   journalEvent
	ended  bool
}

// advance reads the next event. It ignores a truncated final event, which Maelstrom leaves behind if it is killed.
func (f *journalFile) advance() error {
	object, err := f.events.read()
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		f.ended = true
		return nil
	}
	if err == nil {
		f.next, err = eventOf(object)
	}
	if err != nil {
		return fmt.Errorf("read %s: %w", f.file.Name(), err)
	}
	return nil
}

// eventOf decodes an event (number, time, kind, message) and its message (ID, source, destination, body).
func eventOf(object any) (e journalEvent, err error) {
	event, _ := object.(record)
	if event.tag != "ev" || len(event.parts) != 4 {
		return e, fmt.Errorf("%v is not an event: this version of Maelstrom uses a different journal format", object)
	}
	m, _ := event.parts[3].(record)
	if m.tag != "msg" || len(m.parts) != 4 {
		return e, fmt.Errorf("%v is not a message: this version of Maelstrom uses a different journal format",
			event.parts[3])
	}

	number, _ := event.parts[0].(int64)
	at, _ := event.parts[1].(int64)
	id, _ := m.parts[0].(int64)
	src, _ := m.parts[1].(string)
	dest, _ := m.parts[2].(string)

	e = journalEvent{number: number, at: time.Duration(at), id: id, src: src, dest: dest}
	e.received = event.parts[2] == "recv"
	if !e.received {
		e.body, _ = m.parts[3].(encoded)
	}
	return e, nil
}

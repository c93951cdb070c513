package guest

import (
	"bytes"
	"fmt"
)

// Input is the standard input of a program.
type Input struct {
	lines    [][]byte // lines that have not been read yet
	open     []byte   // the remainder of a partially read line
	admitted int      // number of lines that this step may read: one if there is a service time, otherwise all
	last     []byte   // the last line read
}

func (in *Input) add(line []byte) { in.lines = append(in.lines, line) }

// admit sets how many lines the next step may read.
func (in *Input) admit(each bool) {
	in.admitted = len(in.lines)
	if each {
		in.admitted = min(1, in.admitted)
	}
}

func (in *Input) any() bool { return len(in.open) > 0 || len(in.lines) > 0 }

// Size returns the number of bytes that the program can read now, up to the end of the current line.
func (in *Input) Size() int {
	if len(in.open) > 0 || !in.There() {
		return len(in.open)
	}
	return len(in.lines[0]) + 1
}

// There reports whether input is available to the program in this step.
func (in *Input) There() bool {
	hasAdmittedLine := in.admitted > 0 && len(in.lines) > 0
	return len(in.open) > 0 || hasAdmittedLine
}

// Read copies the available input into the buffer and returns the number of bytes copied.
func (in *Input) Read(to []byte) int {
	n := 0
	for n < len(to) && in.There() {
		if len(in.open) == 0 {
			in.last = in.lines[0]
			in.open = append(append(in.open[:0], in.last...), '\n')
			in.lines = in.lines[1:]
			in.admitted--
		}

		copied := copy(to[n:], in.open)
		n += copied
		in.open = in.open[copied:]
	}
	return n
}

// handling describes the last message that the program read, for use in a crash report.
func (in *Input) handling() string {
	if in.last == nil {
		return "; it had read no message yet"
	}

	const shownBytes = 300
	line := in.last
	if len(line) > shownBytes {
		line = append(bytes.Clone(line[:shownBytes]), "..."...)
	}
	return fmt.Sprintf("; the last message that it read: %s", line)
}

// lineBytesMax is the maximum length of a line that a program may print.
const lineBytesMax = 64 << 20

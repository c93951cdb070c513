package top

import (
	"bufio"
	"io"
	"os"
	"strings"
)

// This file draws a full-screen display with ANSI escape sequences, and reads single keys.

// Keys that are not printable characters. Negative values cannot collide with a character.
const (
	keyUp rune = -1 - iota
	keyDown
	keyRight
	keyLeft

	keyInterrupt rune = 0x03
	keyEnter     rune = '\r'
	keyEscape    rune = 0x1b
	keyBackspace rune = 0x7f
)

// Text styles for the lines of a screen.
const (
	bold    = "\x1b[1m"
	faint   = "\x1b[2m"
	reverse = "\x1b[7m"
	red     = "\x1b[1;31m"
	plain   = "\x1b[0m"
)

// Line is one line of a screen. Its text must not contain control characters.
type Line struct{ Text, Style string }

// Screen is a terminal in full-screen mode.
type Screen struct {
	Keys    <-chan rune // closed when the input ends
	out     *os.File
	restore func()
}

// OpenScreen switches to the terminal's alternate screen and to unbuffered input. It returns an error if in or out is
// not a terminal that this package can control.
func OpenScreen(in, out *os.File) (*Screen, error) {
	if _, _, err := size(out); err != nil {
		return nil, err
	}
	restore, err := makeRaw(in)
	if err != nil {
		return nil, err
	}

	keys := make(chan rune, 64)
	go readKeys(in, keys)
	_, _ = out.WriteString("\x1b[?1049h\x1b[?25l\x1b[?7l") // alternate screen, no cursor, no wrapping
	return &Screen{Keys: keys, out: out, restore: restore}, nil
}

// Close restores the terminal.
func (s *Screen) Close() {
	_, _ = s.out.WriteString("\x1b[?7h\x1b[?25h\x1b[?1049l")
	s.restore()
}

// Size returns the number of columns and lines.
func (s *Screen) Size() (width, height int) {
	if width, height, err := size(s.out); err == nil && width > 0 && height > 0 {
		return width, height
	}
	return 80, 24
}

// Draw replaces the contents of the screen. It cuts off what does not fit.
func (s *Screen) Draw(lines []Line) error {
	width, height := s.Size()

	var b strings.Builder
	b.WriteString("\x1b[H")
	for i, line := range lines[:min(len(lines), height)] {
		if i > 0 {
			b.WriteString("\r\n")
		}
		text := []rune(line.Text)
		b.WriteString("\x1b[2K" + line.Style + string(text[:min(len(text), width)]) + plain)
	}
	if len(lines) < height {
		b.WriteString("\r\n\x1b[J")
	}

	_, err := s.out.WriteString(b.String())
	return err
}

// readKeys decodes the input. A terminal sends an escape sequence in one piece, which distinguishes it from the Escape
// key.
func readKeys(from io.Reader, keys chan<- rune) {
	defer close(keys)

	in := bufio.NewReader(from)
	for {
		key, _, err := in.ReadRune()
		if err != nil {
			return
		}

		switch {
		case key == '\n':
			key = keyEnter
		case key == '\b':
			key = keyBackspace
		case key == keyEscape && in.Buffered() >= 2:
			if next, _ := in.Peek(1); next[0] != '[' && next[0] != 'O' {
				break
			}

			_, _ = in.Discard(1)
			var final byte
			for in.Buffered() > 0 && final < '@' {
				final, _ = in.ReadByte()
			}
			if final < 'A' || final > 'D' {
				continue
			}
			key = keyUp - rune(final-'A')
		}
		keys <- key
	}
}

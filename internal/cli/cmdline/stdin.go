package cmdline

import (
	"bufio"
	"io"
	"os"
	"runtime"
	"strings"
	"time"
)

// This file finds out whether a program has been started as a node.

// skipped holds the bytes that may precede the first message: white space and a byte order mark.
const skipped = " \t\r\n\ufeff"

// StdinMessages returns a reader for all of stdin if stdin begins with a message, and nil otherwise. It waits for the
// first byte only until the timeout, because programs other than test benches may also leave an open pipe on stdin. It
// never reads from a terminal.
func StdinMessages(timeout time.Duration) io.Reader {
	if runtime.GOOS == "wasip1" {
		return os.Stdin
	}
	if info, err := os.Stdin.Stat(); err != nil || info.Mode()&os.ModeCharDevice != 0 {
		return nil
	}

	in := bufio.NewReader(os.Stdin)
	first := make(chan string, 1)
	go func() {
		for n := 1; ; n++ {
			b, err := in.Peek(n)
			if err != nil || strings.IndexByte(skipped, b[n-1]) < 0 {
				first <- string(b[n-1:]) // After an error, this is empty.
				return
			}
		}
	}()

	select {
	case b := <-first:
		if b == "{" {
			return in
		}
	case <-time.After(timeout):
	}
	return nil
}

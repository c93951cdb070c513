package node_test

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/actor/node"
)

// lateReader returns a writer that blocks for some time before it passes on anything.
func lateReader(to io.Writer, delay time.Duration) io.Writer {
	start := time.Now().Add(delay)
	return writerFunc(func(p []byte) (int, error) {
		time.Sleep(time.Until(start))
		return to.Write(p)
	})
}

// slowReader returns a writer that takes some time for each KiB.
func slowReader(to io.Writer, perKiB time.Duration) io.Writer {
	return writerFunc(func(p []byte) (int, error) {
		time.Sleep(perKiB * time.Duration(len(p)) / 1024)
		return to.Write(p)
	})
}

func TestSlowReaderGetsEveryLineOfABurst(t *testing.T) {
	for name, reader := range map[string]func(io.Writer) io.Writer{
		"late": func(w io.Writer) io.Writer { return lateReader(w, 7*time.Second) },
		"slow": func(w io.Writer) io.Writer { return slowReader(w, 20*time.Millisecond) },
	} {
		synctest.Test(t, func(t *testing.T) {
			const burst = 50_000
			var written bytes.Buffer
			log, flush := node.NewLog(reader(&written), zapcore.WarnLevel)
			for range burst {
				log.Warn("bad item")
			}
			log.Error("corrupt")
			flush()

			if got := strings.Count(written.String(), "bad item"); got != burst {
				t.Errorf("%s: got %d warnings, want %d", name, got, burst)
			}
			if !strings.HasSuffix(written.String(), `"corrupt"}`+"\n") {
				t.Errorf("%s: the log ends with %s, want the error", name, tail(written.Bytes()))
			}
		})
	}
}

func TestFullLogKeepsErrorsAndCountsWhatItDrops(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var lines []string // the beginning of each
		log, flush := node.NewLog(lateReader(writerFunc(func(p []byte) (int, error) {
			for line := range bytes.Lines(p) {
				lines = append(lines, string(line[:min(len(line), 200)]))
			}
			return len(p), nil
		}), time.Second), zapcore.WarnLevel)

		const burst = 80
		mebibyte := zap.String("text", strings.Repeat("x", 1<<20))
		for range burst {
			log.Warn("bad item", mebibyte)
		}
		log.Error("corrupt")
		log.Warn("bad item")
		synctest.Sleep(2 * time.Second)

		// A node that is killed now has a mark for the gap, and the error after it.
		kept := len(lines) - 2
		if kept < 64 || kept >= burst {
			t.Fatalf("%d of %d MiB were kept, want 64 or a few more", kept, burst)
		}
		if !strings.Contains(lines[kept], "lost lines of this log") || !strings.Contains(lines[kept+1], "corrupt") {
			t.Errorf("the log ends with %q, want the mark and the error", lines[kept:])
		}

		flush()
		want := fmt.Sprintf(`"event":"lost lines of this log","count":%d`, burst+1-kept)
		if last := lines[len(lines)-1]; !strings.Contains(last, want) {
			t.Errorf("the last line is %s, want one with %s", last, want)
		}
	})
}

func TestLogThatNobodyReadsDoesNotPreventTheExit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		from, to := io.Pipe()
		defer from.Close()
		log, flush := node.NewLog(to, zapcore.WarnLevel)
		log.Warn("unread")

		if err := log.Sync(); err == nil {
			t.Error("Sync has succeeded, want an error")
		}
		flush() // If this blocked, synctest would report a deadlock.
	})
}

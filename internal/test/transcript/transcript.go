// Package transcript tests state machines with transcripts. It is only for tests.
//
// A transcript is a text file. Lines that start with # are comments, unindented lines are inputs, and the indented
// lines below an input are the effects that it had. The input "run 2s" lets time pass and fires the timers that are
// due; the test defines all other inputs. After a deliberate change of behaviour, run the test with -update and review
// the diff.
package transcript

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"eddy/internal/base/glob"
)

var update = flag.Bool("update", false, "write the observed effects into the transcripts")

// Input is a line of a transcript.
type Input struct {
	Verb string // the first word
	Rest string // what follows it
	t    *testing.T
}

// Check plays each file that matches a pattern, and compares the effects with those in the file. For each file, start
// creates the machine and returns the function that handles an input.
func Check(t *testing.T, pattern string, start func(*testing.T, *Script) func(Input)) {
	files := glob.In(".", pattern)
	if len(files) == 0 {
		t.Fatalf("no transcripts match %s", pattern)
	}

	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			want, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}

			s := new(Script)
			s.play(t, string(want), start(t, s))
			if got := s.out.String(); *update {
				err = os.WriteFile(file, []byte(got), 0o644)
			} else if got != string(want) {
				err = fmt.Errorf("the transcript is now:\n%s", got)
			}
			if err != nil {
				t.Error(err)
			}
		})
	}
}

// Word returns the word with an index among those after the verb.
func (in Input) Word(i int) string {
	words := strings.Fields(in.Rest)
	if i >= len(words) {
		in.t.Fatalf("%s %s: too few arguments", in.Verb, in.Rest)
	}
	return words[i]
}

// Int returns a word as a number. It ignores the prefix n, so the node n2 is 2.
func (in Input) Int(i int) int {
	n, err := strconv.Atoi(strings.TrimPrefix(in.Word(i), "n"))
	if err != nil {
		in.t.Fatalf("%s %s: %v", in.Verb, in.Rest, err)
	}
	return n
}

// Unknown fails the test because of an input that it does not define.
func (in Input) Unknown() { in.t.Fatalf("unknown input %s %s", in.Verb, in.Rest) }

// Script is the clock, the timers and the output of a transcript that is being played.
type Script struct {
	now    time.Duration
	timers []timer // in the order in which they were set
	out    strings.Builder
}

type timer struct {
	key  any
	at   time.Duration
	fire func()
}

// Now returns the time since the start of the transcript.
func (s *Script) Now() time.Duration { return s.now }

// Printf records an effect.
func (s *Script) Printf(format string, args ...any) {
	for line := range strings.SplitSeq(fmt.Sprintf(format, args...), "\n") {
		fmt.Fprintf(&s.out, "  %5d ms  %s\n", s.now.Milliseconds(), line)
	}
}

// After calls fire after a delay. It replaces a pending timer with the same key.
func (s *Script) After(key any, delay time.Duration, fire func()) {
	s.Cancel(key)
	s.timers = append(s.timers, timer{key, s.now + delay, fire})
}

// Cancel cancels the pending timer with a key.
func (s *Script) Cancel(key any) {
	s.timers = slices.DeleteFunc(s.timers, func(t timer) bool { return t.key == key })
}

func (s *Script) play(t *testing.T, text string, handle func(Input)) {
	for line := range strings.Lines(text) {
		line = strings.TrimRight(line, "\r\n")
		if strings.HasPrefix(line, " ") {
			continue
		}

		fmt.Fprintln(&s.out, line)
		switch verb, rest, _ := strings.Cut(line, " "); verb {
		case "", "#":
		case "run":
			d, err := time.ParseDuration(rest)
			if err != nil {
				t.Fatal(err)
			}
			s.runUntil(s.now + d)
		default:
			handle(Input{verb, rest, t})
		}
	}
}

func (s *Script) runUntil(end time.Duration) {
	for len(s.timers) > 0 {
		next := slices.MinFunc(s.timers, func(a, b timer) int { return cmp.Compare(a.at, b.at) })
		if next.at > end {
			break
		}
		s.Cancel(next.key)
		s.now = next.at
		next.fire()
	}
	s.now = end
}

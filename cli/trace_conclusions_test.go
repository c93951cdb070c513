package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/cli/scaffold"
	"eddy/internal/stored/model"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/internal/traceview/timeline"
	"eddy/trace"
)

// The tests in this file follow every request of a correct node. They check each sentence against the message log and
// the history, which they read themselves, knowing how these nodes encode their messages.

const faultless = " --node-count 3 --latency 20 --rate 60 --time-limit 1 --recovery 4s --seed 1 --quiet"

func TestConclusionsAboutEddysServicesAreTrue(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It takes seconds.
	for _, flags := range testscale.Cases([]string{
		"broadcast --trace off", "broadcast --trace full", "kafka --trace off", "kafka --trace full", "g-counter --trace full",
	}, 2) {
		hasHolds := !strings.HasPrefix(flags, "g-counter")
		t.Run(flags, func(t *testing.T) {
			t.Parallel()
			if holds := followEveryRequest(t, eddytest.Executable(t), flags); (holds > 0) != hasHolds {
				t.Errorf("%d sentences say that a node held something", holds)
			}
		})
	}
}

func TestConclusionsAboutTheStartersAreTrue(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It builds the starters.
	source, err := scaffold.FindSource("..")
	if err != nil {
		t.Fatal(err)
	}
	for _, workload := range []string{"broadcast", "g-counter", "kafka"} {
		for _, lang := range []string{"go", "go-library"} {
			t.Run(lang+"/"+workload, func(t *testing.T) {
				testscale.WideUnless(t, workload == "broadcast")
				dir := filepath.Join(t.TempDir(), "node")
				if _, err := scaffold.Write(scaffold.Project{Dir: dir, Lang: lang, Workload: workload, Eddy: source}); err != nil {
					t.Fatal(err)
				}
				if lang == "go-library" {
					followEveryRequest(t, eddytest.Executable(t), workload+" --pauses never", "--bin", dir)
					return
				}
				if out, err := exec.Command("go", "build", "-C", dir, "-o", "node").CombinedOutput(); err != nil {
					t.Fatalf("%v\n%s", err, out)
				}
				followEveryRequest(t, filepath.Join(dir, "node"), workload+" --trace full")
			})
		}
	}
}

// loggedMessage is a message in the log of a run.
type loggedMessage struct {
	Time, received  time.Duration
	Type, Src, Dest string
	ID              int
	Body            struct {
		Type          string
		MsgID         int `json:"msg_id"`
		InReplyTo     int `json:"in_reply_to"`
		Key           any
		Message, Msg  json.Number
		Delta, Offset json.Number
		Msgs          map[string][][2]json.Number
		Values, Items []json.RawMessage
	}
	reply *loggedMessage
}

// carries reports whether a message between nodes has the value or the entry of a client's request.
func (m *loggedMessage) carries(request *loggedMessage) bool {
	return slices.ContainsFunc(slices.Concat(m.Body.Values, m.Body.Items), func(item json.RawMessage) bool {
		var entry struct {
			K string
			V json.Number
		}
		return string(item) == string(request.Body.Message) || json.Unmarshal(item, &entry) == nil && entry.K == request.Body.Key && entry.V == request.Body.Msg
	})
}

// spreadOf holds what the files of a run show about one request.
type spreadOf struct {
	request  *loggedMessage
	had      map[string]time.Duration  // when each node first received its value or entry
	by       map[string]*loggedMessage // the message from a peer that did so
	polls    map[string]*loggedMessage // each node's first poll that returned the entry
	isPolled bool                      // according to the history
}

// followEveryRequest simulates a run, checks its conclusions, and returns the number of those about a hold.
func followEveryRequest(t *testing.T, program, flags string, more ...string) (holds int) {
	store := t.TempDir()
	args := slices.Concat(strings.Fields("sim "+flags+faultless), more, []string{"--store", store})
	if out, err := exec.Command(program, args...).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	dir := filepath.Join(store, "latest")
	messages, polled := readMessageLog(t, dir), readPolledEntries(t, dir)
	run, err := trace.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	followed := 0
	for _, q := range messages {
		if q.Src[0] != 'c' || q.Body.Type == "init" || q.Body.Type == "topology" {
			continue
		}
		followed++
		s := spreadOf{q, map[string]time.Duration{q.Dest: q.received}, map[string]*loggedMessage{}, map[string]*loggedMessage{}, polled[fmt.Sprintln(q.Body.Key, q.Body.Msg)]}
		for _, m := range messages {
			if at, has := s.had[m.Dest]; m.carries(q) && (!has || m.received < at) {
				s.had[m.Dest], s.by[m.Dest] = m.received, m
			}
			entry := [2]json.Number{q.reply.Body.Offset, q.Body.Msg}
			if m.Src[0] == 'c' && s.polls[m.Dest] == nil && slices.Contains(m.reply.Body.Msgs[fmt.Sprint(q.Body.Key)], entry) {
				s.polls[m.Dest] = m
			}
		}
		subjects := []string{q.name(), string(q.Body.Message)}
		if q.Body.Delta != "" { // Any number of a counter is a delta, a sum or a sequence number.
			subjects[1] = fmt.Sprint(followed)
		}
		for _, subject := range slices.DeleteFunc(subjects, func(subject string) bool { return subject == "" }) {
			for _, sentence := range conclusionOf(t, run, subject) {
				holds += strings.Count(sentence, " held it ")
				if !s.supports(sentence) {
					t.Errorf("--follow %s: the files do not support %q", subject, sentence)
				}
			}
		}
	}
	if followed < 30 {
		t.Errorf("the run has only %d requests", followed)
	}
	return holds
}

func (m *loggedMessage) name() string { return fmt.Sprint(m.Src, "/", m.Body.MsgID) }

func readMessageLog(t *testing.T, dir string) (all []*loggedMessage) {
	byID, byName := map[int]*loggedMessage{}, map[string]*loggedMessage{}
	for line := range strings.Lines(eddytest.FileText(t, filepath.Join(dir, "messages.jsonl"))) {
		m := new(loggedMessage)
		_ = json.Unmarshal([]byte(line), m) // Other messages have other types in these fields.
		if m.Type == "recv" {
			byID[m.ID].received = m.Time
		} else if m.Type == "send" {
			all, byID[m.ID], byName[m.name()] = append(all, m), m, m
			if m.Dest[0] == 'c' {
				byName[fmt.Sprint(m.Dest, "/", m.Body.InReplyTo)].reply = m
			}
		}
	}
	return all
}

// readPolledEntries returns the keys and messages that the polls in a history have returned.
func readPolledEntries(t *testing.T, dir string) map[string]bool {
	polled := map[string]bool{}
	for line := range strings.Lines(eddytest.FileText(t, filepath.Join(dir, "history.jsonl"))) {
		if !strings.Contains(line, `["poll",{`) {
			continue
		}
		op := decoded[struct{ Value [1][2]json.RawMessage }](t, line)
		for key, pairs := range decoded[map[string][][2]json.Number](t, string(op.Value[0][1])) {
			for _, pair := range pairs {
				polled[fmt.Sprintln(key, pair[1])] = true
			}
		}
	}
	return polled
}

// conclusionOf returns the lines above the steps of a timeline.
func conclusionOf(t *testing.T, run *trace.Run, subject string) (lines []string) {
	var text strings.Builder
	story, err := timeline.Follow(model.Of(run), subject)
	if err != nil || story.WriteText(&text) != nil {
		t.Fatalf("--follow %s: %v", subject, err)
	}
	head, _, _ := strings.Cut(text.String(), "\n\n")
	for line := range strings.Lines(head) {
		lines = append(lines, strings.TrimSpace(line))
	}
	return lines
}

// supports reports whether a sentence is true. It rejects a kind of sentence that it cannot check.
func (s *spreadOf) supports(sentence string) bool {
	var m []string
	is := func(pattern string) bool {
		m = regexp.MustCompile("^" + strings.ReplaceAll(pattern, "TIME", `([\d.]+ [mun]?s|0)`) + "$").FindStringSubmatch(sentence)
		return m != nil
	}
	about := func(text string, want time.Duration) bool {
		got, err := time.ParseDuration(strings.ReplaceAll(cmp.Or(text, "0"), " ", ""))
		return err == nil && (got-want).Abs() <= time.Millisecond
	}
	q, last := s.request, slices.Max(slices.Collect(maps.Values(s.had)))
	// onPath reports whether the text is the sum of a duration over the hops to one of the last nodes.
	onPath := func(text string, of func(hop *loggedMessage) time.Duration) bool {
		for node, at := range s.had {
			var sum time.Duration
			for hop := s.by[node]; hop != nil; hop = s.by[hop.Src] {
				sum += of(hop)
			}
			if at == last && s.by[node] != nil && about(text, sum) {
				return true
			}
		}
		return false
	}
	switch {
	case is(`(\S+) (\w+), sent to (\w+) at TIME, succeeded (?:immediately|after TIME)\.`):
		return m[1] == q.name() && m[2] == q.Body.Type && m[3] == q.Dest && about(m[4], q.Time) && about(m[5], q.reply.received-q.Time)
	case is(`To see how its value spread, follow (\d+)\.`):
		return m[1] == string(q.Body.Message)
	case is(`value \d+ is on (\d) of 3 nodes`):
		return q.Body.Message != "" && m[1] == fmt.Sprint(len(s.had))
	case is(`It took TIME from (\w+) at TIME to reach (\w+), the last node, at TIME:`):
		return len(s.had) == 3 && about(m[1], last-q.received) && m[2] == q.Dest && about(m[3], q.received) && s.had[m[4]] == last && about(m[5], last)
	case is(`(\w+)(?: \S+)? held it for TIME before sending it to (\w+) at TIME`):
		hop := s.by[m[3]]
		return hop != nil && hop.Src == m[1] && about(m[2], hop.Time-s.had[hop.Src]) && about(m[4], hop.Time)
	case is(`TIME passed in flight, over \d hops?`):
		return onPath(m[1], func(hop *loggedMessage) time.Duration { return hop.received - hop.Time })
	case is(`TIME passed in shorter waits before it was sent`):
		return onPath(m[1], func(hop *loggedMessage) time.Duration {
			if wait := hop.Time - s.had[hop.Src]; wait < 10*time.Millisecond {
				return wait
			}
			return 0
		})
	case is(`The entry of key (\w+) at offset (\d+) was (first returned by these polls:|never returned by a poll\.)`):
		return m[1] == q.Body.Key && m[2] == string(q.reply.Body.Offset) && s.isPolled == strings.HasPrefix(m[3], "first")
	case is(`(\S+) on (\w+) at TIME, TIME after the send`):
		poll := s.polls[m[2]]
		return poll != nil && poll.name() == m[1] && about(m[3], poll.reply.Time) && about(m[4], poll.reply.Time-q.Time)
	case is(`No poll on (.*) returned it\.`):
		return !slices.ContainsFunc(strings.Split(m[1], ", "), func(node string) bool { return s.polls[node] != nil })
	}
	// These sentences claim nothing about the nodes.
	return q.Body.Delta != "" && is(`There are no records of .*|\d+ appears in .*|These steps have a number equal to .*`)
}

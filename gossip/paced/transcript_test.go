package paced

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node/wire"
	"eddy/gossip/set"
)

var update = flag.Bool("update", false, "write what the cluster does into testdata/*.txt")

// Each file in testdata is a story: commands, and indented below each what the nodes sent. Read them to see the
// protocol at work. After a change of behaviour run
//
//	go test ./gossip/paced -run Transcripts -update
//
// and read the difference.
//
//	start 3         starts n0, n1 and n2, whose messages take 100 ms
//	add n1 7 8      clients give n1 these values
//	run 2s          lets that time pass
//	cut n0 n3       loses messages between these nodes and the others, until heal
//	sever n0 n3     loses messages between these two nodes, until heal
//	lose n1 n0      loses the next message from n1 to n0
//	restart n1      kills n1 and starts it without its memory
func TestPacedStarTranscripts(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil {
		t.Fatal(err)
	}
	if len(files) == 0 {
		t.Fatal("testdata has no transcripts, want some")
	}

	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}

		var s story
		for line := range strings.Lines(string(text)) {
			line = strings.TrimRight(line, "\n")
			if strings.HasPrefix(line, "  ") {
				continue
			}
			fmt.Fprintln(&s.told, line)
			if command := strings.Fields(line); len(command) > 0 && command[0] != "#" {
				s.do(t, command[0], command[1:])
			}
		}

		if *update {
			if err := os.WriteFile(file, []byte(s.told.String()), 0o644); err != nil {
				t.Error(err)
			}
		} else if got := s.told.String(); got != string(text) {
			t.Errorf("got this transcript, want the one in %s:\n%s", file, got)
		}
	}
}

// story is a cluster of Nodes without actors.
type story struct {
	told     strings.Builder
	now      time.Duration
	nodes    []*Node
	restarts int64
	timers   map[storyTimer]time.Duration
	acting   *Node // the node whose effects are being carried out
	flying   []storyMessage
	cut      []int
	severed  []int
	lose     [2]int // sender and receiver of the next message to lose; equal for none
}

type (
	storyTimer struct {
		node int
		Timer
	}
	storyMessage struct {
		at       time.Duration
		from, to int
		body     Body
	}
)

func (t storyTimer) String() string { return fmt.Sprintf("%s %T %d", t.coordinator, t.link, t.peer) }

// These are the arguments of [Node.Greet].
const (
	afterTopology   = true
	withoutTopology = false
)

func (s *story) do(t *testing.T, command string, args []string) {
	t.Helper()
	places := func() (out []int) {
		for _, arg := range args {
			var place int
			if _, err := fmt.Sscanf(arg, "n%d", &place); err != nil {
				t.Fatalf("%s %v: %v", command, args, err)
			}
			out = append(out, place)
		}
		return out
	}

	switch command {
	case "start":
		var nodes int
		_, _ = fmt.Sscan(args[0], &nodes)
		s.timers = make(map[storyTimer]time.Duration)
		for place := range nodes {
			s.nodes = append(s.nodes, New(storyConfig, place, nodes, int64(100+place)))
			s.nodes[place].Greet(s.now, afterTopology)
		}
	case "add":
		values := args[1:]
		args = args[:1]
		n := s.nodes[places()[0]]
		for _, value := range values {
			n.Greet(s.now, withoutTopology)
			v, err := set.ValueOf(wire.Raw(value))
			if err != nil {
				t.Fatal(err)
			}
			n.Add(s.now, n.Own(v))
			s.perform(n)
		}
	case "run":
		d, err := time.ParseDuration(args[0])
		if err != nil {
			t.Fatal(err)
		}
		s.run(s.now + d)
	case "cut":
		s.cut = places()
	case "heal":
		s.cut = nil
		s.severed = nil
	case "sever":
		s.severed = places()
	case "lose":
		s.lose = [2]int(places())
	case "restart":
		s.restarts++
		place := places()[0]
		for at := range s.timers {
			if at.node == place {
				delete(s.timers, at)
			}
		}
		s.nodes[place] = New(storyConfig, place, len(s.nodes), 1000*s.restarts+int64(place))
		s.nodes[place].Greet(s.now, withoutTopology)
		s.perform(s.nodes[place])
	default:
		t.Fatalf("unknown command %s", command)
	}
}

const hop = 100 * time.Millisecond

var storyConfig = Config{
	Window: 400 * time.Millisecond, AckDelay: 1600 * time.Millisecond, Retry: 2100 * time.Millisecond,
	BatchBytes: 64 << 10,
}

// run handles timers and messages in the order of their times.
func (s *story) run(until time.Duration) {
	for {
		var due []storyTimer
		for t, at := range s.timers {
			if at <= until {
				due = append(due, t)
			}
		}
		slices.SortFunc(due, func(a, b storyTimer) int {
			return cmp.Or(
				cmp.Compare(s.timers[a], s.timers[b]),
				cmp.Compare(a.node, b.node),
				cmp.Compare(a.String(), b.String()),
			)
		})

		arrives := len(s.flying) > 0 && s.flying[0].at <= until
		switch {
		case arrives && (len(due) == 0 || s.flying[0].at <= s.timers[due[0]]):
			m := s.flying[0]
			s.flying = s.flying[1:]
			s.now = m.at
			s.nodes[m.to].Greet(s.now, withoutTopology)
			s.nodes[m.to].Receive(s.now, m.from, &m.body)
			s.perform(s.nodes[m.to])
		case len(due) > 0:
			s.now = s.timers[due[0]]
			delete(s.timers, due[0])
			n := s.nodes[due[0].node]
			n.Expire(s.now, due[0].Timer)
			s.perform(n)
		default:
			s.now = until
			return
		}
	}
}

func (s *story) perform(n *Node) {
	s.acting = n
	n.Perform(s)
}

func (s *story) SetTimer(t Timer, after time.Duration, _ bool) {
	s.timers[storyTimer{slices.Index(s.nodes, s.acting), t}] = s.now + after
}

func (s *story) Learned(value []byte) {
	fmt.Fprintf(&s.told, "  %5d ms  n%d learns %s\n", s.now.Milliseconds(), slices.Index(s.nodes, s.acting), value)
}

func (s *story) Report(actor.RecordKind, string, int, int64, int64) {}

func (s *story) Send(to int, m Outgoing) {
	from := slices.Index(s.nodes, s.acting)
	crossesCut := slices.Contains(s.cut, from) != slices.Contains(s.cut, to)
	severed := slices.Contains(s.severed, from) && slices.Contains(s.severed, to)
	lost := ""
	if s.lose == [2]int{from, to} && from != to {
		s.lose = [2]int{}
		lost = "  (lost)"
	} else if crossesCut || severed {
		lost = "  (cut off)"
	}

	var body Body
	if err := wire.Unmarshal(append(m.AppendFields([]byte("{")), '}'), &body); err != nil {
		panic(err)
	}
	fmt.Fprintf(&s.told, "  %5d ms  n%d -> n%d:%s%s\n", s.now.Milliseconds(), from, to, tell(&body), lost)
	if lost == "" {
		s.flying = append(s.flying, storyMessage{s.now + hop, from, to, body})
	}
}

// tell describes a message in words.
func tell(b *Body) (text string) {
	say := func(is bool, format string, args ...any) {
		if is {
			text += " " + fmt.Sprintf(format, args...)
		}
	}
	say(len(b.Values) > 0, "values %s", b.Values)
	say(b.Epoch != 0, "to %d", b.To)
	say(b.Ack != 0, "ack %d", b.Ack)
	say(b.Gap != 0, "gap")
	say(b.Ping != 0 && b.HubSilent == 0, "ping")
	say(b.HubSilent != 0, "probe")
	say(b.Pong != 0, "pong")
	say(b.WantsVersions != 0, "versions %d", b.Versions)
	say(b.Moves != 0, "path %d", b.Path)
	say(len(b.Missing) > 0, "missing %d", b.Missing)
	return text
}

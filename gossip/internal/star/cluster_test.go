package star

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

	"eddy/actor/node/wire"
	"eddy/gossip/internal/set"
)

// Each file in testdata/cluster is a transcript: commands, and indented below each the messages that the nodes sent.
// Read them to see the protocol at work. After a change of behaviour run
//
//	go test ./gossip/internal/star -run Transcripts -update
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
	files, err := filepath.Glob("testdata/cluster/*.txt")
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

		var c cluster
		for line := range strings.Lines(string(text)) {
			line = strings.TrimRight(line, "\n")
			if strings.HasPrefix(line, "  ") {
				continue
			}
			fmt.Fprintln(&c.transcript, line)
			if command := strings.Fields(line); len(command) > 0 && command[0] != "#" {
				c.do(t, command[0], command[1:])
			}
		}

		if flag.Lookup("update").Value.String() == "true" { // Package transcript declares the flag.
			if err := os.WriteFile(file, []byte(c.transcript.String()), 0o644); err != nil {
				t.Error(err)
			}
		} else if got := c.transcript.String(); got != string(text) {
			t.Errorf("got this transcript, want the one in %s:\n%s", file, got)
		}
	}
}

// cluster is a cluster of nodes without actors.
type cluster struct {
	transcript strings.Builder
	now        time.Duration
	nodes      []*clusterNode
	restarts   int64
	timers     map[nodeTimer]time.Duration
	inFlight   []delivery
	cut        []int
	severed    []int
	lose       [2]int // sender and receiver of the next message to lose; equal for none
}

type (
	nodeTimer struct {
		node        int
		coordinator Timer   // set for a timer of the coordinator
		link        Command // set for a timer of the link to peer
		peer        int
	}
	delivery struct {
		at       time.Duration
		from, to int
		body     Body
	}
)

func (t nodeTimer) String() string { return fmt.Sprintf("%s %T %d", t.coordinator, t.link, t.peer) }

// These are the arguments of [clusterNode.start].
const (
	afterTopology   = true
	withoutTopology = false
)

func (c *cluster) do(t *testing.T, command string, args []string) {
	t.Helper()
	indices := func() (out []int) {
		for _, arg := range args {
			var index int
			if _, err := fmt.Sscanf(arg, "n%d", &index); err != nil {
				t.Fatalf("%s %v: want node IDs: %v", command, args, err)
			}
			out = append(out, index)
		}
		return out
	}

	switch command {
	case "start":
		var nodes int
		_, _ = fmt.Sscan(args[0], &nodes)
		c.timers = make(map[nodeTimer]time.Duration)
		c.nodes = make([]*clusterNode, nodes)
		for index := range nodes {
			c.nodes[index] = newClusterNode(c, index, int64(100+index))
			c.nodes[index].start(afterTopology)
		}
	case "add":
		values := args[1:]
		args = args[:1]
		n := c.nodes[indices()[0]]
		for _, value := range values {
			n.start(withoutTopology)
			v, err := set.ValueOf(wire.Raw(value))
			if err != nil {
				t.Fatal(err)
			}
			n.step(func() { n.coordinator.Add(n.coordinator.Own(v)) })
		}
	case "run":
		d, err := time.ParseDuration(args[0])
		if err != nil {
			t.Fatal(err)
		}
		c.run(c.now + d)
	case "cut":
		c.cut = indices()
	case "heal":
		c.cut = nil
		c.severed = nil
	case "sever":
		c.severed = indices()
	case "lose":
		c.lose = [2]int(indices())
	case "restart":
		c.restarts++
		index := indices()[0]
		for at := range c.timers {
			if at.node == index {
				delete(c.timers, at)
			}
		}
		c.nodes[index] = newClusterNode(c, index, 1000*c.restarts+int64(index))
		c.nodes[index].start(withoutTopology)
	default:
		t.Fatalf("unknown command %s", command)
	}
}

const hop = 100 * time.Millisecond

// run handles timers and messages in the order of their times.
func (c *cluster) run(until time.Duration) {
	for {
		var due []nodeTimer
		for t, at := range c.timers {
			if at <= until {
				due = append(due, t)
			}
		}
		slices.SortFunc(due, func(a, b nodeTimer) int {
			return cmp.Or(
				cmp.Compare(c.timers[a], c.timers[b]),
				cmp.Compare(a.node, b.node),
				cmp.Compare(a.String(), b.String()),
			)
		})

		arrives := len(c.inFlight) > 0 && c.inFlight[0].at <= until
		switch {
		case arrives && (len(due) == 0 || c.inFlight[0].at <= c.timers[due[0]]):
			m := c.inFlight[0]
			c.inFlight = c.inFlight[1:]
			c.now = m.at
			n := c.nodes[m.to]
			n.start(withoutTopology)
			n.step(func() { n.coordinator.Receive(m.from, &m.body) })
		case len(due) > 0:
			c.now = c.timers[due[0]]
			delete(c.timers, due[0])
			c.nodes[due[0].node].expire(due[0])
		default:
			c.now = until
			return
		}
	}
}

func (c *cluster) learned(node int, value []byte) {
	fmt.Fprintf(&c.transcript, "  %5d ms  n%d learns %s\n", c.now.Milliseconds(), node, value)
}

func (c *cluster) send(from, to int, m wire.Appender) {
	crossesCut := slices.Contains(c.cut, from) != slices.Contains(c.cut, to)
	severed := slices.Contains(c.severed, from) && slices.Contains(c.severed, to)
	lost := ""
	if c.lose == [2]int{from, to} && from != to {
		c.lose = [2]int{}
		lost = "  (lost)"
	} else if crossesCut || severed {
		lost = "  (cut off)"
	}

	var body Body
	if err := wire.Unmarshal(append(m.AppendFields([]byte("{")), '}'), &body); err != nil {
		panic(err)
	}
	fmt.Fprintf(&c.transcript, "  %5d ms  n%d -> n%d:%s%s\n", c.now.Milliseconds(), from, to, inWords(&body), lost)
	if lost == "" {
		c.inFlight = append(c.inFlight, delivery{c.now + hop, from, to, body})
	}
}

// inWords describes a message in words.
func inWords(b *Body) (text string) {
	addIf := func(present bool, format string, args ...any) {
		if present {
			text += " " + fmt.Sprintf(format, args...)
		}
	}
	addIf(len(b.Values) > 0, "values %s", b.Values)
	addIf(b.Epoch != 0, "to %d", b.To)
	addIf(b.Ack != 0, "ack %d", b.Ack)
	addIf(b.Gap != 0, "gap")
	addIf(b.Ping != 0 && b.HubSilent == 0, "ping")
	addIf(b.HubSilent != 0, "probe")
	addIf(b.Pong != 0, "pong")
	addIf(b.WantsVersions != 0, "versions %d", b.Versions)
	addIf(b.Moves != 0, "path %d", b.Path)
	addIf(len(b.Missing) > 0, "missing %d", b.Missing)
	return text
}

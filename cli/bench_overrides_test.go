package cli

import (
	"strings"
	"testing"

	"eddy/internal/bench/ranking"
	"eddy/internal/test/eddytest"
)

func TestActorOptionsAreVariedByPath(t *testing.T) {
	t.Parallel()
	s, text := swept(t, "broadcast", "--node-count", "5", "--rate", "200", "--time-limit", "2", "--seeds", "3",
		"--actor", "gossip/link/*:service-time=5ms", "--vary", "gossip/link/*:mailbox=1,256", "--", "--strategy", "flood")
	if small, large := s.Rows[0].Metrics[ranking.RejectedMessages].Mean, s.Rows[1].Metrics[ranking.RejectedMessages].Mean; small == 0 || large != 0 {
		t.Errorf("mailboxes of 1 and 256 rejected %v and %v messages", small, large)
	}
	if headline := s.Headline(); strings.Contains(headline, ": gossip/link/*:mailbox=1,") {
		t.Errorf("the configuration that rejects messages wins: %s\n%s", headline, text)
	}
}

func TestAConfigurationThatLosesValuesDiffers(t *testing.T) {
	t.Parallel()
	text, _ := eddytest.Shell(t)("'my tools/eddy' bench broadcast --node-count 3 --time-limit 3 --seeds 2 --nemesis loss --loss-rate 0.6 " +
		"--vary ack=none,each --quiet -- --strategy flood")
	eddytest.ExpectMatches(t, text, `Use ack=each\. It is valid in every run, compared with ack=none, where 2 of 2 runs were invalid\.`)
}

func TestBenchWarnsOnceOfAFaultThatDoesNotAct(t *testing.T) {
	t.Parallel()
	run := eddytest.Shell(t)
	for nodes, want := range map[string]int{"1": 1, "3": 0} {
		text, status := run("'my tools/eddy' bench broadcast --seeds 2 --time-limit 3 --rate 20 --nemesis loss --loss-rate 0.5 " +
			"--vary interval=50ms,200ms --quiet --node-count " + nodes)
		if status != 0 || strings.Count(text, "does not test --nemesis loss") != want {
			t.Errorf("%s nodes: status %d, want %d warnings in\n%s", nodes, status, want, text)
		}
	}
}

func TestWrongActorOptionsAreRejected(t *testing.T) {
	t.Parallel()
	run := eddytest.Shell(t)
	for command, want := range map[string]string{
		"sim broadcast --seed 1 --time-limit 1 --no-store --actor 'gosip:mailbox=1'":                      "matched no actor on any node. The actors are: gossip,",
		"sim g-counter --seed 1 --time-limit 1 --no-store -- --actor 'x/*:on-demand'":                     "The actors are: counter,",
		"test echo --engine builtin --node-count 1 --time-limit 1 --metrics=50ms --actor 'ech:mailbox=2'": "--actor ech:mailbox=2: ",
		"sim echo --actor 'stdout:overflow=reject'":                                                       "the overflow policy of stdout is fixed",
		"sim echo --actor 'echo:mailbox=0'":                                                               "from 1 to",
		"test echo --actor 'echo:service-time=1ms'":                                                       "only in the simulator",
		"bench echo --goal 'throughput, p99 < 20ms'":                                                      "add a service time",
	} {
		if text, status := run("'my tools/eddy' " + command); status != 2 || !strings.Contains(text, want) {
			t.Errorf("%s: status %d, expected %q in\n%s", command, status, want, text)
		}
	}
}

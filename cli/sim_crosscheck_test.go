package cli

import (
	"strings"
	"testing"

	"eddy/internal/test/eddytest"
)

func TestEveryInvalidVerdictOfOwnNodesOffersBinOnce(t *testing.T) {
	t.Parallel()
	const short = habitSimulation + "--no-store "
	for line, verdict := range map[string]string{
		short:                            "INVALID",
		short + "--no-actor-checks":      "INVALID",
		short + "--seeds 3 --keep-going": "INVALID",
		short + "--search exhaustive":    "INVALID",
		"glomers --only 3a,3b":           "invalid",
		"bench broadcast --node-count 2 --time-limit 2 --seeds 1 --vary latency=1,5": "invalid",
	} {
		text, _ := runProject(t, "habit none", strings.Fields(line)...)
		before, after, _ := strings.Cut(text, "The nodes share one process. To run each on its own: ")
		offered, _, _ := strings.Cut(after, "\n")
		if !strings.Contains(before, verdict) || strings.Count(text, "To run each") != 1 {
			t.Errorf("%s does not offer one command under its verdict:\n%s", line, text)
		}
		eddytest.ExpectMatches(t, offered, " "+strings.Fields(line)[0]+" .*--bin .* serve broadcast'?$")
	}
}

func TestTheOfferOfBinLeavesTheVerdictAsTheLastLine(t *testing.T) {
	t.Parallel()
	for _, flags := range []string{"", "--seeds 2 --no-shrink"} {
		text, _ := runProject(t, "habit none", strings.Fields(habitSimulation+"--no-store "+flags)...)
		lines := strings.Split(strings.TrimSpace(text), "\n")
		if last := lines[len(lines)-1]; !strings.HasPrefix(last, "broadcast: invalid") {
			t.Errorf("with %q, the last line is %q", flags, last)
		}
	}
}

func TestBinIsNotOfferedForAValidVerdictOrEddysOwnServices(t *testing.T) {
	t.Parallel()
	valid, _ := runProject(t, "chain", strings.Fields(habitSimulation+"--no-store")...)
	eddytest.ExpectMatches(t, valid, "broadcast: valid")
	eddytest.ExpectNone(t, valid, "To run each")

	const forgets = "sim g-counter --no-store --seed 1 --node-count 1 --rate 20 --nemesis kill --nemesis-interval 1"
	invalid, _, _ := eddytest.Run(t, strings.Fields(forgets)...)
	eddytest.ExpectMatches(t, invalid, "INVALID")
	eddytest.ExpectNone(t, invalid, "To run each")
}

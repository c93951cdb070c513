package cli

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"eddy/internal/stored"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

// chainRun simulates [services.Chain] with a full trace, and returns the directory of the run.
func chainRun(t *testing.T, mistake, flags string) string {
	t.Helper()
	store := t.TempDir()
	args := strings.Fields("sim broadcast --trace full --strict --no-actor-checks --quiet " + flags)
	t.Log(mistake, args)
	if _, status := runProject(t, "chain "+mistake, append(args, "--store", store)...); status > 1 {
		t.Fatalf("exit status %d", status)
	}
	return filepath.Join(store, "latest")
}

func TestFollowingALostValueShowsTheFaultyActorWithTheDecisiveMessage(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It takes seconds.
	for mistake, want := range map[string]string{
		"ack-clears":  `ends at n\d peer-n\d\. .* "offer":\[[\d,]*VALUE\b.* peer-n\d \S+ answer \S+"acked":\[\d`,
		"gives-up":    `ends at n\d peer-n\d\. .* peer-n\d \S+ answer \S+"failed":\[[\d,]*VALUE\b`,
		"panic":       `ends at n\d peer-n\d\. .* peer-n\d \S+ answer panic .* restart`,
		"no-ticks":    `ends at n1 peer-n0\. .* "offer":\[[\d,]*VALUE\b`,
		"short-batch": `ends at n\d set\. [^{]* services.learn {"values":\[(\d+,){4,}VALUE\b`,
		"trims":       `ends at n\d set\. .* since the last read .* services.learn {"values":\[(\d+,)*60\b`,
	} {
		flags := "--node-count 3 --latency 40 --rate 50 --time-limit 4 --recovery 3s --seed 1 --stalls off"
		if mistake == "gives-up" {
			flags += " --nemesis partition --nemesis-interval 1"
		}
		dir := chainRun(t, mistake, flags)
		results, err := stored.Results(dir, eddy.Workloads)
		value := regexp.MustCompile(`[Tt]he value (\d+)`).FindStringSubmatch(results.Cause) // A panic comes first.
		if value == nil {
			t.Fatalf("%s: got the cause %q, %v, want it to name a value", mistake, results.Cause, err)
		}
		conclusion, _, _ := strings.Cut(eddytest.Output(t, "trace --follow", value[1], dir), "\n\n")
		eddytest.ExpectMatches(t, conclusion, strings.NewReplacer("VALUE", value[1], ` "offer"`, `"offer"`).Replace(want))
		if strings.Contains(want, "peer") && strings.Contains(conclusion, " set.") {
			t.Errorf("%s: the set is blamed:\n%s", mistake, conclusion)
		}
	}
}

func TestPathOfAValueLeadsThroughTheActorsOfEachNode(t *testing.T) {
	t.Parallel()
	dir := chainRun(t, "", "--node-count 3 --latency 10 --rate 10 --time-limit 2 --seed 1 --stalls off")
	summary := eddytest.Output(t, "trace", dir)
	slowest := regexp.MustCompile(`value (\d+) took .*: (n\d) \S+ s -> n1 \S+ \S+ -> (n\d)`).FindStringSubmatch(summary)
	if slowest == nil {
		t.Fatalf("the slowest value does not pass n1:\n%s", summary)
	}
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --list 0 --follow", slowest[1], dir),
		fmt.Sprintf(`n1 peer-%s held it .* %s handlers .* %[2]s set .* %[2]s peer-n1 .* n1 handlers .* n1 set .* n1 peer-%[1]s .* %[1]s set`, slowest[3], slowest[2]))

	reply := regexp.MustCompile(`n0 +stdin +(n1/\d+) gossip_ok`).FindStringSubmatch(eddytest.Output(t, "trace --node n0 --type gossip_ok", dir))
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --list 0 --follow", reply[1], dir), `n0 peer-n1 \S+ answer .*"acked":\[\d`)
}

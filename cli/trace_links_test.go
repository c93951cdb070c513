package cli

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
	"sort"
	"strings"
	"testing"
	"time"

	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

// linkRow is the row of a link in a chart of the page.
type linkRow struct {
	Node, Peer string
	At         []int64 // in µs
	Values     []int
}

func (r linkRow) at(when time.Duration) int {
	next := sort.Search(len(r.At), func(i int) bool { return r.At[i] > when.Microseconds() })
	if next == 0 {
		return 0
	}
	return r.Values[next-1]
}

// chartOfLinks returns the rows of the chart of unacknowledged items on the page of a run.
func chartOfLinks(t *testing.T, dir string) []linkRow {
	var page struct {
		Charts []struct {
			Title string
			Rows  []json.RawMessage
		}
	}
	readPage(t, dir, &page)

	var rows []linkRow
	for _, c := range page.Charts {
		if c.Title == "links: items sent, and not yet acknowledged" {
			for _, row := range c.Rows {
				rows = append(rows, decoded[linkRow](t, string(row)))
			}
		}
	}
	return rows
}

var linkInState = regexp.MustCompile(`(n\d+) acknowledged up to .*?(\d+) in flight`)

// inFlightByState returns the numbers of items that a node has in flight according to --state, by peer.
func inFlightByState(t *testing.T, dir, node string, at time.Duration) map[string]int {
	state := eddytest.Output(t, fmt.Sprint("trace --state ", node, " --at ", at), dir)
	byPeer := make(map[string]int)
	for _, found := range linkInState.FindAllStringSubmatch(state, -1) {
		byPeer[found[1]] = decoded[int](t, found[2])
	}
	return byPeer
}

func TestChartOfLinksAgreesWithTheirStates(t *testing.T) {
	t.Parallel()
	testscale.WideOnly(t) // It replays many runs.
	const flags = "--seed 1 --quiet --trace full --node-count 3 --concurrency 4n --rate 60 --latency 100 --time-limit 7"
	const actions = "1s cut n0 n1,n2; 4s heal; 4.5s kill n1; 5s restart n1"

	for _, service := range []string{
		"broadcast -- --strategy paced",
		"broadcast -- --strategy batch",
		"broadcast -- --strategy push-pull",
		"g-counter",
		"kafka",
		"txn-rw-register",
	} {
		t.Run(service, func(t *testing.T) {
			t.Parallel()
			store := t.TempDir()
			dir := filepath.Join(store, "latest")
			args := []string{"sim", "--store", store, "--actions", actions}
			_, stderr, status := eddytest.Run(t, append(args, strings.Fields(flags+" "+service)...)...)
			if status > 1 { // The kill may lose data, so the run need not be valid.
				t.Fatalf("eddy sim has exited with status %d, want 0 or 1: %s", status, stderr)
			}

			rows := chartOfLinks(t, dir)
			for _, node := range []string{"n0", "n2"} { // In a star, these are the hub and a leaf.
				total := 0
				// The odd times avoid the instants at which ticks change the state.
				for at := 777_777 * time.Microsecond; at < 7*time.Second; at += 999_999 * time.Microsecond {
					charted := make(map[string]int)
					for _, r := range rows {
						if r.Node == node {
							charted[r.Peer] = r.at(at)
						}
					}
					inState := inFlightByState(t, dir, node, at)

					for _, peer := range []string{"n0", "n1", "n2"} {
						total += inState[peer]
						if charted[peer] != inState[peer] {
							t.Errorf("at %v, the chart has %d items from %s to %s, want %d as in the state",
								at, charted[peer], node, peer, inState[peer])
						}
					}
				}
				if total == 0 {
					t.Errorf("the states of %s have no item in flight, want some", node)
				}
			}
		})
	}
}

package ranking

import (
	"strings"
	"testing"
)

func TestOfficialClientsOutdateOnlyBenchmarksOfKafkasChallenges(t *testing.T) {
	for command, want := range map[string]bool{
		"--challenge=5a":                          false,
		"kafka --challenge=5b":                    false,
		"--challenge=5c --engine=builtin":         false,
		"--challenge=5c --engine=maelstrom":       true,
		"--challenge=5c --official-clients=false": true,
		"--challenge=3d":                          true,
		"kafka":                                   true,
	} {
		now := Sweep{Command: strings.Fields(command)}
		earlier := Sweep{Command: now.Command, storedModel: "3"}
		if earlier.HasCurrentModel() != want || (earlier.model() == now.model()) != want || !now.HasCurrentModel() {
			t.Errorf("%s has the model %s; want comparable with model 3: %v", command, now.model(), want)
		}
	}
}

package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"eddy/cli/builtin"
	"eddy/cli/internal/command"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/testbench/show/challenges"
	"eddy/workload/checker"
	"eddy/workload/report"
)

func TestEveryChallengeHasARowAndMeetsItsTargets(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t)
	path := filepath.Join(t.TempDir(), "rows.json")
	if err := (&glomersCommand{program: eddy, engine: "sim", seed: 1, to: command.Outputs{JSON: path, Quiet: true}}).run(); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	var written struct {
		Rows []struct {
			Challenge string
			Valid     bool `json:"valid?"`
			Met       bool
			Targets   map[string]float64
			Measured  map[string]float64
		}
	}
	if err := json.Unmarshal(text, &written); err != nil {
		t.Fatal(err)
	}
	var numbers []string
	for _, row := range written.Rows {
		numbers = append(numbers, row.Challenge)
		if !row.Valid || !row.Met {
			t.Errorf("row %+v", row)
		}
		for key, bound := range row.Targets {
			if figure, known := row.Measured[key]; !known || figure >= bound {
				t.Errorf("challenge %s: %s is %v, known %v, of at most %v", row.Challenge, key, figure, known, bound)
			}
		}
	}
	if strings.Join(numbers, " ") != strings.Join(eddy.ChallengeNumbers(), " ") {
		t.Errorf("rows of %v", numbers)
	}
}

func TestMissedTargetIsNotMet(t *testing.T) {
	c, err := eddy.Challenge("3d")
	if err != nil {
		t.Fatal(err)
	}
	c.Targets = []report.Target{report.ServerMessagesPerOp(0.01)}
	o, err := (&glomersCommand{program: eddy, seed: 1}).optionsOf(c)
	if err != nil {
		t.Fatal(err)
	}
	s, err := eddy.NewSimulation(o, nil, report.Meta{})
	if err != nil {
		t.Fatal(err)
	}
	out := s.Run()
	if row := challenges.Of(c.Challenge, c.Workload, &out); row.Met || row.Valid != checker.Valid || row.Status != 1 {
		t.Errorf("the row is %+v", row)
	}
	failed := testbench.Outcome{Err: os.ErrNotExist}
	if row := challenges.Of(c.Challenge, c.Workload, &failed); row.Met || row.Status != testbench.ExitCouldNot || row.Failure != os.ErrNotExist.Error() {
		t.Errorf("the row of what could not run is %+v", row)
	}
}

func TestOnlyRefusesWhatIsNoChallenge(t *testing.T) {
	err := (&glomersCommand{program: eddy, engine: "sim", only: []string{"3d", "7z"}, to: command.Outputs{Quiet: true}}).run()
	if err == nil || !strings.Contains(err.Error(), "7z") || !strings.Contains(err.Error(), "3e") {
		t.Errorf("the error is %v", err)
	}
	if err := (&glomersCommand{program: eddy, engine: "abacus"}).run(); err == nil || !strings.Contains(err.Error(), "abacus") {
		t.Errorf("the error is %v", err)
	}
}

func TestGlomersOfWorkloadsWithoutChallengesSaysSo(t *testing.T) {
	echo := builtin.Echo()
	echo.Workload.Challenges = nil
	p, err := newProgram([]Service{echo}, "")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := (&glomersCommand{program: p}).chosen(); err == nil || !strings.Contains(err.Error(), "no challenges: none of the workloads echo defines any") {
		t.Error(err)
	}
}

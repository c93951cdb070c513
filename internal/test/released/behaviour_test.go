//go:build check

package released

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// behaviour is what a script can see of a run.
type behaviour struct {
	// facts holds statements that should stay true, such as "run: exit status 0" or "trace: .crashes is a list". The
	// value is the fact about the enclosing key, or empty.
	facts  map[string]string
	run    [sha256.Size]byte // identifies the run's messages and history
	report string
}

// observe runs eddy with the arguments of a test in an empty directory, and then asks eddy trace about the run.
func observe(t *testing.T, eddy string, args []string) behaviour {
	t.Helper()
	dir := t.TempDir()
	defer os.RemoveAll(dir)
	b := behaviour{facts: map[string]string{}}
	execute := func(name string, args ...string) (stdout []byte, stderr string) {
		command := exec.CommandContext(t.Context(), eddy, args...)
		var errors strings.Builder
		command.Dir, command.Stderr = dir, &errors
		stdout, err := command.Output()
		if command.ProcessState == nil {
			t.Fatal(err)
		}
		b.facts[fmt.Sprintf("%s: exit status %d", name, command.ProcessState.ExitCode())] = ""
		return stdout, errors.String()
	}
	stdout, stderr := execute("run", slices.Insert(slices.Clone(args), 1, "--quiet")...)
	b.report = stderr + string(stdout)
	read := func(name string) []byte {
		data, _ := os.ReadFile(filepath.Join(dir, "store", "latest", name)) // A missing file shows as missing facts.
		return data
	}
	b.run = sha256.Sum256(append(read("history.jsonl"), read("messages.jsonl")...))
	b.addDocument("results", read("results.json"))
	views := []string{"trace", "trace --slowest"}
	if args[1] == "broadcast" {
		views = append(views, "trace --follow 1")
	}
	for _, view := range views {
		stdout, _ := execute(view, append(strings.Fields(view), "--json")...)
		b.addDocument(view, stdout)
	}
	return b
}

// addDocument adds the facts about the JSON values in a text.
func (b behaviour) addDocument(name string, text []byte) {
	for values := json.NewDecoder(bytes.NewReader(text)); ; {
		var value any
		if values.Decode(&value) != nil {
			return
		}
		b.addValue(name+": ", "", value)
	}
}

// numbered matches the keys that are data, such as the IDs of nodes and the keys of a store.
var numbered = regexp.MustCompile(`^[nc]?-?\d+$`)

// addValue adds the facts that a key exists and has a certain type. A verdict must also keep its value. All elements of
// a list share one path.
func (b behaviour) addValue(path, enclosing string, value any) {
	add := func(statement string) {
		b.facts[path+" "+statement] = enclosing
		enclosing = path + " " + statement
	}
	add("exists")
	switch value := value.(type) {
	case nil:
	case map[string]any:
		add("is an object")
		for key, field := range value {
			b.addValue(path+"."+numbered.ReplaceAllString(key, "N"), enclosing, field)
		}
	case []any:
		add("is a list")
		for _, element := range value {
			b.addValue(path+"[]", enclosing, element)
		}
	default:
		if strings.HasSuffix(path, ".valid?") {
			add(fmt.Sprint("is ", value))
		} else {
			add(fmt.Sprintf("is a %T", value))
		}
	}
}

func (b behaviour) has(fact string) bool {
	_, found := b.facts[fact]
	return found
}

// lostFacts runs as many seeds as it takes to decide which facts the newer program has lost. If both programs make the
// same run of a seed, that decides. Otherwise a fact may be missing by chance, so it has to be lost as often as a metric
// has to be worse. A key is not listed if the enclosing one is, and neither is any fact that isAccepted approves.
func lostFacts(run func(seed uint64) (before, after behaviour), isAccepted func(fact string) bool) (lost []string) {
	losses := map[string]int{}
	for seed := 1; seed == 1 || len(losses) > 0; seed++ {
		before, after := run(uint64(seed))
		for fact, enclosing := range before.facts {
			if seed == 1 && !after.has(fact) && (enclosing == "" || after.has(enclosing)) && !isAccepted(fact) {
				losses[fact] = 0
			}
		}
		for _, fact := range slices.Collect(maps.Keys(losses)) {
			isLost := before.has(fact) && !after.has(fact)
			if isLost {
				losses[fact]++
			}
			switch {
			case isLost && before.run == after.run, losses[fact] == seedsWorse:
				lost = append(lost, fact)
				delete(losses, fact)
			case after.has(fact) && !before.has(fact), losses[fact]+seedsMax-seed < seedsWorse:
				delete(losses, fact)
			}
		}
	}
	slices.Sort(lost)
	return lost
}

func behaviourOf(results string, run byte) behaviour {
	b := behaviour{facts: map[string]string{}, run: [sha256.Size]byte{run}}
	b.addDocument("results", []byte(results))
	return b
}

func acceptNothing(string) bool { return false }

func TestComparisonFindsLostKeysAndChangedVerdicts(t *testing.T) {
	const old = `{"valid?":true,"count":1,"none":null,"nodes":{"n1":[{"at":1}]}}`
	for now, want := range map[string]string{
		`{"valid?":true,"count":7,"none":[],"nodes":{"n2":[{},{"at":2}]},"new":1}`: "",
		`{"valid?":false,"count":1,"none":null,"nodes":{"n1":[{"at":1}]}}`:         "results: .valid? is true",
		`{"valid?":true,"count":"1","none":null,"nodes":{"n1":[{"at":1}]}}`:        "results: .count is a float64",
		`{"valid?":true,"count":1,"nodes":{"n1":[{"at":1}]}}`:                      "results: .none exists",
		`{"valid?":true,"count":1,"none":null,"nodes":null}`:                       "results: .nodes is an object",
		`{"valid?":true,"count":1,"none":null,"nodes":{"n1":[]}}`:                  "results: .nodes.N[] exists",
		`{"valid?":true,"count":1,"none":null,"nodes":{"n1":[{"when":1}]}}`:        "results: .nodes.N[].at exists",
		`not JSON`: "results:  exists",
	} {
		run := func(uint64) (before, after behaviour) { return behaviourOf(old, 0), behaviourOf(now, 0) }
		if got := strings.Join(lostFacts(run, acceptNothing), "; "); got != want {
			t.Errorf("%s: lost %q, want %q", now, got, want)
		}
		if got := lostFacts(run, func(fact string) bool { return fact == want }); got != nil {
			t.Errorf("%s: lost %q, although the difference is accepted", now, got)
		}
	}
}

func TestComparisonCountsOnlyLossesThatRepeat(t *testing.T) {
	// Each character is a seed with which a key is lost (-), kept (=) or gained (+), or lost in the same run (!).
	with, without := `{"key":1}`, `{}`
	for seeds, want := range map[string]int{"------": 1, "-=--=---": 1, "!": 1, "-=!": 1, "=": 0, "-=-==": 0, "-----+": 0} {
		used := 0
		lost := lostFacts(func(seed uint64) (before, after behaviour) {
			used++
			switch seeds[seed-1] {
			case '-':
				return behaviourOf(with, 0), behaviourOf(without, 1)
			case '!':
				return behaviourOf(with, 0), behaviourOf(without, 0)
			case '+':
				return behaviourOf(without, 0), behaviourOf(with, 1)
			}
			return behaviourOf(with, 0), behaviourOf(with, 1)
		}, acceptNothing)
		if len(lost) != want || used != len(seeds) {
			t.Errorf("%s: lost %q with %d seeds", seeds, lost, used)
		}
	}
}

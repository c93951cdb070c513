package sim

import (
	"fmt"
	"hash/maphash"

	"eddy/actor"
	"eddy/internal/findings/nondeterminism"
	"eddy/testbench"
	"eddy/workload/checker"
)

// Recheck repeats a run and compares the result with digest, the [testbench.Run.Digest] of an earlier run. If they
// differ, it returns the description from [Nondeterminism]; otherwise it returns "". The function config must
// return a new configuration on each call.
func Recheck(digest uint64, o testbench.Options, config func() Config) string {
	if again := Run(o, config()); !Differs(digest, &again) {
		return ""
	}
	return Nondeterminism(o, config)
}

// Differs reports whether a repeated run differs from the one with the given digest. It returns false if either run
// did not finish, because such runs have no digest.
func Differs(digest uint64, again *testbench.Outcome) bool {
	return digest != 0 && again.Run.Digest != 0 && again.Run.Digest != digest
}

// Nondeterminism returns an explanation for a run that is known to give different results with the same seed. For
// nodes that are built from actors, it repeats the run a few times to find the first step that differs.
func Nondeterminism(o testbench.Options, config func() Config) string {
	text := fmt.Sprintf("seed %d gave two different runs.", o.Seed)
	if !config().Actors {
		return text + " A program depends on something that the simulator does not control, such as its process ID, " +
			"a file outside of its directory, or the result of a system call."
	}

	if step, found := firstDifference(o, config); found {
		text += fmt.Sprintf(" They first differ at %.3f s, where actor %s of %s handles %s.",
			step.At.Seconds(), step.Path, step.System, step.Message)
	}
	if suspects := config().suspects; suspects != nil && suspects() != "" {
		return text + " The source breaks the rules for actors at " + suspects() + "."
	}
	return text + " " + nondeterminism.UsualCauses
}

// These constants limit the search for the first step that differs.
const (
	repeatsToLocate = 4
	stepsToLocate   = 4_000_000
)

// firstDifference repeats a run a few times, and returns the first step in which a repetition differs from the first.
func firstDifference(o testbench.Options, config func() Config) (first actor.Step, found bool) {
	seed := maphash.MakeSeed()
	var hashes []uint64
	for repeat := 0; repeat <= repeatsToLocate && !found; repeat++ {
		c := config()
		steps := 0
		c.Simulator = func(w *actor.Simulator) {
			w.OnStep(func(step actor.Step) {
				hash := maphash.Comparable(seed, step)
				switch {
				case found || steps >= stepsToLocate:
				case repeat == 0:
					hashes = append(hashes, hash)
				case steps >= len(hashes) || hash != hashes[steps]:
					first = step
					found = true
				}
				steps++
			})
		}

		attend := c.Attend
		c.Attend = func(run *testbench.Runner) {
			if found || steps >= stepsToLocate {
				run.Interrupt()
			} else if attend != nil {
				attend(run)
			}
		}

		out := Run(o, c)
		interruptedByCaller := out.Interrupted && !found && steps < stepsToLocate
		if out.Err != nil || interruptedByCaller {
			return actor.Step{}, false
		}
	}
	return first, found
}

// NoteNondeterminism adds the description from [Nondeterminism] to the results of a run: as a finding or, with
// [testbench.Options.StrictActors], as a problem that makes the run invalid.
func NoteNondeterminism(out *testbench.Outcome, text string) {
	out.Run.Nondeterminism = text
	out.Note(checker.Problem{Kind: checker.NotDeterministic, Text: text})
}

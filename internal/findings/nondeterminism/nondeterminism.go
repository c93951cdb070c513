// Package nondeterminism has what all reports need for a program that gives different runs with the same seed.
package nondeterminism

import "fmt"

// UsualCauses is a sentence for a report that cannot name a line of the source.
const UsualCauses = "The usual causes are the iteration order of a map, time.Now instead of Context.Now, " +
	"random numbers or IDs that do not come from Context.Rand, a goroutine, and a package-level variable."

// FromAnotherRun is the sentence that precedes the explanation of a run that [FailAgain] has found.
const FromAnotherRun = "The following is from another run with the same seed and the same kind of failure."

// retriesMax limits the runs of [FailAgain].
const retriesMax = 10

// errNoSuchFailure means that [FailAgain] has given up.
var errNoSuchFailure = fmt.Errorf("%d more runs with this seed did not fail in the same way", retriesMax)

// FailAgain looks for a run that can be explained in place of a failed one whose files are missing. It calls run until
// that reports the same failure or returns an error, and returns that error or [errNoSuchFailure].
func FailAgain(run func() (isSame bool, err error)) error {
	for range retriesMax {
		isSame, err := run()
		if isSame || err != nil {
			return err
		}
	}
	return errNoSuchFailure
}

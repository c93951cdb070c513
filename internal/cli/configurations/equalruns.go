package configurations

import (
	"fmt"
	"slices"

	"eddy/internal/base/redact"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/flagstate"
)

// noteEqualRuns records a doubt if rows with different flags for a user's service have sent the same messages with
// every seed. That is the symptom of a value that has leaked from one row to another, through a variable that package
// flagstate cannot see. digests has the digests of each configuration's runs, with 0 for a run that did not finish.
func (r *Runs) noteEqualRuns(all []Configuration, digests [][]uint64) {
	if r.doubts.equalRuns != "" || !r.Of.takesTurns() {
		return
	}

	flagsOf := make(map[string][]string) // by the digests, the flags of the first row that has them
	for i, c := range all {
		if slices.Contains(digests[i], 0) {
			continue
		}

		key := fmt.Sprint(digests[i])
		flags := flagstate.WithoutActorFlags(c.NodeArgs)
		earlier, isKnown := flagsOf[key]
		if !isKnown {
			flagsOf[key] = flags
			continue
		}

		if !slices.Equal(flags, earlier) {
			r.doubts.equalRuns = fmt.Sprintf(equalRunsDoubt, describeFlags(earlier), describeFlags(flags))
			return
		}
	}
}

const equalRunsDoubt = "the nodes sent exactly the same messages with %s as with %s. " +
	"If the flags should matter here, a package-level variable may carry a value from one row to another. " +
	"Assign it in every call of Flags, make it local, or use --bin"

func describeFlags(flags []string) string {
	if len(flags) == 0 {
		return "no flags"
	}
	return cmdline.Shell(redact.Args(flags))
}

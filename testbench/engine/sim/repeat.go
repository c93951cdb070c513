package sim

import (
	"encoding/json"
	"fmt"
	"hash"
	"hash/fnv"
	"os"
	"path/filepath"
	"slices"
	"time"

	"eddy/internal/base/glob"
	"eddy/internal/cluster/network"
	"eddy/testbench"
)

// RepeatFile is the name of a file that is stored with runs whose programs have an identity; see [Programs]. If a
// program depends on more than its seed, for example on its process ID, the same command does not reproduce the
// run. The file is used to detect this.
const RepeatFile = "repeat.json"

// repeatedRun identifies a run and the messages that its nodes sent.
type repeatedRun struct {
	Run      string `json:"run"`      // hash of the command and the programs
	Messages string `json:"messages"` // hash of all messages; empty if the run did not finish
}

// repeatsMax is the number of most recent runs that are considered for comparison.
const repeatsMax = 100

// sums is a recorder that also hashes every message that is sent.
type sums struct {
	testbench.Recorder
	sent hash.Hash64
}

// KnowsLists marks the recorder as supporting shared lists: it is enough to hash the elements that a long list adds
// to the previous one.
func (s sums) KnowsLists() {}

func (s sums) Sent(at time.Duration, m *network.Message) {
	s.Recorder.Sent(at, m)
	fmt.Fprintln(s.sent, int64(at), m.Src, m.Dest)
	_, _ = s.sent.Write(m.Body)
}

// compare stores the hash of the messages sent by the run in dir. It returns a warning if an earlier run with the
// same command and programs sent different messages. whole is false if the run did not finish.
func compare(dir, commandAndPrograms string, sent hash.Hash64, whole bool) (warning string) {
	same := fnv.New64a()
	fmt.Fprint(same, commandAndPrograms)
	now := repeatedRun{Run: fmt.Sprintf("%x", same.Sum64())}

	if whole {
		now.Messages = fmt.Sprintf("%x", sent.Sum64())
		if before := now.before(filepath.Dir(dir)); before != "" {
			warning = fmt.Sprintf("This run differs from %s, which has the same seed and programs: "+
				"a program depends on something that the simulator does not control, such as its process ID, "+
				"a file outside of its directory, or the result of a system call.", before)
		}
	}

	if text, err := json.Marshal(now); err == nil {
		// A write error is ignored, because it only suppresses this warning in a later run.
		_ = os.WriteFile(filepath.Join(dir, RepeatFile), append(text, '\n'), 0o644)
	}
	return warning
}

// before finds the most recent complete run with the same command and programs. It returns that run's directory if
// its messages differed from r's, and "" otherwise.
func (r repeatedRun) before(workload string) (dir string) {
	others := glob.In(workload, "*/"+RepeatFile)
	slices.Sort(others)

	for _, path := range slices.Backward(others[max(0, len(others)-repeatsMax):]) {
		var then repeatedRun
		text, err := os.ReadFile(path)
		if err != nil || json.Unmarshal(text, &then) != nil || then.Run != r.Run || then.Messages == "" {
			continue
		}
		if then.Messages == r.Messages {
			return ""
		}
		return filepath.Dir(path)
	}
	return ""
}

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

	"eddy/testbench"
	"eddy/testbench/cluster/network"
)

// RepeatFile is the file of a run whose nodes are programs with an identity. A program that depends on more than its
// seed, such as on its process id, makes a run that its command does not repeat. The file shows that.
const RepeatFile = "repeat.json"

// repeatedRun identifies a run and what its nodes sent.
type repeatedRun struct {
	Run      string `json:"run"`      // hash of the command and the programs
	Messages string `json:"messages"` // hash of all messages; empty if the run did not come to its end
}

// repeatsMax is how many of the newest runs are compared.
const repeatsMax = 100

// sums is a recorder that also hashes what is sent.
type sums struct {
	testbench.Recorder
	sent hash.Hash64
}

// KnowsLists says that it suffices to hash what a long list adds to the one before it.
func (s sums) KnowsLists() {}

func (s sums) Sent(at time.Duration, m *network.Message) {
	s.Recorder.Sent(at, m)
	fmt.Fprintln(s.sent, int64(at), m.Src, m.Dest)
	_, _ = s.sent.Write(m.Body)
}

// compare stores what a run in dir sent, and returns a warning if an earlier run of the same command and programs sent
// something else. whole is false for a run that did not come to its end.
func compare(dir, commandAndPrograms string, sent hash.Hash64, whole bool) (warning string) {
	same := fnv.New64a()
	fmt.Fprint(same, commandAndPrograms)
	now := repeatedRun{Run: fmt.Sprintf("%x", same.Sum64())}
	if whole {
		now.Messages = fmt.Sprintf("%x", sent.Sum64())
		if before := now.before(filepath.Dir(dir)); before != "" {
			warning = fmt.Sprintf("This run differs from %s, which has the same seed and programs: a program depends on something that the simulator does not control, such as its process ID, a file outside of its directory, or the result of a system call.", before)
		}
	}
	if text, err := json.Marshal(now); err == nil {
		_ = os.WriteFile(filepath.Join(dir, RepeatFile), append(text, '\n'), 0o644) // without it, only this warning is missing
	}
	return warning
}

// before returns the directory of the last whole run of the same command if its messages were others.
func (r repeatedRun) before(workload string) (dir string) {
	others, err := filepath.Glob(filepath.Join(workload, "*", RepeatFile))
	if err != nil {
		return ""
	}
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

//go:build linux && check

package native

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"eddy/internal/engine/guest"
	"eddy/testbench/engine/sim"
)

// This variant of keeper rewrites its file for each value, so only a power cut during the sync loses acknowledged
// values. Without pauses, a kill at a random time would hit a sync only once in 500 attempts.
func TestKillsAreAimedAtSyncsAndTheirLossesAreStored(t *testing.T) {
	p := loadText(t, strings.Replace(keeper, `_, err := fmt.Fprintf(file, "\n%d.\n", m.Body.Message)`, `file.Truncate(0)
			for _, v := range values { fmt.Fprintf(file, "%d.\n", v) }
			_, err := fmt.Fprintf(file, "%d.\n", m.Body.Message)`, 1))
	for seed := range uint64(10) {
		o := options("broadcast")
		o.Seed, o.Concurrency, o.Nemesis, o.NemesisInterval = seed, "20", []string{"kill"}, 200*time.Millisecond
		o.CrashModel = "ext4"
		dir := t.TempDir()
		nodes := guest.NewCluster(o.Nodes(), []guest.Executable{p}, guest.Config{Args: []string{"sync"}})
		out := sim.Record(dir, o, nodes.Config(), nil)
		if sim.Failure(&out) != "values lost" {
			continue
		}
		loss := regexp.MustCompile(`s n0 values: lost .*bytes? \d+`)
		if lines := strings.Join(out.Meta.PowerCuts, "\n"); !loss.MatchString(lines) || !strings.Contains(lines, "ext4") {
			t.Errorf("the report has %q", lines)
		}
		if listed, err := os.ReadFile(filepath.Join(dir, "power-cuts.txt")); !loss.Match(listed) {
			t.Errorf("the list of losses has %q: %v", listed, err)
		}
		if _, err := os.Stat(filepath.Join(dir, "disks", "n0", "values")); err != nil {
			t.Error(err)
		}
		return
	}
	t.Error("no kill hit a sync")
}

func TestWaitingForARecordLockLetsOtherGoroutinesRun(t *testing.T) {
	p := loadText(t, strings.NewReplacer(`"strings")`, `"strings"; "syscall"; "time")`, "values := []int{}\n", `values := []int{}
	const lock, wait = 37, 38 // F_OFD_SETLK and F_OFD_SETLKW
	holder, _ := os.OpenFile("values", os.O_RDWR, 0)
	syscall.FcntlFlock(holder.Fd(), lock, &syscall.Flock_t{Type: syscall.F_WRLCK})
	began := time.Now()
	time.AfterFunc(20*time.Millisecond, func() { holder.Close() })
	err = syscall.FcntlFlock(file.Fd(), wait, &syscall.Flock_t{Type: syscall.F_WRLCK})
	if err != nil || time.Since(began) < 20*time.Millisecond { panic(fmt.Sprint(err, time.Since(began))) }
`).Replace(keeper))
	if out := run(options("broadcast"), p, "sync"); out.ExitStatus() != 0 {
		t.Errorf("error %v, failure %q", out.Err, sim.Failure(&out))
	}
}

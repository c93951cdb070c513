//go:build unix

package cli

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"eddy/internal/test/eddytest"
)

func TestStoppedQueryLeavesNoProcessAndNoDatabase(t *testing.T) {
	t.Parallel()
	_, dir := eddytest.ScriptedRun(t, "echo", "1s end")
	const endless = "with recursive c(x) as (select 1 union all select x + 1 from c) select x from c"
	for _, signal := range []syscall.Signal{syscall.SIGTERM, syscall.SIGPIPE} {
		temporary, pidFile := t.TempDir(), filepath.Join(t.TempDir(), "pid")
		cmd := exec.Command(eddytest.Executable(t), "trace", "--json", "--sql", endless, dir)
		cmd.Env = append(os.Environ(), "TMPDIR="+temporary, "PATH="+withSQLite(t, "echo $$ > '"+pidFile+`'; exec "$real" "$@"`))
		out, err := cmd.StdoutPipe()
		if err == nil {
			err = cmd.Start()
		}
		if err != nil {
			t.Fatal(err)
		}
		rows := bufio.NewScanner(out)
		if !rows.Scan() {
			t.Fatal("the query has no first row")
		}
		if signal == syscall.SIGPIPE {
			out.Close()
		} else if err := cmd.Process.Signal(signal); err != nil {
			t.Fatal(err)
		}
		for rows.Scan() {
		}
		pid := 0
		failed := cmd.Wait()
		if _, err := fmt.Sscan(string(fileOf(t, pidFile)), &pid); err != nil || failed == nil {
			t.Fatalf("%v: reading the process ID gave %v and the command %v, want only the command to fail",
				signal, err, failed)
		}
		if left, _ := os.ReadDir(temporary); len(left) > 0 || syscall.Kill(pid, 0) == nil {
			t.Errorf("%v leaves the files %v, or the process %d", signal, left, pid)
		}
	}
}

package affinity

import (
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

func TestProcessFollowsTheGoroutineWhichGetsItsCPUsBack(t *testing.T) {
	runtime.LockOSThread() // The thread must remain the same after the group has unlocked it.
	defer runtime.UnlockOSThread()
	maskOf := func(id int) (m mask) {
		if err := unix.SchedGetaffinity(id, &m); err != nil {
			t.Fatal(err)
		}
		return m
	}
	all := maskOf(thisThread)

	child := exec.CommandContext(t.Context(), "sleep", "600")
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = child.Wait() }) // The context has killed it.
	p := &Process{ID: child.Process.Pid}

	var g Group
	g.Turn(p)
	if maskOf(thisThread) != all || maskOf(p.ID) != all {
		t.Fatal("a turn before Begin has restricted the CPUs")
	}

	end := g.Begin()
	for range 2 {
		g.Turn(p)
		own := maskOf(thisThread)
		if own.Count() != 1 || maskOf(p.ID) != own {
			t.Fatalf("the thread may use %v, and the process %v; want one CPU for both", own, maskOf(p.ID))
		}

		g.since = time.Now().Add(-2 * stayMax)
		g.Turn(p)
		if maskOf(thisThread) != all {
			t.Fatal("the kernel never gets to choose another CPU")
		}
	}

	g.Turn(p)
	end()
	if got := maskOf(thisThread); got != all {
		t.Errorf("after the end, the thread may use %v, want %v", got, all)
	}
}

func TestLaterTasksetIsNotUndone(t *testing.T) {
	if os.Getenv("EDDY_TEST_TASKSET") == "" { // The test changes the CPUs of its whole process.
		command := exec.Command(os.Args[0], "-test.run", t.Name())
		command.Env = append(os.Environ(), "EDDY_TEST_TASKSET=1")
		if out, err := command.CombinedOutput(); err != nil {
			t.Errorf("%v\n%s", err, out)
		}
		return
	}

	runtime.LockOSThread() // The thread must remain the same after the group has unlocked it.
	var g Group
	end := g.Begin()
	g.Turn(&Process{ID: thisThread})

	// The user chooses the CPU on which the thread happens to be. A second round covers threads that were starting.
	chosen := only(g.cpu)
	for range 2 {
		threads, err := os.ReadDir("/proc/self/task")
		if err != nil {
			t.Fatal(err)
		}
		for _, thread := range threads {
			id, _ := strconv.Atoi(thread.Name()) // The names are numbers.
			restrict(id, chosen)
		}
	}

	end()
	if got, _ := allowedCPUs(); got != chosen {
		t.Errorf("the thread may use %v, want %v", got, chosen)
	}
}

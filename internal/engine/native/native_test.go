//go:build linux && check

package native

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/hex"
	"fmt"
	"math/big"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"eddy/internal/cluster/action"
	"eddy/internal/engine/guest"
	"eddy/internal/findings/goroutines"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/builtin"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// write writes the files of a module and returns its directory.
func write(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func run(o testbench.Options, p *Program, args ...string) testbench.Outcome {
	return sim.Run(o, guest.NewCluster(o.Nodes(), []guest.Executable{p}, guest.Config{Args: args}).Config())
}

func options(workload string) testbench.Options {
	o := testbench.Defaults(builtin.Workloads())
	o.Workload, o.NodeCount, o.Rate, o.TimeLimit, o.Recovery, o.Seed = workload, 1, 20, 2*time.Second, time.Second, 1
	return o
}

// keeper is a broadcast node that stores its values in a file, with or without syncing. It fails to start if the
// file is damaged.
const keeper = `package main

import ("bufio"; "encoding/json"; "fmt"; "os"; "strings")

func main() {
	file, err := os.OpenFile("values", os.O_APPEND|os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil { panic(err) }
	if dir, err := os.Open("."); err != nil || dir.Sync() != nil { panic("the directory cannot be synced") }
	values := []int{}
	for in := bufio.NewScanner(file); in.Scan(); {
		var v int
		if n, _ := fmt.Sscanf(in.Text(), "%d.", &v); n == 1 && strings.HasSuffix(in.Text(), ".") { values = append(values, v) }
	}
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		var m struct{ Src, Dest string; Body struct{ Type string; MsgID int ` + "`json:\"msg_id\"`" + `; Message int } }
		if err := json.Unmarshal(in.Bytes(), &m); err != nil { panic(err) }
		more := ""
		switch m.Body.Type {
		case "broadcast":
			_, err := fmt.Fprintf(file, "\n%d.\n", m.Body.Message) // a kill may have cut the last line
			if err == nil && os.Args[1] == "sync" { err = file.Sync() }
			if err != nil {
				fmt.Printf("{\"src\":%q,\"dest\":%q,\"body\":{\"type\":\"error\",\"code\":11,\"text\":%q,\"in_reply_to\":%d}}\n", m.Dest, m.Src, err, m.Body.MsgID)
				continue
			}
			values = append(values, m.Body.Message)
		case "read":
			more = strings.ReplaceAll(fmt.Sprintf(",\"messages\":%v", values), " ", ",")
		}
		fmt.Printf("{\"src\":%q,\"dest\":%q,\"body\":{\"type\":\"%s_ok\",\"in_reply_to\":%d%s}}\n", m.Dest, m.Src, m.Body.Type, m.Body.MsgID, more)
	}
}
`

func loadText(t *testing.T, text string) *Program {
	t.Helper()
	p, err := Build{}.Load(write(t, map[string]string{"go.mod": "module node\n\ngo 1.27.0\n", "main.go": text}), cacheDir())
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestKillsSpareWhatWasSynced(t *testing.T) {
	p := loadText(t, keeper)
	lost := 0
	for seed := range uint64(8) {
		o := options("broadcast")
		o.Seed, o.Concurrency, o.Rate = seed, "10", 50
		o.Nemesis, o.NemesisInterval = []string{"kill", "disk"}, 300*time.Millisecond
		if out := run(o, p, "sync"); out.Err != nil || sim.Failure(&out) == "values lost" {
			t.Errorf("seed %d, synced: err %v, failure %q", seed, out.Err, sim.Failure(&out))
		}
		if out := run(o, p, "write"); sim.Failure(&out) == "values lost" {
			lost++
		}
	}
	if lost == 0 {
		t.Error("no kill took a value that was not synced")
	}
}

func TestDisksAreRestoredAndReplaced(t *testing.T) {
	o := options("broadcast")
	o.Rate = 0
	o.Actions, _ = action.Parse("100ms ask n0 broadcast 1; 200ms backup n0; 300ms ask n0 broadcast 2; 400ms replace n0; 500ms ask n0 read;" +
		"600ms restore n0; 700ms ask n0 broadcast 3; 800ms reboot n0; 900ms ask n0 read; 1s restore n0")
	out := run(o, loadText(t, keeper), "sync")
	var reads []string
	for _, op := range out.History {
		if op.F == "read" && op.Type == history.OK {
			reads = append(reads, string(op.Value))
		}
	}
	if got, want := strings.Join(reads, " "), "[] [1,3] [1]"; out.Err != nil || got != want {
		t.Errorf("the reads are %s, want %s; error: %v", got, want, out.Err)
	}
}

// A sync takes time, during which a reply may be sent and the power may fail.
func TestARequestAcknowledgedBeforeItsSyncIsLost(t *testing.T) {
	p := loadText(t, strings.Replace(keeper, `if err == nil && os.Args[1] == "sync" { err = file.Sync() }`, `go file.Sync()`, 1))
	for seed := range uint64(60) {
		o := options("broadcast")
		o.Seed, o.Rate, o.Concurrency = seed, 400, "100"
		o.Actions, _ = action.Parse("400.5ms kill n0; 500ms restart n0; 900.5ms kill n0; 1s restart n0; 1400.5ms kill n0; 1.5s restart n0")
		out := sim.Run(o, guest.NewCluster(o.Nodes(), []guest.Executable{p}, guest.Config{Args: []string{"late"}, Pauses: goroutines.PausesOften}).Config())
		if sim.Failure(&out) == "values lost" {
			return
		}
	}
	t.Error("no kill came before the sync")
}

// The pure Go port of SQLite makes system calls directly, and badger writes through memory mappings.
func TestKillsTakeOnlyUnsyncedChangesWithinAFile(t *testing.T) {
	p := loadText(t, strings.NewReplacer(
		"O_APPEND|os.", "", `"strings")`, `"strings"; "syscall")`,
		"values := []int{}\n", `values := []int{}
	const size = 1 << 12
	if info, _ := file.Stat(); info.Size() == 0 {
		file.WriteString(strings.Repeat("\n", size))
		file.Sync()
		file.Seek(0, 0)
	}
	mapped, err := []byte(nil), error(nil)
	if os.Args[1] == "map" {
		mapped, err = syscall.Mmap(int(file.Fd()), 0, size, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
		if err != nil { panic(err) }
	}
`, `fmt.Fprintf(file, "\n%d.\n", m.Body.Message) // a kill may have cut the last line`, `0, error(nil)
			line := fmt.Sprintf("\n%d.\n", m.Body.Message)
			if mapped != nil {
				copy(mapped[8*m.Body.Message:], line)
			} else {
				_, err = file.WriteAt([]byte(line), int64(8*m.Body.Message))
			}
			if os.Args[1] == "call" { syscall.Syscall6(syscall.SYS_FDATASYNC, file.Fd(), 0, 0, 0, 0, 0) }`,
	).Replace(keeper))
	for how, keeps := range map[string]bool{"write": false, "sync": true, "call": true, "map": false} {
		lost := 0
		for seed := range uint64(8) {
			o := options("broadcast")
			o.Seed, o.Nemesis, o.NemesisInterval = seed, []string{"kill"}, 300*time.Millisecond
			out := run(o, p, how)
			if out.Err != nil {
				t.Fatalf("%s: %v", how, out.Err)
			}
			if sim.Failure(&out) == "values lost" {
				lost++
			}
		}
		if (lost == 0) != keeps {
			t.Errorf("%s: kills took values in %d of 8 seeds", how, lost)
		}
	}
}

// Syncing a file does not make a file that later replaces it durable, even if the new file has the same inode.
func TestKillsTakeWhatReplacedASyncedFile(t *testing.T) {
	for name, replace := range map[string]string{"truncated": "", "removed": `os.Remove("values"); `} {
		t.Run(name, func(t *testing.T) {
			p := loadText(t, strings.Replace(keeper, "values := []int{}\n", `values := []int{}
	if info, _ := file.Stat(); info.Size() == 0 {
		fmt.Fprintln(file, strings.Repeat(" ", 10000))
		file.Sync()
		file.Close()
		`+replace+`file, _ = os.OpenFile("values", os.O_APPEND|os.O_CREATE|os.O_TRUNC|os.O_RDWR, 0o600)
		dir, _ := os.Open(".")
		dir.Sync()
	}
`, 1))
			lost := 0
			for seed := range uint64(8) {
				o := options("broadcast")
				o.Seed, o.Nemesis, o.NemesisInterval = seed, []string{"kill"}, 300*time.Millisecond
				if out := run(o, p, "write"); sim.Failure(&out) == "values lost" {
					lost++
				}
			}
			if lost == 0 {
				t.Error("no kill took a value that was not synced")
			}
		})
	}
}

// A process's memory and CPU usage differ in every run, so programs must not be able to read them.
func TestProgramsDoNotSeeWhatTheyUse(t *testing.T) {
	const look = `if _, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", os.Getpid())); !os.IsNotExist(err) { panic(err) }`
	out := run(options("broadcast"), loadText(t, strings.Replace(keeper, "values := []int{}\n", "values := []int{}\n"+look+"\n", 1)), "write")
	if out.Err != nil || out.Results.Valid != checker.Valid {
		t.Errorf("%v, problems %+v", out.Err, out.Results.Problems)
	}
}

// A server must not continue after a failed sync. Most servers exit and are restarted.
func TestANodeMayEndWhileItsDiskFails(t *testing.T) {
	o := options("broadcast")
	o.Actions, _ = action.Parse("500ms disk n0 sync; 1s mend n0")
	out := run(o, loadText(t, strings.Replace(keeper, "if err != nil {\n\t\t\t\tfmt", "if err != nil {\n\t\t\t\tpanic(err)\n\t\t\t\tfmt", 1)), "sync")
	if warnings := strings.Join(out.Meta.Warnings, "\n"); out.Results.Valid != checker.Valid || strings.Count(warnings, "n0 exited during the run") != 1 {
		t.Errorf("%v, problems %+v, warnings %q", out.Err, out.Results.Problems, warnings)
	}
}

// The simulated clock starts before the date on which most users' certificates were issued.
func TestACertificateOfTodayIsValid(t *testing.T) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	valid := &x509.Certificate{SerialNumber: big.NewInt(1), NotBefore: time.Now(), NotAfter: time.Now().Add(time.Hour), IsCA: true, BasicConstraintsValid: true}
	der, err := x509.CreateCertificate(rand.Reader, valid, valid, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	p := loadText(t, strings.NewReplacer(`"strings")`, `"strings"; "crypto/x509"; "encoding/hex")`, "values := []int{}\n", `values := []int{}
	der, _ := hex.DecodeString(os.Args[2])
	own, err := x509.ParseCertificate(der)
	if err != nil { panic(err) }
	roots := x509.NewCertPool()
	roots.AddCert(own)
	if _, err := own.Verify(x509.VerifyOptions{Roots: roots}); err != nil { panic(err) }
`).Replace(keeper))
	if out := run(options("broadcast"), p, "write", hex.EncodeToString(der)); out.Err != nil || out.Results.Valid != checker.Valid {
		t.Errorf("%v, problems %+v", out.Err, out.Results.Problems)
	}
}

func TestReportNamesWhatTheSimulatorRefuses(t *testing.T) {
	p, _ := habits(t)
	o := options("broadcast")
	o.NodeCount = 2
	out := run(o, p, "another program")
	if warnings := strings.Join(out.Meta.Warnings, "\n"); strings.Count(warnings, "/true), which the simulator cannot control") != 1 {
		t.Errorf("the warnings are %q (%v)", warnings, out.Err)
	}
}

func TestAFileOutsideOfTheNodesDirectoryIsNamed(t *testing.T) {
	p := loadText(t, strings.Replace(keeper, `"values"`, "os.ExpandEnv(os.Args[2])", 1))
	for path, want := range map[string]int{filepath.Join(t.TempDir(), "values"): 1, "values": 0, "$HOME/values": 0} {
		out := run(options("broadcast"), p, "sync", path)
		if got := strings.Count(strings.Join(out.Meta.Warnings, "\n"), "wrote to a file outside of its directory ("+path+")"); got != want {
			t.Errorf("%s: %d warnings, want %d (%v)", path, got, want, out.Err)
		}
	}
}

func TestAFileThatCannotBeOpenedIsNotSaidToBeWritten(t *testing.T) {
	p := loadText(t, strings.Replace(keeper, `"values"`, "os.ExpandEnv(os.Args[2])", 1))
	path := filepath.Join(t.TempDir(), "missing", "values")

	warnings := strings.Join(run(options("broadcast"), p, "sync", path).Meta.Warnings, "\n")
	if want := "(" + path + ": no such file or directory)"; !strings.Contains(warnings, want) {
		t.Errorf("the warnings do not contain %q: %s", want, warnings)
	}
	if strings.Contains(warnings, "wrote to a file") {
		t.Errorf("the warnings claim a write: %s", warnings)
	}
}

func TestAWithheldVariableIsNamedIfItIsSetAndRead(t *testing.T) {
	t.Setenv("NODE_SUFFIX", "secret")
	t.Setenv("NODE_UNREAD", "1")
	t.Setenv("TERM", "xterm")
	p := loadText(t, strings.Replace(keeper, `"values"`, "os.ExpandEnv(os.Args[2])", 1))

	for path, want := range map[string]int{"values$NODE_SUFFIX": 1, "values$NODE_UNSET": 0, "$HOME/values$TERM": 0} {
		out := run(options("broadcast"), p, "sync", path)
		for _, texts := range [][]string{out.Meta.Warnings, out.Untested} {
			all := strings.Join(texts, "\n")
			if strings.Count(all, "withholds") != want || strings.Count(all, "reads $NODE_SUFFIX, but") != want {
				t.Errorf("%s: got %q, want %d about NODE_SUFFIX (%v)", path, all, want, out.Err)
			}
		}
	}
}

// A terminal sends Ctrl-C to eddy's whole process group, and a node that was killed by it would make the run
// invalid. The files that eddy has open differ between terminals and tests, and must not affect the run.
func TestNodesShareNeitherGroupNorFilesWithEddy(t *testing.T) {
	p := loadText(t, `package main

import ("os"; "strconv"; "syscall")

func main() {
	fd, _ := strconv.Atoi(os.Args[1])
	self, _ := os.Readlink("/proc/self")
	if strconv.Itoa(syscall.Getpgrp()) == self && syscall.Fstat(fd, new(syscall.Stat_t)) != nil { os.Exit(7) }
}
`)
	inherited, err := unix.FcntlInt(0, unix.F_DUPFD, 100) // Every child process inherits this descriptor.
	if err != nil {
		t.Fatal(err)
	}
	defer syscall.Close(inherited)
	if out := run(options("echo"), p, strconv.Itoa(inherited)); out.Err == nil || !strings.Contains(out.Err.Error(), "exit status 7") {
		t.Errorf("got the error %v, want the exit status 7", out.Err)
	}
}

func TestAProcessHasTheSameIDInEachRunAndFindsItself(t *testing.T) {
	p := loadText(t, `package main

import ("os"; "syscall")

func main() {
	exists := syscall.Signal(0)
	self, err := os.FindProcess(os.Getpid())
	if err == nil { err = self.Signal(exists) }
	if err == nil { err = syscall.Kill(os.Getpid(), exists) }
	if err != nil { panic(err) }
	panic(os.Getpid())
}
`)
	ended := func(seed uint64) string {
		o := options("echo")
		o.Seed = seed
		out := run(o, p)
		if out.Err == nil || !regexp.MustCompile(`panic: \d+`).MatchString(out.Err.Error()) {
			t.Fatalf("got the error %v, want a panic with the process ID", out.Err)
		}
		return out.Err.Error()
	}
	if first := ended(1); ended(1) != first || ended(2) == first {
		t.Errorf("the ids do not follow the seed: %s", first)
	}
}

func TestEndOfAProgramIsAProblemWithItsReason(t *testing.T) {
	for do, want := range map[string]string{
		"panic":  "exit status 2 (panic: out of luck, at main.go:9)",
		"exit":   "exit status 3",
		"return": "exit status 0",
		"wait":   "exit status 2 (fatal error: all goroutines are asleep - deadlock!, at main.go:12)",
	} {
		wantEnd(t, do, want)
	}
}

// encodingNode is an echo node that encodes a small value as many times as its argument says before each reply.
const encodingNode = `package main

import ("bufio"; "encoding/json"; "os"; "strconv")

func main() {
	times, _ := strconv.Atoi(os.Args[1])
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		var m struct { Src, Dest string; Body map[string]any }
		json.Unmarshal(in.Bytes(), &m)
		for i := 0; i != times && m.Body["type"] != "init"; i++ { json.Marshal(map[string]any{"a": make([]byte, 1000), "b": m.Body}) }
		m.Body["type"], m.Body["in_reply_to"] = m.Body["type"].(string)+"_ok", m.Body["msg_id"]
		json.NewEncoder(os.Stdout).Encode(map[string]any{"src": m.Dest, "dest": m.Src, "body": m.Body})
	}
}
`

func TestModerateAllocationsTakeNoVirtualTime(t *testing.T) {
	testscale.CheckOnly(t)
	p, o := loadText(t, encodingNode), options("echo")
	o.NodeCount, o.TimeLimit, o.Rate, o.Pauses = 1, time.Second, 10, goroutines.PausesNever
	// About 50 MiB for each request take no virtual time.
	out := run(o, p, "20000")
	if out.Results.Valid != checker.Valid || out.Results.Latencies["echo"].MaxMs >= 10 {
		t.Errorf("a long loop: verdict %v, latencies %+v", out.Results.Valid, out.Results.Latencies)
	}
}

func TestProgramThatKeepsComputingIsStopped(t *testing.T) {
	testscale.CheckOnly(t)
	p := loadText(t, `package main

import ("bufio"; "encoding/json"; "os"; "slices"; "time")

func main() {
	list, began := make([]int32, 1_000_000), time.Now()
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		var m struct { Src, Dest string; Body map[string]any }
		json.Unmarshal(in.Bytes(), &m)
		for range 10 << (time.Since(began) / time.Second) { list[0] += int32(slices.Index(list, 1)) }
		m.Body["type"], m.Body["in_reply_to"] = m.Body["type"].(string)+"_ok", m.Body["msg_id"]
		json.NewEncoder(os.Stdout).Encode(map[string]any{"src": m.Dest, "dest": m.Src, "body": m.Body})
	}
}
`)
	o := options("echo")
	o.TimeLimit = 3 * time.Second
	if out := run(o, p); out.Results.Valid != checker.Valid {
		t.Errorf("a short run: verdict %v, error %v, storm %q", out.Results.Valid, out.Err, out.Run.Storm.Text)
	}
	o.TimeLimit = time.Hour
	want := regexp.MustCompile(`stopped at [45]\.\d+ s: the nodes executed about [\d,]+ million statements.* line was main.go:10, with 100 %`)
	if out := run(o, p); out.Results.Valid != checker.Unknown || !want.MatchString(out.Run.Storm.Text) {
		t.Errorf("a long run: verdict %v, error %v, storm %q", out.Results.Valid, out.Err, out.Run.Storm.Text)
	}
}

func TestProgramWithALaterEpochIsToldHowToSetTheClock(t *testing.T) {
	testscale.CheckOnly(t)
	p := loadText(t, `package main

import ("bufio"; "encoding/json"; "os"; "time")

func main() {
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		var m struct { Src, Dest string; Body map[string]any }
		json.Unmarshal(in.Bytes(), &m)
		if m.Body["type"] == "echo" && time.Now().Year() < 2026 { panic(os.Args[1]) }
		m.Body["type"], m.Body["in_reply_to"] = m.Body["type"].(string)+"_ok", m.Body["msg_id"]
		json.NewEncoder(os.Stdout).Encode(map[string]any{"src": m.Dest, "dest": m.Src, "body": m.Body})
	}
}
`)
	o := options("echo")
	o.NodeCount = 2
	advice := func(reason string) []string {
		return regexp.MustCompile(`--actions '(.*)'`).FindStringSubmatch(strings.Join(run(o, p, reason).Meta.Warnings, "\n"))
	}
	if other := advice("out of luck"); other != nil {
		t.Errorf("another panic got the advice %q", other)
	}
	actions := advice("the clock moved backward")
	if actions == nil {
		t.Fatal("there is no advice")
	}
	var err error
	if o.Actions, err = action.Parse(actions[1]); err != nil {
		t.Fatal(err)
	}
	if out := run(o, p, "the clock moved backward"); out.Results.Valid != checker.Valid {
		t.Errorf("with %s: verdict %v, error %v", actions[0], out.Results.Valid, out.Err)
	}
}

// wantEnd runs a node that terminates on its first request, in the way that do selects, and checks that the reported
// reason contains want.
func wantEnd(t *testing.T, do, want string) {
	t.Helper()
	o := options("echo")
	out := run(o, loadText(t, `package main

import ("bufio"; "fmt"; "os"; "strings")

func main() {
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		if !strings.Contains(in.Text(), "init") {
			switch os.Args[1] {
			case "panic": panic("out of luck")
			case "exit": os.Exit(3)
			case "return": return
			case "wait": select {}
			}
		}
		fmt.Println(`+"`"+`{"src":"n0","dest":"c0","body":{"type":"init_ok","in_reply_to":1}}`+"`"+`)
	}
}
`), do)
	got := ""
	if len(out.Results.Problems) > 0 {
		got = out.Results.Problems[0].Text
	}
	if !strings.Contains(got, want) {
		t.Errorf("%s: problem %q, want %q (%v)", do, got, want, out.Err)
	}
}

// These tickers would take more steps than a run may use, if each tick took one.
func TestAbandonedTickersOfAnOldModuleTakeNoSteps(t *testing.T) {
	p, err := Build{}.Load(write(t, map[string]string{"go.mod": "module node\n\ngo 1.20\n", "main.go": `package main

import ("bufio"; "encoding/json"; "os"; "time")

func main() {
	for i := 0; i < 1000; i++ { <-time.Tick(10*time.Microsecond + time.Duration(i)) }
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		var m struct { Src, Dest string; Body map[string]any }
		json.Unmarshal(in.Bytes(), &m)
		body := map[string]any{"type": m.Body["type"].(string) + "_ok", "in_reply_to": m.Body["msg_id"]}
		if m.Body["echo"] != nil { body["echo"] = m.Body["echo"] }
		json.NewEncoder(os.Stdout).Encode(map[string]any{"src": m.Dest, "dest": m.Src, "body": body})
	}
}
`}), cacheDir())
	if err != nil {
		t.Fatal(err)
	}
	if out := run(options("echo"), p); out.Err != nil || out.Results.Valid != checker.Valid {
		t.Errorf("err %v, failure %q", out.Err, sim.Failure(&out))
	}
}

// When a goroutine busy-waits for another, the other goroutine still gets to run, as it would on several CPUs.
func TestGoroutinesThatSpinDoNotKeepOthersFromRunning(t *testing.T) {
	p := loadText(t, `package main

import ("bufio"; "fmt"; "os"; "strings"; "sync/atomic")

func main() {
	var begun atomic.Bool
	go func() { for !begun.Load() {}; fmt.Fprintln(os.Stderr, "spun") }()
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		kind, id, echo := "init", 0, ""
		if i := strings.Index(in.Text(), "\"echo\":"); i >= 0 {
			kind, echo = "echo", ",\"echo\":"+in.Text()[i+7:strings.Index(in.Text()[i+8:], "\"")+i+9]
		}
		fmt.Sscanf(in.Text()[strings.Index(in.Text(), "msg_id")+8:], "%d", &id)
		begun.Store(true)
		src := in.Text()[strings.Index(in.Text(), "\"c"):]
		fmt.Printf("{\"src\":\"n0\",\"dest\":%s,\"body\":{\"type\":\"%s_ok\",\"in_reply_to\":%d%s}}\n", src[:strings.Index(src[1:], "\"")+2], kind, id, echo)
	}
}
`)
	if out := run(options("echo"), p); out.Err != nil || out.Results.Valid != checker.Valid {
		t.Errorf("err %v, failure %q, problems %v", out.Err, sim.Failure(&out), out.Results.Problems)
	}
}

// The runtime walks a stack when it grows. How much work that takes depends on the binary, so it must not change the
// random choices that the program sees.
func TestWalkingAStackDoesNotChangeTheChoicesOfSelect(t *testing.T) {
	p := loadText(t, `package main

import ("os"; "runtime")

func main() {
	if os.Args[1] == "walk" { runtime.Callers(0, make([]uintptr, 10)) }
	a, b, choices := make(chan int), make(chan int), ""
	close(a)
	close(b)
	for len(choices) < 64 {
		select {
		case <-a: choices += "a"
		case <-b: choices += "b"
		}
	}
	os.Stderr.WriteString(choices + "\n")
}
`)
	choices := func(arg string) string {
		out := run(options("echo"), p, arg)
		return regexp.MustCompile(`[ab]{64}`).FindString(fmt.Sprint(out.Err, out.Results.Problems))
	}
	if plain, walked := choices("stay"), choices("walk"); plain == "" || plain != walked {
		t.Errorf("the choices are %q, and %q after a walk", plain, walked)
	}
}

// A goroutine allocates its timer when it first pauses. If that allocation happened while the same goroutine was
// starting a garbage collection, it would deadlock.
func TestAPauseDoesNotStopAGarbageCollectionThatBegins(t *testing.T) {
	testscale.CheckOnly(t)
	p := loadText(t, `package main

import ("bufio"; "fmt"; "os"; "unsafe")

var kept []*[12]*int // each as large as a timer
var garbage []byte

func main() {
	in := bufio.NewScanner(os.Stdin)
	in.Scan()
	done := make(chan bool)
	go func() {
		for free := 0; free != 3; free = 84 - int(uintptr(unsafe.Pointer(kept[len(kept)-1]))%8192/96) {
			kept = append(kept, new([12]*int))
		}
		garbage = make([]byte, 8<<20)
		done <- true
	}()
	<-done
	fmt.Println("{\"src\":\"n0\",\"dest\":\"c0\",\"body\":{\"type\":\"init_ok\",\"in_reply_to\":1}}")
	for in.Scan() {}
}
`)
	o := options("echo")
	o.Pauses = "n0 main.go:16#2 1ms"
	out := sim.Run(o, guest.NewCluster(o.Nodes(), []guest.Executable{p}, guest.Config{Pauses: o.Pauses}).Config())
	if out.Err != nil {
		t.Error(out.Err)
	}
}

func TestAnUnknownRuntimeIsNamed(t *testing.T) {
	root := write(t, map[string]string{"src/runtime/lock_futex.go": "package runtime\n"})
	if _, err := changedLibrary(root, "amd64"); err == nil || !strings.Contains(err.Error(), "runtime/lock_futex.go does not contain the line") {
		t.Errorf("got the error %v, want one about the missing line in runtime/lock_futex.go", err)
	}
}

package clusters

import (
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"eddy/internal/base/statedir"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

// manualMachines runs the commands for three machines in docs/many-machines.md. Each machine has its own directory and
// its own loopback address. Machines are numbered from 1.
type manualMachines struct {
	t    *testing.T
	path string // the value of PATH, on which eddy and nats-server are found
	// These are the page's commands for the first machine.
	export, server, node, write, read string
	config, health                    string // its nats.conf, and the URL of the health check

	subnet, port string // replace "10.0.0." and "4222"
	ids, dirs    map[int]string
	processes    map[int][]*exec.Cmd
}

// installPrograms returns a directory with eddy and nats-server.
func installPrograms(t *testing.T) string {
	bin := filepath.Dir(eddytest.Executable(t))
	build := exec.Command("go", "build", "-ldflags=-s -w", "-o", bin, "github.com/nats-io/nats-server/v2")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build nats-server: %v\n%s", err, out)
	}
	return bin
}

func newManualMachines(t *testing.T, bin string) *manualMachines {
	m := &manualMachines{
		t: t, path: bin + ":" + os.Getenv("PATH"), subnet: fmt.Sprintf("127.%d.%d.", 1+rand.IntN(250), rand.IntN(250)),
		ids: map[int]string{}, dirs: map[int]string{}, processes: map[int][]*exec.Cmd{},
	}
	m.config = m.readPage()
	for number := 1; number <= 3; number++ {
		m.ids[number], m.dirs[number] = fmt.Sprint("n", number), t.TempDir()
	}
	m.configure(1, 2, 3)
	t.Cleanup(func() {
		for number := 1; number <= len(m.dirs); number++ {
			if m.kill(number); t.Failed() {
				t.Logf("machine %d:\n%s", number, m.log(number))
			}
		}
	})
	return m
}

func (m *manualMachines) configure(numbers ...int) {
	for _, number := range numbers {
		if err := os.WriteFile(filepath.Join(m.dirs[number], "nats.conf"), []byte(m.config), 0o600); err != nil {
			m.t.Fatal(err)
		}
	}
}

// log returns what a machine's processes have logged.
func (m *manualMachines) log(number int) string {
	text, _ := os.ReadFile(filepath.Join(m.dirs[number], "log"))
	return string(text)
}

// readPage stores the page's commands and returns its nats.conf, both with loopback addresses and free ports.
func (m *manualMachines) readPage() (config string) {
	page, err := os.ReadFile("../../../docs/many-machines.md")
	if err != nil {
		m.t.Fatal(err)
	}
	var ports [3]string
	for i := range ports {
		listener, err := net.Listen("tcp", m.subnet+"1:0")
		if err != nil {
			m.t.Fatal(err)
		}
		defer listener.Close()
		_, ports[i], _ = net.SplitHostPort(listener.Addr().String())
	}
	m.port = ports[0]
	_, section, _ := strings.Cut(string(page), "\n## Clusters\n")
	section = strings.NewReplacer("10.0.0.", m.subnet, "4222", ports[0], "6222", ports[1], "8222", ports[2]).Replace(section)
	find := func(pattern string) string {
		match := regexp.MustCompile("(?m)^" + pattern).FindStringSubmatch(section)
		if match == nil {
			m.t.Fatalf("the section on clusters has no match for %s", pattern)
		}
		return match[1]
	}
	m.export, m.server, m.node = find(`(export .*)`), find(`(nats-server .*) &`), find(`(eddy serve .*)`)
	m.write = find(`(eddy call .*"write".*)`) + " # " + find(`.*({"type":"write_ok"})`)
	m.read = find(`(eddy call .*"read".*)`) + " # " + find(`.*({"type":"read_ok"[^}]*})`)
	m.health = find(`curl .*(http://\S*)`)
	return find("```text\n([^`]*)```")
}

func (m *manualMachines) address(number int) string {
	return fmt.Sprint(m.subnet, number, ":", m.port)
}

// command returns a command that runs a line of the page on a machine.
func (m *manualMachines) command(number int, line string) *exec.Cmd {
	export := strings.NewReplacer("n1", m.ids[number], m.subnet+"1", fmt.Sprint(m.subnet, number)).Replace(m.export)
	command := exec.Command("sh", "-c", export+"\nexec "+line)
	command.Dir = m.dirs[number]
	// By default, the race detector delays each exit by a second.
	command.Env = append(os.Environ(), "PATH="+m.path, "GORACE=atexit_sleep_ms=0")
	command.Env = append(command.Env, statedir.Variable+"="+command.Dir) // The machines share no files.
	return command
}

func (m *manualMachines) spawn(number int, line string) {
	command := m.command(number, line+" 2>>log")
	if err := command.Start(); err != nil {
		m.t.Fatal(err)
	}
	m.processes[number] = append(m.processes[number], command)
}

// start starts a machine's server, and then its node.
func (m *manualMachines) start(number int) {
	m.spawn(number, m.server)
	m.retry(func() error {
		conn, err := net.Dial("tcp", m.address(number))
		if err != nil {
			return err
		}
		return conn.Close()
	})
	m.spawn(number, m.node)
}

// freeze stops a machine without closing its connections, as a power failure does.
func (m *manualMachines) freeze(number int) {
	for _, command := range m.processes[number] {
		if err := command.Process.Signal(syscall.SIGSTOP); err != nil {
			m.t.Fatal(err)
		}
	}
}

func (m *manualMachines) kill(number int) {
	for _, command := range m.processes[number] {
		_ = command.Process.Kill()
		_ = command.Wait()
	}
	delete(m.processes, number)
}

func (m *manualMachines) retry(attempt func() error) {
	m.t.Helper()
	deadline := time.Now().Add(2 * time.Minute)
	for err := attempt(); err != nil; err = attempt() {
		if time.Now().After(deadline) {
			m.t.Fatal(err)
		}
		time.Sleep(50 * time.Millisecond)
	}
}

// call runs one of the page's calls with another key, until it prints the reply in the line's comment.
func (m *manualMachines) call(number int, line string, key int) {
	m.t.Helper()
	line, want, hasReply := strings.Cut(line, " # ")
	before, after, hasKey := strings.Cut(line, `"key": 1`)
	if !hasReply || !hasKey {
		m.t.Fatalf("%s: expected the key 1, and the reply in a comment", line)
	}
	line = fmt.Sprintf(`%s"key": %d%s --timeout 1s`, before, key, after)
	m.retry(func() error {
		if out, err := m.command(number, line).CombinedOutput(); err != nil || strings.TrimSpace(string(out)) != want {
			return fmt.Errorf("machine %d: %s printed %s (%v), want %s", number, line, out, err, want)
		}
		return nil
	})
}

func TestManualsClusterSurvivesTheLossOfEachMachine(t *testing.T) {
	testscale.CheckOnly(t)
	t.Parallel()
	m := newManualMachines(t, installPrograms(t))
	for number := 1; number <= 3; number++ {
		m.start(number)
	}
	for number := 1; number <= 3; number++ {
		m.call(number, m.write, 0)
	}
	for lost := 1; lost <= 3; lost++ {
		writer, reader := lost%3+1, (lost+1)%3+1
		m.freeze(lost)
		m.call(writer, m.write, lost)
		m.call(reader, m.read, lost)
		if lost == 1 { // A machine can also restart while another one is lost.
			m.kill(reader)
			m.start(reader)
			m.call(reader, m.read, lost)
		}
		m.kill(lost)
		m.call(reader, strings.Replace(m.read, "--nats ", "--nats "+m.address(lost)+",", 1), lost)
		m.start(lost)
		for key := range lost + 1 {
			m.call(lost, m.read, key)
		}
	}
}

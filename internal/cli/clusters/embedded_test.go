//go:build unix

package clusters

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"eddy/internal/base/statedir"
	"eddy/internal/remote"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/strategies"
	"eddy/internal/test/testscale"
)

// embeddedCount numbers the clusters and the ports of embedded servers.
var embeddedCount atomic.Int32

// lastingAddress returns an address for a server that restarts. Its port is below the ephemeral range, so no other test
// takes it while the server is down.
func lastingAddress() string {
	return fmt.Sprint("127.0.0.1:", 16_000+(os.Getpid()*128+int(embeddedCount.Add(1)))%16_000)
}

// newEmbedded returns a cluster that has no flag for data, and whose nodes are not running yet. The clusters share the
// state directory, so each has its own name.
func newEmbedded(t *testing.T, service string, ids ...string) *servedCluster {
	c := newServed(t, service, ids)
	c.name = fmt.Sprint("demo", embeddedCount.Add(1))
	return c
}

// startWithServer starts a node that runs the embedded server, and waits until that listens.
func (c *servedCluster) startWithServer(id string) {
	c.t.Helper()
	c.host = id
	isFirst := c.url == ""
	for {
		if isFirst {
			c.url = lastingAddress()
		}
		log := c.startUntil(id, "NATS server at", "eddy: ")
		if !strings.Contains(log, "eddy: ") {
			break
		}
		if !isFirst || !strings.Contains(log, "address already in use") {
			c.t.Fatalf("%s does not start:\n%s", id, log)
		}
		c.kill(id)
	}

	if isFirst { // This one connection has to find the new token after each restart.
		conn, err := remote.Connect(remote.Access{URL: c.url})
		if err != nil {
			c.t.Fatal(err)
		}
		c.t.Cleanup(conn.Close)
		c.client = conn.Client(c.name)
	}
}

// startUntil starts a node, and returns what it has logged once that contains one of the texts.
func (c *servedCluster) startUntil(id string, texts ...string) (log string) {
	c.t.Helper()
	before := len(c.log(id))
	c.start(id)
	eventually(c.t, fmt.Sprintf("%s logs one of %q", id, texts), func() bool {
		log = c.log(id)[before:]
		return slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(log, text) })
	})
	return log
}

// startAll starts all nodes, of which host runs the embedded server.
func (c *servedCluster) startAll(host string) {
	c.startWithServer(host)
	for _, id := range c.ids {
		if id != host {
			c.start(id)
		}
	}

	// A node that has not connected yet would exit if the server stopped.
	for _, id := range c.ids {
		eventually(c.t, id+" is ready", func() bool {
			log := c.log(id)
			return strings.LastIndex(log, " is ready") > strings.LastIndex(log, startMark)
		})
	}
}

// killAll kills all nodes, and waits until the embedded server has noticed that and has removed its token.
func (c *servedCluster) killAll() {
	token := statePath(c.t, "tokens/"+strings.Replace(c.url, ":", "-", 1))
	if _, err := os.Stat(token); err != nil {
		c.t.Fatal(err)
	}

	for id := range c.processes {
		c.kill(id)
	}
	eventually(c.t, "the server removes its token", func() bool {
		_, err := os.Stat(token)
		return errors.Is(err, fs.ErrNotExist)
	})
}

// defaultDir returns the directory of the cluster's nodes.
func (c *servedCluster) defaultDir() string {
	return statePath(c.t, filepath.Join("clusters", c.name, strings.Fields(c.service)[0]))
}

func statePath(t testing.TB, name string) string {
	path, err := statedir.Path(name)
	if err != nil {
		t.Fatal(err)
	}
	return path
}

func eventually(t testing.TB, what string, condition func() bool) {
	t.Helper()
	for deadline := time.Now().Add(5 * time.Minute); !condition(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) { // The first start may have to build the server.
			t.Fatalf("timeout while waiting until %s", what)
		}
	}
}

// expectPrivate checks that other users can read neither a directory nor anything in it.
func expectPrivate(t testing.TB, dir string) {
	t.Helper()
	err := filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		if err == nil && info.Mode().Perm()&0o077 != 0 {
			t.Errorf("%s has the mode %v", path, info.Mode())
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}

// keptServices returns every service and strategy for which docs/durability.md promises that data is kept.
func keptServices() []string {
	all := []string{
		"lin-kv", "lock", "txn-list-append", "txn-list-append --strategy chunks", "unique-ids --strategy snowflake",
		"txn-rw-register", "txn-rw-register --strategy writes", "txn-rw-register --strategy local",
		"g-counter --strategy seq-kv --write behind", "pn-counter --strategy seq-kv --write behind",
	}
	siblings := map[string]string{"broadcast": "g-set", "g-counter": "pn-counter"}
	for _, row := range strategies.All() {
		all = append(all, row.Workload+" "+row.Flag())
		if sibling := siblings[row.Workload]; sibling != "" {
			all = append(all, sibling+" "+row.Flag())
		}
	}
	return all
}

func newOperator(c *servedCluster) *operator {
	name := strings.Fields(c.service)[0]
	row := slices.IndexFunc(operatedServices, func(o operated) bool { return strings.Fields(o.service)[0] == name })
	return &operator{servedCluster: c, operated: operatedServices[row]}
}

// The node with the embedded server stops first. Then all nodes are killed directly after some writes, and another node
// starts the server.
func TestClusterWithoutFlagsForDataKeepsEveryWrite(t *testing.T) {
	testscale.CheckOnly(t) // It needs a NATS server.
	t.Parallel()
	var all sync.WaitGroup
	defer all.Wait()
	slots := make(chan struct{}, 8) // The clusters mostly wait.

	for _, service := range keptServices() {
		slots <- struct{}{}
		all.Go(func() {
			defer func() { <-slots }()
			t.Run(service, func(t *testing.T) {
				ids := []string{"n1", "n2", "n3"}
				if strings.HasSuffix(service, "local") {
					ids = ids[:1]
				}
				last := ids[len(ids)-1]
				o := newOperator(newEmbedded(t, service, ids...))
				o.startAll("n1")
				o.write("n1")

				o.stop("n1")
				o.startWithServer("n1")
				o.verify()

				o.write(last)
				o.killAll()
				o.startAll(last)
				o.verify()

				o.killAll()
				expectPrivate(t, o.defaultDir())
				dir := filepath.Join(o.defaultDir(), last)
				_, err := os.Stat(filepath.Join(dir, last+".journal"))
				first := strings.Split(o.log(last), "\n")[1]
				if hasJournal := err == nil; strings.Contains(first, dir) != hasJournal {
					t.Errorf("the first line is %q, and the node has a journal: %t", first, hasJournal)
				}
			})
		})
	}
}

func TestDefaultDirectoryOfAnEarlierTrialIsRejectedWithARemedy(t *testing.T) {
	testscale.CheckOnly(t) // It needs a NATS server.
	t.Parallel()
	for name, c := range map[string]struct{ before, after, nodes, want string }{
		"journal":  {"lin-kv", "lin-kv", "n1,n2", "was made for --nodes n1, but this node has --nodes n1,n2"},
		"store":    {"kafka --strategy cas", "kafka --strategy cas", "n1,n2", "was made for --nodes n1,"},
		"strategy": {"kafka", "kafka --strategy raft", "n1", "an earlier trial"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := newOperator(newEmbedded(t, c.before, "n1"))
			o.startAll("n1")
			o.write("n1")
			o.stop("n1")

			o.service = c.after
			o.ids = strings.Split(c.nodes, ",")
			_, stderr, status := eddytest.Finish(t, o.command("n1"))
			remedy := regexp.MustCompile(`(?m)mv \S+ \S+$`).FindString(stderr)
			if status == 0 || !strings.Contains(stderr, c.want) || remedy == "" {
				t.Fatalf("got the status %d, want an error with %q and a remedy:\n%s", status, c.want, stderr)
			}

			o.shell(remedy)
			o.startAll("n1")
			o.write("n1")
		})
	}
}

func TestNodesMayChangeIfTheDefaultDirectoryHasNoData(t *testing.T) {
	testscale.CheckOnly(t) // It needs a NATS server.
	t.Parallel()
	c := newEmbedded(t, "echo")
	for _, id := range []string{"n1", "n2"} {
		c.ids = append(c.ids, id)
		c.startWithServer("n1")
		c.await("n1", `{"type":"echo","echo":7}`, "echo_ok")
		c.stop("n1")
	}
}

func TestInMemoryKeepsNothingAndSaysSo(t *testing.T) {
	testscale.CheckOnly(t) // It needs a NATS server.
	t.Parallel()
	for service, want := range map[string]string{
		"g-counter":                   "The node has no journal",
		"g-counter --strategy seq-kv": "The data in the key-value services is lost",
	} {
		c := newEmbedded(t, service+" --in-memory", "n1")
		c.startAll("n1")
		c.await("n1", `{"type":"add","delta":1}`, "add_ok")
		c.stop("n1")

		expectLastLine(t, c.log("n1"), want)
		if _, err := os.Stat(c.defaultDir()); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s has created its default directory: %v", service, err)
		}
	}
}

func TestEmbeddedServerKeepsItsDataBelowAGivenDirectory(t *testing.T) {
	testscale.CheckOnly(t) // It needs a NATS server.
	t.Parallel()
	o := newOperator(newEmbedded(t, "txn-list-append --strategy chunks --data data", "n1"))
	o.startAll("n1")
	o.write("n1")
	o.stop("n1")
	o.startAll("n1")
	o.verify()
	o.stop("n1")

	expectLastLine(t, o.log("n1"), "is only in data/nats-"+o.name+"-txn-list-append")
	if strings.Contains(o.log("n1"), "Nothing remains") {
		t.Error("the node says that nothing remains, although it has the only copy of the key-value services")
	}
	expectPrivate(t, filepath.Join(o.dir, "data"))
	if _, err := os.Stat(o.defaultDir()); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the node has created its default directory: %v", err)
	}
}

// The service has a flag --data that is not a path, which must keep its value. The node's recording must replay too.
func TestUsersServiceGetsTheDefaultDirectory(t *testing.T) {
	testscale.CheckOnly(t) // It needs a NATS server.
	t.Parallel()
	o := newOperator(newEmbedded(t, "broadcast --record recordings", "n1"))
	o.env = []string{ownVariable + "=1"}
	o.startAll("n1")
	o.write("n1")
	o.stop("n1")
	o.startAll("n1")
	o.verify()
	o.stop("n1")

	if first := strings.Split(o.log("n1"), "\n")[1]; !strings.Contains(first, o.defaultDir()) {
		t.Errorf("the first line is %q, want the default directory", first)
	}

	replay := exec.Command(o.bin, "replay", filepath.Join(o.dir, "recordings"))
	replay.Env = append(os.Environ(), o.env...)
	if out, err := replay.CombinedOutput(); err != nil {
		t.Errorf("replay: %v\n%s", err, out)
	}
	expectPrivate(t, filepath.Join(o.dir, "recordings"))
}

// Only the addresses differ from the help, because the default port may be in use.
func TestCommandsInTheHelpOfServe(t *testing.T) {
	testscale.CheckOnly(t) // It needs a NATS server.
	t.Parallel()
	help := eddytest.Output(t, "serve --help")
	commands := regexp.MustCompile(`(?m)^  eddy (.* demo .*)`).FindAllStringSubmatch(help, -1)
	if len(commands) != 3 {
		t.Fatalf("found the commands %q, want three", commands)
	}

	home := t.TempDir()
	first, url := startServing(t, home, commands[0][1]+" --listen 127.0.0.1:0")
	second := homeCommand(t, home, strings.Replace(commands[1][1], "URL", url, 1))
	if err := second.Start(); err != nil {
		t.Fatal(err)
	}
	defer interrupt(first)
	defer second.Wait()
	defer second.Process.Kill()

	call := commands[2][1] + " --nats " + url
	eventually(t, "the call succeeds", func() bool {
		stdout, _, _ := eddytest.Finish(t, homeCommand(t, home, call))
		return strings.Contains(stdout, "read_ok")
	})
	if _, stderr, _ := eddytest.Finish(t, homeCommand(t, t.TempDir(), call)); !strings.Contains(stderr, "same user") {
		t.Errorf("a call with another home directory printed %q, want a rejection", stderr)
	}
}

func TestSweepResumesAfterARestartOfTheWorkerWithTheServer(t *testing.T) {
	testscale.CheckOnly(t) // It needs a NATS server.
	t.Parallel()
	home := t.TempDir()
	const worker = "worker --cores 1 --listen 127.0.0.1:0"
	const sweep = "sim echo --time-limit 1 --seed 1 --seeds 1000000 --on "
	first, url := startServing(t, home, worker)
	other, _ := startServing(t, home, worker) // It must not share the directory of the first.
	interrupt(other)

	// The ID of a sweep is in the server's files as soon as the sweep has started.
	sweeping := homeCommand(t, home, sweep+url)
	if err := sweeping.Start(); err != nil {
		t.Fatal(err)
	}
	var id string
	eventually(t, "the server has stored the sweep", func() bool {
		blocks := filepath.Join(home, ".local/state/eddy/worker/jetstream/$G/streams/KV_eddy_sweeps/msgs")
		text, _ := os.ReadFile(filepath.Join(blocks, "1.blk"))
		if match := regexp.MustCompile(`eddy_sweeps\.(\w+)\.\d`).FindSubmatch(text); match != nil {
			id = string(match[1])
		}
		return id != ""
	})
	interrupt(sweeping)
	interrupt(first)

	// Another number of seeds is an error that shows that the server knows the sweep, without running it to its end.
	again, url := startServing(t, home, worker)
	defer interrupt(again)
	resumed := homeCommand(t, home, sweep+url+" --seeds 2 --resume "+id)
	if _, stderr, _ := eddytest.Finish(t, resumed); !strings.Contains(stderr, "started with different flags") {
		t.Errorf("got %q, want an error that compares the arguments with those of the stored sweep", stderr)
	}
}

// homeCommand returns a shell's command line for eddy, for a user whose state directory is below home.
func homeCommand(t *testing.T, home, line string) *exec.Cmd {
	command := exec.CommandContext(t.Context(), "sh", "-c", `exec "$0" `+line, eddytest.Executable(t))
	command.Dir = home
	command.Env = append(os.Environ(), statedir.Variable+"="+filepath.Join(home, ".local/state"))
	return command
}

// startServing starts a command with an embedded server, and returns the server's URL.
func startServing(t *testing.T, home, line string) (command *exec.Cmd, url string) {
	t.Helper()
	out, err := os.CreateTemp(home, "out-")
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()

	command = homeCommand(t, home, line)
	command.Stdout = out
	command.Stderr = out
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	eventually(t, line+" is ready", func() bool {
		text, _ := os.ReadFile(out.Name())
		if strings.Contains(string(text), "eddy: ") {
			t.Fatalf("%s:\n%s", line, text)
		}
		url = regexp.MustCompile(`nats://[\d.]+:\d+`).FindString(string(text))
		return regexp.MustCompile("is ready|Ctrl-C stops").Match(text)
	})
	return command, url
}

func interrupt(command *exec.Cmd) {
	_ = command.Process.Signal(os.Interrupt) // It may have exited.
	_ = command.Wait()
}

package kv

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zaptest/observer"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/services/kv/internal/raftlog"
	"eddy/internal/test/testscale"
)

// database returns the contents of a database file that was written by a node of release c4817e2.
func database(t *testing.T, name string) []byte {
	t.Helper()
	file, err := os.Open("testdata/c4817e2/" + name + ".db.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	unzipped, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	all, err := io.ReadAll(unzipped)
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func put(t *testing.T, dir, name string, data []byte) string {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// savingCluster runs the nodes n0, n1 and n2 in virtual time. They save their data in real files.
type savingCluster struct {
	t         *testing.T
	simulator *actor.Simulator
	config    Config
	log       *zap.Logger
	nodes     map[string]*node.Simulated
	replies   map[int64]reply
	asked     int64
	logged    *observer.ObservedLogs
}

func newSavingCluster(t *testing.T, config Config, databases ...string) *savingCluster {
	config.Data = t.TempDir()
	for _, name := range databases {
		put(t, config.Data, name+".db", database(t, "lin-kv-"+name))
	}
	core, logged := observer.New(zap.WarnLevel)
	c := &savingCluster{t: t, simulator: actor.NewSimulator(1), config: config, log: zap.New(core), logged: logged}
	c.start()
	return c
}

func (c *savingCluster) start() {
	c.nodes, c.replies = map[string]*node.Simulated{}, map[int64]reply{}
	for _, id := range []string{"n0", "n1", "n2"} {
		c.nodes[id] = node.Simulate(c.simulator, id, Service(c.config), c.carry, node.Options{Log: c.log})
		c.nodes[id].Feed(fmt.Appendf(nil, `{"src":"c0","dest":%q,"body":{"type":"init","msg_id":0,"node_id":%q,"node_ids":["n0","n1","n2"]}}`, id, id))
	}
	c.simulator.Run(2 * time.Second)
}

func (c *savingCluster) restart() {
	for _, n := range c.nodes {
		n.Kill()
	}
	c.simulator.Run(time.Second)
	c.start()
}

func (c *savingCluster) removeJournal(id string) {
	files, err := filepath.Glob(filepath.Join(c.config.Data, id+".journal*"))
	if err != nil || len(files) == 0 {
		c.t.Fatalf("%s has no journal: %v", id, err)
	}
	for _, file := range files {
		if err := os.Remove(file); err != nil {
			c.t.Fatal(err)
		}
	}
}

func (c *savingCluster) carry(l node.Line) {
	line := bytes.Clone(l.Data)
	var m struct {
		Dest string `json:"dest"`
		Body struct {
			reply
			InReplyTo int64 `json:"in_reply_to"`
		} `json:"body"`
	}
	if err := json.Unmarshal(line, &m); err != nil {
		c.t.Fatal(err)
	}
	if to := c.nodes[m.Dest]; to != nil {
		c.simulator.At(c.simulator.Elapsed()+10*time.Millisecond, func() { to.Feed(line) })
		return
	}
	c.replies[m.Body.InReplyTo] = m.Body.reply
}

func (c *savingCluster) ask(id, body string) string {
	c.asked++
	c.nodes[id].Feed(fmt.Appendf(nil, `{"src":"c%d","dest":%q,"body":{"msg_id":%d,%s}}`, c.asked, id, c.asked, body))
	c.simulator.Run(2 * time.Second)
	r := c.replies[c.asked]
	switch {
	case r.Type == "error":
		return fmt.Sprint("error ", r.Code)
	case r.Value != nil:
		return string(r.Value)
	}
	return r.Type
}

func (c *savingCluster) expect(id, body, want string) {
	c.t.Helper()
	if got := c.ask(id, body); got != want {
		c.t.Errorf("%s to %s: %s, want %s (it ended: %v)", body, id, got, want, c.nodes[id].Err())
	}
}

// The databases come from a cluster that wrote the keys k1 to k30, changed k1, removed the node n2, and finally wrote
// the key "last".
func TestClusterContinuesWithTheDatabasesOfTheFirstRelease(t *testing.T) {
	c := newSavingCluster(t, Config{SnapshotEvery: 5, SnapshotBehind: 1}, "n0", "n1", "n2")
	c.expect("n0", read(`"k1"`), `[1,{"a":2}]`)
	c.expect("n1", read(`"k30"`), `30`)
	c.expect("n1", read(`"last"`), `"after"`)
	c.expect("n0", `"type":"add_member","node":"n2"`, "add_member_ok")
	for i := range 40 {
		c.expect("n1", write(`"new"`, fmt.Sprint(i)), "write_ok")
	}
	c.restart()
	c.expect("n0", read(`"new"`), `39`)
	c.expect("n2", read(`"k30"`), `30`)
	for id := range c.nodes {
		kept, err := os.ReadFile(filepath.Join(c.config.Data, id+".db"))
		if err != nil || !bytes.Equal(kept, database(t, "lin-kv-"+id)) {
			t.Errorf("the database of %s has changed: %v", id, err)
		}
	}
	if got := fmt.Sprint(c.logged.All()); strings.Contains(got, "and the other did not") {
		t.Errorf("a journal that began with a database counts as one without it: %s", got)
	}
}

func TestNodeWithoutADatabaseGetsTheDataFromTheOthers(t *testing.T) {
	c := newSavingCluster(t, Config{}, "n0", "n2")
	c.expect("n1", read(`"k30"`), `30`)
	c.expect("n0", write(`"new"`, "1"), "write_ok")
	c.restart()
	c.expect("n1", read(`"k1"`), `[1,{"a":2}]`)
	c.expect("n1", read(`"new"`), `1`)
}

// The node n0 gets the database of a different cluster. No order of the entries preserves everything that both
// clusters have acknowledged, so n0 must reject requests and report the reason.
func TestNodeWithTheDatabaseOfAnotherClusterRejectsRequests(t *testing.T) {
	c := newSavingCluster(t, Config{})
	c.expect("n1", write(`"new"`, "1"), "write_ok")
	for _, n := range c.nodes {
		n.Kill()
	}
	c.simulator.Run(time.Second)
	c.removeJournal("n0")
	put(t, c.config.Data, "n0.db", database(t, "lin-kv-n0"))
	c.start()
	c.simulator.Run(5 * time.Second)
	c.expect("n0", read(`"k30"`), "error 11")
	c.expect("n1", read(`"new"`), "1")
	if got := fmt.Sprint(c.logged.All()); !strings.Contains(got, "n0 has another history than n1") {
		t.Errorf("the nodes logged %s", got)
	}
}

func TestStartThatWasKilledDuringTheMigrationBeginsAgain(t *testing.T) {
	for _, remains := range []string{"n0.journal", "n0.journal.new", "n0.lock"} {
		c := newSavingCluster(t, Config{})
		for id, n := range c.nodes {
			n.Kill()
			c.removeJournal(id)
			put(t, c.config.Data, id+".db", database(t, "lin-kv-"+id))
		}
		c.simulator.Run(time.Second)
		put(t, c.config.Data, remains, nil)
		c.start()
		c.expect("n0", read(`"k30"`), `30`)
	}
}

func TestNodeThatWouldBeginWithoutDataItCannotReadRefuses(t *testing.T) {
	linKV, lists := database(t, "lin-kv-n0"), database(t, "txn-list-append-n0")
	for name, c := range map[string]struct {
		file  string
		data  []byte
		owner string
		want  string
	}{
		"damaged":          {"n0.db", linKV[:9000], "", "n0.db"},
		"another program":  {"n0.db", []byte("SQLite format 3\x00 and so on"), "", "n0.db"},
		"another service":  {"n0.db", lists, "", "it contains the data of txn-list-append, but this is lin-kv"},
		"a later service":  {"n0.db", linKV, "lock", "it contains the data of lin-kv or txn-list-append, but this is lock"},
		"another node":     {"a.db", linKV, "", "a.db contains the data of node a, which is not in this cluster, and no data for n0"},
		"a node beside it": {"n1.db", linKV, "", ""},
		"an empty file":    {"n0.db", nil, "", ""},
	} {
		dir := filepath.Join(t.TempDir(), "data [2027]")
		if err := os.Mkdir(dir, 0o755); err != nil {
			t.Fatal(err)
		}
		put(t, dir, c.file, c.data)
		w := actor.NewSimulator(1)
		n := node.Simulate(w, "n0", Service(Config{Data: dir, Owner: c.owner}), func(node.Line) {}, node.Options{})
		n.Feed([]byte(`{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0","n1"]}}`))
		w.Run(time.Second)
		if got := fmt.Sprint(n.Err()); !strings.Contains(got, c.want) || c.want == "" && n.Err() != nil {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestJournalThatBeganBesideADatabaseIsKeptWithAWarning(t *testing.T) {
	c := newSavingCluster(t, Config{})
	c.expect("n0", write(`"k1"`, `"new"`), "write_ok")
	for id := range c.nodes {
		put(t, c.config.Data, id+".db", database(t, "lin-kv-"+id))
	}
	c.restart()
	c.expect("n0", read(`"k1"`), `"new"`)
	if got := fmt.Sprint(c.logged.All()); !strings.Contains(got, "n0.db contains data from an earlier version of eddy that was never imported into the journal of n0") {
		t.Errorf("it logged %s", got)
	}
}

func TestDamagedDatabaseIsRefusedOrReadAsItWas(t *testing.T) {
	whole := database(t, "lin-kv-n0")
	want, err := raftlog.ReadDatabase(put(t, t.TempDir(), "n0.db", whole))
	if err != nil || len(want) == 0 {
		t.Fatalf("%d records: %v", len(want), err)
	}
	dir := t.TempDir()
	rejected := 0
	check := func(what string, damaged []byte) {
		got, err := raftlog.ReadDatabase(put(t, dir, "n0.db", damaged))
		switch {
		case err != nil:
			rejected++
		case len(got) > 0 && !bytes.Equal(bytes.Join(got, nil), bytes.Join(want, nil)):
			t.Errorf("%s: %d records, which are not those that were saved", what, len(got))
		}
	}
	rng := rand.New(rand.NewPCG(1, 1))
	for range testscale.Size(300, 300, 2000, 10_000) {
		damaged := bytes.Clone(whole)
		damaged[rng.IntN(len(damaged))] ^= 1 << rng.IntN(8)
		check("a flipped bit", damaged)
		check("a short file", whole[:rng.IntN(len(whole))])
	}
	if rejected < 50 {
		t.Errorf("%d damaged files were refused", rejected)
	}
}

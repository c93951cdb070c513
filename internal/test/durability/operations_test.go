//go:build check

package durability

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.uber.org/zap"
	"go.uber.org/zap/zaptest/observer"

	"eddy/actor/node"
	"eddy/actor/node/nodetest"
	"eddy/cli/builtin"
	cliservice "eddy/cli/service"
	"eddy/internal/nodekit/crashmodel"
	"eddy/internal/nodekit/kvservice"
)

const (
	stepsMax      = 6               // number of steps in a sequence
	stepWritesMax = 13              // bound for the writes of one step and of the final check
	stopMax       = 5 * time.Second // bound for the duration of an orderly stop
)

// operator performs the steps of docs/durability.md on a cluster. The cluster is healthy between two steps.
type operator struct {
	*cluster
	rng     *rand.Rand
	backups []*backup
	past    []*backup                         // the backups that the current history continues, oldest first
	errors  map[string]*observer.ObservedLogs // the errors that each node has logged since its start
	exited  map[string]bool                   // the nodes that have completed an orderly stop
	steps   []string                          // describes what has happened, for the report of a failure
	early   writeSet                          // the writes that a cluster has accepted before all its nodes were restored

	withRecover node.Service // the service with --recover, if it uses Raft
}

// backup holds a copy of each node's disk.
type backup struct {
	number int
	disks  map[string]*crashmodel.Disk
	writes writeSet  // the writes that are in every copy, as far as they were acknowledged
	uneven bool      // whether some copies may have further writes
	past   []*backup // the backups that its history continues, and the backup itself

	stores map[string]nodetest.Service // the key-value services of its cluster, which are never rolled back
}

// In this sequence, two nodes accept a write after a rollback, and the third then starts with another history.
func TestLeaderlessPollsShowAWriteOnceTheOutsiderIsReplaced(t *testing.T) {
	operateKafka(t, "leaderless,disk", 2410019)
}

// In this sequence, two nodes start from an older backup, and assign an offset that the third has in its newer one.
func TestOffsetReusedBeforeTheNewestBackupStartsIsLoggedAndRepairable(t *testing.T) {
	operateKafka(t, "owner,disk", 3170028)
}

// operateKafka runs one sequence for the named row of kafka.
func operateKafka(t *testing.T, name string, seed uint64) {
	services, rows := builtin.Services(), rowsOf("kafka")
	kafka := services[slices.IndexFunc(services, func(s cliservice.Service) bool { return s.Workload.Name == "kafka" })]
	rows[slices.IndexFunc(rows, func(r row) bool { return r.name() == name })].operate(t, kafka, seed, 1)
}

// operate runs a random sequence of steps for each of several consecutive seeds.
func (r row) operate(t *testing.T, s cliservice.Service, first uint64, seeds int) {
	built, withRecover := r.build(t, s), node.Service(nil)
	if r.has(raft) {
		withRecover = row{r.service, r.flags + " --recover", r.traits}.build(t, s)
	}
	for i := range uint64(seeds) {
		seed := first + i
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			o := &operator{
				cluster: newCluster(t, seed, r, built), rng: rand.New(rand.NewPCG(seed, uint64(len(r.service+r.flags)))),
				errors: map[string]*observer.ObservedLogs{}, exited: map[string]bool{}, withRecover: withRecover,
			}
			defer func() {
				if t.Failed() {
					t.Log("the steps were:\n" + strings.Join(o.steps, "\n"))
				}
			}()
			o.run()
		})
	}
}

func (o *operator) run() {
	o.writeEverywhere()
	steps, count := []func(){o.stopAndReplace}, stepsMax/2
	if o.row.has(disk) {
		o.backUpAll()
		steps = append(steps, o.backUpAll, o.rollBack, o.rollBack, o.restoreAny, o.restoreAny, o.useOtherCluster)
		count = stepsMax
	}
	for ; count > 0 && o.writes+stepWritesMax <= writesMax; count-- {
		draw(o, steps...)()
	}
	o.note("write on all nodes")
	o.writeEverywhere()
	o.verify("at the end")
	if o.row.has(disk) {
		o.note("kill and restart all nodes")
		o.restartAll()
		o.settle()
		o.verify("after a restart of all nodes")
	}
	o.verifySilence()
}

func draw[T any](o *operator, from ...T) T { return from[o.rng.IntN(len(from))] }

func (o *operator) coin() bool { return draw(o, false, true) }

func (o *operator) note(format string, args ...any) {
	o.steps = append(o.steps, fmt.Sprintf("%9.3f s  ", o.Simulator.Elapsed().Seconds())+fmt.Sprintf(format, args...))
}

// tryWrite makes a write that the node may reject.
func (o *operator) tryWrite(id string) (acknowledged bool) {
	if acknowledged = o.write(id); acknowledged {
		o.note("write %d on %s", o.writes, id)
	} else {
		o.note("write %d on %s: %s", o.writes, id, strings.TrimSpace(o.failure))
	}
	return acknowledged
}

func (o *operator) mustWrite(id string) {
	if !o.tryWrite(id) {
		o.t.Fatalf("%s accepts no write: %s", id, o.failure)
	}
}

// writeSome makes between one and three writes, and does not wait for them to spread.
func (o *operator) writeSome() {
	for range draw(o, 1, 2, 3) {
		o.mustWrite(draw(o, o.IDs...))
	}
}

// signal begins the orderly stop of a node.
func (o *operator) signal(id string) {
	o.note("stop %s", id)
	began := o.Simulator.Elapsed()
	o.Nodes[id].Stop(func() {
		o.note("%s has exited", id)
		o.exited[id] = true
		if took := o.Simulator.Elapsed() - began; took > stopMax {
			o.t.Errorf("%s took %v to stop", id, took)
		}
	})
}

// awaitExit waits for the end of a node's orderly stop.
func (o *operator) awaitExit(id string) {
	deadline := o.Simulator.Elapsed() + 2*stopMax
	o.Simulator.RunWhile(func() bool { return !o.exited[id] && o.Simulator.Elapsed() < deadline })
	if err := o.Nodes[id].Err(); !o.exited[id] || err != nil {
		o.t.Fatalf("%s has not stopped in an orderly way; its error is %v", id, err)
	}
	delete(o.exited, id)
	delete(o.Nodes, id)
}

func (o *operator) stop(ids ...string) {
	for _, id := range ids {
		o.signal(id)
	}
	for _, id := range ids {
		o.awaitExit(id)
	}
}

// startFrom starts a node from a backup, or with an empty disk if b is nil.
func (o *operator) startFrom(id string, b *backup) {
	if b == nil {
		o.note("start %s empty", id)
		o.Disks[id].Replace(crashmodel.New())
	} else {
		o.note("start %s from backup %d", id, b.number)
		o.Disks[id].Replace(b.disks[id])
	}
	core, logs := observer.New(zap.ErrorLevel)
	o.Options.Log, o.errors[id] = zap.New(core), logs
	o.start(id)
	o.Options.Log = nil
}

// stopAndReplace stops a node during its writes or directly after them, and replaces its disk. One of its peers may be
// unreachable until it has exited.
func (o *operator) stopAndReplace() {
	id := draw(o, o.IDs...)
	if peer := draw(o, o.Others(id)...); o.coin() && !(o.row.has(needsHub) && peer == "n0") {
		o.note("isolate %s", peer)
		o.isolate(peer)
		o.Run(draw(o, 0, o.row.settling()))
	}
	o.tryWrite(id)
	if o.coin() {
		o.signal(id)
	} else {
		o.Simulator.At(o.Simulator.Elapsed()+time.Duration(o.rng.Int64N(int64(draw(o, 2, 100)*int(time.Millisecond)))), func() { o.signal(id) })
		o.tryWrite(id)
		o.tryWrite(id)
	}
	o.awaitExit(id)
	o.Cut = nil
	o.startFrom(id, nil)
	o.check("after an orderly stop and a replacement", nil)
}

// newBackup returns a backup of the current history, which has no copies yet. The cluster must have settled.
func (o *operator) newBackup() *backup {
	b := &backup{number: len(o.backups) + 1, disks: map[string]*crashmodel.Disk{}, writes: upTo(o.writes) &^ o.abandoned}
	b.past, b.stores = append(slices.Clone(o.past), b), o.Services
	o.backups, o.past = append(o.backups, b), b.past
	return b
}

func (o *operator) copyDisks(b *backup, ids ...string) {
	o.note("copy %v to backup %d", ids, b.number)
	for _, id := range ids {
		b.disks[id] = o.backUp(id)
	}
}

// backUpAll copies the disks of an idle cluster, of a busy one, or of one stopped node at a time.
func (o *operator) backUpAll() {
	b := o.newBackup()
	switch draw(o, "idle", "busy", "stopped") {
	case "idle":
		o.copyDisks(b, o.IDs...)
	case "busy":
		b.uneven = true
		for _, id := range o.IDs {
			o.mustWrite(draw(o, o.IDs...))
			o.copyDisks(b, id)
		}
	case "stopped":
		for _, id := range o.IDs {
			o.stop(id)
			o.copyDisks(b, id)
			o.startFrom(id, b)
			o.settle()
		}
	}
	o.writeSome()
	o.check("after a backup", nil)
}

// rollBack restores all nodes from backups of one history, which may be of different ages. They start together or one
// after the other. Only the writes that all those backups have are sure to remain.
func (o *operator) rollBack() {
	latest, mixed, pause := draw(o, o.backups...), draw(o, false, false, true), draw(o, 0, 0, 300*time.Millisecond, 8*time.Second)
	o.copyDisks(o.newBackup(), o.IDs...)
	o.stop(o.IDs...)
	o.Services = latest.stores
	from, oldest := map[string]*backup{}, latest
	for _, id := range o.IDs {
		if from[id] = latest; mixed {
			from[id] = draw(o, latest.past...)
		}
		if from[id].number < oldest.number {
			oldest = from[id]
		}
	}
	o.abandoned, o.past = upTo(o.writes)&^oldest.writes, oldest.past
	if oldest.uneven {
		o.past = o.past[:len(o.past)-1]
	}
	usual := o.Service
	if o.row.has(raft) && (mixed || latest.uneven) {
		o.note("set --recover") // The backups may show neither their age nor the same members.
		o.Service = o.withRecover
	}
	before := upTo(o.writes)
	var last string        // the node that starts last
	var premature writeSet // the writes before it starts
	for _, i := range o.rng.Perm(len(o.IDs)) {
		last, premature = o.IDs[i], upTo(o.writes)&^before
		o.startFrom(last, from[last])
		o.Run(pause)
		if pause > 0 && o.coin() {
			o.tryWrite(last)
		}
	}
	o.Service = usual
	if !mixed && !latest.uneven || o.row.has(raft) {
		from = nil // No node has a write that the others could have abandoned.
	}
	o.early = upTo(o.writes) &^ before
	o.settle()
	if from != nil {
		o.repairReusedOffsets(last, premature)
	}
	o.checkSettled("after a rollback", from)
	o.early = 0
	o.writeSome()
	o.check("after a rollback and further writes", nil)
}

// repairReusedOffsets applies the limit that docs/durability.md states for kafka's backups of different ages. A write
// that is accepted before the last node starts may get an offset that only this node's backup has. That node must then
// log an error, and replacing it must repair the cluster. No other difference between the nodes is excused.
func (o *operator) repairReusedOffsets(last string, premature writeSet) {
	l, isKafka := o.model.(*logs)
	if !isKafka || !l.reusedOffset(premature, o.abandoned) {
		return
	}
	if o.errors[last].FilterMessageSnippet("an offset was assigned twice").Len() == 0 {
		return // The node then has to agree with the others, or to reject requests.
	}
	o.note("%s has logged that an offset was assigned twice", last)
	o.stop(last)
	o.startFrom(last, nil)
	o.settle()
}

// restoreAny restores a node from any of its backups, and prefers those of an abandoned history.
func (o *operator) restoreAny() {
	b := draw(o, o.backups...)
	if slices.Contains(o.past, b) {
		b = draw(o, o.backups...)
	}
	o.restoreFrom(b)
}

// restoreFrom restores a node after an orderly stop or the loss of its machine.
func (o *operator) restoreFrom(b *backup) {
	id := draw(o, o.IDs...)
	if o.coin() {
		o.mustWrite(id)
		o.stop(id)
	} else {
		o.note("kill %s", id)
		o.Kill(id)
	}
	o.startFrom(id, b)
	if o.coin() {
		o.tryWrite(id)
	}
	if slices.Contains(o.past, b) {
		o.check("after a restore", nil)
	} else {
		o.check("after a restore from another history", map[string]*backup{id: b})
	}
}

// useOtherCluster gives a node the directory of its namesake in another cluster. That cluster has its own key-value
// services, and runs while this one is stopped.
func (o *operator) useOtherCluster() {
	switchTo := func(b *backup) {
		for _, id := range o.IDs {
			o.startFrom(id, b)
		}
		o.settle()
	}
	shutDown := func() *backup {
		b := o.newBackup()
		o.stop(o.IDs...)
		o.copyDisks(b, o.IDs...)
		o.Run(time.Second) // No message passes from one cluster to the other.
		return b
	}
	own := shutDown()
	o.Services = make(map[string]nodetest.Service) // The map in own.stores must keep its services.
	for _, name := range kvservice.Names() {
		o.Services[name] = kvservice.New(name)
	}
	o.abandoned, o.past = upTo(o.writes), nil
	switchTo(nil)
	o.writeSome()
	o.settle()
	other := shutDown()
	o.abandoned, o.past, o.Services = upTo(o.writes)&^own.writes, own.past, own.stores
	switchTo(own)
	o.restoreFrom(other)
}

// check lets the cluster settle, and verifies it. suspects holds the backups of the nodes that may be from another
// history. One of these nodes may reject requests, and is then replaced.
func (o *operator) check(when string, suspects map[string]*backup) {
	o.settle()
	o.checkSettled(when, suspects)
}

// checkSettled is like check, for a cluster that has settled.
func (o *operator) checkSettled(when string, suspects map[string]*backup) {
	for _, id := range o.IDs {
		if suspects[id] != nil && o.errors[id].Len() > 0 && o.rejectsReads(id) {
			o.replaceOutsider(when, id, suspects[id])
			when += " and the replacement of " + id
			break
		}
	}
	o.verify(when)
}

// probes holds a request for each service that changes nothing.
var probes = map[string]string{
	"unique-ids":      `"type":"generate"`,
	"broadcast":       `"type":"read"`,
	"g-set":           `"type":"read"`,
	"g-counter":       `"type":"read"`,
	"pn-counter":      `"type":"read"`,
	"kafka":           `"type":"poll","offsets":{"a":0,"b":0,"c":0,"d":0}`,
	"txn-rw-register": `"type":"txn","txn":[["r","n0",null]]`,
	"txn-list-append": `"type":"txn","txn":[["r","list",null]]`,
	"lin-kv":          `"type":"read","key":"n0"`,
	"lock":            `"type":"renew","lock":"unused","token":1`,
}

// rejectsReads reports whether a node rejects reads with error 11 and a reason.
func (o *operator) rejectsReads(id string) bool {
	m := o.Call(id, probes[o.row.service])
	return m != nil && m.Int("code") == maelstrom.TemporarilyUnavailable && m.Text("text") != ""
}

// replaceOutsider checks a node that has logged an error and rejects reads since it started from b, and replaces it.
func (o *operator) replaceOutsider(when, id string, b *backup) {
	o.note("%s rejects reads, and has logged %q", id, o.errors[id].All()[0].Message)
	if o.tryWrite(id) {
		o.t.Fatalf("%s, %s rejects reads but accepts writes", when, id)
	}
	if !o.row.has(needsAll) && !(o.row.has(needsHub) && id == "n0") {
		o.mustWrite(draw(o, o.Others(id)...))
		o.settle()
	}
	abandoned := o.abandoned
	if o.row.service == "kafka" && o.row.has(needsAll) {
		// Polls end at the lowest promise of all nodes, and this one makes none until it is replaced.
		o.abandoned |= o.early
	}
	o.verifyNodes(when, o.Others(id))
	o.abandoned = abandoned
	o.stop(id)
	before, after := b.disks[id].Root(), o.Disks[id].Files().Root()
	for _, name := range before.Names() {
		want := contents(before.Lookup(name))
		if strings.HasSuffix(name, ".journal") { // After the list come the lengths of the segments, which may grow.
			want, _, _ = bytes.Cut(want, []byte("\n"))
		}
		if kept := after.Lookup(name); kept == nil || !bytes.HasPrefix(contents(kept), want) {
			o.t.Errorf("%s, %s has not kept the contents of its file %s", when, id, name)
		}
	}
	o.startFrom(id, nil)
	o.settle()
}

func contents(f *crashmodel.File) []byte {
	data := make([]byte, f.Size())
	_, _ = f.ReadAt(data, 0) // The file is in memory.
	return data
}

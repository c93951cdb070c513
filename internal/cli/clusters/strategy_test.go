//go:build unix

package clusters

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"eddy/cli/builtin"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

// written returns a cluster whose only node has acknowledged some writes, and has stopped.
func written(t *testing.T, service string) *operator {
	o := newOperator(newEmbedded(t, service, "n1"))
	o.startAll("n1")
	o.write("n1")
	o.stop("n1")
	return o
}

// rejection starts n1 as another service, and returns its error, which must contain want.
func (o *operator) rejection(service, want string) string {
	o.t.Helper()
	o.service = service
	log := o.startUntil("n1", " is ready", "eddy: ")
	if !strings.Contains(log, "eddy: ") {
		o.t.Fatalf("%s has started, want an error with %q", service, want)
	}

	_ = o.processes["n1"].Wait()
	delete(o.processes, "n1")
	log = o.log("n1")
	log = log[strings.LastIndex(log, startMark):]
	if !strings.Contains(log, want) {
		o.t.Fatalf("%s does not log %q", service, want)
	}
	return log
}

// restartAs starts n1 as another service, checks that it has all writes, and stops it.
func (o *operator) restartAs(service string) {
	o.service = service
	o.startAll("n1")
	o.verify()
	o.stop("n1")
}

// A new service or strategy fails this test until the table in package workers says where it keeps its data.
func TestEveryStrategyRecordsThePlacesThatItUses(t *testing.T) {
	testscale.CheckOnly(t) // It needs a NATS server.
	t.Parallel()
	services := []string{"g-counter --strategy seq-kv --write behind", "broadcast --strategy flood --ack none"}
	for _, s := range builtin.Services() {
		name := s.Workload.Name
		if s.Flags == nil || name == "echo" || name == "unique-ids" {
			continue
		}

		_, stderr, _ := eddytest.Finish(t, exec.Command(eddytest.Executable(t), "serve", name, "--strategy", "?"))
		_, choices, hasChoices := strings.Cut(strings.TrimSpace(stderr), "choose one of ")
		switch {
		case hasChoices:
			for choice := range strings.SplitSeq(choices, ", ") {
				services = append(services, name+" --strategy "+choice)
			}
		case strings.Contains(stderr, "unknown flag"):
			services = append(services, name)
		default:
			t.Errorf("%s does not list its strategies: %s", name, stderr)
		}
	}

	var all sync.WaitGroup
	defer all.Wait()
	slots := make(chan struct{}, 8) // The clusters mostly wait.
	for _, service := range services {
		slots <- struct{}{}
		all.Go(func() {
			defer func() { <-slots }()
			t.Run(service, func(t *testing.T) {
				o := written(t, service)
				has := func(file string) bool {
					_, err := os.Stat(filepath.Join(o.defaultDir(), file))
					return err == nil
				}

				name := strings.Fields(service)[0]
				if got, want := has("n1/n1."+name+".in-journal"), has("n1/n1.journal"); got != want {
					t.Errorf("the record has the journal: %t, want %t", got, want)
				}
				usesStores := !strings.Contains(o.log("n1"), " 0 requests to services")
				if got := has("n1." + name + ".in-stores"); got != usesStores {
					t.Errorf("the record has the stores: %t, want %t", got, usesStores)
				}
			})
		})
	}
}

func TestStrategyThatWouldIgnoreDataIsRejected(t *testing.T) {
	testscale.CheckOnly(t) // It needs a NATS server.
	t.Parallel()
	for _, c := range []struct{ before, after string }{
		{"txn-list-append", "txn-list-append --strategy chunks"},
		{"txn-list-append --strategy chunks --data d", "txn-list-append --data d"},
		{"kafka --strategy fallback", "kafka --strategy owner"},
		{"g-counter --strategy seq-kv --write behind", "g-counter --strategy seq-kv"},
	} {
		t.Run(c.before, func(t *testing.T) {
			t.Parallel()
			o := written(t, c.before)
			o.rejection(c.after, "would ignore")
			o.restartAs(c.before)

			o.abandon(o.rejection(c.after, "To start afresh"))
			o.restartAs(c.after)
			o.restartAs(c.after)
		})
	}
}

func TestStrategyMayChangeIfItIgnoresNoData(t *testing.T) {
	testscale.CheckOnly(t) // It needs a NATS server.
	t.Parallel()
	for _, c := range []struct{ before, after string }{
		{"kafka --strategy cas", "kafka --strategy fallback"},
		{"g-counter --strategy seq-kv", "g-counter --strategy seq-kv --write behind"},
		{"unique-ids --strategy snowflake", "unique-ids"},
	} {
		t.Run(c.before, func(t *testing.T) {
			t.Parallel()
			written(t, c.before).restartAs(c.after)
		})
	}
}

func TestInMemoryAndUsersServicesAreNotRejected(t *testing.T) {
	testscale.CheckOnly(t) // It needs a NATS server.
	t.Parallel()
	o := written(t, "broadcast")
	o.rejection("broadcast --strategy flood --ack none", "would ignore")

	// No strategy of Eddy's would accept this record.
	o.shell("touch '" + filepath.Join(o.defaultDir(), "n1.broadcast.in-stores") + "'")
	o.env = []string{ownVariable + "=1"}
	o.restartAs("broadcast")

	o.env = nil
	o.writes = nil
	o.restartAs("broadcast --in-memory")
}

func TestFailedStartDoesNotChangeTheRecord(t *testing.T) {
	testscale.CheckOnly(t) // It needs a NATS server.
	t.Parallel()
	o := written(t, "g-counter")
	o.rejection("g-counter --strategy seq-kv --write behind", "holds the data of")
	o.restartAs("g-counter")
}

// abandon removes the files that a rejection names, and forgets the writes.
func (o *operator) abandon(rejection string) {
	_, files, _ := strings.Cut(rejection, "remove only ")
	o.shell("rm " + files)
	o.writes = nil
}

func TestReplacedNodeKeepsItsRecordOfTheStores(t *testing.T) {
	testscale.CheckOnly(t) // It needs a NATS server.
	t.Parallel()
	o := written(t, "kafka --strategy cas")
	replace := func(suffix string) {
		own := filepath.Join(o.defaultDir(), "n1")
		if err := os.Rename(own, own+suffix); err != nil {
			t.Fatal(err)
		}
	}

	replace(".lost")
	o.rejection("kafka", "would ignore")
	o.restartAs("kafka --strategy cas")

	// The stores of an abandoned strategy do not stop a replacement.
	o.abandon(o.rejection("kafka", "would ignore"))
	replace(".lost2")
	o.restartAs("kafka")
}

func TestNodeDoesNotStartWithoutARecordedPlace(t *testing.T) {
	testscale.CheckOnly(t) // It needs a NATS server.
	t.Parallel()
	for _, c := range []struct{ service, files, want string }{
		{"kafka", "n1/n1.journal*", "n1.journal is missing"},
		{"kafka --strategy cas", "nats.server", "would start empty"},
	} {
		t.Run(c.service, func(t *testing.T) {
			t.Parallel()
			o := written(t, c.service)
			dir := "'" + o.defaultDir() + "'/"
			o.shell("mkdir away && mv " + dir + c.files + " away")
			o.rejection(c.service, c.want)
			o.shell("cp -a away/* " + dir + filepath.Dir(c.files))
			o.restartAs(c.service)

			o.shell("rm -r " + dir + c.files)
			o.abandon(o.rejection(c.service, c.want))
			o.restartAs(c.service)
		})
	}
}

func TestForgottenDirectoryOfTheServerIsRejected(t *testing.T) {
	testscale.CheckOnly(t) // It needs a NATS server.
	t.Parallel()
	const service = "kafka --strategy cas --nats-data stores"
	o := written(t, service)
	o.rejection("kafka --strategy cas", "give the same --nats or --nats-data")
	o.restartAs(service)

	// Without a record, as after an earlier release, the keys in that directory count, but only for their cluster.
	o.shell("rm -r '" + o.defaultDir() + "'")
	o.rejection("kafka --nats-data stores", "would ignore")
	o.restartAs(service)

	other := newEmbedded(t, "kafka --nats-data stores", "n1")
	other.dir = o.dir
	other.startAll("n1")
	other.stop("n1")
}

func TestJournalWithoutDataDoesNotCount(t *testing.T) {
	testscale.CheckOnly(t) // It needs a NATS server.
	t.Parallel()
	for before, after := range map[string]string{"kafka": "cas", "g-counter": "seq-kv"} {
		t.Run(before, func(t *testing.T) {
			t.Parallel()
			o := newOperator(newEmbedded(t, before, "n1"))
			o.restartAs(before)
			o.service = before + " --strategy " + after
			o.startAll("n1")
			o.write("n1")
			o.stop("n1")

			o.rejection(before, "(--strategy "+after)
			o.restartAs(before + " --strategy " + after)
		})
	}
}

func TestRejectionNamesTheFlagsOfTheJournal(t *testing.T) {
	testscale.CheckOnly(t) // It needs a NATS server.
	t.Parallel()
	written(t, "kafka").rejection("kafka --strategy cas", "eddy serve kafka --strategy leaderless)")

	const behind = "g-counter --strategy seq-kv --write behind"
	written(t, behind).rejection("g-counter --strategy seq-kv", "eddy serve "+behind+")")
}

func TestManualsStepsKeepTheDataOfTheEmbeddedServer(t *testing.T) {
	testscale.CheckOnly(t) // It needs a NATS server.
	t.Parallel()
	steps := manualSteps(t)
	o := newOperator(newEmbedded(t, "g-counter --strategy seq-kv --write behind --data ID", "n2"))
	for _, step := range []string{steps.backUp, steps.restoreJournal, steps.replaceJournal} {
		o.startAll("n2")
		o.verify()
		o.write("n2")
		o.stop("n2")
		o.shell(step)
	}
	o.startAll("n2")
	o.verify()
	o.stop("n2") // After a kill, the server would still write to the directory while the test removes it.
}

func TestNoCommandIsAdvisedForTheDirectoryOfARunningNode(t *testing.T) {
	testscale.CheckOnly(t) // It needs a NATS server.
	t.Parallel()
	running := newOperator(newEmbedded(t, "kafka", "n1"))
	running.startAll("n1")
	running.write("n1")
	other := newEmbedded(t, "echo", "n1")
	other.startAll("n1")

	for _, c := range []struct{ service, nodes string }{
		{"kafka", "n1"}, {"kafka", "n1,n2"}, {"kafka --strategy cas", "n1"},
	} {
		second := newOperator(newServed(t, c.service, strings.Split(c.nodes, ",")))
		second.name = running.name
		second.url = other.url

		log := second.rejection(c.service, "another --cluster name")
		if regexp.MustCompile(`\b(mv|rm) `).MatchString(log) {
			t.Errorf("%s with --nodes %s advises a command:\n%s", c.service, c.nodes, log)
		}
	}
	running.verify()
}

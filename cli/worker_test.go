package cli

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"eddy/actor/node"
	"eddy/cli/builtin"
	"eddy/gossip"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/program"
	"eddy/internal/cli/workers"
	"eddy/internal/remote"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

// writtenBy returns what a command writes to standard output and to FILE, without the phrase that states where its runs
// were executed.
func writtenBy(t *testing.T, line string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "file")
	shown := eddytest.Output(t, "", strings.Fields(strings.ReplaceAll(line, "FILE", file))...)
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return strings.ReplaceAll(shown, ", over an embedded NATS server", "") + string(text)
}

func TestWorkersGiveTheSameSweepByteForByte(t *testing.T) {
	t.Parallel()
	testscale.WideOnly(t) // It needs a NATS server.
	for _, line := range testscale.Cases([]string{
		"sim broadcast --node-count 3 --time-limit 2 --seed 1 --seeds 5 --quiet --json FILE",
		"sim broadcast --node-count 3 --time-limit 2 --seed 1 --seeds 6 --quiet --json FILE --p-loss 0.05 --no-store --no-shrink -- --strategy flood --ack none",
		"sim broadcast --node-count 3 --time-limit 2 --seed 1 --seeds 4 --quiet --json FILE --p-loss 0.05 --no-store --no-shrink --keep-going -- --strategy flood --ack none",
		"sim broadcast --node-count 5 --time-limit 2 --seed 1 --seeds 8 --quiet --json FILE --nemesis partition,loss --nemesis-interval 1 --search mixed --no-store --no-shrink --keep-going -- --strategy flood --ack none",
		"sim broadcast --bin " + floodNode + " --node-count 3 --time-limit 2 --wasm --seed 1 --seeds 2 --quiet --json FILE --p-loss 0.3 --no-store --no-shrink --keep-going -- -once",
		"bench broadcast --node-count 3 --time-limit 2 --vary interval=50ms,200ms --vary strategy=batch,flood --quiet --csv FILE",
	}, 2) {
		elsewhere := strings.Replace(line, "--quiet", "--quiet --on embedded", 1)
		if here, there := writtenBy(t, line), writtenBy(t, elsewhere); here != there || !strings.Contains(here, "interval") && !strings.Contains(here, "broadcast") {
			t.Errorf("%s: here\n%s\non workers\n%s", line, here, there)
		}
	}
}

func TestASweepThatEndsEarlyHasAsManySeedsOfEachRun(t *testing.T) {
	t.Parallel()
	work := workers.Work{Runs: [][]string{{"a"}, {"b"}}, First: 7, Seeds: 2}
	for job, want := range []struct {
		run  int
		seed uint64
	}{{0, 7}, {1, 7}, {0, 8}, {1, 8}} {
		if run, _ := work.Job(job); run != want.run || work.Seed(job) != want.seed {
			t.Errorf("job %d is seed %d of run %d: want %+v", job, work.Seed(job), run, want)
		}
	}
}

func TestWorkerRunsOnlyItsOwnSimulator(t *testing.T) {
	t.Parallel()
	s := eddytest.FaultyOptions("broadcast", 1, "partition")
	good := cmdline.Arguments(s, nil)
	work := func(runs [][]string, seeds int) json.RawMessage {
		text, err := json.Marshal(workers.Work{Runs: runs, First: 1, Seeds: seeds})
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	preparing := &workers.Preparer{Program: eddy}
	if _, err := preparing.Jobs(work([][]string{good}, 1)); err != nil {
		t.Fatal(err)
	}
	for wrong, text := range map[string]json.RawMessage{
		"sweep description is not valid JSON": json.RawMessage(`{"runs": [`),
		"has no runs":                         work(nil, 1),
		"has no runs ":                        work([][]string{good}, 0),
		"do not specify a workload":           work([][]string{{}}, 1),
		"expected one of":                     work([][]string{{"rm -rf /"}}, 1),
		"runs only its own services":          work([][]string{append([]string{"broadcast"}, "--bin", "/bin/sh")}, 1),
		"unknown flag":                        work([][]string{append([]string{"broadcast"}, "--exec", "sh")}, 1),
		"interprets":                          work([][]string{append([]string{"broadcast"}, "--node-count=3")}, 1),
		"strategy flags of":                   work([][]string{append([]string{"broadcast"}, "--", "--evil", "x")}, 1),
		"expected an integer":                 work([][]string{append([]string{"broadcast"}, "--node-count", "1000000000")}, 1),
		"cannot unmarshal":                    json.RawMessage(`{"runs": "sh", "seeds": 1}`),
		"description is not valid JSON":       json.RawMessage(``),
		"there is no service \"":              work([][]string{{"broadcast", "--latency", "1"}, {"no-such"}}, 1),
	} {
		_, err := preparing.Jobs(text)
		if err == nil || !strings.Contains(err.Error(), strings.TrimSpace(wrong)) && !strings.Contains(err.Error(), "expected one of") {
			t.Errorf("%s: got the error %v, want one that contains %q or lists the valid values",
				text, err, strings.TrimSpace(wrong))
		}
	}
}

func TestWorkerFetchesProgramsByTheirHash(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It builds a program for the simulator.
	host, err := program.NewWASIHost()
	if err != nil {
		t.Fatal(err)
	}
	code, err := host.Code(floodNode)
	if err != nil {
		t.Fatal(err)
	}
	kept := map[string][]byte{"good": code, "none": []byte("#!/bin/sh\necho evil\n")}
	preparing := &workers.Preparer{Program: eddy, AllowWASM: true, Fetch: func(hash string) ([]byte, error) {
		if kept[hash] == nil {
			return nil, errors.New("the server does not have it")
		}
		return kept[hash], nil
	}}
	work := func(bin, path, hash string) json.RawMessage {
		o := eddytest.FaultyOptions("broadcast", 1, "partition")
		o.Bin = bin
		text, err := json.Marshal(workers.Work{Runs: [][]string{cmdline.Arguments(o, []string{"-once"})}, First: 1, Seeds: 1, Programs: map[string]string{path: hash}})
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	jobs, err := preparing.Jobs(work("/elsewhere/flood", "/elsewhere/flood", "good"))
	if err != nil {
		t.Fatal(err)
	}
	if text := string(jobs.Do(0)); strings.Contains(text, "could not run") {
		t.Errorf("want the job to run, got:\n%s", text)
	}
	for want, text := range map[string]json.RawMessage{
		"the server does not have it": work("/elsewhere/flood", "/elsewhere/flood", "other"),
		// The worker must not read its own files.
		"the server does not have it ": work("/bin/sh", "/elsewhere/flood", "good"),
		"this is a script":             work("/bin/sh", "/bin/sh", "none"),
	} {
		if _, err := preparing.Jobs(text); err == nil || !strings.Contains(err.Error(), strings.TrimSpace(want)) {
			t.Errorf("%s: got the error %v, want one that contains %q", text, err, strings.TrimSpace(want))
		}
	}
	preparing.AllowWASM = false
	if _, err := preparing.Jobs(work("/elsewhere/flood", "/elsewhere/flood", "good")); err == nil || !strings.Contains(err.Error(), "--allow-wasm") {
		t.Errorf("got the error %v, want one that names --allow-wasm", err)
	}
}

func TestWrongFlagsOfRemoteSweepsAreExplained(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It takes seconds.
	for line, want := range map[string]string{
		"sim broadcast --on nats://127.0.0.1:1 --seed 1":                            "--on requires --seeds",
		"sim broadcast --seeds 2 --nats-token x":                                    "needs --on",
		"sim broadcast --seeds 2 --on embedded --resume abcdefgh":                   "use a server that keeps running",
		"sim broadcast --seeds 2 --on nats://127.0.0.1:1 --bin x.wasm":              "no such file",
		"sim broadcast --seeds 2 --on nats://127.0.0.1:1":                           "cannot reach a NATS server at nats://127.0.0.1:1",
		"bench broadcast --on nats://127.0.0.1:1 --engine builtin":                  "workers run only the simulator",
		"worker --nats nats://127.0.0.1:1":                                          "cannot reach a NATS server at nats://127.0.0.1:1",
		"worker --nats nats://127.0.0.1:1 --listen 127.0.0.1:2":                     "configure the embedded server",
		"worker --listen 0.0.0.0:0":                                                 "without credentials",
		"worker --nats http://127.0.0.1:1":                                          "not the URL of a NATS server",
		"worker --cores 0":                                                          "at least 1",
		"worker --nats nats://127.0.0.1:1 --nats-creds /nowhere":                    "credentials file cannot be read",
		"worker --nats nats://127.0.0.1:1 --nats-ca /nowhere":                       "CA certificate cannot be read",
		"worker --nats nats://eddy:secret@127.0.0.1:1":                              "cannot reach a NATS server at nats://127.0.0.1:1",
		"worker --nats nats://127.0.0.1:1 --nats-cert /nowhere --nats-key /nowhere": "both the certificate and its key",
	} {
		if got := eddytest.Stderr(t, strings.Fields(line)...); !strings.Contains(got, want) || strings.Contains(got, "secret") {
			t.Errorf("%s\nsays %swant %s", line, got, want)
		}
	}
}

func TestWrongFlagsOfNodesOverNATSAreExplained(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"test echo --engine builtin --on nats://127.0.0.1:1":                                   "--on needs --engine nats",
		"test echo --engine builtin --nats-token x":                                            "--nats-token needs --engine nats",
		"test echo --engine nats --on nats://127.0.0.1:1 --bin /bin/sh":                        "such as --bin sh",
		"worker --allow-bin /nowhere":                                                          "expected a directory of programs",
		"serve echo --id n1":                                                                   "--cluster is required",
		"serve echo --cluster demo":                                                            "--nodes is missing",
		"serve echo --cluster work --id n1 --nodes n1":                                         "choose another",
		"serve echo --cluster demo --id n2 --nodes n1":                                         "is not one of the nodes n1",
		"serve echo --cluster demo --id c1 --nodes c1":                                         "IDs that begin with c are reserved for clients",
		"serve echo --cluster demo --id n1 --nodes n1 --nats nats://127.0.0.1:1":               "cannot reach a NATS server",
		"serve echo --cluster demo --id n1 --nodes n1 --nats nats://127.0.0.1:1 --nats-data x": "configure the embedded server",
		"serve echo --cluster demo --id n1 --nodes n1 --listen 0.0.0.0:0":                      "without credentials",
		"serve lin-kv --cluster demo --id n1 --nodes n1 --in-memory --data x":                  "--in-memory cannot be used with --data",
		"worker --listen 127.0.0.1:0 --nats-creds x":                                           "need --nats",
		"serve echo --nats nats://127.0.0.1:1":                                                 "--cluster is required",
		`call demo n1`:                                                                         "expected a cluster, a node and a body",
		`call demo n1 {"type"`:                                                                 "the body is not JSON",
		`call demo n1 {"type":"read"} --nats nats://127.0.0.1:1`:                               "cannot reach a NATS server",
		`call demo n.1 {"type":"read"} --nats nats://127.0.0.1:1`:                              "cannot reach a NATS server",
	} {
		if got := eddytest.Stderr(t, strings.Fields(line)...); !strings.Contains(got, want) {
			t.Errorf("%s\nsays %swant %s", line, got, want)
		}
	}
}

func TestCallSendsARequestToAServiceOverNATS(t *testing.T) {
	// Not parallel, because its nodes run in real time.
	testscale.CheckOnly(t) // It needs a NATS server.
	server, err := remote.StartServer(remote.ServerOptions{Listen: "127.0.0.1:0"})
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	ids := []string{"n1", "n2"}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error)
	for _, id := range ids {
		conn, err := remote.Connect(remote.Access{URL: server.URL()})
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		setup, err := workers.SetupOf(builtin.Broadcast().Workload, id, ids)
		if err != nil {
			t.Fatal(err)
		}
		ready := make(chan string, 100)
		go func() {
			_, err := conn.RunNode(ctx, remote.Node{Cluster: "demo", ID: id, Nodes: ids, Setup: setup, Log: func(text string) { ready <- text },
				Run: func(in io.Reader, out io.Writer) error {
					return node.Run(gossip.Broadcast(gossip.Config{Dissemination: gossip.Flood, Topology: "given"}), node.Options{In: in, Out: out})
				}})
			ended <- err
		}()
		if text := <-ready; !strings.Contains(text, "is ready") {
			t.Errorf("got %q, want a line that says that the node is ready", text)
		}
	}
	call := func(node, body string) string {
		return eddytest.Output(t, "", "call", "demo", node, body, "--nats", server.URL())
	}
	if got := call("n1", `{"type": "broadcast", "message": 7}`); got != "{\"type\":\"broadcast_ok\"}\n" {
		t.Errorf("got %q, want broadcast_ok", got)
	}
	for until := time.Now().Add(time.Minute); call("n2", `{"type": "read"}`) != "{\"type\":\"read_ok\",\"messages\":[7]}\n"; time.Sleep(10 * time.Millisecond) {
		if time.Now().After(until) {
			t.Fatal("the value never came to n2")
		}
	}
	if got := eddytest.Stderr(t, "call", "demo", "n3", `{"type": "read"}`, "--nats", server.URL()); !strings.Contains(got, "start it with eddy serve SERVICE --cluster demo --id n3") {
		t.Errorf("got %q, want the command that starts n3", got)
	}
	cancel()
	for range ids {
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}
}

func TestWorkerStartsOnlyItsOwnServicesAndAllowedPrograms(t *testing.T) {
	t.Parallel()
	dir, bare := t.TempDir(), workers.Commands{Program: eddy}
	for name, mode := range map[string]os.FileMode{"mynode": 0o755, "text": 0o644} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"), mode); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Symlink("/bin/sh", filepath.Join(dir, "link")); err != nil {
		t.Fatal(err)
	}
	allows := workers.Commands{Program: eddy, AllowBin: dir}
	command, err := allows.Command(json.RawMessage(`{"bin":"mynode","args":["--x"],"env":["EDDY_TRACE=full"]}`), "")
	if err != nil || command.Path != filepath.Join(dir, "mynode") || len(command.Args) != 2 {
		t.Errorf("got %v, %v, want mynode from the allowed directory, with one argument", command, err)
	}
	command, err = bare.Command(json.RawMessage(`{"workload":"broadcast","args":["--strategy","flood","--data","d"]}`), "")
	if err != nil || strings.Join(command.Args[1:], " ") != "serve broadcast --strategy flood --data d" {
		t.Errorf("got %v, %v, want serve broadcast --strategy flood --data d", command, err)
	}
	for want, work := range map[string]string{
		"node description is not valid JSON": `sh -c evil`,
		"there is no service":                `{"workload":"sh -c evil"}`,
		"strategy flags of broadcast":        `{"workload":"broadcast","args":["--evil"]}`,
		"strategy flags of broadcast ":       `{"workload":"broadcast","args":["--cluster","demo"]}`,
		"is not a flag":                      `{"workload":"broadcast","args":["sh"]}`,
		"expected a relative path":           `{"workload":"broadcast","args":["--data","/etc"]}`,
		"expected a relative path, insid":    `{"workload":"broadcast","args":["--data","../../x"]}`,
		"a worker allows only":               `{"workload":"broadcast","env":["LD_PRELOAD=/tmp/evil.so"]}`,
		"a worker allows only EDDY_":         `{"workload":"broadcast","env":["EDDY_PROFILE=/tmp"]}`,
	} {
		if _, err := bare.Command(json.RawMessage(work), ""); err == nil || !strings.Contains(err.Error(), strings.TrimSpace(want)) {
			t.Errorf("%s: got the error %v, want one that contains %q", work, err, strings.TrimSpace(want))
		}
	}
	if _, err := bare.Command(json.RawMessage(`{"bin":"node.wasm","program":"x"}`), dir); err == nil || !strings.Contains(err.Error(), "runs only with --allow-wasm") {
		t.Errorf("got the error %v, want one that names --allow-wasm", err)
	}
	uploads := workers.Commands{Program: eddy, AllowWASM: true, Fetch: func(string) ([]byte, error) { return []byte("#!/bin/sh\n"), nil }}
	if _, err := uploads.Command(json.RawMessage(`{"bin":"node.wasm","program":"x"}`), dir); err == nil || !strings.Contains(err.Error(), "this is a script") {
		t.Errorf("got the error %v, want one that says that the program is a script", err)
	}
	if _, err := bare.Command(json.RawMessage(`{"bin":"mynode"}`), ""); err == nil || !strings.Contains(err.Error(), "--allow-bin DIR allows others") {
		t.Errorf("got the error %v, want one that suggests --allow-bin", err)
	}
	for want, bin := range map[string]string{"expected a name": "/bin/sh", "expected a name in": "../mynode", "expected a name ": "..", "is not in the": "sh", "is not an executable": "text", "not an executable file": "link"} {
		if _, err := allows.Command(json.RawMessage(`{"bin":"`+bin+`"}`), ""); err == nil || !strings.Contains(err.Error(), strings.TrimSpace(want)) {
			t.Errorf("%s: got the error %v, want one that contains %q", bin, err, strings.TrimSpace(want))
		}
	}
}

//go:build check

package released

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

var record = flag.Bool("record", false, "write the files of releases that testdata lacks")

// journals are what each service stores with --data: a request that a release replied to, and a later one whose reply
// shows that it is still there.
var journals = []struct{ service, write, read, want string }{
	{"broadcast", `"type":"broadcast","message":7`, `"type":"read"`, `"messages":[7]`},
	{"g-set", `"type":"add","element":7`, `"type":"read"`, `"value":[7]`},
	{"g-counter", `"type":"add","delta":7`, `"type":"read"`, `"value":7`},
	{"pn-counter", `"type":"add","delta":-7`, `"type":"read"`, `"value":-7`},
	{"kafka", `"type":"send","key":"k","msg":7`, `"type":"poll","offsets":{"k":0}`, `,7]]`},
	{"txn-rw-register", `"type":"txn","txn":[["w",1,7]]`, `"type":"txn","txn":[["r",1,null]]`, `["r",1,7]`},
	{"txn-list-append", `"type":"txn","txn":[["append",1,7]]`, `"type":"txn","txn":[["r",1,null]]`, `["r",1,[7]]`},
	{"lin-kv", `"type":"write","key":1,"value":7`, `"type":"read","key":1`, `"value":7`},
	{"lock", `"type":"acquire","lock":"a","ttl_ms":3600000`, `"type":"release","lock":"a","token":1`, `release_ok`},
	{"unique-ids --strategy snowflake", `"type":"generate"`, `"type":"generate"`, `generate_ok`},
}

// What a service of any release stored is there in today's eddy.
func TestJournalsOfEveryReleaseOpen(t *testing.T) {
	for _, r := range releases(t) {
		for _, j := range journals {
			name, _, _ := strings.Cut(j.service, " ")
			stored := filepath.Join("testdata", r.commit, "journals", name)
			t.Run(r.commit+"/"+name, func(t *testing.T) {
				t.Parallel()
				if _, err := os.Stat(stored); err != nil && *record && strings.Contains(run(t, ".", r.eddy(t), "serve", name, "--help"), "--data ") {
					if err := os.MkdirAll(stored, 0o755); err != nil {
						t.Fatal(err)
					}
					serve(t, r.eddy(t), stored, j.service).expect(t, j.write, "_ok")
				} else if err != nil {
					t.Skip("this release has no journal of this service")
				}
				data := t.TempDir()
				if err := os.CopyFS(data, os.DirFS(stored)); err != nil {
					t.Fatal(err)
				}
				serve(t, today(t), data, j.service).expect(t, j.read, j.want)
			})
		}
	}
}

// Runs and comparisons that any release stored can be checked, traced and repeated.
func TestFilesOfEveryReleaseOpen(t *testing.T) {
	for _, r := range releases(t) {
		t.Run(r.commit, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			files := filepath.Join("testdata", r.commit, "run")
			if _, err := os.Stat(files); err != nil && *record {
				run(t, dir, r.eddy(t), "sim", "broadcast", "--node-count", "3", "--time-limit", "1", "--rate", "10", "--latency", "10", "--recovery", "1s", "--seed", "1", "--trace", "full", "--store", "store")
				run(t, dir, r.eddy(t), "bench", "broadcast", "--node-count", "3", "--time-limit", "1", "--seeds", "2", "--seed", "1", "--vary", "interval=100ms,200ms", "--csv", "sweep.csv")
				stored, _ := filepath.Glob(filepath.Join(dir, "store", "broadcast", "2*"))
				if len(stored) != 1 {
					t.Fatalf("stored runs: %q", stored)
				}
				if err := os.CopyFS(files, os.DirFS(stored[0])); err != nil {
					t.Fatal(err)
				}
				run(t, dir, "cp", "sweep.csv", absolute(t, filepath.Join("testdata", r.commit)))
			}
			files = absolute(t, files)
			for _, open := range []struct {
				command, want string
			}{
				{"check broadcast " + files, "broadcast: valid"},
				{"trace " + files + " --follow 0", "value 0 is on 3 of 3 nodes"},
				{"trace " + files + " --html trace.html", ""},
				{"bench --replay " + absolute(t, filepath.Join("testdata", r.commit, "sweep.csv")) + " --quiet", "200ms"},
			} {
				said := run(t, dir, today(t), strings.Fields(open.command)...)
				// The trace of the first release is the only one in which a value cannot be followed to every node.
				isUnrecorded := r.commit == "c4817e2" && strings.HasSuffix(open.command, "--follow 0")
				if !strings.Contains(said, open.want) && !isUnrecorded {
					t.Errorf("eddy %s does not say %q:\n%s", open.command, open.want, said)
				}
			}
		})
	}
}

func absolute(t *testing.T, path string) string {
	t.Helper()
	path, err := filepath.Abs(path)
	if err != nil {
		t.Fatal(err)
	}
	return path
}

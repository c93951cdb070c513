package trace

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"eddy/internal/logformat/loggap"
)

func TestRecordsAreReadFromWrappedLogs(t *testing.T) {
	const record = `{"time":1700000000000000000,"event":"receive","record":true,"node":"n0","actor":"cart","type":"add"}`
	var zipped bytes.Buffer
	zip := gzip.NewWriter(&zipped)
	_, _ = zip.Write([]byte(record + "\n"))
	zip.Close()
	for name, text := range map[string]string{
		"gzip":       zipped.String(),
		"cut gzip":   zipped.String()[:zipped.Len()-4],
		"json-file":  `{"log":` + strconv.Quote(record+"\n") + `,"stream":"stderr","time":"2023-11-14T22:13:20Z"}` + "\n",
		"coloured":   "\x1b[31m" + record + "\x1b[0m\n",
		"labels":     `{app="shop"} ` + record + "\n",
		"compose":    "\x1b[36mn0-1  |\x1b[0m " + record + "\n",
		"kubectl":    "[pod/n0/eddy] 2023-11-14T22:13:20Z " + record + "\n",
		"namespaces": `{"level":"info","ts":1700000000.5,"msg":"receive","app":{"user":"x","inner":` + record + "}}\n",
	} {
		path := filepath.Join(t.TempDir(), "n0.log")
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		var found []string
		see := func(e *Record) {
			if e.Time == 1700000000000000000 && e.Level == "" && json.Valid(e.Line()) {
				found = append(found, e.Actor)
			}
		}
		run, err := Open(path)
		if err == nil {
			err = run.Merged(func(e *Record) error { see(e); return nil })
		}
		w, failed := Watch(path)
		for i := 0; i < 2 && failed == nil; i++ {
			failed = w.Poll(see, func(*MetricsLine) {})
		}
		if err != nil || failed != nil || !slices.Equal(found, []string{"cart", "cart"}) {
			t.Errorf("%s: found %v (%v, %v), want the record once by Open and once by Watch", name, found, err, failed)
		}
	}
}

func TestPipeIsRejected(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("the test names a pipe by its path in /dev/fd")
	}
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	w.Close()
	if _, err := Open(fmt.Sprint("/dev/fd/", r.Fd())); err == nil || !strings.Contains(err.Error(), "is a pipe") {
		t.Errorf("got %v, want an error that names the pipe", err)
	}
}

func TestLogsWithAGapAreIncomplete(t *testing.T) {
	gap := string(loggap.Line(time.Now(), "full"))
	for _, line := range []string{gap, strings.Repeat("pod ", 30) + gap, `{"log":` + strconv.Quote(gap) + `,"stream":"stderr"}`} {
		run, err := Held(map[string][]byte{LogDir + "/n0.log": []byte("text\n"), LogDir + "/n1.log": []byte(line)}, nil)
		if err != nil {
			t.Fatal(err)
		}
		if logs, err := run.Incomplete(); err != nil || !slices.Equal(logs, []string{LogDir + "/n1.log"}) {
			t.Errorf("%s: got %v, %v, want only the log of n1", line, logs, err)
		}
	}
}

func TestLnavFormatDeclaresTheDocumentedFields(t *testing.T) {
	page, err := os.ReadFile("../docs/log-formats.md")
	text, failed := os.ReadFile("../docs/lnav.json")
	var format struct {
		Log struct {
			Body      string `json:"body-field"`
			HideExtra bool   `json:"hide-extra"`
			Value     map[string]any
		} `json:"eddy_log"`
	}
	if err != nil || failed != nil || json.Unmarshal(text, &format) != nil {
		t.Fatal("cannot read the files:", err, failed)
	}
	table, _, _ := bytes.Cut(page, []byte("| event | when |"))
	fields := regexp.MustCompile("(?m)(?:^\\| |`, )`([a-z_]+)").FindAllSubmatch(table, -1)
	for _, field := range fields {
		// lnav cannot create its table with a column named from, so that field is shown undeclared.
		if name := string(field[1]); name != "time" && name != "from" && (format.Log.Value[name] == nil || name == format.Log.Body) {
			t.Errorf("lnav has no column %s", name)
		}
	}
	if len(fields) < 20 || format.Log.HideExtra {
		t.Errorf("%d fields are documented; hide-extra is %v", len(fields), format.Log.HideExtra)
	}
}

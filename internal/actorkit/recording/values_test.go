package recording

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"
)

type sample struct {
	flag   bool
	n      int8
	f      float32
	text   string
	none   []int
	empty  []int
	data   []byte
	pairs  map[[2]int]*sample
	at     time.Time
	parsed any
}

func TestPlainDataSurvivesEncoding(t *testing.T) {
	want := sample{
		true, -3, 1.5, "é", nil, []int{}, []byte{0, 1}, map[[2]int]*sample{{1, 2}: {n: 4}, {3, 4}: nil}, time.Unix(5, 6).UTC(),
		map[string]any{"a": []any{1.0, nil, "b"}},
	}
	data, err := Encode(&want)
	var got sample
	if err = errors.Join(err, Decode(data, &got)); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v, want %+v", got, err, want)
	}
	for size := range len(data) {
		if Decode(data[:size], new(sample)) == nil {
			t.Errorf("%d of %d bytes were accepted", size, len(data))
		}
	}
}

func TestErrorsKeepTheirTextAndWhatTheyMatch(t *testing.T) {
	own := errors.New("out of stock")
	_, missing := os.Open(filepath.Join(t.TempDir(), "missing"))
	want := []error{io.EOF, fmt.Errorf("order: %w", errors.Join(own, missing))}
	data, err := Encode(&want)
	var got []error
	if err = errors.Join(err, Decode(data, &got)); err != nil {
		t.Fatal(err)
	}
	if got[0] != io.EOF || got[1].Error() != want[1].Error() || !errors.Is(got[1], own) || !errors.Is(got[1], fs.ErrNotExist) || errors.Is(got[1], io.EOF) {
		t.Errorf("got %v, want io.EOF, and an error with the text %q that matches own and fs.ErrNotExist, "+
			"but not io.EOF", got, want[1].Error())
	}
}

func TestOtherValuesAreRejected(t *testing.T) {
	type ring struct{ next *ring }
	cycle := &ring{}
	cycle.next = cycle
	var stringer fmt.Stringer = time.Second
	for want, pointer := range map[string]any{"cyclic": &cycle, "*os.File": &os.Stdout, "time.Duration": &stringer, "func": new(TestOtherValuesAreRejected)} {
		if _, err := Encode(pointer); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("expected an error about %s, got %v", want, err)
		}
	}
}

// Encoding must stop at the first error. If it went on from a key to its value, this would take 2^33 steps.
func TestCycleThroughKeysAndValuesIsRejected(t *testing.T) {
	type graph struct{ edges map[*graph]*graph }
	g := &graph{}
	g.edges = map[*graph]*graph{g: g}
	err := await(t, "Encode", inBackground(func() error { _, err := Encode(&g); return err }))
	if err == nil || !strings.Contains(err.Error(), "cyclic") {
		t.Errorf("expected an error about a cycle, got %v", err)
	}
}

func TestSameSources(t *testing.T) {
	dir, built := t.TempDir(), time.Now().Add(-time.Hour)
	source := filepath.Join(dir, "main.go")
	if err := errors.Join(os.WriteFile(source, nil, 0o644), os.Chtimes(source, built, built.Add(-time.Minute))); err != nil {
		t.Fatal(err)
	}
	recorded := Program{Package: "p", Build: "1", Modules: "m", Source: dir, Built: built}
	debug := recorded
	debug.Build, debug.Built = "2", time.Now()
	if err := debug.SameSources(recorded); err != nil {
		t.Errorf("another build of unchanged sources: %v", err)
	}
	upgraded := debug
	upgraded.Modules = "n"
	if upgraded.SameSources(recorded) == nil {
		t.Error("a build with other dependencies counts as the same")
	}
	if err := os.WriteFile(source, []byte("changed"), 0o644); err != nil {
		t.Fatal(err)
	}
	if err := debug.SameSources(recorded); err == nil || !strings.Contains(err.Error(), "main.go has changed") {
		t.Errorf("a build of changed sources: %v", err)
	}
}

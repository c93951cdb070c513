package play

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"eddy/internal/base/setting"
	"eddy/testbench/engine/sim"
)

// Bench handles the page's requests. It is not safe for concurrent use.
type Bench struct {
	Workloads []WorkloadInfo
	// Make creates a simulation from `eddy sim` arguments: a workload, flags in
	// the form --name=value and, after --, the nodes' flags.
	Make func(arguments []string) (sim.Simulation, error)
	// Parse returns the run that a line of `eddy sim` arguments describes. If it is nil, the page cannot choose one.
	Parse   func(line string) (Start, error)
	Start   Start
	Lessons []Lesson
	Local   bool
	Stored  *Stored // the stored run that the page shows, or nil

	runs   []cachedRun // most recently used first
	paused []*pausedRun
	search causeSearch
}

// Close stops the nodes of all paused runs. A later request recreates the runs.
func (b *Bench) Close() {
	for _, m := range b.paused {
		m.session.Close()
	}
	b.paused = nil
}

// Answer handles a JSON request and returns the JSON reply. If the request
// fails, the reply is a [Failed].
func (b *Bench) Answer(request []byte) []byte {
	reply, err := b.handle(request)
	if err != nil {
		reply = Failed{Error: sentence(err)}
	}
	text, err := json.Marshal(reply)
	if err != nil {
		text, _ = json.Marshal(Failed{Error: sentence(err)})
	}
	return text
}

// sentence formats an error as a full sentence for the page.
func sentence(err error) string {
	text := setting.Flags(err).Error()
	if text != "" && !bytes.ContainsAny([]byte(text[len(text)-1:]), ".!?") {
		text += "."
	}
	return text
}

func (b *Bench) handle(text []byte) (any, error) {
	var r Request
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	if err := d.Decode(&r); err != nil {
		return nil, fmt.Errorf("the request is not valid (%w): "+
			"reload the page, which may come from a different version", err)
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return nil, errors.New("unexpected data after the request: send one JSON object")
	}

	if r.Do == DoHello {
		return hello{
			Version:   Version,
			Workloads: b.Workloads,
			Start:     b.Start,
			Lessons:   b.lessonInfos(),
			Local:     b.Local,
		}, nil
	}

	if r.Do == doParse && b.Parse != nil {
		return b.parse(r.Line)
	}

	handlers := map[string]func(*Bench, *Request) (any, error){
		DoFilm:    (*Bench).timeline,
		DoVerdict: (*Bench).verdict,
		DoLook:    (*Bench).look,
		DoMessage: (*Bench).message,
		DoSeek:    (*Bench).seek,
		DoCause:   (*Bench).cause,
	}
	do, known := handlers[r.Do]
	if !known {
		return nil, fmt.Errorf("unknown request %q: reload the page, which may come from a different version", r.Do)
	}
	if r.Scene.Version != Version {
		return nil, fmt.Errorf("this address comes from version %s, but the page is version %s: "+
			"choose the run again here, or open the address with the version of eddy that created it",
			quoted(r.Scene.Version), Version)
	}

	if r.Scene.Run != "" {
		return b.stored(&r)
	}
	return do(b, &r)
}

// parse returns the run that a user has typed. It also simulates the run, so that the page learns of every error while
// the user can still correct the text.
func (b *Bench) parse(line string) (Start, error) {
	start, err := b.Parse(line)
	if err != nil {
		return Start{}, err
	}

	_, err = b.run(&Request{Scene: start.Scene, Seed: start.Seed, Actions: start.Actions})
	return start, err
}

func quoted(version string) string {
	if version == "" {
		return "none"
	}
	return strconv.Quote(version)
}

// arguments returns the `eddy sim` arguments that produce the request's run.
func (r *Request) arguments() []string {
	args := []string{r.Scene.Workload, "--seed=" + strconv.FormatUint(r.Seed, 10)}
	for _, name := range sortedKeys(r.Scene.Flags) {
		args = append(args, "--"+name+"="+r.Scene.Flags[name])
	}
	if r.Actions != "" {
		args = append(args, "--actions="+r.Actions)
	}
	if len(r.Scene.Args) > 0 {
		args = append(args, "--")
		args = append(args, r.Scene.Args...)
	}
	return args
}

func (b *Bench) simulation(r *Request) (sim.Simulation, error) {
	for _, name := range []string{"seed", "actions"} {
		if _, given := r.Scene.Flags[name]; given {
			return sim.Simulation{}, fmt.Errorf("--%s cannot be one of the scene's flags: "+
				"the address has a separate field for it", name)
		}
	}
	return b.Make(r.arguments())
}

// cacheKey returns a string that uniquely identifies a command line.
func cacheKey(args []string) string { return strings.Join(args, "\x00") }

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

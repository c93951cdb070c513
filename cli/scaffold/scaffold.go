// Package scaffold creates projects for eddy new. Each project is a node that builds, runs and passes a test. There are
// templates for every Maelstrom workload in several languages.
//
// The templates directory has a subdirectory for each language. It contains the protocol code that all nodes share, a
// file of handlers for each workload, and language.json, which lists the project's files and the commands for its
// README. The file workloads.json and the directory about hold the descriptions of the workloads for the READMEs.
// Templates use the syntax of text/template with the delimiters « and », which none of the languages uses.
//
// The following command generates all projects and runs every command in their READMEs. Add -run README/rust/kafka to
// select one project.
//
//	EDDY_CHECK=1 go test ./cli/scaffold
package scaffold

import (
	"bytes"
	"cmp"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"text/template"

	"eddy/cli/cmdline"
	"eddy/internal/lazy"
)

//go:embed templates
var templates embed.FS

// Project says what to write.
type Project struct {
	Dir      string // made if it is not there; otherwise it must be empty
	Lang     string // one of Languages, or Server
	Workload string // one of Workloads
	Eddy     Source // a node in go needs the release or the checkout
}

// Source says where a project finds Eddy.
type Source struct {
	Module   string // the path of Eddy's module
	Version  string // a release, or empty
	Checkout string // where there is no release: the directory of the module, or empty where that is unknown
	Command  string // what calls the command
	Setup    string // what is to be done first for Command to work; empty for nothing
}

// Languages returns the languages of the templates.
func Languages() []string { return []string{"go", "go-library", "python", "javascript", "rust"} }

// Server is the language of a project that tests a server in Go with sockets of its own. It has the workload lin-kv.
const Server = "go-server"

// Workloads returns the workloads that have a template in every language.
func Workloads() []string {
	var names []string
	for _, w := range workloads() {
		names = append(names, w.Name)
	}
	return names
}

type workload struct {
	Name      string
	Template  string            // file of the handlers and of the text about them, without extension
	GoPackage string            // package of the workload, under workload/
	New       string            // its constructor; empty means New
	Options   string            // Go code that changes the options of the test
	Flags     string            // additional flags of the test: clients of lin-kv come in groups of two per node
	Rate      int               // operations a second; 0 means 20. Few cas of lin-kv succeed, so it has more
	Short     string            // what the node does, in one line
	Forgets   bool              // the node keeps its state in memory
	Hand      []json.RawMessage // example requests, after init
}

var workloads = lazy.Of(func() []workload { return decoded[[]workload]("workloads.json") })

// language describes the projects in one language. Its texts are templates.
type language struct {
	Title     string // in the README
	NeedsEddy bool   // to build the node, which then has eddy's commands itself
	Files     []File

	Building, Build string
	Vet             string // builds and runs the static checker
	Run             string // calls the node by hand
	HandNote        string // more about that
	Test            string
	Seeding, Seeds  string
	Maelstrom       string
}

// decoded returns the content of a file of templates. A test reads all of them.
func decoded[T any](name string) (content T) {
	text, err := templates.ReadFile(path.Join("templates", name))
	if err = errors.Join(err, json.Unmarshal(text, &content)); err != nil {
		panic(err)
	}
	return content
}

// Writing is the result of [Write].
type Writing struct {
	Files []string // paths inside of the directory
	Next  []string // commands that build, run and test it, from inside of the directory
}

// Write makes the project's directory and files.
func Write(p Project) (Writing, error) {
	if err := makeEmpty(p.Dir); err != nil {
		return Writing{}, err
	}
	page, err := newPage(p)
	if err != nil {
		return Writing{}, err
	}
	done := Writing{Next: page.next()}
	for _, f := range append([]File{{From: "README.md", To: "README.md"}}, page.Files...) {
		text, err := page.render(f)
		if err != nil {
			return Writing{}, err
		}
		to := filepath.Join(p.Dir, filepath.FromSlash(f.To))
		if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
			return Writing{}, err
		}
		mode := fs.FileMode(0o644)
		if bytes.HasPrefix(text, []byte("#!")) {
			mode = 0o755
		}
		if err := os.WriteFile(to, text, mode); err != nil {
			return Writing{}, err
		}
		done.Files = append(done.Files, f.To)
	}
	return done, nil
}

// makeEmpty makes a directory, unless there is one that is empty or has only .git.
func makeEmpty(dir string) error {
	if dir == "" {
		return errors.New("the directory name is empty")
	}
	entries, err := os.ReadDir(dir)
	switch info, statErr := os.Stat(dir); {
	case errors.Is(err, fs.ErrNotExist):
		return os.MkdirAll(dir, 0o755)
	case statErr == nil && !info.IsDir():
		return fmt.Errorf("%s is a file: specify a directory that does not exist yet", dir)
	case err != nil:
		return err
	}
	entries = slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return e.Name() == ".git" })
	if len(entries) > 0 {
		return fmt.Errorf("%s is not empty (it contains %s): specify a directory that does not exist yet", dir, entries[0].Name())
	}
	return nil
}

// page is the data of the templates.
type page struct {
	Project
	language
	workload
	Source
	Name, Module, Package string // of the project; Package is a crate's or npm's name
	Eddy                  string // what calls the command
	Flags                 string // of the test
	About                 string // how the node works, and its limits
	Files                 []File
	Messages              []json.RawMessage // to send by hand
	GoVersion             string
	BuildVet              string // the command that builds ./eddyvet
}

// File is one file of a project.
type File struct {
	From     string // in the language's folder of templates
	To       string
	Says     string // what it is, for the README
	Reliable bool   // only for workloads whose nodes use an outbox
}

// reliable are the workloads whose nodes use an outbox.
var reliable = []string{"broadcast", "txn-rw-register"}

func newPage(p Project) (*page, error) {
	abs, err := filepath.Abs(p.Dir)
	if err != nil {
		return nil, err
	}
	notInNames := regexp.MustCompile(`[^a-z0-9_-]+`)
	name := strings.Trim(notInNames.ReplaceAllString(strings.ToLower(filepath.Base(abs)), "-"), "-_")
	if name == "" || name[0] >= '0' && name[0] <= '9' {
		name = "node-" + name // crates and binaries begin with a letter
	}
	w := workloads()[slices.Index(Workloads(), p.Workload)]
	w.New = cmp.Or(w.New, "New")
	s := &page{
		Project: p, language: decoded[language](p.Lang + "/language.json"), workload: w, Source: p.Eddy, Eddy: p.Eddy.Command,
		Name: filepath.Base(abs), Module: "example.org/" + name, Package: name,
		Flags:    fmt.Sprintf("--node-count 5 --rate %d --time-limit 10 --latency 20 --nemesis partition --nemesis-interval 3%s", cmp.Or(w.Rate, 20), w.Flags),
		Messages: append([]json.RawMessage{[]byte(`{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}`)}, w.Hand...),
	}
	about, err := templates.ReadFile("templates/about/" + w.Template + ".txt")
	if err != nil {
		return nil, err
	}
	s.About = strings.TrimSpace(string(about))
	for _, f := range s.language.Files {
		if !f.Reliable || slices.Contains(reliable, w.Name) {
			f.From = strings.ReplaceAll(f.From, "WORKLOAD", w.Template)
			s.Files = append(s.Files, f)
		}
	}
	if s.NeedsEddy {
		s.Setup, s.Eddy = "", "./node"
		if err := s.requireEddy(); err != nil {
			return nil, err
		}
	}
	for _, text := range []*string{&s.Build, &s.Vet, &s.Run, &s.Test, &s.Seeds, &s.Maelstrom} {
		filled, err := s.fill(*text)
		if err != nil {
			return nil, err
		}
		*text = string(filled)
	}
	return s, nil
}

// goOfReleases is the version of Go in the go.mod of a node that is built with a release of Eddy; go mod tidy raises it.
const goOfReleases = "1.26.0"

// requireEddy says where the node finds Eddy. With a checkout it builds in a workspace, which has the requirements and
// checksums of the checkout. With a release, go mod tidy adds them.
func (s *page) requireEddy() error {
	if s.Version != "" {
		s.GoVersion = goOfReleases
		s.BuildVet = `GOBIN="$PWD" go install ` + s.Source.Module + "/cmd/eddyvet@" + s.Version
		s.Files = slices.DeleteFunc(s.Files, func(f File) bool { return f.To == "go.work" })
		return nil
	}
	mod, err := os.ReadFile(filepath.Join(s.Checkout, "go.mod"))
	if err != nil {
		return err
	}
	version := regexp.MustCompile(`(?m)^go (\S+)$`).FindSubmatch(mod)
	if version == nil {
		return fmt.Errorf("%s: the go directive is missing", filepath.Join(s.Checkout, "go.mod"))
	}
	s.GoVersion = string(version[1])
	s.BuildVet = "go build -C " + cmdline.Shell([]string{filepath.Join(s.Checkout, "cmd", "eddyvet")}) + ` -o "$PWD/eddyvet" .`
	if strings.ContainsAny(s.Checkout, " \t'`,()[]{}") || strings.Contains(s.Checkout, "//") {
		s.Checkout = strconv.Quote(s.Checkout) // as go.mod wants it
	}
	return nil
}

// next returns the commands for the user to type next.
func (s *page) next() []string {
	var all []string
	for _, line := range []string{s.Setup, s.Build, s.Test} {
		if line != "" {
			all = append(all, strings.Split(line, "\n")...)
		}
	}
	return all
}

func (s *page) render(f File) ([]byte, error) {
	from := path.Join("templates", s.Lang, f.From)
	if f.To == "README.md" && s.Lang != Server {
		from = path.Join("templates", f.From)
	}
	text, err := templates.ReadFile(from)
	if err != nil {
		return nil, err
	}
	return s.fill(string(text))
}

func (s *page) fill(text string) ([]byte, error) {
	t, err := template.New("").Delims("«", "»").Option("missingkey=error").Parse(text)
	if err != nil {
		return nil, err
	}
	var out bytes.Buffer
	err = t.Execute(&out, s)
	return out.Bytes(), err
}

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
//	EDDY_CHECK=deep go test ./internal/cli/scaffold
//
// The script lint/run checks all projects with the usual formatter and linter of their language.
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

	"eddy/internal/base/lazy"
	"eddy/internal/base/textfile"
	"eddy/internal/cli/cmdline"
)

//go:embed templates
var templates embed.FS

// Project describes the project to generate.
type Project struct {
	Dir      string // created if it does not exist; otherwise it must be empty
	Lang     string // one of Languages, or Server
	Workload string // one of Workloads
	Eddy     Source // a Go node needs a release, a checkout or a repository
}

// Source describes where a project finds Eddy.
type Source struct {
	Module   string // the path of Eddy's module
	Version  string // the release version, or empty
	Checkout string // the module's directory, or empty if it is unknown; a project uses it if there is no release
	Command  string // the shell command that runs eddy
	Setup    string // a shell command that must run before Command works; may be empty

	repository *repository // set by FindSource if it is given an address; a Go node then uses nothing else
}

// Languages returns the languages of the templates.
func Languages() []string { return []string{"go", "go-library", "python", "javascript", "rust"} }

// Server is the template language for a project that tests a Go server that opens its own sockets. It supports only the
// lin-kv workload.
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
	Template  string            // base name of the files that hold the handlers and their description
	GoPackage string            // the workload's package, under workload/
	New       string            // the workload's constructor; empty means New
	Options   string            // Go code that changes the options of the test
	Flags     string            // additional test flags; lin-kv, for example, needs two clients per node
	Rate      int               // operations per second; 0 means 20. lin-kv needs more, as few cas succeed
	Short     string            // what the node does, in one line
	Forgets   bool              // the node keeps its state only in memory
	Hand      []json.RawMessage // example requests to send after init

	NoChallenge   bool // eddy glomers has no challenge for the workload
	HasBenchmarks bool // the README of the node with actors compares settings of its ticker and its links
}

var workloads = lazy.Of(func() []workload { return decoded[[]workload]("workloads.json") })

// language describes the projects in one language. Its strings are templates.
type language struct {
	Title     string // the language's name in the README
	NeedsEddy bool   // the node is built with Eddy, and so offers eddy's commands itself
	Files     []file

	Building, Build string
	Vet             string // command that builds and runs the static checker
	Run             string // command that starts the node, for sending it messages by hand
	HandNote        string // additional note on running the node by hand
	Test            string
	Seeding, Seeds  string
	Glomers         string // command that runs the challenges of the workload
	Compare         string // flags with which eddy bench ranks the node beside Eddy's own
	Maelstrom       string
}

// decoded returns the decoded contents of a JSON file in the templates directory. It panics on error; a test reads
// every such file.
func decoded[T any](name string) (content T) {
	text, err := templates.ReadFile(path.Join("templates", name))
	err = errors.Join(err, json.Unmarshal(text, &content))
	if err != nil {
		panic(err)
	}
	return content
}

// Writing is the result of [Write].
type Writing struct {
	Files []string // paths relative to the project's directory
	Next  []string // commands that build, run and test the project from its directory
}

// Write creates the project's directory and files. For a Go node that gets Eddy from a repository, it runs the go
// command, which fetches the modules and writes go.sum.
func Write(p Project) (Writing, error) {
	if err := checkEmpty(p.Dir); err != nil {
		return Writing{}, err
	}
	page, err := newPage(p)
	if err != nil {
		return Writing{}, err
	}

	done := Writing{Next: page.next()}
	for _, f := range append([]file{{From: "README.md", To: "README.md"}}, page.Files...) {
		if err := page.write(f); err != nil {
			return Writing{}, err
		}
		done.Files = append(done.Files, f.To)
	}

	if page.Repository != "" {
		if _, err := p.Eddy.repository.runGo(p.Dir, "mod", "tidy"); err != nil {
			return Writing{}, fmt.Errorf("%w\nThe project has been written, except for go.sum: fix this, and run %s",
				err, cmdline.Shell([]string{"go", "-C", p.Dir, "mod", "tidy"}))
		}
		done.Files = append(done.Files, "go.sum")
	}
	return done, nil
}

// checkEmpty returns an error unless a directory does not exist, is empty or contains nothing but .git.
func checkEmpty(dir string) error {
	if dir == "" {
		return errors.New("the directory name is empty")
	}

	entries, err := os.ReadDir(dir)
	info, statErr := os.Stat(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case statErr == nil && !info.IsDir():
		return fmt.Errorf("%s is a file: specify a directory that does not exist yet", dir)
	case err != nil:
		return err
	}

	entries = slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return e.Name() == ".git" })
	if len(entries) > 0 {
		return fmt.Errorf("%s is not empty (it contains %s): specify a directory that does not exist yet",
			dir, entries[0].Name())
	}
	return nil
}

// page holds the data that is passed to the templates.
type page struct {
	Project
	language
	workload
	Source
	Name, Module, Package string // the project's names; Package is the crate or npm package name
	Eddy                  string // the shell command that runs eddy
	Flags                 string // the test flags
	About                 string // how the node works, and its limits
	Files                 []file
	Messages              []json.RawMessage // example messages to send by hand
	GoVersion             string
	BuildVet              string // the command that builds ./eddyvet
	Repository, Commit    string // the module path and the commit that replace Eddy's module; may be empty
}

// file is one file of a project.
type file struct {
	From     string // path in the language's template directory
	To       string
	Says     string // description of the file, for the README
	Reliable bool   // include the file only for workloads whose nodes use an outbox
}

// reliable lists the workloads whose nodes use an outbox.
var reliable = []string{"broadcast", "txn-rw-register"}

// packageName derives the name of a module, crate or npm package from the project's directory.
func packageName(dir string) string {
	notInNames := regexp.MustCompile(`[^a-z0-9_-]+`)
	name := notInNames.ReplaceAllString(strings.ToLower(filepath.Base(dir)), "-")
	name = strings.Trim(name, "-_")

	beginsWithDigit := name != "" && name[0] >= '0' && name[0] <= '9'
	if name == "" || beginsWithDigit {
		return "node-" + name // The names of crates and binaries must begin with a letter.
	}
	return name
}

func newPage(p Project) (*page, error) {
	abs, err := filepath.Abs(p.Dir)
	if err != nil {
		return nil, err
	}
	name := packageName(abs)

	w := workloads()[slices.Index(Workloads(), p.Workload)]
	w.New = cmp.Or(w.New, "New")
	flags := fmt.Sprintf("--node-count 5 --rate %d --time-limit 10 --latency 20 "+
		"--nemesis partition --nemesis-interval 3%s", cmp.Or(w.Rate, 20), w.Flags)
	initMessage := []byte(`{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}`)
	s := &page{
		Project:  p,
		language: decoded[language](p.Lang + "/language.json"),
		workload: w,
		Source:   p.Eddy,
		Eddy:     p.Eddy.Command,
		Name:     filepath.Base(abs),
		Module:   "example.org/" + name,
		Package:  name,
		Flags:    flags,
		Messages: append([]json.RawMessage{initMessage}, w.Hand...),
	}

	s.About = strings.TrimSpace(textfile.Embedded(templates, "templates/about/"+w.Template+".txt"))
	for _, f := range s.language.Files {
		if !f.Reliable || slices.Contains(reliable, w.Name) {
			f.From = strings.ReplaceAll(f.From, "WORKLOAD", w.Template)
			s.Files = append(s.Files, f)
		}
	}

	if s.repository != nil && !s.NeedsEddy {
		return nil, fmt.Errorf("--eddy: a project in %s does not depend on Eddy's repository: "+
			"remove --eddy, or use --lang go", p.Lang)
	}
	if s.NeedsEddy {
		s.Setup = ""
		s.Eddy = "./node"
		if err := s.requireEddy(); err != nil {
			return nil, err
		}
	}

	for _, text := range []*string{&s.Build, &s.Vet, &s.Run, &s.Test, &s.Seeds, &s.Glomers, &s.Compare, &s.Maelstrom} {
		filled, err := s.fill(*text)
		if err != nil {
			return nil, err
		}
		*text = string(filled)
	}
	return s, nil
}

// goOfReleases is the Go version in the go.mod of a node that depends on a release of Eddy. Running go mod tidy raises
// it if necessary.
const goOfReleases = "1.27.0"

// requireEddy sets up the node's dependency on Eddy. With a checkout, the node builds in a workspace and so uses the
// checkout's requirements and checksums. With a release or a repository, go mod tidy adds them. Eddyvet is a module of
// its own, which a download of Eddy does not contain, so go.mod then names it as a tool.
func (s *page) requireEddy() error {
	if s.repository != nil || s.Version != "" {
		s.Files = slices.DeleteFunc(s.Files, func(f file) bool { return f.To == "go.work" })
		s.BuildVet = "go build -o eddyvet " + s.Source.Module + "/cmd/eddyvet"
	}

	if r := s.repository; r != nil {
		mod, commit, err := r.fetch(s.Source.Module)
		s.Repository = r.Path
		s.Commit = commit
		s.GoVersion = cmp.Or(directive(mod, "go"), goOfReleases)
		return err
	}
	if s.Version != "" {
		s.GoVersion = goOfReleases
		return nil
	}

	if s.Checkout == "" {
		return errors.New("cannot find Eddy's source: specify its directory or its repository with --eddy, " +
			"or keep the archive's source directory next to this program. " +
			"Other templates, such as --lang go-library, do not need it")
	}
	mod, err := os.ReadFile(filepath.Join(s.Checkout, "go.mod"))
	if err != nil {
		return err
	}
	s.GoVersion = directive(mod, "go")
	if s.GoVersion == "" {
		return fmt.Errorf("%s: the go directive is missing", filepath.Join(s.Checkout, "go.mod"))
	}
	if !suitsStarters(os.DirFS(s.Checkout)) {
		return fmt.Errorf("the source of Eddy in %s %s: update it with git pull, or give a later one with --eddy",
			s.Checkout, tooOld)
	}

	vetDir := cmdline.Shell([]string{filepath.Join(s.Checkout, "cmd", "eddyvet")})
	s.BuildVet = "go build -C " + vetDir + ` -o "$PWD/eddyvet" .`
	if strings.ContainsAny(s.Checkout, " \t\"'`,()[]{}") || strings.Contains(s.Checkout, "//") {
		s.Checkout = strconv.Quote(s.Checkout) // go.mod requires such paths to be quoted.
	}
	return nil
}

// FileTable returns the README's table of files. Its columns are aligned, as formatters such as Prettier require.
func (s *page) FileTable() string {
	names, contents := []string{"file", ""}, []string{"content", ""}
	for _, f := range s.Files {
		names = append(names, "`"+f.To+"`")
		contents = append(contents, f.Says)
	}

	byLength := func(a, b string) int { return cmp.Compare(len(a), len(b)) }
	names[1] = strings.Repeat("-", len(slices.MaxFunc(names, byLength)))
	contents[1] = strings.Repeat("-", len(slices.MaxFunc(contents, byLength)))

	var table strings.Builder
	for i := range names {
		fmt.Fprintf(&table, "| %-*s | %-*s |\n", len(names[1]), names[i], len(contents[1]), contents[i])
	}
	return table.String()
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

// write renders a file into the project's directory. A script becomes executable.
func (s *page) write(f file) error {
	text, err := s.render(f)
	if err != nil {
		return err
	}

	to := filepath.Join(s.Project.Dir, filepath.FromSlash(f.To))
	if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
		return err
	}

	mode := fs.FileMode(0o644)
	if bytes.HasPrefix(text, []byte("#!")) {
		mode = 0o755
	}
	return os.WriteFile(to, text, mode)
}

func (s *page) render(f file) ([]byte, error) {
	from := path.Join("templates", s.Lang, f.From)
	if f.To == "README.md" && s.Lang != Server {
		from = path.Join("templates", f.From)
	}
	return s.fill(textfile.Embedded(templates, from))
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

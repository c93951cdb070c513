package released

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

// These are the sources of a small library. Its types are either declared in its package api, or moved to an internal
// package, where Stats is called Counters.
const (
	libraryTypes = `
type Stats struct { Handled int; Queue []Ref[int]; base }
type base struct{ Path string }
func (Stats) Busy() bool
func (*Stats) Reset()
func (Stats) Detail() detail
type detail struct{ Depth int }
type Ref[M any] struct{ id int }
func (Ref[M]) Send(M) Policy { return 0 }
func (*Ref[M]) scope() {}
type Scope interface{ scope() }
type Observer interface{ Observe(Stats) }
type Policy uint8
`
	libraryAliases = `
import "library/internal/kernel"
type Stats = kernel.Counters
type Ref[M any] = kernel.Ref[M]
type Scope = kernel.Scope
type Observer = kernel.Observer
type Policy = kernel.Policy
`
	libraryFunctions = `
const Wait Policy = 1
func Spawn[T any](Scope, ...Policy) Ref[T] { return Ref[T]{} }
func Report(func(map[string]*Stats))
`
)

// loadLibrary returns the library with the given sources of its two packages.
func loadLibrary(t *testing.T, api, kernel string) module {
	dir := t.TempDir()
	err := os.CopyFS(dir, fstest.MapFS{
		"go.mod":                    {Data: []byte("module library\ngo 1.26")},
		"api/api.go":                {Data: []byte("package api" + api)},
		"internal/kernel/kernel.go": {Data: []byte("package kernel" + kernel)},
	})
	if err != nil {
		t.Fatal(err)
	}
	return newLoader().load(t, dir)
}

func TestComparisonFollowsAliasesAndFindsBreakingChanges(t *testing.T) {
	api := libraryAliases + libraryFunctions
	kernel := strings.ReplaceAll(libraryTypes, "Stats", "Counters")
	released := map[string]module{
		"before the move": loadLibrary(t, libraryTypes+libraryFunctions, ""),
		"after the move":  loadLibrary(t, api, kernel),
	}
	for _, c := range []struct{ name, from, to, want string }{
		{"only moved", "", "", ""},
		{"added field", "Handled int", "Handled, Dropped int", ""},
		{"internal name in a signature", "*Stats))", "*kernel.Counters))", ""},
		{"renamed unexported method", "scope()", "parent()", ""},
		{"removed field", "Handled int;", "", "api.Stats.Handled"},
		{"removed promoted field", "Path string", "", "api.Stats.Path"},
		{"removed field of an unexported type", "Depth int", "", ".detail.Depth"},
		{"removed method", "Busy", "busy", "api.Stats.Busy"},
		{"removed pointer method", "Reset", "reset", "api.(*Stats).Reset"},
		{"removed generic method", "Send", "send", "api.Ref.Send"},
		{"removed function", "Report", "report", "api.Report"},
		{"removed alias", "type Observer = kernel.Observer", "", "api.Observer"},
		{"pointer receiver", "(Counters) Busy", "(*Counters) Busy", "api.Stats.Busy"},
		{"type of a field", "Ref[int]", "Ref[string]", "api.Stats.Queue"},
		{"type of a parameter", "*Stats))", "*Policy))", "api.Report"},
		{"copy instead of an alias", "Policy = kernel", "Policy kernel", "api.Ref.Send"},
		{"underlying type", "uint8", "int8", "api.Policy"},
		{"constant", "= 1", "= 2", "api.Wait"},
		{"constraint", "T any", "T comparable", "api.Spawn"},
		{"larger interface", "Observe(Counters)", "Observe(Counters); Close()", "api.Observer.Close"},
		{"interface not implemented", "func (*Ref[M]) scope() {}", "", "api.Ref"},
		{"not comparable", "id int", "id []int", "api.Ref"},
	} {
		t.Run(c.name, func(t *testing.T) {
			now := loadLibrary(t, strings.ReplaceAll(api, c.from, c.to), strings.ReplaceAll(kernel, c.from, c.to))
			for when, old := range released {
				changes := incompatible(old, now, func(string) bool { return true })
				names := slices.Collect(maps.Keys(changes))
				switch {
				case c.want == "" && len(names) > 0:
					t.Errorf("released %s: got %v, want no change", when, changes)
				case c.want != "" && (len(names) != 1 || !strings.HasSuffix(names[0], c.want)):
					t.Errorf("released %s: got %v, want only %s", when, changes, c.want)
				}
			}
		})
	}
}

func TestComparisonFindsOnlyTheNewNamesThatProgramsCanUse(t *testing.T) {
	api := libraryAliases + libraryFunctions
	kernel := strings.ReplaceAll(libraryTypes, "Stats", "Counters")
	old := loadLibrary(t, api, kernel)
	kernel = strings.NewReplacer("Handled int", "Handled, Dropped, lost int", "Depth int", "Depth, Width int").Replace(kernel)
	now := loadLibrary(t, api+"func Stop()\ntype Group struct{ Size int }", kernel+"func (*Counters) Add()\nfunc Internal()")
	want := []string{"api.(*Stats).Add", "api.Group", "api.Stats.Dropped", "api.Stop", "internal/kernel.detail.Width"}
	if got := added(old, now); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := added(module{}, now); !slices.Equal(got, []string{"api"}) {
		t.Errorf("got %q for a new package", got)
	}
}

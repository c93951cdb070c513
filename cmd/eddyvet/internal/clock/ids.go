package clock

import (
	"go/types"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/api"
	"eddy/cmd/eddyvet/internal/program"
	"eddy/cmd/eddyvet/internal/reach"
)

// makesID is the fact that a function leads to one of the [generators].
type makesID struct{ reach.Operation }

func (*makesID) AFact() {}

// ids reports the calls of the [generators] in handlers and in a node.
var ids = reach.Rule{
	Root:    func(p *program.Program, f *ssa.Function) bool { return p.IsNodeRoot(f) || p.IsHandler(f) },
	AllUses: true,
	Exempt:  api.Actor + ".Do",
	Call:    generatorCall,
	Fact: func() (analysis.Fact, *reach.Operation) {
		f := new(makesID)
		return f, &f.Operation
	},
}

// generators holds the functions and methods that make an ID from randomness or the time, except for those that
// [isRandom] recognizes. The keys are import paths without a major version.
var generators = map[string]string{
	"uuid":                          "New NewV4 NewV7",
	"github.com/bwmarrin/snowflake": "Generate",
	"github.com/gofrs/uuid":         "NewV1 NewV4 NewV6 NewV7",
	"github.com/google/uuid":        "NewUUID NewV6",
	"github.com/oklog/ulid":         "Make Now DefaultEntropy",
	"github.com/rs/xid":             "New NewWithTime",
	"github.com/satori/go.uuid":     "NewV1 NewV4",
	"github.com/segmentio/ksuid":    "New NewRandom NewRandomWithTime",
	"github.com/sony/sonyflake":     "NextID",
}

var majorVersion = regexp.MustCompile(`/v\d+$`)

func generatorCall(f *types.Func, _ *ssa.CallCommon) *reach.Operation {
	if f.Pkg() == nil {
		return nil
	}
	names := generators[majorVersion.ReplaceAllString(f.Pkg().Path(), "")]
	if !slices.Contains(strings.Fields(names), f.Name()) {
		return nil
	}

	return &reach.Operation{
		Category: "ids",
		Problem:  f.Pkg().Name() + "." + f.Name() + " makes an ID that ignores the simulation's seed",
		Remedy:   "use Context.Rand or Task.Rand, or Node.ID and a counter",
	}
}

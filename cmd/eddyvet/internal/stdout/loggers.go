package stdout

import (
	"go/constant"
	"go/types"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/api"
	"eddy/cmd/eddyvet/internal/ignore"
	"eddy/cmd/eddyvet/internal/program"
	"eddy/cmd/eddyvet/internal/reach"
)

// This file reports the loggers for standard output that a node's program creates outside the node's code. Other uses
// of standard output are correct there, for example in a subcommand, so only the writers that reach a logger count.

// loggingPackages are the packages whose functions and fields take a writer only to log to it. Each includes the
// packages below it.
var loggingPackages = []string{"log", "go.uber.org/zap", "github.com/sirupsen/logrus", "github.com/rs/zerolog"}

func isOfLogging(object types.Object) bool {
	return object.Pkg() != nil && slices.ContainsFunc(loggingPackages, func(path string) bool {
		return strings.HasPrefix(object.Pkg().Path()+"/", path+"/")
	})
}

// createsLogger is the fact that a function leads to the creation of a logger for standard output.
type createsLogger struct{ reach.Operation }

func (*createsLogger) AFact() {}

// imported is the fact about a package that its importers need.
type imported struct {
	HasNode bool             // the package imports package node, directly or not
	InInit  *reach.Operation // a logger that its initialization creates; it has not been reported
}

func (*imported) AFact() {}

func (f *imported) String() string {
	if f.HasNode {
		return "has a node"
	}
	return f.InInit.String()
}

// checkLoggers reports the loggers of a package that leads to a node. Any other package may belong to a program without
// a node, so it only exports facts, and its loggers are reported where it is called or imported.
func checkLoggers(pass *analysis.Pass) {
	p := pass.ResultOf[program.Analyzer].(*program.Program)
	if len(p.Funcs) == 0 {
		return
	}

	found := findLoggers(pass, p)
	own := imported{HasNode: leadsToNode(pass)}
	rule := loggerRule(p, found, own.HasNode)
	rule.Check(pass)

	for _, file := range pass.Files {
		for _, spec := range file.Imports {
			name := pass.TypesInfo.PkgNameOf(spec)
			if name == nil {
				continue
			}
			switch o := factOf(pass, name.Imported()).InInit; {
			case o == nil:
			case own.HasNode:
				ignore.Report(pass, analysis.Diagnostic{Pos: spec.Pos(), Category: o.Category, Message: o.Message()})
			default:
				own.InInit = o
			}
		}
	}

	if !own.HasNode {
		initializer := p.Funcs[0].Pkg.Func("init")
		if o := rule.First(pass, program.Use{Func: initializer}); o != nil {
			o.Chain = slices.Compact(o.Chain)
			o.Chain[0] = pass.Pkg.Name() + "." + o.Chain[0]
			own.InInit = o
		}
	}
	if own != (imported{}) {
		pass.ExportPackageFact(&own)
	}
}

// leadsToNode reports whether the package imports package node, directly or not.
func leadsToNode(pass *analysis.Pass) bool {
	return slices.ContainsFunc(pass.Pkg.Imports(), func(pkg *types.Package) bool {
		return pkg.Path() == api.Node || pkg.Path() == api.Task || pkg.Path() == api.CLI || factOf(pass, pkg).HasNode
	})
}

// loggerRule returns the rule whose operations are the instructions in found. It has roots only in a package that leads
// to a node.
func loggerRule(p *program.Program, found map[ssa.Instruction]bool, hasNode bool) reach.Rule {
	return reach.Rule{
		Root:    func(*program.Program, *ssa.Function) bool { return hasNode },
		AllUses: true,
		Instruction: func(instruction ssa.Instruction) *reach.Operation {
			if !found[instruction] {
				return nil
			}
			if p.InNode(instruction.Parent()) && variable(instruction) != nil {
				return nil // Any use of os.Stdout in a node's code has been reported.
			}

			return &reach.Operation{
				Category: "stdout",
				Problem:  "a logger writes to standard output, which carries the node's messages",
				Remedy:   "log to standard error",
			}
		},
		Fact: func() (analysis.Fact, *reach.Operation) {
			f := new(createsLogger)
			return f, &f.Operation
		},
	}
}

func factOf(pass *analysis.Pass, pkg *types.Package) (fact imported) {
	pass.ImportPackageFact(pkg, &fact)
	return fact
}

// findLoggers returns the instructions that make a logger write to standard output.
func findLoggers(pass *analysis.Pass, p *program.Program) map[ssa.Instruction]bool {
	found := make(map[ssa.Instruction]bool)
	for _, f := range p.Funcs {
		for instruction := range program.Instructions(f) {
			if isStdoutByDefault(instruction) || hasStdoutConfig(instruction) {
				found[instruction] = true
			}
			for _, output := range outputsOf(pass, instruction) {
				for _, origin := range originsAtLogger(pass, p, instruction, output) {
					found[origin] = true
				}
			}
		}
	}

	exportWriterFacts(pass, p)
	return found
}

// outputsOf returns the writers, and the names of files, that an instruction gives to a logger.
func outputsOf(pass *analysis.Pass, instruction ssa.Instruction) (outputs []ssa.Value) {
	switch i := instruction.(type) {
	case *ssa.Store:
		v := variableAt(i.Addr)
		if v == nil {
			return nil
		}

		isPaths := isOfLogging(v) && v.Name() == "OutputPaths"
		isLogWriter := isOfLogging(v) && isWriter(i.Val.Type())
		if isPaths || isLogWriter || pass.ImportObjectFact(v, new(logsTo)) {
			outputs = append(outputs, i.Val)
		}
	case ssa.CallInstruction:
		callee := program.Callee(i.Common())
		if callee == nil {
			return nil
		}

		var fact logsTo
		pass.ImportObjectFact(callee, &fact)
		for n, arg := range i.Common().Args {
			isPaths := api.Name(callee) == "go.uber.org/zap.Open"
			isLogWriter := isOfLogging(callee) && isWriter(arg.Type())
			if isPaths || isLogWriter || slices.Contains(fact.Params, n) {
				outputs = append(outputs, arg)
			}
		}
	}
	return outputs
}

// isStdoutByDefault reports whether an instruction creates a logger that uses standard output without being told to.
func isStdoutByDefault(instruction ssa.Instruction) bool {
	call, ok := instruction.(*ssa.Call)
	if !ok {
		return false
	}

	switch api.Name(program.Callee(&call.Call)) {
	case "go.uber.org/zap.NewExample":
		return true
	case "github.com/rs/zerolog.NewConsoleWriter":
		_, hasNoOptions := call.Call.Args[0].(*ssa.Const)
		return hasNoOptions && !setsField(call.Parent(), "Out")
	}
	return false
}

// setsField reports whether f assigns to a field with the given name.
func setsField(f *ssa.Function, name string) bool {
	for instruction := range program.Instructions(f) {
		if store, ok := instruction.(*ssa.Store); ok {
			if v := variableAt(store.Addr); v != nil && v.Name() == name {
				return true
			}
		}
	}
	return false
}

// stdoutConfig matches a zap configuration in JSON that logs to standard output.
var stdoutConfig = regexp.MustCompile(`"outputPaths"\s*:\s*\[[^\]]*"(/dev/)?stdout"`)

// hasStdoutConfig reports whether an instruction uses a constant that matches [stdoutConfig].
func hasStdoutConfig(instruction ssa.Instruction) bool {
	return slices.ContainsFunc(instruction.Operands(nil), func(operand *ssa.Value) bool {
		return stdoutConfig.MatchString(stringOf(*operand))
	})
}

// stringOf returns the value of a string constant, or "".
func stringOf(v ssa.Value) string {
	if c, ok := v.(*ssa.Const); ok && c.Value != nil && c.Value.Kind() == constant.String {
		return constant.StringVal(c.Value)
	}
	return ""
}

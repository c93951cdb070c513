// Package stdout reports nodes that print to standard output.
package stdout

import (
	"go/types"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/api"
	"eddy/cmd/eddyvet/internal/program"
	"eddy/cmd/eddyvet/internal/reach"
)

// Analyzer is the rule "stdout".
var Analyzer = &analysis.Analyzer{
	Name: "stdout",
	Doc: `report nodes that print to standard output

A node's standard output carries its messages, so any other line breaks the
protocol. A simulation in one process does not notice that. The rule reports
fmt.Print, fmt.Printf, fmt.Println and os.Stdout in a node's code. Actors that
are not part of a node may print, and so may the examples in test files.

In the rest of a node's program, it reports the loggers of log, log/slog, zap,
logrus and zerolog that write to standard output.`,
	Requires:  reach.Requires,
	FactTypes: []analysis.Fact{new(prints), new(createsLogger), new(imported), new(logsTo), new(isStdout)},
	Run:       run,
}

func run(pass *analysis.Pass) (any, error) {
	printing.Check(pass)
	checkLoggers(pass)
	return nil, nil
}

// printing reports any use of standard output in a node's code.
var printing = reach.Rule{
	Root:        (*program.Program).IsNodeRoot,
	AllUses:     true,
	Instruction: variable,
	Call:        call,
	Fact: func() (analysis.Fact, *reach.Operation) {
		f := new(prints)
		return f, &f.Operation
	},
}

// prints is the fact that a function leads to a use of standard output.
type prints struct{ reach.Operation }

func (*prints) AFact() {}

func call(f *types.Func, _ *ssa.CallCommon) *reach.Operation {
	switch name := api.Name(f); name {
	case "fmt.Print", "fmt.Printf", "fmt.Println":
		return operation(name + " writes to standard output, which carries the node's messages")
	}
	return nil
}

func variable(instruction ssa.Instruction) *reach.Operation {
	if load, ok := instruction.(*ssa.UnOp); ok {
		if global, ok := load.X.(*ssa.Global); ok && global.String() == "os.Stdout" {
			return operation("os.Stdout is used, but standard output carries the node's messages")
		}
	}
	return nil
}

func operation(problem string) *reach.Operation {
	return &reach.Operation{Category: "stdout", Problem: problem, Remedy: "use Node.Log or package log"}
}

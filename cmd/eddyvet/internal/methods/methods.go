// Package methods reports mistakes that the compiler accepts in actors whose messages are their methods.
package methods

import (
	"go/ast"
	"go/token"
	"go/types"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/api"
	"eddy/cmd/eddyvet/internal/ignore"
	"eddy/cmd/eddyvet/internal/program"
)

// Analyzer is the rule "methods".
var Analyzer = &analysis.Analyzer{
	Name: "methods",
	Doc: `report mistakes in actors whose messages are their methods

The rule reports:

  - a method of an actor that assigns to a field of its value receiver, itself
    or through a method with a pointer receiver, unless it goes on to use the
    new value and other code sets the field of the state;
  - an unexported method of an actor that could be a message, and is not used;
  - a number without a unit that the runtime gets as a duration;
  - a message of actor.To, actor.With or actor.Tick that is never sent;
  - a field of an actor that is used although nothing in the package sets it,
    if it is a Self, a Node, a Ref, or a map that gets entries;
  - a method for a request of Maelstrom's clients that takes a node.Request,
    and neither replies to it nor passes it on.`,
	Requires: []*analysis.Analyzer{program.Analyzer, ignore.Analyzer},
	Run:      run,
}

// A checker applies the rule to one package.
type checker struct {
	pass     *analysis.Pass
	program  *program.Program
	declared map[*types.Func]*ast.FuncDecl // the functions and methods that have a body
}

func run(pass *analysis.Pass) (any, error) {
	c := &checker{
		pass:     pass,
		program:  pass.ResultOf[program.Analyzer].(*program.Program),
		declared: map[*types.Func]*ast.FuncDecl{},
	}
	if !api.Analyzed(pass) {
		return nil, nil
	}

	for _, f := range c.program.Funcs {
		if d, ok := f.Syntax().(*ast.FuncDecl); ok && d.Body != nil {
			c.declared[program.Object(f)] = d
		}
	}

	for _, f := range c.program.Funcs {
		c.checkReceiver(f)
		c.checkUnsent(f)
	}
	c.checkFields()
	c.checkReplies()
	c.checkUnused()
	c.checkUnits()
	return nil, nil
}

func (c *checker) report(pos token.Pos, problem, remedy string) {
	ignore.Report(c.pass, analysis.Diagnostic{Pos: pos, Message: problem + ": " + remedy})
}

// checkUnsent reports the messages that f builds and discards.
func (c *checker) checkUnsent(f *ssa.Function) {
	for instruction := range program.Instructions(f) {
		call, ok := instruction.(*ssa.Call)
		if !ok || len(*call.Referrers()) > 0 {
			continue
		}

		origin := c.program.Builder(call.Call.Value)
		if name := api.Name(program.Callee(&call.Call)); name == api.Tick || api.ReturnsBuilder(name) {
			origin = call
		}
		if origin == nil {
			continue
		}

		message := "a message"
		if handler, ok := origin.Call.Args[0].(*ssa.Function); ok {
			message = "the message for " + program.Label(handler)
		}
		builder := api.Short(api.Name(program.Callee(&origin.Call)))
		c.report(call.Pos(), builder+" only builds "+message+", which is never sent",
			"pass it to Send of the actor's Ref")
	}
}

package methods

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/api"
	"eddy/cmd/eddyvet/internal/program"
)

// checkReceiver reports a method of an actor that assigns to a field of its value receiver.
func (c *checker) checkReceiver(f *ssa.Function) {
	d := c.declared[program.Object(f)]
	receiver := c.receiverOf(d)
	if receiver == nil || isPointer(receiver.Type()) {
		return
	}

	// Any other method of the state may be meant to return a modified copy, or to pass one on.
	isHelper := c.program.IsState(receiver.Type()) && onlySelects(c.pass.TypesInfo, d.Body, receiver, nil)
	if !c.program.IsMethod(f) && !isHelper {
		return
	}

	called := map[*ast.FuncDecl]bool{}
	pos, field := c.firstAssignment(d, called)
	if !pos.IsValid() {
		return
	}

	// The method may compute its result in the copy. But if nothing else sets the field, the state's own field stays
	// zero for ever, so the assignment was meant for it.
	if c.usesNewValue(d, pos, field) && c.isSetOutside(called, field) {
		return
	}

	problem := fmt.Sprintf("%s has a value receiver, so it assigns to the field %s of a copy of the state",
		program.Label(f), field)
	state := types.ExprString(d.Recv.List[0].Type)
	c.report(pos, problem, fmt.Sprintf("declare the receiver as (%s *%s)", receiver.Name(), state))
}

// usesNewValue reports whether a method may use the value that the statement or call at pos gives to a field of its
// receiver, other than to assign to that field again.
func (c *checker) usesNewValue(d *ast.FuncDecl, pos token.Pos, field string) (uses bool) {
	receiver := c.receiverOf(d)
	isField := func(e ast.Expr) bool {
		name, ok := c.partOf(e, receiver)
		return ok && name == field
	}

	from := pos // Code from here on may run after the assignment.
	ast.Inspect(d.Body, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.ForStmt, *ast.RangeStmt:
			if n.Pos() <= pos && pos < n.End() {
				from = min(from, n.Pos())
			}
		case *ast.FuncLit:
			from = min(from, n.Pos())
		case *ast.ExprStmt:
			return n.Pos() != pos
		case *ast.IncDecStmt:
			return !isField(n.X)
		case *ast.AssignStmt:
			return len(n.Lhs) > 1 || !isField(n.Lhs[0])
		case *ast.SelectorExpr:
			// Another field is independent, unless it is a struct that may contain this one.
			name, _ := n.X.(*ast.Ident)
			other, isVar := c.pass.TypesInfo.Uses[n.Sel].(*types.Var)
			if isVar && c.pass.TypesInfo.Uses[name] == receiver && other.Name() != field {
				_, isStruct := other.Type().Underlying().(*types.Struct)
				return isStruct && !api.InRuntime(packageOf(other.Type()))
			}
		case *ast.Ident:
			if c.pass.TypesInfo.Uses[n] == receiver && n.Pos() >= from {
				uses = true
			}
		}
		return true
	})
	return uses
}

// packageOf returns the package that declares a type, or nil.
func packageOf(t types.Type) *types.Package {
	if named, ok := types.Unalias(t).(*types.Named); ok {
		return named.Obj().Pkg()
	}
	return nil
}

// isSetOutside reports whether a function other than the given ones may set a field with the given name. Methods with
// a value receiver do not count.
func (c *checker) isSetOutside(methods map[*ast.FuncDecl]bool, field string) bool {
	for _, f := range c.program.Funcs {
		outermost := f
		for outermost.Parent() != nil {
			outermost = outermost.Parent()
		}
		receiver := outermost.Signature.Recv()
		hasValueReceiver := receiver != nil && !isPointer(receiver.Type())
		if hasValueReceiver || methods[c.declared[program.Object(outermost)]] {
			continue
		}

		for instruction := range program.Instructions(f) {
			address, ok := instruction.(*ssa.FieldAddr)
			if !ok {
				continue
			}
			selected := program.Field(address.X.Type(), address.Field)
			if selected != nil && selected.Name() == field && slices.ContainsFunc(*address.Referrers(), isNoLoad) {
				return true
			}
		}
	}
	return false
}

func isNoLoad(instruction ssa.Instruction) bool {
	_, isLoad := instruction.(*ssa.UnOp)
	return !isLoad
}

// receiverOf returns the named receiver of a declaration, or nil. d may be nil.
func (c *checker) receiverOf(d *ast.FuncDecl) types.Object {
	if d == nil || d.Recv == nil || len(d.Recv.List[0].Names) == 0 {
		return nil
	}
	return c.pass.TypesInfo.Defs[d.Recv.List[0].Names[0]]
}

// firstAssignment returns the first statement or call in a method that assigns to a field of its receiver, and the name
// of that field. The position is invalid if there is none.
func (c *checker) firstAssignment(d *ast.FuncDecl, seen map[*ast.FuncDecl]bool) (pos token.Pos, field string) {
	receiver := c.receiverOf(d)
	if receiver == nil || seen[d] {
		return token.NoPos, ""
	}
	seen[d] = true

	for n := range ast.Preorder(d.Body) {
		var targets []ast.Expr
		switch n := n.(type) {
		case *ast.AssignStmt:
			targets = n.Lhs
		case *ast.IncDecStmt:
			targets = []ast.Expr{n.X}
		case *ast.CallExpr:
			if pos, field := c.firstAssignment(c.calledOnPart(n, receiver), seen); pos.IsValid() {
				return n.Pos(), field
			}
		}

		for _, target := range targets {
			if field, ok := c.partOf(target, receiver); ok && field != "" {
				return target.Pos(), field
			}
		}
	}
	return token.NoPos, ""
}

// calledOnPart returns the method of this package to which a call passes the address of the receiver or of a part of
// it, or nil.
func (c *checker) calledOnPart(call *ast.CallExpr, receiver types.Object) *ast.FuncDecl {
	selector, _ := ast.Unparen(call.Fun).(*ast.SelectorExpr)
	selection := c.pass.TypesInfo.Selections[selector]
	if selection == nil || selection.Kind() != types.MethodVal || c.followsPointer(selector, receiver) {
		return nil
	}

	method := selection.Obj().(*types.Func)
	if _, ok := c.partOf(selector.X, receiver); !ok || !isPointer(method.Signature().Recv().Type()) {
		return nil
	}
	return c.declared[method.Origin()]
}

// partOf reports whether e is the receiver, or a part of it that is not behind a pointer, slice or map. For a part, it
// also returns the name of the receiver's field.
func (c *checker) partOf(e ast.Expr, receiver types.Object) (field string, ok bool) {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return "", c.pass.TypesInfo.Uses[e] == receiver
	case *ast.IndexExpr:
		if _, isArray := c.pass.TypesInfo.TypeOf(e.X).Underlying().(*types.Array); isArray {
			return c.partOf(e.X, receiver)
		}
	case *ast.SelectorExpr:
		field, ok = c.partOf(e.X, receiver)
		if field == "" {
			field = e.Sel.Name
		}
		return field, ok && !c.followsPointer(e, receiver)
	}
	return "", false
}

// followsPointer reports whether the selection of a field or method follows a pointer other than the receiver itself.
func (c *checker) followsPointer(e *ast.SelectorExpr, receiver types.Object) bool {
	t := c.pass.TypesInfo.TypeOf(e.X)
	name, _ := ast.Unparen(e.X).(*ast.Ident)
	if isPointer(t) && c.pass.TypesInfo.Uses[name] != receiver {
		return true
	}

	path := c.pass.TypesInfo.Selections[e].Index()
	for _, index := range path[:len(path)-1] {
		t = program.Field(t, index).Type()
		if isPointer(t) {
			return true
		}
	}
	return false
}

func isPointer(t types.Type) bool {
	_, ok := t.Underlying().(*types.Pointer)
	return ok
}

// onlySelects reports whether body uses a variable only to select its fields and methods. If allowed is not nil, it
// must also have their names.
func onlySelects(info *types.Info, body ast.Node, variable types.Object, allowed map[string]bool) bool {
	others := 0
	for n := range ast.Preorder(body) {
		switch n := n.(type) {
		case *ast.Ident:
			if info.Uses[n] == variable {
				others++
			}
		case *ast.SelectorExpr:
			name, _ := n.X.(*ast.Ident)
			if info.Uses[name] == variable && (allowed == nil || allowed[n.Sel.Name]) {
				others--
			}
		}
	}
	return others == 0
}

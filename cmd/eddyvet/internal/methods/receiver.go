package methods

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"

	"golang.org/x/tools/go/ssa"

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

	if pos, field := c.firstAssignment(d, map[*ast.FuncDecl]bool{}); pos.IsValid() {
		problem := fmt.Sprintf("%s has a value receiver, so it assigns to the field %s of a copy of the state",
			program.Label(f), field)
		state := types.ExprString(d.Recv.List[0].Type)
		c.report(pos, problem, fmt.Sprintf("declare the receiver as (%s *%s)", receiver.Name(), state))
	}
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

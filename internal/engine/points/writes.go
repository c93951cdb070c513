package points

// This file finds the statements that another goroutine can disturb halfway. WebAssembly has no race detector, so a
// goroutine can also pause within them. The pause directly follows the statement, and nothing can synchronise with
// another goroutine in between. Whoever uses the same memory during the pause therefore has a data race.

import (
	"go/ast"
	"go/token"
)

// These are the formats of the statements that pause within a write. The third argument is the written expression.
const (
	// holdElement marks a map as being written during the pause. It treats a slice or an array like any other
	// statement.
	holdElement = "eddyruntime.HostHold(%[3]s)"
	// holdUpdate stores the result of an update again after the pause, which loses any update in between.
	holdUpdate = "eddyUpdated := %[3]s; eddyruntime.HostHold(nil); %[3]s = eddyUpdated"
)

// writtenBy returns the map or slice whose element a statement writes, or else the variable that it updates from its
// own value, together with the format that pauses there. The target is nil for any other statement.
func writtenBy(s ast.Stmt, source func(ast.Expr) string) (target ast.Expr, hold string) {
	updates := false
	switch s := s.(type) {
	case *ast.IncDecStmt:
		target = s.X
		updates = true
	case *ast.AssignStmt:
		if len(s.Lhs) == 1 && s.Tok != token.DEFINE {
			target = s.Lhs[0]
			appended := firstArgument(s.Rhs[0], "append")
			appendsToItself := appended != nil && source(appended) == source(target)
			updates = s.Tok != token.ASSIGN || appendsToItself
		}
	case *ast.ExprStmt:
		return firstArgument(s.X, "delete"), holdElement
	}

	if element, ok := target.(*ast.IndexExpr); ok {
		return element.X, holdElement
	}
	if updates {
		return target, holdUpdate
	}
	return nil, ""
}

// firstArgument returns the first of several arguments if e calls the named function, and otherwise nil.
func firstArgument(e ast.Expr, function string) ast.Expr {
	if call, ok := e.(*ast.CallExpr); ok && len(call.Args) > 1 {
		if name, ok := call.Fun.(*ast.Ident); ok && name.Name == function {
			return call.Args[0]
		}
	}
	return nil
}

// isRepeatable reports whether e is an expression that can be evaluated again without any effect.
func isRepeatable(e ast.Expr) bool {
	if e == nil {
		return false
	}
	for n := range ast.Preorder(e) {
		switch n.(type) {
		case *ast.Ident, *ast.SelectorExpr, *ast.IndexExpr, *ast.StarExpr, *ast.ParenExpr:
		default:
			return false
		}
	}
	return true
}

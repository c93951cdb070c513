package points

// This file recognises loops that only wait for another goroutine, so that simulating them takes little CPU time. A
// loop that it misses still works; see overlay/runtime/yields.go in package native.

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"
)

// onlyWaits reports whether a loop neither counts nor does anything in its body.
func onlyWaits(loop *ast.ForStmt) bool { return loop.Post == nil && doesNothing(loop.Body.List) }

// polling returns the statements that a loop repeats while it has no work, if it then merely yields or takes the empty
// default case of a select. needsYield is that case if it does not yield by itself.
func polling(loop *ast.ForStmt) (repeated []ast.Stmt, needsYield *ast.CommClause) {
	if loop.Post != nil {
		return nil, nil
	}
	if loop.Cond != nil && !onlyTests(loop.Cond) {
		return nil, nil
	}

	body := loop.Body.List
	switch idle := defaultCase(body); {
	case onlyYields(body):
		return body, nil
	case idle != nil && onlyYields(idle.Body):
		return slices.Concat(body, idle.Body), nil
	case idle != nil && doesNothing(idle.Body):
		return slices.Concat(body, idle.Body), idle
	}
	return nil, nil
}

// selectCases returns the cases of the select with which list begins, if it does.
func selectCases(list []ast.Stmt) (cases []*ast.CommClause) {
	if len(list) == 0 {
		return nil
	}
	if choice, isSelect := list[0].(*ast.SelectStmt); isSelect {
		for _, s := range choice.Body.List {
			cases = append(cases, s.(*ast.CommClause))
		}
	}
	return cases
}

// emptyCases is like selectCases, but returns only the cases that have a channel and no statements.
func emptyCases(list []ast.Stmt) []*ast.CommClause {
	isOther := func(c *ast.CommClause) bool { return c.Comm == nil || len(c.Body) > 0 }
	return slices.DeleteFunc(selectCases(list), isOther)
}

// defaultCase returns the default case of a select that is the only statement in list, or nil.
func defaultCase(list []ast.Stmt) *ast.CommClause {
	for _, clause := range selectCases(list) {
		if clause.Comm == nil && len(list) == 1 {
			return clause
		}
	}
	return nil
}

// onlyTests reports whether a condition calls nothing but functions that read a value or try to take a lock.
func onlyTests(condition ast.Expr) bool {
	for n := range ast.Preorder(condition) {
		name, isCall := calledName(n)
		reads := name == "len" || strings.HasPrefix(name, "Load")
		triesLock := name == "TryLock" || strings.HasPrefix(name, "CompareAndSwap")
		if isCall && !reads && !triesLock {
			return false
		}
	}
	return true
}

// onlyYields reports whether the last statements of a loop call Gosched and then start its next iteration.
func onlyYields(list []ast.Stmt) bool {
	if len(list) == 0 {
		return false
	}

	first, isExpression := list[0].(*ast.ExprStmt)
	if !isExpression {
		return false
	}
	name, _ := calledName(first.X)
	return name == "Gosched" && doesNothing(list[1:])
}

// doesNothing reports whether the last statements of a loop merely start its next iteration.
func doesNothing(list []ast.Stmt) bool {
	if len(list) == 0 {
		return true
	}
	first, isBranch := list[0].(*ast.BranchStmt)
	return isBranch && first.Tok == token.CONTINUE && first.Label == nil
}

// calledName reports whether n is a call, and returns the unqualified name of the function if it has one.
func calledName(n ast.Node) (name string, isCall bool) {
	call, isCall := n.(*ast.CallExpr)
	if !isCall {
		return "", false
	}

	switch called := call.Fun.(type) {
	case *ast.Ident:
		return called.Name, true
	case *ast.SelectorExpr:
		return called.Sel.Name, true
	}
	return "", true
}

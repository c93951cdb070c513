package methods

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/types"
	"time"

	"golang.org/x/tools/go/types/typeutil"

	"eddy/cmd/eddyvet/internal/api"
)

// checkUnits reports the numbers without a unit that the package gives to the runtime as durations.
func (c *checker) checkUnits() {
	info := c.pass.TypesInfo
	for _, file := range c.pass.Files {
		for n := range ast.Preorder(file) {
			switch n := n.(type) {
			case *ast.CallExpr:
				callee := typeutil.StaticCallee(info, n)
				if callee == nil || !api.InRuntime(callee.Pkg()) {
					continue
				}

				least := time.Nanosecond
				if api.Name(callee) == api.Actor+".SpawnTicker" { // The node itself warns of shorter periods.
					least = time.Microsecond
				}
				for _, argument := range n.Args {
					c.checkUnit(argument, least)
				}
			case *ast.KeyValueExpr:
				key, _ := n.Key.(*ast.Ident)
				if field, ok := info.Uses[key].(*types.Var); ok && field.IsField() && api.InRuntime(field.Pkg()) {
					c.checkUnit(n.Value, time.Nanosecond)
				}
			}
		}
	}
}

// checkUnit reports e if it is an untyped constant that becomes a duration from least up to a millisecond. A larger
// number, such as 1e9, may be meant as nanoseconds.
func (c *checker) checkUnit(e ast.Expr, least time.Duration) {
	typed := c.pass.TypesInfo.Types[e]
	if typed.Value == nil || api.TypeName(typed.Type) != "time.Duration" || !c.isUntyped(e) {
		return
	}

	n, _ := constant.Int64Val(constant.ToInt(typed.Value))
	if d := time.Duration(n); d >= least && d < time.Millisecond {
		problem := fmt.Sprintf("the duration %s has no unit, so it is %v", types.ExprString(e), d)
		c.report(e.Pos(), problem, "multiply it by a unit, such as time.Millisecond")
	}
}

// isUntyped reports whether a constant expression names neither a type nor a typed constant.
func (c *checker) isUntyped(e ast.Expr) bool {
	for n := range ast.Preorder(e) {
		name, _ := n.(*ast.Ident)
		switch object := c.pass.TypesInfo.Uses[name].(type) {
		case *types.TypeName:
			return false
		case *types.Const:
			if basic, ok := object.Type().(*types.Basic); !ok || basic.Info()&types.IsUntyped == 0 {
				return false
			}
		}
	}
	return true
}

package maporder

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"slices"
)

// A taint describes the inputs on which the order or choice of the elements in a value depends.
type taint struct {
	origin token.Pos // an iteration over a map, if valid
	params []int     // parameters of the function
	chosen bool      // the order has decided which elements it has, so sorting does not help
}

func (t taint) union(other taint) taint {
	params := slices.Concat(t.params, other.params)
	slices.Sort(params)
	return taint{cmp.Or(t.origin, other.origin), slices.Compact(params), t.chosen || other.chosen}
}

// A location is a variable, or the last field of an expression that starts at the variable.
type location struct{ variable, field *types.Var }

// walker follows taints through one function, in source order.
type walker struct {
	*checker
	name     string
	summary  *summary
	params   []*types.Var
	taints   map[location]taint
	encoders map[*types.Var]*ast.CallExpr // the calls that have created the JSON encoders that variables hold
	locals   map[*types.Var]*summary      // summaries of the function literals that variables hold
	results  []*types.Var                 // named results
	loop     *loop                        // the innermost enclosing loop whose order is tainted
}

// loop is a loop over a map, or over a list in the order of one.
type loop struct {
	taint
	stmt   *ast.RangeStmt
	unique bool // the current statement runs for at most one entry, whatever the order
	picks  bool // the loop takes the entry that happens to come first
}

func (w *walker) function(t *ast.FuncType, body *ast.BlockStmt) {
	outer := w.results
	w.results = nil
	if t.Results != nil {
		for _, field := range t.Results.List {
			for _, name := range field.Names {
				w.results = append(w.results, w.location(name).variable)
			}
		}
	}

	w.statement(body)
	w.results = outer
}

func (w *walker) statement(n ast.Node) {
	ast.Inspect(n, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.AssignStmt:
			w.assignment(n.Lhs, n.Tok, n.Rhs)
		case *ast.ValueSpec:
			for i, value := range n.Values {
				w.assignment([]ast.Expr{n.Names[i]}, token.DEFINE, []ast.Expr{value})
			}
		case *ast.ReturnStmt:
			w.returns(n)
		case *ast.IfStmt:
			w.branch(n)
		case *ast.RangeStmt:
			w.rangeLoop(n)
		case ast.Expr:
			w.eval(n)
		default:
			return true
		}
		return false
	})
}

func (w *walker) returns(n *ast.ReturnStmt) {
	var t taint
	for _, result := range n.Results {
		t = t.union(w.eval(result))
	}
	if n.Results == nil {
		for _, result := range w.results {
			t = t.union(w.taints[location{variable: result}])
		}
	}

	s := w.summary
	s.origin = cmp.Or(s.origin, t.origin)
	s.Unordered = s.origin.IsValid()
	s.Returned = t.union(taint{params: s.Returned}).params
}

func (w *walker) assignment(left []ast.Expr, op token.Token, right []ast.Expr) {
	taints := make([]taint, len(left))
	for i, e := range right {
		if literal, ok := e.(*ast.FuncLit); ok {
			w.locals[w.location(left[i]).variable] = w.literal(literal)
		} else {
			taints[i] = w.eval(e)
			w.noteEncoder(w.location(left[i]).variable, e)
		}
	}

	for i, e := range left {
		from := min(i, len(right)-1) // One expression may yield all values.
		t := taints[from]
		if from < i && isError(w.pass.TypesInfo.TypeOf(e)) { // The order is in the other results.
			t = taint{}
		}
		w.assign(e, op, right[from], t)
	}
}

// assign interprets the assignment to e of a value with taint t.
func (w *walker) assign(e ast.Expr, op token.Token, value ast.Expr, t taint) {
	p := w.location(e)
	target, indexed := e.(*ast.IndexExpr)

	switch {
	case p.variable == nil:
	case op == token.ADD_ASSIGN && isString(w.pass.TypesInfo.TypeOf(e)):
		w.taints[p] = w.eval(e).union(t).union(w.accumulated(e, value))
	case op != token.ASSIGN && op != token.DEFINE: // Sums and the like do not depend on the order.
	case indexed && w.isCounter(target):
		w.taints[p] = w.eval(target.X).union(w.accumulated(target.X, value))
	case indexed:
		w.taints[p] = w.eval(target.X).union(t)
	default:
		if p.field == nil {
			maps.DeleteFunc(w.taints, func(q location, _ taint) bool { return q.variable == p.variable })
		}
		w.taints[p] = t
	}
}

// isCounter reports whether e is an element of a slice whose index is a variable from outside the current loop.
func (w *walker) isCounter(e *ast.IndexExpr) bool {
	_, variable := e.Index.(*ast.Ident)
	return w.loop != nil && variable && !isMap(w.pass.TypesInfo.TypeOf(e.X)) && !w.ofIteration(e.Index)
}

// accumulated returns the taint that a list or text gets when the current loop adds to it.
func (w *walker) accumulated(target ast.Expr, added ...ast.Expr) taint {
	// A list that the entry selects, as in lists[key], gets one addition for each entry.
	if w.loop == nil || w.loop.unique || w.ofIteration(target) || !slices.ContainsFunc(added, w.ofIteration) {
		return taint{}
	}
	return w.loop.taint
}

// ofIteration reports whether e uses a variable that is declared in the current loop.
func (w *walker) ofIteration(e ast.Expr) bool {
	for n := range ast.Preorder(e) {
		if name, ok := n.(*ast.Ident); ok {
			v := w.pass.TypesInfo.ObjectOf(name)
			if v != nil && w.loop.stmt.Pos() <= v.Pos() && v.Pos() < w.loop.stmt.End() {
				return true
			}
		}
	}
	return false
}

func (w *walker) branch(n *ast.IfStmt) {
	if n.Init != nil {
		w.statement(n.Init)
	}
	w.eval(n.Cond)

	before := maps.Clone(w.taints)
	outer := w.loop
	if outer != nil && !outer.picks && w.selectsOneEntry(n) {
		w.loop = &loop{taint: outer.taint, stmt: outer.stmt, unique: true}
	}
	w.statement(n.Body)
	w.loop = outer

	then := w.taints
	w.taints = before
	if n.Else != nil {
		w.statement(n.Else)
	}

	for p, t := range then {
		if !w.sortsIn(n.Body, p) {
			t = t.union(w.taints[p])
		}
		w.taints[p] = t
	}
}

// selectsOneEntry reports whether the body of an if statement runs for at most one entry of the current loop.
func (w *walker) selectsOneEntry(n *ast.IfStmt) bool {
	if w.comparesKey(n.Cond, token.EQL) {
		return true
	}
	return exits(n.Body) && !w.isArbitrary(n.Cond)
}

// sortsIn reports whether a block sorts p. A condition around a sort usually skips lists that are too short for it.
func (w *walker) sortsIn(block *ast.BlockStmt, p location) bool {
	for n := range ast.Preorder(block) {
		if call, ok := n.(*ast.CallExpr); ok && isSort(w.calleeName(call)) && w.location(call.Args[0]) == p {
			return true
		}
	}
	return false
}

// comparesKey reports whether a condition compares the key of the current loop with op.
func (w *walker) comparesKey(condition ast.Expr, op token.Token) bool {
	e, ok := ast.Unparen(condition).(*ast.BinaryExpr)
	if !ok || w.loop.stmt.Key == nil {
		return false
	}

	if e.Op == token.LAND && op == token.EQL {
		return w.comparesKey(e.X, op) || w.comparesKey(e.Y, op)
	}
	key := w.location(w.loop.stmt.Key)
	return e.Op == op && key.variable != nil && (w.location(e.X) == key || w.location(e.Y) == key)
}

// isArbitrary reports whether many entries of the current loop satisfy a condition: it excludes one key, or it does
// not depend on the entry. Any other condition may be a search for the only entry that satisfies it.
func (w *walker) isArbitrary(condition ast.Expr) bool {
	return w.comparesKey(condition, token.NEQ) || !w.ofIteration(condition)
}

// exits reports whether a block ends with break or return.
func exits(block *ast.BlockStmt) bool {
	if len(block.List) == 0 {
		return false
	}
	switch last := block.List[len(block.List)-1].(type) {
	case *ast.BranchStmt:
		return last.Tok == token.BREAK
	case *ast.ReturnStmt:
		return true
	}
	return false
}

func (w *walker) rangeLoop(n *ast.RangeStmt) {
	over := w.eval(n.X)
	order := taint{origin: over.origin, params: over.params}
	if isMap(w.pass.TypesInfo.TypeOf(n.X)) {
		order = w.source(n.Pos())
	}

	// The walker tracks only one loop, so the order of a parameter counts only if no other loop is being tracked.
	outer := w.loop
	inParameterOrder := outer == nil && order.params != nil
	if n.Key != nil && (order.origin.IsValid() || inParameterOrder) {
		w.loop = &loop{taint: order, stmt: n}
		w.classify(n)
	}
	w.statement(n.Body)
	w.loop = outer
}

// classify looks at the ways in which the current loop ends early.
func (w *walker) classify(n *ast.RangeStmt) {
	picks := exits(n.Body)
	for _, s := range n.Body.List {
		branch, ok := s.(*ast.IfStmt)
		switch {
		case !ok:
		case continues(branch.Body):
			// The rest of the body runs for one key, or for the first entry that a search accepts.
			search := exits(n.Body) && !w.comparesKey(branch.Cond, token.EQL)
			w.loop.unique = w.loop.unique || search || w.comparesKey(branch.Cond, token.NEQ)
		case exits(branch.Body) && w.comparesKey(branch.Cond, token.NEQ):
			picks = true
		case exits(branch.Body) && !w.ofIteration(branch.Cond) && branch.Init == nil:
			w.loop.chosen = true // a limit on the number of entries
		}
	}

	w.loop.picks = picks && !w.loop.unique
	if w.loop.picks {
		for _, e := range []ast.Expr{n.Key, n.Value} {
			w.taints[w.location(e)] = taint{origin: w.loop.origin, chosen: true}
		}
		delete(w.taints, location{})
	}
}

// continues reports whether a block ends with continue.
func continues(block *ast.BlockStmt) bool {
	if len(block.List) == 0 {
		return false
	}
	last, ok := block.List[len(block.List)-1].(*ast.BranchStmt)
	return ok && last.Tok == token.CONTINUE
}

func isMap(t types.Type) bool {
	if t == nil {
		return false
	}
	if parameter, ok := t.(*types.TypeParam); ok {
		for embedded := range parameter.Underlying().(*types.Interface).EmbeddedTypes() {
			if terms, ok := embedded.(*types.Union); ok {
				return isMap(terms.Term(0).Type())
			}
		}
	}
	_, ok := t.Underlying().(*types.Map)
	return ok
}

func isError(t types.Type) bool { return t == types.Universe.Lookup("error").Type() }

func isString(t types.Type) bool {
	basic, ok := t.Underlying().(*types.Basic)
	return ok && basic.Info()&types.IsString != 0
}

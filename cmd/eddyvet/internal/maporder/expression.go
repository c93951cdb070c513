package maporder

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"eddy/cmd/eddyvet/internal/api"
	"eddy/cmd/eddyvet/internal/ignore"
	"eddy/cmd/eddyvet/internal/program"
)

// source returns the taint of the iteration at pos.
func (w *walker) source(pos token.Pos) taint {
	if w.pass.ResultOf[ignore.Analyzer].(*ignore.Set).Covers(w.pass.Analyzer.Name, pos) {
		return taint{}
	}
	return taint{origin: pos}
}

// location returns the zero location if e does not start at a variable.
func (w *walker) location(e ast.Expr) location {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		v, _ := w.pass.TypesInfo.ObjectOf(e).(*types.Var)
		return location{variable: v}
	case *ast.SelectorExpr:
		if field, ok := w.pass.TypesInfo.ObjectOf(e.Sel).(*types.Var); ok && field.IsField() {
			return location{w.location(e.X).variable, field.Origin()}
		}
	case *ast.IndexExpr:
		return w.location(e.X)
	case *ast.SliceExpr:
		return w.location(e.X)
	case *ast.StarExpr:
		return w.location(e.X)
	case *ast.UnaryExpr:
		return w.location(e.X)
	case *ast.CallExpr:
		if w.pass.TypesInfo.Types[e.Fun].IsType() || w.calleeName(e) == "sort.Reverse" {
			return w.location(e.Args[0])
		}
	}
	return location{}
}

// eval returns the taint of an expression, and interprets the calls in it.
func (w *walker) eval(e ast.Expr) (t taint) {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return w.variable(w.location(e).variable)
	case *ast.SelectorExpr:
		return w.field(e)
	case *ast.CompositeLit:
		for _, element := range e.Elts {
			t = t.union(w.eval(element))
		}
	case *ast.KeyValueExpr:
		return w.eval(e.Value)
	case *ast.IndexExpr:
		t = w.eval(e.X)
		if w.pass.TypesInfo.Types[e.Index].IsType() { // It instantiates a generic type or function.
			return t
		}
		if isMap(w.pass.TypesInfo.TypeOf(e.X)) {
			return t.union(w.eval(e.Index))
		}
		t.chosen = true
	case *ast.SliceExpr:
		if high := w.pass.TypesInfo.Types[e.High].Value; high != nil && high.String() == "0" {
			return taint{}
		}
		return w.eval(e.X)
	case *ast.StarExpr:
		return w.eval(e.X)
	case *ast.UnaryExpr:
		return w.eval(e.X)
	case *ast.BinaryExpr:
		t = w.eval(e.X).union(w.eval(e.Y))
		if !isString(w.pass.TypesInfo.TypeOf(e)) {
			return taint{}
		}
	case *ast.FuncLit:
		s := w.literal(e)
		w.emits(s.Emits, e.Pos())
		return taint{origin: s.origin, params: s.Returned}
	case *ast.CallExpr:
		return w.call(e)
	}
	return t
}

// variable returns the taint of a variable, including its fields. v may be nil.
func (w *walker) variable(v *types.Var) (t taint) {
	for p, part := range w.taints {
		if p.variable == v && v != nil && part.origin >= t.origin {
			t = part.union(t)
		}
	}
	return t
}

// field returns the taint of a selector expression.
func (w *walker) field(e *ast.SelectorExpr) taint {
	p := w.location(e)
	if t, assigned := w.taints[p]; assigned || p.field == nil {
		return t
	}
	if w.final && !w.sorted[p.field] && slices.Contains(w.params, p.variable) {
		return w.fields[p.field]
	}
	if whole := w.taints[location{variable: p.variable}]; whole.chosen {
		return whole
	}
	return taint{}
}

// literal interprets a function literal where it is written, and returns its summary.
func (w *walker) literal(e *ast.FuncLit) *summary {
	outerSummary := w.summary
	outerLoop := w.loop

	s := &summary{}
	w.summary = s
	w.loop = nil
	w.function(e.Type, e.Body)

	w.summary = outerSummary
	w.loop = outerLoop
	w.summary.Sent = append(w.summary.Sent, s.Sent...)
	return s
}

func (w *walker) callee(call *ast.CallExpr) *types.Func {
	if f, ok := typeutil.Callee(w.pass.TypesInfo, call).(*types.Func); ok {
		return f.Origin()
	}
	return nil
}

func (w *walker) calleeName(call *ast.CallExpr) string {
	if builtin, ok := typeutil.Callee(w.pass.TypesInfo, call).(*types.Builtin); ok {
		return builtin.Name()
	}
	return api.Name(w.callee(call))
}

func isSort(name string) bool {
	return slices.Contains(strings.Fields(`slices.Sort slices.SortFunc slices.SortStableFunc sort.Sort sort.Stable
		sort.Slice sort.SliceStable sort.Ints sort.Strings sort.Float64s
		encoding/json/jsontext.Value.Canonicalize`), name)
}

// preserves are the built-in and library functions whose result is in the order of their arguments.
var preserves = strings.Fields(`slices.Collect slices.AppendSeq slices.Clone slices.Clip slices.Concat slices.Values
	slices.All slices.Backward slices.Chunk slices.Compact slices.Delete slices.DeleteFunc slices.Insert strings.Join
	bytes.Join fmt.Sprint fmt.Sprintf fmt.Sprintln fmt.Errorf encoding/json.Marshal strings.Builder.String
	bytes.Buffer.String bytes.Buffer.Bytes new encoding/json/v2.Marshal encoding/json/jsontext.String
	encoding/json/jsontext.Value.String encoding/json/jsontext.Value.Clone ` + api.Node + ".Errorf")

// appends are the library functions that add text to their first argument.
var appends = strings.Fields(`strings.Builder.WriteString strings.Builder.Write bytes.Buffer.WriteString
	bytes.Buffer.Write fmt.Fprint fmt.Fprintf fmt.Fprintln encoding/json/v2.MarshalWrite`)

// extends reports whether a function returns its first argument with text or elements added to it.
func extends(name string) bool {
	return name == "append" || strings.HasPrefix(name, "strconv.Append") || strings.HasPrefix(name, "fmt.Append") ||
		strings.HasPrefix(name, jsonText+".Append")
}

// call interprets a call and returns the taint of its result.
func (w *walker) call(call *ast.CallExpr) taint {
	args := call.Args
	method, _ := api.WithoutTypeArguments(call.Fun).(*ast.SelectorExpr)
	selection := w.pass.TypesInfo.Selections[method]
	if selection != nil && selection.Kind() == types.MethodVal && w.callee(call) != nil {
		args = slices.Concat([]ast.Expr{method.X}, args)
	} else if literal, ok := call.Fun.(*ast.FuncLit); ok {
		w.eval(literal)
	} else if inner, ok := ast.Unparen(call.Fun).(*ast.CallExpr); ok && api.ReturnsBuilder(w.calleeName(inner)) {
		w.eval(inner)
	}

	taints := make([]taint, len(args))
	var all taint
	for i, arg := range args {
		taints[i] = w.eval(arg)
		all = all.union(taints[i])
	}

	name := w.calleeName(call)
	all = all.union(w.marshalled(name, call))

	switch {
	case name == "maps.Keys" || name == "maps.Values" || name == "maps.All":
		return w.source(call.Pos())
	case extends(name):
		return all.union(w.accumulated(args[0], args[1:]...))
	case slices.Contains(appends, name), slices.Contains(encodes, name):
		to := w.destination(name, args[0])
		if p := w.location(to); p.variable != nil {
			w.taints[p] = all.union(w.taints[p]).union(w.accumulated(to, args[1:]...))
		}
	case isSort(name):
		w.sort(args[0], taints[0])
	case w.pass.TypesInfo.Types[call.Fun].IsType() || slices.Contains(preserves, name),
		strings.HasPrefix(name, "slices.Sorted") && all.chosen:
		return all
	case name == api.Task+".Handle" && len(args) == 3, name == api.Serve && len(args) == 4:
		handler := len(args) - 1
		w.sent(taint{origin: taints[handler].origin}.union(w.resultOf(args[handler])), call.Pos())
	case api.Emits(name):
		w.sent(w.message(name, taints), call.Pos())
		w.emits([]string{api.Short(name)}, call.Pos())
		if name == api.Ask && len(args) == 4 {
			return w.resultOf(args[2])
		}
	case strings.HasPrefix(name, "math/rand/v2.Rand."):
		w.emits([]string{api.Short(name)}, call.Pos())
	case w.locals[w.location(call.Fun).variable] != nil:
		s := w.locals[w.location(call.Fun).variable]
		w.emits(s.Emits, call.Pos())
		return taint{origin: s.origin}
	case name == "" && api.StateOfMessage(w.pass.TypesInfo.TypeOf(call)) != nil: // It calls a result of actor.To.
		return all
	default:
		return w.apply(call, args, taints)
	}
	return taint{}
}

// resultOf returns the taint of the results of the function or method that e names.
func (w *walker) resultOf(e ast.Expr) taint {
	s := cmp.Or(w.locals[w.location(e).variable], w.summaryOf(w.callee(&ast.CallExpr{Fun: e})))
	if s == nil || !s.Unordered {
		return taint{}
	}
	return w.source(cmp.Or(s.origin, e.Pos()))
}

// message returns the taint of the arguments that make up a message, which are all but the Context and the request.
func (w *walker) message(name string, args []taint) (t taint) {
	for i, arg := range args {
		if i > 0 || strings.HasPrefix(name, api.Actor+".Ref.") {
			t = t.union(arg)
		}
	}
	return t
}

// apply interprets the call of a function by its summary.
func (w *walker) apply(call *ast.CallExpr, args []ast.Expr, taints []taint) (result taint) {
	s := w.summaryOf(w.callee(call))
	if s == nil {
		return taint{}
	}

	for i, t := range taints {
		if slices.Contains(s.Sent, i) {
			w.sent(t, call.Pos())
		}
		if slices.Contains(s.Returned, i) {
			result = result.union(t)
		}
		if slices.Contains(s.Sorted, i) {
			w.sort(args[i], t)
		}
	}

	w.emits(s.Emits, call.Pos())
	if s.Unordered {
		result = result.union(w.source(cmp.Or(s.origin, call.Pos())))
	}
	return result
}

// sort records that a list with taint t is sorted in place.
func (w *walker) sort(list ast.Expr, t taint) {
	p := w.location(list)
	if p.field != nil {
		w.sorted[p.field] = true
	}
	w.summary.Sorted = append(w.summary.Sorted, t.params...)
	if !t.chosen {
		w.taints[p] = taint{}
	}
}

// sent records that a value becomes part of the message that is sent at pos.
func (w *walker) sent(t taint, pos token.Pos) {
	w.summary.Sent = append(w.summary.Sent, t.params...)
	if t.origin.IsValid() {
		w.report(t.origin, []string{w.name}, "reaches the message at %s", program.Where(w.pass.Fset, pos))
	}
}

// emits records a call at pos that sends a message or draws a random number, unless the chain is empty.
func (w *walker) emits(chain []string, pos token.Pos) {
	if len(chain) == 0 {
		return
	}

	chain = slices.Compact(slices.Concat([]string{w.name}, chain))
	if w.summary.Emits == nil {
		w.summary.Emits = chain
	}

	if w.loop == nil || w.loop.unique {
		return
	}
	w.summary.Sent = append(w.summary.Sent, w.loop.params...)
	if w.loop.origin.IsValid() {
		w.report(w.loop.origin, chain, "decides the order of the calls at %s", program.Where(w.pass.Fset, pos))
	}
}

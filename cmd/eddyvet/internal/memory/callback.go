package memory

import (
	"go/types"
	"maps"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/program"
)

// Callback is a call of a function value that comes from outside the calling function: from a parameter, a captured
// variable or a field. The first caller that knows the value interprets the call.
type Callback struct {
	Access          // Path names the function value
	Method  string  // if not empty, Path names an interface value, and this method of it is called
	Args    []value // may be shorter than the list of parameters
	By      string  // what runs it in another goroutine, as in [Share]; empty for an ordinary call
	Spawned bool    // it is, or is called by, the constructor of a new actor
}

func (c Callback) sameFunction(other Callback) bool {
	return c.Path == other.Path && c.Method == other.Method
}

// Bounds on the callbacks of one function, and on callbacks that call other callbacks.
const (
	callbacksMax = 32
	nestingMax   = 4
)

// functionRoot returns the end of the root by which a value of fn is known.
func (p *pkg) functionRoot(fn *ssa.Function) string {
	name := strings.ReplaceAll(fn.String(), "/", ".")
	p.functions[name] = fn
	return "#" + name
}

// functionName returns the name of the function whose value is at p, or "".
func (p Path) functionName() string {
	_, name, _ := strings.Cut(string(p), "#")
	return name
}

// leaveToCallers adds a callback to the summary, if callers can know its function value.
func (f *function) leaveToCallers(c Callback) {
	all := f.summary.Callbacks
	same := func(d Callback) bool { return d.sameFunction(c) && d.By == c.By && d.pos == c.pos }
	functionInInput := c.Method == "" && c.Path.startsAtInput()
	fromOutside := c.Path.isInput() || functionInInput
	if f.final && fromOutside && len(all) < callbacksMax && !slices.ContainsFunc(all, same) {
		f.summary.Callbacks = append(all, c)
	}
}

// callUnknown records an ordinary call of a function value that has no summary, or of a method of an interface value.
// Unless a caller passes the function, it is assumed to read its arguments.
func (f *function) callUnknown(callee value, method string, args []value) {
	for _, r := range callee {
		c := Callback{Access: f.here(), Method: method, Args: args}
		c.Path = r.To
		f.leaveToCallers(c)
	}

	passedByCaller := method == "" && len(callee) == 1 && callee[0].To.isInput()
	if !passedByCaller {
		f.readAll(args)
	}
}

// withoutOptionalStarts removes the concurrent calls of each parameter that the function also calls itself. Another
// argument probably selects one of the two ways.
func withoutOptionalStarts(all []Callback) []Callback {
	return slices.DeleteFunc(slices.Clone(all), func(c Callback) bool {
		return c.By != "" && c.Path.isInput() &&
			slices.ContainsFunc(all, func(d Callback) bool { return d.sameFunction(c) && d.By == "" })
	})
}

// arguments returns the arguments of a callback in the caller's names.
func (b *binding) arguments(c Callback) (args []value) {
	for _, arg := range c.Args {
		args = append(args, b.translate(arg))
	}
	return args
}

// callBack interprets the callbacks of the callee with the function values of the caller.
func (b *binding) callBack() {
	f := b.f
	for _, c := range b.Callbacks {
		callee := b.resolve(c.Path)
		args := b.arguments(c)
		if c.By != "" {
			c.Access = b.atCall(c.Access)
			c.Args = args
			f.start(b.dispatch(c, callee))
			continue
		}
		f.callAny(callee, c.Method, args)
	}
}

// callAny interprets a call of any of the functions that callee may be, as when a branch has reassigned its variable.
// Of several functions, only the accesses count, which bounds the work.
func (f *function) callAny(callee value, method string, args []value) {
	if b := f.bind(callee, args); b != nil && method == "" {
		if f.nesting < nestingMax && !b.isLoopBody() {
			f.nesting++
			b.applyPossibly()
			f.nesting--
		}
		return
	}

	f.callUnknown(callee, method, args)
	if method != "" || !f.final {
		return
	}

	for _, r := range callee {
		if b := f.bind(value{r}, args); b != nil {
			b.applyAccesses()
		}
	}
}

// dispatch turns the call of a method into a call of a function, if the caller converts the receiver to the interface.
func (b *binding) dispatch(c Callback, receiver value) (Callback, value) {
	for i, arg := range b.args {
		box, ok := arg.(*ssa.MakeInterface)
		if !ok || c.Method == "" || c.Path != inputRoot(param, i)+deref {
			continue
		}

		prog := b.f.fn.Prog
		for method := range prog.MethodSets.MethodSet(box.X.Type()).Methods() {
			if method.Obj().Name() != c.Method {
				continue
			}
			if fn := prog.MethodValue(method); fn != nil {
				c.Method = ""
				c.Args = append([]value{b.f.eval(box.X)}, c.Args...)
				return c, b.f.eval(fn)
			}
		}
	}
	return c, receiver
}

// A task holds the memory, Contexts and function values that a function uses when it runs in another goroutine.
type task struct {
	shares   []Share    // the memory that it reads and writes
	globals  []Access   // its writes to package-level variables
	contexts []Use      // the Contexts that it uses
	unknown  []Callback // its calls of function values that are not known here
}

// add adds the effects of call c of any function that callee may be, and of the functions that this calls back.
func (t *task) add(f *function, c Callback, callee value, nesting int) {
	for _, r := range callee {
		b := f.bind(value{r}, c.Args)
		if b == nil || c.Method != "" {
			t.addUnknown(f, c, r.To, nesting)
			continue
		}

		t.addAccesses(b, c)
		if nesting < nestingMax {
			for _, inner := range b.Callbacks {
				next := c
				next.Method = inner.Method
				next.Args = b.arguments(inner)
				t.add(f, next, b.resolve(inner.Path), nesting+1)
			}
		}
	}
}

// addUnknown adds call c of a function value that has no summary, or of a method of an interface value.
func (t *task) addUnknown(f *function, c Callback, callee Path, nesting int) {
	unknown := c
	unknown.Path = callee
	t.unknown = append(t.unknown, unknown)

	// As in callUnknown, the function is assumed to read its arguments, unless a caller passes it.
	if nesting > 0 && !callee.isInput() {
		f.heap.reachable(slices.Concat(c.Args...), func(p Path, _ string, _ bool) {
			t.share(c, pointerTo(p), false, false)
		})
	}
}

// addAccesses adds the reads and writes of call c, and its uses of Contexts.
func (t *task) addAccesses(b *binding, c Callback) {
	for _, p := range slices.Sorted(maps.Keys(b.Reads)) {
		t.share(c, b.resolve(p), b.Reads[p], false)
	}

	for _, w := range b.Writes {
		switch {
		case c.Spawned: // A constructor may initialize the memory that it takes over.
		case w.Path[0] == global:
			t.globals = append(t.globals, b.access(w))
		default:
			t.share(c, b.resolve(w.Path), true, true)
		}
	}

	t.contexts = append(t.contexts, b.contexts()...)
}

// share records that call c uses the cells.
func (t *task) share(c Callback, cells value, shallow, written bool) {
	for _, cell := range cells.withoutNil() {
		s := Share{Access: c.Access, By: c.By, Task: true, Shallow: shallow, Written: written}
		s.Path = cell.To
		t.shares = append(t.shares, s)
	}
}

// start interprets call c of a function value in another goroutine.
func (f *function) start(c Callback, callee value) {
	var t task
	t.add(f, c, callee, 0)

	for _, use := range t.contexts {
		f.useElsewhere(use, c)
	}
	for _, s := range t.shares {
		if s.Written && s.Path[0] == global {
			f.write(pointerTo(s.Path), s.Access)
		} else {
			f.checkFieldWrite(s)
			f.give(s)
		}
	}
	for _, w := range t.globals {
		f.write(pointerTo(w.Path), w)
	}
	for _, unknown := range t.unknown {
		f.leaveToCallers(unknown)
	}
}

// checkFieldWrite reports another goroutine's write to a field of the actor, which cannot be handed over. The heap keeps
// one share for each path, so a second use of the field in the same handler would hide this one.
func (f *function) checkFieldWrite(s Share) {
	if !f.final || !s.Written || !f.program.IsHandler(f.fn) {
		return
	}

	s.Path = f.actorState(s.Path)
	if s.Path != "" && !strings.Contains(string(s.Path), deref) {
		f.modifiesState(s)
	}
}

// noteStoredFunctions finds the function values that are in an actor's state when the function returns, and records
// the memory and the Contexts that they use. Another handler may start them; see [pkg.storedTask].
func (f *function) noteStoredFunctions(exit *heap) {
	tasks := map[Path]task{} // Many cells may lead to the same function value.
	for _, cell := range slices.Sorted(maps.Keys(exit.cells)) {
		holder := f.actorState(cell)
		if holder == "" {
			continue
		}
		exit.reachable(exit.cells[cell], func(p Path, way string, _ bool) {
			if p.functionName() == "" {
				return
			}

			t, known := tasks[p]
			if !known {
				t = f.stateUsedBy(p, exit)
				tasks[p] = t
			}

			stored := f.stored[holder+Path(way)]
			stored.shares = append(stored.shares, t.shares...)
			stored.contexts = append(stored.contexts, t.contexts...)
			f.stored[holder+Path(way)] = stored
		})
	}
}

// stateUsedBy returns the parts of the actor's state and the Contexts that the function value at p uses.
func (f *function) stateUsedBy(p Path, exit *heap) task {
	var t task
	f.heap = newHeap()
	f.heap.cells = exit.cells
	t.add(f, Callback{}, pointerTo(p), 0)
	for _, s := range t.shares {
		f.heap.give(s)
	}

	used := task{contexts: t.contexts}
	for _, kept := range slices.Sorted(maps.Keys(f.heap.kept)) {
		s := f.heap.kept[kept]
		s.Path = f.actorState(kept)
		if s.Path != "" {
			used.shares = append(used.shares, s)
		}
	}
	return used
}

// actorState is like [pkg.stateName], but f need not be a handler. It also names the variables of f that a handler
// captures.
func (f *function) actorState(p Path) Path {
	root, steps := p.split()
	if name, ok := f.shared[root]; ok {
		return name + Path(steps)
	}

	capturedByHandler := p[0] == captured && f.program.IsHandler(f.fn)
	if v := input(f.fn, p); v != nil && !f.program.IsActor(v.Type()) && !capturedByHandler {
		return ""
	}
	return f.stateName(f.fn, p)
}

// storedTask returns the state that handler f shares by starting a function value from the actor's state. It reports a
// Context that the function uses.
func (p *pkg) storedTask(f *ssa.Function, c Callback) (shares []Share) {
	name := p.stateName(f, c.Path)
	if c.By == "" || name == "" {
		return nil
	}

	by := c.By + " (" + stateText(name) + ")"
	if slices.ContainsFunc(p.stored[name].contexts, func(u Use) bool { return u.Certain && u.Path.outer() }) {
		p.contextLeaves(f, Share{Access: c.Access, By: by})
	}

	for _, s := range p.stored[name].shares {
		path := s.Path
		s.Access = c.Access
		s.Path = path
		s.By = by
		shares = append(shares, s)
	}
	return shares
}

// literalsOf returns the summaries of the function literals and method values that s returns or stores, for other
// packages.
func (p *pkg) literalsOf(s *Summary) map[string]*Summary {
	literals := map[string]*Summary{}
	for _, v := range append(slices.Collect(maps.Values(s.Cells)), s.Results) {
		for _, r := range v {
			name := r.To.functionName()
			if fn := p.functions[name]; fn == nil && p.imported[name] != nil {
				literals[name] = p.imported[name]
			} else if literal := p.summaryOf(program.Origin(fn)); literal != nil && fn.Blocks != nil {
				literals[name] = p.exported(*literal, p.program.IsHandler(fn))
			}
		}
	}
	return literals
}

func isFunction(v ssa.Value) bool {
	_, ok := v.Type().Underlying().(*types.Signature)
	return ok
}

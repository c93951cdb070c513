package memory

import (
	"cmp"
	"go/types"
	"maps"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/api"
	"eddy/cmd/eddyvet/internal/program"
)

// call interprets a call and returns its result.
func (f *function) call(site ssa.CallInstruction) value {
	call := site.Common()
	if builtin, ok := call.Value.(*ssa.Builtin); ok {
		return f.builtin(builtin.Name(), call.Args)
	}

	if len(call.Args) == 1 && !call.IsInvoke() {
		if message := f.builtMessage(call.Value, call.Args[0]); message != nil {
			return message
		}
	}

	var result value
	callee := f.eval(call.Value)
	args := f.evalAll(call.Args)
	if b := f.bind(callee, args); b != nil && !call.IsInvoke() {
		result = f.callWithSummary(call, b)
	} else {
		result = f.callWithoutSummary(site, callee, args)
	}

	f.runtime(site)
	return result
}

// callWithSummary applies the callee's summary, and returns the result of the call.
func (f *function) callWithSummary(call *ssa.CallCommon, b *binding) value {
	b.args = call.Args

	// The wrapper of a method value that is passed to task.Handle does not count as a caller of the method.
	wrapsTask := f.fn.Synthetic != "" && api.TakesTask(f.fn.Signature)
	if !wrapsTask {
		f.called[program.Origin(call.StaticCallee())] = true
	}

	results := b.apply()
	if call.Signature().Results().Len() == 1 {
		return results.part(index(0))
	}
	return results
}

// callWithoutSummary interprets a call of an interface method, of a library function, or of a function value that is
// not known exactly. It returns the result of the call.
func (f *function) callWithoutSummary(site ssa.CallInstruction, callee value, args []value) value {
	call := site.Common()
	name := api.Name(program.Callee(call))

	f.callAny(callee, methodName(call), args)
	f.invokeInTask(site, callee, args)
	if call.IsInvoke() {
		f.lendReceiver(call.Value)
	}
	f.passContexts(name, call.Args)

	results := call.Signature().Results()
	if results.Len() == 1 {
		return f.library(name, call.Args, results.At(0).Type())
	}
	return f.library(name, call.Args, results)
}

// methodName returns the name of the interface method that a call invokes, or "".
func methodName(call *ssa.CallCommon) string {
	if call.IsInvoke() {
		return call.Method.Name()
	}
	return ""
}

// goStatement interprets the start of a goroutine.
func (f *function) goStatement(call *ssa.CallCommon) {
	c := Callback{Access: f.here(), Method: methodName(call), Args: f.evalAll(call.Args), By: "the goroutine"}
	callee := f.eval(call.Value)

	mayUseContext := f.bind(callee, nil) == nil && !api.IsConcurrencySafe(api.Name(program.Callee(call)))
	if mayUseContext && slices.ContainsFunc(call.Args, isContext) {
		f.useElsewhere(Use{Path: Path(null), Certain: true}, c)
	}
	f.start(c, callee)
}

// runtime interprets the sends of a call, and the calls of its function arguments.
func (f *function) runtime(site ssa.CallInstruction) {
	call := site.Common()
	name := api.Name(program.Callee(call))
	if name == api.Ask {
		f.ask(call.Args[1], call.Args[2], call.Args[3])
		return
	}

	for i, arg := range call.Args {
		listedIn := func(table map[string]int) bool {
			n, ok := table[name]
			return ok && n == i
		}

		switch {
		case listedIn(api.Sends) && !isSelf(call.Args[0]):
			f.send(f.eval(arg), arg.Type(), describe(arg), api.IsDelivery(resultOf(site)))
		case listedIn(api.Starts):
			f.start(Callback{Access: f.here(), By: "the function passed to " + api.Short(name)}, f.eval(arg))
		case listedIn(api.Builds) && name == api.SpawnShards:
			// The constructor is interpreted twice, because a second shard must not use memory that the first has
			// taken over.
			f.checkShards(arg)
			f.build(api.Spawn, arg)
			f.build(api.Spawn, arg)
		case listedIn(api.Builds):
			f.build(name, arg)
		case name == api.Task+".Spawn" && isFunction(arg):
			f.checkSpawned(f.eval(arg))
		case isFunction(arg):
			b := f.bind(f.eval(arg), nil)
			if b != nil && slices.Contains(f.program.Calls(f.fn), program.Call{Site: site, Callee: b.callee}) {
				b.applyPossibly()
			} else if b == nil && api.CallsBack(program.Callee(call), i) {
				f.callAny(f.eval(arg), "", nil)
			}
		}
	}
}

// resultOf returns the type of a call's result, or nil for a deferred call.
func resultOf(site ssa.CallInstruction) types.Type {
	if call := site.Value(); call != nil {
		return call.Type()
	}
	return nil
}

// isSelf reports whether v is the result of Context.Self. A message to the actor itself stays with its owner.
func isSelf(v ssa.Value) bool {
	call, ok := v.(*ssa.Call)
	return ok && api.Name(program.Callee(&call.Call)) == api.Actor+".Context.Self"
}

// describe returns the words by which a report refers to a message.
func describe(message ssa.Value) string {
	if box, ok := message.(*ssa.MakeInterface); ok {
		message = box.X
	}

	_, name, named := strings.Cut(api.Short(api.TypeName(message.Type())), ".")
	if named && !types.IsInterface(message.Type()) {
		return "message " + name
	}
	return "the message"
}

// build interprets a function argument whose result goes to another actor.
func (f *function) build(name string, builder ssa.Value) {
	if name == api.Spawn {
		f.start(Callback{Access: f.here(), By: "the constructor of the new actor", Spawned: true}, f.eval(builder))
	}

	b := f.bind(f.eval(builder), nil)
	signature, ok := builder.Type().Underlying().(*types.Signature)
	switch {
	case !ok:
	case b == nil:
		f.send(f.builtMessage(builder, nil), signature.Results().At(0).Type(), "the request", false)
	case name == api.Spawn:
		b.applyLoans()
		state := b.resultOnly().part(index(0))
		f.lendState(state, api.StateOfConstructor(builder.Type()))
		f.send(state, signature.Results().At(0).Type(), "the new actor", false)
	default:
		f.send(b.apply().part(index(0)), signature.Results().At(0).Type(), "the request", false)
	}
}

// send gives away all memory that a message of type t refers to.
func (f *function) send(message value, t types.Type, what string, checked bool) {
	name := receivedRoot(message, t)
	box := ""
	if isReference(t) {
		box = deref
	}
	if handler := f.handlerOf(message); handler != nil {
		name = argumentRoot(handler)
		box = deref + argumentStep
		what = "the message for " + program.Label(handler)
	}

	var shares []Share
	var unused []string // the steps to the Contexts that a function value captures without using them
	f.heap.reachable(message, func(p Path, way string, certain bool) {
		if slices.ContainsFunc(unused, func(prefix string) bool { return strings.HasPrefix(way, prefix) }) {
			return
		}
		for _, steps := range f.unusedContexts(p) {
			unused = append(unused, way+steps)
		}

		s := f.delivered(Share{Access: f.here(), By: what, Checked: checked})
		s.Path = p
		if field := firstField(way); field != "" {
			s.By = "field " + field + " of " + what
		}
		if name != "" && certain {
			s.As = Path(name + strings.TrimPrefix(way, box))
		}
		shares = append(shares, s)
	})

	for _, s := range shares {
		f.noteSecondReceiver(s)
		f.give(s)
	}
}

// receivedRoot returns the root by which the receiver names a message of type t, or "" if it is not known.
func receivedRoot(message value, t types.Type) string {
	switch {
	case !types.IsInterface(t):
		return typeRoot(t)
	case len(message) == 1:
		return string(message[0].To.typed())
	}
	return ""
}

// noteSecondReceiver records memory that is sent although it has been sent before.
func (f *function) noteSecondReceiver(s Share) {
	earlier, given := f.heap.given[s.Path]
	sentBefore := given && !earlier.Task && !earlier.Checked
	if f.final && sentBefore && !strings.Contains(string(s.Path), element) {
		earlier.Access = s.Access
		f.sentTwice = append(f.sentTwice, s, earlier)
	}
}

func (f *function) give(s Share) {
	if !f.ignore.Covers(s.Rule(), s.pos) {
		f.heap.give(s)
	}
}

// A binding is a summary with the arguments of one call. It translates the callee's paths into the caller's.
type binding struct {
	*Summary
	f      *function
	callee *ssa.Function  // nil for a function literal of another package
	inputs map[Path]value // by root
	args   []ssa.Value    // the arguments, if the call is an instruction of the caller
	before *heap
	site   string // identifies the call in the names of the memory that it allocates

	resolved map[Path]value // the results of [binding.resolve], because a summary names the same memory many times
}

// bind returns nil if the callee or its summary is unknown. Missing arguments refer to no memory.
func (f *function) bind(callee value, args []value) *binding {
	if len(callee) != 1 || callee[0].At != "" {
		return nil
	}

	name := callee[0].To.functionName()
	fn := program.Origin(f.functions[name])
	summary := f.imported[name]
	if fn != nil {
		summary = f.summaryOf(fn)
	}
	if summary == nil {
		return nil
	}

	b := &binding{
		Summary:  summary,
		f:        f,
		callee:   fn,
		inputs:   map[Path]value{},
		before:   f.heap.clone(),
		site:     f.site(),
		resolved: map[Path]value{},
	}
	for i, arg := range args {
		b.inputs[inputRoot(param, i)] = arg
	}
	for i, steps := range summary.Captures {
		b.inputs[inputRoot(captured, i)] = f.heap.loadAt(callee.address(index(i)), steps)
	}
	return b
}

// resolve returns the caller's names for the memory that the callee calls p.
func (b *binding) resolve(p Path) value {
	v, known := b.resolved[p]
	if !known {
		v = b.resolveIn(b.before, p)
		b.resolved[p] = v
	}
	return v
}

func (b *binding) resolveIn(h *heap, p Path) value {
	root, steps := p.split()
	switch root[0] {
	case param, captured:
		return h.follow(b.inputs[root], steps)
	case global:
		return h.follow(pointerTo(root), deref+steps)
	case null, received:
		return pointerTo(p)
	}
	return pointerTo(p[:1] + Path(b.site) + p[1:])
}

func (b *binding) translate(v value) (translated value) {
	for _, r := range v {
		// If the callee's type is a type parameter, its one reference stands for all those in the caller's value.
		for _, t := range b.resolve(r.To) {
			translated = translated.add(ref{r.At + t.At, t.To, r.Truncated || t.Truncated, r.Advanced || t.Advanced})
		}
	}
	return translated
}

// access returns an access of the callee as one of the caller.
func (b *binding) access(a Access) Access {
	a.pos = cmp.Or(a.pos, b.f.here().pos)
	if b.callee != nil && b.callee.Synthetic != "" && b.callee.Blocks != nil {
		a.Chain = a.Chain[1:]
	}
	a.Chain = slices.Concat(b.f.here().Chain, a.Chain)
	return a
}

// atCall is like access, but the position is that of the call, because the callee may have other, correct callers.
func (b *binding) atCall(a Access) Access {
	if pos := b.f.at.Pos(); pos.IsValid() {
		a.Where = b.f.where(a)
		a.pos = pos
	}
	return b.access(a)
}

// sharesMax bounds the shares that a caller takes over from a callee. A function that starts a goroutine on a large
// graph of objects has more, and their number would multiply with each caller. Its callers ignore them.
const sharesMax = 128

// apply applies the effects of the call to the caller, and returns its results as a tuple.
func (b *binding) apply() value {
	f := b.f
	f.heap.forget(b.site)
	b.applyAccesses()
	b.applyLoans()
	b.callBack()

	var given []Share
	b.translateShares(b.Given, b.before, func(s Share) {
		given = append(given, s)
		f.noteSecondReceiver(s)
	})
	for _, s := range given {
		f.heap.given[s.Path] = s
	}

	for _, cell := range slices.Sorted(maps.Keys(b.Cells)) {
		address := b.resolve(cell)
		v := b.translate(b.Cells[cell])
		f.release(address, v)
		f.heap.set(address, v)
	}

	// The kept paths describe memory at the callee's exit. They must not change which memory counts as given, because
	// the callee's list of given memory has already decided that.
	unchanged := maps.Clone(f.heap.given)
	b.translateShares(b.Kept, f.heap, f.give)
	f.heap.given = unchanged

	return b.translate(b.Results)
}

// translateShares calls add for each part of the caller's memory that the callee's shares cover. It resolves their
// paths in h.
func (b *binding) translateShares(shares []Share, h *heap, add func(Share)) {
	if len(shares) > sharesMax {
		return
	}

	for _, s := range shares {
		s.Access = b.access(s.Access)
		s = b.f.delivered(s)
		targets := b.resolveIn(h, s.Path)
		if s.Shallow {
			for _, target := range targets.withoutNil() {
				s.Path = target.To
				add(s)
			}
			continue
		}

		as := s.As
		h.reachable(targets, func(p Path, way string, certain bool) {
			s.Path = p
			s.As = ""
			if as != "" && certain {
				s.As = as + Path(strings.TrimPrefix(way, deref))
			}
			add(s)
		})
	}
}

// applyAccesses records the reads and writes of the call, and its uses of Contexts.
func (b *binding) applyAccesses() {
	f := b.f
	for _, u := range b.contexts() {
		u.Access = b.atCall(u.Access)
		f.use(u)
	}

	for p, shallow := range b.Reads {
		f.read(b.resolve(p), shallow)
	}
	for _, w := range b.Writes {
		f.write(b.resolve(w.Path), b.access(w))
	}
	for _, p := range b.Appends {
		f.appendTo(b.resolve(p))
	}
}

// applyPossibly applies the effects of a function that may be called later or never. The references that it stores are
// added to those that the cells already hold.
func (b *binding) applyPossibly() {
	before := b.f.heap.clone()
	b.apply()
	if !b.isLoopBody() {
		b.f.heap.given = before.given
	}
	b.f.heap.join(before)
}

func (b *binding) isLoopBody() bool { return b.callee != nil && program.IsLoopBody(b.callee) }

// resultOnly returns the results of the call without its other effects.
func (b *binding) resultOnly() value {
	b.f.heap.forget(b.site)
	for cell, v := range b.Cells {
		if !cell.outer() {
			b.f.heap.cells[b.resolve(cell)[0].To] = b.translate(v)
		}
	}
	return b.translate(b.Results)
}

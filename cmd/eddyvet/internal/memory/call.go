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
	f.summary.UsesContext = f.summary.UsesContext || slices.ContainsFunc(call.Args, isContext)
	var results types.Type = call.Signature().Results()
	if call.Signature().Results().Len() == 1 {
		results = call.Signature().Results().At(0).Type()
	}
	var v value
	if b := f.bind(call.Value, call.Args); b != nil && !call.IsInvoke() {
		f.called[program.Origin(call.StaticCallee())] = true
		if v = b.apply(); call.Signature().Results().Len() == 1 {
			v = v.part(index(0))
		}
	} else {
		v = f.library(api.Name(program.Callee(call)), call.Args, results)
	}
	f.runtime(site)
	return v
}

func isContext(v ssa.Value) bool {
	if box, ok := v.(*ssa.MakeInterface); ok {
		v = box.X
	}
	return api.IsContext(v.Type())
}

// runtime interprets the sends of a call, and the calls of its function arguments.
func (f *function) runtime(site ssa.CallInstruction) {
	call := site.Common()
	name := api.Name(program.Callee(call))
	for i, arg := range call.Args {
		is := func(table map[string]int) bool { n, ok := table[name]; return ok && n == i }
		switch {
		case is(api.Sends) && !isSelf(call.Args[0]):
			checked := site.Value() != nil && len(*site.Value().Referrers()) > 0 && name != api.Actor+".SpawnTicker"
			f.send(f.eval(arg), arg.Type(), describe(arg), checked)
		case is(api.Starts):
			f.start("the function passed to "+api.Short(name), arg, nil)
		case is(api.Builds):
			f.build(name, arg)
		default:
			b := f.bind(arg, nil)
			if b != nil && slices.Contains(f.program.Calls(f.fn), program.Call{Site: site, Callee: b.callee}) {
				// The function may never be called, or later. So what it stores is only possible.
				before := f.heap.clone()
				b.apply()
				if !program.IsLoopBody(b.callee) {
					f.heap.given = before.given
				}
				f.heap.join(before)
			}
		}
	}
}

// isSelf reports whether v is the result of Context.Self. A message to the actor itself stays with its owner.
func isSelf(v ssa.Value) bool {
	call, ok := v.(*ssa.Call)
	return ok && api.Name(program.Callee(&call.Call)) == api.Actor+".Context.Self"
}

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
	b := f.bind(builder, nil)
	switch {
	case b == nil:
	case name == api.Spawn:
		b.shareReads("the constructor of the new actor")
		f.send(b.resultOnly().part(index(0)), b.callee.Signature.Results().At(0).Type(), "the new actor", false)
	default:
		f.send(b.apply().part(index(0)), b.callee.Signature.Results().At(0).Type(), "the request", false)
	}
}

// send gives away all memory that a message of type t refers to.
func (f *function) send(message value, t types.Type, what string, checked bool) {
	name, box := typeRoot(t), ""
	if isReference(t) {
		box = deref
	}
	if types.IsInterface(t) {
		if name = ""; len(message) == 1 {
			name = string(message[0].To.typed())
		}
	}
	var shares []Share
	f.heap.reachable(message, func(p Path, way string, certain bool) {
		s := Share{Access: f.here(), By: what, Checked: checked}
		if s.Path = p; firstField(way) != "" {
			s.By = "field " + firstField(way) + " of " + what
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

// noteSecondReceiver records memory that is sent although it has been sent before.
func (f *function) noteSecondReceiver(s Share) {
	earlier, given := f.heap.given[s.Path]
	if f.final && given && !earlier.Task && !earlier.Checked && !strings.Contains(string(s.Path), element) {
		earlier.Access = s.Access
		f.sentTwice = append(f.sentTwice, s, earlier)
	}
}

func (f *function) give(s Share) {
	if !f.ignore.Covers(s.Rule(), s.pos) {
		f.heap.give(s)
	}
}

// start interprets the start of a function in another goroutine.
func (f *function) start(what string, callee ssa.Value, args []ssa.Value) {
	b := f.bind(callee, args)
	if f.final && (slices.ContainsFunc(args, isContext) || b != nil && b.UsesContext) {
		f.contextLeaves(f.fn, Share{Access: f.here(), By: what, Task: true})
	}
	if b == nil {
		return
	}
	b.shareReads(what)
	for _, w := range b.Writes {
		for _, cell := range b.resolve(w.Path) {
			if cell.To[0] == global {
				f.write(value{cell}, b.access(w))
				continue
			}
			s := Share{Access: f.here(), By: what, Task: true, Shallow: true, Written: true}
			s.Path = cell.To
			f.give(s)
		}
	}
}

// A binding is a summary with the arguments of one call. It translates the callee's paths into the caller's.
type binding struct {
	*Summary
	f      *function
	callee *ssa.Function
	inputs map[Path]value // by root
	before *heap
}

// bind returns nil if the callee or its summary is unknown. Missing arguments refer to no memory.
func (f *function) bind(callee ssa.Value, args []ssa.Value) *binding {
	if conversion, ok := callee.(*ssa.ChangeType); ok {
		callee = conversion.X
	}
	fn, _ := callee.(*ssa.Function)
	closure := f.eval(callee)
	if len(closure) == 1 && closure[0].At == "" {
		_, name, _ := strings.Cut(string(closure[0].To), "#")
		fn = f.closures[name]
	}
	fn = program.Origin(fn)
	summary := f.summaryOf(fn)
	if summary == nil {
		return nil
	}
	b := &binding{Summary: summary, f: f, callee: fn, inputs: map[Path]value{}, before: f.heap.clone()}
	for i, arg := range args {
		b.inputs[inputRoot(param, i)] = f.eval(arg)
	}
	for i, variable := range fn.FreeVars {
		b.inputs[inputRoot(captured, i)] = f.heap.load(closure.address(index(i)), variable.Type())
	}
	return b
}

// resolve returns the caller's names for the memory that the callee calls p.
func (b *binding) resolve(p Path) value { return b.resolveIn(b.before, p) }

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
	return pointerTo(p[:1] + Path(b.f.site()) + p[1:])
}

func (b *binding) translate(v value) (translated value) {
	for _, r := range v {
		translated = translated.union(b.resolve(r.To).change(func(t ref) ref {
			return ref{r.At, t.To, r.Truncated || t.Truncated, r.Advanced || t.Advanced}
		}))
	}
	return translated
}

// access returns an access of the callee as one of the caller.
func (b *binding) access(a Access) Access {
	a.pos = cmp.Or(a.pos, b.f.at.Pos())
	if b.callee.Synthetic != "" && b.callee.Blocks != nil {
		a.Chain = a.Chain[1:]
	}
	a.Chain = slices.Concat(b.f.here().Chain, a.Chain)
	return a
}

// apply has the effects of the call, and returns its results as a tuple.
func (b *binding) apply() value {
	f := b.f
	f.heap.forget(f.site())
	f.summary.UsesContext = f.summary.UsesContext || b.UsesContext
	for p, shallow := range b.Reads {
		f.read(b.resolve(p), shallow)
	}
	for _, w := range b.Writes {
		f.write(b.resolve(w.Path), b.access(w))
	}
	for _, p := range b.Appends {
		f.appendTo(b.resolve(p))
	}
	shares := func(list []Share, h *heap, add func(Share)) {
		for _, s := range list {
			s.Access = b.access(s.Access)
			targets, as := b.resolveIn(h, s.Path), s.As
			if s.Shallow {
				for _, target := range targets.withoutNil() {
					s.Path = target.To
					add(s)
				}
				continue
			}
			h.reachable(targets, func(p Path, way string, certain bool) {
				if s.Path, s.As = p, ""; as != "" && certain {
					s.As = as + Path(strings.TrimPrefix(way, deref))
				}
				add(s)
			})
		}
	}
	var given []Share
	shares(b.Given, b.before, func(s Share) { given = append(given, s); f.noteSecondReceiver(s) })
	for _, s := range given {
		f.heap.given[s.Path] = s
	}
	for _, cell := range slices.Sorted(maps.Keys(b.Cells)) {
		f.release(b.resolve(cell))
		f.heap.set(b.resolve(cell), b.translate(b.Cells[cell]))
	}
	// The kept paths describe memory at the callee's exit. Whether it is given is as the callee says.
	unchanged := maps.Clone(f.heap.given)
	shares(b.Kept, f.heap, f.give)
	f.heap.given = unchanged
	return b.translate(b.Results)
}

// resultOnly returns the results of the call without its other effects.
func (b *binding) resultOnly() value {
	b.f.heap.forget(b.f.site())
	for cell, v := range b.Cells {
		if !cell.outer() {
			b.f.heap.cells[b.resolve(cell)[0].To] = b.translate(v)
		}
	}
	return b.translate(b.Results)
}

// shareReads gives away the memory that the callee reads.
func (b *binding) shareReads(by string) {
	for _, p := range slices.Sorted(maps.Keys(b.Reads)) {
		for _, cell := range b.resolve(p) {
			s := Share{Access: b.f.here(), By: by, Task: true, Shallow: b.Reads[p]}
			if s.Path = cell.To; s.Path[0] != null {
				b.f.give(s)
			}
		}
	}
}

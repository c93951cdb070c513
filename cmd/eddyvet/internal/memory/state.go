package memory

import (
	"fmt"
	"go/types"
	"maps"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/api"
)

// checkState compares the memory that handlers give away with the memory that the handlers of both actors write.
func (p *pkg) checkState(handlers []*ssa.Function) {
	// A handler that others call is part of their summaries. They may hand over what it has kept.
	entries := slices.DeleteFunc(slices.Clone(handlers), func(f *ssa.Function) bool {
		return p.summaries[f] == nil || p.called[f] && !(f.Signature.Recv() != nil && isMessage(f, f.Params[0].Type()))
	})
	p.checkTaskReads(entries)
	writes := p.stateWrites(entries)
	receiverWrites := slices.Concat(writes, p.messageWrites(entries, writes))
	checkReceiver := func(s Share, problem string) {
		s.Path = s.As
		if w, ok := firstConflict(s, receiverWrites); ok && s.As != "" {
			problem = fmt.Sprintf("%s refers to %s, and the receiver modifies it (%s)", s.By, problem, p.where(w))
			p.report(s.Rule(), s.Access, problem, remedyOfMessage)
		}
	}
	for _, f := range entries {
		var shares []Share
		for _, s := range p.summaries[f].Kept {
			used := !s.Task || strings.HasSuffix(string(s.Path), scopeStep)
			if v := input(f, s.Path); v != nil && used && api.IsContext(v.Type()) {
				p.contextLeaves(f, s)
			}
			if s.Path = stateName(f, s.Path); s.Path != "" {
				shares = append(shares, s)
			}
		}
		for _, c := range p.summaries[f].Callbacks {
			shares = append(shares, p.storedTask(f, c)...)
		}
		for _, s := range shares {
			if s.Written {
				p.modifiesState(s)
			} else if w, ok := firstConflict(s, writes); ok {
				p.conflict(f, s, s.Path, w)
			} else {
				checkReceiver(s, stateText(s.Path)+", which the sender keeps")
			}
		}
	}
	for _, s := range p.sentTwice {
		checkReceiver(s, "memory that is shared with another actor")
	}
}

func firstConflict(s Share, writes []Access) (Access, bool) {
	for _, w := range writes {
		if s.conflicts(w.Path) && !s.guards(w) {
			return w, true
		}
	}
	return Access{}, false
}

// stateWrites returns the writes to the states of actors after their construction.
func (p *pkg) stateWrites(entries []*ssa.Function) (writes []Access) {
	for _, f := range entries {
		for _, w := range p.summaries[f].Writes {
			if w.Path = stateName(f, w.Path); w.Path != "" && !isConstructor(f) {
				writes = append(writes, w)
			}
		}
	}
	return writes
}

// messageWrites returns the writes to the memory of messages: by their handlers, or after these have stored it.
func (p *pkg) messageWrites(entries []*ssa.Function, stateWrites []Access) (writes []Access) {
	receivers := map[string]int{}
	for _, f := range entries {
		if mailbox := api.Mailbox(f.Signature); mailbox != nil && api.TypeName(mailbox) == "" && !isConstructor(f) {
			receivers[typeRoot(mailbox)]++
		}
	}
	for _, f := range entries {
		// If several actors take a plain slice or map of the same type, it is unknown which of them gets a message.
		mailbox := api.Mailbox(f.Signature)
		ambiguous := mailbox == nil || typeRoot(mailbox) != "" && receivers[typeRoot(mailbox)] > 1
		if ambiguous && !api.TakesTask(f.Signature) { // The messages of a task are the replies to its calls.
			continue
		}
		s := p.summaries[f]
		for _, w := range s.Writes {
			if w.Path = messageName(f, w.Path); w.Path != "" {
				writes = append(writes, w)
			}
		}
		for _, cell := range slices.Sorted(maps.Keys(s.Cells)) {
			for _, r := range s.Cells[cell] {
				state, message := stateName(f, cell), messageName(f, r.To)
				for _, w := range stateWrites {
					if steps, ok := w.Path.below(state + deref); ok && state != "" && message != "" {
						w.Path = message + Path(steps)
						writes = append(writes, w)
					}
				}
			}
		}
	}
	return writes
}

// messageName is like [stateName], for a part of the message that f handles.
func messageName(f *ssa.Function, p Path) Path {
	if p[0] == received {
		return p.typed()
	}
	v, ok := input(f, p).(*ssa.Parameter)
	if !ok || !isMessage(f, v.Type()) || types.IsInterface(v.Type()) || typeRoot(v.Type()) == "" {
		return ""
	}
	_, steps := p.split()
	if isReference(v.Type()) {
		steps = strings.TrimPrefix(steps, deref)
	}
	return Path(typeRoot(v.Type()) + steps)
}

// input returns the parameter or captured variable of f at which a path starts, or nil.
func input(f *ssa.Function, p Path) ssa.Value {
	root, _ := p.split()
	for i, v := range f.Params {
		if root == inputRoot(param, i) {
			return v
		}
	}
	for i, v := range f.FreeVars {
		if root == inputRoot(captured, i) {
			return v
		}
	}
	return nil
}

// stateName returns a name for a part of an actor's state that is the same in all handlers, or "" for other memory.
// Its root is the name of a type, or of a variable that a function literal captures.
func stateName(f *ssa.Function, p Path) Path {
	if p[0] == newActor {
		return p.typed()
	}
	_, steps := p.split()
	switch v := input(f, p).(type) {
	case *ssa.FreeVar:
		if !isConstructor(f) && v.Pos().IsValid() {
			return Path(fmt.Sprintf("%d.%s%s", v.Pos(), v.Name(), strings.TrimPrefix(steps, deref)))
		}
	case *ssa.Parameter:
		_, pointer := v.Type().Underlying().(*types.Pointer)
		name := typeRoot(v.Type())
		if pointer {
			steps = strings.TrimPrefix(steps, deref)
		}
		if api.IsActor(v.Type()) || pointer && name != "" && !api.IsContext(v.Type()) && !isMessage(f, v.Type()) {
			return Path(name + steps)
		}
	}
	return ""
}

// stateText returns a name from stateName for a report.
func stateText(p Path) string {
	_, text, _ := strings.Cut(p.String(), ".")
	return strings.TrimSuffix(text, "[…]")
}

// isMessage reports whether a value of type t is a message for the actor of a handler.
func isMessage(handler *ssa.Function, t types.Type) bool {
	mailbox := api.Mailbox(handler.Signature)
	return mailbox != nil && !api.IsActor(t) && types.AssignableTo(t, mailbox)
}

func isConstructor(f *ssa.Function) bool {
	results := f.Signature.Results()
	return results.Len() > 0 &&
		(api.TypeName(results.At(0).Type()) == api.Actor+".Actor" || api.IsActor(results.At(0).Type()))
}
